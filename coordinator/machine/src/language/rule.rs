//! Translates a standing team's rule from English into prohibitions and a PDDL 3 constraint. A worker runs it.
//!
//! A rule also binds the objects that come or change later. The grammar keeps a description such as "heavy totes" as a
//! condition. "Every robot" comes back as one item for each, and items that cover a whole type are put together again.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use lamma_lm::world::{Described, Forbidden, Meaning, Vocabulary, WorldRequest};
use lamma_lm::{self, Heard, LanguageModel};
use lamma_pddl::ast::{Atom, Condition, FunctionTerm, NumericExpr, Term, TypedName};
use lamma_pddl::{Constraint, Formula, Name, Objects, any, substitute};
use lamma_planner::WorldState;
use lamma_planning::mission::bans::Ban;
use lamma_planning::mission::instruction::Instruction;
use lamma_planning::mission::understand::{MissionSpec, Understood};
use lamma_planning::team::Team;
use lamma_protocol::{Argument, Prohibition};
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

/// A rule with what the dialogue needs beside it.
pub(crate) struct ReadRule {
    pub meaning: RuleMeaning,
    /// The understood rule in English.
    pub read_back: String,
    /// The grammar has read every word, and assumed nothing.
    pub is_certain: bool,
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
    /// A chat model has answered a description with the objects that fit it now.
    #[error(
        "it would cover {0}, but no object that fits its words later: name the objects, describe them by their facts, \
         or use --constraint"
    )]
    Unnamed(String),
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
        self.read_back(model, vocabulary, time, cancel).map(|rule| rule.meaning)
    }

    /// Like `read`, but also returns the read-back.
    pub(crate) fn read_back(
        &self,
        model: &mut dyn LanguageModel,
        vocabulary: Vocabulary,
        time: std::time::Duration,
        cancel: &AtomicBool,
    ) -> Result<ReadRule, NoRule> {
        let lower = self.text.to_lowercase();
        let mut words = lower.split(|c: char| !c.is_alphanumeric() && !"-_".contains(c));
        let conditional = words.find(|word| CONDITIONAL_WORDS.contains(word));
        if let Some(word) = conditional.or(lower.contains("as long as").then_some("as long as")) {
            return Err(NoRule::Conditional(word.into()));
        }
        let vocabulary = vocabulary.for_rule().with_values(self.state.values.clone());
        let facts = &self.state.facts;
        let request = WorldRequest {
            vocabulary: &vocabulary,
            facts,
            instruction: &self.text,
            assume: false,
            deadline: time,
        };
        let named = vocabulary.objects_named(facts, &self.text);
        let keeping = vocabulary.clone().keeping_descriptions();
        let is_parsed = match lamma_lm::read(&WorldRequest { vocabulary: &keeping, ..request }) {
            Heard::Sure(meaning) if has_descriptions(&meaning) => {
                return self.described(meaning, &request, &named);
            }
            Heard::Sure(_) => true,
            // Only its descriptions are in the way, and a chat model would lose them as well.
            Heard::Unsure(asked) if matches!(lamma_lm::read(&request), Heard::Sure(_)) => {
                return Err(NoRule::Unread(asked.clarification.question));
            }
            Heard::Unsure(_) => false,
        };
        let instruction = Instruction { text: self.text.clone(), assume: false, deadline: time };
        let interpreted = interpret(model, &vocabulary, facts, &instruction, cancel);
        match interpreted.understood {
            Understood::Yes(read) => {
                let meaning = self.meaning(&read, &named)?;
                if !is_parsed {
                    self.check_named(&meaning, &named)?;
                }
                let is_certain = interpreted.is_parsed && read.assumptions.is_empty();
                Ok(ReadRule { meaning, read_back: interpreted.read_back.unwrap_or_default(), is_certain })
            }
            Understood::Ask(ask) => Err(NoRule::Unread(for_operator(ask, interpreted.stand_in))),
            Understood::NoAnswer(why) | Understood::Failed(why) => Err(NoRule::Unread(why)),
        }
    }

    /// The rule of the grammar's reading, which has kept descriptions.
    fn described(
        &self,
        mut meaning: Meaning,
        request: &WorldRequest<'_>,
        named: &BTreeSet<Name>,
    ) -> Result<ReadRule, NoRule> {
        if let Some(step) = meaning.steps.first() {
            return Err(NoRule::Goal(step.goal.to_string()));
        }
        let rule = self.lifted(
            meaning.forbidden.iter().map(prohibition).collect(),
            meaning.invariants.clone(),
            named,
        );
        let (described, others): (Vec<_>, Vec<_>) =
            meaning.forbidden.into_iter().partition(|it| !it.described.is_empty());
        meaning.forbidden = others;
        let mut read_back = lamma_lm::read_back(&meaning, request.vocabulary, request.facts);
        for forbidden in &described {
            read_back.push_str(&format!(" Never do `{}`.", prohibition(forbidden)));
        }
        Ok(ReadRule {
            meaning: rule,
            read_back: read_back.trim().into(),
            is_certain: meaning.assumptions.is_empty(),
        })
    }

    /// Refuses a rule that lists objects which its words do not name.
    fn check_named(&self, meaning: &RuleMeaning, named: &BTreeSet<Name>) -> Result<(), NoRule> {
        let mut listed = Vec::from_iter(meaning.constraint.split([' ', '(', ')']));
        for argument in meaning.prohibitions.iter().flat_map(|prohibition| &prohibition.args) {
            if let Argument::Object(name) = argument {
                listed.push(name);
            }
        }
        let objects = self.objects();
        let mut unnamed = BTreeSet::new();
        for name in listed {
            let object = Name::new(name);
            if objects.types.contains_key(&object) && !named.contains(&object) {
                unnamed.insert(name);
            }
        }
        if unnamed.is_empty() { Ok(()) } else { Err(NoRule::Unnamed(Vec::from_iter(unnamed).join(", "))) }
    }

    /// The rule of an understood instruction. `named` are the objects that the instruction calls by their own names.
    pub fn meaning(&self, read: &MissionSpec, named: &BTreeSet<Name>) -> Result<RuleMeaning, NoRule> {
        if let Some(subgoal) = read.subgoals.first() {
            return Err(NoRule::Goal(subgoal.goal.to_string()));
        }
        let mut prohibitions = BTreeSet::new();
        let mut invariants = Vec::new();
        for ban in read.clone().bans {
            if let Ban::Action(ban) = &ban {
                let argument = |arg: Option<&str>| arg.map_or(Argument::Any, object_argument);
                let args = ban.pattern().into_iter().map(argument).collect();
                prohibitions.insert(Prohibition { action: ban.skill.clone(), args });
            } else {
                let condition = ban.invariant().ok_or_else(|| NoRule::Goal(ban.to_string()))?;
                invariants.push(condition.clone());
            }
        }
        Ok(self.lifted(prohibitions, invariants, named))
    }

    fn lifted(
        &self,
        prohibitions: BTreeSet<Prohibition>,
        invariants: Vec<Condition>,
        named: &BTreeSet<Name>,
    ) -> RuleMeaning {
        let objects = self.objects();
        let lifter =
            Lifter { team: &self.team, objects: &objects, named, types: self.mentioned_types(&objects) };
        let invariants =
            invariants.into_iter().map(|condition| Invariant { variables: Vec::new(), condition });
        RuleMeaning {
            prohibitions: lifter.lift_prohibitions(prohibitions),
            constraint: lifter.lift_invariants(invariants.collect()).to_string(),
        }
    }

    fn objects(&self) -> Objects {
        let domain = &self.team.domain;
        Objects::new(&domain.types, self.team.objects.iter().chain(&domain.constants))
    }

    fn mentioned_types(&self, objects: &Objects) -> Vec<Name> {
        let lower = self.text.to_lowercase().replace(['-', '_'], " ");
        let is_mentioned =
            |kind: &&Name| lower.contains(&kind.as_str().to_lowercase().replace(['-', '_'], " "));
        let all_types = BTreeSet::from_iter(objects.types.values().flatten());
        all_types.into_iter().filter(is_mentioned).cloned().collect()
    }
}

