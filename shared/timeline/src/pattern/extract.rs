//! From an example to its pattern: explanation-based generalisation (Kambhampati and Kedar, AIJ 1994). Two steps share a
//! role only where a causal link between them names its object.

use super::links::{Detail, GroundLink, Links};
use super::{Link, Pattern, PatternStep, Repetition, Role, RoleInfo, Segment, Source, Template};
use crate::ground::Grounder;
use crate::ground::condition::Condition;
use crate::ground::partial::Slots;
use crate::ids::{Map, Object, Set};
use crate::plan::timelines::{Step, Timelines};

/// Steps on the timelines that reach a goal.
pub(crate) struct Example<'a> {
    /// In the order of their starts.
    pub steps: &'a [Step],
    pub goal: &'a Condition,
    /// What the goal is about.
    pub objects: &'a [Object],
}

/// Disjoint sets of numbers.
struct Partition(Vec<usize>);

impl Partition {
    fn new(count: usize) -> Self {
        Partition(Vec::from_iter(0..count))
    }

    /// The greatest member of a number's set.
    fn last(&self, mut member: usize) -> usize {
        while self.0[member] != member {
            member = self.0[member];
        }
        member
    }

    fn join(&mut self, first: usize, second: usize) {
        let (first, second) = (self.last(first), self.last(second));
        self.0[first.min(second)] = first.max(second);
    }
}

/// An object as a step of the example uses it, or else the goal.
type Use = (Option<usize>, Object);

struct Roles {
    uses: Set<Use>,
    partition: Partition,
    ids: Map<usize, Role>,
    all: Vec<RoleInfo>,
}

impl Roles {
    fn new(ground: &Grounder, links: &[&GroundLink]) -> Self {
        let mut uses = Set::default();
        let mut pairs = Vec::new();
        for link in links {
            for &object in &ground.fluents[link.need.fluent].args {
                let consumer = uses.insert_full((link.consumer, object)).0;
                pairs.extend(
                    link.suppliers.iter().map(|&at| (uses.insert_full((Some(at), object)).0, consumer)),
                );
            }
        }
        let mut partition = Partition::new(uses.len());
        for (first, second) in pairs {
            partition.join(first, second);
        }
        Roles { uses, partition, ids: Map::default(), all: Vec::new() }
    }

    /// The role of a use. A new one gets this source.
    fn of(&mut self, own: Use, source: Source) -> Role {
        let (index, is_new) = self.uses.insert_full(own);
        if is_new {
            self.partition.0.push(index);
        }
        let role = *self.ids.entry(self.partition.last(index)).or_insert(self.all.len());
        if role == self.all.len() {
            self.all.push(RoleInfo { example: own.1, source });
        }
        role
    }

    fn template(&mut self, ground: &Grounder, link: &GroundLink) -> Template {
        let info = &ground.fluents[link.need.fluent];
        let roles =
            info.args.iter().map(|&object| self.of((link.consumer, object), Source::Example)).collect();
        Template { symbol: info.symbol, roles }
    }
}

