//! Chooses the objects and the robots for a step of a pattern. Robots are chosen one at a time, each by the conditions
//! that it completes, so the effort grows with the size of the team and not with the number of possible crews.

use smallvec::SmallVec;

use super::Search;
use super::estimate::CIRCULAR;
use crate::ground::condition::Condition;
use crate::ground::lifted::{Binding, Expression, Formula};
use crate::ground::partial::{Slots, unbound};
use crate::ids::{Fluent, Map, RobotId, Symbol};
use crate::pattern::{Cast, Link, Pattern, Source};
use crate::value::{NEVER, Range, Ticks};

/// The most choices of objects, and the most robots for one role, that are rated.
const MOST_OPTIONS: usize = 4_096;
const MOST_ROBOTS: usize = 64;

/// How steps are cast.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Casting<'a> {
    /// What the time for moves and other preparation weighs, beside the step's end.
    pub thrift: f64,
    /// For how long unfinished jobs are going to occupy each machine, beyond what is planned.
    pub queues: &'a Map<Fluent, Ticks>,
    /// How many casts are offered.
    pub breadth: usize,
    /// Whether robots may only move before the step.
    pub is_direct: bool,
}

/// Something that a step asks of its arguments.
enum Demand<'p> {
    Condition(&'p Formula),
    Link(&'p Link),
    Duration(&'p Expression),
}

/// What is known of a step while it is cast.
#[derive(Clone)]
pub(super) struct Rating {
    pub binding: Binding,
    /// When the conditions that are no robot's hold.
    shared: Ticks,
    /// The start from which on its later steps would not have to wait.
    needed: Ticks,
    /// When each robot is ready.
    robots: SmallVec<[(RobotId, Ticks); 4]>,
    preparation: Ticks,
    duration: Ticks,
    awaits_supply: bool,
    /// What holds only for a while, and so can be rated only once the robots are known.
    windows: SmallVec<[(Fluent, Range); 1]>,
    /// The predicate or function of a robot's own for which it has to make a detour.
    pub awaited: Option<Symbol>,
}

impl Rating {
    pub fn start(&self) -> Ticks {
        self.robots_ready().max(self.shared)
    }

    pub fn robots_ready(&self) -> Ticks {
        self.robots.iter().map(|(_, ready)| *ready).fold(0, Ticks::max)
    }

    pub fn value(&self, casting: Casting<'_>) -> Ticks {
        self.priority(casting) + self.duration
    }

    /// Whether it depends on more than its robots, so that steps of others may improve it.
    pub fn is_volatile(&self) -> bool {
        self.awaits_supply
    }

    /// Its useful start, with the weight of its preparation.
    pub fn priority(&self, casting: Casting<'_>) -> Ticks {
        self.start().max(self.needed) + (casting.thrift * self.preparation as f64) as Ticks
    }
}

/// One step to cast.
struct Call<'p> {
    pattern: &'p Pattern,
    index: usize,
    casting: Casting<'p>,
    demands: Vec<(Slots, Demand<'p>)>,
    /// Each open slot with its robots, the one that is free soonest first.
    open: Vec<(usize, Vec<(Ticks, RobotId)>)>,
    /// How many casts may have the same objects. If these are rated wrongly, others are still tried.
    width: usize,
}

impl Search<'_> {
    /// The best casts of a step that starts at or after `from`, the best one first.
    pub(super) fn casts(
        &mut self,
        pattern: &Pattern,
        index: usize,
        cast: &Cast,
        from: Ticks,
        casting: Casting<'_>,
    ) -> Vec<Rating> {
        let step = &pattern.steps[index];
        let schemas = self.model.ground.schemas.clone();
        let schema = &schemas[step.schema];
        let conditions =
            schema.conditions.iter().map(|(_, it)| (Slots::of_formula(it), Demand::Condition(it)));
        let duration = schema.duration.iter().map(|it| (Slots::of_expression(it), Demand::Duration(it)));
        let links = pattern.inputs(index).filter(|link| link.is_amount).map(|link| {
            let slots = (0..step.roles.len()).filter(|&slot| link.template.roles.contains(&step.roles[slot]));
            (slots.collect(), Demand::Link(link))
        });
        let open = pattern.open_robots(index, cast);
        let options = pattern.options(&mut self.model.ground, index, cast, MOST_OPTIONS);
        let call = Call {
            pattern,
            index,
            casting,
            demands: conditions.chain(links).chain(duration).collect(),
            open: open.iter().map(|slot| (slot, self.robots_for(pattern, step.roles[slot]))).collect(),
            width: casting.breadth.div_ceil(options.len().clamp(1, 2)),
        };
        let mut options =
            Vec::from_iter(options.into_iter().map(|it| (self.surprises(&call, cast, &it), it)));
        options.sort_by_key(|(surprises, _)| *surprises);
        let mut best = Vec::new();
        for like in options.chunk_by(|a, b| a.0 == b.0) {
            for (_, binding) in like {
                if let Some(rating) = self.rate_objects(&call, cast, binding, from, open) {
                    self.choose_robot(&call, rating, 0, &mut best);
                }
            }
            if !best.is_empty() || self.is_exhausted() {
                break;
            }
        }
        best.into_iter().map(|(_, rating)| rating).collect()
    }

    fn robots_for(&mut self, pattern: &Pattern, role: usize) -> Vec<(Ticks, RobotId)> {
        let Source::Robot { able, reaches_goal } = &pattern.roles[role].source else { return Vec::new() };
        let allowed = able.iter().filter(|&&robot| !reaches_goal || self.terms.demands.allows(robot));
        let mut robots = Vec::from_iter(allowed.map(|&robot| (self.timelines.free_from(robot), robot)));
        self.model.ground.effort += robots.len() as u64 / 4;
        robots.sort_unstable();
        robots.truncate(MOST_ROBOTS);
        robots
    }

    /// How many facts would have to be brought about that the example found as they were, such as where a part lies.
    fn surprises(&mut self, call: &Call<'_>, cast: &Cast, binding: &Binding) -> usize {
        let mut given = call
            .pattern
            .links
            .iter()
            .filter(|link| link.consumer == Some(call.index) && link.is_given)
            .peekable();
        if given.peek().is_none() {
            return 0;
        }
        let cast = with_binding(call, cast, binding);
        given.filter(|link| self.lacks(link, &cast).is_some()).count()
    }

    /// A link's fluent, if it is known and does not have its value in the end.
    fn lacks(&mut self, link: &Link, cast: &Cast) -> Option<Fluent> {
        self.model.ground.effort += 1;
        let fluent = link.template.fluent(&mut self.model.ground, cast)?;
        (!link.range.contains(self.timelines.final_value(fluent))).then_some(fluent)
    }

    /// Rates all but the open robots. Objects that later steps use too are rated for these as well.
    fn rate_objects(
        &mut self,
        call: &Call<'_>,
        cast: &Cast,
        binding: &Binding,
        from: Ticks,
        open: Slots,
    ) -> Option<Rating> {
        let Call { pattern, index, .. } = *call;
        let step = &pattern.steps[index];
        let mut rating = Rating {
            binding: binding.clone(),
            shared: from,
            needed: 0,
            robots: SmallVec::new(),
            preparation: 0,
            duration: 0,
            awaits_supply: false,
            windows: SmallVec::new(),
            awaited: None,
        };
        let is_equipment = self.model.ground.schemas[step.schema].is_equipment;
        let known = binding[usize::from(is_equipment)..step.roles.len()]
            .iter()
            .filter(|&&object| object != unbound());
        let robots = known.filter_map(|&object| self.model.ground.robot_of[object]);
        rating.robots.extend(robots.map(|robot| (robot, self.timelines.free_from(robot))));
        self.rate(call, &mut rating, |slots| !slots.meets(open))?;

        let is_new = |role: &usize| cast[*role].is_none() && pattern.roles[*role].source == Source::Free;
        let later = step.roles.iter().filter(|role| is_new(role)).flat_map(|&role| pattern.steps_with(role));
        let later = Vec::from_iter(later.filter(|&other| other > index));
        if !later.is_empty() {
            let mut longer = with_binding(call, cast, binding);
            pattern.propagate(&mut self.model.ground, &mut longer, later).then_some(())?;
            let is_affected = |link: &&Link| {
                link.suppliers.is_empty()
                    && !link.is_amount
                    && link.consumer > Some(index)
                    && link.template.roles.iter().any(is_new)
            };
            for link in pattern.links.iter().filter(is_affected) {
                let Some(fluent) = link.template.fluent(&mut self.model.ground, &longer) else { continue };
                let ready = if let Some(since) = self.timelines.of(fluent).holds_since(link.range) {
                    since + call.casting.queues.get(&fluent).unwrap_or(&0)
                } else {
                    let (ready, work) = self.supply(fluent, link.range, from, None)?;
                    rating.preparation += work;
                    rating.awaits_supply = true;
                    ready
                };
                let between = &pattern.steps[index..link.consumer.unwrap_or(index)];
                rating.needed =
                    rating.needed.max(ready - between.iter().map(|step| step.duration).sum::<Ticks>());
            }
        }
        Some(rating)
    }

    /// Fills the open slots from this one on, and adds the result to the best casts. Only the first slot branches.
    fn choose_robot(
        &mut self,
        call: &Call<'_>,
        mut rating: Rating,
        depth: usize,
        best: &mut Vec<(Ticks, Rating)>,
    ) {
        let breadth = call.casting.breadth;
        let bound = |best: &[(Ticks, Rating)]| best.get(breadth - 1).map_or(NEVER, |(value, _)| *value);
        let Some((slot, robots)) = call.open.get(depth) else {
            self.rate_windows(&mut rating);
            let value = rating.value(call.casting) + self.noise();
            best.insert(best.partition_point(|(other, _)| *other <= value), (value, rating));
            best.truncate(breadth);
            return;
        };
        let later = Slots::from_iter(call.open[depth + 1..].iter().map(|(slot, _)| *slot));
        let width = if depth == 0 { call.width } else { 1 };
        let mut chosen: Vec<(Ticks, Rating)> = Vec::new();
        for &(free, robot) in robots {
            let mut longer = rating.clone();
            longer.robots.push((robot, free));
            let worst = chosen.get(width - 1).map_or(NEVER, |(value, _)| *value);
            if longer.value(call.casting) >= worst.min(bound(best)) {
                break;
            }
            longer.binding[*slot] = self.model.ground.robots[robot];
            if self.rate(call, &mut longer, |slots| slots.contains(*slot) && !slots.meets(later)).is_some() {
                let value = longer.value(call.casting);
                chosen.insert(chosen.partition_point(|(other, _)| *other <= value), (value, longer));
                chosen.truncate(width);
            }
        }
        for (_, longer) in chosen {
            self.choose_robot(call, longer, depth + 1, best);
        }
    }

    /// A step joins an enclosing step that has time for it, or else needs a new one.
    fn rate_windows(&mut self, rating: &mut Rating) {
        let (amounts, facts): (SmallVec<[_; 1]>, SmallVec<[_; 1]>) =
            rating.windows.drain(..).partition(|&(fluent, _)| self.model.ground.is_number(fluent));
        let is_left =
            amounts.iter().all(|&(fluent, range)| range.contains(self.timelines.final_value(fluent)));
        let used_until =
            amounts.iter().map(|&(fluent, _)| self.timelines.of(fluent).last_use()).fold(0, Ticks::max);
        for (fluent, range) in facts {
            let open = self.timelines.of(fluent).earliest(range, rating.start(), rating.duration);
            if let Some(start) = open.filter(|_| is_left) {
                rating.shared = start;
            } else if let Some((end, length)) =
                self.supply(fluent, range, rating.start().max(used_until), None)
            {
                rating.shared = rating.shared.max(end - length);
                rating.preparation += length;
            }
        }
    }

    /// Takes the demands with these slots into account. `None` if one cannot be met.
    fn rate(&mut self, call: &Call<'_>, rating: &mut Rating, is_due: impl Fn(Slots) -> bool) -> Option<()> {
        self.model.ground.effort += 1;
        for (_, demand) in call.demands.iter().filter(|(slots, _)| is_due(*slots)) {
            match demand {
                Demand::Condition(formula) => {
                    let condition = self.model.ground.condition(formula, &mut rating.binding);
                    self.rate_condition(call, rating, &condition)?;
                }
                Demand::Link(link) => {
                    let cast = with_binding(call, &vec![None; call.pattern.roles.len()], &rating.binding);
                    if let Some(fluent) = link.template.fluent(&mut self.model.ground, &cast) {
                        self.rate_value(call, rating, fluent, link.range)?;
                    }
                }
                Demand::Duration(expression) => {
                    let number = self.model.ground.number(expression, &rating.binding);
                    let time =
                        number.evaluate(&|fluent| self.timelines.final_value(fluent), 0.0, &mut Vec::new());
                    time.is_finite().then_some(())?;
                    rating.duration += self.model.ground.scale.ticks(time.max(0.0));
                }
            }
        }
        Some(())
    }

    fn rate_condition(&mut self, call: &Call<'_>, rating: &mut Rating, condition: &Condition) -> Option<()> {
        match condition {
            Condition::All(parts) => {
                parts.iter().try_for_each(|part| self.rate_condition(call, rating, part))
            }
            &Condition::Within(fluent, range) => self.rate_value(call, rating, fluent, range),
            _ if self.holds_at(condition, NEVER) => Some(()),
            _ if call.casting.is_direct || condition.is_false() => None,
            // Nothing tells how long that takes, but it is more than nothing.
            Condition::Any(_) | Condition::Compare(..) => {
                let time = 2 * call.pattern.steps[call.index].duration + 1;
                rating.duration += time;
                rating.preparation += time;
                Some(())
            }
        }
    }

    fn rate_value(
        &mut self,
        call: &Call<'_>,
        rating: &mut Rating,
        fluent: Fluent,
        range: Range,
    ) -> Option<()> {
        let ground = &self.model.ground;
        let timeline = self.timelines.of(fluent);
        if call.pattern.steps[call.index].enclosing.contains(&ground.fluents[fluent].symbol) {
            rating.windows.push((fluent, range));
            return Some(());
        } else if ground.fluents[fluent].is_timed {
            rating.shared = timeline.earliest(range, rating.start(), 0)?;
            return Some(());
        } else if let Some(since) = timeline.holds_since(range) {
            rating.shared = rating.shared.max(since);
            return Some(());
        }
        let owner = ground.robot_in(fluent);
        let from = owner.map_or(rating.shared, |robot| self.timelines.free_from(robot));
        let (time, work) = if range == Range::TRUE && ground.is_place(fluent) {
            self.travel(fluent, call.casting).map(|time| (time, time))?
        } else if call.casting.is_direct {
            return None;
        } else {
            let (ready, work) = self.supply(fluent, range, from, owner)?;
            rating.awaits_supply = true;
            let time = (ready - from).max(1);
            if owner.is_some() {
                let symbol = *rating.awaited.insert(self.model.ground.fluents[fluent].symbol);
                (time + self.model.detour(symbol), time + self.model.detour(symbol))
            } else {
                (time, work)
            }
        };
        rating.preparation += work;
        match rating.robots.iter_mut().find(|(robot, _)| Some(*robot) == owner) {
            Some((_, ready)) => *ready += time,
            None => rating.shared = rating.shared.max(from + time),
        }
        Some(())
    }

    /// When a missing value could be there, and how long the step for it takes. `None` if it seems out of reach.
    fn supply(
        &mut self,
        fluent: Fluent,
        range: Range,
        from: Ticks,
        owner: Option<RobotId>,
    ) -> Option<(Ticks, Ticks)> {
        let is_up = range.is_above(self.timelines.final_value(fluent));
        let work = Some(self.model.shortest_change(fluent, is_up)).filter(|&work| work < NEVER)?;
        let agent = owner.or_else(|| {
            self.model
                .actors_of(fluent, is_up)
                .iter()
                .copied()
                .min_by_key(|&robot| self.timelines.free_from(robot))
        });
        // The estimate looks only a few steps deep. That the value was in use until late tells of the rest.
        let from = from.max(self.timelines.of(fluent).last_change());
        let ready = self.reach(fluent, range, from, agent?, 1);
        (ready < CIRCULAR).then_some((ready, work))
    }

    /// How long a robot takes from its last place to this one.
    fn travel(&mut self, place: Fluent, casting: Casting<'_>) -> Option<Ticks> {
        self.model.ground.effort += 2;
        let variable = self.model.ground.graph_variable(place)?;
        let robot = self.model.ground.variables.all[variable].robot?;
        let (_, source) = self.timelines.value_of(variable, NEVER)?;
        let graph = self.graph_for(variable, source, place, robot);
        let distance = graph.map_or(0, |graph| graph.distance(source, place, &mut self.model.ground.effort));
        // Others may be able to take it there, which is tried last.
        if distance < NEVER { Some(distance) } else { (!casting.is_direct).then_some(CIRCULAR / 64) }
    }
}

fn with_binding(call: &Call<'_>, cast: &Cast, binding: &Binding) -> Cast {
    let mut cast = cast.clone();
    for (&role, &object) in call.pattern.steps[call.index].roles.iter().zip(binding) {
        cast[role] = (object != unbound()).then_some(object);
    }
    cast
}
