//! Whether a chat model's answer accounts for each object and each negation of the instruction.

use std::collections::BTreeSet;
use std::ops::Range;

use lamma_pddl::Name;
use lamma_pddl::ast::Condition;

use crate::world::dialogue::answers::{is_at_once, split};
use crate::world::dialogue::follow_up::only_names;
use crate::world::dialogue::reader::understood;
use crate::world::effects::is_static;
use crate::world::words::{Word, words};
use crate::world::{Meaning, Step, WorldRequest};

const NEGATIONS: &str =
    "not no never without nobody noone nothing none neither nor avoid avoiding cannot dont";
const EXCEPTIONS: &str = "except excluding besides but other apart aside";
/// After a negation, these make an idiom or a comparison of it.
const IDIOMS: &str =
    "forget later more less fewer wait rush hurry problem matter worries only just delay fail mind care";
const ORDERS: &str = "until till before unless";
/// What stands before one of these may have been taken back.
const CORRECTIONS: &str = "sorry instead rather actually correction wait mean";
const SOURCES: &str = "from in at on off of inside";

/// The objects of an answer, by the part that they play in it.
#[derive(Default)]
pub struct Used {
    /// In its conditions and descriptions, which the meaning no longer shows.
    pub written: BTreeSet<Name>,
    /// In its prohibitions and invariants, and in conditions that it negates or tests.
    pub negated: BTreeSet<Name>,
    /// It has such a part.
    pub negates: bool,
    /// The clauses that it calls unclear.
    pub unclear: Vec<String>,
}

/// The words of a PDDL text, among which are its objects.
pub fn names_in(pddl: &str) -> impl Iterator<Item = Name> {
    pddl.split(['(', ')', ' ', '\n']).filter(|word| !word.is_empty()).map(Name::new)
}

struct Check<'a> {
    request: &'a WorldRequest<'a>,
    text: &'a str,
    words: Vec<Word>,
    meaning: &'a Meaning,
    used: &'a Used,
    /// The objects of the goals, and the robots that are named for them.
    wanted: &'a BTreeSet<Name>,
}

/// What the answer leaves out, each as a sentence.
pub fn omissions(request: &WorldRequest<'_>, meaning: &Meaning, used: &Used) -> Vec<String> {
    let mut wanted = BTreeSet::new();
    for step in &meaning.steps {
        wanted.extend(names_in(&step.goal.to_string()).chain(step.robots.iter().cloned()));
    }
    let texts = texts_in_force(request);
    // A description or a condition leaves no trace in a right answer, but the grammar can vouch for it.
    if matches!(texts[..], [text] if understood(request, text).is_some_and(|own| agrees(meaning, &own))) {
        return Vec::new();
    }
    let mut found = Vec::new();
    for (at, &text) in texts.iter().enumerate() {
        let check = Check { request, text, words: words(text), meaning, used, wanted: &wanted };
        for name in check.missing_objects() {
            if !texts[at + 1..].iter().any(|later| may_replace(request, later, &name)) {
                found.push(format!("the instruction names {name}, and the answer does not use it"));
            }
        }
        let negations = check.missing_negations().into_iter();
        found.extend(negations.map(|clause| format!("nothing in the answer stands for \"{clause}\"")));
    }
    found
}

/// Whether an answer has the goals of the grammar's reading, and is at least as strict.
fn agrees(answer: &Meaning, own: &Meaning) -> bool {
    let goals = |step: &Step| BTreeSet::from_iter(step.goal.conjuncts().into_iter().map(ToString::to_string));
    let all_goals = |meaning: &Meaning| BTreeSet::from_iter(meaning.steps.iter().flat_map(goals));
    let is_as_strict = |step: &Step, own: &Step| {
        let keeps_robots = !step.robots.is_empty() && step.robots.iter().all(|it| own.robots.contains(it));
        (own.robots.is_empty() || keeps_robots)
            && (own.after.is_empty() || !step.after.is_empty())
            && own.deadline.is_none_or(|due| step.deadline.is_some_and(|it| it <= due))
    };
    let is_kept = |own: &Step| {
        let mut same = answer.steps.iter().filter(|step| !goals(step).is_disjoint(&goals(own)));
        same.all(|step| is_as_strict(step, own))
    };
    all_goals(answer) == all_goals(own)
        && own.steps.iter().all(is_kept)
        && own
            .forbidden
            .iter()
            .all(|ban| answer.forbidden.iter().any(|it| (&it.action, &it.args) == (&ban.action, &ban.args)))
        && own.invariants.iter().all(|it| answer.invariants.contains(it))
}

