//! Parses a chat model's JSON answer about any PDDL world into a `Meaning`, or into errors that are sent back
//! to it. Descriptions and conditions are evaluated on the current state here.
//!
//! A *step* here is a sub-goal, not an action. A *gap* is something that cannot be acted on, and leads to a
//! question. The *extent* says how often the mission is done and how long its robots stay. An `Account` lists
//! what the answer does with each object, to find what it has omitted.

use std::collections::BTreeMap;

use lamma_chat::probability::Probabilities;
use lamma_chat::repair::wrong_format;
use lamma_pddl::ast::{Condition, Problem, Term, TypedName};
use lamma_pddl::{Name, Report, Source, State, all, check_problem, not, parse_condition};
use serde::de::value::MapAccessDeserializer;
use serde::de::{MapAccess, Visitor};
use serde::{Deserialize, Deserializer};

use super::coverage::complete;
use super::objects::joined;
use super::prompt::Prompt;
use super::unkept::unkept;
use super::verification::Trust;
use crate::Note;
use crate::prompting::checks::Check;
use crate::prompting::doubts::{may_paraphrase, unsure};
use crate::prompting::schema::IMPOSSIBLE;
use crate::reading::assumption::Assumption;
use crate::world::built_in::grammar::extent::extend_as_stated;
use crate::world::built_in::grammar::modifiers::{Modifier, Reach, Said};
use crate::world::completeness::{Account, Checked, Role, negations};
use crate::world::effects::{Literal, is_feasible, is_static, literals};
use crate::world::forbidden::{Forbidden, against_effects, against_robots, for_robots};
use crate::world::meaning::{Draft, MOST_GOALS, Meaning, Wanted};
use crate::world::same_robot::Robots;
use crate::world::words::words;
use crate::world::{Interpretation, Vocabulary};

/// The most leaves that a condition may have once its quantifiers are written out.
const MOST_LEAVES: usize = 64 * MOST_GOALS;
/// An objection to an allocation names at most so many able robots.
const MOST_SUGGESTED: usize = 8;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Answer {
    steps: Vec<Step>,
    #[serde(default)]
    never: Vec<Never>,
    #[serde(default)]
    always: Vec<Fact>,
    #[serde(default)]
    extent: Vec<Extension>,
    #[serde(default)]
    unclear: Vec<String>,
    #[serde(default)]
    unused: Vec<String>,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Step {
    text: String,
    goal: Vec<Fact>,
    after: Vec<usize>,
    robots: Vec<String>,
    within: Option<f64>,
    earliest: Option<f64>,
    allocated: Vec<String>,
    then: bool,
    /// No prompt asks for it, but recorded answers may have it.
    never: Vec<Fact>,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Never {
    text: String,
    robots: Vec<String>,
    facts: Vec<Fact>,
    actions: Vec<Pattern>,
    /// It may forbid more than was said.
    is_widened: bool,
}

/// Words that say how often the mission is carried out, or how long its robots stay.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Extension {
    text: String,
    kind: ExtensionKind,
    #[serde(default)]
    value: Option<f64>,
}

#[derive(Clone, Copy, Deserialize)]
#[serde(rename_all = "lowercase")]
enum ExtensionKind {
    Again,
    Times,
    Stay,
}

impl Extension {
    /// The entry as a modifier of the instruction. It must quote the instruction, so that no model makes up a
    /// series or a wait.
    fn said(&self, instruction: &str) -> Result<Said, String> {
        let text = self.text.trim().to_ascii_lowercase();
        let start = instruction.to_ascii_lowercase().find(&text).filter(|_| !text.is_empty());
        let start = start.ok_or_else(|| {
            format!(
                "\"extent\": the instruction does not contain \"{}\"; quote the instruction exactly, or \
                    omit the entry",
                self.text
            )
        })?;
        let modifier = match (self.kind, self.value) {
            (ExtensionKind::Again, _) => Modifier::Anew,
            (ExtensionKind::Times, None) => Modifier::Endless,
            (ExtensionKind::Times, times) => Modifier::Times(times),
            (ExtensionKind::Stay, None) => Modifier::Stay,
            (ExtensionKind::Stay, seconds) => Modifier::Lasting(seconds),
        };
        Ok(Said { modifier, bytes: start..start + text.len(), reach: Reach::Mission })
    }
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Pattern {
    action: String,
    args: Vec<String>,
}

#[derive(Default, PartialEq, Deserialize)]
#[serde(default, deny_unknown_fields, remote = "Self")]
struct Fact {
    predicate: String,
    args: Option<Arguments>,
    value: Option<bool>,
    pddl: Option<String>,
    count: Option<usize>,
    of: Vec<Fact>,
    /// The text that it was read from, unless that is PDDL.
    #[serde(skip)]
    entry: Option<String>,
}

/// A fact is a short goal, or an object with the keys above.
impl<'de> Deserialize<'de> for Fact {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(FactVisitor)
    }
}

struct FactVisitor;

impl<'de> Visitor<'de> for FactVisitor {
    type Value = Fact;

    fn expecting(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.write_str("a goal")
    }

    fn visit_str<E>(self, text: &str) -> Result<Fact, E> {
        if text.trim_start().starts_with('(') {
            return Ok(Fact { pddl: Some(text.to_owned()), ..Fact::default() });
        }
        let (value, predicate, args) = parse_literal(text);
        let (args, entry) = (Some(Arguments::Listed(args)), Some(text.to_owned()));
        Ok(Fact { predicate, args, value: Some(value), entry, ..Fact::default() })
    }

    fn visit_map<A: MapAccess<'de>>(self, keys: A) -> Result<Fact, A::Error> {
        Fact::deserialize(MapAccessDeserializer::new(keys))
    }
}