fn has_descriptions(meaning: &Meaning) -> bool {
    meaning.forbidden.iter().any(|forbidden| !forbidden.described.is_empty())
        || meaning.invariants.iter().any(|invariant| matches!(invariant, Condition::Forall(..)))
}

fn prohibition(forbidden: &Forbidden) -> Prohibition {
    let mut args = Vec::new();
    for arg in &forbidden.args {
        args.push(arg.as_ref().map_or(Argument::Any, |object| object_argument(object.as_str())));
    }
    for (at, Described { object_type, except, condition }) in &forbidden.described {
        let (object_type, except) = (object_type.to_string(), except.iter().map(Name::to_string).collect());
        args[*at] = match condition.clone() {
            Some(condition) => Argument::Described { object_type, except, condition },
            None => Argument::OfType { object_type, except },
        };
    }
    Prohibition { action: forbidden.action.to_string(), args }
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

    /// The types of the actions' parameters, the largest first. "Nobody" and "anything" mean them, whatever they are called.
    fn parameter_types(&self) -> Vec<&Name> {
        let params = self.team.domain.actions.iter().flat_map(|action| &action.params);
        let distinct = BTreeSet::from_iter(params.flat_map(|param| &param.types));
        let mut types = Vec::from_iter(distinct);
        types.sort_by_key(|kind| Reverse(self.members(kind).len()));
        types
    }

    fn lift_invariants(&self, given: Vec<Invariant>) -> Formula {
        let mut known = BTreeMap::from_iter(given.into_iter().map(|it| (it.key(), it)));
        // The keys of the invariants that no more general invariant has replaced.
        let mut left = BTreeSet::from_iter(known.keys().cloned());
        for (number, kind) in self.types.iter().chain(self.parameter_types()).enumerate() {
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
    fn the_grammar_and_the_arbiter_mean_the_same_variable() {
        assert_eq!(lamma_lm::world::SUBJECT, Argument::SUBJECT);
    }

    #[test]
    fn an_object_is_generalised_in_every_term_but_not_a_predicate_of_its_name() {
        let condition =
            parse_condition("(or (Lift lift) (= LIFT r1) (> (+ (load lift) 1) (load r1)))").unwrap();
        let general = generalised(&condition, &Name::new("lift"), &Name::new("x"));
        assert_eq!(general.to_string(), "(or (Lift ?x) (= ?x r1) (> (+ (load ?x) 1) (load r1)))");
    }
}
