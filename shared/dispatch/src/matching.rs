//! The assignment problem on a sparse graph, by shortest augmenting paths (Jonker and Volgenant, Computing 38, 1987).

use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// What it costs to leave a row without a column. It exceeds any sum of real costs.
const UNMATCHED: f64 = 1e12;

/// A row, a column, and what it costs to pair them.
pub(crate) type Pair = (usize, usize, f64);

/// The most of these pairs that share no row or column, and of those the cheapest.
pub(crate) fn cheapest_matching(rows: usize, columns: usize, pairs: &[Pair]) -> Vec<Pair> {
    // A search that finds no free column is the dearest, so the searches start from the smaller side.
    if rows > columns {
        let flip = |&(row, column, cost): &Pair| (column, row, cost);
        return cheapest_matching(columns, rows, &Vec::from_iter(pairs.iter().map(flip)))
            .iter()
            .map(flip)
            .collect();
    }
    // Each row has a further column of its own, which stands for none.
    let mut options = Vec::from_iter((0..rows).map(|row| vec![(columns + row, UNMATCHED)]));
    for &(row, column, cost) in pairs {
        debug_assert!(column < columns, "the further columns stand for no match");
        options[row].push((column, cost));
    }
    let mut matching = Matching {
        options: &options,
        prices: vec![0.0; columns + rows],
        holders: vec![None; columns + rows],
        offers: vec![None; columns + rows],
    };
    (0..rows).for_each(|row| matching.add(row));
    let holders = matching.holders.into_iter().take(columns).enumerate();
    holders.filter_map(|(column, holder)| holder.map(|(row, cost)| (row, column, cost))).collect()
}

/// The shortest known path to a column.
#[derive(Clone, Copy)]
struct Offer {
    distance: f64,
    /// The row that would take it, what that costs, and the column that this row would give up.
    row: usize,
    cost: f64,
    given_up: Option<usize>,
    is_final: bool,
}

/// A cheapest matching of the rows so far. Each row has the column for which its cost minus the column's price is least. The
/// prices are the dual variables; they keep the lengths in the search from being negative.
struct Matching<'a> {
    /// By row: its columns, with their costs.
    options: &'a [Vec<(usize, f64)>],
    /// By column.
    prices: Vec<f64>,
    holders: Vec<Option<(usize, f64)>>,
    /// All `None` between two searches.
    offers: Vec<Option<Offer>>,
}

impl Matching<'_> {
    fn add(&mut self, new: usize) {
        let reduced = self.options[new].iter().map(|&(column, cost)| cost - self.prices[column]);
        let (mut row, mut given_up, mut offset) = (new, None, -reduced.fold(f64::INFINITY, f64::min));
        let (mut open, mut reached) = (BinaryHeap::new(), Vec::new());
        let (free, length) = loop {
            for &(column, cost) in &self.options[row] {
                // The bits of numbers that are not negative are ordered as the numbers are.
                let distance = (offset + cost - self.prices[column]).max(0.0) + 0.0;
                let known = self.offers[column];
                if known.is_none_or(|known| !known.is_final && distance < known.distance) {
                    reached.extend(known.is_none().then_some(column));
                    self.offers[column] = Some(Offer { distance, row, cost, given_up, is_final: false });
                    open.push(Reverse((distance.to_bits(), self.holders[column].is_some(), column)));
                }
            }
            let mut nearest = std::iter::from_fn(|| open.pop()).filter_map(|Reverse((.., column))| {
                let offer = self.offers[column].as_mut().filter(|offer| !offer.is_final)?;
                offer.is_final = true;
                Some((column, offer.distance))
            });
            let Some((column, distance)) = nearest.next() else {
                unreachable!("the new row's own column is free")
            };
            let Some((holder, cost)) = self.holders[column] else { break (column, distance) };
            (row, given_up, offset) = (holder, Some(column), distance - (cost - self.prices[column]));
        };
        let mut next = Some(free);
        while let Some((column, offer)) = next.and_then(|column| Some((column, self.offers[column]?))) {
            self.holders[column] = Some((offer.row, offer.cost));
            next = offer.given_up;
        }
        for column in reached {
            if let Some(offer) = self.offers[column].take().filter(|offer| offer.is_final) {
                self.prices[column] -= length - offer.distance;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use lamma_roadmap::Random;

    use super::*;

    fn matching(costs: &[Vec<f64>]) -> Vec<Pair> {
        let pairs = costs
            .iter()
            .enumerate()
            .flat_map(|(row, own)| own.iter().enumerate().map(move |(column, &cost)| (row, column, cost)));
        cheapest_matching(costs.len(), costs[0].len(), &Vec::from_iter(pairs.filter(|it| it.2.is_finite())))
    }

    fn least_sum(costs: &[Vec<f64>], taken: &mut Vec<usize>) -> f64 {
        let Some(row) = costs.get(taken.len()) else { return 0.0 };
        let mut least = f64::INFINITY;
        for (column, cost) in row.iter().enumerate() {
            if !taken.contains(&column) {
                taken.push(column);
                least = least.min(cost + least_sum(costs, taken));
                taken.pop();
            }
        }
        least
    }

    #[test]
    fn it_is_as_cheap_as_the_best_of_all_matchings() {
        let mut random = Random::new(1);
        for _ in 0..200 {
            let rows = 1 + random.below(4);
            let columns = rows + random.below(3);
            let mut row = |_| Vec::from_iter((0..columns).map(|_| random.below(20) as f64 - 5.0));
            let costs = Vec::from_iter((0..rows).map(&mut row));
            let sum: f64 = matching(&costs).iter().map(|&(row, column, _)| costs[row][column]).sum();
            assert_eq!(sum, least_sum(&costs, &mut Vec::new()), "{costs:?}");
        }
    }

    #[test]
    fn impossible_pairs_are_left_out() {
        let no = f64::INFINITY;
        assert_eq!(matching(&[vec![no, no], vec![no, 9.0], vec![no, 2.0]]), [(2, 1, 2.0)]);
        assert_eq!(matching(&[vec![9.0, no], vec![2.0, no]]), [(1, 0, 2.0)]);
        assert_eq!(matching(&[vec![1.0, 50.0], vec![40.0, no]]), [(1, 0, 40.0), (0, 1, 50.0)]);
    }
}