#[derive(PartialEq, Deserialize)]
#[serde(untagged)]
enum Arguments {
    Listed(Vec<String>),
    Numbered(BTreeMap<String, String>),
}

impl Fact {
    fn args(&self) -> Vec<&str> {
        match &self.args {
            None => Vec::new(),
            Some(Arguments::Listed(args)) => args.iter().map(String::as_str).collect(),
            Some(Arguments::Numbered(args)) => {
                let mut numbered = Vec::from_iter(args);
                numbered.sort_by_key(|(number, _)| number.len());
                numbered.into_iter().map(|(_, arg)| arg.as_str()).collect()
            }
        }
    }

    fn names(&self) -> Vec<Name> {
        names_in(&self.pddl()).chain(self.of.iter().flat_map(Fact::names)).collect()
    }

    /// Enters a goal that the model has read in some words.
    fn add_to(&self, account: &mut Account, source: &str) {
        self.of.iter().for_each(|part| part.add_to(account, source));
        let pddl = self.pddl();
        // The negation in "no tote may stay dirty" or "if it is not heavy" names no object.
        let quotes_condition = pddl.contains("(imply") && negations::count(source) > 0;
        if pddl.contains("(not") && (pddl.contains('?') || quotes_condition) {
            account.add(Role::Restriction, names_in(&pddl), source);
        } else if ["(not", "(imply", "(<", "(>"].iter().any(|it| pddl.contains(it)) {
            account.add(Role::Limit, names_in(&pddl), "");
        }
        account.used.extend(names_in(&pddl));
    }

    fn pddl(&self) -> String {
        if let Some(text) = &self.pddl {
            return text.clone();
        }
        let args = self.args().into_iter().enumerate();
        let term =
            |(at, arg): (usize, &str)| if is_variable(arg) { format!(" ?x{at}") } else { format!(" {arg}") };
        let mut text = format!("({}{})", self.predicate, args.clone().map(term).collect::<String>());
        if self.value == Some(false) {
            text = format!("(not {text})");
        }
        for (word, quantifier) in [("any ", "exists"), ("all ", "forall")] {
            for (at, kind) in args.clone().filter_map(|(at, arg)| Some((at, arg.strip_prefix(word)?))) {
                text = format!("({quantifier} (?x{at} - {kind}) {text})");
            }
        }
        text
    }
}

/// The value, the predicate and the arguments of a literal without parentheses.
fn parse_literal(text: &str) -> (bool, String, Vec<String>) {
    let mut words = text.split_whitespace().peekable();
    let value = words.next_if_eq(&"not").is_none();
    let (predicate, mut args) = (words.next().unwrap_or_default().to_owned(), Vec::new());
    while let Some(word) = words.next() {
        let kind = words.next_if(|_| ["all", "any"].contains(&word));
        args.push(joined([word].into_iter().chain(kind)));
    }
    (value, predicate, args)
}

