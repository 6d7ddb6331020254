//! Walks the parts of a sentence in their order: clauses with their joints, conditions, and what is said about the work.
//!
//! `mod.rs` makes a [`Walk`] for each parse of a sentence that may still win. The walk adds the sentence's
//! clauses to the mission, and the cheapest result is kept.
//!
//! A *joint* is the words between two clauses, such as "then". A *mark* is a flag that a rule of
//! `english.txt` has set. A *gap* is text that cannot be acted on, and a *doubt* makes the user confirm the
//! reading. *Work* is a clause with goals; a *void* clause is not carried out, for example since it was
//! corrected or its branch is not taken.

use std::collections::BTreeSet;
use std::ops::Range;
use std::rc::Rc;

use lamma_pddl::ast::{Comparison, Condition};

use super::acts::Act;
use super::chart::Edge;
use super::group::{Count, Group};
use super::mission::{Clause, Doubt, Mission};
use super::outdated::overlap;
use super::part::Content;
use super::prohibitions::contrary;
use super::scope::{Effects, Goal};
use super::sentence::{Sentence, gap_cost};
use super::tree::{Cost, Node};
use super::world::{Unread, World};
use crate::Note;

/// Above this cost, a clause is read only by a chain of unlikely constructions, so the user must confirm it.
const STRAINED: Cost = 11;
/// The extra cost of a verbless clause whose subject may end the list before it, so that a reading which
/// keeps the list whole wins.
const SPLIT_LIST: Cost = 8;
/// How many of the latest noun phrases a pronoun may refer to.
const MOST_REFERENTS: usize = 8;

/// Whether a clause ends in a phrase to which "and" may add further objects.
fn ends_with_object(reading: &Node) -> bool {
    let last = reading.children.iter().rfind(|it| !it.span.is_empty());
    last.is_some_and(|it| ["arg", "with", "near"].contains(&it.label) || it.contains("with"))
}

/// One reading of one sentence, on top of what has been said.
pub struct Walk<'a> {
    pub world: &'a World<'a>,
    pub sentence: &'a Sentence<'a>,
    pub mission: Mission,
    pub cost: Cost,
    /// The first clause of this sentence.
    pub start: usize,
    /// The marks since the last clause.
    pub links: Vec<&'static str>,
    /// The clauses that the next one waits for.
    barrier: Range<usize>,
    /// Each clause waits for the one before it.
    is_chain: bool,
    /// The clauses of the other branch of the conditional that is being read.
    other_branch: Range<usize>,
    /// A deadline that leads the clauses.
    pub due: Option<f64>,
    /// An earliest time that leads the clauses.
    pub begin: Option<f64>,
    /// In the household, the token up to which text that is not understood has been searched for known
    /// phrases (islands).
    pub scanned: usize,
    /// The marks that the sentence has had.
    seen: BTreeSet<&'static str>,
}

impl<'a> Walk<'a> {
    pub fn new(world: &'a World<'a>, sentence: &'a Sentence<'a>, mut mission: Mission) -> Self {
        let links = std::mem::take(&mut mission.links);
        let start = mission.clauses.len();
        mission.scope.exception = None;
        Walk {
            world,
            sentence,
            mission,
            cost: 0,
            start,
            links,
            barrier: 0..0,
            is_chain: false,
            other_branch: 0..0,
            due: None,
            begin: None,
            scanned: 0,
            seen: BTreeSet::new(),
        }
    }

    pub fn read(mut self, edge: &Edge) -> (Cost, Mission) {
        let parts = &edge.nodes;
        // Robots stay addressed into the next sentence only if it goes on with "then".
        if parts.first().is_none_or(|first| !["then", "finally"].contains(&first.label)) {
            self.mission.scope.agent = None;
        }
        let gaps = self.mission.gaps.len();
        if self.world.vocabulary.is_household() {
            parts.iter().for_each(|part| self.outlined(part, edge.cost));
        } else {
            self.parts(parts);
        }
        // Only clauses that are understood can be told apart without a joint.
        if self.seen.contains("run_on") && self.mission.gaps.len() > gaps {
            self.cost += gap_cost(&(0..self.sentence.tokens.len()));
        }
        let forbids = self.mission.clauses[self.start..].iter().any(Clause::restricts);
        if self.seen.contains("one_only") && forbids {
            self.gap(
                &(0..self.sentence.tokens.len()),
                Some("things cannot be forbidden only together".into()),
            );
        }
        self.spread();
        self.check_due();
        self.check_mood();
        self.mission.is_unordered |= self.seen.contains("unordered") || self.links.contains(&"unordered");
        self.mission.links =
            self.links.into_iter().filter(|link| ["then", "correct"].contains(link)).collect();
        (self.cost, self.mission)
    }

