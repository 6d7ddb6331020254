//! Whether the work has a seat for each robot that an instruction wants in it.
//!
//! A goal can only list the robots that may do it, and the planner seats as many of them as it can. So "ada and bo" and
//! "every robot" are kept only by work that takes them all. A *seat* is a robot parameter of an action.

use std::collections::BTreeSet;
use std::ops::Range;

use lamma_pddl::ast::{Condition, Term};
use lamma_pddl::{Name, terms};
use lamma_schedule::Matching;

use super::discourse::Walk;
use super::group::{Count, Group, listed};
use super::mission::{Clause, Crew, Mission};
use super::scope::Goal;
use super::world::World;
use crate::world::effects::{achievers, literals};

/// By seat, the indices of the robots that can take it.
type Seats = Vec<Vec<usize>>;

impl Walk<'_> {
    /// Takes note of the robots that some clauses are given to, unless any of them would do. `marks` are those of the words
    /// around the phrase.
    pub fn enlist(&mut self, group: &Group, marks: &[&str], clauses: Range<usize>) {
        let has = |mark: &str| group.has(mark) || marks.contains(&mark);
        let is_for_every_goal = has("apiece") || has("together");
        let wants_all = !group.is_described || is_for_every_goal || has("universal");
        if !wants_all
            || group.count != Count::All
            || group.objects.len() < 2
            || has("only") && !is_for_every_goal
            || has("different")
            || self.world.vocabulary.is_household()
        {
            return;
        }
        let robots = group.objects.clone();
        // A goal for the whole team lists no robots, and one of them could take several of its seats.
        if let Some([clause]) = self.mission.clauses.get_mut(clauses.clone())
            && matches!(&clause.effects.goals[..], [goal] if self.world.is_shared_work(goal, &robots))
        {
            clause.assign(&robots);
        }
        self.mission.crews.push(Crew { robots, is_named: !group.is_described, is_for_every_goal, clauses });
    }
}

impl World<'_> {
    /// Whether a goal is work that the robots share, and none about one of them, such as its place or its charge.
    fn is_shared_work(&self, goal: &Goal, robots: &[Name]) -> bool {
        let is_theirs = |term: &Term| matches!(term, Term::Constant(name) if robots.contains(name));
        goal.condition != Condition::TRUE && !terms(&goal.condition).any(is_theirs)
    }

    /// The seats of a goal. If one robot can reach it alone, the planner takes no second.
    fn seats(&self, goal: &Condition, robots: &[Name]) -> Seats {
        let [literal] = literals(goal)[..] else { return vec![(0..robots.len()).collect()] };
        let mut crews = Vec::new();
        for achiever in achievers(&self.vocabulary.domain, literal) {
            let is_able = |seat, robot| achiever.is_feasible(self.vocabulary, self.facts, seat, robot);
            let able = |seat| (0..robots.len()).filter(|&at| is_able(seat, Some(&robots[at]))).collect();
            if is_able(0, None) {
                crews.push(Seats::from_iter(self.vocabulary.seats(achiever.action).into_iter().map(able)));
            }
        }
        if crews.iter().any(|seats| seats.len() < 2) {
            return vec![BTreeSet::from_iter(crews.into_iter().flatten().flatten()).into_iter().collect()];
        }
        crews.into_iter().min_by_key(|seats| seated(seats, robots.len())).unwrap_or_default()
    }

    /// Whether a goal takes all of several robots.
    pub(super) fn takes_all(&self, goal: &Condition, robots: &[Name]) -> bool {
        seated(&self.seats(goal, robots), robots.len()) == robots.len()
    }

    /// Why some goals, taken together, would be reached without one of the crew.
    fn lacking_seat(&self, crew: &Crew, goals: &[(&Clause, &Goal)]) -> Option<String> {
        let Crew { robots, is_named, is_for_every_goal, .. } = crew;
        let text = &goals.first()?.0.text;
        let seats = Seats::from_iter(goals.iter().flat_map(|(_, goal)| self.seats(&goal.condition, robots)));
        // A named robot that can do nothing has a question of its own, and "all robots" means those that can.
        let able = BTreeSet::from_iter(seats.iter().flatten()).len();
        let count = seated(&seats, robots.len());
        if count < if *is_for_every_goal && able > 0 { robots.len() } else { able } {
            let advice = "join them with \"or\", or give each its own work";
            return Some(format!("\"{text}\": the work takes only {count} of {}: {advice}", listed(robots)));
        }
        let absent = robots.iter().find(|robot| *is_named && self.vocabulary.off_duty.contains(*robot))?;
        Some(format!("\"{text}\": {absent} is off duty"))
    }

    /// Why a clause with "together" would be carried out by robots that each work alone.
    fn lacking_crew(&self, clause: &Clause) -> Option<String> {
        let is_alone = |goal: &Condition| self.seats(goal, &[]).len() < 2;
        (clause.has("together") && clause.conditions().any(is_alone))
            .then(|| format!("\"{}\": no action of this world does that together", clause.text))
    }
}

/// How many of so many robots can have a seat at once.
fn seated(seats: &Seats, robots: usize) -> usize {
    let mut matching = Matching::default();
    matching.reset(seats.len(), robots);
    let filled = (0..seats.len()).filter(|&seat| matching.fill(seat, &|at: usize| seats[at].iter().copied()));
    filled.take(robots).count()
}

impl Mission {
    /// The reasons why the goals would be reached by fewer robots than the instruction wants.
    pub(super) fn unseated(&self, world: &World<'_>) -> Vec<String> {
        let live = || self.clauses.iter().enumerate().filter(|(_, clause)| !clause.is_void);
        let mut reasons = Vec::from_iter(live().filter_map(|(_, clause)| world.lacking_crew(clause)));
        for crew in &self.crews {
            let members = BTreeSet::from_iter(&crew.robots);
            // "Ada and bo, seal keg 1 and label keg 2" has work for both.
            let alike = Vec::from_iter(self.crews.iter().filter(|other| other.robots == crew.robots));
            let mut goals = Vec::new();
            for (at, clause) in live() {
                let is_given = alike.iter().any(|it| it.clauses.contains(&at));
                let is_theirs = |goal: &&Goal| match &goal.robots[..] {
                    [] => is_given,
                    named => BTreeSet::from_iter(named) == members,
                };
                let own = clause.effects.goals.iter().filter(is_theirs);
                goals.extend(own.filter(|it| world.is_shared_work(it, &crew.robots)).map(|it| (clause, it)));
            }
            let size = if crew.is_for_every_goal { 1 } else { goals.len().max(1) };
            let reason = goals.chunks(size).find_map(|goals| world.lacking_seat(crew, goals));
            reasons.extend(reason.filter(|it| !reasons.contains(it)));
        }
        reasons
    }
}
