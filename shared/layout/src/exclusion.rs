//! What robots of some size cannot use at the same time.
//!
//! A robot holds its place, and both ends of its lane while it moves. That leaves three ways to come too close:
//! two nodes, a node and a lane, and two lanes. The first two become *zones*, sets of places for one robot. The third
//! becomes a *crossing*, which a robot holds only while it is on the lane. Zones do not overlap and a lane has one
//! crossing at most, because the router needs that; so both are connected components.

use std::collections::{BTreeMap, BTreeSet};

use crate::error::Result;
use crate::geometry::{Segment, distance};
use crate::proximity::Grid;
use crate::site::{Lane, Site};

/// Nodes that are exactly one size apart do not conflict, however that was rounded.
const TOLERANCE: f64 = 1e-6;
/// Bounds the search for deadlocks, which safety does not depend on.
const MAX_DEADLOCK_ROUNDS: usize = 16;

#[derive(Debug)]
pub(crate) struct Exclusion {
    /// Of nodes.
    pub zones: Groups,
    /// Of lanes.
    pub crossings: Groups,
}

/// Numbered sets that do not overlap, each with several members.
#[derive(Debug)]
pub(crate) struct Groups {
    /// For each node or lane: its group, if it is in one.
    pub of: Vec<Option<usize>>,
    /// For each group: its members.
    pub members: Vec<Vec<usize>>,
}

impl Exclusion {
    /// For round robots with this diameter.
    pub fn of(site: &Site, size: f64) -> Result<Exclusion> {
        let spots = site.nodes.iter().map(|node| Segment {
            level: node.level,
            from: node.position,
            to: node.position,
        });
        let mut segments = Vec::from_iter(spots);
        let mut owners = Vec::from_iter(0..site.nodes.len());
        for (index, lane) in site.lanes.iter().enumerate() {
            segments.extend(&lane.shape);
            owners.resize(segments.len(), index);
        }
        let grid = Grid::new(&segments, size)?;
        let is_close = |a: usize, b: usize| segments[a].distance(&segments[b]) < size - TOLERANCE;
        let (nodes, pieces) = (0..site.nodes.len(), site.nodes.len()..segments.len());

        let mut zones = UnionFind::new(site.nodes.len());
        let mut crossings = UnionFind::new(site.lanes.len());
        add_blocks(site, &mut zones, &mut crossings);
        // A cabin is one room on all its levels.
        let mut cabins = BTreeMap::new();
        for (node, lift) in
            site.nodes.iter().enumerate().filter_map(|(index, node)| Some((index, node.cabin?)))
        {
            zones.join(*cabins.entry(lift).or_insert(node), node);
        }
        grid.for_each_pair(nodes.clone(), nodes.clone(), |a, b| {
            if is_close(a, b) {
                zones.join(a, b);
            }
        });
        grid.for_each_pair(nodes, pieces.clone(), |node, piece| {
            let lane = &site.lanes[owners[piece]];
            if !holds(&mut zones, lane, node) && is_close(node, piece) {
                zones.join(node, nearer_end(site, lane, node));
            }
        });
        for _ in 0..MAX_DEADLOCK_ROUNDS {
            if !merge_deadlocks(site, &mut zones) {
                break;
            }
        }
        let held = Vec::from_iter(site.lanes.iter().map(|lane| (zones.find(lane.from), zones.find(lane.to))));
        grid.for_each_pair(pieces.clone(), pieces, |a, b| {
            let (first, second) = (owners[a], owners[b]);
            let ((p, q), (r, s)) = (held[first], held[second]);
            let shares_a_place = p == r || p == s || q == r || q == s;
            let lift = site.lanes[first].lift;
            let shares_a_lift = lift.is_some() && lift == site.lanes[second].lift;
            if !shares_a_place && !shares_a_lift && is_close(a, b) {
                crossings.join(first, second);
            }
        });
        Ok(Exclusion { zones: zones.groups(), crossings: crossings.groups() })
    }

    /// The first node of a node's zone, or else the node itself. One robot fits into each such area.
    pub(crate) fn area(&self, node: usize) -> usize {
        self.zones.of[node].map_or(node, |zone| self.zones.members[zone][0])
    }
}

/// Whether a robot on the lane keeps others off the node.
fn holds(zones: &mut UnionFind, lane: &Lane, node: usize) -> bool {
    let zone = zones.find(node);
    zone == zones.find(lane.from) || zone == zones.find(lane.to)
}

