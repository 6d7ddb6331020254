use std::collections::BTreeSet;

use super::*;
use crate::random::Random;
use crate::turn::Turn;

/// The moves between the free neighbours of a square grid. Each uses twice its length of energy.
fn grid(
    side: usize,
    is_free: impl Fn(usize, usize) -> bool,
    mut length: impl FnMut() -> Option<f64>,
) -> Vec<Segment> {
    let mut moves = Vec::new();
    for (x, y) in (0..side * side).map(|place| (place % side, place / side)).filter(|&(x, y)| is_free(x, y)) {
        for (other_x, other_y) in [(x + 1, y), (x, y + 1), (x.wrapping_sub(1), y), (x, y.wrapping_sub(1))] {
            if other_x < side && other_y < side && is_free(other_x, other_y) {
                let (id, from, to) = (moves.len(), y * side + x, other_y * side + other_x);
                moves.extend(length().map(|length| Segment { id, from, to, length, energy: 2.0 * length }));
            }
        }
    }
    moves
}

/// Distances that have no room for the tables of all targets.
fn cramped(places: usize, moves: &[Segment]) -> Distances {
    let mut distances = Distances::new(places, moves.to_vec());
    (distances.most_entries, distances.tables_made) = (places, Landmarks::TABLES);
    distances
}

/// The distances to a target by plain Dijkstra.
fn expected(places: usize, moves: &[Segment], closed: &BTreeSet<usize>, to: Place) -> Vec<f64> {
    let mut entrances = vec![Vec::new(); places];
    moves
        .iter()
        .filter(|it| !closed.contains(&it.id))
        .for_each(|it| entrances[it.to].push((it.from, it.length)));
    crate::distances(places, [to], |place| entrances[place].iter().copied())
}

fn close(distances: &mut Distances, moves: &[Segment], closed: &mut BTreeSet<usize>, new: BTreeSet<usize>) {
    let origins = Vec::from_iter(closed.symmetric_difference(&new).map(|&id| moves[id].from));
    distances.close(&origins, |it| new.contains(&it.id));
    *closed = new;
}

fn is_near(found: f64, wanted: f64) -> bool {
    found == wanted || (found - wanted).abs() < 1e-3
}

#[test]
fn searches_and_bounds_agree_with_tables_on_maps_with_walls_one_way_lanes_slow_lanes_and_closures() {
    let (side, mut searched) = (24, 0);
    let places = side * side;
    for seed in 0..12 {
        let mut random = Random::new(seed);
        let walls = BTreeSet::from_iter((0..places / 8).map(|_| (random.below(side), random.below(side))));
        // Some maps have two parts without a way between them.
        let is_free = |x, y| !walls.contains(&(x, y)) && (seed % 4 > 0 || x != 15);
        let lengths: &[f64] = [&[1.0][..], &[0.1], &[0.3, 0.7, 0.7, 12.5]][seed as usize % 3];
        let moves =
            grid(side, is_free, || (random.below(12) > 0).then(|| lengths[random.below(lengths.len())]));
        let (mut distances, mut closed) = (cramped(places, &moves).counting_energy(&[]), BTreeSet::new());
        let pairs = Vec::from_iter((0..6).map(|_| (random.below(places), random.below(places))));
        for _ in 0..30 {
            let new = (0..random.below(8)).map(|_| random.below(moves.len())).collect();
            close(&mut distances, &moves, &mut closed, new);
            for &(from, to) in &pairs {
                let wanted = expected(places, &moves, &closed, to);
                let path = distances.path(from, to);
                let length: f64 = path.iter().map(|it| it.length).sum();
                assert!(
                    is_near(length, wanted[from]) || path.is_empty() && wanted[from].is_infinite(),
                    "seed {seed}"
                );
                assert!(
                    path.iter().all(|it| !closed.contains(&it.id))
                        && path.windows(2).all(|it| it[0].to == it[1].from)
                );
                for origin in [from].into_iter().chain(path.iter().map(|it| it.to)) {
                    let Way { length, energy } = distances.way(origin, to);
                    assert!(is_near(length, wanted[origin]) && is_near(energy, 2.0 * length), "seed {seed}");
                }
                assert_eq!(distances.connects(from, to), wanted[from].is_finite(), "seed {seed}");
                let guide = distances.bounds(to);
                assert!((0..places).all(|place| guide.from(place) <= wanted[place] + 1e-3), "seed {seed}");
                searched += usize::from(!guide.is_exact());
            }
        }
    }
    assert!(searched > 500, "{searched}");
}

