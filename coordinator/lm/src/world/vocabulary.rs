//! The names by which an instruction can speak of a world. `lamma-team` builds a [`Vocabulary`] from the
//! domain, the objects and `world.toml`. The grammar and the prompts for chat models both draw on it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use lamma_pddl::ast::{Action, Domain, GroundAtom, Signature, TypedName};
use lamma_pddl::suggest::did_you_mean;
use lamma_pddl::{Name, Objects, State, TimedLiteral};
use lamma_roles::{Role, Roles};

use super::job::Table;
use crate::LmError;

/// A world's types, objects, predicates and actions, with optional comments, aliases and phrases.
#[derive(Clone, Debug)]
pub struct Vocabulary {
    pub(crate) domain: Domain,
    pub(super) roles: Roles,
    /// The domain's constants included.
    pub(super) objects: Objects,
    pub(crate) robots: BTreeSet<Name>,
    /// The actions of each robot, where they are known.
    pub(super) abilities: BTreeMap<Name, Vec<Name>>,
    /// The current numbers, where they are known.
    pub(super) values: BTreeMap<GroundAtom, f64>,
    /// What changes by itself, and when.
    pub(super) timed: Vec<TimedLiteral>,
    pub(super) time_unit: Option<Duration>,
    /// The unit of time that a PDDL comment such as "Durations are minutes" states.
    pub(super) commented_unit: Option<Duration>,
    pub(super) comments: BTreeMap<Name, String>,
    pub(super) aliases: BTreeMap<Name, Vec<String>>,
    pub(super) phrases: Vec<(Signature, String)>,
    pub(super) jobs: Arc<Table>,
    /// Work can be made to wait for a time.
    pub(super) has_clock: bool,
    /// An instruction is a standing rule, and need not name anything to do.
    pub(super) is_for_rule: bool,
    /// The grammar keeps the descriptions in a rule, instead of the objects that fit them now.
    pub(super) keeps_descriptions: bool,
    /// The instruction is for a standing team: a mission may ask for repetitions, or for its robots to stay at the goal
    /// for a while, and they go on to other work when it ends.
    pub(super) is_for_standing_team: bool,
    /// These robots are taken last where an instruction leaves a choice.
    pub(super) off_duty: BTreeSet<Name>,
    /// Only for the built-in household world, which has its own dictionary: each noun with the objects that it names.
    pub(super) nouns: Option<Vec<(String, Vec<Name>)>>,
}

impl Vocabulary {
    /// From the union of the robots' domains, in which the actor is each action's first parameter.
    pub fn new(domain: &Domain, objects: &[TypedName], robots: &[Name]) -> Self {
        Self {
            domain: super::busy_marks::without_busy_marks(domain),
            roles: Roles::of(domain),
            objects: Objects::new(&domain.types, objects.iter().chain(&domain.constants)),
            robots: robots.iter().cloned().collect(),
            abilities: BTreeMap::new(),
            values: BTreeMap::new(),
            timed: Vec::new(),
            time_unit: None,
            commented_unit: None,
            comments: BTreeMap::new(),
            aliases: BTreeMap::new(),
            phrases: Vec::new(),
            jobs: Arc::default(),
            has_clock: false,
            is_for_rule: false,
            keeps_descriptions: false,
            is_for_standing_team: false,
            off_duty: BTreeSet::new(),
            nouns: None,
        }
    }

    /// Adds the comments of a PDDL file. Each describes the name that its line, or the next line, begins with.
    #[must_use]
    pub fn with_comments(mut self, pddl: &str) -> Self {
        const LONGEST: usize = 160;
        let (mut above, mut in_body) = ("", false);
        for line in pddl.lines() {
            let (code, comment) = line.split_once(';').unwrap_or((line, ""));
            let (code, comment) = (code.to_lowercase(), comment.trim_matches([';', '-', ' ', '\t']));
            self.commented_unit = self.commented_unit.or_else(|| unit_of_durations(comment));
            let is_action =
                code.split(['(', ')', ' ', '\t']).any(|word| word == ":action" || word == ":durative-action");
            in_body |= is_action || code.contains(":init");
            let name =
                code.split(['(', ')', ' ', '\t']).find(|word| !word.is_empty() && !word.starts_with(':'));
            let text = if comment.is_empty() { above } else { comment };
            if let Some(name) = name.filter(|_| !text.is_empty() && (is_action || !in_body)) {
                self.comments.entry(Name::new(name)).or_insert_with(|| text.chars().take(LONGEST).collect());
            }
            above = if name.is_none() { comment } else { "" };
        }
        self
    }

