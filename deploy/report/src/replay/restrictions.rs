//! What has restricted a standing team, and when: hung steps, closed lanes, rules, and robots that take no work.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use lamma_protocol::record::Restriction;

/// Of those that are over, the newest are kept.
const MOST_ENDED: usize = 2_000;

#[derive(Clone, Copy)]
pub(crate) struct Moment {
    /// Logical time, which stands still while no step ends.
    pub logical: f64,
    /// Microseconds from the start of the run.
    pub wall_us: u64,
}

#[derive(Default)]
pub(crate) struct Restrictions {
    in_force: BTreeMap<Restriction, Moment>,
    ended: VecDeque<(Restriction, Moment, Moment)>,
}

impl Restrictions {
    /// Takes all that are in force now.
    pub(super) fn update(&mut self, now: Moment, restrictions: Vec<Restriction>) {
        let mut before = std::mem::take(&mut self.in_force);
        for restriction in BTreeSet::from_iter(restrictions) {
            let since = before.remove(&restriction).unwrap_or(now);
            self.in_force.insert(restriction, since);
        }
        self.ended.extend(before.into_iter().map(|(restriction, since)| (restriction, since, now)));
        self.ended.drain(..self.ended.len().saturating_sub(MOST_ENDED));
    }

    /// Each with its begin, and its end if it is over.
    pub fn all(&self) -> impl Iterator<Item = (&Restriction, Moment, Option<Moment>)> {
        let ended = self.ended.iter().map(|(restriction, from, to)| (restriction, *from, Some(*to)));
        ended.chain(self.in_force.iter().map(|(restriction, from)| (restriction, *from, None)))
    }
}

#[cfg(test)]
mod tests {
    use lamma_protocol::record::RestrictionCause;

    use super::*;

    fn update(restrictions: &mut Restrictions, t: u64, texts: &[&str]) {
        let closed = |text: &&str| Restriction {
            cause: RestrictionCause::Closed,
            text: (*text).into(),
            robot: None,
            objects: BTreeSet::new(),
        };
        restrictions.update(Moment { logical: 0.0, wall_us: t }, texts.iter().map(closed).collect());
    }

    #[test]
    fn a_restriction_lasts_while_it_is_listed_and_only_ended_ones_are_forgotten() {
        let mut restrictions = Restrictions::default();
        update(&mut restrictions, 1, &["gate"]);
        update(&mut restrictions, 2, &["gate", "lane"]);
        update(&mut restrictions, 3, &["gate"]);
        let spans = restrictions
            .all()
            .map(|(it, from, to)| (it.text.as_str(), from.wall_us, to.map(|to| to.wall_us)));
        assert_eq!(Vec::from_iter(spans), [("lane", 2, Some(3)), ("gate", 1, None)]);
        for t in 4..2 * MOST_ENDED as u64 {
            update(&mut restrictions, t, &["gate", &t.to_string()]);
        }
        assert_eq!(restrictions.all().count(), MOST_ENDED + 2);
        assert!(restrictions.all().any(|(it, from, _)| it.text == "gate" && from.wall_us == 1));
    }
}
