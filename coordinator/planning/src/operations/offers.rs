//! Bids as jobs for the dispatcher: work steps with their places, which one robot sees through from beginning to end.

use std::collections::BTreeSet;
use std::sync::Arc;

use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;
use lamma_planner::{GroundAct, GroundCondition, WorldState};
use lamma_structure::{JobId, Place, RobotId, personal, requirements};

use super::analysis::{Analysis, conjuncts};
use super::catalogue::Catalogue;
use super::chain::Work;
use super::modes::Recipe;
use crate::plan::lots::{Lot, definition};

/// The most places between which a robot may choose for one job.
const MOST_CHOICES: usize = 16;

/// What a robot does at a place.
#[derive(Clone, Debug)]
pub enum Errand {
    /// This step, with the robot as its actor.
    Act(GroundAct),
    /// This step of another robot, with the empty name for the one that takes part.
    Joint(GroundAct),
    /// It drives there.
    Pass,
    /// It stands there.
    Stand,
    /// It stands there until another robot has come for a step that they take together.
    Wait,
    /// It fills its battery.
    Recharge,
}

#[derive(Clone, Debug)]
pub struct Stage {
    pub errand: Errand,
    /// As an anonymous fact, which outlasts the numbering of a map; `None` for anywhere.
    pub place: Option<GroundAtom>,
    /// `None` if the domain gives it none.
    pub duration: Option<f64>,
    /// What it needs of the battery, beyond the level that every move leaves.
    pub energy: f64,
}

/// A part of a mission that robots have bid for.
#[derive(Clone, Debug)]
pub struct Offer {
    /// Its alternative sequences of stages.
    pub recipes: Vec<Vec<Stage>>,
    /// The members that may do it, if not all. Offers share a large set.
    pub members: Option<Arc<BTreeSet<usize>>>,
    /// The member that holds its load already.
    pub carrier: Option<usize>,
    /// The objects that its goal names.
    pub objects: BTreeSet<Name>,
    /// The positions, among its mission's offers, of those that come first.
    pub after: BTreeSet<usize>,
    /// The position of the offer whose robot waits for this one's first stage, and what that stage calls the robot.
    pub partner: Option<(usize, Name)>,
}

impl Offer {
    pub(super) fn new(recipes: Vec<Vec<Stage>>, members: Option<Arc<BTreeSet<usize>>>, lot: &Lot) -> Offer {
        Offer {
            recipes,
            members,
            carrier: None,
            objects: lot.objects.clone(),
            after: BTreeSet::new(),
            partner: None,
        }
    }

    /// The same behind so many other offers of its mission.
    pub(crate) fn behind(self, count: usize) -> Offer {
        let after = self.after.iter().map(|position| count + position).collect();
        Offer { after, partner: self.partner.map(|(position, name)| (count + position, name)), ..self }
    }
}

