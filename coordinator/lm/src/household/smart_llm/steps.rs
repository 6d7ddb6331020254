//! Turns SMART-LLM's calls into the household's steps. As in its own simulator, a call names a type and no place to pick
//! from, and the robot need not have walked there. Whether a step is possible is left to the simulator.

use std::collections::BTreeMap;

use lamma_domains::crews::{Crew, for_loads};
use lamma_domains::nearest::same;
use lamma_domains::robots::{SKILLS, actions_of};

use crate::household::built_in::room::Room;
use crate::household::script::MOST_STEPS;
use crate::{ObjectView, Request, Script, ScriptStep};

/// A robot, as the calls so far leave it.
#[derive(Clone, Default)]
struct Robot<'r> {
    free_at: u32,
    stands_at: Option<&'r str>,
    holds: Option<&'r ObjectView>,
    /// The crew in which it carries a load.
    crew: Option<usize>,
}

pub struct Steps<'r> {
    request: &'r Request,
    room: Room<'r>,
    crews: Vec<Crew>,
    robots: Vec<Robot<'r>>,
    /// Where the calls have put objects.
    moved: BTreeMap<&'r str, &'r str>,
    steps: Vec<ScriptStep>,
}

impl<'r> Steps<'r> {
    pub fn new(request: &'r Request) -> Self {
        let room = Room::new(&request.objects);
        let loads = request.objects.iter().filter(|it| room.affords(&it.name, "pickupable"));
        let lifters = request
            .robots
            .iter()
            .map(|it| it.skills.iter().any(|own| own == "PickupObject").then_some(it.capacity_kg));
        let crews = for_loads(loads.map(|it| (it.name.as_str(), it.mass_kg)), &Vec::from_iter(lifters));
        let robots = vec![Robot::default(); request.robots.len()];
        Steps { request, room, crews, robots, moved: BTreeMap::new(), steps: Vec::new() }
    }

    pub(crate) fn finish(self) -> Result<Script, String> {
        match self.steps.len() {
            0 => Err("the program never calls a skill: call each function with its robots".into()),
            1..=MOST_STEPS => Ok(Script { steps: self.steps }),
            count => Err(format!("steps: found {count}, but the limit is {MOST_STEPS}")),
        }
    }

    /// Adds steps that have their own times. Those of a joint lift are taken as they are.
    pub(crate) fn add_listed(&mut self, mut listed: Vec<ScriptStep>) -> Result<(), String> {
        listed.sort_by_key(|step| step.at);
        for round in listed.chunk_by(|one, other| one.at == other.at) {
            let now = self.robots.iter().map(|robot| robot.free_at).max().unwrap_or(0);
            for ScriptStep { robot, action, args, .. } in round {
                let at = self.request.robots.iter().position(|known| same(&known.name, robot));
                let at = at.ok_or_else(|| format!("{robot:?} is not in the team"))?;
                if !SKILLS.contains(&action.as_str()) && actions_of(SKILLS).contains(action.as_str()) {
                    self.step(at, action, &Vec::from_iter(args.iter().map(String::as_str)), now);
                } else {
                    self.add(action, &[at], args, now)?;
                }
            }
        }
        Ok(())
    }

    /// Adds a call of a skill by a robot or a team at the time `now`, and returns when it ends.
    pub fn add(&mut self, name: &str, team: &[usize], args: &[String], now: u32) -> Result<u32, String> {
        let skill = SKILLS.into_iter().find(|skill| same(skill, name));
        let skill = skill.ok_or_else(|| format!("{name} is neither a skill nor a defined function"))?;
        let is_skilled = |at: usize| self.request.robots[at].skills.iter().any(|own| own == skill);
        let needs_load = ["PutObject", "ThrowObject", "DropHandObject", "SliceObject"].contains(&skill);
        let actor = team
            .iter()
            .copied()
            .min_by_key(|&at| (!is_skilled(at), needs_load != self.robots[at].holds.is_some()));
        let actor = actor.ok_or_else(|| format!("the first argument of {skill} must be a robot"))?;
        let object = match args.first() {
            Some(name) => self.object(name, actor, ["GoToObject", "PickupObject"].contains(&skill))?,
            None => self.robots[actor].holds.ok_or_else(|| format!("{skill} needs an object"))?,
        };
        Ok(match skill {
            "GoToObject" => team.iter().map(|&robot| self.walk(robot, object, now)).max().unwrap_or(now),
            "PickupObject" => self.pick_up(actor, team, object, now),
            "PutObject" => {
                self.put(actor, object, args.get(1).ok_or("PutObject needs a receptacle")?, now)?
            }
            "ThrowObject" | "DropHandObject" => {
                self.robots[actor].holds = None;
                self.moved.extend(
                    self.room.all("Floor").first().map(|it| (object.name.as_str(), it.name.as_str())),
                );
                self.step(actor, skill, &[&object.name], now)
            }
            _ => {
                let liquid = (skill == "FillObject")
                    .then(|| args.get(1).map_or("water".into(), |it| it.to_lowercase()));
                self.walk(actor, object, now);
                self.step(
                    actor,
                    skill,
                    &Vec::from_iter([object.name.as_str()].into_iter().chain(liquid.as_deref())),
                    now,
                )
            }
        })
    }

