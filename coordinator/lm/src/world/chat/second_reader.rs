//! Compares a chat model's reading of an instruction in any world with the grammar's.

use std::cell::OnceCell;
use std::collections::BTreeSet;

use lamma_pddl::ast::{Condition, Term};
use lamma_pddl::{Name, not, terms};

use super::coverage::texts_in_force;
use crate::prompting::checks::Check;
use crate::prompting::profile::Profile;
use crate::reading::assumption::Assumption;
use crate::text::quotations;
use crate::world::completeness::{RESTORED, negations, occurrences};
use crate::world::dialogue::reader::understood;
use crate::world::effects::literals;
use crate::world::extent::Extent;
use crate::world::forbidden::against_effects;
use crate::world::same_robot::{Follows, Robots};
use crate::world::sequence::{order_by_object, waits_for};
use crate::world::words::words;
use crate::world::{Forbidden, Meaning, Step, Vocabulary, WorldRequest};
use crate::{Heard, Note, read};

/// A choice among more cases is compared as it is written.
const MOST_CASES: usize = 1000;

/// A prohibition is looked for in up to so many clauses in a row: "r1, avoid bays 2, 3 and 5".
const LONGEST_PROHIBITION: usize = 4;

/// After these, a place lies on the way.
const ROUTES: &str = "through thru via across past along near around";

pub struct SecondReader<'a> {
    request: &'a WorldRequest<'a>,
    heard: OnceCell<Option<Heard>>,
}

fn has(meaning: &Meaning, kind: Assumption) -> bool {
    meaning.assumptions.iter().any(|note| note.kind == Some(kind))
}

fn covers(wide: &Forbidden, narrow: &Forbidden) -> bool {
    wide.action == narrow.action && wide.args.iter().zip(&narrow.args).all(|(a, b)| a.is_none() || a == b)
}

/// The actions that an invariant rules out, if it consists of literals.
fn violations(invariant: &Condition, vocabulary: &Vocabulary) -> Option<Vec<Forbidden>> {
    let mut found = Vec::new();
    for part in invariant.conjuncts() {
        let opposite = match part {
            Condition::Not(inner) if matches!(**inner, Condition::Atom(_)) => (**inner).clone(),
            Condition::Atom(_) => not(part.clone()),
            _ => return None,
        };
        found.extend(against_effects(&opposite, &[], vocabulary));
    }
    Some(found)
}

/// The prohibitions and invariants of `own` that a meaning lacks. Either kind may be stated as the other.
fn lost(own: &Meaning, meaning: &Meaning, vocabulary: &Vocabulary) -> (Vec<Forbidden>, Vec<Condition>) {
    let implied = meaning.invariants.iter().filter_map(|it| violations(it, vocabulary)).flatten();
    let stated =
        Vec::from_iter(meaning.forbidden.iter().cloned().chain(implied.filter(|it| !it.is_too_wide)));
    let is_stated = |ban: &Forbidden| stated.iter().any(|it| covers(it, ban));
    let is_kept = |invariant: &Condition| {
        meaning.invariants.contains(invariant)
            || violations(invariant, vocabulary)
                .is_some_and(|all| !all.is_empty() && all.iter().all(is_stated))
    };
    let bans = own.forbidden.iter().filter(|ban| !is_stated(ban));
    (bans.cloned().collect(), own.invariants.iter().filter(|it| !is_kept(it)).cloned().collect())
}

/// How a meaning relates to the grammar's.
#[derive(PartialEq)]
enum Comparison {
    Same,
    /// It has all of the grammar's meaning, and further goals or restrictions.
    Adds,
    /// It lacks or contradicts a part of the grammar's meaning.
    Differs,
}

/// Whether a goal is the `wanted` one but for objects that are not `fixed`.
fn is_variant(goal: &Condition, wanted: &Condition, fixed: &BTreeSet<Name>) -> bool {
    let (own, other) = (literals(goal), literals(wanted));
    let ([(own, value)], [(other, wanted_value)]) = (&own[..], &other[..]) else { return false };
    let fits = |(arg, asked): (&Term, &Term)| {
        arg == asked || !matches!(asked, Term::Constant(it) if fixed.contains(it))
    };
    own.predicate == other.predicate && value == wanted_value && own.args.iter().zip(&other.args).all(fits)
}

impl<'a> SecondReader<'a> {
    pub fn new(request: &'a WorldRequest<'a>) -> Self {
        SecondReader { request, heard: OnceCell::new() }
    }

    fn heard(&self) -> Option<&Heard> {
        let hear = || {
            let [instruction] = texts_in_force(self.request)[..] else { return None };
            Some(read(&WorldRequest { instruction, assume: false, ..*self.request }))
        };
        self.heard.get_or_init(hear).as_ref()
    }

    /// The grammar's reading, unless it asks, guesses or leaves something out.
    pub fn sure(&self) -> Option<&Meaning> {
        let Heard::Sure(meaning) = self.heard()? else { return None };
        Some(meaning).filter(|it| !has(it, Assumption::LeftOut) && !has(it, Assumption::Guessed))
    }

