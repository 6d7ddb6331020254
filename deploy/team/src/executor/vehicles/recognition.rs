//! Finds places, moves, loads and batteries in a world, by what its actions read and write and never by their names.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Atom, Condition, Effect, Term};
use lamma_pddl::multi_agent::own_name;
use lamma_planner::Interpreter;
use lamma_roles::{Handling, Holder, Role};
use lamma_structure::actions::{conjuncts, effects, has_actor, needs_no_robot, own_changes};
use lamma_structure::{Battery, Roles, Structure, World, fillers, written};
use lamma_vda5050::{Action as VehicleAction, Node, Refill};
use lamma_world::{Settings, layout, positions, vehicles};
use thiserror::Error;

use super::site::{Argument, Gauge, Opening, Place, Robot, Site, Skill};
use crate::pddl_task::domain_of_robots;

/// Why vehicles cannot carry out the steps of a world.
#[derive(Debug, Error)]
pub(crate) enum Unfit {
    #[error("the domain is not valid")]
    Invalid,
    #[error("no action moves a robot: a move must delete a fact such as (at ?r ?from) and add (at ?r ?to)")]
    NoMoves,
    #[error("`{0}` represents a robot's position, so it must have two arguments: the robot and one place")]
    CompoundPlace(Name),
    #[error("the move action `{0}` must have one origin parameter and one destination parameter")]
    VagueMove(String),
    #[error("`{0}` also moves a second robot, whose vehicle would not receive an order")]
    JointMove(String),
    #[error(
        "the places `{0}` and `{1}` both map to the node `{2}`; give each its own id under [layout.places]"
    )]
    SharedNode(String, String, String),
}

/// What is known of the domain as a whole.
struct Recogniser<'a> {
    world: &'a World<'a>,
    /// The scheduler's view, with the batteries.
    roles: Roles,
    table: lamma_roles::Roles,
}

impl Site {
    /// `is_vehicle` says which robots' actions must be fit for a vehicle.
    pub fn of(world: &lamma_world::World, is_vehicle: impl Fn(&str) -> bool) -> Result<Site, Unfit> {
        let task = &world.task;
        let domain = domain_of_robots(&task.domain, world.on_lost.as_ref());
        let interpreter = Interpreter::new(&domain, &task.objects).map_err(|_| Unfit::Invalid)?;
        let state = interpreter.initial(&task.init).map_err(|_| Unfit::Invalid)?;
        let robots = task.agents.iter().map(|agent| lamma_structure::Robot {
            name: agent.name.clone(),
            skills: agent.actions.iter().cloned().collect(),
        });
        let read = |analysed: &World<'_>| Recogniser::new(analysed)?.site(world, &is_vehicle);
        World::at_start(&domain, &world.timing, &task.objects, &state, robots.collect(), read)
            .unwrap_or(Err(Unfit::Invalid))
    }
}

impl<'a> Recogniser<'a> {
    fn new(world: &'a World<'a>) -> Result<Self, Unfit> {
        let mut roles = Roles::new(world, &BTreeSet::new());
        let table = lamma_roles::Roles::of(world.domain);
        if roles.positions.is_empty() {
            // No action only moves its robot. A vehicle can still drive one that does more.
            let positions = table.entries().filter(|entry| entry.role == Role::Position);
            roles.positions.extend(positions.map(|entry| (entry.predicate.clone(), entry.subject)));
        }
        if roles.positions.is_empty() {
            return Err(Unfit::NoMoves);
        }
        Ok(Recogniser { world, roles, table })
    }

    /// The predicates whose facts about a robot are its loads, one each. A vehicle counts them.
    fn carrying(&self) -> BTreeSet<String> {
        let own = self.table.entries().filter(|entry| matches!(entry.role, Role::Carried(Holder::Robot(_))));
        let is_countable = |name: &&Name| !self.table.is_position(name) && !self.table.has_blanks(name);
        own.map(|entry| &entry.predicate).filter(is_countable).map(key).collect()
    }