fn is_legal_fact(goal: &Condition, vocabulary: &Vocabulary) -> bool {
    let fits = |(term, param): (&Term, &TypedName)| matches!(term, Term::Constant(it) if vocabulary.objects.types.contains_key(it) && vocabulary.fits(it, param));
    match goal {
        Condition::Not(inner) => is_legal_fact(inner, vocabulary),
        Condition::Atom(atom) => vocabulary.domain.predicates.iter().any(|it| {
            (&it.name, it.params.len()) == (&atom.predicate, atom.args.len())
                && atom.args.iter().zip(&it.params).all(fits)
        }),
        _ => false,
    }
}

fn is_variable(arg: &str) -> bool {
    arg.starts_with("all ") || arg.starts_with("any ")
}

/// The words of a PDDL text, among which are its objects.
pub(super) fn names_in(pddl: &str) -> impl Iterator<Item = Name> {
    pddl.split(['(', ')', ' ', '\n']).filter(|word| !word.is_empty()).map(Name::new)
}

/// Enters a prohibition once for each robot that it binds: "neither r1 nor r2" is two negations.
fn restrict(account: &mut Account, names: &[Name], robots: &[String], source: &str) {
    if robots.is_empty() {
        account.add(Role::Restriction, names.to_vec(), source);
    }
    for robot in robots {
        account.add(Role::Restriction, names.iter().cloned().chain([Name::new(robot)]), source);
    }
}

impl Answer {
    /// Takes out the goals that a step repeats, and lists the clauses with an impossible one as unclear.
    fn tidy(&mut self) {
        let steps = self.steps.iter_mut().map(|step| (&step.text, &mut step.goal));
        for (text, facts) in steps.chain(self.never.iter_mut().map(|never| (&never.text, &mut never.facts))) {
            for fact in std::mem::take(facts) {
                // A repeated choice may be meant as a count, which is asked about.
                let is_short = matches!(&fact.args, Some(Arguments::Listed(args)) if !args.iter().any(|it| is_variable(it)));
                if fact.predicate.eq_ignore_ascii_case(IMPOSSIBLE) && fact.args().is_empty() {
                    self.unclear.extend((!self.unclear.contains(text)).then(|| text.clone()));
                } else if !is_short || facts.last() != Some(&fact) {
                    facts.push(fact);
                }
            }
        }
    }

    /// What the answer does with the objects, also in conditions and descriptions, which its meaning no
    /// longer shows.
    fn account(&self, meaning: &Meaning) -> Account {
        let mut account = Account::default();
        for step in &meaning.steps {
            let names = Vec::from_iter(names_in(&step.goal.to_string()));
            if !step.after.is_empty() {
                account.add(Role::Order, names.iter().chain(&step.robots).cloned(), "");
            }
            account.add(Role::Goal, names, "");
            account.used.extend(step.robots.iter().cloned());
        }
        for step in &self.steps {
            step.goal.iter().for_each(|fact| fact.add_to(&mut account, &step.text));
            step.never.iter().for_each(|fact| restrict(&mut account, &fact.names(), &step.robots, ""));
            if let Some(time) = step.within {
                account.add(Role::Limit, [Name::new(time.to_string())], "");
            }
        }
        self.always.iter().for_each(|fact| account.add(Role::Restriction, fact.names(), ""));
        for Never { text, robots, facts, actions, .. } in &self.never {
            let patterns = actions.iter().map(|pattern| Vec::from_iter(pattern.args.iter().map(Name::new)));
            for names in facts.iter().map(Fact::names).chain(patterns) {
                restrict(&mut account, &names, robots, text);
            }
        }
        account
    }
}

