//! The goals for drinks, which the network reads only in part: "boil some water", "make coffee".

use super::clauses::clauses;
use super::instruments::{HEATERS, STOVE, choices, switch_of};
use super::nouns::{nouns, says};
use super::reading::{Reading, Wish};
use super::room::Room;
use super::states::{holds, states_of};
use super::text::has_word;
use crate::ObjectView;

pub const BOILING: &str = "boil simmer poach tea";
pub const BREWING: &str = "coffee espresso brew";
/// With one of these, a clause may speak of what is not to be done.
pub const NEGATIONS: &str = "no not t dont never without instead rather";

/// Completes the goals for hot water and for coffee.
pub fn complete(reading: &mut Reading, text: &str, room: &Room<'_>) {
    let mut clauses = clauses(text);
    clauses.retain(|clause| reading.hint || !has_word(&text[clause.span.clone()], NEGATIONS));
    let is_said = |list: &str| clauses.iter().any(|clause| says(&text[clause.span.clone()], list));
    if is_said(BOILING) {
        let names_stove = nouns(text).iter().any(|noun| [STOVE, switch_of(STOVE)].contains(&noun.kinds[0]));
        heat_the_water(reading, names_stove, room);
    } else if is_said(BREWING) {
        let names_machine = nouns(text).iter().any(|noun| noun.kinds[0] == "CoffeeMachine");
        fill_a_mug(reading, names_machine, room);
    }
}

/// The network reads "boil some water" as a kettle that is full, or cooked, or as a burner that stays on.
fn heat_the_water(reading: &mut Reading, names_stove: bool, room: &Room<'_>) {
    let boils_food = |wish: &Wish| is_heated(wish) && !room.has(&wish.kind, "fillLiquid");
    let is_lit = |wish: &Wish| room.kind_of(&wish.kind) == switch_of(STOVE) && wish.states == states_of("on");
    let is_kettle = |wish: &Wish| room.accepts(STOVE, &wish.kind) && room.has(&wish.kind, "fillLiquid");
    if reading.wishes.iter().any(|wish| boils_food(wish) || names_stove && is_lit(wish))
        || !reading.wishes.iter().any(is_kettle)
    {
        return;
    }
    let kept = reading.wishes.drain(..).enumerate().filter(|(_, wish)| !is_lit(wish));
    let (origins, wishes): (Vec<usize>, Vec<Wish>) = kept.unzip();
    reading.wishes = wishes;
    reading.renumber(&origins);
    let water = states_of("full of water");
    for wish in reading.wishes.iter_mut().filter(|wish| is_kettle(wish)) {
        wish.states.remove("isCooked");
        wish.states.extend(states_of("hot"));
        for (property, value) in &water {
            wish.states.entry(property.clone()).or_insert_with(|| value.clone());
        }
        // Common sense has it filled first in any case.
        wish.first.retain(|property, value| water.get(property) != Some(value));
    }
}

/// Coffee needs a mug under the machine. The machine stays on only if the instruction speaks of it.
fn fill_a_mug(reading: &mut Reading, names_machine: bool, room: &Room<'_>) {
    let coffee = states_of("full of coffee");
    let vessels = ["Mug", "Cup"];
    let is_served = reading.wishes.iter().any(|wish| vessels.contains(&room.kind_of(&wish.kind)));
    let is_started =
        |wish: &Wish| room.kind_of(&wish.kind) == "CoffeeMachine" && wish.states == states_of("on");
    let is_free =
        |object: &&ObjectView| holds(object, &states_of("empty")) && !room.is_obstructed(object, true, &[]);
    let vessel = vessels.into_iter().find(|kind| room.all(kind).iter().any(is_free));
    let (Some(machine), Some(vessel), false) =
        (reading.wishes.iter().position(is_started), vessel, is_served)
    else {
        return;
    };
    let wish = Wish { kind: vessel.to_owned(), states: coffee, ..reading.wishes[machine].clone() };
    if names_machine {
        reading.wishes.push(wish);
    } else {
        reading.wishes[machine] = wish;
    }
}

fn is_heated(wish: &Wish) -> bool {
    choices(wish).any(|class| class == HEATERS)
}
