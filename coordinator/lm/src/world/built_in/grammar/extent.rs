//! Compares the *modifiers* of an instruction (words such as "three times", "again" or "and wait there") with
//! the meaning that the grammar or a chat model has found, so that none is dropped in silence.
//!
//! A modifier is met by the goals themselves, or becomes the *extent* of a standing team's mission (its
//! repetitions and its stay), or else is a *shortfall*, of which the user is told. An extent is about the
//! whole mission, so words about one of several clauses make none. A *step* here is a sub-goal.

use lamma_pddl::ast::{Atom, Condition, Term};
use lamma_pddl::{Name, substitute};

use super::choices::taken_note;
use super::modifiers::{Modifier, Reach, Said, modifiers};
use super::sentence::tokens;
use crate::world::effects::{is_feasible, is_only_added, literals};
use crate::world::extent::{Extent, Stay, Times};
use crate::world::forbidden::{Forbidden, against_effects};
use crate::world::meaning::{Meaning, Step, WorldRequest};
use crate::world::same_robot::Robots;
use crate::world::words::{Word, words};

/// In an instruction with a patrol, these words begin a further clause.
const OTHER_WORK: &str = "then next finally after afterwards before go drive head come return send";

/// What an instruction says beyond a meaning, each with the words and the reason.
#[derive(Debug, Default)]
pub struct Shortfalls {
    /// The meaning is acted on only if the user accepts these.
    pub gaps: Vec<String>,
    pub notes: Vec<String>,
}

/// Gives a meaning the extent that the words of its instruction ask for.
pub fn extend(request: &WorldRequest<'_>, meaning: &mut Meaning) -> Shortfalls {
    let said = modifiers(request.instruction).into_iter().filter(|said| !is_in_name(request, said));
    apply(request, meaning, said.collect())
}

/// Gives a meaning the extent that a chat model has `stated`. Returns the shortfalls that need the user's
/// consent.
pub fn extend_as_stated(request: &WorldRequest<'_>, meaning: &mut Meaning, stated: Vec<Said>) -> Vec<String> {
    let known = modifiers(request.instruction);
    let is_known = |said: &Said| {
        known.iter().any(|it| it.bytes.start < said.bytes.end && said.bytes.start < it.bytes.end)
    };
    // Outside a standing team, modifiers make no extent, so those that the grammar knows are left to
    // `extend`.
    let is_standing = request.vocabulary.is_for_standing_team;
    apply(request, meaning, stated.into_iter().filter(|said| is_standing || !is_known(said)).collect()).gaps
}

fn apply(request: &WorldRequest<'_>, meaning: &mut Meaning, mut all: Vec<Said>) -> Shortfalls {
    // Whether robots can stay depends on whether the mission is a series.
    all.sort_by_key(|said| is_about_staying(said.modifier));
    let mut extent = meaning.extent;
    let mut found = Shortfalls::default();
    let reading = Reading { request, meaning, all: &all };
    for said in all.iter().filter(|said| !reading.meets(said, &mut extent)) {
        let is_harmless = matches!(said.modifier, Modifier::Round | Modifier::Manner);
        let list = if is_harmless { &mut found.notes } else { &mut found.gaps };
        let text = format!("\"{}\": {}", reading.words(said), reading.shortfall(said));
        if !list.contains(&text) {
            list.push(text);
        }
    }
    meaning.extent = extent;
    if extent.is_series() {
        choose_patroller(request, meaning);
    }
    found
}

fn is_about_staying(modifier: Modifier) -> bool {
    matches!(modifier, Modifier::Lasting(_) | Modifier::Stay | Modifier::Kept)
}

/// Whether the words are a part of the name of an object or a type, as in "patrol-east".
fn is_in_name(request: &WorldRequest<'_>, said: &Said) -> bool {
    let letters = |text: &str| text.to_lowercase().replace(|c: char| !c.is_alphanumeric(), "");
    let text = request.instruction;
    let own = letters(&text[said.bytes.clone()]);
    let (before, after) = (letters(&text[..said.bytes.start]), letters(&text[said.bytes.end..]));
    let vocabulary = request.vocabulary;
    let mut names = vocabulary.objects.types.keys().chain(vocabulary.domain.types.iter().map(|it| &it.name));
    names.any(|name| {
        let name = letters(name.as_str());
        name.split_once(&own).is_some_and(|(head, tail)| before.ends_with(head) && after.starts_with(tail))
    })
}

