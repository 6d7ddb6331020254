//! Names as the user wrote them, from `[labels]` in `world.toml`. Results and pages show them, and faults accept them. Inside a
//! team, and in steps and facts, there are only PDDL names.

use std::collections::BTreeMap;
use std::path::Path;

use lamma_pddl::multi_agent::own_name;
use lamma_pddl::{Name, Source};
use lamma_planning::mission::result::RunResult;
use lamma_world::Labels;
use serde::Deserialize;

use super::spec::RunSpec;
use super::user_world::Location;
use super::world::{PddlFiles, WorldSource};

/// In a sentence, these are more likely words than names.
const COMMON_WORDS: &str = "a an and are as be but by for from has in is it its no of on so the to was with";
/// The faults whose second word says whom they strike.
const AIMED: [&str; 8] = ["kill", "pause", "cut", "fail", "disturb", "unable", "slow", "vary"];

/// The written names of a run's world.
#[derive(Debug, Default, Deserialize)]
pub struct WrittenNames {
    #[serde(default)]
    labels: Labels,
    #[serde(skip)]
    source: Option<WorldSource>,
}

/// The PDDL names of a world, by what they name. A robot and its kind, or a tool and a verb, may have the same written name.
struct Names<'a> {
    objects: Vec<&'a str>,
    kinds: Vec<&'a str>,
    actions: Vec<&'a str>,
}

impl WrittenNames {
    /// Reads only the settings, since loading a large world takes long. Whoever loads it reports what is wrong with them.
    pub fn of(source: &WorldSource) -> WrittenNames {
        let WorldSource::Pddl(PddlFiles { world: Some(world), .. }) = source else {
            return WrittenNames::default();
        };
        let Location::Folder(folder) = &world.location else { return WrittenNames::default() };
        let settings = Source::read(folder.join("world.toml")).ok();
        let names = settings.and_then(|settings| toml::from_str(&settings.text).ok()).unwrap_or_default();
        WrittenNames { source: Some(source.clone()), ..names }
    }

    /// Those of the run or the standing team in a folder. Whoever opens it reports what is wrong with its settings.
    pub fn in_folder(folder: &Path) -> WrittenNames {
        RunSpec::read(folder).map(|spec| WrittenNames::of(&spec.source)).unwrap_or_default()
    }

    /// How the user wrote a name.
    pub fn name<'a>(&'a self, name: &'a str) -> &'a str {
        self.labels.of(name)
    }

    /// How the user wrote a job's name. One that is a fact stays as it is.
    pub fn job(&self, name: &str) -> String {
        if name.contains('(') { name.to_owned() } else { self.labels.of_words(name) }
    }

    /// A sentence with the written names, except in its facts and steps.
    pub fn sentence(&self, sentence: &str) -> String {
        if self.labels.0.is_empty() {
            return sentence.to_owned();
        }
        let (mut text, mut depth) = (String::new(), 0_usize);
        for part in sentence.split_inclusive(char::is_whitespace) {
            depth += part.matches('(').count();
            let word = part
                .trim_start_matches('`')
                .trim_end_matches(|it: char| it.is_whitespace() || "`,.;:".contains(it));
            let word = word.strip_suffix("'s").unwrap_or(word);
            // A word with a capital is the user's own.
            let is_name = depth == 0 && !is_common(word) && !word.contains(char::is_uppercase);
            text.push_str(&if is_name { part.replacen(word, self.name(word), 1) } else { part.to_owned() });
            depth = depth.saturating_sub(part.matches(')').count());
        }
        text
    }

    /// The PDDL name of the object that the user means, among those that exist.
    pub fn resolved_object(&self, written: &str, exists: impl Fn(&Name) -> bool) -> String {
        let (own, wanted) = (Name::new(written), written.to_lowercase());
        let labelled =
            self.labels.0.iter().find(|(name, label)| label.to_lowercase() == wanted && exists(name));
        labelled.filter(|_| !exists(&own)).map_or(written, |(name, _)| name.as_str()).to_owned()
    }

    /// The written form of each word that stands for a name in a sentence.
    pub fn in_sentences(&self) -> BTreeMap<String, String> {
        let labels = self.labels.0.iter().filter(|(name, _)| !is_common(name.as_str()));
        labels.map(|(name, label)| (name.to_string(), label.clone())).collect()
    }

    /// Puts them into the jobs and the sentences of a result.
    pub fn show_in(&self, result: &mut RunResult) {
        if self.labels.0.is_empty() {
            return;
        }
        let mut sentences = Vec::from_iter(&mut result.reason);
        sentences.extend(result.faults.iter_mut().chain(&mut result.recoveries).map(|fault| &mut fault.text));
        for job in &mut result.jobs {
            job.name = self.job(&job.name);
            job.place = job.place.as_deref().map(|place| self.name(place).to_owned());
            for robot in &mut job.robots {
                *robot = self.labels.of(robot).to_owned();
            }
            sentences.extend(&mut job.reason);
        }
        for sentence in sentences {
            *sentence = self.sentence(sentence);
        }
    }

