//! Resolves a clause to an act, with what its context adds: robots, pronouns, and the words that it leaves out.

use std::rc::Rc;

use lamma_pddl::Name;

use super::acts::{Act, Argument};
use super::group::{Count, Group, only};
use super::scope::Scope;
use super::tree::Node;
use super::world::{Unread, World};

const ROLES: [&str; 9] = ["arg", "to", "in", "from", "with", "of", "via", "near", "between"];

impl World<'_> {
    pub(crate) fn act(&self, clause: &Node, scope: &Scope) -> Result<Act, Unread> {
        let mut act = Act {
            is_negated: clause.is_negated(),
            words: clause.words().cloned().collect(),
            ..Act::default()
        };
        let mut scope = std::borrow::Cow::Borrowed(scope);
        for child in &clause.children {
            let role = child.label;
            if role == "amount" {
                if act.amount.replace(child.clone()).is_some() {
                    return Err("it has two amounts".into());
                }
                let other = child.all("than").find(|than| !than.children.is_empty());
                let other = other.map(|other| self.group(other, &scope)).transpose()?;
                act.compared_with = other
                    .map(|it| only(it.objects.into_iter()).ok_or("say with which to compare"))
                    .transpose()?;
            } else if ROLES.contains(&role)
                || ["agent", "by", "is", "but"].contains(&role) && !child.children.is_empty()
            {
                let group = self.group(child, &scope)?;
                act.cost += group.cost;
                if child.has("paired") && act.has("not") {
                    act.marks.push("jointly");
                }
                act.is_negated ^= group.has("none");
                if !scope.is_trial && role == "agent" {
                    scope.to_mut().referents.push(group.clone());
                }
                self.add(&mut act, role, group)?;
            } else if child.children.is_empty() && child.word.is_none() {
                // "Must not both be" forbids the pair, and "must both not be" each of them.
                let is_joint = ["apiece", "universal"].contains(&role) && act.has("not");
                act.marks.push(if is_joint { "jointly" } else { role });
            }
        }
        // "Recharge, but not in the yard" restricts the work, and contrasts no place with another.
        if act.has("elsewhere") && !act.arguments.iter().any(|it| ["to", "in"].contains(&it.role)) {
            return Err(Unread::Unlikely);
        }
        act.arguments.sort_by_key(|argument| argument.role != "arg");
        self.narrow(&mut act, clause, &scope)?;
        let groups = act.arguments.iter().map(|argument| &argument.group).chain(&act.agent);
        act.doubts.extend(groups.filter_map(|group| group.doubt.clone()));
        // One does not put a thing on itself.
        let named =
            act.arguments.iter().filter(|it| !it.group.is_described).flat_map(|it| it.group.objects.clone());
        let named = Vec::from_iter(named.take(16));
        for argument in act.arguments.iter_mut().filter(|it| it.group.count == Count::First) {
            argument.group.without(&named);
            if argument.group.objects.is_empty() {
                return Err(Unread::Context);
            }
        }
        Ok(act)
    }

    fn add(&self, act: &mut Act, role: &'static str, group: Group) -> Result<(), Unread> {
        match role {
            // "Have ada erect it with bo"
            "agent" | "by"
                if self.vocabulary.has_jobs()
                    && !group.is_described
                    && act.agent.as_ref().is_some_and(|it| !it.is_described && !it.has("only")) =>
            {
                let partners = self.crew(group)?.objects;
                act.agent.iter_mut().for_each(|agent| agent.objects.extend(partners.iter().cloned()));
            }
            "agent" | "by" if act.agent.is_some() => return Err("it names robots twice".into()),
            "agent" | "by" => {
                act.agent = Some(self.crew(group)?);
                act.marks.push(role);
            }
            // "Keg 1, not keg 2" asks nothing of keg 2.
            "but"
                if group.is_described
                    || act
                        .arguments
                        .iter()
                        .any(|it| group.objects.iter().any(|not| it.group.objects.contains(not))) =>
            {
                return Err(Unread::Unlikely);
            }
            "but" => {}
            _ => act.arguments.push(Argument { role, group }),
        }
        Ok(())
    }

    /// A group as robots.
    pub(crate) fn crew(&self, mut group: Group) -> Result<Group, Unread> {
        if group.has("bare")
            || group.has("thing")
            || !group.is_described && !group.objects.iter().all(|it| self.is_robot(it))
        {
            return Err("only a robot can act".into());
        }
        group.objects.retain(|object| self.is_robot(object));
        if group.count == Count::First {
            group.objects.truncate(1);
            group.count = Count::All;
        }
        // In a rule, a robot may fit the description later.
        let may_fit = group.extension.range().iter().any(|it| self.is_robot(it));
        if group.objects.is_empty() && !may_fit { Err("no robot fits that".into()) } else { Ok(group) }
    }

    /// Applies the exceptions and conditions that stand apart from their plural.
    fn narrow(&self, act: &mut Act, clause: &Node, scope: &Scope) -> Result<(), Unread> {
        let leading = scope.exception.iter().filter(|_| !scope.is_test).flat_map(|it| it.all("except"));
        for part in clause.all("except").chain(leading).chain(clause.all("filter")) {
            let groups = act.arguments.iter_mut().map(|argument| &mut argument.group).chain(&mut act.agent);
            let is_plural = |group: &&mut Group| {
                group.objects.len() > 1 && !matches!(group.count, Count::One | Count::First)
            };
            let group =
                groups.into_iter().find(is_plural).ok_or("it is not clear what the exception is from")?;
            if part.label == "filter" {
                group.is_described = true;
                self.restrict(group, part, scope)?;
            } else {
                self.except(group, part, scope)?;
            }
        }
        Ok(())
    }

    /// The previous act with what a fragment says in the place of its like: "fill vat 1 to 40 and vat 2 to 20".
    pub(crate) fn completed(&self, fragment: Act, scope: &Scope) -> Result<Act, Unread> {
        let previous = scope.previous.as_ref().ok_or(Unread::Context)?;
        if previous.is_negated && !["affirm", "again"].iter().any(|mark| fragment.has(mark))
            || previous.has("mention")
            || previous.has("selected")
            || previous.has("tested") && !fragment.has("again")
        {
            return Err(Unread::Context);
        }
        if !fragment.words.is_empty() && fragment.arguments.is_empty() && fragment.amount.is_none() {
            return Err(Unread::Unlikely);
        }
        let mut act = Act { cost: fragment.cost, doubts: fragment.doubts.clone(), ..Act::clone(previous) };
        act.marks.retain(|mark| ["state", "terse", "keep", "agent", "please"].contains(mark));
        act.marks.extend(&fragment.marks);
        act.is_negated = fragment.is_negated;
        // "Ada seals keg 1; Bo, keg 2"
        let addressed = scope.agent.clone().filter(|_| previous.has("agent"));
        let earlier = act.agent.filter(|_| previous.has("agent") || scope.is_correction);
        act.agent = fragment.agent.clone().or(addressed).or(earlier);
        let mut replaced = Vec::new();
        for new in &fragment.arguments {
            let (at, group) = self.counterpart(new, &previous.arguments, &replaced).ok_or(Unread::Context)?;
            act.arguments[at].group = group;
            replaced.push(at);
        }
        let keeps_theme =
            previous.arguments.first().is_some_and(|it| it.role == "arg") && !replaced.contains(&0);
        let changes = !replaced.is_empty() || fragment.amount.is_some();
        let is_unclear = scope.is_correction && fragment.arguments.iter().any(|it| it.group.has("bare"));
        if keeps_theme && changes && !scope.is_sequel && fragment.words.is_empty() || is_unclear {
            return Err("it is not clear what is to be done with that".into());
        }
        if fragment.amount.is_some() && previous.amount.is_none() {
            return Err(Unread::Context);
        }
        if let Some(amount) = &fragment.amount {
            // "To 60, sorry, 50" keeps the comparison.
            let is_bare = amount.children.iter().all(|it| it.word.is_some());
            let kept =
                previous.amount.iter().flat_map(|it| &it.children).filter(|it| is_bare && it.word.is_none());
            let children = kept.chain(&amount.children).cloned().collect();
            act.amount = Some(Rc::new(Node::branch("amount", 0..0, children)));
            act.compared_with = fragment.compared_with;
        } else if !fragment.words.is_empty() {
            let only_particles = fragment.words.iter().all(|word| word.is_a("particle"));
            act.words.retain(|word| if only_particles { !word.is_a("particle") } else { word.is_a("light") });
            act.amount = None;
            act.arguments.truncate(fragment.arguments.len().max(1));
        }
        act.words.extend(fragment.words);
        Ok(act)
    }

    /// The earlier argument whose place a new one takes, and the objects of the new one that can.
    fn counterpart(&self, new: &Argument, old: &[Argument], taken: &[usize]) -> Option<(usize, Group)> {
        let types = |object: &Name| self.vocabulary.objects.types.get(object);
        let likeness = |one: &Name, other: &Name| {
            let shared =
                types(one).zip(types(other)).map_or(0, |(one, other)| one.intersection(other).count());
            let is_alike =
                self.is_place(one) == self.is_place(other) && self.is_robot(one) == self.is_robot(other);
            if is_alike { shared } else { 0 }
        };
        let candidate = |(at, old): (usize, &Argument)| {
            let sample = old.group.objects.first()?;
            let best =
                new.group.objects.iter().map(|object| likeness(object, sample)).max().filter(|it| *it > 0)?;
            let mut group = new.group.clone();
            group.objects.retain(|object| {
                !group.is_described || group.count == Count::First || likeness(object, sample) == best
            });
            let is_open = !taken.contains(&at) && (new.role == old.role || new.role == "arg");
            is_open.then_some(((best.min(2), std::cmp::Reverse(at)), group))
        };
        let ((_, at), group) = old.iter().enumerate().filter_map(candidate).max_by_key(|(rank, _)| *rank)?;
        Some((at.0, group))
    }
}
