//! Edits the plan again and again, and keeps each result that is not much worse (simulated annealing).

use super::Editor;
use super::insert::{Offer, Style};
use super::score::Score;
use crate::plan::retime::Spacing;
use crate::value::{NEVER, Ticks};

/// The effort for one bid.
const BUDGET: u64 = 60_000;
/// The share of the makespan by which an edit may lengthen a plan.
const SLACK: f64 = 0.08;
/// The first temperature, as a share of one robot's part in the guide.
const TEMPERATURE: f64 = 0.08;
/// The share of the effort that is spent with loose spacing, where spacing matters.
const LOOSE: f64 = 0.7;
/// The noise of an edit is one of these.
const NOISES: [f64; 4] = [0.0, 0.03, 0.1, 0.3];
const MOST_BIDDERS: usize = 3;
/// The chances that an edit uses gaps in robots' own time, inserts in the order of time, or keeps reserves.
const OWN_GAPS: f64 = 0.3;
const CHRONOLOGICAL: f64 = 0.15;
const RESERVE: f64 = 0.25;
/// The chance that a second robot may take over, and the same where that has paid in the first plan.
const HELPER: f64 = 0.06;
const HELPER_THAT_PAYS: f64 = 0.8;
/// The chance that a plan of up to so many steps is stretched. That takes time in proportion to the whole plan, so longer
/// ones are stretched less often.
const STRETCH: f64 = 0.2;
const SMALL_PLAN: f64 = 100.0;
/// While required jobs are open, the search ends after so small a part of its effort in which none was inserted.
const PATIENCE: u64 = 6;
/// The plan is compacted after so many accepted edits.
const COMPACT_EVERY: usize = 8;

impl Editor<'_> {
    /// Edits the plan until the effort is spent, and ends with the best one.
    pub(crate) fn improve(&mut self) {
        let limit = self.model.effort_limit;
        let is_editable =
            self.is_fixed.values().any(|&is_fixed| !is_fixed) && self.model.ground.robots.len() > 0;
        if is_editable && self.plan.has_shared_holds(&self.model.ground) {
            self.allow((limit.saturating_sub(self.effort()) as f64 * LOOSE) as u64);
            self.anneal();
            self.model.effort_limit = limit;
        }
        self.spacing = Spacing::Tight;
        if is_editable {
            self.anneal();
        }
    }

    /// Takes out the slack of a first plan, unless edits are going to need it.
    pub(crate) fn tighten(&mut self) {
        if !self.plan.has_shared_holds(&self.model.ground) {
            self.spacing = Spacing::Tight;
            self.compact();
        }
    }

    fn anneal(&mut self) {
        self.compact();
        let began = self.effort();
        let allowed = self.model.effort_limit.saturating_sub(began);
        let mut best = self.incumbent();
        let mut current = best.score;
        let mut completed_at = began;
        let mut accepted = 0;
        // A goal that is out of reach must not take the whole effort.
        while !self.is_over() && (current.missing == 0 || self.effort() - completed_at < allowed / PATIENCE) {
            let progress = (self.effort() - began) as f64 / allowed as f64;
            let temperature = TEMPERATURE * (1.0 - progress) * self.scorer.reference / self.scorer.robots;
            let tolerance = -temperature * self.model.random.unit().ln();
            self.model.ground.effort += 16 + (self.jobs.len() + self.model.ground.robots.len()) as u64 / 8;
            self.edit(current);
            let score = self.score();
            let is_worse = (score.missing, score.guide) > (current.missing, current.guide + tolerance);
            if is_worse && !score.beats(best.score) {
                self.plan.roll_back(&self.model.ground);
                continue;
            }
            self.plan.commit();
            accepted += 1;
            if accepted % COMPACT_EVERY == 0 || score.beats(best.score) {
                self.compact();
            }
            current = self.score();
            if current.missing < best.score.missing {
                completed_at = self.effort();
            }
            if current.beats(best.score) {
                best = self.incumbent();
            }
        }
        self.restore(&best);
    }

    fn edit(&mut self, current: Score) {
        let open = self.open_jobs();
        let style = self.draw_style(current);
        let chosen = self.choose_jobs();
        let removed = self.remove(&chosen);
        let offers = self.offers(removed, &open);
        let chance = STRETCH * (SMALL_PLAN / self.step_count() as f64).min(1.0);
        // Steps that move later might miss a timed literal.
        if self.model.random.unit() >= chance || !self.model.ground.literals.is_empty() {
            self.insert(&offers, style);
            return;
        }
        let gap = Some(self.draw_gap(&offers));
        if self.insert(
            &offers,
            Style { gap, uses_own_gaps: true, horizon: NEVER, is_chronological: false, ..style },
        ) {
            self.plan.compact(&mut self.model.ground, self.spacing);
        }
    }

    fn draw_style(&mut self, current: Score) -> Style {
        // A longer plan can pay as far as it saves costs or penalties.
        let horizon =
            current.objective.max(self.plan.makespan()) + (SLACK * self.plan.makespan() as f64) as Ticks + 1;
        let is_incomplete = current.missing > 0;
        let random = &mut self.model.random;
        Style {
            bidders: 1 + random.below(MOST_BIDDERS),
            noise: NOISES[random.below(NOISES.len())],
            horizon: if is_incomplete { NEVER } else { horizon },
            uses_own_gaps: random.unit() < OWN_GAPS,
            gap: None,
            keeps_reserve: self.keeps_reserve || is_incomplete || random.unit() < RESERVE,
            has_helper: random.unit() < if self.hands_over { HELPER_THAT_PAYS } else { HELPER },
            is_chronological: random.unit() < CHRONOLOGICAL,
            is_persistent: is_incomplete,
            budget: if is_incomplete { 4 * BUDGET } else { BUDGET },
        }
    }

    /// Long enough for a step of each job's work, and by chance for a round trip.
    fn draw_gap(&mut self, offers: &[Offer]) -> Ticks {
        let longest_job = offers.iter().map(|offer| self.experience[offer.job].length).max().unwrap_or(0);
        let work = self.plan.steps().filter(|step| step.is_work);
        let longest_step = work.map(|step| step.operator.duration).max().unwrap_or(0);
        (longest_step + 2) * (offers.len() as Ticks + 1)
            + (2.0 * longest_job as f64 * self.model.random.unit()) as Ticks
    }
}