    /// A fault with PDDL names in place of written ones.
    pub fn resolved_in_fault(&self, fault: &str) -> String {
        let source = self.source.as_ref().filter(|_| !self.labels.0.is_empty());
        let Some(world) = source.and_then(|it| it.user_world().ok()?) else { return fault.to_owned() };
        let task = &world.task;
        let names = Names {
            objects: task.objects.iter().chain(&task.domain.constants).map(|it| it.name.as_str()).collect(),
            kinds: task.domain.types.iter().map(|it| it.name.as_str()).collect(),
            actions: task.domain.actions.iter().map(|it| own_name(it.name.as_str(), "")).collect(),
        };
        self.resolved(fault, &names)
    }

    /// A name counts only where the fault expects one, since it may also be a number or a keyword.
    fn resolved(&self, fault: &str, names: &Names<'_>) -> String {
        let (written, words) = (split(fault), tokens(fault));
        let (mut resolved, mut is_changed) = (Vec::new(), false);
        // `slot` is the position of the word, or of the list that it is in.
        let (mut at, mut slot, mut is_in_list) = (0, 0, false);
        while at < words.len() {
            if !is_in_list {
                slot = at;
            }
            is_in_list = words[at] == "[" || is_in_list && words[at] != "]";
            let find = |names: &[&str], ending: &str| self.longest_match(&words[at..], names, ending);
            let member = || find(&names.objects, "").or_else(|| find(&names.kinds, "s"));
            let found = match words[..slot].last().map(String::as_str) {
                Some("any" | "each") => find(&names.kinds, ""),
                Some("of" | "move" | "to" | "close") => member(),
                Some("vary") => find(&names.actions, "").or_else(member),
                Some(first) if slot == 1 && AIMED.contains(&first) => member(),
                Some(_) if words[0] == "unable" => find(&names.actions, ""),
                _ => None,
            };
            let (length, word) = found.unwrap_or_else(|| (1, written[at].to_owned()));
            is_changed |= length > 1 || !word.eq_ignore_ascii_case(written[at]);
            resolved.push(word);
            at += length;
        }
        if !is_changed {
            return fault.to_owned();
        }
        resolved.join(" ").replace(" ,", ",").replace("[ ", "[").replace(" ]", "]")
    }

    /// The name whose written form, with the ending, covers the most words at the start, and the number of these words.
    fn longest_match(&self, words: &[String], names: &[&str], ending: &str) -> Option<(usize, String)> {
        let mut longest = None;
        for name in names {
            let label = tokens(&format!("{}{ending}", self.labels.of(name)));
            if words.starts_with(&label) && label.len() > longest.as_ref().map_or(0, |(length, _)| *length) {
                longest = Some((label.len(), format!("{name}{ending}")));
            }
        }
        longest
    }
}

/// The words of a fault, and the marks of its lists.
fn split(text: &str) -> Vec<&str> {
    let mut words = Vec::new();
    for part in text.split_whitespace().flat_map(|word| word.split_inclusive(['[', ']', ','])) {
        let (word, mark) = part.split_at(part.trim_end_matches(['[', ']', ',']).len());
        words.extend([word, mark].into_iter().filter(|it| !it.is_empty()));
    }
    words
}

/// As [`split`], in lower case and without quotation marks.
fn tokens(text: &str) -> Vec<String> {
    split(text).into_iter().map(|word| word.trim_matches(['"', '\'']).to_lowercase()).collect()
}

fn is_common(word: &str) -> bool {
    COMMON_WORDS.split(' ').any(|common| common == word)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn names() -> WrittenNames {
        let labels = "labels = { n7 = '7', a = 'A', lodz = 'Łódź', robot-one = 'Robot One', start-place = 'start', myt = 'мыть', \
                      ox-kind = 'ox', mop-tool = 'mop' }";
        toml::from_str(labels).unwrap()
    }

    #[test]
    fn facts_and_common_words_stay_in_a_sentence() {
        let sentence =
            "myt n7 is a job in `lodz`, where (washed n7) and drive(robot-one, lodz) fail for robot-one.";
        let expected =
            "мыть 7 is a job in `Łódź`, where (washed n7) and drive(robot-one, lodz) fail for Robot One.";
        assert_eq!(names().sentence(sentence), expected);
    }

    #[test]
    fn a_fault_has_names_only_where_they_can_stand() {
        let world = Names {
            objects: vec!["n7", "lodz", "robot-one", "start-place", "ox", "mop-tool"],
            kinds: vec!["ox-kind"],
            actions: vec!["myt", "mop"],
        };
        for (written, resolved) in [
            ("unable ox mop at time 3", "unable ox mop at time 3"),
            ("kill any ox at time 3", "kill any ox-kind at time 3"),
            ("loss 7 of 7", "loss 7 of n7"),
            ("kill 7 at time 7", "kill n7 at time 7"),
            ("kill [7, \"Robot One\"] before [3, 7]", "kill [n7, robot-one] before [3, 7]"),
            (
                "disturb robot one at time 1 move ŁÓDŹ to start",
                "disturb robot-one at time 1 move lodz to start-place",
            ),
            ("unable Robot One мыть at time 3", "unable robot-one myt at time 3"),
            ("kill  n7 before 7", "kill  n7 before 7"),
        ] {
            assert_eq!(names().resolved(written, &world), resolved);
        }
    }
}
