//! Which robots of a team share a *seat*: a process, with its endpoint. A seat is a range of robots. Seats are equally large,
//! except that a robot which is *set apart* gets its own, which cuts the seat around it in two.

use std::fmt;
use std::ops::Range;

/// The most robots that can be set apart.
pub const MOST_APART: usize = 32;

/// The seats of any number of robots.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Seats {
    per_seat: u16,
    /// The first `count` of these robots begin a seat, although `per_seat` does not divide them. They are ascending.
    cuts: [u16; 2 * MOST_APART],
    count: u16,
}

impl Seats {
    /// Seats of so many robots, and at least one.
    pub fn of(per_seat: u16) -> Seats {
        Seats { per_seat: per_seat.max(1), cuts: [0; 2 * MOST_APART], count: 0 }
    }

    /// The same seats with these robots set apart; `None` if they are too many.
    pub fn apart(self, robots: impl IntoIterator<Item = u16>) -> Option<Seats> {
        self.cut(robots.into_iter().flat_map(|robot| [robot, robot.saturating_add(1)]))
    }

    fn cut(mut self, firsts: impl Iterator<Item = u16>) -> Option<Seats> {
        let mut cuts =
            Vec::from_iter(firsts.filter(|first| first % self.per_seat > 0).chain(self.cuts().to_vec()));
        cuts.sort_unstable();
        cuts.dedup();
        self.cuts.get_mut(..cuts.len())?.copy_from_slice(&cuts);
        Some(Seats { count: cuts.len() as u16, ..self })
    }

    fn cuts(&self) -> &[u16] {
        &self.cuts[..self.count.into()]
    }

    /// The most robots in one seat.
    pub fn per_seat(&self) -> u16 {
        self.per_seat
    }

    /// The robots of each seat, in a team of so many.
    pub fn ranges(self, robots: u16) -> impl Iterator<Item = Range<u16>> {
        (0..self.count(robots)).map(move |seat| self.robots_of(seat, robots))
    }

    /// How many seats a team of so many robots has.
    pub(super) fn count(&self, robots: u16) -> u16 {
        robots.checked_sub(1).map_or(0, |last| self.seat_of(last) + 1)
    }

    pub(super) fn seat_of(&self, robot: u16) -> u16 {
        robot / self.per_seat + self.cuts().partition_point(|cut| *cut <= robot) as u16
    }

    /// The robots of a seat, in a team of so many.
    pub(super) fn robots_of(&self, seat: u16, robots: u16) -> Range<u16> {
        self.first_of(seat).min(robots)..self.first_of(seat.saturating_add(1)).min(robots)
    }

    fn first_of(&self, seat: u16) -> u16 {
        let cuts = &self.cuts()[..self.cuts().partition_point(|cut| self.seat_of(*cut) <= seat)];
        let even = (seat - cuts.len() as u16).saturating_mul(self.per_seat);
        cuts.last().map_or(even, |cut| even.max(*cut))
    }

    /// Reads what `Display` writes.
    pub(super) fn parse(text: &str) -> Option<Seats> {
        let numbers = text.split('/').map(|part| part.parse().ok()).collect::<Option<Vec<u16>>>()?;
        let (&per_seat, cuts) = numbers.split_first().filter(|(per_seat, _)| **per_seat > 0)?;
        Seats::of(per_seat).cut(cuts.iter().copied())
    }
}

impl fmt::Display for Seats {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.per_seat)?;
        self.cuts().iter().try_for_each(|cut| write!(f, "/{cut}"))
    }
}

#[test]
fn a_robot_that_is_set_apart_has_its_own_seat_and_the_others_share_theirs() {
    let ranges = |apart: &[u16]| Vec::from_iter(Seats::of(4).apart(apart.to_vec()).unwrap().ranges(10));
    assert_eq!(ranges(&[]), [0..4, 4..8, 8..10]);
    assert_eq!(ranges(&[0, 9]), [0..1, 1..4, 4..8, 8..9, 9..10]);
    assert_eq!(ranges(&[5, 3, 5]), [0..3, 3..4, 4..5, 5..6, 6..8, 8..10]);
    let seats = Seats::of(1_000).apart((0..32).map(|robot| 3 * robot + 1)).unwrap();
    assert!((0..2_000).all(|robot| seats.robots_of(seats.seat_of(robot), 2_000).contains(&robot)));
    assert_eq!((Seats::parse(&seats.to_string()), seats.apart([500])), (Some(seats), None));
}
