//! The clauses of an instruction so far, and the meaning that they come to.
//!
//! The grammar fills a [`Mission`] sentence by sentence. `Mission::draft` then orders the clauses, applies
//! their exceptions, and makes the sub-goals (*steps*).
//!
//! A *mark* is a flag that a rule of `english.txt` has set, and a *joint* is the words between two clauses. A
//! *gap* is text that cannot be acted on. A *sample* is a provisional object for a choice such as "any
//! cellar", which is *widened* to all options at the end.

use std::collections::BTreeSet;
use std::ops::Range;
use std::rc::Rc;

use lamma_pddl::ast::{Condition, Term};
use lamma_pddl::{Name, substitute, terms};

use super::acts::Act;
use super::scope::{Effects, Goal, Scope};
use super::world::World;
use crate::Note;
use crate::world::effects::{literals, mentions};
use crate::world::forbidden::against_robots;
use crate::world::meaning::{Draft, MOST_GOALS, Step, Wanted};
use crate::world::sequence::order_by_object;

#[derive(Clone)]
pub struct Clause {
    pub text: Rc<str>,
    pub effects: Rc<Effects>,
    /// Its own marks, and those of the joint before it.
    pub marks: Vec<&'static str>,
    pub deadline: Option<f64>,
    pub earliest: Option<f64>,
    /// How often it is to be carried out.
    pub times: Option<f64>,
    /// The clauses that it waits for.
    pub after: BTreeSet<usize>,
    /// Its condition is false, or it has been corrected.
    pub is_void: bool,
}

/// Why the user has to confirm a reading.
#[derive(Clone, PartialEq)]
pub struct Doubt {
    pub text: String,
    pub is_no_command: bool,
}

/// Words that ask for nothing, and the objects that they name.
#[derive(Clone)]
pub struct Remark {
    pub text: String,
    pub objects: BTreeSet<Name>,
    pub is_harmless: bool,
    /// It only says why work on its objects is wanted.
    pub is_motive: bool,
}

#[derive(Clone, Default)]
pub struct Mission {
    pub clauses: Vec<Clause>,
    pub scope: Scope,
    /// The marks that the last sentence leaves to the next.
    pub links: Vec<&'static str>,
    /// The first clause that a "then" waits for.
    pub sequence: usize,
    /// The instruction says that the order does not matter.
    pub is_unordered: bool,
    /// The last number of a numbered list.
    pub items: usize,
    /// Whether the last condition holds.
    pub test: Option<bool>,
    /// The last condition has a negation, after which "if it is" and "if not" can mean either.
    pub is_test_negated: bool,
    /// The objects of the conditions that follow work.
    pub tested: BTreeSet<Name>,
    /// A question that no "if so" has followed.
    pub question: Option<String>,
    /// A time that no "by then" has referred to.
    pub event: Option<(String, f64)>,
    /// A conditional of which one branch is not taken.
    pub skipped: Option<String>,
    /// The deadline of the goals that have none of their own.
    pub deadline: Option<f64>,
    /// Likewise, the time before which they do not begin.
    pub earliest: Option<f64>,
    pub crew: Option<Vec<Name>>,
    /// The groups of robots of which each is to take part.
    pub crews: Vec<Crew>,
    /// Phrases that have to be taken up by a clause.
    pub topics: Vec<(String, Vec<Name>)>,
    pub remarks: Vec<Remark>,
    /// True statements.
    pub facts: Vec<String>,
    pub notes: Vec<Note>,
    pub doubts: Vec<Doubt>,
    pub gaps: Vec<String>,
    pub is_no_command: bool,
    /// In the household: the instruction has words in which the neural network may find a goal.
    pub is_open: bool,
    /// The outline of the instruction. Empty outside the household.
    pub parts: Vec<super::part::Part>,
    /// The bytes and the time of each deadline.
    pub times: Vec<(Range<usize>, f64)>,
}

/// Robots of which each is to take part.
#[derive(Clone)]
pub struct Crew {
    pub robots: Vec<Name>,
    /// They are named one by one.
    pub is_named: bool,
    /// Each takes part in every goal, and not just in one.
    pub is_for_every_goal: bool,
    /// The clauses whose goals are theirs, unless these name other robots.
    pub clauses: Range<usize>,
}

