//! Remembers what has been computed for a *route*, one robot's sequence of operations. A search comes back to the same
//! routes again and again.

use std::collections::BTreeMap;

use crate::ids::RobotId;

/// The cache is emptied once its routes have this many operations in all, which takes a few megabytes.
const CACHED_OPERATIONS: usize = 1 << 19;
/// The overhead of one entry in the cache, counted in operations.
const ENTRY_SIZE: usize = 16;

#[derive(Default)]
pub(crate) struct RouteCache<T> {
    /// By robot and route.
    results: Vec<BTreeMap<Vec<usize>, T>>,
    size: usize,
}

impl<T: Clone> RouteCache<T> {
    pub fn get_or_insert_with(
        &mut self,
        robot: RobotId,
        operations: &[usize],
        compute: impl FnOnce() -> T,
    ) -> T {
        if let Some(known) = self.results.get(robot.0).and_then(|results| results.get(operations)) {
            return known.clone();
        }
        if self.size >= CACHED_OPERATIONS {
            self.results.clear();
            self.size = 0;
        }
        let result = compute();
        self.size += operations.len() + ENTRY_SIZE;
        self.results.resize_with(self.results.len().max(robot.0 + 1), BTreeMap::new);
        self.results[robot.0].insert(operations.to_vec(), result.clone());
        result
    }
}

#[test]
fn a_result_is_kept_for_its_robot_and_route_until_the_cache_is_full() {
    let mut cache = RouteCache::default();
    let mut get = |robot: usize, operations: &[usize], result: u8| {
        cache.get_or_insert_with(RobotId(robot), operations, || result)
    };
    assert_eq!([get(1, &[7], 1), get(0, &[7], 2), get(1, &[8], 3), get(1, &[7], 4)], [1, 2, 3, 1]);
    get(0, &vec![0; CACHED_OPERATIONS], 5);
    assert_eq!([get(0, &[9], 6), get(1, &[7], 7)], [6, 7]);
}