    fn site(&self, world: &lamma_world::World, is_vehicle: &dyn Fn(&str) -> bool) -> Result<Site, Unfit> {
        let (settings, objects) = (&world.settings, &world.task.objects);
        let places = self.places(settings)?;
        check_node_ids(&places)?;
        let names = by_key(vehicles(settings));
        let map = Structure::at_start(self.world).unwrap_or_default().map;
        let mut robots = BTreeMap::new();
        for (index, robot) in
            self.world.robots.iter().enumerate().filter(|(_, it)| is_vehicle(it.name.as_str()))
        {
            let graph = map.graph_of.get(index).copied();
            let battery = graph.and_then(|graph| map.graphs.get(graph)?.battery.as_ref());
            let mut skills = BTreeMap::new();
            for action in robot.skills.iter().filter_map(|name| self.world.action(name)) {
                let name = own_name(action.name.as_str(), robot.name.as_str());
                skills.insert(key(name), self.skill(action, battery)?);
            }
            let start = self.world.state.facts.iter().find(|fact| self.roles.locates(fact, &robot.name));
            let start = start.and_then(|fact| fact.args.iter().find(|arg| **arg != robot.name)).map(key);
            let vehicle = names.get(&key(&robot.name)).cloned();
            let battery = battery.and_then(gauge);
            let kind =
                objects.iter().find(|it| it.name == robot.name).and_then(|it| it.types.first()).map(key);
            robots.insert(key(&robot.name), Robot { vehicle, start, kind, graph, battery, skills });
        }
        let layout = layout(settings);
        let place = |at| map.objects(at).next().map(key);
        let graphs = map.graphs.iter().map(|graph| {
            graph
                .edges
                .iter()
                .filter_map(|edge| Some(format!("{} {}", place(edge.from)?, place(edge.to)?)))
                .collect()
        });
        let is_shared = |at: &lamma_structure::Place| {
            let there = map.starts.iter().filter(|start| **start == Some(*at)).count() as u32;
            let mut zones = map.zones.iter().filter(|zone| zone.places.contains(at));
            map.room.get(at).is_none_or(|(_, room)| room.saturating_add(there) > 1)
                && zones.all(|zone| zone.room.saturating_add(map.robots_in(zone)) > 1)
        };
        Ok(Site {
            shared: map.all_places().filter(is_shared).filter_map(place).collect(),
            places,
            tolerance: layout.tolerance.unwrap_or(Node::TOLERANCE),
            graphs: graphs.collect(),
            carrying: self.carrying(),
            floor: Default::default(),
            map: layout.map.clone(),
            lanes: by_key(&layout.lanes),
            actions: by_key(&layout.actions),
            robots,
        })
    }

    fn places(&self, settings: &Settings) -> Result<BTreeMap<String, Place>, Unfit> {
        let layout = layout(settings);
        let listed = by_key(&layout.places);
        let positions = by_key(positions(settings));
        let mut places = BTreeMap::new();
        for predicate in &self.world.domain.predicates {
            let Some(&robot_at) = self.roles.positions.get(&predicate.name) else { continue };
            if predicate.params.len() != 2 {
                return Err(Unfit::CompoundPlace(predicate.name.clone()));
            }
            for name in fillers(self.world.interpreter, &predicate.params[1 - robot_at]) {
                let listed = listed.get(&key(&name));
                let node = Node {
                    place: key(&name),
                    id: listed.map_or_else(|| name.to_string(), |node| node.id.clone()),
                    map: listed.and_then(|node| node.map.clone()).or(layout.map.clone()),
                    position: listed.and_then(|node| node.position).or(positions.get(&key(&name)).copied()),
                    tolerance: listed
                        .and_then(|node| node.tolerance)
                        .or(layout.tolerance)
                        .unwrap_or(Node::TOLERANCE),
                };
                let place =
                    Place { node, predicate: predicate.name.to_string(), is_robot_first: robot_at == 0 };
                places.entry(key(&name)).or_insert(place);
            }
        }
        Ok(places)
    }