impl Clause {
    pub fn new(text: &str, effects: Effects) -> Self {
        let (marks, deadline, earliest, times, after, is_void) = Default::default();
        Clause {
            text: text.into(),
            effects: Rc::new(effects),
            marks,
            deadline,
            earliest,
            times,
            after,
            is_void,
        }
    }

    pub fn has(&self, mark: &str) -> bool {
        self.marks.contains(&mark)
            || mark == "by" && self.effects.act.as_ref().is_some_and(|act| act.has(mark))
    }

    pub(crate) fn is_work(&self) -> bool {
        !self.effects.goals.is_empty()
    }

    pub(crate) fn restricts(&self) -> bool {
        let Effects { forbidden, idle, invariants, .. } = &*self.effects;
        let is_about_facts =
            |it: &Condition| it.leaves().iter().all(|leaf| matches!(leaf, Condition::Atom(_)));
        !forbidden.is_empty() || !idle.is_empty() || invariants.iter().any(is_about_facts)
    }

    /// Whether it only forbids something, or keeps it so.
    pub(crate) fn is_prohibition(&self) -> bool {
        !self.is_work() && (self.restricts() || !self.effects.invariants.is_empty())
    }

    pub(crate) fn conditions(&self) -> impl Iterator<Item = &Condition> {
        self.effects.goals.iter().map(|goal| &goal.condition)
    }

    pub fn objects(&self) -> BTreeSet<&Name> {
        let all = self.conditions().flat_map(terms);
        all.filter_map(|term| if let Term::Constant(object) = term { Some(object) } else { None }).collect()
    }

    /// Whether the clause may be a report and no command, as in "tote 1 in bay 3", "gate A closed", "r1
    /// battery 20%": without a verb, only a direction makes a command.
    pub(crate) fn may_report(&self) -> bool {
        let is_reading = |act: &Act| act.has("agent") && act.arguments.is_empty() && act.amount.is_some();
        let Some(act) =
            self.effects.act.as_ref().filter(|act| (act.has("terse") || is_reading(act)) && !act.is_negated)
        else {
            return false;
        };
        let is_past = act.words.iter().any(|word| word.is_past_participle());
        let is_aimed =
            act.amount.as_ref().is_some_and(|amount| amount.children.iter().any(|it| it.word.is_none()));
        let is_counted = self.effects.notes.len() == 1 && act.amount.is_none();
        is_past
            || !(is_aimed
                || is_counted
                || act.arguments.iter().any(|it| it.role == "to")
                || act.words.iter().any(|it| it.is("on off")))
    }

    /// Gives the robots to the goals that have none.
    pub(crate) fn assign(&mut self, robots: &[Name]) {
        for goal in Rc::make_mut(&mut self.effects).goals.iter_mut().filter(|goal| goal.robots.is_empty()) {
            goal.robots = robots.to_vec();
            // "Go to the hall, r1": a goal's one variable is its actor.
            if let (Condition::Exists(actors, body), [robot]) = (&goal.condition, robots)
                && let [actor] = &actors[..]
            {
                goal.condition = substitute(body, &actor.name, robot);
            }
        }
    }
}

/// Whether a goal is an instance of what is unwanted.
fn is_instance(goal: &Condition, unwanted: &Condition) -> bool {
    let ([(atom, set)], [(pattern, value)]) = (&literals(goal)[..], &literals(unwanted)[..]) else {
        return false;
    };
    let agrees = |(own, wanted): (&Term, &Term)| own == wanted || matches!(wanted, Term::Variable(_));
    set == value && atom.predicate == pattern.predicate && atom.args.iter().zip(&pattern.args).all(agrees)
}

impl Mission {
    /// Whether two readings of the same sentences come to the same.
    pub fn means(&self, other: &Mission, world: &World<'_>) -> bool {
        let [one, other] = [self, other].map(|mission| mission.clone().draft(world).0.meaning);
        super::is_same(&one, &other)
    }

