//! Seeks a *witness* of a harm: steps from the initial state after which it shows. The planner searches with counted
//! effort, and the interpreter checks what it finds.

mod task;

use std::collections::BTreeSet;

use lamma_pddl::ast::{Comparison, Condition, Decimal, NumericExpr};
use lamma_pddl::{Name, all, substitute};
use lamma_planner::{
    GroundAct, GroundCondition, GroundLimits, Interpreter, Limits, Outcome, SearchOptions, WorldState,
};
use lamma_structure::{compared, written};

use crate::harm::{Harm, Moment, OCCUPANT};
use crate::kinds::KindSet;
use crate::schema::Schema;
use crate::site::Site;
use task::{LAST, SUSPECT, Task};

/// A first search uses only so many robots and loads of each kind, which keeps it small in a large world.
const SAMPLE: usize = 2;
/// The limits of one search: instances of actions, and expanded states times operators.
const INSTANCES: usize = 100_000;
const SEARCH_WORK: usize = 4_000_000;
/// What all searches of a world may use, in initial facts and instances, and the least that one is charged.
const TOTAL_WORK: usize = 500_000;
const LEAST_WORK: usize = 8_000;
/// Of a longer witness, the middle is not printed.
const MOST_SHOWN: usize = 12;

pub(crate) struct Witnesses<'w> {
    site: &'w Site<'w>,
    /// The actions that can be taken at all.
    schemas: Vec<&'w Schema<'w>>,
    /// The kinds of robots and loads.
    movable: KindSet,
    work_left: usize,
}

impl<'w> Witnesses<'w> {
    pub fn new(site: &'w Site<'w>, schemas: Vec<&'w Schema<'w>>, movable: KindSet) -> Self {
        Witnesses { site, schemas, movable, work_left: TOTAL_WORK }
    }

    /// A witness in words. `None` does not say that there is none.
    pub fn find(&mut self, harm: &Harm<'_>) -> Option<String> {
        if self.schemas.iter().all(|schema| schema.action.name != harm.schema.action.name) {
            return None;
        }
        let resting = self.site.kinds.beyond(&self.movable, SAMPLE);
        let found = self.search(harm, &resting);
        if found.is_some() || resting.is_empty() || !harm.is_likely {
            found
        } else {
            self.search(harm, &BTreeSet::new())
        }
    }

    fn search(&mut self, harm: &Harm<'_>, resting: &BTreeSet<&Name>) -> Option<String> {
        self.work_left = self.work_left.checked_sub(LEAST_WORK + self.site.world.task.init.len())?;
        let task = Task::new(self.site, &self.schemas, harm, resting);
        let limits =
            GroundLimits { instances: INSTANCES, steps: 50 * INSTANCES as u64, ..GroundLimits::default() };
        let ground = lamma_planner::ground(&task.domain, &task.problem, &limits).ok();
        let size = ground.as_ref().map_or(INSTANCES, |ground| ground.operators.len());
        self.work_left = self.work_left.saturating_sub(size);
        let limits =
            Limits { expansions: Some((200 + SEARCH_WORK / (size + 1_000)) as u64), ..Limits::default() };
        match lamma_planner::solve(&ground?, &SearchOptions::default(), &limits, &false.into()) {
            Outcome::Found(plan) => self.replay(&task, harm, &plan.acts),
            Outcome::Unsolvable(_) | Outcome::GaveUp(_) => None,
        }
    }

    fn replay(&self, task: &Task, harm: &Harm<'_>, acts: &[GroundAct]) -> Option<String> {
        let interpreter = Interpreter::new(&task.domain, &task.problem.objects).ok()?;
        let mut state = interpreter.initial(&task.problem.init).ok()?;
        let args = &acts.iter().find(|act| act.action == SUSPECT)?.args;
        let (own, mut steps, mut ending) = (&harm.schema.action.name, Vec::new(), String::new());
        for act in acts {
            let facts = |lead: &str, condition: &Condition| {
                let facts = evidence(&interpreter, &state, harm, args, condition);
                if facts.is_empty() { String::new() } else { format!("{lead} {}", facts.join(" and ")) }
            };
            if act.action == SUSPECT {
                steps.push(self.text(own, &act.args) + &facts(" with", &harm.before));
            } else if act.action == LAST {
                ending = match harm.moment {
                    Moment::Twice(_) => format!(", and meanwhile {}", self.text(own, &act.args)),
                    Moment::During => facts(", and meanwhile", &harm.then),
                    Moment::After | Moment::Later => facts(", and then", &harm.then),
                };
            } else {
                steps.push(self.text(&act.action, &act.args));
            }
            let action = interpreter.instantiate_in(&state, act).ok()?;
            interpreter.apply(&mut state, &action).ok()?;
        }
        if steps.len() > MOST_SHOWN + 1 {
            let middle = MOST_SHOWN / 2..steps.len() - MOST_SHOWN / 2;
            steps.splice(middle.clone(), [format!("[{} more steps]", middle.len())]);
        }
        Some(steps.join(" ") + &ending)
    }

    /// A step as the user's files would have it.
    fn text(&self, action: &Name, args: &[Name]) -> String {
        GroundAct::new(written(action), self.site.world.written_order(action, args.to_vec())).to_string()
    }
}

/// The facts that make a harm's condition true for these arguments, and the value of its number.
fn evidence(
    interpreter: &Interpreter,
    state: &WorldState,
    harm: &Harm<'_>,
    args: &[Name],
    condition: &Condition,
) -> Vec<String> {
    let number = harm.number.map(|number| NumericExpr::Function(number.clone()));
    let read = number.map(|number| {
        Condition::Compare(Comparison::GreaterEqual, number, NumericExpr::Number(Decimal("0".to_owned())))
    });
    let ground = |condition: Condition| {
        let bound = harm
            .schema
            .params
            .iter()
            .zip(args)
            .fold(condition, |it, (param, arg)| substitute(&it, &param.name, arg));
        interpreter.ground_condition(&bound).unwrap_or(GroundCondition::TRUE)
    };
    let mut literals = ground(condition.clone()).witness(state).unwrap_or_default();
    literals.retain(|literal| literal.atom.predicate != OCCUPANT);
    let values =
        compared(&ground(all(read))).filter_map(|it| Some(format!("(= {it} {})", state.values.get(&it)?)));
    literals.into_iter().map(|it| GroundCondition::Literal(it).to_string()).chain(values).collect()
}