    pub fn parts(&mut self, parts: &[Rc<Node>]) {
        for part in parts {
            if part.span.is_empty() {
                self.links.push(part.label);
                self.seen.insert(part.label);
            } else if let Err(why) = self.part(part) {
                self.gap(&part.span, Some(why));
                // A little less than a part that was not parsed, since the reason is known.
                self.cost += gap_cost(&part.span) - 8;
            }
        }
    }

    fn part(&mut self, part: &Rc<Node>) -> Result<(), Unread> {
        match part.label {
            "clause" => self.clause(part)?,
            "order" => self.order(part)?,
            "if" => self.condition(part)?,
            "step" => self.step(part)?,
            "due" => self.due = Some(self.deadline(part)?),
            "leading" => self.mission.scope.exception = Some(part.clone()),
            "gap" => self.gap(&part.span, None),
            _ => self.aside(part)?,
        }
        Ok(())
    }

    pub fn deadline(&mut self, limit: &Node) -> Result<f64, Unread> {
        let time = self.world.time(limit)?;
        self.record(&limit.span, Content::Deadline(Some(time)));
        self.mission.times.push((self.sentence.bytes(&limit.span), time));
        Ok(time)
    }

    pub fn gap(&mut self, span: &Range<usize>, why: Option<Unread>) {
        let tokens = &self.sentence.tokens[span.clone()];
        let unknown = tokens.iter().position(|word| self.world.is_unknown(word)).map(|at| span.start + at);
        let why = match (why, unknown) {
            (Some(Unread::Because(why)), _) => why,
            (Some(Unread::Context | Unread::Unlikely), _) => "it is not clear what it refers to".to_owned(),
            (None, Some(at)) => {
                format!("nothing in this world matches \"{}\"", self.sentence.text(&(at..at + 1)))
            }
            (None, None) => {
                self.sentence.failure(span).unwrap_or_else(|| "it is no command that I know".to_owned())
            }
        };
        self.mission.is_no_command |= tokens.iter().any(|word| word.is_a("withheld") || word.is_a("someday"));
        self.mission.gaps.push(format!("\"{}\": {why}", self.sentence.text(span)));
    }

    pub fn doubt(&mut self, span: &Range<usize>, why: &str, is_no_command: bool) {
        self.mission
            .doubts
            .push(Doubt { text: format!("\"{}\": {why}", self.sentence.text(span)), is_no_command });
    }

    /// The effects of the work before the clause at `end`, without void clauses and the other branch of a
    /// conditional.
    fn work_before(&self, end: usize) -> Rc<[Rc<Effects>]> {
        let clauses = self.mission.clauses[..end].iter().enumerate();
        let live = clauses.filter(|(at, it)| it.is_work() && !it.is_void && !self.other_branch.contains(at));
        live.map(|(_, clause)| clause.effects.clone()).collect()
    }

