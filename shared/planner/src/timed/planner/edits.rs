//! The neighbourhoods of local search: random edits of a plan that leave a draft to be repaired.

use std::collections::HashMap;

use crate::random::Random;
use crate::task::{FactId, OperatorId, Task};

/// An element of a draft.
#[derive(Clone, Copy, Debug)]
pub(super) enum Item {
    Step(OperatorId),
    /// Plan for this goal here.
    Goal(FactId),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Edit {
    /// Moves a step next to a related one.
    Shift,
    /// Removes a step.
    Drop,
    /// Exchanges two objects in some steps: another robot does them.
    Exchange,
    /// Removes the steps for a few goals, and plans for those elsewhere.
    Goals,
    /// Removes the later steps that name an object, and plans for their goals again.
    Object,
    /// Removes the end of the plan, and searches for one that is shorter.
    Suffix,
}

pub(super) struct Editor<'a> {
    task: &'a Task,
    operators: HashMap<(u32, &'a [u32]), OperatorId>,
    by_schema: Vec<Vec<OperatorId>>,
    is_goal: Vec<bool>,
}

impl<'a> Editor<'a> {
    pub fn new(task: &'a Task) -> Self {
        let (mut operators, mut by_schema) = (HashMap::new(), vec![Vec::new(); task.names.schemas.len()]);
        for (operator, id) in task.operators.iter().zip((0..).map(OperatorId)) {
            operators.insert((operator.schema, task.arguments(id)), id);
            by_schema[operator.schema as usize].push(id);
        }
        let mut is_goal = vec![false; task.facts.len()];
        task.goal.iter().for_each(|goal| is_goal[goal.index()] = true);
        Editor { task, operators, by_schema, is_goal }
    }

    /// Edits the steps around the one at `focus`.
    pub(crate) fn edit(
        &self,
        edit: Edit,
        mut steps: Vec<OperatorId>,
        focus: usize,
        random: &mut Random,
    ) -> Option<Vec<Item>> {
        let step = *steps.get(focus)?;
        let mut removed = Vec::new();
        match edit {
            Edit::Shift => self.shift(&mut steps, focus, random),
            Edit::Drop => drop(steps.remove(focus)),
            Edit::Exchange => self.exchange(&mut steps, focus, random)?,
            Edit::Suffix => steps.truncate(random.below(focus + 1)),
            Edit::Goals => {
                for from in [focus, random.below(steps.len()), random.below(steps.len())]
                    .into_iter()
                    .take(1 + random.below(3))
                {
                    removed.extend(self.remove_goal(&mut steps, from, random).into_iter().flatten());
                }
            }
            Edit::Object => {
                let object = random.pick(self.task.arguments(step));
                let from = if random.one_in(2) { focus } else { random.below(focus + 1) };
                removed
                    .extend(steps.extract_if(from.., |other| {
                        object.map_or(*other == step, |o| self.names(*other, o))
                    }));
            }
        }
        let mut draft: Vec<Item> = steps.into_iter().map(Item::Step).collect();
        let first = [0, 0, focus.min(draft.len()), draft.len()][random.below(4)];
        for goal in removed.into_iter().flat_map(|step| self.goals_of(step)) {
            draft.insert(first + random.below(draft.len() + 1 - first), Item::Goal(goal));
        }
        Some(draft)
    }

    pub(crate) fn goals_of(&self, step: OperatorId) -> impl Iterator<Item = FactId> {
        self.task.effects(step).iter().copied().filter(|fact| self.is_goal[fact.index()])
    }

    fn names(&self, step: OperatorId, object: u32) -> bool {
        self.task.arguments(step).contains(&object)
    }

    fn shift(&self, steps: &mut Vec<OperatorId>, focus: usize, random: &mut Random) {
        let object = random.pick(self.task.arguments(steps[focus]));
        let is_related = |step: OperatorId| object.is_none_or(|object| self.names(step, object));
        let count = if random.one_in(2) { 1 } else { 1 + random.below(4) };
        let mut block: Vec<_> = steps.extract_if(focus.., |step| is_related(*step)).take(count).collect();
        if random.one_in(4) {
            block.reverse();
        }
        let related: Vec<usize> = (0..steps.len()).filter(|&at| is_related(steps[at])).collect();
        let to = match random.pick(&related) {
            Some(at) if !random.one_in(4) => at + random.below(2),
            _ => random.below(steps.len() + 1),
        };
        steps.splice(to..to, block);
    }

    fn exchange(&self, steps: &mut Vec<OperatorId>, focus: usize, random: &mut Random) -> Option<()> {
        let schema = |step: OperatorId| self.task.operators[step.index()].schema;
        let args = self.task.arguments(steps[focus]);
        let (place, other) =
            (random.below(args.len()), random.pick(&self.by_schema[schema(steps[focus]) as usize])?);
        let (old, new) = (*args.get(place)?, self.task.arguments(other)[place]);
        let exchanged = |step: OperatorId| {
            let swap = |&arg: &u32| {
                if arg == old {
                    new
                } else if arg == new {
                    old
                } else {
                    arg
                }
            };
            let args: Vec<u32> = self.task.arguments(step).iter().map(swap).collect();
            self.operators.get(&(schema(step), &args[..])).copied()
        };
        exchanged(steps[focus]).filter(|_| old != new)?;
        let subject = random.pick(args).filter(|&subject| subject != old);
        let from = if random.one_in(if subject.is_some() { 4 } else { 2 }) { focus } else { 0 };
        let rest = steps.split_off(from).into_iter().filter_map(|step| {
            let affected = (self.names(step, old) || self.names(step, new))
                && subject.is_none_or(|s| self.names(step, s));
            if affected { exchanged(step) } else { Some(step) }
        });
        steps.extend(rest);
        Some(())
    }

    /// Removes the next achiever of a goal, and the steps that change the same variable or share its rarest object.
    fn remove_goal(
        &self,
        steps: &mut Vec<OperatorId>,
        from: usize,
        random: &mut Random,
    ) -> Option<Vec<OperatorId>> {
        let (achiever, goal) =
            steps.iter().skip(from).find_map(|&step| Some((step, self.goals_of(step).next()?)))?;
        let variable = |fact: &FactId| self.task.facts[fact.index()].variable;
        let uses = |object: &&u32| steps.iter().filter(|&&step| self.names(step, **object)).count();
        let rarest = self.task.arguments(achiever).iter().min_by_key(uses).filter(|_| random.one_in(2));
        let serves = |step: &mut OperatorId| {
            rarest.is_some_and(|&object| self.names(*step, object))
                || self.task.effects(*step).iter().any(|fact| variable(fact) == variable(&goal))
        };
        Some(steps.extract_if(.., serves).collect())
    }
}
