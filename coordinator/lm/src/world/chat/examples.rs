//! Examples for a chat model, made from the world's own names. They show each kind of work and of constraint, so that some
//! fit any instruction, and a server can cache them all.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::Term;
use serde_json::{Value, json};

use super::commands::{Command, Kind};
use super::goals::Goals;
use super::objects::{shown, type_of};
use super::prompt::Prompt;
use crate::prompting::schema::IMPOSSIBLE;
use crate::world::WorldRequest;
use crate::world::effects::{is_able, is_static};
use crate::world::words::stems;

/// The examples have this many commands.
const COMMANDS: usize = 12;

/// So many choices of objects are tried for one command.
const MOST_TRIES: usize = 8;

/// People's words for the verb "move", which the answer is not to repeat.
const SYNONYMS: [&str; 4] = ["take", "bring", "haul", "deliver"];

/// A command with objects, and a robot that can do it.
struct Sample<'a> {
    command: &'a Command,
    objects: Vec<&'a str>,
    robot: &'a str,
    /// As a person would say it.
    said: String,
    /// Whether the command makes sense for any object of its type.
    suits_all: bool,
}

fn spoken(name: &str) -> String {
    let article = if name.contains(|c: char| c.is_ascii_digit()) { "" } else { "the " };
    format!("{article}{}", name.replace(['-', '_'], " "))
}

impl<'a> Sample<'a> {
    /// Each `turn` has other objects, since a small model repeats those that it sees often.
    fn new(command: &'a Command, turn: usize, prompt: &'a Prompt<'_>) -> Option<Self> {
        let vocabulary = &prompt.goals.vocabulary;
        let listed = prompt.listed_objects(command);
        (turn..turn + MOST_TRIES).chain(0..turn).find_map(|turn| {
            let object = |at: usize| {
                Vec::from_iter(vocabulary.values(&command.slots[at].1)).into_iter().cycle().nth(turn + at)
            };
            let objects: Vec<&Name> = match listed.iter().cycle().nth(turn) {
                Some(objects) => objects.clone(),
                None => (0..command.slots.len()).map(object).collect::<Option<_>>()?,
            };
            let goal =
                command.atom_of(&Vec::from_iter(objects.iter().map(|it| Term::Constant((*it).clone()))));
            let own = objects.iter().copied().filter(|it| vocabulary.robots.contains(*it));
            let robot = own
                .chain(&vocabulary.robots)
                .find(|robot| is_able(vocabulary, prompt.request.facts, (&goal, command.value), robot))?;
            let objects = Vec::from_iter(objects.into_iter().map(|it| shown(vocabulary, it)));
            let said = command.text(&Vec::from_iter(objects.iter().map(|it| spoken(it))));
            let said = match command.kind {
                Kind::Transport => said.replacen("move", SYNONYMS[turn % SYNONYMS.len()], 1),
                // Every other example asks for the result, which the answer is not to repeat either.
                Kind::Work if turn % 2 == 1 && objects.len() == 1 => {
                    let state = command.result();
                    format!(
                        "see that {} is {}{state}",
                        spoken(objects[0]),
                        if command.value { "" } else { "no longer " }
                    )
                }
                _ => said,
            };
            let count = command.slots.first().map_or(0, |(_, param)| vocabulary.values(param).count());
            let suits_all = listed.is_empty() || command.kind == Kind::Transport || listed.len() == count;
            Some(Sample { command, objects, robot: robot.as_str(), said, suits_all })
        })
    }

    /// The command with another phrase for its first object. `{}` stands for that object's type.
    fn about(&self, phrase: &str) -> Option<String> {
        let kind = Some(type_of(&self.command.slots.first()?.1))
            .filter(|kind| *kind != "object" && self.suits_all)?;
        Some(self.command.text(&[&[phrase.replace("{}", kind).as_str()], &self.objects[1..]].concat()))
    }

    /// The words and the command for all objects with a `label`, which is empty or ends with a space.
    fn every(&self, label: &str) -> Option<(String, String)> {
        self.about(&format!("all the {label}{{}}s")).zip(self.about(&format!("every {label}{{}}")))
    }

    /// The words for any two objects, and the commands for two.
    fn two(&self, prompt: &Prompt<'_>) -> Option<(String, [String; 2])> {
        let vocabulary = &prompt.goals.vocabulary;
        let mut all = vocabulary
            .values(&self.command.slots.first()?.1)
            .filter_map(|it| self.about(shown(vocabulary, it)));
        Some((self.about("any two of the {}s")?, [all.next()?, all.next()?]))
    }
}