    /// The cheapest reading of a clause in its context. Readings that tie and differ are the user's choice.
    fn resolve(&mut self, clause: &Node) -> Result<(Rc<Node>, Effects), Unread> {
        let mut best: Vec<(Cost, Rc<Node>, Effects)> = Vec::new();
        let mut failure = None;
        for reading in &clause.children {
            let rated = self.sentence.ratings.borrow().get(&reading.key).copied().unwrap_or(0);
            if best.first().is_some_and(|(cost, ..)| *cost < reading.cost) {
                break;
            }
            let has = |mark: &&str| self.links.contains(mark) || reading.has(mark);
            // A correction takes the place of the last clause.
            let count = self.mission.clauses.len().saturating_sub(usize::from(has(&"correct")));
            self.mission.scope.earlier = self.work_before(count);
            let scope = &mut self.mission.scope;
            scope.is_correction = has(&"correct");
            scope.is_sequel = ["then", "finally", "first", "correct", "branch", "ordered"].iter().any(has);
            match self.world.clause(reading, scope) {
                Ok(effects) => {
                    let cost = reading.cost + effects.cost.saturating_sub(rated);
                    best.retain(|(other, ..)| *other <= cost);
                    if best.iter().all(|(other, _, own)| *other == cost && !own.means(&effects)) {
                        best.push((cost, reading.clone(), effects));
                    }
                }
                Err(why) => failure = failure.filter(|known| *known != Unread::Context).or(Some(why)),
            }
        }
        if best.is_empty() {
            return Err(failure.unwrap_or(Unread::Context));
        }
        if best.len() > 1 {
            self.doubt(&clause.span, "it can be read in several ways", false);
        }
        let (cost, reading, effects) = best.swap_remove(self.mission.scope.pick.min(best.len() - 1));
        if clause.cost + cost > STRAINED {
            self.doubt(&clause.span, "the words hardly fit together", false);
        }
        self.cost += cost;
        Ok((reading, effects))
    }

    fn clause(&mut self, node: &Node) -> Result<(), Unread> {
        self.drop_summary(node);
        let (reading, effects) = self.resolve(node)?;
        let mut marks = std::mem::take(&mut self.links);
        marks.extend(reading.children.iter().filter(|it| it.children.is_empty()).map(|it| it.label));
        marks.extend(reading.get("to").filter(|to| to.has("different")).map(|_| "to_different"));
        marks.extend(ends_with_object(&reading).then_some("ends_with_object"));
        self.seen.extend(&marks);
        let limit = reading.get("limit").map(|limit| self.deadline(limit)).transpose()?;
        let by_then = marks
            .contains(&"by_then")
            .then(|| self.mission.event.take().ok_or(Unread::Context))
            .transpose()?;
        for why in &effects.doubts {
            self.doubt(&node.span, why, false);
        }
        self.qualify(&reading, &marks, &effects)?;
        let text = self.sentence.text(&node.span);
        let time = limit.or(by_then.map(|(_, time)| time));
        let times = reading.get("repeat").and_then(|it| it.numbers().next());
        let is_sequel = ["then", "finally", "ordered"].iter().any(|mark| marks.contains(mark));
        let own_start = reading.get("someday").and_then(|time| self.earliest(time, is_sequel));
        let (deadline, earliest) = (time.or(self.due), own_start.or(self.begin));
        let mut clause = Clause { marks, times, deadline, earliest, ..Clause::new(text, effects) };
        if clause.has("resumed") && clause.earliest.is_none() {
            self.doubt(&node.span, "it is not clear which time is meant", true);
        }
        if own_start.is_some() && !clause.is_work() {
            self.doubt(&node.span, "the time may be for the work, or the end of the prohibition", true);
        }
        // The household takes every deadline for the whole instruction.
        if clause.is_prohibition() && !self.world.vocabulary.is_household() {
            self.behind_prohibition(&reading, &node.span, &clause, time);
        }
        if self.may_continue_list(&clause) {
            self.cost += SPLIT_LIST;
            self.doubt(&node.span, "it may belong to the words before it", false);
        }
        if clause.has("correct") && !clause.has("too") {
            self.correct(&mut clause, &node.span);
        }
        if !clause.has("numbered") && self.reassigns(&clause) {
            self.doubt(&node.span, "another robot has been named for the same goal", false);
        }
        if clause.is_work() {
            self.place(&mut clause);
        }
        let agent = clause.effects.act.as_ref().and_then(|act| act.agent.as_ref());
        let agent = agent.or(self.mission.scope.agent.as_ref()).filter(|_| clause.is_work()).cloned();
        let (marks, at) = (clause.marks.clone(), self.mission.clauses.len());
        self.remember(&clause);
        self.mission.clauses.push(clause);
        if let Some(agent) = agent.filter(|_| !reading.has("crew")) {
            self.enlist(&agent, &marks, at..at + 1);
        }
        if let Some(crew) = reading.get("crew") {
            self.distribute(self.start, &self.world.crew(self.world.group(crew, &self.mission.scope)?)?)?;
        } else if let Some(crew) = self
            .mission
            .scope
            .previous
            .as_ref()
            .and_then(|act| act.agent.clone())
            .filter(|it| it.has("different"))
        {
            self.distribute(self.mission.clauses.len() - 1, &crew)?;
        }
        Ok(())
    }