impl Catalogue<'_> {
    /// A job as one offer if single robots can do it, and else as the legs of its cheapest recipe.
    pub fn offers(&mut self, job: JobId) -> Option<Vec<Offer>> {
        if let Some(offer) = self.offer(job) {
            return Some(vec![offer]);
        }
        let mut recipes = Vec::from_iter(0..self.recipes[job].len());
        recipes.sort_by(|&a, &b| self.recipes[job][a].chain.cost.total_cmp(&self.recipes[job][b].chain.cost));
        recipes.into_iter().find_map(|recipe| self.offers_of_legs(job, recipe))
    }

    fn offers_of_legs(&mut self, job: JobId, recipe: usize) -> Option<Vec<Offer>> {
        let (goal, chain) = (&self.goals[job], &self.recipes[job][recipe].chain);
        let start = self.sandbox.log.len();
        let replayed = chain.replay(self.analysis, &mut self.sandbox, goal);
        self.sandbox.roll_back(start);
        self.analysis.offers_of_steps(&chain.steps, &replayed?, goal, self.carriers[job])
    }

    /// The job's recipes for one robot. `None` if it has none.
    fn offer(&self, job: JobId) -> Option<Offer> {
        let analysis = self.analysis;
        let goal = &self.goals[job];
        let carrier = self.carriers[job];
        let is_usable = |recipe: &&Recipe| {
            let robots = recipe.chain.robots();
            robots.len() == 1
                && carrier.is_none_or(|carrier| robots.contains(&carrier))
                && recipe.subjobs.iter().all(|subjob| !subjob.is_joint)
        };
        let usable = Vec::from_iter(self.recipes[job].iter().filter(is_usable));
        let stages = |recipe: &&Recipe| {
            recipe
                .chain
                .steps
                .iter()
                .map(|(robot, work)| stage(analysis, *robot, work))
                .collect::<Option<_>>()
        };
        let recipes: Vec<Vec<Stage>> = usable.iter().map(stages).collect::<Option<_>>()?;
        let is_personal = goal.lot.objects.iter().any(|object| analysis.owner(object).is_some());
        let robots = if is_personal {
            usable.first()?.chain.robots().into_iter().collect()
        } else {
            goal.eligible.clone()
        };
        let is_restricted = is_personal || robots.len() < analysis.members.len();
        let members = is_restricted.then(|| analysis.members_of(robots.iter().copied()));
        let carrier = carrier.map(|robot| analysis.members[robot]);
        (!recipes.is_empty()).then(|| Offer { carrier, ..Offer::new(recipes, members, &goal.lot) })
    }
}

/// A step as a stage for a robot, which is its actor or takes part in it.
pub(super) fn stage(analysis: &Analysis<'_>, robot: RobotId, work: &Work) -> Option<Stage> {
    let map = &analysis.map;
    let act = match work {
        Work::Act(act) => act,
        Work::Visit(place) => return Some(stage_at(analysis, Errand::Pass, Some(*place))),
    };
    let actor = analysis.robot(act.args.first()?)?;
    let action = analysis.action(act, actor)?;
    // The dispatcher has to know where each step leaves its robot.
    let moves =
        action.literal_effects().any(|(_, made)| map.roles.positions.contains_key(&made.atom.predicate));
    let required = requirements(&action.precondition).into_iter().filter(|literal| literal.holds);
    let place = required.into_iter().find_map(|literal| map.place_of(&literal.atom, analysis.name(robot)));
    let ticks = analysis.world.ticks(&action, analysis.world.state).filter(|ticks| *ticks > 1);
    let duration = ticks.map(|ticks| map.clock.units(ticks));
    let energy = map.graph(robot).battery.as_ref().map_or(0.0, |battery| {
        let (used, least) = battery.demand(analysis.name(robot), &action, analysis.world.state);
        used.max(least - battery.floor).max(0.0)
    });
    let errand = if actor == robot {
        Errand::Act(act.clone())
    } else {
        let args =
            act.args.iter().map(|arg| if arg == analysis.name(robot) { Name::new("") } else { arg.clone() });
        Errand::Joint(GroundAct { action: act.action.clone(), args: args.collect() })
    };
    (!moves).then(|| Stage { duration, energy, ..stage_at(analysis, errand, place) })
}

pub(super) fn stage_at(analysis: &Analysis<'_>, errand: Errand, place: Option<Place>) -> Stage {
    Stage {
        errand,
        place: place.map(|place| analysis.map.places[place].clone()),
        duration: None,
        energy: 0.0,
    }
}

