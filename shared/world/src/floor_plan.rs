//! Where the places of a shipped world are, as tables of its `world.toml`. Planning reads none of this.

/// A place with its position in metres, and its floor in a building that has several.
struct Place {
    name: String,
    position: [usize; 2],
    floor: Option<usize>,
}

/// Metres between two corridor cells of the hospital, and between a cell and its room.
const PITCH: usize = 3;

pub(crate) struct FloorPlan(Vec<Place>);

impl FloorPlan {
    /// Places that are numbered from 1, row by row from the top left.
    pub(crate) fn grid(kind: &str, width: usize, height: usize) -> FloorPlan {
        let place = |index: usize| Place {
            name: format!("{kind}{}", index + 1),
            position: [index % width, height - 1 - index / width],
            floor: None,
        };
        FloorPlan((0..width * height).map(place).collect())
    }

    /// Each floor is a corridor with the lobby at its left end and wards on alternating sides.
    pub(crate) fn hospital(floors: usize, wards: usize) -> FloorPlan {
        let mut places = Vec::new();
        for floor in 0..floors {
            // `[positions]` is one plane, so the floors lie one above the other in it.
            let mut add = |name: String, column: usize, row: usize| {
                let position = [column * PITCH, (4 * floor + row) * PITCH];
                places.push(Place { name, position, floor: Some(floor + 1) });
            };
            add(format!("lobby{}", floor + 1), 0, 1);
            for cell in 1..=wards + 1 {
                add(format!("cell{}", floor * (wards + 1) + cell), cell, 1);
            }
            for ward in 1..=wards {
                add(format!("ward{}", floor * wards + ward), ward + 1, 2 * (ward % 2));
            }
        }
        FloorPlan(places)
    }

    /// The tables, to be appended to the world's other settings.
    pub(crate) fn tables(&self) -> String {
        let mut text = String::from(
            "\n# Where the report draws each place, in metres. Planning ignores this.\n[positions]\n",
        );
        for Place { name, position: [x, y], .. } in &self.0 {
            text += &format!("{name} = [{x}.0, {y}.0]\n");
        }
        let floors = String::from_iter(self.0.iter().filter_map(|Place { name, floor, .. }| {
            floor.map(|floor| format!("{name} = {{ id = \"{name}\", map = \"Floor {floor}\" }}\n"))
        }));
        if !floors.is_empty() {
            text += &format!("\n# The floor that each place is on.\n[layout.places]\n{floors}");
        }
        text
    }
}