    /// In "… with keg 1 and keg 2 in the hall", "keg 2 in the hall" looks like a clause of its own.
    fn may_continue_list(&self, clause: &Clause) -> bool {
        let follows_object =
            self.mission.clauses[self.start..].last().is_some_and(|it| it.has("ends_with_object"));
        let is_listed = (clause.has("and") || clause.has("comma")) && !clause.has("then");
        follows_object && is_listed && clause.may_report() && !self.world.vocabulary.is_household()
    }

    /// Whether a clause repeats a goal of the last one for other robots, without saying that it corrects it.
    fn reassigns(&self, clause: &Clause) -> bool {
        let Some(last) = self.mission.clauses.last().filter(|last| !last.is_void) else { return false };
        let is_reassigned = |old: &Goal| {
            let mut repeats = clause.effects.goals.iter().filter(|new| new.condition == old.condition);
            !old.robots.is_empty() && repeats.any(|new| !new.robots.is_empty() && new.robots != old.robots)
        };
        !clause.has("branch") && last.effects.goals.iter().any(is_reassigned)
    }

    /// Voids a clause that the next one repeats more exactly: "send them to different places: one to the
    /// hall, …".
    fn drop_summary(&mut self, node: &Node) {
        let takes_one = node.children[0].get("arg").is_some_and(|it| it.has("ones") && it.has("some"));
        if let Some(last) =
            self.mission.clauses[self.start..].last_mut().filter(|it| takes_one && it.has("to_different"))
        {
            last.is_void = true;
            self.mission.scope.mentioned.clear();
        }
    }

    /// What a clause says beside its work: a time, a purpose, a rule.
    fn qualify(&mut self, reading: &Node, marks: &[&str], effects: &Effects) -> Result<(), Unread> {
        let last = self.mission.clauses.last();
        let moved = last
            .and_then(|last| last.effects.act.as_ref())
            .is_some_and(|act| act.only_moves() && act.arguments.len() == 1);
        let works = self.mission.clauses.iter().filter(|clause| clause.is_work()).count();
        if marks.contains(&"aim") && !moved
            || marks.contains(&"same") && works > 1
            || marks.contains(&"both_ways") && effects.forbidden.is_empty()
        {
            return Err("it is not clear what it refers to".into());
        }
        if let Some(purpose) = reading.get("purpose") {
            let object = reading
                .children
                .iter()
                .rfind(|child| child.span.end <= purpose.span.start && !child.span.is_empty());
            if object.is_some_and(|it| it.label == "arg")
                && effects.goals.len() > 1
                && effects.goals[0].is_described
            {
                self.doubt(&purpose.span, "it may say which are meant", false);
            }
            self.mission
                .notes
                .push(Note::remark(format!("\"{}\" asks for nothing", self.sentence.text(&purpose.span))));
        }
        // "Two crates to the hall, any two"
        let is_choice =
            reading.get("arg").is_some_and(|it| it.has("ones") && !it.has("other") || it.has("every"));
        let phrases = reading.children.iter().filter(|it| !it.span.is_empty()).count();
        if is_choice
            && phrases == 1
            && marks.contains(&"fragment")
            && marks.contains(&"comma")
            && !marks.contains(&"too")
        {
            self.doubt(&reading.span, "it may be about the same objects, or about further ones", false);
        }
        let is_command = !effects.goals.is_empty() && !marks.contains(&"state");
        if marks.contains(&"eventual") && is_command {
            self.doubt(&reading.span, "the work would start now", true);
        }
        let forbade = self.mission.clauses[self.start..].last().is_some_and(|last| {
            last.has("not")
                && !last.has("avoids")
                && !last.has("use")
                && !last.has("beside")
                && !last.has("state")
        });
        if forbade
            && is_command
            && marks.contains(&"and")
            && !marks.contains(&"agent")
            && !reading.has("agent")
        {
            self.doubt(&reading.span, "the negation before it may cover it too", false);
        }
        if marks.contains(&"standing") && !self.world.vocabulary.is_for_rule {
            self.doubt(&reading.span, "it would hold for this mission only", true);
        }
        Ok(())
    }