impl Analysis<'_> {
    /// The job for a lot that asks only for the place or charge of an eligible member. It needs no bid.
    pub(crate) fn own_errand(&self, lot: &Lot, is_eligible: &dyn Fn(usize) -> bool) -> Option<Offer> {
        let mut robots = Vec::from_iter(lot.objects.iter().filter_map(|object| self.robot(object)));
        let meaning = match &conjuncts(&lot.ground)[..] {
            [GroundCondition::Literal(only)] if self.model.derived.contains(&only.atom.predicate) => {
                definition(self.model, only)
            }
            _ => None,
        };
        let places = self.standing_places(&robots, meaning.as_ref().unwrap_or(&lot.ground));
        let recipes = match robots[..] {
            [robot] => places.or_else(|| self.chargers(robot, lot))?,
            _ => places?,
        };
        robots.retain(|&robot| is_eligible(self.members[robot]));
        let members = Some(self.members_of(robots.iter().copied()));
        let recipes = Vec::from_iter(recipes.into_iter().take(MOST_CHOICES).map(|stage| vec![stage]));
        (!recipes.is_empty() && !robots.is_empty()).then(|| Offer::new(recipes, members, lot))
    }

    /// The jobs for a lot that asks for both the charge and the place of a robot: a recharge if it needs one, and then the way
    /// there. It recharges even if no place is free.
    pub(crate) fn recharge_and_stand(
        &self,
        lot: &Lot,
        is_eligible: &dyn Fn(usize) -> bool,
    ) -> Option<Vec<Offer>> {
        let parts =
            conjuncts(&lot.ground).into_iter().map(|it| Lot::new(self.model, lot.subgoal, it.clone()));
        let (charges, places): (Vec<Lot>, Vec<Lot>) = parts.partition(|part| self.goal(part, &[]).is_none());
        let ([charge], [place]) = (&charges[..], &places[..]) else { return None };
        if place.objects.iter().any(|object| self.is_thing(object)) {
            return None;
        }
        let stand = self.own_errand(place, is_eligible);
        if charge.holds(self.model, self.world.state) {
            return Some(vec![stand?]);
        }
        let mut offers = vec![self.own_errand(charge, is_eligible)?];
        offers.extend(stand.map(|stand| Offer { after: [0].into(), ..stand }));
        Some(offers)
    }

    /// The places at any of which any of the robots fulfils a condition. Of several, those that others take are left out.
    fn standing_places(&self, robots: &[RobotId], condition: &GroundCondition) -> Option<Vec<Stage>> {
        fn options(condition: &GroundCondition) -> Vec<&GroundCondition> {
            match condition {
                GroundCondition::Or(parts) => parts.iter().flat_map(options).collect(),
                GroundCondition::And(parts) if parts.len() == 1 => options(&parts[0]),
                other => vec![other],
            }
        }
        let place = |option: &GroundCondition| match option {
            GroundCondition::Literal(literal) => {
                let robot = self.traveller(&literal.atom)?;
                Some((robot, self.place_in([literal], robot)?))
            }
            _ => None,
        };
        let pairs: BTreeSet<(RobotId, Place)> =
            options(condition).into_iter().map(place).collect::<Option<_>>()?;
        let mut places = BTreeSet::from_iter(pairs.iter().map(|(_, place)| *place));
        if pairs.len() != robots.len() * places.len() {
            return None;
        }
        if places.len() > 1 {
            let is_own = |place: Place| robots.iter().any(|&robot| self.map.starts[robot] == Some(place));
            places.retain(|&place| {
                !self.map.room.contains_key(&place)
                    || !self.map.starts.contains(&Some(place))
                    || is_own(place)
            });
        }
        Some(places.into_iter().map(|place| stage_at(self, Errand::Stand, Some(place))).collect())
    }

    /// The chargers, if recharging is all that a lot asks for.
    fn chargers(&self, robot: RobotId, lot: &Lot) -> Option<Vec<Stage>> {
        let battery = self.map.graph(robot).battery.as_ref()?;
        let function = personal(&battery.function, self.name(robot));
        let is_enough = |(constant, factor): (f64, f64)| {
            let mut state = WorldState::clone(self.world.state);
            state.values.insert(function.clone(), battery.sign * constant);
            factor == 0.0 && lot.holds(self.model, &state)
        };
        let refills = battery.refills.iter().filter(|refill| is_enough(refill.level));
        let places = BTreeSet::from_iter(refills.map(|refill| refill.place.clone()));
        Some(
            places
                .into_iter()
                .map(|place| Stage { errand: Errand::Recharge, place, duration: None, energy: 0.0 })
                .collect(),
        )
    }
}
