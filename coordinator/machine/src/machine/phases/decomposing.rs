//! The instruction is understood: on to the plan.

use std::collections::BTreeSet;

use lamma_lm::StandIn;
use lamma_pddl::ast::{Action, Condition, Domain, Effect, GroundAtom};
use lamma_planning::mission::Mission;
use lamma_planning::mission::bans::{Ban, in_words};
use lamma_planning::mission::method::Steps;
use lamma_planning::mission::result::{DeviationCode, OutcomeKind};
use lamma_planning::mission::same_robot::is_open;
use lamma_planning::mission::understand::{MissionSpec, Understood};
use lamma_planning::plan::team_plan::world_state;
use lamma_protocol::message::EventKind;

use crate::language::confirmation::Confirmation;
use crate::language::interpreted::{Candidate, Interpreted};
use crate::machine::Coordinator;

/// A line of progress has at most so many characters of a read-back. The result has all of it.
const SHOWN: usize = 600;

pub(crate) fn shortened(text: &str) -> String {
    match text.char_indices().nth(SHOWN) {
        Some((end, _)) => format!("{} …", &text[..end]),
        None => text.to_owned(),
    }
}

/// Whether a fact only says more precisely what another says, as "filled with coffee" does for "filled".
fn specifies(precise: &GroundAtom, general: &GroundAtom, domain: &Domain) -> bool {
    let adds = |action: &Action, fact: &GroundAtom| {
        action
            .effect
            .leaves()
            .into_iter()
            .any(|it| matches!(it, Effect::Add(atom) if atom.predicate == fact.predicate))
    };
    precise.args.len() > general.args.len()
        && precise.args.starts_with(&general.args)
        && domain.actions.iter().all(|action| !adds(action, precise) || adds(action, general))
}

impl Coordinator {
    pub(crate) fn confirmation(&self) -> Confirmation {
        Confirmation::of(
            self.options.confirm,
            self.fleet.view.status().has_executors && !self.config.solve_only,
        )
    }

    pub(crate) fn understood(&mut self, interpreted: Interpreted) {
        if let Some(verdict) = self.mission.verdict.clone() {
            return self.reconsidered(verdict, interpreted);
        }
        if self.options.is_model_alone && interpreted.stand_in == Some(StandIn::Restriction) {
            let why = "the language model omitted a prohibition or deadline from the instruction without \
                listing it as unused";
            return self.finish_without_model(OutcomeKind::GaveUp, why.into());
        }
        if let Some(stand_in) = &interpreted.stand_in {
            self.deviate(DeviationCode::ModelReplaced, stand_in.to_string());
        }
        // The user has chosen the reading, or would have to confirm another. So only the robots of a later answer are taken.
        if (self.mission.details.understood.reading.is_some() || self.confirmation() != Confirmation::Never)
            && let Some(mission) = &mut self.mission.understanding
        {
            mission.take_allocation(interpreted.into_candidates().into_iter().map(|it| it.mission));
            self.write_understanding();
            return self.plan_understood();
        }
        let details = &mut self.mission.details.understood;
        // A choice applies to the model's first answer, so the readings of a later one could not be chosen.
        if self.mission.refined == 0 {
            details.readings = interpreted.candidates.iter().map(Candidate::reading).collect();
        }
        details.reading = interpreted.chosen;
        details.read_back = None;
        let has_executors = self.fleet.view.status().has_executors && !self.config.solve_only;
        match interpreted.understood {
            // Only the problem's own timed literals hold a real robot back.
            Understood::Yes(mission)
                if has_executors && mission.bans.iter().any(|it| it.earliest().is_some()) =>
            {
                let question = "Executors cannot wait for an earliest time in an instruction. Put the time into the \
                    world, or submit the work to a standing team with `--after`. What should be done now?";
                self.finish(OutcomeKind::NeedsClarification, Some(question.to_owned()));
            }
            Understood::Yes(understanding) => {
                self.take_up(understanding, interpreted.read_back, &interpreted.implied_bans);
                self.plan_understood();
            }
            Understood::Ask(clarification) => {
                let question = clarification.question.clone();
                let ask = serde_json::to_value(&clarification).ok();
                self.finish_with(OutcomeKind::NeedsClarification, Some(question), ask);
            }
            Understood::NoAnswer(why) => self.finish_without_model(OutcomeKind::GaveUp, why),
            Understood::Failed(why) => self.finish_without_model(OutcomeKind::Error, why),
        }
    }

    fn plan_understood(&mut self) {
        if self.fleet.roster.lost() == self.fleet.granted_lost {
            self.plan_for_team()
        } else {
            self.begin_epoch()
        }
    }