    /// Lets a correction such as "…, no wait, bay 4" replace the last clause, with a doubt if it may not fit.
    fn correct(&mut self, clause: &mut Clause, span: &Range<usize>) {
        let last = self.mission.clauses.split_last_mut();
        let Some((old, others)) = last.filter(|(old, _)| old.is_work() && clause.is_work()) else {
            if clause.has("instead") || !self.mission.clauses.is_empty() && !clause.has("not") {
                self.doubt(span, "it is not clear what it replaces", false);
            }
            return;
        };
        old.is_void = true;
        clause.deadline = clause.deadline.or(old.deadline);
        clause.earliest = clause.earliest.or(old.earliest);
        clause.after.clone_from(&old.after);
        let moved =
            |it: &Clause| Vec::from_iter(it.conditions().filter_map(|it| self.world.moved(it)).cloned());
        let things = moved(clause);
        // "Tote 1 to bay 2 and tote 2 to bay 3. Tote 1 to bay 3 instead"
        let is_about_another = moved(old) != things
            && others.iter().filter(|it| !it.is_void).flat_map(moved).any(|it| things.contains(&it));
        // "Seal it. Actually, label it first"
        let adds = ["first", "earlier", "last"].iter().any(|mark| clause.has(mark) && !old.has(mark))
            && !old.conditions().eq(clause.conditions());
        let is_same_thing = moved(old) == things || clause.has("instead");
        let is_alike =
            clause.has("fragment") || is_same_thing && !old.objects().is_disjoint(&clause.objects());
        if !is_alike || is_about_another || adds || old.effects.goals.len() != clause.effects.goals.len() {
            self.doubt(span, "it is not clear what it replaces", false);
        }
    }

    /// Orders a clause after those that its joint names.
    fn place(&mut self, clause: &mut Clause) {
        let next = self.mission.clauses.len();
        if clause.has("meanwhile") {
            self.mission.sequence = next;
            self.barrier = 0..0;
        }
        if clause.has("then") || clause.has("finally") {
            // "A, B, then C" is a sequence of three.
            let own = &mut self.mission.clauses[self.start..];
            let is_list = own.iter().skip(1).all(|it| it.has("comma") && !it.has("ordered") || !it.is_work());
            for (at, earlier) in own.iter_mut().enumerate().filter(|_| is_list) {
                if earlier.after.is_empty() {
                    earlier.after.extend(self.start..self.start + at);
                }
            }
            self.barrier = self.mission.sequence..next;
        } else if self.is_chain {
            self.barrier = self.start..next;
        }
        if clause.has("listed") {
            self.is_chain = true;
            self.start = next;
        }
        if clause.has("earlier") {
            let last = self.mission.clauses.iter_mut().rfind(|it| it.is_work());
            last.into_iter().for_each(|last| last.after.extend([next]));
        } else {
            clause.after.extend(self.barrier.clone());
        }
        // "A, B and C, in that order"
        if clause.has("sequence") && clause.effects.goals.len() == 1 && !self.is_chain {
            for (at, earlier) in self.mission.clauses.iter_mut().enumerate().skip(self.start) {
                earlier.after.extend(self.start..at);
            }
            clause.after.extend(self.start..next);
        }
    }

    fn remember(&mut self, clause: &Clause) {
        let effects = &clause.effects;
        let scope = &mut self.mission.scope;
        scope.recent = effects.referents.len();
        scope.referents.splice(0..0, effects.referents.iter().cloned());
        scope.referents.truncate(MOST_REFERENTS);
        let negated = effects.act.as_ref().is_some_and(|act| act.is_negated);
        scope
            .mentioned
            .extend(effects.referents.iter().filter(|_| !negated).flat_map(|it| it.objects.iter().cloned()));
        scope.previous.clone_from(&effects.act);
        scope.exception = None;
        let agent = effects.act.as_ref().and_then(|act| act.agent.clone());
        // "Nobody" ends with its clause, and "with r1" addresses nobody.
        if let Some(agent) = agent.filter(|it| !clause.has("by") && (!negated || !it.is_described)) {
            scope.agent = Some(agent);
        }
    }