/// Sets an empty `slot` of the extent to `value` if it `may_be_set`. Returns whether the slot then has that
/// value.
fn agree<T: Copy + PartialEq>(slot: &mut Option<T>, value: T, may_be_set: bool) -> bool {
    *slot = slot.or(may_be_set.then_some(value));
    *slot == Some(value)
}

/// Whether a goal wants a robot at a place.
fn is_trip(request: &WorldRequest<'_>, goal: &Condition) -> bool {
    let vocabulary = request.vocabulary;
    let is_robot = |term: &Term| match (term, goal) {
        (Term::Constant(name), _) => vocabulary.robots.contains(name),
        (Term::Variable(name), Condition::Exists(variables, _)) => {
            let own = variables.iter().filter(|variable| variable.name == *name);
            own.flat_map(|variable| vocabulary.values(variable)).any(|it| vocabulary.robots.contains(it))
        }
        (Term::Variable(_), _) => false,
    };
    match (goal, &literals(goal)[..]) {
        (Condition::Or(options), _) => options.iter().all(|option| is_trip(request, option)),
        (_, [(atom, true)]) => vocabulary.is_robots_value(&atom.predicate) && atom.args.iter().any(is_robot),
        _ => false,
    }
}

/// Whether the `bans` forbid every action by which a robot would reach a goal.
fn is_barred(request: &WorldRequest<'_>, bans: &[Forbidden], robot: &Name, goal: &Condition) -> bool {
    let is_banned = |way: &Forbidden| {
        let mut of_action = bans.iter().filter(|ban| ban.action == way.action);
        of_action.any(|ban| ban.args.iter().zip(&way.args).all(|(said, own)| said.is_none() || said == own))
    };
    let ways = against_effects(goal, std::slice::from_ref(robot), request.vocabulary);
    !ways.is_empty() && ways.iter().all(is_banned)
}

/// Gives a repeated round that names no robot to one robot. Were each place left to the allocation, a robot would soon
/// stand at each, and no further round would be driven.
fn choose_patroller(request: &WorldRequest<'_>, meaning: &mut Meaning) {
    let WorldRequest { vocabulary, facts, .. } = request;
    let visit = |step: &Step, robot: &Name| {
        let Condition::Exists(variables, body) = &step.goal else { return None };
        let [variable] = &variables[..] else { return None };
        let is_allowed =
            vocabulary.fits(robot, variable) && (step.robots.is_empty() || step.robots.contains(robot));
        let goal = substitute(body, &variable.name, robot);
        let is_able = literals(&goal).into_iter().all(|it| is_feasible(vocabulary, facts, it, Some(robot)));
        let is_free = !is_barred(request, &meaning.forbidden, robot, &goal);
        (is_allowed && is_able && is_free && is_trip(request, &goal)).then_some(goal)
    };
    let round = |robot| meaning.steps.iter().map(|step| visit(step, robot)).collect::<Option<Vec<_>>>();
    let rounds = vocabulary.robots.iter().filter_map(|robot| Some((robot, round(robot)?)));
    let state = vocabulary.state(facts);
    let best = rounds.min_by_key(|(robot, goals)| {
        let is_on_round = goals.iter().any(|goal| state.holds(goal));
        (vocabulary.off_duty.contains(*robot), !is_on_round)
    });
    let Some((robot, goals)) = best.filter(|(_, goals)| goals.len() > 1) else { return };
    for (step, goal) in meaning.steps.iter_mut().zip(goals) {
        step.goal = goal;
        step.robots = vec![robot.clone()];
    }
    meaning.assumptions.push(taken_note(robot.as_str()));
}

/// A meaning, and all modifiers of its instruction.
struct Reading<'a> {
    request: &'a WorldRequest<'a>,
    meaning: &'a Meaning,
    all: &'a [Said],
}

