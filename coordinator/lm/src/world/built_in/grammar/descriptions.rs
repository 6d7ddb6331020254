//! Descriptions and conditions, which are decided once, on the present state.

use std::collections::BTreeSet;
use std::rc::Rc;

use lamma_pddl::Name;
use lamma_pddl::ast::Condition;

use super::acts::{Act, Argument};
use super::group::{Count, Group};
use super::links::Linker;
use super::outdated::OUTDATED;
use super::scope::Scope;
use super::tree::{Cost, Node};
use super::world::{Unread, World};
use crate::world::effects::literals;

impl World<'_> {
    /// The candidates of which a description is true, and the cost of its reading.
    pub(crate) fn satisfying(
        &self,
        test: &Rc<Node>,
        candidates: &[Name],
        scope: &Scope,
    ) -> Result<(Vec<Name>, Cost), Unread> {
        let scope = Scope { is_test: true, within: None, ..scope.clone() };
        let conjuncts = test.conjuncts();
        let mut counts = vec![0; candidates.len()];
        let mut cost = 0;
        for conjunct in &conjuncts {
            let act = self.act(conjunct, &scope)?;
            let (truths, own) = self.truths(&act, candidates)?;
            counts.iter_mut().zip(truths).for_each(|(count, is_so)| *count += usize::from(is_so));
            cost += own + act.cost;
        }
        let needed = if test.has("any") { 1 } else { conjuncts.len() };
        let kept = candidates.iter().zip(counts).filter(|(_, count)| *count >= needed);
        Ok((kept.map(|(object, _)| object.clone()).collect(), cost))
    }

    /// For each subject, whether the act is true of it. It is false of those that it cannot be about.
    fn truths(&self, act: &Act, subjects: &[Name]) -> Result<(Vec<bool>, Cost), Unread> {
        let others = |argument: &Argument| match argument.group.count {
            Count::First => argument.group.objects[..1].to_vec(),
            _ => argument.group.objects.clone(),
        };
        let is_denied = act.is_negated ^ act.has("lacking");
        if let Some(argument) = act.relation() {
            let others = others(argument);
            let others = BTreeSet::from_iter(&others);
            let truths = self.relation(argument.role, subjects, &others)?;
            return Ok((truths.into_iter().map(|is_so| is_so != is_denied).collect(), 0));
        }
        let whole = act.with_subject();
        let linker = Linker::new(self, &whole, true);
        let partners = match &act.arguments[..] {
            [] => vec![None],
            [argument] => others(argument).into_iter().map(Some).collect(),
            _ => return Err("the description has too many parts".into()),
        };
        let mut cost = None;
        let mut failure = Unread::from("nothing fits the description");
        let mut truths = Vec::new();
        for subject in subjects {
            let mut verdict = None;
            for partner in &partners {
                let objects = Vec::from_iter([subject].into_iter().chain(partner));
                match linker.condition(&objects) {
                    Ok((own, condition)) => {
                        let is_derived = |name: &Name| {
                            self.vocabulary.domain.axioms.iter().any(|it| it.head.name == *name)
                        };
                        if literals(&condition).iter().any(|(atom, _)| is_derived(&atom.predicate)) {
                            return Err("a derived predicate cannot describe objects".into());
                        }
                        cost = Some(cost.unwrap_or(own).min(own));
                        verdict = Some(verdict == Some(true) || self.holds(&condition));
                    }
                    Err(why) => failure = why,
                }
            }
            truths.push(verdict.is_some_and(|is_so| is_so != is_denied));
        }
        Ok((truths, cost.or(subjects.is_empty().then_some(0)).ok_or(failure)?))
    }

    /// "In the yard", "next to bay 2", "with the charger in it", "the lettuce beds".
    fn relation(&self, role: &str, subjects: &[Name], others: &BTreeSet<&Name>) -> Result<Vec<bool>, Unread> {
        let is_in = |subject: &Name| self.containers(subject).iter().any(|it| others.contains(it));
        let linked = BTreeSet::from_iter(others.iter().flat_map(|other| self.related(other)));
        let sorts = |objects: &mut dyn Iterator<Item = &Name>| {
            BTreeSet::from_iter(objects.map(|it| self.names.sort(it)))
        };
        let place = |object: &Name| self.containers(object).first().copied();
        let shared = BTreeSet::from_iter(others.iter().filter(|_| role == "near").filter_map(|it| place(it)));
        let is_beside = |subject: &Name| place(subject).is_some_and(|it| shared.contains(it));
        let wanted = sorts(&mut others.iter().copied());
        let test = |subject: &Name| match role {
            "is" => others.contains(subject),
            "in" | "from" => {
                is_in(subject)
                    || linked.contains(subject)
                        && !self.is_place(subject)
                        && self.containers(subject).is_empty()
            }
            "near" => {
                is_in(subject)
                    || (linked.contains(subject) || is_beside(subject)) && !others.contains(subject)
            }
            _ => linked.contains(subject) || is_in(subject),
        };
        let truths = Vec::from_iter(subjects.iter().map(test));
        let can_be_somewhere = |subject: &Name| {
            self.frames.iter().any(|it| it.is_place() && self.vocabulary.fits(subject, &it.params[0]))
        };
        let is_possible = match role {
            "in" | "from" => {
                subjects.iter().any(can_be_somewhere) || subjects.iter().any(|it| !self.is_place(it))
            }
            "with" | "near" | "of" => subjects
                .iter()
                .any(|it| self.related(it).iter().any(|it| wanted.contains(&self.names.sort(it)))),
            _ => role == "is",
        };
        let is_known =
            role != "to" && role != "arg" && role != "via" && (is_possible || truths.contains(&true));
        if is_known { Ok(truths) } else { Err("nothing in this world relates them so".into()) }
    }

    pub(crate) fn is_place(&self, object: &Name) -> bool {
        self.names.places.contains(object)
    }

    /// Whether the statements of a condition hold, and what they speak of.
    pub(crate) fn is_true(&self, condition: &Node, scope: &Scope) -> Result<(bool, Vec<Group>), Unread> {
        let mut scope = Scope { is_test: true, ..scope.clone() };
        let mut truths = Vec::new();
        let mut referents = Vec::new();
        for statement in condition.all("statement") {
            let parts = statement.conjuncts();
            let mut held = 0;
            for part in &parts {
                let (is_so, groups) = self.statement(part, &scope)?;
                held += usize::from(is_so);
                scope.referents.splice(0..0, groups.clone());
                referents.splice(0..0, groups);
            }
            truths.push(held == parts.len() || statement.has("any") && held > 0);
        }
        let is_so = if condition.has("any") { truths.contains(&true) } else { !truths.contains(&false) };
        Ok((is_so, referents))
    }

    fn statement(&self, statement: &Rc<Node>, scope: &Scope) -> Result<(bool, Vec<Group>), Unread> {
        let mut act = self.act(statement, scope)?;
        let at =
            act.arguments.iter().position(|it| it.role == "arg").or((!act.arguments.is_empty()).then_some(0));
        let mut subject = match at {
            Some(at) => act.arguments.remove(at).group,
            None if act.has("implicit") => scope.referents.first().ok_or(Unread::Context)?.clone(),
            None => {
                let (_, condition) = Linker::new(self, &act, true).condition(&[])?;
                // "The bed is organic" is about one bed, not about any.
                if matches!(condition, Condition::Exists(..) | Condition::Forall(..)) {
                    return Err("say of which object that is meant".into());
                }
                return Ok((self.holds(&condition) != act.is_negated, Vec::new()));
            }
        };
        // What is outdated can still be decided, and its group passes the doubt on.
        if let Some(doubt) = act.doubts.iter().rfind(|it| *it != OUTDATED) {
            return Err(doubt.into());
        }
        if act.has("exists") {
            let needed = if let Count::Some(count) = subject.count { count } else { 1 };
            let is_so =
                subject.objects.len() == needed || subject.objects.len() > needed && !subject.has("exactly");
            return Ok((is_so != act.is_negated, vec![subject]));
        }
        // "No keg is sealed" denies it of each.
        if subject.count == Count::First {
            let first = subject.objects.iter().find(|it| self.truths(&act, std::slice::from_ref(it)).is_ok());
            subject = Group::of(Vec::from_iter(first.cloned()));
        }
        let (truths, _) = self.truths(&act, &subject.objects)?;
        if self.is_outdated(&act, &subject.objects, scope) {
            subject.doubt = Some(OUTDATED.to_owned());
        }
        let held = truths.iter().filter(|is_so| **is_so).count();
        let is_any = matches!(subject.count, Count::Some(_)) || subject.has("every");
        let is_so = match subject.count {
            _ if truths.is_empty() && !is_any => return Err("nothing fits the description".into()),
            Count::One if truths.len() > 1 => {
                return Err(format!("say which of {}", super::group::listed(&subject.objects)).into());
            }
            Count::Some(count) => held == count || held > count && !subject.has("exactly"),
            _ if is_any => held > 0,
            _ => held == truths.len(),
        };
        if is_any {
            subject.objects = subject
                .objects
                .into_iter()
                .zip(truths)
                .filter(|(_, is_so)| *is_so)
                .map(|(it, _)| it)
                .collect();
        }
        let others =
            act.arguments.into_iter().map(|argument| argument.group).filter(|it| it.count != Count::First);
        Ok((is_so, [subject].into_iter().chain(others).collect()))
    }
}