    /// Makes it the mission, and tells the user what it is.
    fn take_up(&mut self, understanding: MissionSpec, read_back: Option<String>, implied_bans: &[Ban]) {
        if let Some(text) = &read_back {
            self.event(EventKind::Note, format!("understood: {}", shortened(text)));
        }
        self.mission.details.understood.read_back = read_back;
        for subgoal in &understanding.subgoals {
            if self.is_hidden_job(&subgoal.goal) {
                continue;
            }
            let after = Vec::from_iter(subgoal.after.iter().map(|&s| understanding.subgoals[s].id.as_str()));
            let after =
                if after.is_empty() { String::new() } else { format!(" (after {})", after.join(", ")) };
            self.event(EventKind::Note, format!("sub-task {}: {}{after}", subgoal.id, subgoal.text));
        }
        let stated =
            Vec::from_iter(understanding.bans.iter().filter(|ban| !implied_bans.contains(ban)).cloned());
        for line in in_words(&stated, &self.config.team.domain) {
            self.event(EventKind::Note, format!("constraint: {line}"));
        }
        for assumption in &understanding.assumptions {
            self.event(EventKind::Note, assumption.in_words());
        }
        self.mission.details.understood.unrequested = self.unrequested(&understanding);
        let already = self.already(&understanding);
        let divide = self.config.method.divide;
        self.set_mission(if divide { understanding } else { understanding.undivided() });
        already.into_iter().for_each(|text| self.remark(text));
        self.write_understanding();
        self.add_final_places();
        self.hide_jobs();
        self.admit_arrivals();
    }

    /// The read-back of a goal that was given in PDDL.
    #[must_use]
    pub fn with_read_back(mut self, text: Option<String>) -> Self {
        let known = &mut self.mission.details.understood.read_back;
        *known = known.take().or(text);
        self
    }

    /// What is asked for and is so from the start: a run that does nothing for it must say why.
    fn already(&self, understanding: &MissionSpec) -> Vec<String> {
        let Some(facts) = self.fleet.view.state() else { return Vec::new() };
        let state = world_state(&facts);
        let on_the_way = || understanding.subgoals.iter().filter(|subgoal| !subgoal.lasting);
        // "off and on again": what is undone on the way has to be done.
        let mut undone: BTreeSet<GroundAtom> = on_the_way().flat_map(|s| self.atoms(&s.goal)).collect();
        // "Then return": another robot that stands there now does not count.
        undone.extend(understanding.subgoals.iter().filter(|s| is_open(s)).flat_map(|s| self.atoms(&s.goal)));
        let items = understanding.goal.groups.iter().flat_map(|group| &group.items);
        let lasting = items
            .filter(|item| item.condition != Condition::TRUE && self.reaches(&state, &item.condition))
            .filter(|item| undone.is_disjoint(&self.atoms(&item.condition)))
            .map(|item| match item.is_in_words() {
                false => format!("{} already holds", item.text),
                true => format!("{} already", item.text),
            });
        let on_the_way = on_the_way()
            .filter(|subgoal| !is_open(subgoal) && self.reaches(&state, &subgoal.goal))
            .map(|subgoal| format!("\"{}\" already holds", subgoal.text));
        lasting.chain(on_the_way).collect()
    }

    /// The goals of a reading that share no literal with the goal by which the run is scored.
    fn unrequested(&self, understanding: &MissionSpec) -> Option<Vec<String>> {
        let literals = |condition: &Condition| {
            let ground = self.interpreter.ground_condition(condition);
            BTreeSet::from_iter(
                ground.iter().flat_map(|it| it.literals()).map(|it| (it.atom.clone(), it.holds)),
            )
        };
        let scored = self.config.score.as_ref()?.groups.iter().flat_map(|group| &group.items);
        let wanted = BTreeSet::from_iter(scored.flat_map(|item| literals(&item.condition)));
        let items = understanding.goal.groups.iter().flat_map(|group| &group.items);
        let is_wanted = |(atom, holds): &(GroundAtom, bool)| {
            let asks_for_it = |other: &GroundAtom| {
                other == atom || *holds && specifies(other, atom, &self.config.team.domain)
            };
            wanted.iter().any(|(other, value)| value == holds && asks_for_it(other))
        };
        let others = items.filter(|item| {
            item.condition != Condition::TRUE && !literals(&item.condition).iter().any(is_wanted)
        });
        Some(others.map(|item| item.text.clone()).collect())
    }

    /// What a condition speaks of.
    fn atoms(&self, condition: &Condition) -> BTreeSet<GroundAtom> {
        let ground = self.interpreter.ground_condition(condition);
        ground.iter().flat_map(|g| g.literals()).map(|literal| literal.atom.clone()).collect()
    }

    /// What is wanted is known: to the plan, on the mission's way.
    pub(crate) fn plan_for_team(&mut self) {
        match self.config.mission {
            Mission::Divide(_) if self.config.method.steps == Steps::WrittenForAdvice => {
                self.write_as_advised();
            }
            Mission::Divide(_) | Mission::Joint(_) | Mission::JointAsTold => self.allocate(),
        }
    }
}