impl Reading<'_> {
    fn words(&self, said: &Said) -> &str {
        &self.request.instruction[said.bytes.clone()]
    }

    fn has(&self, is_meant: impl Fn(Modifier) -> bool) -> bool {
        self.all.iter().any(|said| is_meant(said.modifier))
    }

    fn is_standing(&self) -> bool {
        self.request.vocabulary.is_for_standing_team
    }

    fn shortfall(&self, said: &Said) -> String {
        let advice = match said.modifier {
            Modifier::Manner => "",
            _ if !self.is_standing() => {
                " (a standing team, started with `lamma up`, can repeat work and wait)"
            }
            Modifier::Period => " (for a period, submit it with --every)",
            Modifier::Times(None) | Modifier::Lasting(None) => {
                " (give a number of times, or of seconds or minutes)"
            }
            _ if self.is_whole(&self.own(said)) => "",
            _ => " (that can only apply to a whole mission: submit this part by itself)",
        };
        format!("{}{advice}", said.modifier.shortfall())
    }

    /// Whether the mission does as the words say, if need be by adding to its extent.
    fn meets(&self, said: &Said, extent: &mut Extent) -> bool {
        let own = self.own(said);
        let may_extend = self.is_standing() && self.is_whole(&own);
        let may_stay = self.may_stay(&own, extent);
        match said.modifier {
            // "Do not wait there" is a prohibition, which is already part of the meaning.
            Modifier::Anew | Modifier::Stay | Modifier::Kept | Modifier::Round if self.is_negated(said) => {
                true
            }
            Modifier::Times(None) | Modifier::Lasting(None) | Modifier::Period | Modifier::Manner => false,
            Modifier::Times(Some(count)) => {
                if count.fract() != 0.0 || !(1.0..=f64::from(u32::MAX)).contains(&count) {
                    return false;
                }
                if self.is_written_out(&own, count as usize) {
                    // A single turn, so that "patrol" makes no series of it.
                    return !may_extend || agree(&mut extent.times, Times::Count(1), true);
                }
                agree(&mut extent.times, Times::Count(count as u32), may_extend)
            }
            Modifier::Endless => agree(&mut extent.times, Times::Endless, may_extend),
            // "Until cancelled" belongs to the stay, which has its own modifier.
            Modifier::Forever if self.has(|it| matches!(it, Modifier::Stay | Modifier::Kept)) => true,
            Modifier::Forever => {
                let recurs =
                    said.reach != Reach::Clause || self.is_round() || self.has(|it| it == Modifier::Endless);
                agree(&mut extent.times, Times::Endless, recurs && may_extend)
            }
            Modifier::Round => self.patrols(may_extend, extent),
            Modifier::Anew => {
                let mut others = (0..self.meaning.steps.len()).filter(|at| own.binary_search(at).is_err());
                let spares_others = !own.is_empty() && others.all(|at| self.needs_work(at));
                let is_needed = own.iter().any(|at| !self.needs_work(*at) || self.may_be_done_first(*at));
                extent.again |= self.is_standing() && (may_extend || is_needed && spares_others);
                extent.again || !is_needed
            }
            Modifier::Lasting(Some(seconds)) => {
                let says_wait = words(self.words(said)).iter().any(|word| word.is("wait stay"));
                let is_told =
                    says_wait || said.reach == Reach::Mission || self.has(|it| it == Modifier::Stay);
                let is_wait = is_told || self.ends_with_trip(&own) && !self.has(|it| it == Modifier::Round);
                // A team counts milliseconds, and 1.1 hours shall not be read back as 3960.0000000000005 seconds.
                let seconds = (seconds * 1e3).round() / 1e3;
                let is_time = seconds.is_finite() && seconds > 0.0;
                agree(&mut extent.stay, Stay::Seconds(seconds), is_wait && is_time && may_stay)
            }
            // The modifier with the duration sets the stay.
            Modifier::Stay | Modifier::Kept if self.has(|it| matches!(it, Modifier::Lasting(_))) => true,
            // After a run the robots stay where they are.
            Modifier::Stay if !self.is_standing() => own.iter().any(|at| self.meaning.steps[*at].lasting),
            Modifier::Stay => extent.stay.is_some() || agree(&mut extent.stay, Stay::Forever, may_stay),
            Modifier::Kept => {
                let restricts = !self.meaning.forbidden.is_empty() || !self.meaning.invariants.is_empty();
                let is_wait = self.ends_with_trip(&own) && (!restricts || self.is_quoted(said));
                agree(&mut extent.stay, Stay::Forever, is_wait && may_stay)
                    || restricts
                    || !self.is_standing()
            }
        }
    }

    /// A patrol goes on until it is cancelled, unless other words say how often or how long.
    fn patrols(&self, may_extend: bool, extent: &mut Extent) -> bool {
        let counts =
            |it| matches!(it, Modifier::Times(_) | Modifier::Endless | Modifier::Forever | Modifier::Period);
        if extent.times.is_some() || self.has(counts) {
            return true;
        }
        agree(&mut extent.times, Times::Endless, may_extend && self.is_round() && !self.has(is_about_staying))
    }

    /// Whether the mission is one patrol and nothing else. A chat model may quote other words for each of its places.
    fn is_only_patrol(&self) -> bool {
        let text = self.request.instruction;
        let Some(verb) = self.all.iter().find(|said| said.modifier == Modifier::Round) else { return false };
        let is_before =
            |step: &Step| text[..verb.bytes.start].contains(&step.text) && step.text.contains(' ');
        let has_other_work = words(text).iter().any(|word| word.is(OTHER_WORK));
        self.is_tour() && !has_other_work && !self.meaning.steps.iter().any(is_before)
    }

    /// Whether the goals send robots from place to place.
    fn is_tour(&self) -> bool {
        let steps = &self.meaning.steps;
        let is_ordered = steps.iter().enumerate().skip(1).all(|(at, step)| step.after.contains(&(at - 1)));
        steps.len() > 1 && is_ordered && steps.iter().all(|step| is_trip(self.request, &step.goal))
    }

    /// Whether a patrol has work for every turn: a tour, or an action of the world that has the same name.
    fn is_round(&self) -> bool {
        let actions = &self.request.vocabulary.domain.actions;
        let is_action = |said: &Said| {
            let verb = words(self.words(said));
            let mut known = actions.iter().flat_map(|action| words(action.name.as_str()));
            known.any(|word| verb.iter().any(|own| own.stem == word.stem))
        };
        let mut rounds = self.all.iter().filter(|said| said.modifier == Modifier::Round);
        rounds.any(|said| self.is_tour() || is_action(said))
    }

    /// Robots stay when the mission ends, so all other work must come before the wait, or be the same robot's.
    fn may_stay(&self, own: &[usize], extent: &Extent) -> bool {
        let steps = &self.meaning.steps;
        let Some(last) = own.iter().rfind(|at| steps[**at].lasting).map(|at| &steps[*at]) else {
            return false;
        };
        let mut is_included = Vec::from_iter((0..steps.len()).map(|at| own.binary_search(&at).is_ok()));
        for (at, step) in steps.iter().enumerate().rev() {
            let is_same_robot =
                step.robots.len() == 1 && step.robots == last.robots && own.last() > Some(&at);
            is_included[at] |= is_same_robot;
            if is_included[at] {
                step.after.iter().for_each(|earlier| is_included[*earlier] = true);
            }
        }
        self.is_standing() && !extent.is_series() && !is_included.contains(&false)
    }

    fn ends_with_trip(&self, own: &[usize]) -> bool {
        own.last().is_some_and(|at| is_trip(self.request, &self.meaning.steps[*at].goal))
    }

    fn is_whole(&self, own: &[usize]) -> bool {
        !own.is_empty() && own.len() == self.meaning.steps.len()
    }

    fn is_quoted(&self, said: &Said) -> bool {
        self.meaning.steps.iter().any(|step| step.text.contains(self.words(said)))
    }

    /// The indices of the steps that the words are about. There are none if that cannot be told, or if the words are in a
    /// prohibition, in a branch that is not taken, or in a clause that was corrected.
    fn own(&self, said: &Said) -> Vec<usize> {
        let (text, steps) = (self.request.instruction, &self.meaning.steps);
        let all = 0..steps.len();
        if !is_about_staying(said.modifier) && self.is_only_patrol() {
            return all.collect();
        }
        if said.reach == Reach::Clause && self.is_quoted(said) {
            return all.filter(|at| steps[*at].text.contains(self.words(said))).collect();
        }
        let ends: Option<Vec<usize>> =
            steps.iter().map(|step| Some(text.rfind(&step.text)? + step.text.len())).collect();
        let is_later = |step: &Step| text[said.bytes.end..].contains(&step.text);
        let is_about_all = match (said.reach, ends.and_then(|ends| ends.into_iter().max())) {
            // Whatever a chat model says, "wait there, then go on" is no wait at the end.
            (Reach::Mission, Some(_)) if is_about_staying(said.modifier) && steps.len() > 1 => {
                !steps.iter().any(is_later)
            }
            (Reach::Mission, _) | (Reach::Earlier, None) => true,
            (Reach::Earlier, Some(_)) => !steps.iter().any(is_later),
            (Reach::Clause, Some(end)) => {
                let is_one_clause = steps.iter().all(|step| step.text == steps[0].text);
                self.follows(end, said) && (is_one_clause || is_about_staying(said.modifier))
            }
            // A chat model need not quote the instruction.
            (Reach::Clause, None) => steps.len() == 1,
        };
        if is_about_all { all.collect() } else { Vec::new() }
    }

    /// Whether only punctuation, conjunctions and other modifiers lie between a byte and the words.
    fn follows(&self, end: usize, said: &Said) -> bool {
        let is_joint = |word: &Word| {
            word.is(", . ; and then please")
                || self.all.iter().any(|other| other.bytes.contains(&word.span.start))
        };
        let all = words(self.request.instruction);
        let mut between = all.iter().filter(|word| (end..said.bytes.start).contains(&word.span.start));
        end <= said.bytes.end && between.all(is_joint)
    }

    /// Whether its clause has a negation before it.
    fn is_negated(&self, said: &Said) -> bool {
        let before = tokens(&self.request.instruction[..said.bytes.start]);
        let mut clause = before.iter().rev().take_while(|word| !word.is(", . ; : ! ? and but then"));
        let begins_clause = words(self.words(said)).first().is_some_and(|word| word.is("and then"));
        said.reach == Reach::Clause && !begins_clause && clause.any(|word| word.is("not never nobody no"))
    }

    /// Whether the goals themselves go through these steps so many times.
    fn is_written_out(&self, own: &[usize], times: usize) -> bool {
        let steps = &self.meaning.steps;
        // The later visits of a route are for the robot that has made the first, and so are written otherwise.
        let robots = Robots { vocabulary: self.request.vocabulary, facts: self.request.facts };
        let trips = Vec::from_iter(steps.iter().map(|step| robots.trip(&step.goal)));
        let recurs = |at: &usize| {
            let is_same = |other: &usize| {
                steps[*other].goal == steps[*at].goal || trips[*at].is_some() && trips[*other] == trips[*at]
            };
            let same = || (0..steps.len()).filter(is_same).map(|other| &steps[other]);
            same().count() >= times && same().filter(|step| !step.lasting).count() + 1 >= times
        };
        times == 1 || !own.is_empty() && own.iter().all(recurs)
    }

    /// Whether an earlier mission of a standing team may yet reach a part of this goal, which no action takes back.
    fn may_be_done_first(&self, at: usize) -> bool {
        let vocabulary = &self.request.vocabulary;
        let actions = || vocabulary.domain.actions.iter().map(|it| (it.params.as_slice(), &it.effect));
        let is_kept =
            |atom: &Atom| is_only_added(actions(), atom, |object, param| vocabulary.fits(object, param));
        let parts = literals(&self.meaning.steps[at].goal);
        self.is_standing() && parts.into_iter().any(|(atom, holds)| holds && is_kept(atom))
    }

    /// Whether a goal may be open when its turn comes: "open the gate, then close it again".
    fn needs_work(&self, at: usize) -> bool {
        let (earlier, step) = (&self.meaning.steps[..at], &self.meaning.steps[at]);
        let is_reached = earlier.iter().any(|other| other.lasting && other.goal == step.goal);
        let may_be_undone = earlier.iter().any(|other| !other.lasting);
        let holds = self.request.vocabulary.state(self.request.facts).holds(&step.goal);
        !step.lasting || !is_reached && (may_be_undone || !holds)
    }
}