impl Example<'_> {
    /// `None` if no step is left.
    pub fn pattern(&self, ground: &Grounder, timelines: &Timelines, detail: Detail) -> Option<Pattern> {
        let links = Links::new(ground, timelines, self.steps, self.goal, self.objects);
        let (is_kept_link, is_kept_step) = links.kept(detail);
        let kept =
            Vec::from_iter(links.all.iter().zip(&is_kept_link).filter(|(_, is)| **is).map(|(link, _)| link));
        let segments = self.segments(ground, &links.all, &kept, &is_kept_step);
        let mut order = Vec::from_iter((0..self.steps.len()).filter(|&at| is_kept_step[at]));
        order.sort_by_key(|&at| (segments.last(at), at));
        let position = |at: usize| order.iter().position(|&other| other == at);

        let mut roles = Roles::new(ground, &kept);
        for (position, &object) in self.objects.iter().enumerate() {
            roles.of((None, object), Source::Job(position));
        }
        let mut steps = Vec::new();
        for &at in &order {
            steps.push(self.step(ground, at, &links.all, &mut roles)?);
            // What a step supplies without having it as a parameter is a constant.
            for link in kept.iter().filter(|link| link.suppliers.contains(&at)) {
                roles.template(ground, link);
            }
        }
        let mut pattern = Pattern { roles: Vec::new(), steps, links: Vec::new(), segments: Vec::new() };
        for (link, &is_kept) in links.all.iter().zip(&is_kept_link) {
            if is_kept || link.consumer.is_some_and(|at| is_kept_step[at] && self.is_guide(ground, link, at))
            {
                pattern.links.push(Link {
                    suppliers: link
                        .suppliers
                        .iter()
                        .filter(|_| is_kept)
                        .filter_map(|&at| position(at))
                        .collect(),
                    consumer: link.consumer.and_then(position),
                    template: roles.template(ground, link),
                    range: link.need.range,
                    phase: link.need.phase,
                    is_amount: link.is_amount,
                    is_given: link.suppliers.is_empty() || link.is_restored,
                    is_exclusive: link
                        .consumer
                        .is_some_and(|at| self.steps[at].operator.is_passing(link.need.fluent)),
                    consumed: link.consumed,
                });
            }
        }
        pattern.roles = roles.all;
        for members in order.chunk_by(|&a, &b| segments.last(a) == segments.last(b)) {
            let first = pattern.segments.last().map_or(0, |segment| segment.steps.end);
            let gain = self.gain(members, &kept);
            pattern.segments.push(Segment { steps: first..first + members.len(), gain });
        }
        for (index, &at) in order.iter().enumerate() {
            let adds = |link: &&&GroundLink| {
                link.suppliers.last() == Some(&at) && self.steps[at].operator.shift(link.need.fluent) != 0.0
            };
            let times = kept.iter().find(adds).map(|link| link.suppliers.len());
            pattern.steps[index].repetition = times.and_then(|times| repetition(&pattern, index, times));
        }
        list_robots(ground, &mut pattern);
        (!pattern.steps.is_empty()).then_some(pattern)
    }

    fn step(
        &self,
        ground: &Grounder,
        at: usize,
        links: &[GroundLink],
        roles: &mut Roles,
    ) -> Option<PatternStep> {
        let operator = &self.steps[at].operator;
        let schema = &ground.schemas[operator.schema];
        let mut own = Vec::new();
        for (slot, &object) in operator.binding[..schema.parameters.len()].iter().enumerate() {
            if slot == 0 && schema.is_equipment {
                // The equipment does the same whoever asks for it.
                let (first, _) = schema.is_skill_of.iter().find(|(_, is_skill)| **is_skill)?;
                roles.all.push(RoleInfo { example: ground.robots[first], source: Source::Example });
                own.push(roles.all.len() - 1);
            } else if ground.robot_of[object].is_some() {
                own.push(
                    roles.of((Some(at), object), Source::Robot { able: Vec::new(), reaches_goal: false }),
                );
            } else {
                own.push(roles.of((Some(at), object), Source::Free));
            }
        }
        let inputs = || links.iter().filter(|link| link.consumer == Some(at));
        let comes_with_envelope = |link: &GroundLink| {
            let supplier = link.suppliers.last();
            ground.is_number(link.need.fluent)
                && inputs().any(|other| other.is_enclosing && other.suppliers.last() == supplier)
        };
        let enclosing = inputs().filter(|link| link.is_enclosing || comes_with_envelope(link));
        (own.len() <= Slots::MOST).then(|| PatternStep {
            schema: operator.schema,
            roles: own,
            duration: operator.duration,
            enclosing: enclosing.map(|link| ground.fluents[link.need.fluent].symbol).collect(),
            repetition: None,
        })
    }

    /// Whether a link that no kept step supplies still helps to choose the objects of its step.
    fn is_guide(&self, ground: &Grounder, link: &GroundLink, consumer: usize) -> bool {
        let fluent = link.need.fluent;
        let operator = &self.steps[consumer].operator;
        let parameters = &operator.binding[..ground.schemas[operator.schema].parameters.len()];
        let is_plain_fact =
            !ground.is_number(fluent) && ground.robot_in(fluent).is_none() && !link.is_enclosing;
        (link.is_amount || is_plain_fact)
            && ground.fluents[fluent].args.iter().all(|object| parameters.contains(object))
    }

    fn segments(
        &self,
        ground: &Grounder,
        all: &[GroundLink],
        kept: &[&GroundLink],
        is_kept: &[bool],
    ) -> Partition {
        let mut segments = Partition::new(self.steps.len());
        let ends = |link: &GroundLink| {
            Vec::from_iter(link.suppliers.iter().filter_map(|&supplier| Some((supplier, link.consumer?))))
        };
        let carried = kept.iter().copied().filter(|link| ground.robot_in(link.need.fluent).is_some());
        let enclosed =
            all.iter().filter(|link| link.is_enclosing && link.consumer.is_some_and(|at| is_kept[at]));
        for (supplier, consumer) in carried.chain(enclosed).flat_map(ends) {
            segments.join(supplier, consumer);
        }
        // Segments are placed in the order of their last steps, so one that needs a later one takes it in.
        let links = Vec::from_iter(kept.iter().flat_map(|link| ends(link)));
        while let Some(&(supplier, consumer)) =
            links.iter().find(|&&(supplier, consumer)| segments.last(supplier) > segments.last(consumer))
        {
            segments.join(supplier, consumer);
        }
        segments
    }

    /// What these steps add to a number that a later step or the goal needs.
    fn gain(&self, members: &[usize], kept: &[&GroundLink]) -> f64 {
        let outgoing = kept.iter().filter(|link| link.consumer.is_none_or(|at| !members.contains(&at)));
        let mut gains = outgoing.map(|link| {
            let own = link.suppliers.iter().filter(|at| members.contains(at));
            own.map(|&at| self.steps[at].operator.shift(link.need.fluent)).sum::<f64>().abs()
        });
        gains.find(|&gain| gain > 0.0).unwrap_or(0.0)
    }
}

