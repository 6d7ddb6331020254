//! What the judges of progress say of a mission that a team has not done. A plan shows a stall, and a proof excuses the
//! team. With neither, the mission is undecided, and is counted as such.

/// Whether a goal can be reached.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Feasibility {
    /// There is a plan with so many steps.
    Plan(usize),
    /// The testbed has proved that there is none.
    Impossible,
    Undecided,
}

/// The missions that are not done, although no violation was found.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) struct Undone {
    pub impossible: usize,
    pub undecided: usize,
}

impl Undone {
    /// Counts a mission that is open during a lasting fault, or says what the team has done wrong. A mission whose reason
    /// does not name the fault must be impossible even after a repair.
    pub fn count(
        &mut self,
        as_it_is: Feasibility,
        names_fault: bool,
        after_repair: impl FnOnce() -> Feasibility,
    ) -> Result<(), String> {
        if let Feasibility::Plan(steps) = as_it_is {
            return Err(format!("although a plan has {steps} steps"));
        }
        let excuse = if names_fault { as_it_is } else { after_repair() };
        match excuse {
            Feasibility::Plan(_) => return Err("and does not name what is broken".into()),
            Feasibility::Impossible => self.impossible += 1,
            Feasibility::Undecided => self.undecided += 1,
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::Feasibility::{Impossible, Plan, Undecided};
    use super::*;

    #[test]
    fn only_a_proof_excuses_a_mission() {
        let count = |as_it_is, names_fault, after_repair| {
            let mut undone = Undone::default();
            undone.count(as_it_is, names_fault, || after_repair).ok()?;
            Some((undone.impossible, undone.undecided))
        };
        assert_eq!(count(Impossible, true, Plan(3)), Some((1, 0)));
        assert_eq!(count(Impossible, false, Impossible), Some((1, 0)));
        assert_eq!(count(Undecided, true, Plan(3)), Some((0, 1)));
        assert_eq!(count(Impossible, false, Undecided), Some((0, 1)));
        assert_eq!(count(Plan(3), true, Plan(3)), None);
        assert_eq!(count(Impossible, false, Plan(3)), None);
    }
}