/// The instruction and the user's answers about it, from the last of these that is a new instruction.
fn texts_in_force<'a>(request: &WorldRequest<'a>) -> Vec<&'a str> {
    let (instruction, answers) = split(request.instruction);
    match answers.iter().rposition(|answer| understood(request, answer).is_some()) {
        Some(at) => answers[at..].to_vec(),
        None => [vec![instruction], answers].concat(),
    }
}

/// Whether the user's answer may take back an object. Names alone replace only their like, and "now" nothing.
fn may_replace(request: &WorldRequest<'_>, answer: &str, object: &Name) -> bool {
    let types = &request.vocabulary.objects.types;
    match only_names(request, answer) {
        Some(names) => names.iter().any(|name| types.get(name) == types.get(object)),
        None => !is_at_once(answer),
    }
}

impl Check<'_> {
    fn said(&self, range: Range<usize>) -> &str {
        match &self.words[range] {
            [] => "",
            words => {
                // The "not" of "don't" begins within a word.
                let before = self.text[..words[0].span.start]
                    .trim_end_matches(|c: char| c.is_alphabetic() || "'’".contains(c));
                &self.text[before.len()..words[words.len() - 1].span.end]
            }
        }
    }

    fn named(&self, text: &str) -> BTreeSet<Name> {
        self.request.vocabulary.objects_named(self.request.facts, text)
    }

    /// The words from one on to the end of its clause.
    fn clause(&self, start: usize) -> Range<usize> {
        let ends = |word: &Word| word.is(", . ; : ! ? then but so because") || word.is(ORDERS);
        let length = self.words[start + 1..].iter().take_while(|word| !ends(word)).count();
        start..start + 1 + length
    }

    fn positions(&self, list: &'static str) -> impl Iterator<Item = usize> {
        (0..self.words.len()).filter(move |&at| self.words[at].is(list))
    }

    /// Whether the answer has chosen others of an object's kind, as it does for an exception or an alternative.
    fn has_sibling(&self, object: &Name) -> bool {
        let types = &self.request.vocabulary.objects.types;
        let robots = &self.request.vocabulary.robots;
        let is_alike = |other: &Name| {
            types.get(other) == types.get(object) || robots.contains(other) && robots.contains(object)
        };
        self.wanted.iter().any(|other| other != object && is_alike(other))
    }

    fn missing_objects(&self) -> BTreeSet<Name> {
        let mut missing = self.named(self.text);
        let unclear = self.named(&self.used.unclear.join(". "));
        let parts = [self.wanted, &self.used.written, &self.used.negated, &unclear];
        missing.retain(|name| parts.iter().all(|part| !part.contains(name)));
        if missing.is_empty() {
            return missing;
        }
        let after = |list| self.positions(list).flat_map(|at| self.named(self.said(self.clause(at))));
        let excepted = BTreeSet::from_iter(after(EXCEPTIONS).chain(after(NEGATIONS)));
        let has_alternatives =
            self.positions("or if unless").chain(self.positions(CORRECTIONS)).next().is_some();
        let tested = BTreeSet::from_iter(after("if unless"));
        let sources = BTreeSet::from_iter(after(SOURCES));
        missing.retain(|name| {
            if self.is_attribute(name) {
                let is_passed_over = excepted.contains(name)
                    || tested.contains(name)
                    || has_alternatives && !self.has_unasked_substitute(name);
                return !(is_passed_over || self.describes(name, self.wanted));
            }
            let is_passed_over = (has_alternatives || excepted.contains(name)) && self.has_sibling(name);
            let is_description = sources.contains(name) && self.describes(name, self.wanted);
            !(is_passed_over || is_description || self.is_only_robot(name))
        });
        missing
    }

    /// Whether the answer has chosen an object of the kind that an attribute describes, which no word asks for.
    fn has_unasked_substitute(&self, attribute: &Name) -> bool {
        if self.positions("other another else").next().is_some() {
            return false;
        }
        let types = &self.request.vocabulary.objects.types;
        let facts = self.request.facts.iter().filter(|fact| fact.args.contains(attribute));
        let kinds = Vec::from_iter(facts.flat_map(|fact| &fact.args).map(|object| types.get(object)));
        let named = self.named(self.text);
        let mut chosen = self.wanted.iter().filter(|object| kinds.contains(&types.get(*object)));
        chosen.any(|object| !named.contains(object) && !self.describes(object, &named))
    }

    /// Whether an object can only describe others, as a colour or an owner does: nothing about it can change.
    fn is_attribute(&self, object: &Name) -> bool {
        let vocabulary = self.request.vocabulary;
        let mut changing =
            vocabulary.domain.predicates.iter().filter(|it| !is_static(&vocabulary.domain, &it.name));
        !vocabulary.robots.contains(object)
            && !changing.any(|predicate| predicate.params.iter().any(|param| vocabulary.fits(object, param)))
            && vocabulary
                .domain
                .functions
                .iter()
                .flat_map(|it| &it.params)
                .all(|it| !vocabulary.fits(object, it))
    }

    /// Whether "only r1" is answered by a prohibition for all other robots.
    fn is_only_robot(&self, name: &Name) -> bool {
        let robots = &self.request.vocabulary.robots;
        let excludes_others = |allowed: BTreeSet<Name>| {
            allowed.contains(name)
                && robots.iter().all(|robot| allowed.contains(robot) || self.used.negated.contains(robot))
        };
        robots.contains(name)
            && self.positions("only").map(|at| self.named(self.said(self.clause(at)))).any(excludes_others)
    }

    /// Whether an object tells where one of some others is, or what it is like. Edges of a map say nothing of the kind.
    fn describes(&self, object: &Name, others: &BTreeSet<Name>) -> bool {
        let vocabulary = self.request.vocabulary;
        let types = &vocabulary.objects.types;
        self.request.facts.iter().filter(|fact| fact.args.contains(object)).any(|fact| {
            let is_edge = |other| {
                is_static(&vocabulary.domain, &fact.predicate) && types.get(other) == types.get(object)
            };
            fact.args.iter().any(|other| others.contains(other) && !is_edge(other))
        })
    }

    fn missing_negations(&self) -> Vec<&str> {
        let is_idiom = |at: usize| {
            let next = self.words.get(at + 1);
            next.is_none_or(|next| next.is(IDIOMS) || next.is(", . !") || next.is(CORRECTIONS))
        };
        let negations = self.positions(NEGATIONS).filter(|&at| !is_idiom(at));
        let clauses = negations.chain(self.positions("except excluding")).map(|at| self.clause(at));
        clauses.filter(|clause| !self.is_kept(clause.clone())).map(|clause| self.said(clause)).collect()
    }

    /// Whether some part of the answer can stand for a negated clause.
    fn is_kept(&self, clause: Range<usize>) -> bool {
        let text = self.said(clause.clone());
        let steps = &self.meaning.steps;
        let is_order = self.words.get(clause.end).is_some_and(|word| word.is(ORDERS))
            && steps.iter().any(|step| !step.after.is_empty());
        if is_order || self.used.unclear.iter().any(|it| it.contains(text) || text.contains(it.as_str())) {
            return true;
        }
        let named = self.named(text);
        if named.is_empty() {
            let is_bound = |goal: &Condition| matches!(goal, Condition::Compare(..));
            let is_selection = self.words[clause.start].is(EXCEPTIONS)
                || clause.start > 0 && self.words[clause.start - 1].is("is are");
            return self.used.negates || is_selection || steps.iter().any(|step| is_bound(&step.goal));
        }
        // "All totes but not tote 2" may be answered by listing the others, and "not r1" by naming the other robots.
        let is_exception = self.words[clause.start].is(EXCEPTIONS)
            || self.positions("all every everything each instead").next().is_some()
            || clause.len() <= 3;
        // "No red one" needs a goal without red objects, or a prohibition for one.
        let is_avoided =
            |name| !self.describes(name, self.wanted) || self.describes(name, &self.used.negated);
        let is_left_out = |name| {
            let is_robot = self.request.vocabulary.robots.contains(name);
            let has_other_robots = is_robot && steps.iter().all(|step| !step.robots.is_empty());
            !self.wanted.contains(name)
                && (has_other_robots
                    || self.is_attribute(name) && is_avoided(name)
                    || is_exception && !is_robot && self.has_sibling(name))
        };
        named.iter().any(|name| self.used.negated.contains(name)) || named.iter().all(is_left_out)
    }
}