    /// Of a type, the object that the robot holds, or else one that has been put somewhere. What `is_fetched` is rather a
    /// further one.
    fn object(&self, name: &str, robot: usize, is_fetched: bool) -> Result<&'r ObjectView, String> {
        let whole = name.trim_end_matches("Sliced");
        let meant = self.request.objects.iter().filter(|it| same(&it.name, name) || same(&it.kind, whole));
        let is_held = |it: &ObjectView| self.robots[robot].holds.is_some_and(|held| held.name == it.name);
        let best =
            meant.min_by_key(|it| (!is_held(it), self.moved.contains_key(it.name.as_str()) == is_fetched));
        best.ok_or_else(|| format!("{name:?} is not an object in this scene"))
    }

    fn step(&mut self, robot: usize, action: &str, args: &[&str], now: u32) -> u32 {
        let at = now.max(self.robots[robot].free_at);
        let args = args.iter().map(|arg| (*arg).to_owned()).collect();
        self.steps.push(ScriptStep {
            at,
            robot: self.request.robots[robot].name.clone(),
            action: action.into(),
            args,
        });
        self.robots[robot].free_at = at + 1;
        at + 1
    }

    fn walk(&mut self, robot: usize, to: &'r ObjectView, now: u32) -> u32 {
        let own = &mut self.robots[robot];
        // A helper goes along with the robot that holds the load.
        let is_helping = own.crew.is_some() && own.holds.is_none();
        if own.stands_at.replace(&to.name) == Some(&to.name) || is_helping {
            return now;
        }
        self.step(robot, "GoToObject", &[&to.name], now)
    }

    fn pick_up(&mut self, actor: usize, team: &[usize], object: &'r ObjectView, mut now: u32) -> u32 {
        let name = object.name.as_str();
        let source =
            self.moved.get(name).copied().or(object.parents.first().map(String::as_str)).unwrap_or(name);
        let lifts = |at: &usize| {
            let robot = &self.request.robots[*at];
            robot.capacity_kg >= object.mass_kg && robot.skills.iter().any(|own| own == "PickupObject")
        };
        let strong = [actor].iter().chain(team).copied().find(lifts);
        let is_at_hand = |crew: &Crew| {
            crew.lifts.contains(&object.name) && crew.members.iter().all(|it| team.contains(it))
        };
        let Some(at) = self.crews.iter().position(is_at_hand).filter(|_| strong.is_none()) else {
            let actor = strong.unwrap_or(actor);
            self.walk(actor, object, now);
            self.robots[actor].holds = Some(object);
            return self.step(actor, "PickupObject", &[name, source], now);
        };
        let (crew, members, start) = (self.crews[at].name.clone(), self.crews[at].members.clone(), now);
        for &helper in &members[1..] {
            self.walk(helper, object, start);
            now = now.max(self.step(helper, "SupportObject", &[name], start));
        }
        self.walk(members[0], object, start);
        self.robots[members[0]].holds = Some(object);
        members.iter().for_each(|&member| self.robots[member].crew = Some(at));
        self.step(members[0], "PickupTogether", &[&crew, name, source], now)
    }

    fn put(&mut self, actor: usize, object: &'r ObjectView, place: &str, now: u32) -> Result<u32, String> {
        let named = self.object(place, actor, false);
        let takes_it = named.as_ref().is_ok_and(|place| self.room.accepts(&place.name, &object.name));
        let place =
            if takes_it { named } else { self.object(&format!("{place}Basin"), actor, false).or(named) }?;
        self.walk(actor, place, now);
        self.robots[actor].holds = None;
        self.moved.insert(&object.name, &place.name);
        // Who stood at the object stands at its old place.
        self.robots
            .iter_mut()
            .filter(|it| it.stands_at == Some(&object.name))
            .for_each(|it| it.stands_at = None);
        let Some(at) = self.robots[actor].crew else {
            return Ok(self.step(actor, "PutObject", &[&object.name, &place.name], now));
        };
        let crew = self.crews[at].name.clone();
        let end = self.step(actor, "PutTogether", &[&crew, &object.name, &place.name], now);
        for member in self.robots.iter_mut().filter(|member| member.crew == Some(at)) {
            (member.crew, member.free_at) = (None, end);
        }
        Ok(end)
    }
}
