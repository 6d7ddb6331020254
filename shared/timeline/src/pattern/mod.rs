//! The steps that have done one job, generalised to like jobs with other robots and objects.
//!
//! A pattern is a partial-order plan over roles. It keeps the steps of the work and the causal links between them. Moves,
//! refills and whatever else depends on where a robot comes from are left out, since the search finds them on demand.

mod extract;
mod links;
pub(crate) mod progress;

use smallvec::SmallVec;

use crate::ground::Grounder;
use crate::ground::lifted::{Arguments, Binding, Phase};
use crate::ground::partial::{Slots, unbound};
use crate::ids::{Fluent, Object, RobotId, SchemaId, Symbol};
use crate::value::{Range, Ticks};
pub(crate) use extract::Example;
pub(crate) use links::Detail;

/// So many completions of a step show that static facts do not decide its roles.
const UNDECIDED: usize = 8;

/// An index into a pattern's roles.
pub(crate) type Role = usize;
/// The object of each role, as far as it is chosen.
pub(crate) type Cast = Vec<Option<Object>>;

#[derive(Clone, Debug)]
pub(crate) struct RoleInfo {
    /// Its object in the example.
    pub example: Object,
    pub source: Source,
}

/// Where a role's object comes from.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Source {
    /// The job's object at this position.
    Job(usize),
    /// It is that of the example, such as a constant of the domain.
    Example,
    /// One of these robots. `reaches_goal` if it acts in a step that reaches the job's goal.
    Robot {
        able: Vec<RobotId>,
        reaches_goal: bool,
    },
    Free,
}

/// A fact or number over roles.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Template {
    pub symbol: Symbol,
    pub roles: SmallVec<[Role; 4]>,
}

/// A value that a step or the goal relies on.
#[derive(Clone, Debug)]
pub(crate) struct Link {
    /// The pattern's steps that bring it about. Without any, it is there already or is brought about on demand.
    pub suppliers: Vec<usize>,
    /// `None` for the goal.
    pub consumer: Option<usize>,
    pub template: Template,
    /// In the example.
    pub range: Range,
    pub phase: Phase,
    /// No condition asks for it. It is the amount of an effect, which would otherwise be zero.
    pub is_amount: bool,
    /// The example did nothing for it.
    pub is_given: bool,
    /// The consumer takes it away while it runs, as it does a machine.
    pub is_exclusive: bool,
    /// How much of it the consumer uses up. A fact counts as 1.
    pub consumed: f64,
}

#[derive(Clone, Debug)]
pub(crate) struct PatternStep {
    pub schema: SchemaId,
    /// For each parameter.
    pub roles: Vec<Role>,
    /// In the example.
    pub duration: Ticks,
    /// The predicates of the conditions that an enclosing step provides while it runs, and the functions that it supplies.
    pub enclosing: Vec<Symbol>,
    pub repetition: Option<Repetition>,
}

/// How a step adds more to what a robot carries, or gets more out of it.
#[derive(Clone, Debug)]
pub(crate) struct Repetition {
    /// The steps from this one on are done again, with other objects in the `local` roles.
    pub first: usize,
    pub local: Vec<Role>,
    /// How often the pattern itself has the step, and what each time adds to the segment's result.
    pub times: usize,
    pub gain: f64,
}

/// Steps that are placed together, since a robot carries something from one to the next or one step encloses them.
#[derive(Clone, Debug)]
pub(crate) struct Segment {
    pub steps: std::ops::Range<usize>,
    /// What it adds to the number that it is for; 0 if it is for a fact.
    pub gain: f64,
}

#[derive(Clone, Debug)]
pub(crate) struct Pattern {
    pub roles: Vec<RoleInfo>,
    pub steps: Vec<PatternStep>,
    pub links: Vec<Link>,
    /// They cover the steps, in their order.
    pub segments: Vec<Segment>,
}

impl Template {
    /// `None` while a role is open.
    pub fn fluent(&self, ground: &mut Grounder, cast: &Cast) -> Option<Fluent> {
        let args: Arguments = self.roles.iter().map(|&role| cast[role]).collect::<Option<_>>()?;
        Some(ground.fluent(self.symbol, args))
    }
}

