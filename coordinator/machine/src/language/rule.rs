//! Translates a standing team's rule from English into prohibitions and a PDDL 3 constraint. A worker runs it.
//!
//! An instruction is read against the objects that exist, so "every robot" comes back as one item for each. A rule also
//! binds those that are added later: items that cover a whole type are put together again.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use lamma_lm::LanguageModel;
use lamma_lm::world::Vocabulary;
use lamma_pddl::Name;
use lamma_pddl::ast::{Atom, Condition, FunctionTerm, NumericExpr, Term, TypedName};
use lamma_pddl::internal::{Constraint, Formula, Objects, any, substitute};
use lamma_planner::WorldState;
use lamma_planning::mission::bans::Ban;
use lamma_planning::mission::instruction::Instruction;
use lamma_planning::mission::released::{Understanding, Understood};
use lamma_planning::mission::understand::MissionSpec;
use lamma_planning::team::Team;
use lamma_protocol::internal::{Argument, Prohibition};
use serde::{Deserialize, Serialize};

use super::interpreted::for_operator;
use super::world::interpret;

/// A condition in an instruction is decided once, on the present state, which would silently change a rule's meaning.
const CONDITIONAL_WORDS: [&str; 10] =
    ["if", "unless", "when", "whenever", "while", "until", "till", "before", "after", "during"];

/// An instruction that is to be read as a rule.
#[derive(Debug)]
pub struct RuleReading {
    pub text: String,
    pub state: WorldState,
    pub team: Arc<Team>,
}

/// What a rule in English comes to.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RuleMeaning {
    pub prohibitions: Vec<Prohibition>,
    /// In PDDL 3; `(and)` if there are only prohibitions.
    pub constraint: String,
}

/// Why an instruction is no rule.
#[derive(Debug, PartialEq, thiserror::Error)]
pub enum NoRule {
    /// The reader asks, or has failed.
    #[error("the rule was not understood: {0}")]
    Unread(String),
    /// The instruction has a condition, introduced by this word.
    #[error(
        "a rule in English cannot have a condition (\"{0}\"): specify it with --constraint, as in \
         (always (imply CONDITION …)) or (sometime-before LATER EARLIER)"
    )]
    Conditional(String),
    /// The instruction asks for a goal to be reached.
    #[error(
        "it requires {0}, but a rule can only forbid things: achieve that goal with `lamma submit` \
         first, or phrase the \
         rule as a prohibition"
    )]
    Goal(String),
    /// The household has a reader of its own, for missions.
    #[error("this team does not accept rules in English: specify the rule with --constraint")]
    Unsupported,
}

impl RuleReading {
    /// Reads it with a chat model or the built-in grammar.
    pub fn read(
        &self,
        model: &mut dyn LanguageModel,
        vocabulary: Vocabulary,
        time: std::time::Duration,
        cancel: &AtomicBool,
    ) -> Result<RuleMeaning, NoRule> {
        self.read_back(model, vocabulary, time, cancel).map(|(meaning, _)| meaning)
    }

    /// Like `read`, but also returns the read-back: the understood rule in English.
    pub(crate) fn read_back(
        &self,
        model: &mut dyn LanguageModel,
        vocabulary: Vocabulary,
        time: std::time::Duration,
        cancel: &AtomicBool,
    ) -> Result<(RuleMeaning, String), NoRule> {
        let lower = self.text.to_lowercase();
        let mut words = lower.split(|c: char| !c.is_alphanumeric() && !"-_".contains(c));
        let conditional = words.find(|word| CONDITIONAL_WORDS.contains(word));
        if let Some(word) = conditional.or(lower.contains("as long as").then_some("as long as")) {
            return Err(NoRule::Conditional(word.into()));
        }
        let vocabulary = vocabulary.for_rule().with_values(self.state.values.clone());
        let instruction = Instruction { text: self.text.clone(), assume: false, deadline: time };
        let interpreted = interpret(model, &vocabulary, &self.state.facts, &instruction, cancel);
        match interpreted.understood {
            Understood::Yes(read) => {
                let meaning =
                    self.meaning(&read, &vocabulary.objects_named(&self.state.facts, &self.text))?;
                Ok((meaning, interpreted.read_back.unwrap_or_default()))
            }
            Understood::Ask(ask) => Err(NoRule::Unread(for_operator(ask, interpreted.stand_in))),
            Understood::NoAnswer(why) | Understood::Failed(why) => Err(NoRule::Unread(why)),
        }
    }

