//! The appliance that a word implies. A reader takes "toast" and "fry" for "cooked", which any heater brings about.

use lamma_domains::goal::{GoalEntry, PropertyValue};

use crate::household::built_in::clauses::{Clause, clauses};
use crate::household::built_in::drinks::{BOILING, BREWING, NEGATIONS};
use crate::household::built_in::instruments::{
    self, COOKWARE, HEATERS, STOVE, choices, heater_of, switch_of, works_on,
};
use crate::household::built_in::nouns::{nouns, says};
use crate::household::built_in::reading::{Reading, Wish};
use crate::household::built_in::room::Room;
use crate::household::built_in::states::states_of;
use crate::household::built_in::text::{has_word, listed};
use crate::household::goals::{ObjectGoal, goals};
use crate::reading::assumption::Assumption;
use crate::{Ban, Decomposition, Instrument, Subtask};

/// A way to heat something.
struct Method {
    /// The words that imply it, in any of their forms.
    words: &'static str,
    /// A heater, or cookware on the stove.
    appliance: &'static str,
    /// The types that it is implied for. Empty for all that the appliance takes.
    objects: &'static str,
    /// The cookware has to be filled first.
    needs_water: bool,
}

const WITH_WATER: &str = "full of water";

/// The first that fits counts.
const METHODS: [Method; 6] = [
    Method { words: "microwave nuke zap", appliance: "Microwave", objects: "", needs_water: false },
    Method { words: "toast", appliance: "Toaster", objects: "", needs_water: false },
    Method {
        words: "fry fried saute sauté sear scramble omelet omelette",
        appliance: "Pan",
        objects: "",
        needs_water: false,
    },
    Method { words: BOILING, appliance: "Pot", objects: "", needs_water: true },
    Method { words: BREWING, appliance: "CoffeeMachine", objects: "", needs_water: false },
    // The coffee machine would fill them too.
    Method { words: "heat warm reheat hot", appliance: "Microwave", objects: "Mug Cup", needs_water: false },
];

pub fn is_heated(goal: &ObjectGoal) -> bool {
    choices(&wish_of(goal)).any(|class| class == HEATERS)
}

fn wish_of(goal: &ObjectGoal) -> Wish {
    Wish { states: goal.entry.is.clone(), place: goal.place.clone(), ..Wish::new(&goal.entry.object) }
}

/// Gives each goal for heat the appliance that `text` implies, and has vessels filled before they are heated.
/// `instruments` has those that the reader has enforced, and gets the implied ones.
pub fn imply(reading: &mut Decomposition, instruments: &mut Vec<Instrument>, text: &str, room: &Room<'_>) {
    let is_hint = reading.assumptions.iter().any(|note| note.kind == Some(Assumption::Hint));
    let mut clauses = clauses(text);
    clauses.retain(|clause| is_hint || !has_word(&text[clause.span.clone()], NEGATIONS));
    let goals = goals(reading);
    let mut wishes = Vec::from_iter(goals.iter().map(wish_of));
    // The instruments of all readings of a question come together.
    instruments.retain(|instrument| instrument.bans.iter().all(|ban| reading.bans.contains(ban)));
    let (mut heated, mut to_fill) = (Vec::new(), Vec::new());
    for (at, goal) in goals.iter().enumerate().filter(|(_, goal)| is_heated(goal)) {
        let kind = room.kind_of(&goal.entry.object);
        wishes[at].tool = instruments.iter().find_map(|it| it.heater_for(kind)).map(str::to_owned);
        heated.push((at, kind));
    }
    let is_alone = heated.iter().all(|(_, kind)| *kind == heated[0].1);
    for &(at, kind) in &heated {
        let words = &reading.subtasks[goals[at].subtask].words;
        let own = own_clauses(&clauses, kind, words, is_alone, text, room);
        let (appliance, method) = appliance(&wishes[at], &own, &wishes, &reading.bans, room);
        wishes[at].appliance = appliance;
        let holds_water = wishes[at].states.get("fillLiquid") == states_of(WITH_WATER).get("fillLiquid");
        // Whatever the words, nobody wants an empty kettle heated.
        if method.is_some_and(|method| method.needs_water) || holds_water || kind == "Kettle" {
            to_fill.push((at, appliance.filter(|it| COOKWARE.contains(it))));
        }
    }
    let stated = Reading { wishes, bans: reading.bans.clone(), ..Reading::default() };
    instruments::enforce_implied(&stated, reading, instruments, room);
    let mut stages: Vec<(usize, GoalEntry)> = Vec::new();
    for (at, cookware) in to_fill {
        let vessel = cookware.map_or_else(
            || goals[at].entry.clone(),
            |kind| GoalEntry { object: kind.to_owned(), ..GoalEntry::default() },
        );
        let stage = water_first(reading, &goals, goals[at].subtask, vessel, room);
        stages.extend(stage.filter(|stage| !stages.contains(stage)));
    }
    insert_stages(reading, stages);
}

/// The clauses that speak of a type. `words` are those that the reader gives for its sub-task, and nothing else is
/// heated if it `is_alone`.
fn own_clauses<'t>(
    clauses: &[Clause],
    kind: &str,
    words: &[String],
    is_alone: bool,
    text: &'t str,
    room: &Room<'_>,
) -> Vec<&'t str> {
    let names_it = |clause: &Clause| clause.references().any(|it| it.noun.candidates(room).contains(&kind));
    let is_named = clauses.iter().any(names_it);
    let words = words.join(" ").to_lowercase();
    let is_own = |clause: &&Clause| {
        names_it(clause)
            || !is_named && (is_alone || has_word(&text[clause.span.clone()], &words))
            || is_alone && clause.references().next().is_none()
    };
    clauses.iter().filter(is_own).map(|clause| &text[clause.span.clone()]).collect()
}