    /// Adds other names of objects and types: the `[names]` of `world.toml`.
    pub fn with_names(mut self, names: &BTreeMap<String, Vec<String>>) -> Result<Self, LmError> {
        for (name, aliases) in names {
            let known = || self.objects.declared.iter().chain(&self.domain.types).map(|known| &known.name);
            let is_type = || self.domain.types.iter().any(|known| known.name == name.as_str());
            if !self.objects.types.contains_key(&Name::new(name)) && !is_type() {
                let help = did_you_mean(name, known(), "declare it or remove the entry");
                return Err(LmError::Configuration(format!(
                    "[names]: `{name}` is not a known object or type; {help}"
                )));
            }
            self.aliases.entry(Name::new(name)).or_default().extend(aliases.iter().cloned());
        }
        Ok(self)
    }

    /// Adds ways to ask for a predicate, with `{0}` for its first argument: the `[phrases]` of `world.toml`.
    pub fn with_phrases(mut self, phrases: &BTreeMap<String, Vec<String>>) -> Result<Self, LmError> {
        let wrong = |what: String| LmError::Configuration(format!("[phrases]: {what}"));
        for (name, phrases) in phrases {
            let known = || self.domain.predicates.iter();
            let predicate = known().find(|known| known.name == name.as_str()).ok_or_else(|| {
                let help = did_you_mean(name, known().map(|p| &p.name), "declare it or remove the entry");
                wrong(format!("`{name}` is no predicate; {help}"))
            })?;
            for phrase in phrases {
                let count = predicate.params.len();
                let rest =
                    (0..count).fold(phrase.clone(), |rest, at| rest.replacen(&format!("{{{at}}}"), "", 1));
                if rest.contains(['{', '}']) {
                    return Err(wrong(format!(
                        "\"{phrase}\": `{name}` has {count} arguments; number them from {{0}} and use each at most once"
                    )));
                }
                self.phrases.push((predicate.clone(), phrase.clone()));
            }
        }
        Ok(self)
    }

    /// Adds the current value of each function.
    #[must_use]
    pub fn with_values(self, values: BTreeMap<GroundAtom, f64>) -> Self {
        Self { values, ..self }
    }

    /// Adds the problem's timed initial literals.
    #[must_use]
    pub fn with_timed_literals(self, timed: Vec<TimedLiteral>) -> Self {
        Self { timed, ..self }
    }

    /// Adds the unit of time, in which deadlines are counted from the start of the job.
    #[must_use]
    pub fn at_start(self, time_unit: Option<Duration>) -> Self {
        Self { time_unit, ..self }
    }

    /// Says whether work can wait for an earliest time, as it can in a run whose actions have durations.
    #[must_use]
    pub fn with_clock(self, has_clock: bool) -> Self {
        Self { has_clock, ..self }
    }

    /// Marks the instruction as a standing rule, which may consist of prohibitions alone.
    #[must_use]
    pub fn for_rule(self) -> Self {
        Self { is_for_rule: true, ..self }
    }

    /// Has the grammar keep the descriptions in a rule. See [`Forbidden::described`](super::Forbidden::described).
    #[must_use]
    pub fn keeping_descriptions(self) -> Self {
        Self { keeps_descriptions: true, ..self }
    }

    /// Marks the instruction as a mission of a standing team, whose `off_duty` robots take no work now.
    #[must_use]
    pub fn for_standing_team(self, off_duty: BTreeSet<Name>) -> Self {
        Self { is_for_standing_team: true, off_duty, ..self }
    }

    /// Adds the actions of each robot.
    #[must_use]
    pub fn with_abilities(self, abilities: BTreeMap<Name, Vec<Name>>) -> Self {
        Self { abilities, ..self }
    }

