//! Literals, and stretches of a pool of them.

/// An atom or its negation: twice the atom's number, plus one where it must be (or becomes) false.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Lit(pub u32);

impl Lit {
    pub fn new(atom: u32, holds: bool) -> Self {
        Lit(atom * 2 + u32::from(!holds))
    }
    pub fn atom(self) -> usize {
        (self.0 >> 1) as usize
    }
    pub fn holds(self) -> bool {
        self.0 & 1 == 0
    }
    pub fn negated(self) -> Self {
        Lit(self.0 ^ 1)
    }
}

/// A stretch of a pool of literals.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Stretch {
    pub start: u32,
    pub len: u32,
}

impl Stretch {
    pub(crate) fn range(self) -> std::ops::Range<usize> {
        self.start as usize..(self.start + self.len) as usize
    }
}
