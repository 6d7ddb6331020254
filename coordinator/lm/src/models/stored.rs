//! The cassettes of earlier releases. Each line is converted when it is loaded, and its answer then gets today's checks.
//!
//! Up to 0.1.8, a line does not store its question, which is recognised in the text of the recorded request instead. The
//! texts here are those of the releases, and do not follow today's prompts.

use std::collections::BTreeSet;
use std::path::Path;

use lamma_chat::cassette::{FORMAT, Line, unpacked};
use lamma_chat::json::json_part;
use lamma_chat::question::{Subject, World};
use lamma_chat::refusal;
use lamma_chat::transport::TransportError;
use lamma_domains::records::records;
use lamma_pddl::decode;

use crate::prompting::objections::Dialogue;
use crate::prompting::profile::Profile;

/// The schema of the first release's one question. Today, its answer is taken for that of the first module which is asked.
const WHOLE_READING: &str = "decomposition";

/// Whether the answers of a format were recorded with other checks than today's.
pub(super) fn predates_checks(format: Option<u32>) -> bool {
    format < Some(FORMAT)
}

/// Gives a line what today's would have in its place.
pub(super) fn convert(line: &mut Line) {
    // Profiles came with format 8.
    if line.format < Some(8) {
        line.profile = Profile::Small.stored();
    }
    // Up to format 5, a refusal among the model's thoughts counted as one, so no repair of such an answer was recorded.
    if let Some(reply) = line.reply.as_ref().filter(|_| line.format < Some(6))
        && lamma_chat::json::without_thoughts(&reply.content) != reply.content
        && json_part(&reply.content).is_none()
        && let Some(words) = refusal::in_words(&reply.content)
    {
        (line.reply, line.error) = (None, Some(TransportError::Refused(words)));
    }
}

/// Whether `--lm` names a cassette in which SMART-LLM's plans follow on LaMMA-P's modules, as they do up to format 6. Its own
/// stages would not ask for those answers.
pub fn has_plans_after_modules(spec: &str) -> bool {
    let last_line = |text: String| records(&text).last()?.read::<Line>().ok();
    replayed_text(spec).and_then(last_line).is_some_and(|line| line.format < Some(7))
}