/// For a step that adds to a number. `None` unless a robot goes on from it with the same load.
fn repetition(pattern: &Pattern, index: usize, times: usize) -> Option<Repetition> {
    let segment = &pattern.segments[pattern.segment_of(index)];
    let mut first = index;
    for consumer in (segment.steps.start..=index).rev() {
        let amounts = pattern.inputs(consumer).filter(|link| link.is_amount && consumer >= first);
        let suppliers = amounts.flat_map(|link| &link.suppliers).filter(|at| segment.steps.contains(at));
        first = suppliers.copied().fold(first, usize::min);
    }
    let repeated = first..=index;
    let is_local = |&role: &Role| {
        matches!(pattern.roles[role].source, Source::Robot { .. } | Source::Free)
            && pattern.steps_with(role).all(|at| repeated.contains(&at))
    };
    let local = Vec::from_iter((0..pattern.roles.len()).filter(is_local));
    let stays =
        |role: &Role| !local.contains(role) && matches!(pattern.roles[*role].source, Source::Robot { .. });
    let has_carrier = pattern.steps[index].roles.iter().any(stays);
    (has_carrier && segment.gain > 0.0).then(|| Repetition {
        first,
        local,
        times,
        gain: segment.gain / times as f64,
    })
}

/// Enters which robots have the types and the skills for each role.
fn list_robots(ground: &Grounder, pattern: &mut Pattern) {
    let Pattern { roles, steps, links, .. } = pattern;
    for (role, info) in roles.iter_mut().enumerate() {
        let Source::Robot { able, reaches_goal } = &mut info.source else { continue };
        able.extend(ground.robots.ids());
        for step in steps.iter() {
            let schema = &ground.schemas[step.schema];
            for (slot, _) in step.roles.iter().enumerate().filter(|&(_, &own)| own == role) {
                able.retain(|&robot| {
                    schema.parameters[slot].objects.binary_search(&ground.robots[robot]).is_ok()
                        && (slot > 0 || schema.is_skill_of[robot])
                });
            }
        }
        let mut last_steps =
            links.iter().filter(|link| link.consumer.is_none()).flat_map(|link| &link.suppliers);
        *reaches_goal = last_steps.any(|&at| steps[at].roles[0] == role);
    }
}
