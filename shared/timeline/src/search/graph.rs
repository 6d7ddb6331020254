//! A state variable's domain transition graph, for some robots, with its shortest paths.

use std::cell::OnceCell;
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::rc::Rc;

use crate::ground::Transition;
use crate::ground::operator::Operator;
use crate::ids::{Fluent, Set};
use crate::value::{NEVER, Ticks};

pub(crate) struct Edge {
    pub from: usize,
    pub to: usize,
    pub operator: Rc<Operator>,
    /// Its duration and cost, with what it usually takes to meet its other conditions.
    pub weight: Ticks,
}

/// Shortest paths from or to one value.
pub(crate) struct Tree {
    /// `NEVER` where there is no path.
    pub distances: Vec<Ticks>,
    /// The edge by which each value was reached.
    edges: Vec<u32>,
}

#[derive(Default)]
struct Node {
    outgoing: Vec<usize>,
    incoming: Vec<usize>,
    forward: OnceCell<Tree>,
    backward: OnceCell<Tree>,
}

#[derive(Default)]
pub(crate) struct Graph {
    pub values: Set<Fluent>,
    pub edges: Vec<Edge>,
    nodes: Vec<Node>,
}

impl Graph {
    pub fn add(&mut self, transition: &Transition, weight: Ticks) {
        let from = self.values.insert_full(transition.from).0;
        let to = self.values.insert_full(transition.to).0;
        self.nodes.resize_with(self.values.len(), Node::default);
        self.nodes[from].outgoing.push(self.edges.len());
        self.nodes[to].incoming.push(self.edges.len());
        self.edges.push(Edge { from, to, operator: transition.operator.clone(), weight });
    }

    pub(crate) fn outgoing(&self, node: usize) -> &[usize] {
        &self.nodes[node].outgoing
    }

    /// Whether a value leads nearly everywhere in one step, as being aboard a vehicle does.
    pub(crate) fn is_hub(&self, node: usize) -> bool {
        let edges = self.nodes[node].outgoing.len();
        edges > 8 && 2 * edges > self.nodes.len()
    }

    pub fn from(&self, source: usize, effort: &mut u64) -> &Tree {
        self.nodes[source].forward.get_or_init(|| self.tree(source, true, &[], effort))
    }

    pub fn to(&self, target: usize, effort: &mut u64) -> &Tree {
        self.nodes[target].backward.get_or_init(|| self.tree(target, false, &[], effort))
    }

    /// `NEVER` if there is no path.
    pub(crate) fn distance(&self, from: Fluent, to: Fluent, effort: &mut u64) -> Ticks {
        match (self.values.get_index_of(&from), self.values.get_index_of(&to)) {
            _ if from == to => 0,
            (Some(from), Some(to)) => self.from(from, effort).distances[to],
            _ => NEVER,
        }
    }

    /// The edges of a shortest path, the last one first. Empty if there is none.
    pub(crate) fn path_backwards(
        &self,
        from: Fluent,
        to: Fluent,
        effort: &mut u64,
    ) -> impl Iterator<Item = &Edge> + use<'_> {
        let tree = self.values.get_index_of(&from).map(|source| self.from(source, effort));
        let into = move |node: usize| self.edges.get(tree?.edges[node] as usize);
        std::iter::successors(self.values.get_index_of(&to).and_then(into), move |edge| into(edge.from))
    }

    /// The edges of a shortest path, from a tree that many sources share. Empty if there is none.
    pub(crate) fn path_forwards(
        &self,
        from: Fluent,
        to: Fluent,
        effort: &mut u64,
    ) -> impl Iterator<Item = &Edge> + use<'_> {
        let tree = self.values.get_index_of(&to).map(|target| self.to(target, effort));
        let out_of = move |node: usize| self.edges.get(tree?.edges[node] as usize);
        std::iter::successors(self.values.get_index_of(&from).and_then(out_of), move |edge| out_of(edge.to))
    }

    /// The distances to a target where some edges take so much longer.
    pub(crate) fn delayed(&self, target: usize, delays: &[(usize, Ticks)], effort: &mut u64) -> Vec<Ticks> {
        self.tree(target, false, delays, effort).distances
    }

    /// Dijkstra's algorithm.
    fn tree(&self, root: usize, is_forward: bool, delays: &[(usize, Ticks)], effort: &mut u64) -> Tree {
        *effort += (self.edges.len() / 8 + self.nodes.len() / 2) as u64;
        let mut tree =
            Tree { distances: vec![NEVER; self.nodes.len()], edges: vec![u32::MAX; self.nodes.len()] };
        tree.distances[root] = 0;
        let mut queue = BinaryHeap::from([Reverse((0, root))]);
        while let Some(Reverse((distance, node))) = queue.pop() {
            if distance > tree.distances[node] {
                continue;
            }
            for &index in if is_forward { &self.nodes[node].outgoing } else { &self.nodes[node].incoming } {
                let edge = &self.edges[index];
                let next = if is_forward { edge.to } else { edge.from };
                let delay =
                    delays.iter().find(|(delayed, _)| *delayed == index).map_or(0, |(_, delay)| *delay);
                let longer = distance + edge.weight + delay;
                if longer < tree.distances[next] {
                    tree.distances[next] = longer;
                    tree.edges[next] = index as u32;
                    queue.push(Reverse((longer, next)));
                }
            }
        }
        tree
    }
}
