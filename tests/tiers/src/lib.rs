//! Runs a seeded property with a few seeds in the quick tier of the tests, and with all in the long tier.

/// The tier that a property runs in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tier {
    /// `cargo test`.
    Quick,
    /// `tests/long`.
    Long,
}

impl Tier {
    /// The value for this tier, such as a number of seeds.
    pub fn pick<T>(self, quick: T, long: T) -> T {
        match self {
            Tier::Quick => quick,
            Tier::Long => long,
        }
    }

    /// A few seeds cannot show that the drawn cases are varied enough, so only the long tier checks that.
    pub fn is_quick(self) -> bool {
        self == Tier::Quick
    }
}

/// Makes the tests `NAME::quick` and `NAME::long` of the function `NAME(Tier)`.
#[macro_export]
macro_rules! in_both_tiers {
    ($property:ident) => {
        mod $property {
            #[test]
            fn quick() {
                super::$property($crate::Tier::Quick);
            }

            #[test]
            #[ignore = "long"]
            fn long() {
                super::$property($crate::Tier::Long);
            }
        }
    };
}

#[cfg(test)]
mod tests {
    use super::*;

    in_both_tiers!(each_test_gets_its_tier);
    fn each_test_gets_its_tier(tier: Tier) {
        assert_eq!(tier.pick(true, false), tier.is_quick());
        let thread = std::thread::current();
        assert!(thread.name().is_some_and(|test| test.ends_with(tier.pick("::quick", "::long"))));
    }
}
