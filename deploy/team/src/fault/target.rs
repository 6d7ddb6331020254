//! One robot, all of a kind, or a share of the team that the seed draws.

use std::fmt;

use lamma_domains::seed::Seed;

use super::robots::Robots;

/// The robots that a fault hits.
#[derive(Clone, Debug, PartialEq)]
pub enum Target {
    /// One by its name, or all of a kind by its plural.
    Robot(String),
    /// This share of the team.
    Share(f64),
}

impl Target {
    /// With one seed, a larger share includes the robots of a smaller one, so that rows can be compared.
    pub(super) fn robots<'a>(&self, team: &Robots<'a>, mut random: Seed) -> Vec<&'a str> {
        let mut left = team.names().to_vec();
        match self {
            Target::Robot(word) if let Some(robots) = team.of_plural(word) => robots.to_vec(),
            Target::Robot(name) => left.into_iter().filter(|known| known == name).collect(),
            Target::Share(share) => {
                let count = ((share * left.len() as f64).round() as usize).max(usize::from(*share > 0.0));
                (0..count.min(left.len())).map(|_| left.swap_remove(random.below(left.len()))).collect()
            }
        }
    }
}

impl fmt::Display for Target {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Target::Robot(name) => f.write_str(name),
            Target::Share(share) => f.write_str(&percent(*share)),
        }
    }
}

/// A share as it is read, without the noise of binary fractions.
pub(super) fn percent(share: f64) -> String {
    format!("{}%", (share * 1e8).round() / 1e6)
}
