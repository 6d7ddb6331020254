//! Draws what breaks for good on a testbed's random site once its standing team has served the first orders, and gives
//! the orders that come afterwards.

use lamma_pddl::parse_ground_atom;
use lamma_planner::{GroundAct, Literal};

use super::map::{Passage, Way};
use super::{Order, Site};
use crate::rng::Rng;

/// A lasting fault.
#[derive(Clone, Debug)]
pub(crate) enum Fault {
    /// Every step with this door, lift or robot, or of this action, stays open.
    Hangs(String),
    /// Every such step fails.
    Fails(String),
    /// The executor takes the robot with this number off duty where it stands.
    OffDuty(u16),
    /// The lane between two places is closed, by making these literals true.
    Closed([String; 2], Vec<Literal>),
}

impl Fault {
    /// Whether a step uses what hangs or fails.
    pub(crate) fn strikes(&self, act: &GroundAct) -> bool {
        let (Fault::Hangs(name) | Fault::Fails(name)) = self else { return false };
        act.action == name.as_str() || act.args.iter().any(|arg| arg == name.as_str())
    }

    /// The names of what is broken.
    pub(crate) fn names(&self) -> Vec<String> {
        match self {
            Fault::Hangs(name) | Fault::Fails(name) => vec![name.clone()],
            Fault::OffDuty(robot) => vec![format!("r{robot}")],
            Fault::Closed(places, _) => places.to_vec(),
        }
    }
}

impl Site {
    /// Each kind of thing that the site has is as likely to break as any other.
    pub(crate) fn draw_fault(&self, rng: &mut Rng) -> Fault {
        let (map, robots) = (&self.map, self.starts.len());
        let is_plain = |way: &&Way| {
            way.passage == Passage::Lane && map.zone_of(way.from).is_none() && map.zone_of(way.to).is_none()
        };
        let lanes = Vec::from_iter(map.ways.iter().filter(is_plain));
        let kinds = [
            ("d", map.doors),
            ("l", map.lifts.len()),
            ("wrap", usize::from(self.features.wrapping)),
            ("r", robots),
            ("lane", lanes.len()),
        ];
        let (kind, count) = rng.shuffled(kinds.into_iter().filter(|(_, count)| *count > 0))[0];
        let number = rng.range(0, count as u64) as usize;
        let name = if kind == "wrap" { kind.to_owned() } else { format!("{kind}{number}") };
        match (kind, rng.chance(0.5)) {
            ("lane", _) => self.closing(lanes[number]),
            (_, true) => Fault::Hangs(name),
            ("r", false) => Fault::OffDuty(number as u16),
            (_, false) => Fault::Fails(name),
        }
    }

    fn closing(&self, lane: &Way) -> Fault {
        let is_same = |way: &&Way| [(lane.from, lane.to), (lane.to, lane.from)].contains(&(way.from, way.to));
        let literal = |way: &Way| {
            let fact = self.encoding.holds("lane", &[&format!("p{}", way.from), &format!("p{}", way.to)]);
            Literal { atom: parse_ground_atom(&fact).expect("the fact parses"), holds: false }
        };
        let literals = self.map.ways.iter().filter(is_same).map(literal).collect();
        Fault::Closed([lane.from, lane.to].map(|place| format!("p{place}")), literals)
    }

    /// Orders that take the totes back, and have some of them wrapped.
    pub(crate) fn orders_back(&self) -> Vec<Order> {
        let back = |(number, order): (usize, &Order)| Order {
            from: order.to,
            to: order.from,
            is_wrapped: self.features.wrapping && number % 3 == 0,
        };
        self.orders.iter().enumerate().map(back).collect()
    }
}
