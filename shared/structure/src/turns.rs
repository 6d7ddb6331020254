//! The ground steps that leave a robot in its cell, and the poses that they are known to lead to.
//!
//! A *cell* is one physical spot. A *rule* is what a step needs of a robot's posture and does to it. An *anonymous*
//! fact has an empty name in place of its robot. This file grounds and stores the turns; `poses` explores where they
//! lead.

use std::collections::BTreeMap;

use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;
use lamma_planner::{GroundAct, GroundAction, Literal, WorldState};
use lamma_roadmap::Pose;

use crate::battery::Battery;
use crate::clock::Time;
use crate::ids::Place;
use crate::join::Join;
use crate::objective::Objective;
use crate::posture_rule::{Posture, Rule};
use crate::roles::Roles;
use crate::world::{Robot, World, anonymous, personal, requirements};

/// A turn with more instances than this is grounded only for the poses that robots can have. Then it may not need what others change.
const MOST_TURNS: usize = 50_000;
/// A step's rule is compared with at most this many earlier rules. Steps with equal rules share cached results, and the
/// limit keeps grounding fast where there are many rules.
const COMPARED_RULES: usize = 64;

/// A step that leaves its robot in its cell.
#[derive(Clone, Debug)]
pub(crate) struct OnTheSpot {
    pub act: GroundAct,
    pub rule: usize,
    /// What else it needs, such as that its robot carries nothing. The facts are anonymous.
    pub needs: Vec<Literal>,
    /// The place afterwards, if it is another one.
    pub to: Option<Place>,
    pub time: Time,
    pub cost: f64,
    pub energy: f64,
}

/// What the robots of one graph can do on the spot.
#[derive(Clone, Debug, Default)]
pub(crate) struct Poses {
    pub rules: Vec<Rule>,
    /// The steps, keyed by an anonymous fact that they need: their place, or else a part of the posture.
    pub steps: BTreeMap<Option<GroundAtom>, Vec<OnTheSpot>>,
    /// The turns with too many instances, each with the robot to ground it for.
    ungrounded: Vec<(Name, Name)>,
    pub postures: BTreeMap<Posture, usize>,
    /// By place: the numbers of the postures that a robot can have there, each with the pose that this is in its cell.
    pub by_place: Vec<Vec<(usize, Pose)>>,
}

/// What it takes to ground the turns of a graph.
#[derive(Clone, Copy)]
pub(crate) struct Grounding<'a> {
    pub world: &'a World<'a>,
    pub roles: &'a Roles,
    pub objective: &'a Objective,
    pub battery: Option<&'a Battery>,
}

impl Poses {
    /// Grounds a robot's turns. The poses are found later.
    pub fn new(grounding: Grounding<'_>, robot: &Robot) -> Poses {
        let Grounding { world, roles, .. } = grounding;
        let mut poses = Poses::default();
        for action in roles.postures.turns.intersection(&robot.skills).filter_map(|it| world.action(it)) {
            let join = Join { world, action, state: None, positions: &roles.positions, most: MOST_TURNS };
            match join.acts_of(&robot.name) {
                Some(acts) => acts.iter().for_each(|act| poses.add_turn(grounding, act)),
                None => poses.ungrounded.push((action.name.clone(), robot.name.clone())),
            }
        }
        poses
    }

    fn add_turn(&mut self, Grounding { world, roles, objective, battery }: Grounding<'_>, act: &GroundAct) {
        let Some(action) = world.instantiate(act) else { return };
        let Some(time) = world.ticks(&action, world.state) else { return };
        let robot = &act.args[0];
        let needed = requirements(&action.precondition).into_iter().filter(|it| it.holds);
        let needed = Vec::from_iter(needed.map(|literal| &literal.atom));
        let place = needed.iter().find(|fact| roles.locates(fact, robot));
        let key = place.or_else(|| needed.iter().find(|fact| roles.postures.has(&fact.predicate)));
        let is_other = |Literal { atom, .. }: &&Literal| {
            let is_derived = world.domain.axioms.iter().any(|axiom| axiom.head.name == atom.predicate);
            let is_pose = roles.locates(atom, robot) || roles.postures.has(&atom.predicate);
            !is_pose && !is_derived
        };
        let others = requirements(&action.precondition).into_iter().filter(is_other);
        let step = OnTheSpot {
            act: act.clone(),
            needs: others.map(|it| Literal { atom: anonymous(&it.atom, robot), ..*it }).collect(),
            rule: self.add_rule(roles, &action),
            to: None,
            time,
            cost: objective.cost(&action),
            energy: battery.map_or(0.0, |it| it.demand(robot, &action, world.state).0),
        };
        self.steps.entry(key.map(|fact| anonymous(fact, robot))).or_default().push(step);
    }

    /// Adds the instances of the ungrounded turns that a robot with this posture can take at a place.
    pub(crate) fn ground_at(&mut self, grounding: Grounding<'_>, place: &GroundAtom, posture: &Posture) {
        let world = grounding.world;
        for (action, robot) in self.ungrounded.clone() {
            let Some(action) = world.action(&action) else { continue };
            let facts = posture.facts.iter().chain([place]).map(|fact| personal(fact, &robot)).collect();
            let state = Some(&WorldState { facts, values: BTreeMap::new() });
            let join = Join { world, action, state, positions: &BTreeMap::new(), most: MOST_TURNS };
            for act in join.acts_of(&robot).into_iter().flatten() {
                if self.steps_at(place, posture).iter().all(|known| known.act != act) {
                    self.add_turn(grounding, &act);
                }
            }
        }
    }

    /// The number of a step's rule.
    pub fn add_rule(&mut self, roles: &Roles, action: &GroundAction) -> usize {
        let rule = Rule::of(&roles.postures, &action.act.args[0], action);
        self.rules.iter().take(COMPARED_RULES).position(|known| *known == rule).unwrap_or_else(|| {
            self.rules.push(rule);
            self.rules.len() - 1
        })
    }

    /// The steps on the spot that a robot with this posture may be able to take at a place.
    pub(crate) fn steps_at<'a>(&'a self, place: &GroundAtom, posture: &Posture) -> Vec<&'a OnTheSpot> {
        let keys = posture.facts.iter().chain([place]).cloned().map(Some).chain([None]);
        keys.filter_map(|key| self.steps.get(&key)).flatten().collect()
    }
}
