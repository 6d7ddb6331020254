//! Gives each seat of a crew a robot of its own, by augmenting paths.

/// A matching of seats to robots, both by their numbers.
#[derive(Default)]
pub struct Matching {
    /// By seat: its robot, and the position of that robot among the seat's options.
    seats: Vec<Option<(usize, usize)>>,
    /// By robot.
    seat_of: Vec<Option<usize>>,
    /// By seat: whether the present path has passed it, or its robot may not be taken away.
    is_closed: Vec<bool>,
    pinned: Option<usize>,
}

impl Matching {
    /// Empties it for so many seats and robots.
    pub fn reset(&mut self, seats: usize, robots: usize) {
        for (robot, _) in self.seats.drain(..).flatten() {
            self.seat_of[robot] = None;
        }
        self.seats.resize(seats, None);
        self.seat_of.resize(robots, None);
        self.pinned = None;
    }

    /// Whether a robot has no seat.
    #[inline]
    pub(crate) fn is_free(&self, robot: usize) -> bool {
        self.seat_of[robot].is_none()
    }

    /// The position of a seat's robot among its options.
    pub fn option(&self, seat: usize) -> Option<usize> {
        self.seats[seat].map(|(_, option)| option)
    }

    /// Gives an empty seat a free robot.
    pub(crate) fn assign(&mut self, seat: usize, robot: usize, option: usize) {
        self.seats[seat] = Some((robot, option));
        self.seat_of[robot] = Some(seat);
    }

    /// As [`Matching::assign`], and [`Matching::fill`] leaves the robot there.
    pub fn pin(&mut self, seat: usize, robot: usize, option: usize) {
        self.assign(seat, robot, option);
        self.pinned = Some(seat);
    }

    /// Fills an empty seat, for which robots may move to other seats. Says whether that is possible. `options` gives a
    /// seat's robots, the preferred ones first.
    pub fn fill<I: Iterator<Item = usize>>(&mut self, seat: usize, options: &impl Fn(usize) -> I) -> bool {
        self.is_closed.clear();
        self.is_closed.extend((0..self.seats.len()).map(|other| self.pinned == Some(other)));
        self.augment(seat, options)
    }

    fn augment<I: Iterator<Item = usize>>(&mut self, seat: usize, options: &impl Fn(usize) -> I) -> bool {
        self.is_closed[seat] = true;
        if let Some((option, robot)) = options(seat).enumerate().find(|&(_, robot)| self.is_free(robot)) {
            self.assign(seat, robot, option);
            return true;
        }
        for (option, robot) in options(seat).enumerate() {
            if let Some(other) = self.seat_of[robot].filter(|&other| !self.is_closed[other])
                && self.augment(other, options)
            {
                self.assign(seat, robot, option);
                return true;
            }
        }
        false
    }
}

#[test]
fn robots_move_up_unless_they_are_pinned() {
    let options = |seat: usize| [&[0, 1][..], &[0]][seat].iter().copied();
    let mut matching = Matching::default();
    matching.reset(2, 2);
    assert!(matching.fill(0, &options) && matching.fill(1, &options));
    assert_eq!([matching.option(0), matching.option(1)], [Some(1), Some(0)]);
    matching.reset(2, 2);
    matching.pin(0, 0, 0);
    assert!(!matching.fill(1, &options));
}