    /// The place, if the atom says where the actor is.
    fn own_place<'t>(&self, action: &Action, atom: &'t Atom) -> Option<&'t Term> {
        let at = *self.roles.positions.get(&atom.predicate)?;
        has_actor(action, atom.args.get(at..=at)?).then(|| atom.args.get(1 - at))?
    }

    fn moves_another_robot(&self, action: &Action) -> bool {
        let is_robot = |name: &Name| self.world.robots.iter().any(|robot| robot.name == *name);
        let partners = action.params.iter().skip(1).filter(|param| {
            let objects = fillers(self.world.interpreter, param);
            !objects.is_empty() && objects.iter().all(is_robot)
        });
        let partners = Vec::from_iter(partners.map(|param| Term::Variable(param.name.clone())));
        effects(&action.effect).into_iter().any(|effect| {
            let Effect::Add(atom) = effect else { return false };
            let mover = self.roles.positions.get(&atom.predicate).and_then(|at| atom.args.get(*at));
            mover.is_some_and(|mover| partners.contains(mover))
        })
    }

    fn is_added_only_by_equipment(&self, predicate: &Name) -> bool {
        let adds = |effect: &Effect| matches!(effect, Effect::Add(atom) if atom.predicate == *predicate);
        let actions = self.world.domain.actions.iter();
        let adders = Vec::from_iter(actions.filter(|action| effects(&action.effect).into_iter().any(adds)));
        !adders.is_empty() && adders.into_iter().all(needs_no_robot)
    }

    fn openings(&self, action: &Action) -> Vec<Opening> {
        let opening = |effect: &Effect| match effect {
            Effect::Delete(atom) if self.is_added_only_by_equipment(&atom.predicate) => Some(Opening {
                predicate: atom.predicate.to_string(),
                args: atom.args.iter().map(|term| argument_of(action, term)).collect::<Option<_>>()?,
            }),
            _ => None,
        };
        effects(&action.effect).into_iter().filter_map(opening).collect()
    }

    fn skill(&self, action: &Action, battery: Option<&Battery>) -> Result<Skill, Unfit> {
        let name = written(&action.name).to_owned();
        if self.moves_another_robot(action) {
            return Err(Unfit::JointMove(name));
        }
        let (deleted, added) = own_changes(action);
        let required =
            Vec::from_iter(conjuncts(&action.precondition).into_iter().filter_map(|part| match part {
                Condition::Atom(atom) => Some(atom),
                _ => None,
            }));
        let places = |atoms: &[&Atom]| -> BTreeSet<Term> {
            atoms.iter().filter_map(|atom| self.own_place(action, atom)).cloned().collect()
        };
        let argument =
            |terms: &BTreeSet<Term>| argument_of(action, terms.first().filter(|_| terms.len() == 1)?);
        // A durative action may take its robot's place at its start, and give it back at its end.
        let targets = &places(&added) - &places(&required);
        if !targets.is_empty() {
            let way = argument(&(&places(&deleted) - &targets)).zip(argument(&targets));
            let (from, to) = way.ok_or(Unfit::VagueMove(name))?;
            return Ok(Skill::Move { from, to, openings: self.openings(action) });
        }
        let Handling { picked, dropped } = self.table.handling(&action.name).unwrap_or_default();
        let load_change = picked as i64 - dropped as i64;
        let action_type = match (picked > 0, dropped > 0) {
            _ if self.roles.refills.contains(&action.name) => VehicleAction::CHARGE.into(),
            (true, false) => VehicleAction::PICK.into(),
            (false, true) => VehicleAction::DROP.into(),
            _ => name,
        };
        let refill = battery.and_then(|battery| refill(battery, &action.name)).unwrap_or(Refill::FULL);
        Ok(Skill::Work { at: argument(&places(&required)), action_type, refill, load_change })
    }
}