#[test]
fn a_way_that_is_remembered_is_found_again_once_it_closes_or_a_shorter_one_opens() {
    let moves = grid(40, |x, y| x != 5 || y % 20 == 0, || Some(1.0));
    let (mut distances, mut closed) = (cramped(1600, &moves), BTreeSet::new());
    distances.most_entries = 3000;
    let into = |place| BTreeSet::from_iter(moves.iter().filter(|it| it.to == place).map(|it| it.id));
    for (closure, length) in [(1599, 4.0), (5, 40.0), (1599, 4.0)] {
        close(&mut distances, &moves, &mut closed, into(closure));
        assert_eq!(distances.way(44, 46).length, length);
    }
    distances.way(80, 3);
    distances.take_work();
    close(&mut distances, &moves, &mut closed, into(1500));
    assert_eq!((distances.way(80, 3).length, distances.take_work()), (5.0, 0));
}

#[test]
fn a_repaired_table_is_what_a_new_search_finds() {
    let mut random = Random::new(1);
    let moves = grid(16, |_, _| true, || Some((1 + random.below(2)) as f64));
    let (mut distances, mut closed) =
        (Distances::new(256, moves.clone()).counting_energy(&[]), BTreeSet::new());
    for _ in 0..100 {
        let new = (0..random.below(8)).map(|_| random.below(moves.len())).collect();
        close(&mut distances, &moves, &mut closed, new);
        for target in [0, 77, 200] {
            let new = Table::new(&mut distances.network, target);
            assert_eq!(*distances.table_of(target), new);
        }
    }
    assert!(distances.tables_made < 150, "{}", distances.tables_made);
}

#[test]
fn on_a_large_map_many_targets_cost_a_small_part_of_their_tables_and_a_shared_one_gets_a_table() {
    let (side, mut random) = (150, Random::new(2));
    let moves = grid(side, |x, y| x % 6 < 2 || y % 4 < 2, || Some(1.0));
    let mut distances = Distances::new(side * side, moves.clone());
    let mut place = || moves[random.below(moves.len())].from;
    let pairs = Vec::from_iter((0..1000).map(|_| (place(), place())));
    pairs.iter().for_each(|&(from, to)| drop(distances.guide(from, to)));
    let work = distances.take_work();
    assert!(work < 200 * side * side && distances.tables_made < 80, "{work}, {}", distances.tables_made);

    let shared = place();
    pairs.iter().for_each(|&(from, _)| assert!(distances.way(from, shared).length.is_finite()));
    assert!(distances.bounds(shared).is_exact() && distances.take_work() <= 2 * side * side);
}

#[test]
fn what_is_kept_stays_within_the_limit() {
    let moves = grid(20, |_, _| true, || Some(1.0));
    let mut distances = cramped(400, &moves);
    distances.most_entries = 1000;
    for to in 0..400 {
        distances.way(399 - to, to);
        distances.table(to / 2);
        let kept: usize = distances.targets.iter().flatten().map(|it| it.entries()).sum();
        assert!(kept == distances.entries && kept <= 1000, "{kept}");
    }
}

#[test]
fn a_way_that_is_searched_for_counts_its_turns_as_a_table_does() {
    // A corridor along two sides of the grid. A pose is a direction, and every change of it uses 10.
    let moves = grid(20, |x, y| y == 0 || x == 19, || Some(1.0));
    let turns = Vec::from_iter(moves.iter().map(|it| {
        let arrival = u8::from(it.from.abs_diff(it.to) > 1) + 2 * u8::from(it.to < it.from);
        let turn = |pose| {
            Some(Turn { energy: if pose == arrival { 0.0 } else { 10.0 }, arrival, ..Turn::default() })
        };
        Turns::from_iter((0..4).map(turn))
    }));
    let mut searching = cramped(400, &moves).counting_energy(&turns);
    let mut tables = Distances::new(400, moves).counting_energy(&turns);
    assert_eq!(searching.way(0, 399), Way { length: 38.0, energy: 96.0 });
    assert!([0, 7, 19, 59].into_iter().all(|from| searching.way(from, 399) == tables.way(from, 399)));
    assert!(!searching.bounds(399).is_exact() && tables.bounds(399).is_exact());
}

#[test]
fn places_that_reach_each_other_need_no_table_and_the_others_get_one() {
    let segment = |from, to| Segment { from, to, length: 1.0, ..Segment::default() };
    let mut distances = Distances::new(4, [segment(0, 1), segment(1, 2), segment(2, 0), segment(2, 3)]);
    assert!(distances.connects(2, 1) && distances.connects(1, 0));
    assert_eq!(distances.tables_made, 0);
    assert!(distances.connects(0, 3) && !distances.connects(3, 0));
}
