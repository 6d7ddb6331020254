//! The cases of suite 3. Each has a world of its own, so that they are independent samples. Worlds and faults are drawn
//! from the case's name alone: no plan of any method has a part in them.

mod floor;
mod site;

use std::path::{Path, PathBuf};

use lamma_domains::seed::Seed;
use lamma_team::error::Failure;
use lamma_world::write_new;

use self::site::{ROBOTS, Site, both_ways};

/// A goal is in time until then: about one and a half times the makespan without faults.
pub const DEADLINE_3: f64 = 40.0;

/// The options of `lamma run` that every method gets.
pub const OPTIONS_3: [&str; 4] = [
    // The final search would change lamma's own assignments, and no plugged-in ones.
    "--no-improve",
    // A method that cannot keep one window still delivers the other totes.
    "--best-effort",
    // On a busy host, no robot is taken for lost.
    "--stall-limit=120",
    "--join-limit=120",
];

const CASES_OF_A_KIND: usize = 8;

/// Faults strike at a logical time from 3 to 12.
const FIRST_TIME: usize = 3;
const TIMES: usize = 10;

const KINDS: [Kind; 9] = [
    Kind { name: "failing", site: Site::Plain, troubles: &[Trouble::Fail, Trouble::Fail] },
    Kind { name: "slow", site: Site::Plain, troubles: &[Trouble::Slow(4)] },
    Kind { name: "hung", site: Site::Plain, troubles: &[Trouble::Hang] },
    Kind { name: "dead", site: Site::Plain, troubles: &[Trouble::Kill] },
    Kind { name: "closed", site: Site::Plain, troubles: &[Trouble::Close(2)] },
    Kind { name: "urgent", site: Site::UrgentTotes, troubles: &[Trouble::Slow(2), Trouble::Fail] },
    Kind { name: "search", site: Site::HiddenTotes, troubles: &[Trouble::Fail] },
    Kind { name: "blocked", site: Site::BlockedLanes, troubles: &[Trouble::Slow(2)] },
    Kind {
        name: "mixed",
        site: Site::HiddenTotes,
        troubles: &[Trouble::Close(1), Trouble::Hang, Trouble::Kill],
    },
];

struct Kind {
    name: &'static str,
    site: Site,
    troubles: &'static [Trouble],
}

#[derive(Clone, Copy)]
enum Trouble {
    Fail,
    /// By this factor, for good.
    Slow(u8),
    /// One step takes 20 units, and holds its places meanwhile.
    Hang,
    Kill,
    /// So many lanes.
    Close(usize),
}

impl Trouble {
    fn fault(self, robot: usize, random: &mut Seed) -> String {
        let moment = format!("r{robot} at time {}", FIRST_TIME + random.below(TIMES));
        match self {
            Trouble::Fail => format!("fail {moment}"),
            Trouble::Slow(factor) => format!("slow {moment} by {factor}"),
            Trouble::Hang => format!("slow {moment} by 20 for 1"),
            Trouble::Kill => format!("kill {moment}"),
            Trouble::Close(count) => {
                let lanes = floor::draw_closures(random, count);
                let facts = lanes.into_iter().flat_map(|lane| both_ways("clear", lane));
                format!(
                    "disturb {moment} set{}",
                    String::from_iter(facts.map(|fact| format!(" (not {fact})")))
                )
            }
        }
    }
}

/// A case of suite 3.
pub struct FrozenCase {
    /// Its name in tables, which no other case's name contains.
    pub name: String,
    kind: &'static Kind,
}

impl FrozenCase {
    /// Those whose name contains `only`; at least one.
    pub fn named(only: Option<&str>) -> Result<Vec<FrozenCase>, Failure> {
        let only = only.unwrap_or_default();
        let of_kind = |kind: &'static Kind| {
            (1..=CASES_OF_A_KIND).map(move |n| FrozenCase { name: format!("{}-{n}", kind.name), kind })
        };
        let cases = Vec::from_iter(KINDS.iter().flat_map(of_kind).filter(|case| case.name.contains(only)));
        if cases.is_empty() {
            return Err(Failure::bad_input(format!(
                "no case name in suite 3 contains `{only}`: the cases are named KIND-1 to \
                 KIND-{CASES_OF_A_KIND}, where KIND is one of {}",
                KINDS.map(|kind| kind.name).join(", ")
            )));
        }
        Ok(cases)
    }

    /// Its entry in a campaign's `faults`. Each fault strikes another robot.
    pub fn faults(&self) -> Vec<String> {
        let mut random = Seed::new(0, &["faults", &self.name]);
        let mut robots = Vec::from_iter(1..=ROBOTS);
        let line = |trouble: &Trouble| {
            let robot = robots.swap_remove(random.below(robots.len()));
            format!("{}: {}", self.name, trouble.fault(robot, &mut random))
        };
        self.kind.troubles.iter().map(line).collect()
    }

    fn files(&self) -> [(&'static str, String); 3] {
        self.kind.site.files(&mut Seed::new(0, &["world", &self.name]))
    }

    /// Writes its world below `.lamma`, where a resumed run finds it again.
    pub fn world(&self) -> Result<PathBuf, Failure> {
        let (folder, files) = (Path::new(".lamma/suite-3").join(&self.name), self.files());
        write_new(&folder, &files.each_ref().map(|(name, text)| (*name, text.as_str())))?;
        Ok(folder)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Published results depend on all of this. What should be different makes the next suite.
    #[test]
    fn suite_3_never_changes() {
        let cases = FrozenCase::named(None).unwrap();
        let mut sum = crc32fast::Hasher::new();
        for case in &cases {
            let texts = case.files().into_iter().map(|(_, text)| text).chain(case.faults());
            texts.for_each(|text| sum.update(text.as_bytes()));
        }
        OPTIONS_3.iter().for_each(|option| sum.update(option.as_bytes()));
        assert_eq!((cases.len(), DEADLINE_3, sum.finalize()), (72, 40.0, 0x6ccc899a));
    }

    #[test]
    fn a_name_selects_one_case() {
        for case in FrozenCase::named(None).unwrap() {
            assert_eq!(FrozenCase::named(Some(&case.name)).unwrap().len(), 1, "{}", case.name);
        }
        assert!(FrozenCase::named(Some("warehouse")).is_err_and(|failure| failure.text.contains("hung")));
    }
}