    /// Reads a part, and gives the clauses that it has added.
    fn block(&mut self, block: &Node, link: &'static str) -> Range<usize> {
        let start = self.mission.clauses.len();
        self.links.push(link);
        self.parts(&block.children);
        start..self.mission.clauses.len()
    }

    fn order(&mut self, order: &Node) -> Result<(), Unread> {
        let mut earlier = 0..0;
        let mut later = 0..0;
        for block in order.children.iter().filter(|it| !it.span.is_empty()) {
            let agent = self.mission.scope.agent.clone();
            *(if block.label == "earlier" { &mut earlier } else { &mut later }) =
                self.block(block, "ordered");
            self.mission.scope.agent =
                agent.or(self.mission.scope.agent.take().filter(|_| block.span.start == order.span.start));
        }
        let clauses = &self.mission.clauses;
        let moves_itself = |it: &Clause| {
            it.effects.act.as_ref().is_some_and(|act| act.only_moves() && act.arguments.len() == 1)
        };
        let are_work = |range: &Range<usize>| clauses[range.clone()].iter().all(Clause::is_work);
        // "Do not enter the hall until …" does not ask to enter it.
        let is_wrong = order.has("postponed") && clauses[later.clone()].iter().any(moves_itself)
            || order.has("route") && !clauses[earlier.clone()].iter().all(moves_itself)
            || order.has("barred") && clauses[later.clone()].iter().any(Clause::is_work)
            || !are_work(&earlier)
            || !order.has("barred") && !are_work(&later);
        if is_wrong {
            return Err("only work can be put in order".into());
        }
        let waits = self.has_trigger(&earlier, &later)
            || order.has("when") && self.is_awaited(&earlier, &later)
            || order.has("before") && self.has_event(&earlier, &later);
        self.mission.clauses[later].iter_mut().for_each(|clause| clause.after.extend(earlier.clone()));
        if waits {
            self.doubt(&order.span, "what it waits for would be brought about too", true);
        }
        Ok(())
    }

    /// "When it is open, close it" and "when its charge is below 20" wait for something, and do not ask for it.
    fn has_trigger(&self, earlier: &Range<usize>, later: &Range<usize>) -> bool {
        let clauses = &self.mission.clauses;
        let work = Vec::from_iter(clauses[later.clone()].iter().flat_map(Clause::conditions));
        let asked = self.work_before(earlier.start.min(later.start));
        let is_trigger = |state: &Condition| {
            let is_asked = asked.iter().flat_map(|it| &it.goals).any(|goal| goal.condition == *state);
            let moved = self.world.moved(state);
            let changes = |goal: &&Condition| {
                *goal != state && overlap(goal, state) || moved.is_some() && self.world.moved(goal) == moved
            };
            matches!(state, Condition::Compare(Comparison::Less | Comparison::LessEqual, ..))
                || work.contains(&&contrary(state.clone()))
                || !is_asked && work.iter().any(changes)
        };
        clauses[earlier.clone()]
            .iter()
            .filter(|it| it.has("state"))
            .flat_map(Clause::conditions)
            .any(is_trigger)
    }

    /// "When the gate is open, move the tote" waits for something that is no listed job or part of the work, nor asked for.
    fn is_awaited(&self, earlier: &Range<usize>, later: &Range<usize>) -> bool {
        let clauses = &self.mission.clauses;
        let asked = self.work_before(earlier.start.min(later.start));
        let is_new = |state: &Condition| {
            !self.world.holds(state)
                && !(self.world.vocabulary.has_jobs() && self.world.vocabulary.is_listed(state))
                && asked.iter().flat_map(|it| &it.goals).all(|it| it.condition != *state)
        };
        let is_event = |event: &Clause| {
            let has_subject =
                event.has("state") || event.effects.act.as_ref().is_some_and(|it| it.has("agent"));
            let is_apart = |work: &Clause| work.objects().is_disjoint(&event.objects());
            has_subject && clauses[later.clone()].iter().all(is_apart) && event.conditions().any(is_new)
        };
        clauses[earlier.clone()].iter().any(is_event)
    }

