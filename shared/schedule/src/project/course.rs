//! The course of one search: the required jobs and their margins, the choice among the others if time is short, annealing for
//! the aim, and then for less travel and earlier ends.

use super::aim::Aim;
use super::margins::{Margins, has_final_place};
use super::search::{FEW_LATE, Search, Tier};
use crate::ids::JobId;
use crate::problem::Time;
use crate::schedule::NoSchedule;

/// The multiples of the effort that are spent one after the other while a few jobs are late. A search from an earlier
/// schedule has little effort at first.
const PERSISTENCE: [f64; 3] = [1.0, 1.0, 1.0];
const WARM_PERSISTENCE: [f64; 3] = [1.0, 2.0, 4.0];
/// The least share of the effort that the aim gets for the chosen jobs.
const AFTER_SELECTION: f64 = 0.2;
/// The multiple of its effort that polishing gets where margins have put the urgent jobs first, at the cost of the others' ends.
const POLISH_FOR_MARGINS: f64 = 5.0;

impl Search<'_> {
    pub fn aim(&self) -> Aim {
        if self.project.has_urgency { Aim::service(self.project) } else { Aim::Makespan }
    }

    /// Leaves the best timetable in `best`, without margins. The jobs that it leaves out have no agents.
    pub fn run(&mut self) -> Result<(), NoSchedule> {
        let (project, aim, is_needed) = (self.project, self.aim(), self.needed());
        let has_choice =
            self.open_jobs().any(|job| project.problem.jobs[job].worth.is_optional && !is_needed[job]);
        let mut margins = Margins::of(project, &is_needed);
        self.best.set_margins(project, margins.clone());
        let bound = self.construct(&aim);
        // Optional jobs will change the schedule, so any that is on time will do.
        self.fit_needed_jobs(&aim, if has_choice { Time::MAX } else { bound }, &is_needed);
        self.set_margins(None);
        let was_feasible = aim.score(project, &self.best).is_feasible();
        self.leave_out_late_jobs(&aim)?;
        let mut spent = if was_feasible { 0.0 } else { self.select(Tier::Required) };
        self.bind(&mut margins);
        if has_choice {
            spent += self.select(Tier::All);
        }
        let (share, has_chosen) = ((1.0 - spent).max(AFTER_SELECTION), has_choice || !was_feasible);
        self.set_margins(margins.clone().map(|margins| Margins { is_for_all: true, ..margins }));
        if has_chosen {
            self.improve(&aim, 0, share);
        }
        if matches!(aim, Aim::Makespan) {
            self.polish(if margins.is_some() { POLISH_FOR_MARGINS * share } else { share });
        }
        if has_chosen {
            self.bind(&mut margins);
            self.fill_up();
        }
        self.set_margins(None);
        Ok(())
    }

    pub fn set_margins(&mut self, margins: Option<Margins>) {
        if self.project.problem.spread > 0.0 {
            self.best.set_margins(self.project, margins);
            self.inserter.time(self.project, &mut self.best, false);
        }
    }

    /// Searches for a schedule in which the needed jobs are on time, and have their margins.
    fn fit_needed_jobs(&mut self, aim: &Aim, bound: Time, is_needed: &[bool]) {
        let project = self.project;
        let optional = Vec::from_iter(self.open_jobs().filter(|&job| !is_needed[job] && !self.is_fixed[job]));
        if self.is_warm && optional.iter().any(|&job| self.best.has(project, job)) {
            self.improve(aim, bound, 1.0);
            self.make_room(&optional);
        }
        if self.is_overloaded() {
            return;
        }
        for share in if self.is_warm { WARM_PERSISTENCE } else { PERSISTENCE } {
            self.improve(aim, bound, share);
            if !(1..=FEW_LATE).contains(&self.late_jobs()) {
                break;
            }
        }
    }

    /// Leaves out those of an earlier schedule's optional jobs that are late, and all if a needed job still lacks time.
    fn make_room(&mut self, optional: &[JobId]) {
        let project = self.project;
        let is_optional = |node: &usize| optional.binary_search(&project.nodes[*node].job).is_ok();
        while let Some(late) =
            self.best.order.iter().copied().filter(is_optional).find(|&node| self.best.is_late(project, node))
        {
            self.inserter.give_up(project, &mut self.best, project.nodes[late].job);
            self.inserter.time(project, &mut self.best, false);
        }
        if self.best.totals.lateness > 0 || self.best.totals.haste > 0 || self.best.faults() > 0 {
            for &job in optional {
                self.inserter.give_up(project, &mut self.best, job);
            }
        }
        self.inserter.give_up_needless(project, &mut self.best, JobId::all(project.jobs.len()));
        self.inserter.time(project, &mut self.best, false);
        self.note_movable();
    }

    /// Makes binding what the needed jobs and the final places have of their margins, and asks for no more than that.
    fn bind(&mut self, margins: &mut Option<Margins>) {
        let Some(margins) = margins else { return };
        self.set_margins(None);
        let (project, best) = (self.project, &self.best);
        for (agent, margin) in margins.shifts.iter_mut().enumerate() {
            let finish = &best.slots[project.origin_node(agent) + 1];
            let slack = if has_final_place(project, agent) { finish.due - finish.end } else { Time::MAX };
            margin.binding = margin.wanted.min(slack);
        }
        for (node, slot) in best.slots[..project.nodes.len()].iter().enumerate() {
            let is_bound = margins.is_needed[node] && slot.filled > 0;
            margins.nodes[node].binding =
                if is_bound { margins.nodes[node].wanted.min(slot.due - slot.end) } else { 0 };
            for agent in slot.seats().filter(|_| is_bound).map(|seat| best.seats[seat].agent) {
                let shift = &mut margins.shifts[agent];
                shift.binding = shift.binding.min(project.agents[agent].horizon - slot.end);
            }
        }
        self.set_margins(Some(margins.binding_only()));
    }
}