fn nearer_end(site: &Site, lane: &Lane, node: usize) -> usize {
    let node = &site.nodes[node];
    let remoteness = |end: usize| {
        let end = &site.nodes[end];
        (end.level != node.level, distance(end.position, node.position))
    };
    if remoteness(lane.from) < remoteness(lane.to) { lane.from } else { lane.to }
}

/// A block in which a robot can stand is a zone. One that has only lanes is a crossing.
fn add_blocks(site: &Site, zones: &mut UnionFind, crossings: &mut UnionFind) {
    let mut blocks: BTreeMap<usize, (Vec<usize>, Vec<usize>)> = BTreeMap::new();
    for (index, node) in site.nodes.iter().enumerate() {
        for &block in &node.blocks {
            blocks.entry(block).or_default().0.push(index);
        }
    }
    for (index, lane) in site.lanes.iter().enumerate() {
        for &block in &lane.blocks {
            blocks.entry(block).or_default().1.push(index);
        }
    }
    for (mut nodes, members) in blocks.into_values() {
        let lanes = Vec::from_iter(members.iter().map(|&lane| &site.lanes[lane]));
        let is_held = |node: &usize| !site.has_separate_blocks || site.nodes[*node].blocks.is_empty();
        nodes.extend(inner_nodes(&lanes).into_iter().filter(is_held));
        let Some(&first) = nodes.first() else {
            members.iter().for_each(|&lane| crossings.join(members[0], lane));
            continue;
        };
        nodes.iter().for_each(|&node| zones.join(first, node));
        for lane in lanes {
            if !holds(zones, lane, first) {
                zones.join(first, nearer_end(site, lane, first));
            }
        }
    }
}

/// The nodes that a robot passes on its way along these lanes.
fn inner_nodes(lanes: &[&Lane]) -> Vec<usize> {
    let mut origins: BTreeMap<usize, BTreeSet<usize>> = BTreeMap::new();
    for lane in lanes {
        origins.entry(lane.to).or_default().insert(lane.from);
    }
    let leads_on = |lane: &&&Lane| origins.get(&lane.from).into_iter().flatten().any(|&from| from != lane.to);
    lanes.iter().filter(leads_on).map(|lane| lane.from).collect()
}

/// Merges a zone with a place or zone if two robots there could each go only where the other is, as on a one-way street
/// that leaves a zone and enters it again. Says whether it has merged any.
fn merge_deadlocks(site: &Site, zones: &mut UnionFind) -> bool {
    let mut forced = BTreeSet::new();
    for fleet in 0..site.fleet_count() {
        let mut exits = vec![BTreeSet::new(); site.nodes.len()];
        for (lane, _) in site.lanes_of(fleet) {
            exits[lane.from].insert(zones.find(lane.to));
        }
        for (node, exits) in exits.iter().enumerate().filter(|(_, exits)| exits.len() == 1) {
            forced.extend(exits.first().map(|&exit| (zones.find(node), exit)));
        }
    }
    let is_deadlock = |&&(a, b): &&(usize, usize)| a != b && zones.sizes[a] > 1 && forced.contains(&(b, a));
    let deadlocks = Vec::from_iter(forced.iter().filter(is_deadlock));
    deadlocks.iter().for_each(|&&(a, b)| zones.join(a, b));
    !deadlocks.is_empty()
}

struct UnionFind {
    parents: Vec<usize>,
    /// Of the sets, at their roots.
    sizes: Vec<usize>,
}

impl UnionFind {
    fn new(count: usize) -> UnionFind {
        UnionFind { parents: (0..count).collect(), sizes: vec![1; count] }
    }

    fn find(&mut self, mut member: usize) -> usize {
        while self.parents[member] != member {
            self.parents[member] = self.parents[self.parents[member]];
            member = self.parents[member];
        }
        member
    }

    fn join(&mut self, a: usize, b: usize) {
        let (a, b) = (self.find(a), self.find(b));
        if a != b {
            let (small, large) = if self.sizes[a] < self.sizes[b] { (a, b) } else { (b, a) };
            self.parents[small] = large;
            self.sizes[large] += self.sizes[small];
        }
    }

    fn groups(mut self) -> Groups {
        let mut groups = Groups { of: vec![None; self.parents.len()], members: Vec::new() };
        let mut numbers = BTreeMap::new();
        for member in 0..self.parents.len() {
            let root = self.find(member);
            if self.sizes[root] > 1 {
                let group = *numbers.entry(root).or_insert(groups.members.len());
                groups.members.resize_with(numbers.len(), Vec::new);
                groups.members[group].push(member);
                groups.of[member] = Some(group);
            }
        }
        groups
    }
}
