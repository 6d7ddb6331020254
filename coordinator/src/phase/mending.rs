//! What one robot's plan undoes of another's is done again at the end: a drawer that was to be closed and that somebody
//! has opened since is closed once more.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::Condition;

use crate::allocation::PackageSpec;
use crate::machine::Coordinator;
use crate::phase::Round;

/// Times that what was undone is done again before the work is cut more coarsely: some goals cannot hold together.
const MOST: u32 = 3;

impl Coordinator {
    /// Adds packages for what does not hold where the merged plans lead. Whether there are any.
    pub(crate) fn mend(&self, round: &mut Round) -> bool {
        round.mended += 1;
        let Some(understanding) = self.mission.understanding.as_ref().filter(|_| round.mended <= MOST) else {
            return false;
        };
        let mut undone: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
        for (index, subgoal) in understanding.subgoals.iter().enumerate().filter(|(_, s)| s.lasting) {
            if !self.reaches(&round.merger.state, &subgoal.goal) {
                let Some(member) = self.who_mends(round, index, &subgoal.goal) else { return false };
                undone.entry(member).or_default().push(index);
            }
        }
        let packages = &mut round.allocation.packages;
        let all: Vec<usize> = (0..packages.len()).collect();
        for (member, subgoals) in &undone {
            let served = packages.iter().filter(|p| p.subgoals.iter().any(|s| subgoals.contains(s)));
            let asked_after: BTreeSet<usize> = served.flat_map(|p| p.asked_after.iter().copied()).collect();
            let goals = subgoals.iter().map(|&s| understanding.subgoals[s].goal.clone());
            packages.push(PackageSpec {
                member: *member,
                goal: Condition::And(goals.collect()),
                subgoals: subgoals.clone(),
                after: all.clone(),
                asked_after: asked_after.into_iter().collect(),
                fallback: None,
            });
        }
        !undone.is_empty()
    }

    /// Who has undone it, being there, if that one may and can; else who did it first.
    fn who_mends(&self, round: &Round, subgoal: usize, goal: &Condition) -> Option<usize> {
        let ground = self.interpreter.ground_condition(goal).ok()?;
        let atoms: BTreeSet<_> = ground.literals().into_iter().map(|literal| &literal.atom).collect();
        let steps = &round.merger.steps;
        let mut touching = steps
            .iter()
            .filter(|step| step.action.literal_effects().any(|(_, effect)| atoms.contains(&effect.atom)));
        let first = round.allocation.members_of(subgoal).first().copied();
        let doing: BTreeSet<_> = touching
            .clone()
            .filter(|step| Some(step.agent) == first)
            .map(|step| step.action.act.action.clone())
            .collect();
        let last = touching.next_back().map(|step| step.agent);
        let kept_to = round.allocation.kept_to.get(&subgoal);
        let may = |member: &usize| {
            kept_to.is_none_or(|members| members.contains(member))
                && doing.iter().all(|skill| self.config.team.members[*member].can(skill))
        };
        last.filter(may).or(first)
    }
}