    pub(crate) fn untouched(&self) -> BTreeSet<Name> {
        let all = self.clauses.iter().filter(|clause| !clause.is_void);
        let spared = |clause: &Clause| {
            let Effects { untouched, idle, unwanted, forbidden, .. } = &*clause.effects;
            let themes = unwanted.iter().filter_map(|it| terms(it).next());
            let themes =
                themes.filter_map(|it| if let Term::Constant(object) = it { Some(object) } else { None });
            let banned = forbidden
                .iter()
                .filter(|it| it.args.first() == Some(&None))
                .flat_map(|it| it.args.iter().flatten());
            Vec::from_iter(untouched.iter().chain(idle).chain(themes).chain(banned).cloned())
        };
        all.flat_map(spared).collect()
    }

    pub(crate) fn draft(mut self, world: &World<'_>) -> (Draft, Vec<Doubt>) {
        self.order_ends();
        self.write_out_repetitions(world);
        let mut draft = Draft::default();
        let mut all = Effects::default();
        for clause in self.clauses.iter().filter(|clause| !clause.is_void) {
            all.absorb(
                Effects { goals: Vec::new(), referents: Vec::new(), ..Effects::clone(&clause.effects) },
                0,
            );
        }
        self.drop_goals(&all, world);
        let idle = self.restrict_robots(all.idle, world);
        self.settle_choices(world);
        let lapsed = self.add_steps(&mut draft, world);
        for note in lapsed {
            if let Some(at) = all.notes.iter().position(|it| *it == note) {
                all.notes.remove(at);
            }
        }
        draft.meaning.forbidden = [all.forbidden, against_robots(&idle, world.vocabulary)].concat();
        draft.meaning.invariants = all.invariants;
        self.notes.extend(all.notes);
        if let (Some(text), true) = (&self.skipped, draft.meaning.steps.is_empty()) {
            draft.add(Condition::TRUE, &Wanted { text, ..Wanted::default() }, 0, world.vocabulary);
            self.notes.push(Note::remark(format!("\"{text}\" requires no action in the current state")));
        }
        self.account(&draft, world);
        draft.meaning.assumptions = self.notes;
        draft.gaps = self.gaps;
        (draft, self.doubts)
    }

    /// Repeats the goals of a route. A standing team makes a series of a mission that is repeated as a whole.
    fn write_out_repetitions(&mut self, world: &World<'_>) {
        let works = self.clauses.iter().filter(|clause| clause.is_work() && !clause.is_void).count();
        if world.vocabulary.is_for_standing_team && works == 1 {
            return;
        }
        for clause in &mut self.clauses {
            if let Some(times) = clause.times {
                world.repeat(Rc::make_mut(&mut clause.effects), times);
            }
        }
    }

    /// Orders the clauses that say "first" or "last" against the others.
    fn order_ends(&mut self) {
        let count = self.clauses.len();
        for at in 0..count {
            for other in 0..count {
                let [one, two] = [at, other].map(|it| &self.clauses[it]);
                let is_before = one.has("first") && !two.has("first") || two.has("last") && !one.has("last");
                if is_before && !self.waits(at, other) {
                    self.clauses[other].after.insert(at);
                }
            }
        }
    }

    fn waits(&self, later: usize, earlier: usize) -> bool {
        let mut open = vec![later];
        let mut seen = BTreeSet::new();
        while let Some(at) = open.pop() {
            open.extend(self.clauses[at].after.iter().filter(|it| seen.insert(**it)));
        }
        seen.contains(&earlier)
    }

