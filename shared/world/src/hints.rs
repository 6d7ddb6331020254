//! A world for programs that know no constraints: they find them among its preconditions, facts and goals.

use lamma_pddl::internal::{Clock, Hints, Task, all, compile};
use lamma_planner::Interpreter;
use lamma_planner::internal::{Monitors, PROBLEM, Snapshot};
use lamma_planner::interpreter::InterpretError;

use crate::{World, WorldError};

impl World {
    /// The same world with its hard constraints compiled into the task.
    pub(crate) fn compiled(mut self) -> Result<Self, WorldError> {
        if !self.constraints.formulas.is_empty() {
            let problem = self.sources.last().map_or_else(String::new, |source| source.name.to_string());
            self.compile().map_err(|why| WorldError::invalid(&problem, why.to_string()))?;
        }
        Ok(self)
    }

    fn compile(&mut self) -> Result<(), InterpretError> {
        let task = &mut self.task;
        let interpreter = Interpreter::new(&task.domain, &task.objects)?;
        let state = interpreter.initial(&task.init)?;
        let start = Snapshot { interpreter: &interpreter, state: &state, time: 0.0 };
        let mut monitors = Monitors::default();
        monitors.add(PROBLEM, &self.constraints.formulas, start)?;
        let tracked = monitors.tracked(start);
        // What happens to a lost robot violates nothing.
        let on_lost =
            task.domain.actions.iter().position(|action| Some(&action.name) == self.on_lost.as_ref());
        let on_lost = on_lost.map(|index| (index, task.domain.actions.remove(index)));
        let clock = if self.timing.is_empty() { Clock::Steps(0.0) } else { Clock::Time(0.0) };
        let (domain, timing) = (&mut task.domain, &mut self.timing);
        let compiled = compile(
            &tracked,
            Hints::All,
            Task { domain, timing, objects: &task.objects, facts: &state.facts, clock },
        );
        if let Some((index, action)) = on_lost {
            task.domain.actions.insert(index, action);
        }
        task.init.extend(compiled.init);
        task.goal = all([task.goal.clone(), all(compiled.goals)]);
        Ok(())
    }
}
