//! The ordering graph: from the conjunctions between clauses to which goal waits for which.

use std::collections::BTreeSet;

/// How a clause is joined to those before it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Link {
    #[default]
    And,
    /// A comma and no more.
    Comma,
    Then,
    /// "Before that"
    Earlier,
    /// It begins a sequence of its own.
    Meanwhile,
}

/// A subordinate clause, and whether it stands before its main clause.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Subordinate {
    pub comes_first: bool,
    pub fronted: bool,
}

/// A clause with goals.
#[derive(Clone, Debug, Default)]
pub struct Node {
    pub goals: Vec<usize>,
    pub link: Link,
    pub subordinate: Option<Subordinate>,
    pub follows_comma: bool,
}

/// For each goal, those that it waits for.
#[derive(Clone, Debug, Default)]
pub struct Order {
    after: Vec<BTreeSet<usize>>,
    /// Goals that come before, or after, all others.
    pub first: BTreeSet<usize>,
    pub last: BTreeSet<usize>,
}

impl Order {
    pub fn add_goal(&mut self) {
        self.after.push(BTreeSet::new());
    }

    pub fn precede(&mut self, earlier: &[usize], later: &[usize]) {
        for goal in later {
            self.after[*goal].extend(earlier.iter().filter(|own| !later.contains(own)));
        }
    }

    /// Adds the order of one sentence. Goals below `start` are from earlier sentences.
    pub fn add_sentence(&mut self, nodes: &[Node], start: usize) {
        let nodes = &with_commas_read(nodes);
        // The goals of this stage of a sequence, and of the stage before it.
        let (mut stage, mut previous): (Vec<usize>, Vec<usize>) = (Vec::new(), Vec::new());
        let mut at = 0;
        while let Some(node) = nodes.get(at) {
            let before = if at == 0 { (0..start).collect() } else { stage.clone() };
            match node.link {
                Link::Then if !before.is_empty() => (previous, stage) = (before.clone(), Vec::new()),
                Link::Meanwhile => (previous, stage) = (Vec::new(), Vec::new()),
                _ => {}
            }
            let own = group(nodes, &mut at, node.subordinate.is_some(), false);
            let main = match node.subordinate {
                Some(Subordinate { fronted: true, .. }) if at < nodes.len() => {
                    group(nodes, &mut at, true, true)
                }
                _ => Vec::new(),
            };
            if let Some(Subordinate { comes_first, .. }) = node.subordinate {
                let other = if main.is_empty() { &before } else { &main };
                if comes_first { self.precede(&own, other) } else { self.precede(other, &own) }
            }
            if node.link == Link::Earlier {
                self.precede(&own, &before);
            }
            let new = [own, main].concat();
            self.precede(&previous, &new);
            stage.extend(new);
        }
    }

    /// The goals so that each comes after those that it waits for, with these. `None` if they wait in a circle.
    pub fn sorted(mut self) -> Option<Vec<(usize, BTreeSet<usize>)>> {
        let count = self.after.len();
        let mut early = self.first.clone();
        while let Some(more) =
            early.iter().flat_map(|goal| &self.after[*goal]).find(|goal| !early.contains(goal))
        {
            early.insert(*more);
        }
        let first = Vec::from_iter(self.first.iter().copied());
        self.precede(&first, &Vec::from_iter((0..count).filter(|goal| !early.contains(goal))));
        let mut late = self.last.clone();
        while let Some(more) =
            (0..count).find(|goal| !late.contains(goal) && !self.after[*goal].is_disjoint(&late))
        {
            late.insert(more);
        }
        let last = Vec::from_iter(self.last.iter().copied());
        self.precede(&Vec::from_iter((0..count).filter(|goal| !late.contains(goal))), &last);
        let (mut done, mut sorted) = (vec![false; count], Vec::new());
        while sorted.len() < count {
            let is_ready =
                |goal: &usize| !done[*goal] && self.after[*goal].iter().rev().all(|own| done[*own]);
            let goal = (0..count).find(is_ready)?;
            done[goal] = true;
            sorted.push((goal, std::mem::take(&mut self.after[goal])));
        }
        Some(sorted)
    }
}

/// A comma stands for the conjunction that ends its list: "A, B, then C" is a sequence, and "A, B and C" is none.
fn with_commas_read(nodes: &[Node]) -> Vec<Node> {
    let (mut read, mut next) = (nodes.to_vec(), Link::And);
    for at in (0..nodes.len()).rev() {
        // The comma of "After A, B" and "B, once A" joins no list.
        let is_listed = at > 0 && nodes[at - 1].subordinate.is_none() && nodes[at].subordinate.is_none();
        if nodes[at].link == Link::Comma {
            read[at].link = if is_listed && next == Link::Then { Link::Then } else { Link::And };
        }
        next = read[at].link;
    }
    read
}

/// The goals of the node at `at` and, if it `extends`, of those joined to it by "and". Moves `at` past them.
fn group(nodes: &[Node], at: &mut usize, extends: bool, past_commas: bool) -> Vec<usize> {
    let continues = |node: &&Node| {
        extends
            && node.link == Link::And
            && node.subordinate.is_none()
            && (past_commas || !node.follows_comma)
    };
    let end = *at + 1 + nodes[*at + 1..].iter().take_while(continues).count();
    nodes[std::mem::replace(at, end)..end].iter().flat_map(|node| node.goals.clone()).collect()
}