/// `None` for the actor, and for a quantified variable.
fn argument_of(action: &Action, term: &Term) -> Option<Argument> {
    match term {
        Term::Constant(object) => Some(Argument::Constant(object.to_string())),
        Term::Variable(name) => {
            action.params.iter().skip(1).position(|it| it.name == *name).map(Argument::Position)
        }
    }
}

/// Two vehicles would be let into one node that is two places.
fn check_node_ids(places: &BTreeMap<String, Place>) -> Result<(), Unfit> {
    let mut seen: BTreeMap<&str, Vec<&Node>> = BTreeMap::new();
    for Place { node, .. } in places.values() {
        let namesakes = seen.entry(&node.id).or_default();
        let may_share_map =
            |other: &&&Node| other.map.is_none() || node.map.is_none() || other.map == node.map;
        if let Some(other) = namesakes.iter().find(may_share_map) {
            return Err(Unfit::SharedNode(other.place.clone(), node.place.clone(), node.id.clone()));
        }
        namesakes.push(node);
    }
    Ok(())
}

/// A name, or several, as a key of a [`Site`].
fn key(names: impl AsRef<str>) -> String {
    Vec::from_iter(names.as_ref().split_whitespace()).join(" ").to_lowercase()
}

fn by_key<T: Clone>(table: &BTreeMap<String, T>) -> BTreeMap<String, T> {
    table.iter().map(|(name, value)| (key(name), value.clone())).collect()
}

/// The levels at 0 and at 100 %. Unless an action fills the battery to a fixed level, the function counts percent.
fn levels(battery: &Battery) -> Option<(f64, f64)> {
    let filled = battery.refills.iter().filter(|refill| refill.level.1 == 0.0).map(|refill| refill.level.0);
    let (empty, full) = match battery.sign > 0.0 {
        true => (0.0, filled.reduce(f64::max).unwrap_or(100.0)),
        false => (battery.floor, 0.0),
    };
    (full > empty && (full - empty).is_finite()).then_some((empty, full))
}

fn gauge(battery: &Battery) -> Option<Gauge> {
    let (empty, full) = levels(battery)?;
    let term = [&battery.function.predicate].into_iter().chain(&battery.function.args);
    Some(Gauge {
        term: term.map(Name::to_string).collect(),
        empty: battery.sign * empty,
        full: battery.sign * full,
    })
}

/// What an action does to the battery, in percent.
fn refill(battery: &Battery, action: &Name) -> Option<Refill> {
    let (empty, full) = levels(battery)?;
    let (constant, factor) = battery.refills.iter().find(|refill| refill.act.action == *action)?.level;
    Some(Refill { constant: 100.0 * (constant + factor * empty - empty) / (full - empty), factor })
}

#[cfg(test)]
mod tests {
    use lamma_vda5050::{Reading, StepKind};

    use super::*;

