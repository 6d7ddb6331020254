//! The charge that robots keep: enough to reach a charger, and what a goal asks for.
//!
//! A plan that may be replaced at any step has to keep the reserve at every step, on detours and when making way too.
//!
//! The scheduler and the router get these [`Reserves`] as limits, and in a standing team other allocators' plans are
//! checked by [`stranding`]. Charge counts from a battery's *floor*, its least usable level. A *lot* is one job's part
//! of the goal.

use std::collections::BTreeMap;

use lamma_pddl::ast::GroundAtom;
use lamma_planner::{GroundAct, WorldState};
use lamma_structure::energy::{EnergyPolicy, router_spare};
use lamma_structure::{Battery, Gauge, Paths, Refill, RobotId, margins, personal};

use super::analysis::Analysis;
use crate::plan::Plan;
use crate::plan::lots::Lot;
use crate::plan::model::Model;
use crate::plan::request::Request;

/// How often one refill is repeated to reach a level, at most.
const MOST_REPEATS: usize = 64;
/// The scheduler's energies are single-precision sums.
pub(super) const TOLERANCE: f64 = 1e-5;

/// What is asked of one robot's battery.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Reserve {
    /// The robot can reach a charger now, and must be able to after every step of the plan.
    pub is_binding: bool,
    /// What the scheduler leaves for the router's detours.
    pub spare: f64,
    /// The least charge at the end.
    pub final_charge: f64,
}

/// What is asked of all batteries.
#[derive(Clone)]
pub(crate) struct Reserves {
    pub(super) robots: Vec<Reserve>,
}

impl Reserves {
    /// For a plan after which the lots in `ending` hold.
    pub fn new(analysis: &Analysis<'_>, paths: &mut Paths<'_>, ending: &[&Lot], request: &Request) -> Self {
        let of_robot = |robot| Self::of_robot(analysis, paths, ending, robot, request).unwrap_or_default();
        Reserves { robots: analysis.all_robots().map(of_robot).collect() }
    }

    fn of_robot(
        analysis: &Analysis<'_>,
        paths: &mut Paths<'_>,
        ending: &[&Lot],
        robot: RobotId,
        request: &Request,
    ) -> Option<Reserve> {
        let map = &analysis.map;
        let state = analysis.world.state;
        let battery = map.graph(robot).battery.as_ref().filter(|battery| !battery.refills.is_empty())?;
        let charge = charge(analysis, robot, state)?;
        let slack = charge - map.reserve(map.graph_of[robot], map.starts[robot]);
        let is_binding = request.keeps_reserves() && map.is_mobile(robot) && slack >= -TOLERANCE;
        let mut reserve = Reserve { is_binding, ..Reserve::default() };
        let mut wanted = Vec::from_iter(ending.iter().filter_map(|lot| least_charge(analysis, lot, robot)));
        let edges = &map.graph(robot).edges;
        let mean_move = edges.iter().map(|edge| edge.energy).sum::<f64>() / edges.len() as f64;
        // Making way takes turns too, so a robot without spare charge could hardly ever do it.
        let makes_way = map.has_traffic() && (is_binding || map.turns_use_energy(map.graph_of[robot]));
        if makes_way {
            reserve.spare = router_spare(mean_move);
            if is_binding {
                // The reserve of a place leaves out the turn with which the way to a charger may begin.
                let turns = edges.iter().flat_map(|edge| edge.turns.iter().flatten());
                reserve.spare = turns.map(|turn| turn.energy).fold(reserve.spare, f64::max);
            }
            // A robot that has spent over half of its spare charge on making way has to recharge, or it soon could not
            // make way.
            wanted
                .extend((is_binding && slack < reserve.spare / 2.0).then_some(charge + reserve.spare / 2.0));
        }
        if let Some(policy) = request.energy.filter(|_| is_binding) {
            let spare = policy.planners_spare(makes_way.then_some(mean_move), battery.full() - battery.floor);
            reserve.spare = reserve.spare.max(spare);
        }
        // A level that is out of reach is left to the sequential auction, which reports why.
        wanted.retain(|&level| {
            let attains = |refill| highest_charge(analysis, paths, robot, battery, refill) >= Some(level);
            charge >= level || battery.refills.iter().any(attains)
        });
        reserve.final_charge = wanted.into_iter().fold(0.0, f64::max);
        Some(reserve)
    }

    /// A robot whose reserve is binding, and that lacks it in this state.
    pub(super) fn stranded(&self, analysis: &Analysis<'_>, state: &WorldState) -> Option<RobotId> {
        state.facts.iter().find_map(|fact| {
            let robot = analysis.traveller(fact).filter(|&robot| self.robots[robot].is_binding)?;
            let way = analysis
                .map
                .reserve(analysis.map.graph_of[robot], analysis.map.place_of(fact, analysis.name(robot)));
            (charge(analysis, robot, state)? + 2.0 * TOLERANCE < way).then_some(robot)
        })
    }
}

/// A robot that a plan leaves without the charge to reach a charger.
pub(crate) struct Stranding {
    pub why: String,
    /// Its battery, and a value with which it has just its reserve at the start. A plan from there has to recharge first.
    pub at_reserve: (GroundAtom, f64),
}

