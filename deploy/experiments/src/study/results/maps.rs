//! Tells when the factor `robots` changes the map too. Longer ways would otherwise read as an effect of the team's size.

use std::collections::BTreeMap;

use super::table::Measurements;
use crate::study::design::Design;

/// The sentence about the first seed whose maps differ between team sizes, with all other factors equal.
pub fn of_team_size(design: &Design, measurements: &Measurements) -> Option<String> {
    let factor = design.file.factors.iter().position(|entry| entry.key() == "robots")?;
    // By seed and other levels: the number of places for each number of robots.
    let mut maps: BTreeMap<(u64, Vec<usize>), BTreeMap<usize, usize>> = BTreeMap::new();
    for (run, _) in &measurements.runs {
        let mut run = design.run(*run);
        let Some(case) = measurements.cases.get(&run.block) else { continue };
        run.cell.remove(factor);
        let sizes = maps.entry((design.block(run.block).seed, run.cell)).or_default();
        sizes.extend(case.places.map(|places| (case.robots, places)));
    }
    maps.values().find_map(|sizes| {
        let (robots, places) = sizes.first_key_value()?;
        let (more_robots, other_places) = sizes.iter().rfind(|(_, other)| *other != places)?;
        Some(format!(
            "The size of the map varies with the factor `robots`, from {places} places for {robots} robots to \
             {other_places} for {more_robots}. To use one map for all team sizes, set `same_map = true` under [task], \
             and choose another folder."
        ))
    })
}
