//! Which segment of a pattern comes next, read from the state as in triangle tables (Fikes, Hart and Nilsson, AIJ 1972).
//! A segment is needed while something that it supplies is missing for the goal or for a needed segment. So what another
//! job has done already is skipped, and what adds too little is repeated.

use super::{Cast, Link, Pattern};
use crate::ground::Grounder;
use crate::ground::condition::Condition;
use crate::ground::lifted::Binding;
use crate::ids::{Fluent, Map, Object};
use crate::plan::timelines::Timelines;
use crate::value::Range;

/// How much of each fact or number unfinished jobs are going to use up.
pub(crate) type Claims = Map<Fluent, f64>;

/// A value that is there, and that a needed step relies on.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Holding {
    pub fluent: Fluent,
    pub range: Range,
    pub consumed: f64,
}

#[derive(Clone, Debug)]
pub(crate) struct Progress {
    pub segment: usize,
    /// How much the number that it is for still lacks.
    pub missing: f64,
    pub holdings: Vec<Holding>,
}

/// The final state of a plan, as one job sees it.
pub(crate) struct Monitor<'a> {
    pub ground: &'a mut Grounder,
    pub timelines: &'a Timelines,
    pub pattern: &'a Pattern,
    pub goal: &'a Condition,
    /// Those of the other jobs.
    pub claims: &'a Claims,
}

impl Monitor<'_> {
    /// `None` if no segment is needed. With `adopts`, open roles take objects that have what a segment would supply.
    pub fn progress(&mut self, cast: &mut Cast, adopts: bool) -> Option<Progress> {
        let pattern = self.pattern;
        let mut missing: Vec<Option<f64>> = vec![None; pattern.segments.len()];
        let mut holdings: Vec<Holding> = Vec::new();
        for consumer in std::iter::once(None).chain((0..pattern.segments.len()).rev().map(Some)) {
            if consumer.is_some_and(|segment| missing[segment].is_none()) {
                continue;
            }
            for link in
                pattern.links.iter().filter(|link| link.consumer.map(|at| pattern.segment_of(at)) == consumer)
            {
                let suppliers = link.suppliers.iter().map(|&at| pattern.segment_of(at));
                let suppliers = Vec::from_iter(suppliers.filter(|&segment| Some(segment) != consumer));
                let is_of_job = pattern.is_about_job(link);
                if suppliers.is_empty() && !(link.suppliers.is_empty() && is_of_job) {
                    continue;
                }
                if adopts && !suppliers.is_empty() && (is_of_job || link.consumed > 0.0) {
                    self.adopt(link, cast, &holdings);
                }
                match self.check(link, cast, &holdings) {
                    Ok(holding) => holdings.push(holding),
                    Err(lack) => {
                        for segment in suppliers {
                            missing[segment] = Some(missing[segment].unwrap_or(0.0) + lack);
                        }
                    }
                }
            }
        }
        let (segment, missing) = missing.into_iter().enumerate().find_map(|(at, lack)| Some((at, lack?)))?;
        Some(Progress { segment, missing, holdings })
    }

    /// Whether the job's objects are as the example found its own, for the steps from this segment on.
    pub fn is_like_example(&mut self, cast: &Cast, segment: usize) -> bool {
        let pattern = self.pattern;
        let is_ahead = |link: &&Link| link.consumer.is_some_and(|step| pattern.segment_of(step) >= segment);
        pattern.premises().filter(is_ahead).all(|link| {
            let (mut cast, link) = (cast.clone(), Link { consumed: 0.0, ..link.clone() });
            self.adopt(&link, &mut cast, &[]);
            link.range != Range::TRUE || self.check(&link, &cast, &[]).is_ok()
        })
    }

    /// The error is how much is missing.
    fn check(&mut self, link: &Link, cast: &Cast, own: &[Holding]) -> Result<Holding, f64> {
        self.ground.effort += 2;
        let Some(fluent) = link.template.fluent(self.ground, cast) else {
            return Err(link.range.distance(0.0));
        };
        let mut value = self.timelines.final_value(fluent);
        let is_number = self.ground.is_number(fluent);
        if link.consumed > 0.0 && link.range.low > 0.0 {
            value -= self.claims.get(&fluent).unwrap_or(&0.0);
            if is_number {
                value -= own.iter().filter(|it| it.fluent == fluent).map(|it| it.consumed).sum::<f64>();
            }
        }
        let stated = if is_number && !link.is_amount { self.stated_range(link, fluent, cast) } else { None };
        let range = stated.unwrap_or(link.range);
        if range.contains(value) {
            Ok(Holding { fluent, range, consumed: link.consumed })
        } else {
            Err(range.distance(value))
        }
    }

    /// What the consumer asks of a number with this job's objects.
    fn stated_range(&mut self, link: &Link, fluent: Fluent, cast: &Cast) -> Option<Range> {
        let timelines = self.timelines;
        let range_in = |condition: &Condition| {
            condition.conjuncts().iter().find_map(|part| match part {
                &Condition::Within(own, range) => (own == fluent).then_some(range),
                Condition::Compare(by, number) => {
                    number.solve(*by, fluent, &|other| timelines.final_value(other))
                }
                Condition::All(_) | Condition::Any(_) => None,
            })
        };
        let Some(consumer) = link.consumer else { return range_in(self.goal) };
        let step = &self.pattern.steps[consumer];
        let schemas = self.ground.schemas.clone();
        let schema = &schemas[step.schema];
        let objects = step.roles.iter().map(|&role| cast[role].unwrap_or(self.pattern.roles[role].example));
        let mut binding = Binding::from_iter(objects);
        binding.resize(schema.slots, Object::default());
        schema
            .conditions
            .iter()
            .find_map(|(_, formula)| range_in(&self.ground.condition(formula, &mut binding)))
    }

    /// Binds a link's open roles so that it holds, if that is possible.
    fn adopt(&mut self, link: &Link, cast: &mut Cast, own: &[Holding]) {
        let roles = &link.template.roles;
        if roles.iter().all(|&role| cast[role].is_some()) {
            return;
        }
        let mut fluents = self.ground.symbols_fluents[link.template.symbol].clone();
        self.ground.effort += fluents.len() as u64 / 8;
        fluents.retain(|&fluent| {
            let mut args = roles.iter().zip(&self.ground.fluents[fluent].args);
            self.timelines.final_value(fluent) != 0.0
                && args.all(|(&role, &object)| cast[role].is_none_or(|own| own == object))
        });
        for fluent in fluents {
            let mut longer = cast.clone();
            for (&role, &object) in roles.iter().zip(&self.ground.fluents[fluent].args) {
                longer[role] = Some(object);
            }
            let steps = roles.iter().flat_map(|&role| self.pattern.steps_with(role)).collect();
            if self.check(link, &longer, own).is_ok()
                && self.pattern.propagate(self.ground, &mut longer, steps)
            {
                *cast = longer;
                return;
            }
        }
    }
}
