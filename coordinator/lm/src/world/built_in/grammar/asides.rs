//! Handles the parts of a sentence that are *about* the work: who does it, by when, what is left out, and
//! why. The `Walk` over a parsed sentence (`discourse.rs`) reads clauses, their order and conditions itself,
//! and passes such parts here by their labels in `english.txt`.
//!
//! A *gap* is text that cannot be acted on. A *doubt* makes the user confirm the reading. A reading's *cost*
//! ranks it against other parses: the cheapest wins.

use std::collections::BTreeSet;
use std::ops::Range;
use std::rc::Rc;

use lamma_pddl::Name;

use super::acts::{Act, Argument};
use super::discourse::Walk;
use super::group::{Count, Group};
use super::mission::{Clause, Remark};
use super::part::Content;
use super::scope::{Effects, Goal};
use super::tree::Node;
use super::world::Unread;
use crate::Note;
use crate::reading::assumption::Assumption;
use crate::world::effects::{is_feasible, literals, mentions};
use crate::world::words::Word;

const TIMED_PROHIBITION: &str = "the time may be a deadline for the work, or the end of the prohibition";

impl Walk<'_> {
    pub fn aside(&mut self, part: &Rc<Node>) -> Result<(), Unread> {
        let text = self.sentence.text(&part.span).to_owned();
        match part.label {
            "addressed" | "crew" => self.crew(part)?,
            "idle" => self.idle(part)?,
            "report" => self.mission.facts.push(text),
            "hazard" => self.hazard(part)?,
            "exception" => self.exception(part)?,
            "remark" => self.remark(part),
            "limit" => {
                let time = self.deadline(part)?;
                let own = &mut self.mission.clauses[self.start..];
                own.iter_mut().for_each(|clause| clause.deadline = clause.deadline.or(Some(time)));
                if !own.iter().any(Clause::is_work) {
                    self.mission.deadline = self.mission.deadline.or(Some(time));
                }
                self.links.push("please");
            }
            "event" => self.mission.event = Some((text, self.world.time(part)?)),
            "topic" => {
                let group = self.world.group(part, &self.mission.scope)?;
                let referent = Group { kind: group.objects.clone().into(), ..group };
                self.mission.topics.push((text, referent.objects.clone()));
                self.mission.scope.referents.insert(0, referent);
            }
            "question" | "check" => {
                self.mission.test = Some(self.test(part, self.mission.clauses.len())?);
                self.mission.question = Some(text);
            }
            "fact" if self.test(part, 0)? => self.mission.facts.push(text),
            "fact" => self.withhold(&text, "it is a statement, and not true now"),
            "item" if part.numbers().next() == Some((self.mission.items + 1) as f64) => {
                self.mission.items += 1;
                self.links.push("then");
            }
            "someday" => {
                let follows_work = self.mission.clauses.iter().any(Clause::is_work);
                self.begin = self.earliest(part, follows_work);
            }
            "postponed" => self.postpone(part.get("someday").ok_or(Unread::Context)?),
            "cancel" => self.withhold(&text, "it withdraws work"),
            // Repetitions and stays are left to `extent::extend`, which compares them with the finished
            // mission.
            "whole" | "stay" => {}
            _ => return Err(Unread::Context),
        }
        Ok(())
    }

    /// A prohibition has no time and no place in the order, so such words behind it are meant for the work, or else
    /// cannot be kept. `time` is the deadline in its own words.
    pub fn behind_prohibition(
        &mut self,
        reading: &Node,
        span: &Range<usize>,
        clause: &Clause,
        time: Option<f64>,
    ) {
        // "Seal keg 2 without entering the hall …"
        let work = self.mission.clauses[self.start..].iter_mut().rfind(|it| it.is_work());
        let is_attached = work.is_some() && clause.has("beside");
        // "Before step 3" and "in the first 3 steps" may say when the prohibition ends.
        let words = reading.get("limit").map_or(&[][..], |limit| &self.sentence.tokens[limit.span.clone()]);
        let may_end_it =
            words.iter().take_while(|word| word.value().is_none()).any(|word| word.is_a("loaded"));
        if let Some(time) = time {
            let deadline = work.map_or(&mut self.mission.deadline, |work| &mut work.deadline);
            *deadline = Some(deadline.map_or(time, |known| known.min(time)));
            if is_attached && !may_end_it {
                let text = &clause.text;
                self.mission.notes.push(
                    Assumption::Guessed.note(format!("the time in \"{text}\" is a deadline for the task")),
                );
            } else {
                self.doubt(span, TIMED_PROHIBITION, false);
            }
        }
        if ["first", "last", "earlier", "then", "sequence"].iter().any(|mark| reading.has(mark)) {
            self.doubt(
                span,
                "the ordering may apply to the task rather than the prohibition: if so, state \
                it before the prohibition",
                false,
            );
        }
        if is_attached && reading.has("by") {
            self.doubt(span, "if these robots should do the task, name them before the prohibition", false);
        }
    }

    /// Asks about a leading deadline that only prohibitions follow: "within 9 steps, do not enter the hall".
    pub fn check_due(&mut self) {
        let own = &self.mission.clauses[self.start..];
        let is_lost = own.iter().any(Clause::is_prohibition) && !own.iter().any(Clause::is_work);
        if self.due.is_some() && is_lost && !self.world.vocabulary.is_household() {
            self.mission.deadline = self.mission.deadline.or(self.due);
            self.doubt(&(0..self.sentence.tokens.len()), TIMED_PROHIBITION, false);
        }
    }

    /// Records that `text` is no command. Unlike a part that cannot be read, this adds no cost, so that no
    /// parse which acts on the text is preferred.
    fn withhold(&mut self, text: &str, why: &str) {
        self.mission.is_no_command = true;
        self.mission.gaps.push(format!("\"{text}\": {why}"));
    }

    fn robots_of(&self, part: &Node) -> Result<Group, Unread> {
        let agent = part.get("agent").ok_or(Unread::Context)?;
        let mut group = self.world.group(agent, &self.mission.scope)?;
        if let Some(exception) = part.get("except") {
            self.world.except(&mut group, exception, &self.mission.scope)?;
        }
        if let Some(doubt) = group.doubt.take() {
            return Err(doubt.into());
        }
        if self.world.rule.is_some() && !group.extension.is_listed() {
            return Err("say what these robots must not do".into());
        }
        self.world.crew(group).and_then(|it| if it.has("none") { Err(Unread::Context) } else { Ok(it) })
    }

    fn restrict(&mut self, part: &Node, effects: Effects) {
        self.mission.scope.referents.splice(0..0, effects.referents.clone());
        self.mission.clauses.push(Clause::new(self.sentence.text(&part.span), effects));
    }

    /// Handles words that say which robots do the work: "R1,", "use only r2", "(ada)".
    fn crew(&mut self, part: &Node) -> Result<(), Unread> {
        let crew = self.robots_of(part)?;
        let is_only = crew.has("only") || part.has("only");
        let others = self.world.robots().into_iter().filter(|robot| is_only && !crew.objects.contains(robot));
        let idle = others.chain(crew.excepted.iter().cloned()).collect();
        let is_anyone = crew.is_described && crew.objects.len() == self.world.vocabulary.robots.len();
        let has_work = self.mission.clauses[self.start..].iter().any(Clause::is_work);
        let from = if has_work { self.start } else { 0 };
        if part.label == "addressed" {
            self.mission.scope.agent = Some(crew.clone());
        } else if part.has("name_only") && !is_only && crew.excepted.is_empty() && !has_work {
            return Err("say what the robots are to do".into());
        } else if crew.has("different") {
            self.distribute(from, &crew)?;
        } else if !is_anyone {
            let open = Vec::from_iter(self.mission.clauses[from..].iter_mut().filter(|it| it.is_work()));
            let is_new = open.iter().any(|it| it.effects.goals.iter().any(|goal| goal.robots.is_empty()));
            if !open.is_empty() && !is_new || self.links.contains(&"correct") {
                return Err("it is not clear what the robots are to do".into());
            }
            self.mission.crew = open.is_empty().then(|| crew.objects.clone());
            open.into_iter().for_each(|clause| clause.assign(&crew.objects));
        }
        if part.label != "addressed" && !is_only {
            let has_work = self.mission.clauses[from..].iter().any(Clause::is_work);
            self.enlist(&crew, &[], from..if has_work { self.mission.clauses.len() } else { usize::MAX });
        }
        self.restrict(part, Effects { idle, referents: vec![crew], ..Effects::default() });
        Ok(())
    }

    fn idle(&mut self, part: &Node) -> Result<(), Unread> {
        let crew = self.robots_of(part)?;
        if crew.count == Count::One && crew.objects.len() > 1 {
            return Err("say which robot".into());
        }
        self.restrict(
            part,
            Effects { idle: crew.objects.clone(), referents: vec![crew], ..Effects::default() },
        );
        Ok(())
    }

    /// A blocked place is not entered, and what is out of order is not used.
    fn hazard(&mut self, part: &Node) -> Result<(), Unread> {
        let mut act = Act { is_negated: true, ..self.world.act(part, &self.mission.scope)? };
        match act.take("in") {
            Some(group) if group.objects.iter().all(|it| self.world.is_place(it)) => {
                act.words = vec![Word::new("enter", 0..0)];
                act.arguments.push(Argument { role: "to", group });
            }
            Some(_) => return Err("that is no place".into()),
            None => act.marks.push("use"),
        }
        let mut effects = self.world.prohibition(act, &self.mission.scope)?;
        effects.notes.push(Note::remark(format!(
            "\"{}\" is interpreted as a prohibition",
            self.sentence.text(&part.span)
        )));
        self.restrict(part, effects);
        Ok(())
    }

    /// Takes an object out of the goals of earlier plurals: "skip keg 4".
    fn exception(&mut self, part: &Node) -> Result<(), Unread> {
        let earlier = self
            .mission
            .clauses
            .iter()
            .rfind(|clause| clause.effects.goals.len() > 1)
            .ok_or(Unread::Context)?;
        let mut group =
            earlier.effects.referents.iter().find(|it| it.objects.len() > 1).ok_or(Unread::Context)?.clone();
        self.world.except(&mut group, part.get("except").ok_or(Unread::Context)?, &self.mission.scope)?;
        let is_excepted = |goal: &Goal| group.excepted.iter().any(|it| mentions(&goal.condition, it));
        let plurals = self.mission.clauses.iter_mut().rev().filter(|clause| clause.effects.goals.len() > 1);
        let mut is_named_before = false;
        for (back, clause) in plurals.enumerate() {
            let goals = &mut Rc::make_mut(&mut clause.effects).goals;
            goals.retain(|goal| !is_excepted(goal) || back > 0 && !goal.is_described);
            is_named_before |= goals.iter().any(is_excepted);
        }
        self.record(&part.span, Content::Exception(group.excepted));
        if is_named_before {
            self.doubt(&part.span, "an earlier clause asks for it by name", false);
        }
        Ok(())
    }

    /// A remark asks for nothing. It is passed over only if it cannot bear on the work.
    fn remark(&mut self, part: &Node) {
        let sentence = self.sentence;
        let is_reason = sentence.tokens[part.span.start].is("because since as cos");
        let span = part.span.start + usize::from(is_reason)..part.span.end;
        let tokens = &sentence.tokens[span.clone()];
        let has = |classes: &[&str]| tokens.iter().any(|word| classes.iter().any(|class| word.is_a(class)));
        let mut objects = BTreeSet::new();
        let (mut has_terms, mut has_orders) = (false, false);
        let mut at = span.start;
        while at < span.end {
            let named = sentence.named(at);
            has_terms |= named.is_none()
                && (sentence.is_term(at) && !sentence.tokens[at].is_a("harmless")
                    || sentence.tokens[at].value().is_some());
            let word = &sentence.tokens[at];
            has_orders |= named.is_none()
                && (word.value().is_some() && !word.is_one() || self.world.is_listed_work(word));
            objects.extend(named.iter().flat_map(|it| it.objects.iter().cloned()));
            at = named.map_or(at + 1, |it| it.span.end);
        }
        let is_reason = is_reason || sentence.tokens[span.end..].iter().take(2).any(|next| next.text == "so");
        let clauses = &self.mission.clauses;
        let explains_ban = clauses.last().is_some_and(|last| !last.is_work() && last.restricts());
        let is_harmless = has(&["harmless"]) && !has(&["loaded"]);
        let is_placed = is_reason
            || self.mission.clauses.is_empty()
                && tokens.last().is_some_and(|it| it.is_a("arrival"))
                && !has(&["loaded"])
            || explains_ban
            || is_harmless;
        // In a world with jobs, these words do not bear on the work: "last year", "there is a queue already", "it needs air, so …".
        let is_idle = |at: usize, word: &Word| {
            let is_past =
                word.is("last") && tokens.get(at + 1).is_some_and(|it| it.is("year month week night time"));
            let is_news = word.is("already") && tokens[0].is("there") && objects.is_empty();
            self.world.vocabulary.has_jobs() && (is_past || is_news || is_reason && word.is_form_of("need"))
        };
        let bears =
            |class: &str| tokens.iter().enumerate().any(|(at, word)| word.is_a(class) && !is_idle(at, word));
        let is_withheld = bears("withheld") || has(&["someday"]);
        let warns = has(&["hazard", "blocked"]) || has(&["unusable"]) && !is_harmless || has_terms;
        let text = sentence.text(&part.span).to_owned();
        // Where the work is listed, few words can bear on it. Damage is a motive, but a spill may close a place.
        let is_about_things = !objects.is_empty() && !objects.iter().any(|it| self.world.is_place(it));
        let lacks_supplies =
            matches!(tokens, [.., out, of, last] if out.is("out") && of.is("of") && last.is_plural());
        let is_motive = self.world.vocabulary.has_jobs()
            && !bears("binding")
            && !has_orders
            && (is_about_things || !has(&["hazard", "blocked"]) && (!has(&["unusable"]) || lacks_supplies))
            && !objects.iter().any(|it| self.world.is_robot(it));
        if is_withheld || objects.is_empty() && !is_motive && (!is_placed || warns && !explains_ban) {
            self.doubt(&part.span, "this may affect what should be done", is_withheld);
        } else {
            self.mission
                .scope
                .referents
                .splice(0..0, (objects.len() == 1).then(|| Group::of(objects.iter().cloned().collect())));
            self.mission.remarks.push(Remark {
                text,
                objects,
                is_harmless: is_harmless && !warns,
                is_motive,
            });
        }
    }

    /// Gives each goal from a clause on a robot of its own that may be able to reach it.
    pub fn distribute(&mut self, from: usize, crew: &Group) -> Result<(), Unread> {
        let world = self.world;
        let clauses = self.mission.clauses[from..].iter_mut();
        let goals = clauses.flat_map(|clause| &mut Rc::make_mut(&mut clause.effects).goals);
        let mut options = Vec::new();
        for goal in goals {
            let is_able = |robot: &&Name| {
                (goal.robots.is_empty() || goal.robots.contains(robot))
                    && literals(&goal.condition)
                        .into_iter()
                        .all(|it| is_feasible(world.vocabulary, world.facts, it, Some(robot)))
            };
            options.push((Vec::from_iter(crew.objects.iter().filter(is_able)), goal));
        }
        options.sort_by_key(|(able, _)| able.len());
        let mut taken = BTreeSet::new();
        for (able, goal) in options {
            goal.robots = vec![
                able.into_iter()
                    .find(|robot| taken.insert(*robot))
                    .ok_or("there are too few robots for that")?
                    .clone(),
            ];
        }
        if taken.len() > 1 { Ok(()) } else { Err("it is not clear which robot is to do what".into()) }
    }
}
