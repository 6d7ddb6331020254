//! Writes the duration of a verb's action, which may depend on the object and on the robots' kinds.

use std::collections::BTreeSet;

use super::pddl::Pddl;
use super::symbols::Symbols;
use crate::site::{Robot, Takes};

pub(super) struct DurationWriter<'a> {
    pub pddl: &'a mut Pddl,
    pub symbols: &'a mut Symbols,
    /// What the functions are named after.
    pub stem: &'a str,
    /// The type of `?x`.
    pub object_type: &'a str,
    /// Each object with its durations.
    pub objects: Vec<(&'a str, &'a Takes)>,
    /// The robots that have a skill for the action.
    pub robots: Vec<&'a Robot>,
    /// The verb's own durations, if objects with other ones may be added later.
    pub usual: Option<&'a Takes>,
}

impl DurationWriter<'_> {
    /// The expression for an action with these robot parameters.
    pub fn write(mut self, seats: &[String]) -> String {
        let first = self.objects.first().map(|(_, takes)| *takes).filter(|_| self.usual.is_none());
        let common = first.filter(|first| self.objects.iter().all(|(_, takes)| takes == first));
        if let Some(takes) = common {
            self.objects = vec![("", takes)];
        }
        if self.all_takes().any(|takes| !takes.by_kind.is_empty()) {
            return match seats {
                [only] => self.function_of_robot("time", |takes, robot| takes.or_longest(robot.kind))(only),
                _ => self.of_slowest(seats),
            };
        }
        self.function("time", Takes::longest)
    }

    fn all_takes(&self) -> impl Iterator<Item = &Takes> {
        self.objects.iter().map(|(_, takes)| *takes).chain(self.usual)
    }

    /// PDDL has no maximum. The duration is that of the slowest kind, less the gain from each pace to the next faster one
    /// if all members keep that pace.
    fn of_slowest(&mut self, seats: &[String]) -> String {
        let paces = |takes: &Takes| {
            // Positive floats are ordered like their bits.
            let all = BTreeSet::from_iter(takes.all().map(f64::to_bits));
            Vec::from_iter(all.into_iter().rev().map(f64::from_bits))
        };
        let levels = self.all_takes().map(|takes| paces(takes).len()).max().unwrap_or(1);
        let longest = self.function("time", Takes::longest);
        let mut gains = Vec::new();
        for level in 1..levels {
            let gain = self.function(&format!("gain{level}"), |takes| {
                let paces = paces(takes);
                paces.get(level).map_or(0.0, |pace| ((paces[level - 1] - pace) * 1e6).round() / 1e6)
            });
            let keeps_pace = self.function_of_robot(&format!("fast{level}"), |takes, robot| {
                f64::from(paces(takes).get(level).is_some_and(|pace| takes.or_longest(robot.kind) <= *pace))
            });
            let factors = Vec::from_iter([gain].into_iter().chain(seats.iter().map(|seat| keeps_pace(seat))));
            gains.push(combined('*', &factors));
        }
        if gains.is_empty() { longest } else { format!("(- {longest} {})", combined('+', &gains)) }
    }

    fn depends_on_object(&self) -> bool {
        self.objects.first().is_none_or(|(object, _)| !object.is_empty())
    }

    /// A term for a value of the object, or the number itself if all objects share it.
    fn function(&mut self, role: &str, value: impl Fn(&Takes) -> f64) -> String {
        if !self.depends_on_object() {
            return value(self.objects[0].1).to_string();
        }
        let name = self.symbols.claim(&format!("{}-{role}", self.stem), "job");
        self.pddl.function(&name, &format!("?x - {}", self.object_type));
        for (object, takes) in &self.objects {
            self.pddl.value(&name, &[object], value(takes));
        }
        format!("({name} ?x)")
    }

    /// Writes a value of the robot and the object. The result gives its term for a robot parameter.
    fn function_of_robot<V: Fn(&Takes, &Robot) -> f64>(
        &mut self,
        role: &str,
        value: V,
    ) -> impl Fn(&str) -> String + use<V> {
        let name = self.symbols.claim(&format!("{}-{role}", self.stem), "job");
        let (arity, parameter, argument) = if self.depends_on_object() {
            (2, format!(" ?x - {}", self.object_type), " ?x")
        } else {
            (1, String::new(), "")
        };
        self.pddl.function(&name, &format!("?r - robot{parameter}"));
        for (object, takes) in &self.objects {
            if self.pddl.is_too_large() {
                break;
            }
            for robot in &self.robots {
                self.pddl.value(&name, &[&robot.label.name, *object][..arity], value(takes, robot));
            }
        }
        move |seat| format!("({name} {seat}{argument})")
    }
}

/// A sum or a product as a balanced tree, since some parsers allow only two operands.
fn combined(operator: char, terms: &[String]) -> String {
    if let [only] = terms {
        return only.clone();
    }
    let (left, right) = terms.split_at(terms.len() / 2);
    format!("({operator} {} {})", combined(operator, left), combined(operator, right))
}