    /// Marks the world as the household: only these nouns name kinds, and "the drawer" is any drawer.
    pub(crate) fn of_household(self, nouns: Vec<(String, Vec<Name>)>) -> Self {
        Self { nouns: Some(nouns), ..self }
    }

    pub(super) fn is_household(&self) -> bool {
        self.nouns.is_some()
    }

    /// Whether an object can be the value of a parameter.
    pub(crate) fn fits(&self, object: &Name, parameter: &TypedName) -> bool {
        self.objects.fits(object, parameter)
    }

    pub(crate) fn values(&self, parameter: &TypedName) -> impl Iterator<Item = &Name> {
        self.objects.values(parameter)
    }

    /// A time in the world's own unit. It is given in a unit of so many `seconds`, or else in the world's.
    pub(super) fn in_units(&self, value: f64, seconds: Option<f64>) -> Result<f64, &'static str> {
        let has_durations = self.domain.actions.iter().any(|action| action.duration.is_some());
        match (seconds, self.time_unit.or(self.commented_unit.filter(|_| has_durations))) {
            (Some(seconds), Some(unit)) => Ok(value * seconds / unit.as_secs_f64()),
            (Some(1.0), None) if has_durations => Ok(value),
            // The durations may be minutes themselves.
            (Some(_), None) if has_durations => Err(
                "the unit of the durations is not known: say \"time units\", or set `time_unit` in world.toml",
            ),
            (Some(_), None) => {
                Err("this world counts time in steps: say \"steps\", or set `time_unit` in world.toml")
            }
            (None, _) => Ok(value),
        }
    }

    /// Whether a predicate says where a robot is.
    pub(super) fn is_position(&self, predicate: &Name) -> bool {
        self.roles.is_position(predicate)
    }

    /// The position of the load among a predicate's arguments, if it says where a load lies.
    pub(super) fn load_position(&self, predicate: &Name) -> Option<usize> {
        self.roles.subject(predicate, &Role::Lying)
    }

    /// The positions of an action's robots among its parameters: the actor's, and those of a crew's other members.
    pub(super) fn seats(&self, action: &Action) -> Vec<usize> {
        let is_seat = |(at, param): &(usize, &TypedName)| {
            let mut values = self.values(param).peekable();
            *at == 0 || values.peek().is_some() && values.all(|it| self.robots.contains(it))
        };
        action.params.iter().enumerate().filter(is_seat).map(|(at, _)| at).collect()
    }

    /// Whether robots travel by an action.
    pub(super) fn is_move(&self, action: &Name) -> bool {
        self.roles.moves().contains(action)
    }

    /// Whether a robot's next fact of a predicate replaces its last, as with its place or its heading.
    pub(super) fn is_robots_value(&self, predicate: &Name) -> bool {
        self.roles.entries_of(predicate).any(|it| matches!(it.role, Role::Position | Role::RobotState))
    }

    /// Whether a predicate names a place before what is there, as in `(holds ?room ?robot)`.
    pub(super) fn has_place_first(&self, predicate: &Name) -> bool {
        self.roles.entries_of(predicate).any(|it| it.subject == 1 && !matches!(it.role, Role::Carried(_)))
    }

    pub(super) fn can(&self, robot: &Name, action: &Name) -> bool {
        self.abilities.get(robot).is_none_or(|actions| actions.contains(action))
    }

    pub(super) fn state<'a>(&'a self, facts: &'a BTreeSet<GroundAtom>) -> State<'a> {
        State { objects: &self.objects, facts, values: &self.values }
    }

    /// A name and its aliases.
    pub(super) fn spellings<'a>(&'a self, name: &'a Name) -> impl Iterator<Item = &'a str> {
        std::iter::once(name.as_str()).chain(self.aliases.get(name).into_iter().flatten().map(String::as_str))
    }
}

fn unit_of_durations(comment: &str) -> Option<Duration> {
    let said = super::words::words(comment);
    // `is` tests whether a word is one of a space-separated list.
    let mut rest = said.iter().skip_while(|word| !word.is("durations times")).skip(1);
    let seconds = match rest.find(|word| !word.is("are in :"))?.text.as_str() {
        "seconds" => 1,
        "minutes" => 60,
        "hours" => 3600,
        _ => return None,
    };
    Some(Duration::from_secs(seconds))
}