    /// Takes out of plurals what another clause spares, and out of lists what a fragment says again: "…, keg 2 first".
    fn drop_goals(&mut self, all: &Effects, world: &World<'_>) {
        for at in 0..self.clauses.len() {
            let repeats = |(other, clause): &(usize, &Clause)| {
                let is_next = *other == at + 1 && clause.after.is_empty() && !clause.has("exact");
                (clause.has("fragment") || clause.has("again") || is_next)
                    && !clause.is_void
                    && !clause.has("then")
                    && clause.earliest.is_none()
                    && *other > at
            };
            let again = self.clauses.iter().enumerate().filter(repeats).flat_map(|(_, it)| &it.effects.goals);
            let again = Vec::from_iter(again.map(|goal| goal.condition.clone()));
            let own = &self.clauses[at];
            let is_same = |it: &Clause| own.is_work() && !own.is_void && it.conditions().eq(own.conditions());
            let restated = Vec::from_iter(own.conditions().filter(|it| !own.is_void && again.contains(it)));
            let is_part = |it: &Clause| !is_same(it) && it.conditions().any(|goal| restated.contains(&goal));
            let parts = self.clauses.iter().enumerate().filter(repeats).filter(|(_, it)| is_part(it));
            let parts = Vec::from_iter(parts.map(|it| it.0));
            let restating =
                self.clauses.iter().enumerate().filter(repeats).find(|(_, it)| is_same(it)).map(|it| it.0);
            // "All totes to bay 1, tote 3 to bay 2"
            let later =
                self.clauses[at + 1..].iter().take_while(|it| it.after.is_empty()).filter(|it| !it.is_void);
            let named = later.flat_map(|it| &it.effects.goals).filter(|goal| !goal.is_described);
            let named = BTreeSet::from_iter(named.filter_map(|goal| world.moved(&goal.condition)).cloned());
            let is_unwanted = |goal: &Goal| all.unwanted.iter().any(|it| is_instance(&goal.condition, it));
            let is_spared = |goal: &Goal| {
                let is_idle = matches!(&goal.robots[..], [robot] if all.idle.contains(robot) && mentions(&goal.condition, robot));
                goal.is_described
                    && (is_unwanted(goal)
                        || is_idle
                        || world.moved(&goal.condition).is_some_and(|it| named.contains(it))
                        || all.untouched.iter().any(|it| mentions(&goal.condition, it)))
            };
            let is_dropped = |goal: &Goal| is_spared(goal) || again.contains(&goal.condition);
            if let Some(other) = restating {
                self.hand_over_order(at, other);
            }
            parts.into_iter().for_each(|part| self.share_order(at, part));
            let clause = &mut self.clauses[at];
            if clause.effects.goals.iter().any(is_dropped) {
                Rc::make_mut(&mut clause.effects).goals.retain(|goal| !is_dropped(goal));
            }
            if clause.is_void {
                Rc::make_mut(&mut clause.effects).goals.clear();
            }
        }
    }

    /// A clause that says another again takes its place in the order: "A before B, and B before C".
    fn hand_over_order(&mut self, old: usize, new: usize) {
        // "…, B first" and "…, A last" correct the order.
        if self.clauses[old].after.contains(&new)
            || self.clauses[new].has("first")
            || self.clauses[new].has("last")
        {
            return;
        }
        if !self.waits(new, old) {
            let earlier = std::mem::replace(&mut self.clauses[old].after, BTreeSet::from([new]));
            self.clauses[new].after.extend(earlier);
        } else if (old + 1..new)
            .any(|at| self.clauses[at].is_work() && self.waits(at, old) && self.waits(new, at))
        {
            // It is wanted both before and after other work, which makes a circle.
            self.clauses[old].after.insert(new);
        }
    }

    /// A clause that says a part of another again keeps that part's order: "A before B and C, and B before D".
    fn share_order(&mut self, whole: usize, part: usize) {
        let earlier = self.clauses[whole].after.iter().map(|it| (*it, part));
        let later = (0..self.clauses.len()).filter(|it| self.clauses[*it].after.contains(&whole));
        let mut orders = Vec::from_iter(earlier.chain(later.map(|it| (part, it))));
        orders.retain(|(first, second)| first != second && !self.clauses[*second].after.contains(first));
        let [old, new] = [whole, part].map(|it| &self.clauses[it]);
        let is_correction = new.has("first") || new.has("last");
        // Its other goals get the order too.
        let mut is_unclear =
            !orders.is_empty() && new.conditions().any(|goal| old.conditions().all(|it| it != goal));
        for (first, second) in orders {
            if self.waits(first, second) {
                is_unclear |= !is_correction;
            } else {
                self.clauses[second].after.insert(first);
            }
        }
        if is_unclear {
            let text = format!("\"{}\": its place in the order is unclear", self.clauses[part].text);
            self.doubts.push(Doubt { text, is_no_command: false });
        }
    }