/// The appliance for a wish whose clauses are `own`, and the method that their words name.
fn appliance(
    wish: &Wish,
    own: &[&str],
    wishes: &[Wish],
    bans: &[Ban],
    room: &Room<'_>,
) -> (Option<&'static str>, Option<&'static Method>) {
    let is_usable = |appliance: &&str| is_usable(appliance, wish, bans, room);
    let fits = |method: &&Method| {
        own.iter().any(|clause| says(clause, method.words))
            && (method.objects.is_empty() || listed(method.objects, room.kind_of(&wish.kind)))
            && is_usable(&appliance_for(method, wish, room))
    };
    let method = METHODS.iter().find(fits);
    let implied = method.map(|method| appliance_for(method, wish, room));
    let appliance = named_cookware(own).filter(is_usable).or(implied);
    (appliance.or_else(|| switched_on(wishes, room).filter(is_usable)), method)
}

/// A kettle or a pot is its own cookware.
fn appliance_for(method: &Method, wish: &Wish, room: &Room<'_>) -> &'static str {
    let stands_on_stove = COOKWARE.contains(&method.appliance) && room.accepts(STOVE, &wish.kind);
    if stands_on_stove { STOVE } else { method.appliance }
}

/// "Cook the egg in the pan" is not about the microwave.
fn named_cookware(clauses: &[&str]) -> Option<&'static str> {
    let mut named = clauses.iter().flat_map(|clause| nouns(clause)).map(|noun| noun.kinds[0]);
    named.find(|kind| COOKWARE.contains(kind))
}

/// "Turn on the stove and cook the potato"
fn switched_on(wishes: &[Wish], room: &Room<'_>) -> Option<&'static str> {
    let on = states_of("on");
    let is_on = |heater: &&str| {
        wishes.iter().any(|wish| room.kind_of(&wish.kind) == switch_of(heater) && wish.states == on)
    };
    HEATERS.iter().copied().find(is_on)
}

/// Whether an appliance can do a wish's work, and the instruction neither names another nor forbids it.
fn is_usable(appliance: &str, wish: &Wish, bans: &[Ban], room: &Room<'_>) -> bool {
    let heater = heater_of(appliance);
    let named =
        wish.tool.iter().map(|tool| heater_of(tool)).chain(wish.place.as_deref()).map(|it| room.kind_of(it));
    let is_other_named = named.filter(|named| HEATERS.contains(named)).any(|named| named != heater);
    let is_banned = bans.iter().any(|ban| {
        [appliance, heater, switch_of(heater)].contains(&room.kind_of(&ban.object))
            && ban.item.as_ref().is_none_or(|item| room.kind_of(item) == room.kind_of(&wish.kind))
    });
    let brews_coffee = wish.states.get("fillLiquid") == Some(&PropertyValue::Word("coffee".into()));
    !is_other_named
        && !is_banned
        && brews_coffee == (heater == "CoffeeMachine")
        && !room.all(heater).is_empty()
        && works_on(appliance, &wish.kind, room)
}

/// Has a vessel filled before the sub-task `heated`: a kettle that is heated and then filled would count as hot too.
/// If no earlier sub-task fills it, returns the goal of a new one, after the sub-task that it precedes.
fn water_first(
    reading: &mut Decomposition,
    goals: &[ObjectGoal],
    heated: usize,
    vessel: GoalEntry,
    room: &Room<'_>,
) -> Option<(usize, GoalEntry)> {
    let water = states_of(WITH_WATER);
    let own = || goals.iter().filter(|goal| room.kind_of(&goal.entry.object) == room.kind_of(&vessel.object));
    let has_other_content = |goal: &ObjectGoal| {
        water.iter().any(|(property, value)| goal.entry.is.get(property).is_some_and(|it| it != value))
    };
    if !water.keys().all(|property| room.has(&vessel.object, property))
        || own().any(|goal| goal.subtask == heated && has_other_content(goal))
    {
        return None;
    }
    let is_filled = |goal: &&ObjectGoal| {
        goal.entry.is.contains_key("fillLiquid")
            || goal.entry.is.get("isFilledWithLiquid") == Some(&PropertyValue::Flag(true))
    };
    let Some(filled) = own().filter(is_filled).rfind(|goal| goal.subtask < heated) else {
        return Some((heated, GoalEntry { is: water, ..vessel }));
    };
    let id = reading.subtasks[filled.subtask].id.clone();
    if !reading.subtasks[heated].after.contains(&id) {
        reading.subtasks[heated].after.push(id);
    }
    None
}

/// Puts an intermediate sub-task with these goals before each of their sub-tasks.
fn insert_stages(reading: &mut Decomposition, stages: Vec<(usize, GoalEntry)>) {
    for (at, mut subtask) in std::mem::take(&mut reading.subtasks).into_iter().enumerate() {
        let goal =
            Vec::from_iter(stages.iter().filter(|(own, _)| *own == at).map(|(_, entry)| entry.clone()));
        if !goal.is_empty() {
            // Deadlines go by the ids, so the others keep theirs.
            let id = format!("{}-water", subtask.id);
            reading.subtasks.push(Subtask { id: id.clone(), goal, lasting: false, ..subtask.clone() });
            subtask.after.push(id);
        }
        reading.subtasks.push(subtask);
    }
}
