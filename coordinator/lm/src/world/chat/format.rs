//! The format of the answer as a large model is told it, and the entries that only this format has in full.
//!
//! A small model is offered a modifier such as "by r1" only where the instruction has words for it (`modifiers.rs`). A large
//! model may use any, about any object.

use lamma_pddl::Name;
use serde_json::{Value, json};

use super::cues;
use super::objects::{joined, shown};
use super::prompt::{EXTENT, Prompt, signature};
use crate::text::letter_case::strip_prefix;
use crate::world::WorldRequest;
use crate::world::built_in::grammar::times::earliest_times;

const TASK: &str = r#"A person tells a robot team what is wanted, in any language and in any words, perhaps by naming a problem. Translate that into the commands below. Give only the commands that are asked for: a planner works out the steps, the routes and who does what. Decide descriptions and conditions by the facts below.
Answer with JSON: {"steps": [ENTRY, …], "unused": [TEXT, …]}

An ENTRY is one of these:
- A command, with the name of an object in the place of each TYPE. "any TYPE" leaves the choice to the planner, and "every TYPE" stands for all objects of the type. For any other group, give a command for each member.
- {"count": N, "of": [COMMAND, …]}: any N of these commands.
- {"pddl": CONDITION}: a goal that no command expresses, such as (or A B) or (>= (f x) 5). It may stand wherever a command may.
- "then": the commands after it are completed after all commands before it. The work on them may begin earlier.
- {"after": [N, …]}: the command before it is completed after these earlier commands, counted from 1.
- "by ROBOT", "not by ROBOT", "except OBJECT" (after "every") and "within N UNIT": each qualifies only the command before it. Several "by" allow any of those robots. Name robots only if the person restricts them.
- "avoid OBJECT": no robot enters this place or handles this object. If it is a robot, that robot does nothing.
- {"never": COMMAND} or {"never": {"action": NAME, "args": [OBJECT or "*", …]}}: this must not happen. A "by ROBOT" after it forbids it only to that robot.
- {"always": COMMAND}: its result holds now, and must hold throughout.
- {"unclear": WORDS}: these words are a question, are too ambiguous to act on, or ask for something that no entry expresses.
- "impossible": the world has no such object, or no command with that meaning. Never put a different one in its place."#;

const EARLIEST: &str = r#"- "not before N UNIT": the work on the command before it does not begin until this time, counted from the start."#;

const UNUSED: &str = r#"The answer must account for every object, robot, negation and time that the person mentions. List in "unused" those that rightly lead to no entry: the name of an object that is only a landmark, part of a condition, compared, excepted or taken back, and the exact words of a negation that forbids nothing or of a time that is no deadline."#;

const FACTS: &str = r#"Among the facts, "p b: a1, a2" stands for (p a1 b) and (p a2 b), and "a p: b1, b2" for (p a b1) and (p a b2). Whatever is not listed is false, unless the list says that it is incomplete."#;

impl Prompt<'_> {
    /// The beginning of a large model's prompt.
    pub(super) fn full_format(&self) -> Vec<String> {
        let vocabulary = self.request.vocabulary;
        let mut lines = vec![TASK.to_owned()];
        lines.extend(vocabulary.has_clock.then(|| EARLIEST.to_owned()));
        lines.extend(vocabulary.is_for_standing_team.then(|| format!("- {EXTENT}")));
        let units = if vocabulary.time_unit.is_some() { "steps, seconds, minutes, hours" } else { "steps" };
        lines.extend([
            format!("\n{UNUSED}\n{FACTS}\n"),
            format!("Units: {units}"),
            self.terms(),
            self.actions(),
        ]);
        lines
    }

    /// The actions that a prohibition may name, without their actors.
    pub(super) fn actions(&self) -> String {
        let actions = self.request.vocabulary.domain.actions.iter();
        format!(
            "Actions: {}",
            joined(actions.map(|it| signature(&it.name, it.params.get(1..).unwrap_or_default())))
        )
    }

    /// The entry that a large model's text stands for, if the text is no command.
    pub(super) fn any_modifier(&self, text: &str) -> Option<Value> {
        let vocabulary = self.request.vocabulary;
        let object = |prefix: &str| self.object_called(strip_prefix(text, prefix)?.trim());
        let robot =
            |prefix: &str| object(prefix).filter(|it| vocabulary.robots.contains(*it)).map(Name::as_str);
        let time = || {
            let instruction = strip_prefix(text, "within ").or(strip_prefix(text, "by "))?;
            // Half of "1 hour 30 minutes" would be a wrong deadline, so such a text goes back for repair.
            match &cues::times(&WorldRequest { instruction, ..*self.request })[..] {
                [time] => time.value,
                _ => None,
            }
        };
        let earliest = || {
            strip_prefix(text, "not before ")?;
            match &earliest_times(&WorldRequest { instruction: text, ..*self.request })[..] {
                [time] if time.bytes.end == text.len() => time.value,
                _ => None,
            }
        };
        if text.eq_ignore_ascii_case("then") {
            Some(json!({"then": true}))
        } else if let Some(time) = earliest() {
            Some(json!({"earliest": time}))
        } else if let Some(robot) = robot("by ") {
            Some(json!({"robots": [robot]}))
        } else if let Some(robot) = robot("not by ").or(robot("not ")) {
            Some(json!({"not by": [robot]}))
        } else if let Some(object) = object("except ") {
            Some(json!({"except": object.as_str()}))
        } else if let Some(object) = object("avoid ") {
            Some(self.avoidance(object))
        } else if let Some(command) = strip_prefix(text, "never ") {
            Some(json!({"never": command}))
        } else if let Some(time) = time() {
            Some(json!({"within": time}))
        } else {
            self.any_amount(text)
        }
    }

    fn object_called(&self, text: &str) -> Option<&Name> {
        let vocabulary = self.request.vocabulary;
        let objects = &vocabulary.objects.types;
        let named = objects.get_key_value(&Name::new(text)).map(|(name, _)| name);
        named.or_else(|| objects.keys().find(|it| shown(vocabulary, it).eq_ignore_ascii_case(text)))
    }

    /// "Set tank2 level to 40", for a number that the instruction does not say.
    fn any_amount(&self, text: &str) -> Option<Value> {
        let rest = strip_prefix(text, "set ")?;
        self.quantities().find_map(|(words, term, now)| {
            let number = strip_prefix(strip_prefix(rest, &words)?, " to ")?;
            let wanted = number.parse::<f64>().ok().filter(|it| it.is_finite())?;
            Some(json!({"pddl": format!("({} {term} {wanted})", if wanted < now { "<=" } else { ">=" })}))
        })
    }
}