    /// The rule of an understood instruction. `named` are the objects that the instruction calls by their own names.
    pub fn meaning(&self, read: &Understanding, named: &BTreeSet<Name>) -> Result<RuleMeaning, NoRule> {
        if let Some(subgoal) = read.subgoals.first() {
            return Err(NoRule::Goal(subgoal.goal.to_string()));
        }
        let mut prohibitions = BTreeSet::new();
        let mut invariants = Vec::new();
        for ban in MissionSpec::from(read.clone()).bans {
            if let Ban::Action(ban) = &ban {
                let argument = |arg: Option<&str>| arg.map_or(Argument::Any, object_argument);
                let args = ban.pattern().into_iter().map(argument).collect();
                prohibitions.insert(Prohibition { action: ban.skill.clone(), args });
            } else {
                let condition = ban.invariant().ok_or_else(|| NoRule::Goal(ban.to_string()))?;
                invariants.push(Invariant { variables: Vec::new(), condition: condition.clone() });
            }
        }
        let domain = &self.team.domain;
        let objects = Objects::new(&domain.types, self.team.objects.iter().chain(&domain.constants));
        let lower = self.text.to_lowercase().replace(['-', '_'], " ");
        let is_mentioned =
            |kind: &&Name| lower.contains(&kind.as_str().to_lowercase().replace(['-', '_'], " "));
        let all_types = BTreeSet::from_iter(objects.types.values().flatten());
        let types = Vec::from_iter(all_types.into_iter().filter(is_mentioned).cloned());
        let lifter = Lifter { team: &self.team, objects: &objects, named, types };
        Ok(RuleMeaning {
            prohibitions: lifter.lift_prohibitions(prohibitions),
            constraint: lifter.lift_invariants(invariants).to_string(),
        })
    }
}

fn object_argument(name: &str) -> Argument {
    Argument::Object(name.to_lowercase())
}

/// A condition that always holds, for all values of some variables.
#[derive(Clone)]
struct Invariant {
    /// The innermost first.
    variables: Vec<TypedName>,
    condition: Condition,
}

impl Invariant {
    fn formula(&self) -> Formula {
        let always = Formula::Is(Constraint::Always(self.condition.clone()));
        self.variables.iter().fold(always, |inner, it| Formula::Forall(vec![it.clone()], Box::new(inner)))
    }

    /// Equal for equal invariants. Conditions have no order of their own.
    fn key(&self) -> String {
        self.formula().to_string().to_lowercase()
    }

    fn with(&self, condition: Condition) -> Invariant {
        Invariant { variables: self.variables.clone(), condition }
    }
}

/// The condition with a variable in the place of an object.
fn generalised(condition: &Condition, object: &Name, variable: &Name) -> Condition {
    let term = |term: &Term| match term {
        Term::Constant(name) if name == object => Term::Variable(variable.clone()),
        _ => term.clone(),
    };
    let function = |it: &FunctionTerm| {
        Some(NumericExpr::Function(FunctionTerm { args: it.args.iter().map(term).collect(), ..it.clone() }))
    };
    condition.map_leaves(true, &|leaf, _| match leaf {
        Condition::Atom(it) => {
            Condition::Atom(Atom { args: it.args.iter().map(term).collect(), ..it.clone() })
        }
        Condition::Equal(left, right) => Condition::Equal(term(left), term(right)),
        Condition::Compare(by, left, right) => {
            Condition::Compare(*by, left.substitute(&function), right.substitute(&function))
        }
        other => other.clone(),
    })
}

/// Puts types in the place of their objects.
struct Lifter<'a> {
    team: &'a Team,
    objects: &'a Objects,
    named: &'a BTreeSet<Name>,
    /// The types that the instruction speaks of.
    types: Vec<Name>,
}

