//! Converts between the events of `event` and the released [`record::Entry`].
//!
//! Both are written as the same JSON, so the conversion goes through that. A kind that the released enum lacks becomes an
//! [extension](record::Entry::extension).

use serde_json::json;

use crate::event::{Entry, Line};
use crate::record;

#[doc(hidden)]
impl From<Entry> for record::Entry {
    fn from(entry: Entry) -> Self {
        match entry {
            Entry::Custom(entry) => *entry,
            Entry::Unknown => record::Entry::Unknown,
            // JSON could not carry an infinite time.
            Entry::Applied(step) => record::Entry::Applied(step),
            Entry::Plan(plan) => record::Entry::Plan(plan),
            Entry::Outcome(outcome) => record::Entry::Outcome(outcome),
            entry => match serde_json::from_value(json!(entry)) {
                Ok(record::Entry::Unknown) | Err(_) => record::Entry::extension(&entry),
                Ok(released) => released,
            },
        }
    }
}

#[doc(hidden)]
impl From<record::Entry> for Entry {
    fn from(released: record::Entry) -> Self {
        let json = serde_json::to_value(&released).unwrap_or_default();
        match Entry::from_json(&json) {
            // A user's extension may have the kind of one of these events, and other keys.
            Some(entry) if json!(entry) == json => entry,
            _ => Entry::Custom(Box::new(released)),
        }
    }
}

#[doc(hidden)]
impl From<Line> for record::Line {
    fn from(Line { t, by, entry }: Line) -> Self {
        record::Line { t, by, entry: entry.into() }
    }
}

#[doc(hidden)]
impl From<record::Line> for Line {
    fn from(record::Line { t, by, entry }: record::Line) -> Self {
        Line { t, by, entry: entry.into() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::StepEntry;

    #[test]
    fn an_event_reaches_a_released_program_as_its_variant_or_as_an_extension() {
        let lost = Entry::Lost { robot: "r1".into(), why: "silent".into() };
        let released = record::Entry::Lost { robot: "r1".into(), why: "silent".into() };
        assert_eq!((lost.clone().into(), released.clone().into()), (released, lost));

        let progress = Entry::Progress { attempt: "a".into(), text: "half".into() };
        let released = record::Entry::from(progress.clone());
        assert_eq!(
            released.as_extension(),
            Some(StepEntry::Progress { attempt: "a".into(), text: "half".into() })
        );
        assert_eq!(Entry::from(released), progress);
    }

    #[test]
    fn a_users_own_entry_is_kept_whole() {
        for own in
            [json!({"kind": "sang", "song": 1}), json!({"kind": "removed", "name": "r1", "why": "sold"})]
        {
            let released = record::Entry::extension(&own);
            let entry = Entry::from(released.clone());
            assert_eq!(json!(entry), own);
            assert_eq!(record::Entry::from(entry), released);
        }
    }
}