impl Pattern {
    /// Whether both have the same steps, tied in the same way.
    pub fn is_like(&self, other: &Pattern) -> bool {
        let is_same_step = |(a, b): (&PatternStep, &PatternStep)| a.schema == b.schema && a.roles == b.roles;
        let is_same_role = |(a, b): (&RoleInfo, &RoleInfo)| {
            a.source == b.source && (a.source != Source::Example || a.example == b.example)
        };
        self.steps.len() == other.steps.len()
            && self.premises().map(|link| &link.template).eq(other.premises().map(|link| &link.template))
            && self.steps.iter().zip(&other.steps).all(is_same_step)
            && self.roles.iter().zip(&other.roles).all(is_same_role)
    }

    /// The roles that a job's objects and static facts decide. `None` if the pattern does not fit the job.
    pub fn cast_for(&self, ground: &mut Grounder, objects: &[Object]) -> Option<Cast> {
        let known = |role: &RoleInfo| match role.source {
            Source::Job(position) => Some(objects[position]),
            Source::Example => Some(role.example),
            Source::Robot { .. } | Source::Free => None,
        };
        let mut cast = Cast::from_iter(self.roles.iter().map(known));
        self.propagate(ground, &mut cast, Vec::from_iter(0..self.steps.len())).then_some(cast)
    }

    /// Fills the roles that static facts decide, beginning with these steps. `false` if one of them has no instance.
    pub fn propagate(&self, ground: &mut Grounder, cast: &mut Cast, mut open: Vec<usize>) -> bool {
        while let Some(index) = open.pop() {
            let options = self.options(ground, index, cast, UNDECIDED);
            let Some(first) = options.first() else { return false };
            for (slot, &role) in self.steps[index].roles.iter().enumerate() {
                let is_decided = options.len() < UNDECIDED
                    && first[slot] != unbound()
                    && options.iter().all(|option| option[slot] == first[slot]);
                if is_decided && cast[role].is_none() {
                    cast[role] = Some(first[slot]);
                    open.extend(self.steps_with(role).filter(|&other| other != index));
                }
            }
        }
        true
    }

    /// The bindings of a step that static facts allow. Its open robots stay unbound.
    pub fn options(&self, ground: &mut Grounder, index: usize, cast: &Cast, most: usize) -> Vec<Binding> {
        let step = &self.steps[index];
        let args = Vec::from_iter(step.roles.iter().map(|&role| cast[role]));
        ground.completions(step.schema, &args, self.open_robots(index, cast), most)
    }

    /// The slots of a step whose robots are not chosen yet.
    pub fn open_robots(&self, index: usize, cast: &Cast) -> Slots {
        let is_open =
            |role: Role| cast[role].is_none() && matches!(self.roles[role].source, Source::Robot { .. });
        let slots = self.steps[index].roles.iter().enumerate();
        slots.filter(|&(_, &role)| is_open(role)).map(|(slot, _)| slot).collect()
    }

    pub fn steps_with(&self, role: Role) -> impl Iterator<Item = usize> {
        (0..self.steps.len()).filter(move |&index| self.steps[index].roles.contains(&role))
    }

    /// The links into a step that its own conditions may not state.
    pub fn inputs(&self, index: usize) -> impl Iterator<Item = &Link> {
        let is_needed = |link: &Link| link.is_amount || !link.suppliers.is_empty();
        self.links.iter().filter(move |link| link.consumer == Some(index) && is_needed(link))
    }

    pub fn is_about_job(&self, link: &Link) -> bool {
        link.template.roles.iter().any(|&role| matches!(self.roles[role].source, Source::Job(_)))
    }

    /// What the example found to be so of its job's objects.
    pub fn premises(&self) -> impl Iterator<Item = &Link> {
        self.links.iter().filter(|link| link.is_given && link.suppliers.is_empty() && self.is_about_job(link))
    }

    pub fn segment_of(&self, index: usize) -> usize {
        self.segments.partition_point(|segment| segment.steps.end <= index)
    }

    /// The durations of the steps from this segment on.
    pub fn work_from(&self, segment: usize) -> Ticks {
        self.steps[self.segments[segment].steps.start..].iter().map(|step| step.duration + 1).sum()
    }
}