    /// "Move the tote before the gate is closed" and "recharge before it is below 20" say by when, and ask for no more.
    fn has_event(&self, earlier: &Range<usize>, later: &Range<usize>) -> bool {
        let work = &self.mission.clauses[earlier.clone()];
        let is_event = |state: &Clause| {
            let is_apart = |it: &Clause| !it.has("state") && it.objects().is_disjoint(&state.objects());
            // Where a robot goes is up to the team.
            let is_trip =
                |it: &Condition| self.world.moved(it).is_some_and(|object| self.world.is_robot(object));
            work.iter().all(is_apart) && !state.conditions().all(is_trip)
                || state.conditions().any(|it| matches!(it, Condition::Compare(..)))
        };
        self.mission.clauses[later.clone()].iter().filter(|it| it.has("state")).any(is_event)
    }

    fn condition(&mut self, node: &Rc<Node>) -> Result<(), Unread> {
        let mut truth = None;
        let mut branches = Vec::new();
        let echoes = node.has("echo") && !node.has("statement");
        if echoes && self.mission.is_test_negated
            || node.has("echo") && node.all("statement").any(|it| it.is_negated())
        {
            return Err("after a negation it is not clear which case is meant".into());
        }
        if node.has("again") {
            truth = Some(self.mission.test.ok_or(Unread::Context)?);
            self.mission.question = None;
        }
        let start = self.mission.clauses.len();
        let mut before = None;
        for part in &node.children {
            if part.label == "statement" && truth.is_none() {
                let worked_on =
                    self.mission.scope.referents.first().filter(|_| !branches.is_empty()).cloned();
                truth = Some(self.test(node, start)?);
                if truth == Some(false) && worked_on.is_some_and(|it| self.may_be_about_each(part, &it)) {
                    self.doubt(&part.span, "it may apply to each object: say \"those that are …\"", false);
                }
            } else if ["yes", "no"].contains(&part.label) {
                let referents = self.mission.scope.referents.clone();
                before = Some((part.label == "yes", self.mission.clone()));
                let outer = self.other_branch.clone();
                if !branches.is_empty() {
                    self.other_branch = start..self.mission.clauses.len();
                }
                branches.push((part.label == "yes", self.block(part, "branch")));
                self.other_branch = outer;
                self.mission
                    .scope
                    .referents
                    .splice(0..0, referents.into_iter().take(1).filter(|_| truth.is_some()));
            }
            // A branch that is not taken changes nothing that was said before it.
            if let Some((_, before)) =
                before.take_if(|_| truth.is_some()).filter(|(is_yes, _)| Some(*is_yes) != truth)
            {
                self.mission.crew = before.crew;
                self.mission.crews = before.crews;
                self.mission.deadline = before.deadline;
                self.mission.earliest = before.earliest;
                self.mission.clauses.splice(..before.clauses.len(), before.clauses);
            }
        }
        for (_, range) in branches.into_iter().filter(|(is_yes, _)| Some(*is_yes) != truth) {
            self.mission.clauses[range].iter_mut().for_each(|clause| clause.is_void = true);
            self.mission.skipped.get_or_insert_with(|| self.sentence.text(&node.span).to_owned());
        }
        self.mission.test = truth;
        Ok(())
    }

    /// Whether a statement that was just tested may be meant for each of a group: "seal the kegs if they are full".
    fn may_be_about_each(&self, statement: &Node, group: &Group) -> bool {
        let scope = &self.mission.scope;
        let mut tested = scope.referents.iter().take(scope.recent).flat_map(|it| &it.objects);
        let is_named = statement.contains("label") || statement.contains("name");
        group.objects.len() > 1 && !is_named && tested.any(|it| group.objects.contains(it))
    }

