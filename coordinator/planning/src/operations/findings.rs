//! What the bids show of a world, in words: loads, stations, hand-overs, crews, order and set-ups.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_structure::{Finding, count, quoted};

use super::catalogue::Catalogue;
use super::demands::{Counter, Demands};
use super::modes::Recipe;

impl Catalogue<'_> {
    /// The patterns in the recipes so far.
    pub fn findings(&self) -> Vec<Finding> {
        let all = [
            ("loads", self.loads()),
            ("stations", self.stations()),
            ("hand-overs", self.hand_overs()),
            ("crews", self.crews()),
            ("ordered jobs", self.ordered_jobs()),
            ("set-ups", self.setups()),
        ];
        all.into_iter().filter_map(|(kind, text)| Some(Finding { kind, text: text? })).collect()
    }

    fn demands(&self) -> impl Iterator<Item = &Demands> {
        let modes =
            self.recipes.iter().flatten().flat_map(|recipe| &recipe.subjobs).flat_map(|subjob| &subjob.modes);
        modes.flat_map(|mode| &mode.operations).map(|operation| &operation.demands)
    }

    fn loads(&self) -> Option<String> {
        let limits = self.demands().flat_map(|demands| &demands.limits);
        let names = limits.map(|limit| match &limit.counter {
            Counter::Number(function) => &function.predicate,
            Counter::Facts(predicate) => predicate,
        });
        Some(format!("limited by {}", quoted(names.collect::<BTreeSet<&Name>>())?))
    }

    fn stations(&self) -> Option<String> {
        let mut taken: BTreeSet<_> = self.demands().flat_map(|demands| &demands.takes).collect();
        // A job that puts its own object down and picks it up again shares nothing.
        let things: BTreeSet<&Name> = self.goals.iter().flat_map(|goal| &goal.things).collect();
        taken.retain(|atom| !atom.args.iter().any(|arg| things.contains(arg)));
        let predicates: BTreeSet<&Name> = taken.iter().map(|atom| &atom.predicate).collect();
        Some(format!("{} by {}", count(taken.len(), "shared resource"), quoted(predicates)?))
    }

    fn hand_overs(&self) -> Option<String> {
        let is_shared = |recipe: &Recipe| {
            !recipe.is_crew && recipe.subjobs.iter().any(|subjob| subjob.robot != recipe.subjobs[0].robot)
        };
        let jobs = self.recipes.iter().filter(|recipes| recipes.iter().any(is_shared)).count();
        (jobs > 0).then(|| format!("in {jobs} of {}", count(self.recipes.len(), "job")))
    }

    fn crews(&self) -> Option<String> {
        let crews = self.recipes.iter().filter_map(|recipes| recipes.first()).filter(|recipe| recipe.is_crew);
        let largest = crews.clone().map(|recipe| recipe.subjobs.len()).max()?;
        Some(format!("{} for up to {largest} robots each", count(crews.count(), "job")))
    }

    fn ordered_jobs(&self) -> Option<String> {
        let precedences: usize = self.goals.iter().map(|goal| goal.after.len()).sum();
        (precedences > 0).then(|| count(precedences, "precedence constraint"))
    }

    fn setups(&self) -> Option<String> {
        let tooling = &self.analysis.tooling;
        let actions = quoted(tooling.actions.iter().map(|action| &action.name))?;
        Some(format!("{}, changed by {actions}", quoted(tooling.predicates.keys())?))
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use crate::auction::inspect::inspect;
    use crate::team::Team;

    /// What the bids for a world of `domains/patterns` show. Every job must have a recipe.
    fn findings(pattern: &str) -> Vec<String> {
        let folder = format!("{}/../../domains/patterns/{pattern}", env!("CARGO_MANIFEST_DIR"));
        let world = lamma_world::World::load(folder).unwrap();
        let team = Arc::new(Team::of_world(&world.task));
        let state = team.interpreter().unwrap().initial(&world.task.init).unwrap();
        let inspection = inspect(team, &world.timing, state, &world.task.goal);
        assert_eq!(inspection.unscheduled, None, "{pattern}");
        let of_bids = inspection.structure.iter().skip_while(|found| found.kind != "loads");
        of_bids.map(|found| format!("{}: {}", found.kind, found.text)).collect()
    }

    const ONE_TOTE: &str = "loads: limited by `empty`";

    #[test]
    fn what_belongs_to_the_map_leaves_a_job_nothing_but_its_load() {
        for pattern in ["map", "narrow-aisle", "door", "lift", "charger", "deadline"] {
            assert_eq!(findings(pattern), [ONE_TOTE], "{pattern}");
        }
    }

    #[test]
    fn a_number_that_work_compares_is_a_load() {
        assert_eq!(findings("loads"), ["loads: limited by `load`"]);
    }

    #[test]
    fn a_bid_for_one_station_stands_for_the_other_too() {
        assert_eq!(findings("station"), [ONE_TOTE, "stations: 2 shared resources by `idle`"]);
    }

    #[test]
    fn a_job_that_no_robot_does_alone_is_cut_at_the_hand_over() {
        assert_eq!(findings("hand-over"), [ONE_TOTE, "hand-overs: in 2 of 2 jobs"]);
    }
}
