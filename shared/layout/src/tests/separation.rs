//! Two robots that hold nothing in common are at least their size apart, wherever they are.

use std::collections::BTreeSet;

use lamma_world::Generator;

use crate::error::LayoutError;
use crate::exclusion::Exclusion;
use crate::geometry::{Point, distance};
use crate::site::{Node, Site};

/// Sampled along each straight piece, so that the check shares no formula with what it checks.
const SAMPLES: usize = 24;

fn site_of(positions: &[Point], lanes: &[(usize, usize)]) -> Site {
    let mut site = Site::default();
    for &position in positions {
        site.add_node(Node { position, ..Node::default() });
    }
    site.lanes = lanes.iter().map(|&(from, to)| site.lane(from, to, &[])).collect();
    site
}

/// Nodes on two levels, some of them on one spot or one line. Lanes are mostly short, and some are bent.
fn random_site(random: &mut Generator) -> Site {
    let mut site = Site::default();
    let step = [0.01, 0.5, 2.0][random.draw(3) - 1];
    let point =
        |random: &mut Generator| [0, 1].map(|_| random.draw((30.0 / step) as usize) as f64 * step - 15.0);
    let count = 5 + random.draw(25);
    for _ in 0..count {
        site.add_node(Node { position: point(random), level: random.draw(5) / 5, ..Node::default() });
    }
    for _ in 0..count {
        let from = random.draw(count) - 1;
        let away = |to: &usize| distance(site.nodes[from].position, site.nodes[*to].position);
        let others = Vec::from_iter((0..random.draw(8)).map(|_| (from + random.draw(count - 1)) % count));
        let to = others.into_iter().min_by(|a, b| away(a).total_cmp(&away(b))).unwrap();
        let bend = Vec::from_iter((random.draw(8) == 1).then(|| point(random)));
        site.lanes.push(site.lane(from, to, &bend));
    }
    site
}

/// What a robot that stands or drives holds, and where it may be.
struct Presence {
    areas: BTreeSet<usize>,
    crossing: Option<usize>,
    points: Vec<(usize, Point)>,
}

fn presences(site: &Site, exclusion: &Exclusion) -> Vec<Presence> {
    let standing = site.nodes.iter().enumerate().map(|(index, node)| Presence {
        areas: [exclusion.area(index)].into(),
        crossing: None,
        points: vec![(node.level, node.position)],
    });
    let driving = site.lanes.iter().enumerate().map(|(index, lane)| {
        let shares = || (0..=SAMPLES).map(|sample| sample as f64 / SAMPLES as f64);
        let points = lane.shape.iter().flat_map(|piece| shares().map(|share| (piece.level, piece.at(share))));
        Presence {
            areas: [exclusion.area(lane.from), exclusion.area(lane.to)].into(),
            crossing: exclusion.crossings.of[index],
            points: points.collect(),
        }
    });
    standing.chain(driving).collect()
}

#[test]
fn robots_that_may_be_there_at_once_keep_their_distance() {
    let (mut allowed, mut zones, mut crossings) = (0, 0, 0);
    for seed in 0..60 {
        let mut random = Generator::new(seed);
        let site = random_site(&mut random);
        let size = random.draw(8) as f64 * 0.25;
        let exclusion = Exclusion::of(&site, size).unwrap();
        let presences = presences(&site, &exclusion);
        for (index, a) in presences.iter().enumerate() {
            for b in presences[..index].iter().filter(|b| a.areas.is_disjoint(&b.areas)) {
                if a.crossing.is_some() && a.crossing == b.crossing {
                    continue;
                }
                allowed += 1;
                for (level, p) in &a.points {
                    let is_clear =
                        |(other, q): &(usize, Point)| other != level || distance(*p, *q) > size - 1e-5;
                    assert!(
                        b.points.iter().all(is_clear),
                        "seed {seed}: a robot is within {size} m of {p:?}"
                    );
                }
            }
        }
        zones += exclusion.zones.members.len();
        crossings += exclusion.crossings.members.len();
    }
    // Excluding everything would keep the distance too.
    assert!(allowed > 10_000 && zones > 50 && crossings > 20, "{allowed} {zones} {crossings}");
}

#[test]
fn a_grid_as_wide_as_the_robots_needs_no_zones() {
    let positions = Vec::from_iter((0..400).map(|at| [f64::from(at % 20) * 0.7, f64::from(at / 20) * 0.7]));
    let across = (0..400).filter(|at| at % 20 > 0).map(|at| (at - 1, at));
    let site = site_of(&positions, &Vec::from_iter(across.chain((20..400).map(|at| (at, at - 20)))));
    let exclusion = Exclusion::of(&site, 0.7).unwrap();
    assert!(exclusion.zones.members.is_empty() && exclusion.crossings.members.is_empty());
    assert_eq!(Exclusion::of(&site, 0.71).unwrap().zones.members.len(), 1);
}

#[test]
fn a_one_way_loop_out_of_a_zone_and_back_belongs_to_it() {
    let positions = [[0.0, 0.0], [5.0, 0.0], [10.0, 0.3], [5.0, 0.6], [0.0, 6.0]];
    let site = site_of(&positions, &[(0, 1), (1, 2), (2, 3), (3, 4), (4, 0)]);
    assert_eq!(Exclusion::of(&site, 1.0).unwrap().zones.members, [[1, 2, 3]]);
}

#[test]
fn a_heap_of_nodes_is_refused_without_comparing_them() {
    let site = site_of(&vec![[0.5, 0.5]; 20_000], &[]);
    assert!(matches!(Exclusion::of(&site, 1.0), Err(LayoutError::TooDense)));
}