    /// The robots that take no step. One that has work of its own is only kept from the other work.
    fn restrict_robots(&mut self, mut idle: Vec<Name>, world: &World<'_>) -> Vec<Name> {
        if let Some(crew) = &self.crew {
            self.clauses.iter_mut().for_each(|clause| clause.assign(crew));
        }
        if idle.is_empty() {
            return idle;
        }
        let others = Vec::from_iter(world.robots().into_iter().filter(|robot| !idle.contains(robot)));
        let mut busy = Vec::new();
        for goal in self.clauses.iter_mut().flat_map(|clause| &mut Rc::make_mut(&mut clause.effects).goals) {
            if goal.robots.iter().any(|robot| others.contains(robot)) {
                goal.robots.retain(|robot| others.contains(robot));
            } else {
                busy.extend(goal.robots.iter().cloned());
            }
        }
        if !busy.is_empty() {
            self.clauses.iter_mut().for_each(|clause| clause.assign(&others));
        }
        idle = world
            .robots()
            .into_iter()
            .filter(|robot| idle.contains(robot) && !busy.contains(robot))
            .collect();
        idle
    }

    /// Adds the clauses' goals to the draft, in their order. Returns the notes on samples that widening has
    /// made untrue.
    fn add_steps(&mut self, draft: &mut Draft, world: &World<'_>) -> Vec<Note> {
        // Which goals undo each other shows in their samples, so they are widened last.
        let mut choices = Vec::new();
        let mut steps: Vec<Option<Vec<usize>>> = vec![None; self.clauses.len()];
        let is_ready = |at: &usize, steps: &[Option<Vec<usize>>]| {
            steps[*at].is_none() && self.clauses[*at].after.iter().all(|it| steps[*it].is_some())
        };
        while let Some(at) = (0..steps.len()).find(|at| is_ready(at, &steps)) {
            let clause = &self.clauses[at];
            let before =
                BTreeSet::from_iter(clause.after.iter().flat_map(|it| steps[*it].iter().flatten().copied()));
            let mut after = Vec::from_iter(before);
            let start = draft.meaning.steps.len();
            for stage in clause.effects.goals.chunk_by(|one, other| one.stage == other.stage) {
                let earlier = draft.meaning.steps.len();
                for goal in stage.iter().take((MOST_GOALS + 1).saturating_sub(earlier)) {
                    let deadline = clause.deadline.or(self.deadline.filter(|_| !clause.has("anytime")));
                    let wanted = Wanted {
                        text: &clause.text,
                        robots: &goal.robots,
                        after: &after,
                        deadline,
                        earliest: clause.earliest.or(self.earliest),
                        ..Wanted::default()
                    };
                    let index = draft.meaning.steps.len();
                    add(draft, clause, goal, &wanted, earlier, world);
                    choices.extend(world.widened(goal).map(|widened| (index, widened, goal)));
                    // No robot has to stay behind at a stop of a route.
                    for stop in after.iter().filter(|at| **at >= start && world.is_visit(&goal.condition)) {
                        let stop = &mut draft.meaning.steps[*stop];
                        stop.lasting &= !world.is_visit(&stop.goal);
                    }
                }
                after = Vec::from_iter(earlier..draft.meaning.steps.len());
            }
            // A clause without goals hands on what it waits for.
            steps[at] =
                Some(if clause.is_work() { (start..draft.meaning.steps.len()).collect() } else { after });
        }
        if steps.contains(&None) {
            self.gaps.push("the order of the steps, which is circular".to_owned());
        }
        self.order_commands(&steps, draft, world);
        let mut lapsed = Vec::new();
        for (index, widened, goal) in choices {
            let step = &mut draft.meaning.steps[index];
            step.goal = widened;
            step.robots = goal.robots_when_widened();
            lapsed.extend(goal.sample_notes());
        }
        lapsed
    }