/// Whether `--lm` names a cassette in which the model has chosen robots along with a world's goals, as it did in runs up to
/// 0.2.0. Such a cassette has no answer to a question about bids.
pub fn has_robots_in_goals(spec: &str) -> bool {
    replayed_text(spec).is_some_and(|text| text.contains(r#"\"allocated\": the robots that are to do it"#))
}

fn replayed_text(spec: &str) -> Option<String> {
    decode(&unpacked(Path::new(spec.strip_prefix("replay:")?)).ok()?).ok()
}

/// A recorded request without a stored question.
pub(super) struct EarlierRequest<'a> {
    pub dialogue: &'a Dialogue,
    /// The name of its schema, unless the server took none.
    pub module: Option<&'a str>,
    pub format: Option<u32>,
}

impl EarlierRequest<'_> {
    /// Whether it asks a module about this subject.
    pub fn asks(&self, module: &str, subject: &Subject) -> bool {
        if self.module == Some(WHOLE_READING) || self.dialogue.system().contains("Say what shall be TRUE") {
            return ["parts", "facts"].contains(&module) && self.lists_scene(subject);
        }
        // Up to format 4, some prompts left the planner's objections out.
        let has_objections = if self.format.is_none() && ["robots", "goals"].contains(&module) {
            self.dialogue.objections <= subject.objections
        } else {
            self.dialogue.objections == subject.objections
        };
        self.module.is_none_or(|own| own == module)
            && has_objections
            && self.has_words(module, subject)
            && (["order", "goals"].contains(&module) || self.fits_household(&subject.world))
    }

    /// Whether it asks for the robots or the steps of the same instruction, whatever its sub-tasks. Today's checks may read
    /// the earlier answers otherwise, or choose other robots.
    pub fn follows_up(&self, module: &str, subject: &Subject) -> bool {
        let (said, instruction) = (self.dialogue.said.as_str(), &subject.instruction);
        let is_about = match module {
            "robots" => said.starts_with(&format!("The job: {instruction}\n")),
            "plan" => !subject.items.is_empty() && said.starts_with(&format!("{instruction}\n1. ")),
            _ => false,
        };
        is_about
            && self.module == Some(module)
            && self.dialogue.objections == subject.objections
            && self.fits_household(&subject.world)
    }

    /// Up to format 6, an answer about a PDDL world was replayed with any model and seed.
    pub(crate) fn suits_any_sampling(&self, module: &str) -> bool {
        module == "goals" && self.format < Some(7)
    }

    /// How many facts of a PDDL world it shows. A standing team may have read one instruction in several states.
    pub(crate) fn shared_facts(&self, world: &World) -> usize {
        let shown = self.dialogue.said.split('(').filter_map(|part| Some(part.split_once(')')?.0));
        BTreeSet::from_iter(shown).into_iter().filter(|fact| world.facts.contains(*fact)).count()
    }

    fn has_words(&self, module: &str, subject: &Subject) -> bool {
        let Subject { instruction, items, .. } = subject;
        let said = self.dialogue.said.as_str();
        let numbered = Vec::from_iter((1..).zip(items).map(|(number, item)| format!("{number}. {item}")));
        let list = numbered.join("\n");
        let ends_with_lines = |text: &str| said == text || said.ends_with(&format!("\n{text}"));
        let is_for_steps = self.dialogue.system().contains("The actions, with what they are done to:");
        let is_smart_llm = || {
            format!("{said}\n").contains(&format!("Task: {instruction}\n"))
                && items.iter().all(|item| said.contains(item))
        };
        match module {
            "parts" => said == instruction && !is_for_steps,
            "facts" if said.contains("The whole instruction: ") => {
                ends_with_lines(&format!("The whole instruction: {instruction}\n{list}"))
            }
            "facts" => ends_with_lines(&list),
            "robots" => self.allocates(instruction, &numbered),
            "order" => said == list,
            "plan" if is_for_steps => said == [vec![instruction.clone()], numbered].concat().join("\n"),
            "plan" if said.starts_with("Instruction: ") => {
                self.lists_scene(subject)
                    && said.contains(&list)
                    && said.contains("\nSub-tasks and who does them:") != items.is_empty()
            }
            "plan" => !items.is_empty() && is_smart_llm(),
            "functions" | "coalitions" => self.module.is_some() && is_smart_llm(),
            "goals" => ends_with_lines(&format!("Instruction: {instruction}")),
            "verification" => said == format!("Person: {instruction}\nCommands: {}", items.concat()),
            _ => false,
        }
    }

    /// Whether a request of the first release has the instruction, the objects and the team of a subject.
    fn lists_scene(&self, Subject { instruction, world, .. }: &Subject) -> bool {
        let Some(scene) = self.dialogue.said.strip_prefix(&format!("Instruction: {instruction}\n\nObjects"))
        else {
            return false;
        };
        let objects = scene.split("\n\n").next().unwrap_or_default();
        let listed = match objects.strip_prefix(": ") {
            Some(names) => Vec::from_iter(names.split(", ")),
            None => objects.lines().skip(1).filter_map(|line| line.split(';').next()).collect(),
        };
        let present = BTreeSet::from_iter(world.facts.iter().filter_map(|fact| fact.strip_prefix("object ")));
        let team = scene.split_once("\nTeam:\n").map_or("", |(_, rest)| rest).lines();
        let robots = team.map_while(|line| Some(line.split_once(": ")?.0.to_owned()));
        objects.starts_with(": ") == world.is_bare
            && BTreeSet::from_iter(listed) == present
            && BTreeSet::from_iter(robots) == world.robots
    }

    /// Whether it asks who does these numbered sub-tasks.
    fn allocates(&self, instruction: &str, subtasks: &[String]) -> bool {
        let said = self.dialogue.said.as_str();
        if let Some(list) = said.strip_prefix(&format!("The job: {instruction}\n")) {
            return list.lines().count() == subtasks.len()
                && list
                    .lines()
                    .zip(subtasks)
                    .all(|(line, subtask)| line.starts_with(&format!("{subtask} (")));
        }
        // Up to format 4, the prompt had only the instruction's words for each sub-task.
        let instruction = instruction.to_lowercase();
        let is_quoted = |line: &str| {
            let words = line.split_once(". ").and_then(|(_, rest)| rest.rsplit_once(" (needs"));
            words.is_some_and(|(words, _)| instruction.contains(&words.to_lowercase()))
        };
        said.lines().count() == subtasks.len() && said.lines().all(is_quoted)
    }

    /// Whether the types and the robots that it lists, if it lists any, are those of a household.
    fn fits_household(&self, world: &World) -> bool {
        let system = self.dialogue.system();
        let is_same = |listed: Vec<&str>, names: &BTreeSet<String>| {
            listed.len() == names.len() && listed.iter().all(|name| names.contains(*name))
        };
        if let Some((_, room)) = system.split_once("In this room there are: ") {
            let types = room.split_once('.').map_or(room, |(types, _)| types);
            // Later formats tell the places only where the instruction needs them.
            let hides_places = !room.contains("\nIn or on ");
            if !is_same(types.split(", ").collect(), &world.names)
                || self.format < Some(7) && hides_places != world.is_bare
            {
                return false;
            }
        }
        if let Some((_, team)) = system.split_once("The robots and their skills:\n") {
            let robots = team.lines().take_while(|line| line.contains("; lifts "));
            let names = robots.filter_map(|line| Some(line.split_once(':')?.0));
            return is_same(names.collect(), &world.robots);
        }
        true
    }
}