    /// Why fewer robots would work than the instruction wants, whatever the model answers.
    pub fn unseated(&self) -> &[String] {
        if let Some(Heard::Unsure(question)) = self.heard() { &question.unseated } else { &[] }
    }

    /// Whether the grammar accounts for every word, and reads the same mission. Then nothing is objected.
    pub(crate) fn confirms(&self, meaning: &Meaning) -> bool {
        // The grammar may find that a negation forbids nothing, so one beside other clauses needs its prohibition.
        let text = self.request.instruction;
        let is_whole = |own: &&Meaning| {
            let explains_one = !own.forbidden.is_empty() || quotations::clauses(text).len() == 1;
            negations::count(text) <= usize::from(explains_one)
                && own.assumptions.iter().all(|note| note.kind.is_some())
        };
        // A goal that holds already counts too, since a plan without it could undo it.
        let goals = |it: &Meaning| it.steps.iter().filter(|step| step.goal != Condition::TRUE).count();
        self.sure().filter(is_whole).is_some_and(|own| {
            goals(own) == goals(meaning)
                && lost(own, meaning, self.request.vocabulary) == (Vec::new(), Vec::new())
                && self.compare(own, meaning, false) == Comparison::Same
        })
    }

    /// The grammar's reading, if that is sure, and the answer lacks or contradicts a part of it. A small model may not add
    /// to it either.
    pub fn rival(&self, meaning: &Meaning, profile: Profile) -> Option<Meaning> {
        let differs = |own: &&Meaning| match self.compare(own, meaning, has(own, Assumption::OpenChoice)) {
            Comparison::Same => false,
            Comparison::Adds => profile == Profile::Small && Check::Additions.is_on(),
            Comparison::Differs => Check::SecondReader.is_on(),
        };
        self.sure().filter(differs).cloned()
    }

    /// Orders the commands about one object, unless the grammar is sure that the instruction has no order.
    pub fn order(&self, steps: &mut [Step]) {
        if self.sure().is_none_or(|own| own.steps.iter().any(|step| !step.after.is_empty())) {
            order_by_object(steps, self.request.vocabulary, |_| true);
        }
    }

    /// Adds the prohibitions that only the grammar has read. False if there are none.
    pub(crate) fn restore_prohibitions(&self, meaning: &mut Meaning) -> bool {
        let ((bans, invariants), is_exact) = match self.sure() {
            Some(own) => (lost(own, meaning, self.request.vocabulary), !has(own, Assumption::Widened)),
            None => {
                (lost(&self.prohibiting_clauses(&meaning.unused), meaning, self.request.vocabulary), false)
            }
        };
        if bans.is_empty() && invariants.is_empty() || !Check::SecondReader.is_on() {
            return false;
        }
        meaning.forbidden.extend(bans);
        meaning.invariants.extend(invariants);
        meaning.assumptions.push(if is_exact {
            Note::remark(RESTORED.to_owned())
        } else {
            Assumption::Guessed.note(RESTORED)
        });
        true
    }

    /// What the grammar reads in the clauses that only forbid, where it cannot read the rest. The user's answer
    /// may withdraw one, which the model then lists as `unused`.
    fn prohibiting_clauses(&self, unused: &[String]) -> Meaning {
        let vocabulary = &self.request.vocabulary.clone().for_rule();
        let request = WorldRequest { vocabulary, ..*self.request };
        let mut all = Meaning::default();
        let texts = texts_in_force(self.request);
        let is_withdrawn =
            |words: &str| texts.len() > 1 && unused.iter().any(|it| !occurrences(it, words).is_empty());
        for &text in &texts {
            let (clauses, mut at) = (quotations::clauses(text), 0);
            while at < clauses.len() {
                let rule = (at..clauses.len().min(at + LONGEST_PROHIBITION)).rev().find_map(|last| {
                    let words = text[clauses[at].start..clauses[last].end].trim_start_matches("and ");
                    let words = words.trim_start_matches("but ").replacen("without ", "avoid ", 1);
                    Some((
                        last,
                        understood(&request, &words)
                            .filter(|_| !is_withdrawn(&text[clauses[at].start..clauses[last].end]))?,
                    ))
                });
                let (last, rule) = rule.unwrap_or((at, Meaning::default()));
                all.forbidden.extend(rule.forbidden);
                all.invariants.extend(rule.invariants);
                at = last + 1;
            }
        }
        all
    }

    /// A doubt for each place that the instruction forbids passing, where the meaning restricts only what is done there. No
    /// command of a model can keep a load from being carried through a place.
    pub fn open_routes(&self, meaning: &Meaning) -> Vec<String> {
        let WorldRequest { vocabulary, facts, .. } = *self.request;
        let ([text], None) = (&texts_in_force(self.request)[..], self.sure()) else { return Vec::new() };
        let named = |words: &str| vocabulary.objects_named(facts, words);
        let mut doubts = Vec::new();
        for negation in negations::find(text, &named) {
            let said = &text[negation.bytes];
            let Some(route) = words(said).into_iter().find(|word| word.is(ROUTES)) else { continue };
            for place in named(&said[route.span.end..]) {
                let bans = meaning.forbidden.iter().filter(|ban| ban.args.contains(&Some(place.clone())));
                let (moves, work): (Vec<_>, Vec<_>) = bans.partition(|ban| vocabulary.is_move(&ban.action));
                let place = Term::Constant(place);
                let is_watched = meaning.invariants.iter().flat_map(terms).any(|term| *term == place);
                if moves.is_empty() && !work.is_empty() && !is_watched {
                    doubts.push(format!("the answer forbids only work at {place}, and not \"{said}\""));
                }
            }
        }
        doubts
    }