    /// Orders the commands about one object. `steps` has the steps of each clause.
    fn order_commands(&self, steps: &[Option<Vec<usize>>], draft: &mut Draft, world: &World<'_>) {
        let is_household = world.vocabulary.nouns.is_some();
        // The household orders its own wishes.
        if is_household || self.is_unordered {
            return;
        }
        // A wish for a state has no order, and a numbered goal states its own.
        let is_command = |clause: &Clause| {
            clause.is_work() && !["state", "meanwhile", "exact"].iter().any(|it| clause.has(it))
        };
        let commands = self.clauses.iter().zip(steps).filter(|(clause, _)| is_command(clause));
        let commanded = BTreeSet::from_iter(commands.flat_map(|(_, own)| own.iter().flatten().copied()));
        order_by_object(&mut draft.meaning.steps, world.vocabulary, |step| commanded.contains(&step));
    }

    /// Asks about what has been said and has led to nothing.
    fn account(&mut self, draft: &Draft, world: &World<'_>) {
        let live = || self.clauses.iter().filter(|clause| !clause.is_void);
        let wanted = BTreeSet::from_iter(self.clauses.iter().flat_map(Clause::objects));
        let mut banned =
            BTreeSet::from_iter(draft.meaning.forbidden.iter().flat_map(|it| it.args.iter().flatten()));
        banned.extend(live().flat_map(|clause| &clause.effects.idle));
        for term in live().filter(|it| it.restricts()).flat_map(|it| &it.effects.invariants).flat_map(terms) {
            if let Term::Constant(object) = term {
                banned.insert(object);
            }
        }
        let found = self
            .clauses
            .iter()
            .filter(|it| it.has("mention"))
            .map(|it| (&*it.text, &it.effects.referents[0].objects));
        for (text, objects) in found.chain(self.topics.iter().map(|(text, objects)| (text.as_str(), objects)))
        {
            if !objects.iter().any(|it| wanted.contains(it) || banned.contains(it)) && self.skipped.is_none()
            {
                self.gaps.push(format!("\"{text}\": say what to do with it, or where it should go"));
            }
        }
        // A remark about one of a group may be an exception.
        let by_name = live().flat_map(|clause| &clause.effects.goals).filter(|goal| !goal.is_described);
        let by_name = Vec::from_iter(by_name.map(|goal| &goal.condition));
        let is_explained = |object: &Name| {
            let is_there = |it: &Name| world.containers(it).contains(&object);
            world.is_place(object) && wanted.iter().any(|it| is_there(it))
                || by_name.iter().any(|goal| mentions(goal, object))
        };
        for Remark { text, objects, is_harmless, is_motive } in &self.remarks {
            if objects.is_empty()
                || *is_motive && objects.iter().all(is_explained)
                || objects.iter().any(|it| banned.contains(it) || *is_harmless && wanted.contains(it))
            {
                self.notes.push(Note::remark(format!("\"{text}\" asks for nothing")));
            } else {
                self.doubts.push(Doubt {
                    text: format!("\"{text}\": this may affect what should be done"),
                    is_no_command: false,
                });
            }
        }
        let is_idle = draft.meaning.steps.is_empty();
        for text in &self.facts {
            let remark = format!("\"{text}\": it is a statement");
            if is_idle { self.gaps.push(remark) } else { self.notes.push(Note::remark(remark)) }
        }
        if let (Some(text), Some(is_so)) = (&self.question, self.test) {
            self.gaps.push(format!(
                "\"{text}\": it is a question, and the answer is {}",
                if is_so { "yes" } else { "no" }
            ));
        }
        let unused = self.event.iter().map(|(text, _)| format!("\"{text}\": it may be a deadline"));
        self.doubts.extend(unused.map(|text| Doubt { text, is_no_command: false }));
    }
}

fn add(
    draft: &mut Draft,
    clause: &Clause,
    goal: &Goal,
    wanted: &Wanted<'_>,
    earlier: usize,
    world: &World<'_>,
) {
    if clause.has("exact") {
        draft
            .meaning
            .steps
            .push(Step { lasting: !clause.has("passing"), ..wanted.step(goal.condition.clone()) });
        return;
    }
    // The two bounds of a range must hold together.
    let is_range = goal.condition.leaves().iter().all(|leaf| matches!(leaf, Condition::Compare(..)));
    for part in if is_range { vec![&goal.condition] } else { goal.condition.conjuncts() } {
        draft.add(part.clone(), wanted, earlier, world.vocabulary);
    }
}
