//! The assignment problem, by shortest augmenting paths (the Hungarian method).

/// Stands for an impossible pair while the matching is computed.
const IMPOSSIBLE: f64 = 1e12;

/// The most pairs of a row and a column that are possible, and of those the cheapest. Infinite costs are impossible.
pub(crate) fn cheapest_matching(costs: &[Vec<f64>]) -> Vec<(usize, usize)> {
    let rows = costs.len();
    let columns = costs.first().map_or(0, Vec::len);
    let cost = |row: usize, column: usize| costs[row][column].min(IMPOSSIBLE);
    let mut pairs = if rows <= columns {
        solve(rows, columns, cost)
    } else {
        let transposed = solve(columns, rows, |column, row| cost(row, column));
        transposed.into_iter().map(|(column, row)| (row, column)).collect()
    };
    pairs.retain(|&(row, column)| costs[row][column].is_finite());
    pairs
}

/// Gives each row a column. There are at least as many columns as rows.
fn solve(rows: usize, columns: usize, cost: impl Fn(usize, usize) -> f64) -> Vec<(usize, usize)> {
    let mut row_price = vec![0.0; rows];
    // A further column is the root of each search.
    let root = columns;
    let mut column_price = vec![0.0; columns + 1];
    let mut row_of: Vec<Option<usize>> = vec![None; columns + 1];
    for new_row in 0..rows {
        row_of[root] = Some(new_row);
        let mut slack = vec![f64::INFINITY; columns];
        let mut parent = vec![root; columns];
        let mut is_reached = vec![false; columns + 1];
        let mut column = root;
        while let Some(row) = row_of[column] {
            is_reached[column] = true;
            let mut nearest = (f64::INFINITY, root);
            for other in (0..columns).filter(|&other| !is_reached[other]) {
                let reduced = cost(row, other) - row_price[row] - column_price[other];
                if reduced < slack[other] {
                    slack[other] = reduced;
                    parent[other] = column;
                }
                if slack[other] < nearest.0 {
                    nearest = (slack[other], other);
                }
            }
            for other in 0..=columns {
                match row_of[other].filter(|_| is_reached[other]) {
                    Some(row) => {
                        row_price[row] += nearest.0;
                        column_price[other] -= nearest.0;
                    }
                    None => slack[other] -= nearest.0,
                }
            }
            column = nearest.1;
        }
        while column != root {
            row_of[column] = row_of[parent[column]];
            column = parent[column];
        }
    }
    (0..columns).filter_map(|column| Some((row_of[column]?, column))).collect()
}

#[cfg(test)]
mod tests {
    use lamma_roadmap::Random;

    use super::*;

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
            let sum: f64 = cheapest_matching(&costs).iter().map(|&(row, column)| costs[row][column]).sum();
            assert_eq!(sum, least_sum(&costs, &mut Vec::new()), "{costs:?}");
        }
    }

    #[test]
    fn impossible_pairs_are_left_out() {
        let no = f64::INFINITY;
        assert_eq!(cheapest_matching(&[vec![no, no], vec![no, 9.0], vec![no, 2.0]]), [(2, 1)]);
    }
}
