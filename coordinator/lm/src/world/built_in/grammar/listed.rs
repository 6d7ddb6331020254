//! Completes a clause from the table of jobs: the destination of "deliver the trays", the objects of "mop the lobby" and
//! "paint everything", and the tool that a job takes anyway.

use lamma_pddl::Name;
use lamma_pddl::ast::Condition;

use super::acts::{Act, Argument};
use super::frames::Source;
use super::group::{Count, Group};
use super::links::Linker;
use super::scope::{Effects, Scope};
use super::tree::Cost;
use super::world::{Unread, World};
use crate::world::effects::{effects, literals, mentions};
use crate::world::words::Word;

/// What the table has to supply costs so much, so that a reading wins in which the words say it.
const SUPPLIED: Cost = 3;

impl World<'_> {
    /// The goals of an act that only says which loads are delivered. `None` for any other act.
    pub(super) fn delivered(&self, act: &Act, scope: &Scope) -> Option<Result<Effects, Unread>> {
        let (theme, source) = match &act.arguments[..] {
            [theme] => (theme, None),
            [theme, source] if source.role == "from" => (theme, Some(source.clone())),
            _ => return None,
        };
        let has_job = theme.group.objects.iter().any(|it| self.vocabulary.destination(it).is_some());
        let (verb, rest) = act.words.split_first()?;
        let delivers = self.is_delivering(verb) && rest.iter().all(|it| it.is("off away out over across"));
        // "Back" is where the load came from, which its job does not say.
        if theme.role != "arg" || !has_job || !delivers || act.amount.is_some() || act.has("back") {
            return None;
        }
        let mut theme = theme.clone();
        if let Some(source) = source {
            let is_there = |it: &Name| self.containers(it).iter().any(|it| source.group.objects.contains(it));
            if !theme.group.is_described && !theme.group.objects.iter().all(is_there) {
                return Some(Err("it is somewhere else".into()));
            }
            theme.group.objects.retain(is_there);
        }
        let own = Argument { role: "to", group: Group { marks: vec!["own"], ..Group::default() } };
        let words = vec![Word::new("bring", verb.span.clone())];
        let found = self.reached(&Act { words, arguments: vec![theme, own], ..act.clone() }, scope, false);
        Some(found.map(|found| Effects { cost: found.cost + SUPPLIED, ..found }))
    }

    /// "Deliver the crate at the dock" and "everything at the dock" rather say which jobs are meant than where things go.
    pub(super) fn cost_beside_table(&self, act: &Act) -> Cost {
        let [theme, Argument { role: "in", .. }] = &act.arguments[..] else { return 0 };
        match act.words.first() {
            _ if !self.vocabulary.has_jobs() || act.is_negated => 0,
            Some(verb) if self.is_delivering(verb) && !verb.is_form_of("drop") => 2 * SUPPLIED,
            None if act.has("terse") && theme.group.has("thing") => 3 * SUPPLIED,
            _ => 0,
        }
    }

    /// Whether a verb asks for a delivery, even without a destination.
    pub(super) fn is_delivering(&self, verb: &Word) -> bool {
        let is_own =
            |frame: &super::frames::Frame| frame.keys.first().is_some_and(|key| key.stem == verb.stem);
        let mut frames = self.frames.iter().filter(|frame| frame.source == Source::Phrase && is_own(frame));
        frames.any(|frame| self.vocabulary.load_position(&frame.name).is_some())
            || verb.is_a("deliver") && !self.listed_frames().any(is_own)
    }

    /// Keeps the loads of a description that have a destination, and as many as it asks for.
    pub(super) fn keep_deliverable(&self, loads: &mut Group) {
        if loads.is_described && loads.objects.iter().any(|it| self.vocabulary.destination(it).is_some()) {
            loads.objects.retain(|it| self.vocabulary.destination(it).is_some());
            if loads.count == Count::First {
                loads.objects.truncate(1);
            }
        }
    }

    /// The goals of "mop the lobby": the listed work on what is there.
    pub(super) fn worked_at(&self, act: &Act, scope: &Scope) -> Result<Effects, Unread> {
        let [Argument { role: "arg" | "in", group: places }] = &act.arguments[..] else {
            return Err(Unread::Unlikely);
        };
        let is_definite = places.count == Count::All || places.objects.len() == 1;
        if act.only_moves() || !is_definite || !places.objects.iter().all(|it| self.is_place(it)) {
            return Err(Unread::Unlikely);
        }
        let is_at = |object: &Name, place: &Name| self.containers(object).contains(&place);
        let there = self.objects().filter(|it| places.objects.iter().any(|place| is_at(it, place)));
        let group = Group { marks: vec!["listed"], ..Group::described(there.cloned().collect(), Count::All) };
        let arguments = vec![Argument { role: "arg", group }];
        let found = self.reached(&Act { arguments, ..act.clone() }, scope, false)?;
        let worked_on = found.referents.first().map_or(&[][..], |group| &group.objects);
        let has_work = |place: &Name| worked_on.iter().any(|it| is_at(it, place));
        if !scope.is_trial && !places.is_described && !places.objects.iter().all(has_work) {
            return Err(Unread::Unlikely);
        }
        Ok(Effects { cost: found.cost + SUPPLIED, ..found })
    }

    /// The goals of "polish it with the buffer", if every action that reaches them needs that very tool.
    pub(super) fn with_own_tool(&self, act: &Act, scope: &Scope) -> Result<Effects, Unread> {
        let mut plain = act.clone();
        let tools = plain.take("with").ok_or(Unread::Unlikely)?;
        let [tool] = &tools.objects[..] else { return Err(Unread::Unlikely) };
        let found = self.reached(&plain, scope, false).or_else(|_| self.worked_at(&plain, scope))?;
        for (atom, holds) in found.goals.iter().flat_map(|goal| literals(&goal.condition)) {
            for action in &self.vocabulary.domain.actions {
                let achieves = effects(&action.effect)
                    .iter()
                    .any(|(own, set)| own.predicate == atom.predicate && *set == holds);
                if achieves && !mentions(&action.precondition, tool) {
                    return Err(Unread::Unlikely);
                }
            }
        }
        Ok(found)
    }

    /// Of the objects that a phrase may mean, those for which the work is listed, where the words leave that open.
    pub(super) fn keep_listed(&self, act: &Act, linker: &Linker<'_>, candidates: &mut [Vec<Name>]) {
        let (Some(Argument { group, .. }), Some((objects, others))) =
            (act.arguments.first(), candidates.split_first_mut())
        else {
            return;
        };
        let is_open = group.has("listed") || group.has("thing") || group.count == Count::One;
        if !is_open || !group.is_described || act.is_negated || others.iter().any(|it| it.len() != 1) {
            return;
        }
        let goal = |object: &Name| {
            let tuple = Vec::from_iter(std::iter::once(object).chain(others.iter().flatten()));
            linker.condition(&tuple).map_or(Condition::TRUE, |(_, goal)| goal)
        };
        let goals = Vec::from_iter(objects.iter().map(goal));
        let is_narrowed = group.has("listed")
            || group.has("thing") && goals.iter().any(|it| self.vocabulary.is_unfit(it))
            || group.count == Count::One && goals.iter().any(|it| self.vocabulary.is_listed(it));
        if is_narrowed {
            let mut goals = goals.iter();
            objects.retain(|_| goals.next().is_some_and(|goal| self.vocabulary.is_listed(goal)));
        }
    }
}