impl Prompt<'_> {
    /// The meaning of an answer, or what is wrong with it.
    pub fn read(
        &self,
        text: &str,
        probabilities: &Probabilities,
        trust: Trust,
    ) -> Result<Checked<Interpretation>, Vec<String>> {
        let body = &self.expanded(text).map_err(|error| vec![error])?.to_string();
        let mut answer: Answer = serde_json::from_str(body).map_err(|error| vec![wrong_format(error)])?;
        answer.tidy();
        let (mut draft, mut errors) = (Draft::default(), Vec::new());
        // The indices of each step's goals, and the stage that "then" waits for.
        let (mut added, mut stage) = (Vec::<Vec<usize>>::new(), 0..0);
        for step in &answer.steps {
            if step.then && stage.end < draft.meaning.steps.len() {
                stage = stage.end..draft.meaning.steps.len();
            }
            let goals = self.step(step, &added, stage.clone().collect(), &mut draft);
            added.push(goals.unwrap_or_else(|error| {
                errors.push(error);
                Vec::new()
            }));
        }
        errors.extend(answer.never.iter().filter_map(|never| self.never(never, &mut draft).err()));
        for fact in &answer.always {
            match self.condition(fact) {
                Ok(condition) if self.state().holds(&condition) => draft.meaning.invariants.push(condition),
                Ok(condition) => draft
                    .gaps
                    .push(format!("{condition} at all times (it is not known to be true at present)")),
                Err(error) => errors.push(error),
            }
        }
        draft.gaps.extend(
            answer.unclear.iter().map(|clause| format!("\"{clause}\" (unclear to the language model)")),
        );
        match answer.extent.iter().map(|it| it.said(self.request.instruction)).collect() {
            Ok(stated) => draft.gaps.extend(extend_as_stated(self.request, &mut draft.meaning, stated)),
            Err(error) => errors.push(error),
        }
        if !errors.is_empty() {
            return Err(errors);
        }
        let mut checked = self.conclude(draft, &answer, probabilities, trust);
        match &mut checked.answer {
            Interpretation::Understood(meaning) => self.assign_robots(meaning),
            Interpretation::Clarify(_, readings) => readings.iter_mut().for_each(|it| self.assign_robots(it)),
        }
        if matches!(checked.answer, Interpretation::Understood(_)) {
            checked.doubts.extend(self.full_list(text));
        }
        Ok(checked)
    }

    /// Says which robots the clauses are about that only tell where to go, whatever the model has guessed.
    fn assign_robots(&self, meaning: &mut Meaning) {
        let said = words(self.request.instruction);
        let is_parallel = said.iter().any(|word| word.is("meanwhile meantime while simultaneously parallel"));
        let robots = Robots { vocabulary: self.request.vocabulary, facts: self.request.facts };
        robots.assign(&mut meaning.steps, &|robot| self.named.objects.contains(robot), &|_| !is_parallel);
    }

    fn conclude(
        &self,
        draft: Draft,
        answer: &Answer,
        probabilities: &Probabilities,
        trust: Trust,
    ) -> Checked<Interpretation> {
        let mut partial = draft.meaning.clone();
        partial.assumptions.extend(draft.gaps.iter().map(|gap| Assumption::LeftOut.note(gap)));
        match draft.finish(self.request, String::new) {
            Interpretation::Understood(mut meaning) => {
                let account = answer.account(&meaning);
                let mut doubts = Vec::new();
                let mut used = account.used.clone();
                used.extend(answer.extent.iter().filter_map(|it| Some(Name::new(it.value?.to_string()))));
                let unrequested =
                    Check::Unrequested.run(|| self.unrequested(&meaning, &used, &answer.unused, trust));
                let mut notes = Vec::from_iter(self.open_choice(&meaning));
                notes.extend(self.unchecked(&meaning, probabilities).map(Note::remark));
                if may_paraphrase(self.profile, probabilities) {
                    notes.extend(unrequested.iter().map(|it| Assumption::Guessed.note(it.assumption())));
                } else {
                    doubts.extend(unrequested.iter().map(|it| it.doubt()));
                }
                if answer.unclear.is_empty() {
                    let mut goals = answer.steps.iter().flat_map(|step| &step.goal);
                    let is_conditional = goals.any(|it| it.pddl().contains("(imply"));
                    let lost = Check::Unkept.run(|| unkept(self, &meaning, &answer.unused, is_conditional));
                    if self.profile.is_large() {
                        notes.extend(lost.iter().map(|doubt| {
                            Note::remark(format!("check the chat model's interpretation: {doubt}"))
                        }));
                    } else {
                        doubts.extend(lost);
                    }
                }
                // No schema forces a large model's commands, so an unlikely one matters only where no words support it.
                if !self.profile.is_large() || !unrequested.is_empty() {
                    doubts.extend(unsure(probabilities, |entry| self.needed_probability(entry, trust)));
                }
                meaning.assumptions.extend(notes);
                let omissions = complete(self, &mut meaning, account, &answer.unused, &answer.unclear, trust);
                Checked {
                    answer: Interpretation::Understood(meaning),
                    omissions: Check::Accounting.run(|| omissions),
                    doubts,
                }
            }
            Interpretation::Clarify(question, _) => {
                let is_usable = (1..=MOST_GOALS).contains(&partial.steps.len());
                Checked::whole(Interpretation::offering(question, is_usable.then_some(partial)))
            }
        }
    }

    fn state(&self) -> State<'_> {
        self.request.vocabulary.state(self.request.facts)
    }

    fn step(
        &self,
        step: &Step,
        earlier: &[Vec<usize>],
        mut after: Vec<usize>,
        draft: &mut Draft,
    ) -> Result<Vec<usize>, String> {
        let (vocabulary, text) = (self.request.vocabulary, step.text.as_str());
        for number in &step.after {
            let goals = number.checked_sub(1).and_then(|at| earlier.get(at));
            after.extend(goals.ok_or_else(|| {
                format!("\"{text}\": step {number} is not an earlier step; list the steps in execution order")
            })?);
        }
        let robots = self.bound(self.robots(&step.robots)?);
        let allocated = if self.allocates { self.robots(&step.allocated)? } else { Vec::new() };
        if step.goal.is_empty() && step.never.is_empty() {
            draft.meaning.assumptions.push(Note::remark(format!("\"{text}\" asks for nothing")));
        }
        for fact in &step.never {
            let is_general = fact.args().first().is_some_and(|arg| is_variable(arg));
            self.forbid(text, fact, if is_general { &[] } else { &robots }, draft)?;
        }
        let goals: Vec<Condition> =
            step.goal.iter().map(|fact| self.condition(fact)).collect::<Result<_, _>>()?;
        for (_, chosen) in step.goal.iter().zip(&goals).filter(|(fact, _)| fact.count.is_some()) {
            draft.meaning.assumptions.push(Assumption::OpenChoice.note(format!("{chosen} taken")));
        }
        let is_repeated = |(at, goal): &(usize, &Condition)| {
            matches!(goal, Condition::Exists(..)) && goals[..*at].contains(goal)
        };
        if let Some((_, goal)) = goals.iter().enumerate().find(is_repeated) {
            return Err(format!(
                "{goal} appears twice, so a single object would satisfy both; use \"count\" on a \
                    fact with \"all TYPE\""
            ));
        }
        let goal = all(goals);
        let is_able = |literal: Literal<'_>| {
            allocated.iter().any(|robot| is_feasible(vocabulary, self.request.facts, literal, Some(robot)))
        };
        let is_open = |part: &&Condition| !allocated.is_empty() && !self.state().holds(part);
        let is_anybodys = |literal: Literal<'_>| is_feasible(vocabulary, self.request.facts, literal, None);
        let beyond = |part: &&Condition| {
            literals(part).into_iter().any(|literal| !is_able(literal) && is_anybodys(literal))
        };
        if let Some(part) = goal.conjuncts().into_iter().filter(is_open).find(beyond) {
            let can = |robot: &&Name| {
                literals(part)
                    .into_iter()
                    .all(|it| is_feasible(vocabulary, self.request.facts, it, Some(robot)))
            };
            let able =
                Vec::from_iter(vocabulary.robots.iter().filter(can).take(MOST_SUGGESTED).map(Name::as_str));
            return Err(format!(
                "\"{text}\": {} cannot achieve {part}; allocate it to {}",
                step.allocated.join(" and "),
                if able.is_empty() { "another robot".to_owned() } else { able.join(" or ") }
            ));
        }
        // The coordinator would give the work to other robots.
        let is_theirs = |it: Literal<'_>| {
            robots.iter().any(|robot| is_feasible(vocabulary, self.request.facts, it, Some(robot)))
        };
        let is_named = !robots.is_empty() && !self.state().holds(&goal);
        if is_named && literals(&goal).into_iter().any(|it| is_anybodys(it) && !is_theirs(it)) {
            draft.gaps.push(format!("\"{text}\" ({} cannot do that)", joined(&robots)));
        }
        let wanted = Wanted {
            text,
            robots: &robots,
            allocated: &allocated,
            after: &after,
            deadline: step.within,
            earliest: step.earliest,
        };
        Ok(if step.goal.is_empty() { after } else { draft.want(goal, &wanted, vocabulary).collect() })
    }

    fn robots(&self, names: &[String]) -> Result<Vec<Name>, String> {
        let team = &self.request.vocabulary.robots;
        let robot = |name: &String| {
            team.get(&Name::new(name)).cloned().ok_or_else(|| format!("`{name}` is no robot"))
        };
        names.iter().map(robot).collect()
    }

    /// Beside a robot that the instruction names, one that only a small model has thought of is left out. Other robots stay: the
    /// instruction may describe them in words that only the model knows.
    fn bound(&self, robots: Vec<Name>) -> Vec<Name> {
        let named = Vec::from_iter(robots.iter().filter(|robot| self.named.objects.contains(robot)).cloned());
        if self.profile.is_large() || self.named.describes_robots || named.is_empty() {
            robots
        } else {
            named
        }
    }

    fn never(&self, never: &Never, draft: &mut Draft) -> Result<(), String> {
        let (vocabulary, robots) = (self.request.vocabulary, self.robots(&never.robots)?);
        if never.is_widened {
            let note = format!("{} is excluded from all the work in that sentence", joined(&robots));
            draft.meaning.assumptions.push(Assumption::Widened.note(note));
        }
        never.facts.iter().try_for_each(|fact| self.forbid(&never.text, fact, &robots, draft))?;
        for Pattern { action, args } in &never.actions {
            if action == "*" && !robots.is_empty() && args.iter().all(|arg| arg == "*") {
                draft.meaning.forbidden.extend(against_robots(&robots, vocabulary));
                continue;
            }
            let schema = vocabulary.domain.actions.iter().find(|known| known.name == action.as_str());
            let schema = schema.ok_or_else(|| {
                format!(
                    "`{action}` is not a known action; to use \"*\", specify \"robots\" \
                    and omit \"args\""
                )
            })?;
            let mut pattern = Forbidden::new(schema.name.clone(), vec![None; schema.params.len()]);
            for (at, arg) in (1..).zip(args).filter(|(_, arg)| *arg != "*") {
                let fits = schema
                    .params
                    .get(at)
                    .is_some_and(|param| vocabulary.values(param).any(|it| it == arg.as_str()));
                if !fits {
                    return Err(format!(
                        "`{arg}` cannot be argument {at} of `{action}`; leave the actor out of \"args\""
                    ));
                }
                pattern.args[at] = Some(Name::new(arg));
            }
            draft.meaning.forbidden.extend(for_robots(pattern, &robots, vocabulary));
        }
        Ok(())
    }

    /// Adds the prohibition of a fact. Its static parts only select the objects that are meant. A single
    /// changing literal forbids the actions that achieve it; several together become an invariant.
    fn forbid(&self, text: &str, fact: &Fact, robots: &[Name], draft: &mut Draft) -> Result<(), String> {
        let vocabulary = self.request.vocabulary;
        let condition = self.condition(fact)?;
        let is_list = fact.pddl.is_none() || fact.pddl().trim_start().starts_with("(forall");
        let mut open =
            if is_list { condition.conjuncts().into_iter().cloned().collect() } else { vec![condition] };
        while let Some(case) = open.pop() {
            let is_fixed = |part: &&Condition| matches!(literals(part)[..], [(atom, _)] if is_static(&vocabulary.domain, &atom.predicate));
            let (fixed, fluent): (Vec<_>, Vec<_>) = case.conjuncts().into_iter().partition(is_fixed);
            match (&case, &fluent[..]) {
                (Condition::Exists(variables, body), _) if body.leaves().len() > 1 => {
                    open.extend(vocabulary.objects.instances(variables, body))
                }
                (Condition::Or(cases), _) => open.extend(cases.iter().cloned()),
                _ if !fixed.iter().all(|part| self.state().holds(part)) || case == Condition::TRUE => {}
                (_, [one]) if literals(one).len() == 1 => {
                    draft.meaning.forbidden.extend(against_effects(one, robots, vocabulary))
                }
                _ if fluent.is_empty() || self.state().holds(&case) => {
                    draft.gaps.push(format!("\"{text}\" ({case} holds already)"))
                }
                _ => {
                    if !robots.is_empty() {
                        draft
                            .meaning
                            .assumptions
                            .push(Assumption::Widened.note(format!("{case}, for all robots")));
                    }
                    draft.meaning.invariants.push(not(all(fluent.into_iter().cloned())));
                }
            }
        }
        Ok(())
    }

    /// A fact as a closed condition, with its outer `forall` written out and its `imply` decided.
    fn condition(&self, fact: &Fact) -> Result<Condition, String> {
        let is_predicate =
            |name: &str| self.request.vocabulary.domain.predicates.iter().any(|it| it.name == name);
        if let Some(entry) = &fact.entry {
            let is_verb =
                self.goals.commands.iter().any(|(it, _)| it.verb.eq_ignore_ascii_case(&fact.predicate));
            if !is_predicate(&fact.predicate) || is_verb && self.checked(&fact.pddl()).is_err() {
                return Err(self.no_command(entry));
            }
        }
        let Some(count) = fact.count else { return self.decided(&self.checked(&fact.pddl())?) };
        let of = all(fact.of.iter().map(|fact| self.condition(fact)).collect::<Result<Vec<_>, _>>()?);
        let mut parts = of.conjuncts();
        let can_be = |part| {
            literals(part)
                .into_iter()
                .all(|it| is_feasible(self.request.vocabulary, self.request.facts, it, None))
        };
        parts.sort_by_cached_key(|part| (!self.state().holds(part), !can_be(part)));
        let chosen = parts
            .get(..count)
            .ok_or_else(|| format!("\"count\" is {count}, but \"of\" lists only {} facts", parts.len()))?;
        Ok(all(chosen.iter().copied().cloned()))
    }

    fn decided(&self, condition: &Condition) -> Result<Condition, String> {
        let vocabulary = self.request.vocabulary;
        let each = |parts: &[Condition]| {
            parts.iter().map(|part| self.decided(part)).collect::<Result<Vec<_>, _>>().map(all)
        };
        match condition {
            Condition::And(parts) => each(parts),
            Condition::Forall(variables, body) => each(&vocabulary.objects.instances(variables, body)),
            Condition::Imply(test, goal) => {
                let is_unknown = |leaf: &&Condition| match leaf {
                    Condition::Atom(atom) => {
                        vocabulary.domain.axioms.iter().any(|axiom| axiom.head.name == atom.predicate)
                    }
                    Condition::Compare(..) => vocabulary.values.is_empty(),
                    _ => false,
                };
                match test.leaves().into_iter().find(is_unknown) {
                    Some(leaf) => Err(format!(
                        "{leaf} cannot be evaluated in the current state; \
                            name the objects, or list the clause as unclear"
                    )),
                    None if self.state().holds(test) => self.decided(goal),
                    None => Ok(Condition::TRUE),
                }
            }
            other => Ok(other.clone()),
        }
    }

    fn checked(&self, text: &str) -> Result<Condition, String> {
        let errors = |report: Report| {
            let described = report.errors().map(|error| {
                format!("{text}: {}; {}", error.message, error.help.as_deref().unwrap_or("correct it"))
            });
            described.collect::<Vec<_>>().join("; ")
        };
        let (vocabulary, domain) = (self.request.vocabulary, &self.request.vocabulary.domain);
        let goal = parse_condition(text).map_err(errors)?;
        // The checker takes time for each object of the world, and "every" makes a fact for each.
        if is_legal_fact(&goal, vocabulary) {
            return Ok(goal);
        }
        let objects = vocabulary
            .objects
            .declared
            .iter()
            .filter(|object| domain.constants.iter().all(|c| c.name != object.name));
        let problem = Problem {
            name: Name::new("instruction"),
            domain: domain.name.clone(),
            objects: objects.cloned().collect(),
            init: Vec::new(),
            goal,
            metric: None,
        };
        match errors(check_problem(domain, &problem, &Source::new("goal", text))) {
            found if !found.is_empty() => Err(found),
            _ if vocabulary.objects.size(&problem.goal) > MOST_LEAVES => {
                Err(format!("{text}: its quantifiers expand to too many facts"))
            }
            _ => Ok(problem.goal),
        }
    }
}