    /// Decides the statements of a node that follows `earlier` clauses. What they speak of can be referred to.
    pub fn test(&mut self, node: &Node, earlier: usize) -> Result<bool, Unread> {
        self.mission.scope.earlier = self.work_before(earlier);
        self.mission.is_test_negated = node.all("statement").any(|it| it.is_negated());
        let (is_so, mut referents) = self.world.is_true(node, &self.mission.scope)?;
        for why in referents.iter_mut().filter_map(|group| group.doubt.take()) {
            self.doubt(&node.span, &why, false);
        }
        if self.mission.clauses[..earlier].iter().any(Clause::is_work) {
            self.mission.tested.extend(referents.iter().flat_map(|group| group.objects.iter().cloned()));
        }
        let scope = &mut self.mission.scope;
        // "Unless it is sealed, do it now"
        let asks_for_it = |it: &&Rc<Node>| scope.previous.is_none() || it.is_negated();
        if let Some(statement) =
            node.children.first().filter(|it| it.label == "statement").filter(asks_for_it)
        {
            let act = self.world.act(statement, scope).ok();
            scope.previous = act.map(|act| Rc::new(Act { is_negated: false, marks: vec!["tested"], ..act }));
        }
        let definite = |group: Group| Group { count: Count::All, ..group };
        scope.recent = referents.len();
        scope.referents.splice(0..0, referents.into_iter().map(definite));
        Ok(is_so)
    }

    /// Reads a numbered goal, which states its whole order itself: "goal 2, after goal 1: …".
    fn step(&mut self, node: &Node) -> Result<(), Unread> {
        let index = self.mission.clauses.len();
        self.links.push("numbered");
        self.clause(node.get("clause").ok_or(Unread::Context)?)?;
        let earlier =
            Vec::from_iter(node.all("after").flat_map(|after| after.numbers()).map(|it| it as usize));
        if node.numbers().next() != Some((index + 1) as f64)
            || earlier.iter().any(|it| !(1..=index).contains(it))
        {
            return Err("goals are numbered from 1, and wait for earlier ones".into());
        }
        let clause = &mut self.mission.clauses[index];
        clause.after = earlier.into_iter().map(|number| number - 1).collect();
        clause.marks.extend(["exact"].into_iter().chain(node.has("passing").then_some("passing")));
        Ok(())
    }

    /// A deadline or a "with r1" at the end applies to every clause without one, but in "A, and B" only to B.
    fn spread(&mut self) {
        let own = Vec::from_iter(self.mission.clauses[self.start..].iter_mut().filter(|it| it.is_work()));
        let mut own = own.into_iter();
        let Some(last) = own.next_back() else { return };
        let earlier = Vec::from_iter(own);
        if last.has("apart") && earlier.len() == 1
            || last.has("fragment") && !last.has("and")
            || last.has("meanwhile")
        {
            return;
        }
        let robots = last.effects.goals.first().filter(|_| last.has("by")).map(|goal| goal.robots.clone());
        for clause in earlier {
            // A clause with a time of its own gets no other.
            let is_untimed = clause.deadline.is_none() && clause.earliest.is_none();
            if is_untimed && !last.has("postponed") && clause.after.is_empty() && last.after.is_empty() {
                clause.earliest = last.earliest;
            }
            if is_untimed && !clause.has("anytime") && self.due.is_none() {
                clause.deadline = last.deadline;
            }
            robots.iter().for_each(|robots| clause.assign(robots));
        }
    }

    /// Asks about a sentence that may be a question or a report, and no command.
    fn check_mood(&mut self) {
        let own = Vec::from_iter(self.mission.clauses[self.start..].iter().filter(|it| it.is_work()));
        let whole = 0..self.sentence.tokens.len();
        let is_urged =
            ["please", "polite", "then", "first", "branch"].iter().any(|mark| self.seen.contains(mark))
                || own.iter().any(|clause| {
                    clause.deadline.is_some()
                        || clause.earliest.is_some()
                        || !clause.may_report() && !clause.has("terse") && !clause.has("fragment")
                });
        let may_report = own.iter().any(|clause| clause.may_report());
        if self.sentence.is_question
            && !self.seen.contains("polite")
            && !self.seen.contains("begged")
            && !own.is_empty()
        {
            self.doubt(&whole, "it is a question", true);
        } else if may_report && (!is_urged || self.seen.contains("noted")) {
            self.doubt(&whole, "it may be a statement, and no command", true);
        }
    }
}