    /// The ways to meet a goal that leaves a choice.
    fn cases(&self, goal: &Condition) -> Vec<Condition> {
        let (vocabulary, facts) = (self.request.vocabulary, self.request.facts);
        let objects = &vocabulary.objects;
        if let Some(trip) = Follows::of(goal).and_then(|_| Robots { vocabulary, facts }.trip(goal)) {
            return trip.into_values().flatten().map(Condition::Atom).collect();
        }
        let cases = match goal {
            Condition::Exists(variables, body) if objects.size(goal) <= MOST_CASES => {
                objects.instances(variables, body)
            }
            Condition::Or(cases) => cases.clone(),
            _ => return vec![goal.clone()],
        };
        cases.iter().flat_map(|case| self.cases(case)).collect()
    }

    /// Compares the goals, order, robots and deadlines of a meaning with the grammar's `own`.
    /// With `any_objects`, the grammar has chosen among objects, and the model may choose others.
    fn compare(&self, own: &Meaning, meaning: &Meaning, any_objects: bool) -> Comparison {
        let named = self.request.vocabulary.objects_named(self.request.facts, self.request.instruction);
        let choices = own.assumptions.iter().filter(|note| note.kind == Some(Assumption::OpenChoice));
        let taken = BTreeSet::from_iter(
            choices.flat_map(|note| note.text.split([' ', ',', '(', ')'])).map(Name::new),
        );
        let fixed = &named - &taken;
        // A robot in the goal itself is bound whether or not it is named for it.
        let robots = |step: &Step| {
            let others = step.robots.iter().filter(|it| !crate::world::effects::mentions(&step.goal, it));
            BTreeSet::from_iter(others.cloned())
        };
        let mut free =
            Vec::from_iter(meaning.steps.iter().enumerate().filter(|(_, it)| it.goal != Condition::TRUE));
        let mut ordered = meaning.steps.clone();
        self.order(&mut ordered);
        let (mut matches, mut adds) = (Vec::<Option<usize>>::new(), false);
        for wanted in &own.steps {
            let cases = self.cases(&wanted.goal);
            let found = free.iter().position(|(_, step)| {
                self.cases(&step.goal).iter().all(|case| cases.contains(case))
                    || any_objects && is_variant(&step.goal, &wanted.goal, &fixed)
            });
            let Some((at, step)) = found.map(|position| free.remove(position)) else {
                let state = self.request.vocabulary.state(self.request.facts);
                if !wanted.after.is_empty() || !state.holds(&wanted.goal) {
                    return Comparison::Differs;
                }
                matches.push(None);
                continue;
            };
            let is_as_due = match (wanted.deadline, step.deadline) {
                // "Before step 9" may be taken for 8 or 9.
                (Some(one), Some(other)) => (one - other).abs() <= 1.0,
                (one, _) => one.is_none(),
            };
            let mut earlier = wanted.after.iter().filter_map(|earlier| *matches.get(*earlier)?);
            let is_in_order = earlier.all(|earlier| waits_for(&ordered, at, earlier));
            let (named, given) = (robots(wanted), robots(step));
            let has_robots = named.is_empty() || !given.is_empty() && given.is_subset(&named);
            let is_undone = wanted.lasting && !step.lasting && meaning.steps.len() > own.steps.len();
            let is_as_late = wanted.earliest.is_none() || wanted.earliest == step.earliest;
            if !(is_as_due && is_as_late && is_in_order && has_robots) || is_undone {
                return Comparison::Differs;
            }
            adds |=
                wanted.deadline.is_none() && step.deadline.is_some() || named.is_empty() && !given.is_empty();
            matches.push(Some(at));
        }
        let is_asked =
            |ban: &Forbidden| !own.invariants.is_empty() || own.forbidden.iter().any(|it| covers(it, ban));
        let restricts = !own.forbidden.is_empty() || !own.invariants.is_empty();
        let is_same = !adds
            && free.is_empty()
            && meaning.forbidden.iter().all(is_asked)
            && (restricts || meaning.invariants.is_empty())
            && (meaning.extent == Extent::default() || meaning.extent == own.extent);
        if is_same { Comparison::Same } else { Comparison::Adds }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_objects_that_the_grammar_has_chosen_may_differ() {
        let goal = |text: &str| lamma_pddl::parse_condition(text).unwrap();
        let fits = |text: &str| is_variant(&goal(text), &goal("(at a p)"), &BTreeSet::from([Name::new("p")]));
        assert_eq!(["(at b p)", "(at a q)", "(not (at a p))"].map(fits), [true, false, false]);
    }
}
