//! The hidden facts of a run, grouped by what they are about.

use std::collections::BTreeMap;

use lamma_team::account::{Spans, words};

use super::beliefs::Beliefs;

use super::run::Run;

/// The places of one object, or one other hidden fact.
pub(crate) struct Subject<'a> {
    pub name: String,
    pub facts: Vec<HiddenFact<'a>>,
}

pub(crate) struct HiddenFact<'a> {
    /// Where it puts its object on the map.
    pub place: Option<usize>,
    pub held: &'a Spans,
    pub believed: &'a Spans,
    pub unknown: &'a Spans,
}

impl Subject<'_> {
    pub(crate) fn was_ever_wrong(&self) -> bool {
        self.facts.iter().any(|fact| fact.held.0 != fact.believed.0)
    }
}

/// All that is hidden in a run, by name.
pub(crate) fn subjects(run: &Run) -> Vec<Subject<'_>> {
    let Beliefs { predicates, believed, unknown } = &run.beliefs;
    if predicates.all().is_empty() {
        return Vec::new();
    }
    let all = run.facts.all().chain(believed.all()).chain(unknown.all()).map(|(text, _)| text);
    let hidden = all.filter(|text| predicates.find(words(text).0).is_some());
    let texts = BTreeMap::from_iter(hidden.map(|text| (text.to_lowercase(), text)));
    let mut subjects: BTreeMap<String, Subject<'_>> = BTreeMap::new();
    for text in texts.into_values() {
        let placing = run.motion.as_ref().and_then(|motion| motion.placing(text, &run.history.names));
        let name = placing.map_or(text.to_owned(), |(thing, _)| format!("{} of {thing}", words(text).0));
        let subject = subjects.entry(name.to_lowercase()).or_insert(Subject { name, facts: Vec::new() });
        subject.facts.push(HiddenFact {
            place: placing.map(|(_, place)| place),
            held: run.facts.held(text),
            believed: believed.held(text),
            unknown: unknown.held(text),
        });
    }
    subjects.into_values().collect()
}

#[cfg(test)]
mod tests {
    use lamma_protocol::record::RawLine;
    use serde_json::{Value, json};

    use super::*;

    fn replayed(lines: impl IntoIterator<Item = Value>) -> Run {
        let mut run = Run::default();
        for mut line in lines {
            (line["t"], line["by"]) = (json!(0), json!("simulator"));
            run.learn(&RawLine::new(&line.to_string()).unwrap()).unwrap();
        }
        run
    }

    fn places(subject: &Subject<'_>, time: f64, spans: impl Fn(&HiddenFact<'_>) -> Spans) -> Vec<usize> {
        subject.facts.iter().filter(|fact| spans(fact).contains(time)).filter_map(|fact| fact.place).collect()
    }

    #[test]
    fn a_hidden_object_has_its_true_and_its_believed_places() {
        let (here, there) = ("(on box a)", "(on box b)");
        let run = replayed([
            json!({"kind": "map", "places": ["a", "b"], "object_at": ["on"]}),
            json!({"kind": "world", "facts": [there, "(lit a)"]}),
            json!({"kind": "truth", "facts": [there, "(clear a b)"]}),
            json!({"kind": "belief", "time": 0, "added": [here, "(clear a b)"], "unknown": [here, there], "known": []}),
            json!({"kind": "belief", "time": 2, "added": [there], "deleted": [here], "unknown": [], "known": [here, there]}),
        ]);
        let subjects = subjects(&run);
        let [lane, placed] = &subjects[..] else { panic!("{} subjects", subjects.len()) };
        assert_eq!((lane.name.as_str(), lane.was_ever_wrong()), ("(clear a b)", false));
        assert_eq!((placed.name.as_str(), placed.was_ever_wrong()), ("on of box", true));
        assert_eq!(places(placed, 1.0, |fact| fact.held.clone()), [1]);
        assert_eq!(places(placed, 1.0, |fact| fact.believed.clone()), [0]);
        assert_eq!(places(placed, 1.0, |fact| fact.unknown.clone()), [0, 1]);
        assert_eq!(places(placed, 2.0, |fact| fact.believed.clone()), [1]);
        assert_eq!(places(placed, 2.0, |fact| fact.unknown.clone()), [0; 0]);
    }

    #[test]
    fn a_run_that_hides_nothing_has_no_subjects() {
        assert!(subjects(&replayed([json!({"kind": "world", "facts": ["(lit a)"]})])).is_empty());
    }
}