/// The first robot that a plan strands. A standing team's plan has to keep the reserve at every step, by this policy.
pub(crate) fn stranding(
    request: &Request,
    model: &Model,
    plan: &Plan,
    policy: Option<EnergyPolicy>,
) -> Option<Stranding> {
    if !request.keeps_reserves() || request.leaves_charge_to_dispatcher || model.start.values.is_empty() {
        return None;
    }
    let analysis = Analysis::new(request, model, &model.start, &[]).ok()?;
    let map = &analysis.map;
    let robot = match policy {
        Some(policy) => first_below_reserve(&analysis, &plan.acts(), policy)?,
        None => Reserves::new(&analysis, &mut Paths::new(map, &model.objective), &[], request)
            .stranded(&analysis, &plan.end)?,
    };
    let (name, battery) = (analysis.name(robot), map.graph(robot).battery.as_ref()?);
    let function = personal(&battery.function, name);
    let way = policy.unwrap_or_default().level(map.reserve(map.graph_of[robot], map.starts[robot]));
    let level = battery.level(name, &model.start)?.min(battery.floor + way);
    Some(Stranding {
        why: format!(
            "the only plan found would strand {name}: {function} would run out before the robot could \
             reach a place to refill"
        ),
        at_reserve: (function, battery.sign * level),
    })
}

/// Whether these steps leave a robot too little charge to reach a charger, even at the model's own drain.
pub fn strands_a_robot(request: &Request, acts: &[GroundAct]) -> bool {
    let Ok(model) = Model::new(request) else { return false };
    Analysis::new(request, &model, &model.start, &[])
        .is_ok_and(|analysis| first_below_reserve(&analysis, acts, EnergyPolicy::EXACT).is_some())
}

fn first_below_reserve(analysis: &Analysis<'_>, acts: &[GroundAct], policy: EnergyPolicy) -> Option<RobotId> {
    let (map, state) = (&analysis.map, analysis.world.state);
    let names = Vec::from_iter(analysis.all_robots().map(|robot| analysis.name(robot)));
    let mut gauges = BTreeMap::new();
    for drain in map.drains(&names, &analysis.model.interpreter, &analysis.model.whole(state), acts) {
        let battery = map.graph(drain.robot).battery.as_ref()?;
        let [charge, full] = [charge(analysis, drain.robot, state)?, battery.full() - battery.floor]
            .map(|it| policy.charge(it, 0.0));
        let gauge = gauges.entry(drain.robot).or_insert(Gauge { charge, full });
        let reserve = |place| map.reserve(map.graph_of[drain.robot], place);
        // A robot that is stranded already may still work where it is.
        let is_binding = policy.may_reach(charge, reserve(map.starts[drain.robot]));
        if !gauge.follow(policy, &drain, reserve) && is_binding {
            return Some(drain.robot);
        }
    }
    None
}

/// Whether the request's one robot has too little for the way to a charger, even if the others make way. `None` where robots
/// are never in each other's way, or its battery is not recognised.
pub fn lacks_reserve_in_traffic(request: &Request) -> Option<bool> {
    let model = Model::new(request).ok()?;
    let analysis =
        Analysis::new(request, &model, &model.start, &[]).ok().filter(|it| it.map.has_traffic())?;
    let map = &analysis.map;
    let robot = analysis.all_robots().next()?;
    Some(
        charge(&analysis, robot, &model.start)? + TOLERANCE
            < map.reserve(map.graph_of[robot], map.starts[robot]),
    )
}

pub(super) fn charge(analysis: &Analysis<'_>, robot: RobotId, state: &WorldState) -> Option<f64> {
    let battery = analysis.map.graph(robot).battery.as_ref()?;
    Some(battery.level(analysis.name(robot), state)? - battery.floor)
}

/// The charge that a lot demands of a robot.
fn least_charge(analysis: &Analysis<'_>, lot: &Lot, robot: RobotId) -> Option<f64> {
    let battery = analysis.map.graph(robot).battery.as_ref()?;
    let function = personal(&battery.function, analysis.name(robot));
    let bounds = margins(&lot.ground).into_iter().filter_map(|mut margin| {
        let factor = margin.factors.remove(&function)? * battery.sign;
        let state = analysis.world.state;
        let rest = margin.value(&state.values).or_else(|| margin.value(&analysis.model.statics.values))?;
        (factor > 0.0).then(|| -rest / factor - battery.floor)
    });
    bounds.reduce(f64::max)
}

/// What a robot has after going straight to a charger and staying there; `None` if it cannot get there.
fn highest_charge(
    analysis: &Analysis<'_>,
    paths: &mut Paths<'_>,
    robot: RobotId,
    battery: &Battery,
    refill: &Refill,
) -> Option<f64> {
    let map = &analysis.map;
    let mut charge = charge(analysis, robot, analysis.world.state)?;
    if let Some(fact) = &refill.place {
        let charger = map.place(fact).filter(|_| map.is_mobile(robot))?;
        charge -= f64::from(paths.to(map.graph_of[robot], charger)(map.starts[robot]?)?.energy);
    }
    let refilled = |level: &f64| (*level <= refill.most).then_some(refill.level.0 + refill.level.1 * level);
    let levels = std::iter::successors((charge >= 0.0).then_some(charge + battery.floor), refilled);
    Some(levels.take(MOST_REPEATS).last()? - battery.floor)
}