    /// Nothing has its usual name or place, the robot is not the first parameter, and the battery counts what is used.
    const DOMAIN: &str = "(define (domain d) (:requirements :typing :numeric-fluents)
      (:types cart box spot) (:constants dock - spot)
      (:predicates (holds ?s - spot ?c - cart) (lies ?b - box ?s - spot) (on ?b - box ?c - cart) (seen ?s - spot))
      (:functions (used ?c - cart))
      (:action Roll :parameters (?b ?a - spot ?c - cart) :precondition (and (holds ?a ?c) (<= (used ?c) 190))
        :effect (and (not (holds ?a ?c)) (holds ?b ?c) (increase (used ?c) 10)))
      (:action up :parameters (?s - spot ?c - cart ?b - box) :precondition (and (holds ?s ?c) (lies ?b ?s))
        :effect (and (not (lies ?b ?s)) (on ?b ?c)))
      (:action down :parameters (?s - spot ?c - cart ?b - box) :precondition (and (holds ?s ?c) (on ?b ?c))
        :effect (and (lies ?b ?s) (not (on ?b ?c))))
      (:action look :parameters (?c - cart ?s - spot) :precondition (holds ?s ?c) :effect (seen ?s))
      (:action rest :parameters (?c - cart) :precondition (holds dock ?c) :effect (assign (used ?c) 0)))";
    const PROBLEM: &str =
        "(define (problem p) (:domain d) (:objects c1 c2 - cart b1 - box North south - spot)
      (:init (holds north c1) (holds dock c2) (lies b1 south) (= (used c1) 0) (= (used c2) 0)))";
    const SETTINGS: &str = r#"agent_types = ["cart"]
        positions = { north = [0, 4], south = [0, -4] }
        vehicles = { C2 = "maker/0042" }
        [layout]
        map = "hall"
        places.SOUTH = { id = "Point 7" }
        lanes."north  South" = { id = "Path 1", max_speed = 0.5 }
        actions."up south" = { type = "lift", parameters = { height = 2 } }"#;

    fn site(domain: &str) -> Result<Site, Unfit> {
        site_with(domain, SETTINGS)
    }

    fn site_with(domain: &str, settings: &str) -> Result<Site, Unfit> {
        load(domain, PROBLEM, settings)
    }

    fn load(domain: &str, problem: &str, settings: &str) -> Result<Site, Unfit> {
        let folder = tempfile::tempdir().unwrap();
        for (name, text) in [("domain.pddl", domain), ("problem.pddl", problem), ("world.toml", settings)] {
            std::fs::write(folder.path().join(name), text).unwrap();
        }
        Site::of(&lamma_world::World::load(folder.path()).unwrap(), |_| true)
    }

    #[test]
    fn steps_and_readings_are_translated_whatever_the_names() {
        let site = site(DOMAIN).unwrap();
        let told = |robot: &str, step: &str| {
            let words = Vec::from_iter(step.split(' ').map(String::from));
            match site.step_kind(robot, &words[0], &words[1..]).unwrap() {
                StepKind::Drive(it) => {
                    format!("{} to {} on {} at {:?}", it.from.id, it.to.id, it.edge, it.max_speed)
                }
                StepKind::Work(it) => format!("{} at {}", it.action.action_type, it.at.unwrap().id),
            }
        };
        assert_eq!(told("c1", "roll south north"), "North to Point 7 on Path 1 at Some(0.5)");
        assert_eq!(told("added", "ROLL north dock"), "dock to North on dock-North at None");
        assert_eq!(told("c1", "up south b1"), "lift at Point 7");
        assert_eq!(told("c1", "up north b1"), "pick at North");
        assert_eq!(told("c1", "down north b1"), "drop at North");
        assert_eq!(told("c1", "look north"), "look at North");
        assert_eq!(told("c1", "rest"), "startCharging at dock");
        let reading = Reading { place: Some("south".into()), battery: Some(75.2) };
        assert_eq!(site.observations("c1", &reading), ["(holds south c1)", "(= (used c1) 50)"]);
        let vehicle = site.vehicle("c2");
        assert_eq!((vehicle.manufacturer.as_deref(), vehicle.serial.as_str()), (Some("maker"), "0042"));
        assert_eq!(site.start("c1"), Some("north"));
        assert_eq!(site.watched_predicates(), ["holds", "on"]);
        let own = ["(holds North c1)".to_owned(), "(on b1 c1)".to_owned()];
        let belief = site.belief("c1", Vec::new(), &own, &["(holds dock c2)".to_owned()]);
        assert_eq!((belief.places, belief.loads), (vec!["north".to_owned()], Some(1)));
        assert!(belief.occupied.is_empty(), "any number of carts fit into the dock");
        assert!(site.unused_lanes().is_empty() && !vehicle.lanes.is_empty());
    }

    #[test]
    fn another_robot_occupies_only_a_place_without_room_for_both() {
        let domain = DOMAIN
            .replace("(:functions (used ?c - cart))", "(:functions (used ?c - cart) (room ?s - spot))")
            .replace("(<= (used ?c) 190))", "(<= (used ?c) 190) (>= (room ?b) 1))")
            .replace(
                "(increase (used ?c) 10)",
                "(increase (used ?c) 10) (decrease (room ?b) 1) (increase (room ?a) 1)",
            );
        let rooms = "(lies b1 south) (= (room north) 0) (= (room south) 1) (= (room dock) 1)";
        let site = load(&domain, &PROBLEM.replace("(lies b1 south)", rooms), SETTINGS).unwrap();
        let others = ["(holds dock c2)".to_owned(), "(holds south c3)".to_owned()];
        assert_eq!(site.belief("c1", Vec::new(), &[], &others).occupied, ["south"]);
    }

    #[test]
    fn a_move_that_uses_up_an_opening_has_no_way_back_and_withdraws_it_when_it_fails() {
        let gated = DOMAIN
            .replace("(seen ?s - spot)", "(seen ?s - spot) (raised ?s - spot)")
            .replace("(and (holds ?a ?c) (<=", "(and (holds ?a ?c) (raised ?b) (<=")
            .replace("(increase (used ?c) 10)", "(increase (used ?c) 10) (not (raised ?b))");
        let args = ["south".to_owned(), "north".to_owned()];
        let raised_by = |parameters: &str| {
            let raise =
                format!("(:action raise :parameters ({parameters}) :effect (raised ?s)) (:action look");
            site(&gated.replace("(:action look", &raise)).unwrap()
        };
        let may_return = |site: &Site| matches!(site.step_kind("c1", "roll", &args), Some(StepKind::Drive(it)) if it.way_back.is_some());
        let controlled = raised_by("?s - spot");
        assert_eq!(controlled.closings("c1", "Roll", &args), ["(not (raised south))"]);
        assert!(!may_return(&controlled));
        assert!(may_return(&site(DOMAIN).unwrap()));
        assert!(raised_by("?c - cart ?s - spot").closings("c1", "roll", &args).is_empty());
    }

    #[test]
    fn two_places_cannot_be_one_node() {
        let error = site_with(DOMAIN, &SETTINGS.replace("Point 7", "North")).unwrap_err().to_string();
        assert!(error.starts_with("the places `north` and `south` both map to the node `North`"), "{error}");
    }

    #[test]
    fn a_lane_that_no_robot_has_is_noticed() {
        let domain = DOMAIN
            .replace("(and (holds ?a ?c) (<=", "(and (holds ?a ?c) (way ?a ?b) (<=")
            .replace("(seen ?s - spot)", "(seen ?s - spot) (way ?a ?b - spot)");
        let problem = PROBLEM.replace(
            "(lies b1 south)",
            "(lies b1 south) (way north dock) (way dock north) (way dock south) (way south dock)",
        );
        assert_eq!(load(&domain, &problem, SETTINGS).unwrap().unused_lanes(), ["north south"]);
    }

    #[test]
    fn moves_that_no_order_can_express_are_refused() {
        for (action, expected) in [
            (":parameters (?c - cart ?s - spot) :effect (holds ?s ?c)", "one origin"),
            (
                ":parameters (?c ?d - cart ?a ?b - spot) :precondition (and (holds ?a ?c) (holds ?a ?d))
                 :effect (and (not (holds ?a ?c)) (not (holds ?a ?d)) (holds ?b ?c) (holds ?b ?d))",
                "a second robot",
            ),
        ] {
            let domain = DOMAIN.replace("(:action look", &format!("(:action odd {action}) (:action look"));
            let error = site(&domain).unwrap_err().to_string();
            assert!(error.contains("`odd`") && error.contains(expected), "{error}");
        }
    }
}
