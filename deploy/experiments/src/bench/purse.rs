//! The tokens that the tasks of a suite may use together, shared among those that run at once.

use std::sync::Mutex;

/// A budget.
pub struct Purse(Mutex<Inside>);

struct Inside {
    left: u64,
    /// How many more may take a share before one is given back.
    hands: u64,
}

impl Purse {
    /// So many tokens for so many tasks at once.
    pub fn new(tokens: u64, at_once: usize) -> Purse {
        Purse(Mutex::new(Inside { left: tokens, hands: at_once.max(1) as u64 }))
    }

    /// Runs a task with a share, and takes back what it has not used.
    pub fn share<T>(&self, task: impl FnOnce(u64) -> T, used: impl FnOnce(&T) -> u64) -> T {
        let share = {
            let mut inside = self.inside();
            let share = inside.left / inside.hands.max(1);
            inside.left -= share;
            inside.hands = inside.hands.saturating_sub(1);
            share
        };
        let done = task(share);
        let mut inside = self.inside();
        inside.left += share.saturating_sub(used(&done));
        inside.hands += 1;
        done
    }

    fn inside(&self) -> std::sync::MutexGuard<'_, Inside> {
        self.0.lock().unwrap_or_else(|e| e.into_inner())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shares_never_make_more_than_the_budget() {
        let purse = Purse::new(100, 2);
        let spent = purse.share(
            |first| {
                let second = purse.share(|second| second, |second| second - 10);
                assert_eq!((first, second), (50, 50));
                assert_eq!(purse.share(|again| again, |_| 0), 10, "what the other has left");
                first
            },
            |first| first - 5,
        );
        assert_eq!(spent, 50);
        assert_eq!(purse.share(|rest| rest, |_| 0), 7, "half of what is left, for there may be another");
    }
}