impl Lifter<'_> {
    /// If the instruction leaves some of the `members` unnamed, and `items` has an item for each of those, removes the
    /// items of all members and returns the members that had none. Otherwise changes nothing.
    fn take_all<T: Ord>(
        &self,
        items: &mut BTreeSet<T>,
        members: &[&Name],
        item_for: impl Fn(&Name) -> T,
    ) -> Option<Vec<Name>> {
        let mut unnamed = members.iter().filter(|member| !self.named.contains(**member)).peekable();
        if unnamed.peek().is_none() || !unnamed.all(|member| items.contains(&item_for(member))) {
            return None;
        }
        Some(
            members
                .iter()
                .filter(|member| !items.remove(&item_for(member)))
                .map(|&member| member.clone())
                .collect(),
        )
    }

    fn members(&self, kind: &Name) -> Vec<&Name> {
        let of_kind = self.objects.types.iter().filter(|(_, types)| types.contains(kind));
        of_kind.map(|(object, _)| object).collect()
    }

    fn lift_prohibitions(&self, mut all: BTreeSet<Prohibition>) -> Vec<Prohibition> {
        let positions = all.iter().map(|prohibition| prohibition.args.len()).max().unwrap_or(0);
        for position in 0..positions {
            for prohibition in all.clone() {
                if all.contains(&prohibition) {
                    let lifted = self.lift_argument(&mut all, &prohibition, position);
                    all.extend(lifted);
                }
            }
        }
        all.into_iter().collect()
    }

    fn lift_argument(
        &self,
        all: &mut BTreeSet<Prohibition>,
        one: &Prohibition,
        at: usize,
    ) -> Option<Prohibition> {
        let Argument::Object(object) = one.args.get(at)? else { return None };
        let action = self.team.domain.actions.iter().find(|action| action.name == one.action.as_str())?;
        let param: &TypedName = action.params.get(at)?;
        let with = |argument: Argument| {
            let mut changed = one.clone();
            changed.args[at] = argument;
            changed
        };
        let own_type = param.types.first().cloned().unwrap_or_else(|| Name::new("object"));
        self.types.iter().chain([&own_type]).find_map(|kind| {
            let mut members = self.members(kind);
            // In untyped PDDL only the roster says who can act.
            members.retain(|name| {
                self.objects.fits(name, param) && (at > 0 || self.team.member(name).is_some())
            });
            members.iter().find(|member| ***member == object.as_str())?;
            let except = self.take_all(all, &members, |member| with(object_argument(member.as_str())))?;
            let except = Vec::from_iter(except.iter().map(Name::to_string));
            Some(with(match except.is_empty() && *kind == own_type && param.types.len() <= 1 {
                true => Argument::Any,
                false => Argument::OfType { object_type: kind.to_string(), except },
            }))
        })
    }

    /// The types that act, the largest first. "Nobody" and "every robot" mean them, whatever they are called.
    fn actor_types(&self) -> Vec<&Name> {
        let actors = self.team.domain.actions.iter().filter_map(|action| action.params.first());
        let distinct = BTreeSet::from_iter(actors.flat_map(|actor| &actor.types));
        let mut types = Vec::from_iter(distinct);
        types.sort_by_key(|kind| Reverse(self.members(kind).len()));
        types
    }

    fn lift_invariants(&self, given: Vec<Invariant>) -> Formula {
        let mut known = BTreeMap::from_iter(given.into_iter().map(|it| (it.key(), it)));
        // The keys of the invariants that no more general invariant has replaced.
        let mut left = BTreeSet::from_iter(known.keys().cloned());
        for (number, kind) in self.types.iter().chain(self.actor_types()).enumerate() {
            let members = self.members(kind);
            let variable = Name::new(format!("x{number}"));
            let Some(first) = members.iter().find(|member| !self.named.contains(**member)) else { continue };
            for key in left.clone() {
                let invariant = &known[&key];
                let general = generalised(&invariant.condition, first, &variable);
                if general == invariant.condition {
                    continue;
                }
                let instance = |member: &Name| invariant.with(substitute(&general, &variable, member)).key();
                let Some(except) = self.take_all(&mut left, &members, instance) else { continue };
                let is_exempt =
                    |name| Condition::Equal(Term::Variable(variable.clone()), Term::Constant(name));
                let mut lifted = invariant.with(any(except.into_iter().map(is_exempt).chain([general])));
                lifted.variables.push(TypedName::new(variable.clone(), kind.clone()));
                left.insert(lifted.key());
                known.insert(lifted.key(), lifted);
            }
        }
        let parts = Vec::from_iter(left.iter().map(|key| known[key].formula()));
        <[_; 1]>::try_from(parts).map_or_else(Formula::And, |[only]| only)
    }
}

#[cfg(test)]
mod tests {
    use lamma_pddl::parse_condition;

    use super::*;

    #[test]
    fn an_object_is_generalised_in_every_term_but_not_a_predicate_of_its_name() {
        let condition =
            parse_condition("(or (Lift lift) (= LIFT r1) (> (+ (load lift) 1) (load r1)))").unwrap();
        let general = generalised(&condition, &Name::new("lift"), &Name::new("x"));
        assert_eq!(general.to_string(), "(or (Lift ?x) (= ?x r1) (> (+ (load ?x) 1) (load r1)))");
    }
}