impl Prompt<'_> {
    /// The words and the command for a group that no action changes: "every heavy tote".
    fn group(&self, samples: &[Sample<'_>]) -> Option<(String, String)> {
        let vocabulary = &self.goals.vocabulary;
        let fixed = vocabulary.domain.predicates.iter().filter(|it| is_static(&vocabulary.domain, &it.name));
        let first = fixed.filter_map(|it| self.request.facts.iter().find(|fact| fact.predicate == it.name));
        let labels =
            Vec::from_iter(first.map(|fact| shown(vocabulary, fact.args.get(1).unwrap_or(&fact.predicate))));
        let all = samples
            .iter()
            .flat_map(|sample| labels.iter().filter_map(|label| sample.every(&format!("{label} "))));
        // Other groups exist only for some instructions.
        let goals = Goals::new(&WorldRequest { instruction: "", ..*self.request }, &BTreeSet::new(), &[]);
        all.into_iter().find(|(_, command)| goals.read(command).is_some())
    }

    /// The kinds of work take turns. Where they are more than the commands, those of the instruction come first.
    fn samples(&self) -> Option<[Sample<'_>; COMMANDS]> {
        let mut all = Vec::from_iter(self.goals.commands.iter().map(|(command, _)| command));
        all.retain(|command| Sample::new(command, 0, self).is_some());
        if all.iter().any(|command| !self.listed_objects(command).is_empty()) {
            all.retain(|command| !self.listed_objects(command).is_empty());
        } else if all.iter().any(|command| command.kind <= Kind::Work) {
            all.retain(|command| command.kind <= Kind::Work);
        }
        if all.len() > COMMANDS {
            let said = stems(self.request.instruction);
            all.sort_by_key(|command| !stems(&command.verb).iter().any(|stem| said.contains(stem)));
        }
        let turns = all.iter().cycle().take(COMMANDS).enumerate();
        Vec::from_iter(turns.filter_map(|(turn, it)| Sample::new(it, turn, self))).try_into().ok()
    }

    /// Instructions with the lists of their answers.
    pub(super) fn examples(&self) -> Vec<(String, Value)> {
        let Some(samples) = &self.samples() else { return Vec::new() };
        let [plain, second, hinted, first, later, due, awaited, waiting, guarded, counted, all, spared] =
            samples;
        let entry = |goal: Value, sample: &Sample<'_>| match self.allocates {
            true => json!({"goal": goal, "allocated": [sample.robot]}),
            false => goal,
        };
        let goal = |sample: &Sample<'_>| entry(sample.command.text(&sample.objects).into(), sample);
        let commands = || self.goals.commands.iter().map(|(command, _)| command);
        let [avoided, closed] = [(2, [due, guarded]), (0, [spared, spared])].map(|(turn, work)| {
            let trip =
                commands().find(|it| it.kind == Kind::Travel).and_then(|it| Sample::new(it, turn, self));
            let place = trip.and_then(|it| it.objects.get(1).copied());
            place
                .or_else(|| self.idle_place(&work.map(|it| &it.objects[..]).concat()))
                .unwrap_or(guarded.robot)
        });
        let idle = self.request.vocabulary.robots.last().map_or(all.robot, Name::as_str);
        let unit = if self.request.vocabulary.time_unit.is_some() { "minutes" } else { "steps" };
        let mut found = vec![(
            format!(
                "You have 20 {unit} to {}. Also {}, and stay away from {}.",
                due.said,
                guarded.said,
                spoken(avoided)
            ),
            json!([goal(due), format!("within 20 {unit}"), goal(guarded), format!("avoid {avoided}")]),
        )];
        // One with the world's own objects, or nearer to the instruction, makes a small model refuse paraphrases.
        found.insert(0, ("Sing us a song about unicorns.".to_owned(), json!([IMPOSSIBLE])));
        found.push((
            format!("{} is off duty, so somebody else has to {}.", idle, all.said),
            json!([goal(all), format!("avoid {idle}")]),
        ));
        found.push((
            format!("{} is blocked. I want {} to {}.", spoken(closed), spared.robot, spared.said),
            json!([goal(spared), format!("by {}", spared.robot), format!("avoid {closed}")]),
        ));
        if let (Some((two, chosen)), Some((each, every))) =
            (counted.two(self), self.group(samples).or(all.every("")))
        {
            found.push((
                format!("{two}, whichever you like."),
                json!(chosen.map(|it| entry(it.into(), counted))),
            ));
            found.push((format!("{each}."), json!([entry(every.into(), all)])));
        }
        if let Some(((each, every), object)) = second.every("").zip(second.objects.first()) {
            let answer = json!([entry(every.into(), second), format!("except {object}")]);
            found.push((format!("{each} but {}.", spoken(object)), answer));
        }
        if let Some((quantity, ..)) = self.quantities().next().filter(|_| !self.request.vocabulary.has_jobs())
        {
            found.push((
                format!("Get {} up to 7.", spoken(&quantity)),
                json!([format!("set {quantity} to 7")]),
            ));
        }
        // A small model follows the last examples best, and an order is what it loses first.
        found.extend([
            (
                format!("{}, then have {} {}.", first.said, later.robot, later.said),
                json!([goal(first), "then", goal(later), format!("by {}", later.robot)]),
            ),
            (
                format!("Please {}, but only after you {}.", waiting.said, awaited.said),
                json!([goal(awaited), "then", goal(waiting)]),
            ),
        ]);
        if let Some(it) = samples.iter().rfind(|it| it.command.kind == Kind::Work && it.objects.len() == 1) {
            let (thing, not) = (spoken(it.objects[0]), if it.command.value { "not " } else { "" });
            found.push((format!("Why is {thing} still {not}{}?", it.command.result()), json!([goal(it)])));
        }
        found
            .push((format!("The boss is upset, somebody forgot to {}.", hinted.said), json!([goal(hinted)])));
        let delivery =
            commands().find(|it| it.kind == Kind::Transport).and_then(|it| Sample::new(it, 4, self));
        if let Some(delivery) = delivery
            && let [thing, place] = delivery.objects[..]
        {
            found.push((
                format!("I'm stuck here in {} without {}.", spoken(place), spoken(thing)),
                json!([goal(&delivery)]),
            ));
        }
        found.push((
            format!("Could you {} and {}?", plain.said, second.said),
            json!([goal(plain), goal(second)]),
        ));
        found
    }
}
