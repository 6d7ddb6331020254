//! Clauses with a second meaning that the rules do not parse. The user has to confirm their reading.

use lamma_pddl::ast::{Condition, GroundAtom};

use super::mission::{Clause, Doubt};
use super::world::World;
use crate::reading::assumption::Assumption;
use crate::world::words::{stems, words};

/// "Bring a bale to the clinic. Hay or straw."
fn narrows_choice(earlier: &Clause, clause: &Clause) -> bool {
    let chooses = |it: &Clause| it.effects.notes.iter().any(|note| note.kind == Some(Assumption::OpenChoice));
    let lists = |it: &Clause| words(&it.text).iter().any(|word| word.is("or"));
    let is_bare = words(&clause.text).iter().all(|word| !word.is("to too also"));
    clause.has("fragment")
        && is_bare
        && chooses(earlier)
        && !lists(earlier)
        && chooses(clause)
        && lists(clause)
}

/// "The flyers need printing, give that one to r3", read as loading them onto r3.
fn assigns_work(earlier: &Clause, clause: &Clause, world: &World<'_>) -> bool {
    let gives = words(&clause.text).windows(3).any(|run| {
        run[0].is("give hand pass") && run[1].is("that this") && (run[2].is_one() || run[2].is("to job task"))
    });
    gives && earlier.is_work() && clause.objects().iter().any(|it| world.is_robot(it))
}

/// "Rush jobs to the desk", where some jobs have the property `rush`.
fn has_property_as_verb(clause: &Clause, world: &World<'_>) -> bool {
    let [verb, noun, ..] = &words(&clause.text)[..] else { return false };
    if !verb.is_a("move") || !noun.is_plural() {
        return false;
    }
    let moved = clause.conditions().filter_map(|goal| world.moved(goal));
    let has_it = Vec::from_iter(
        moved.map(|it| world.facts.contains(&GroundAtom::new(verb.text.as_str(), [it.clone()]))),
    );
    has_it.contains(&true) && has_it.contains(&false)
}

/// "Porch light off", read as "light the porch light" with an "off" that adds nothing.
fn has_name_as_verb(clause: &Clause) -> bool {
    let Some([verb, particle]) = clause.effects.act.as_ref().map(|act| &act.words[..]) else { return false };
    particle.is("off")
        && clause.conditions().all(|goal| matches!(goal, Condition::Atom(_)))
        && clause.objects().iter().any(|object| stems(object.as_str()).contains(&verb.stem))
}

pub fn doubts(clauses: &[Clause], world: &World<'_>) -> Vec<Doubt> {
    let doubt = |clause: &Clause, why: &str| Doubt {
        text: format!("\"{}\": {why}", clause.text),
        is_no_command: false,
    };
    let live = Vec::from_iter(clauses.iter().filter(|it| !it.is_void));
    let choices = live.windows(2).filter(|pair| narrows_choice(pair[0], pair[1]));
    let choices = choices.map(|pair| doubt(pair[1], "it may narrow the choice before it"));
    let verbs = live.iter().filter(|it| has_property_as_verb(it, world) || has_name_as_verb(it));
    let assignments = live.windows(2).filter(|pair| assigns_work(pair[0], pair[1], world));
    let assignments = assignments.map(|pair| doubt(pair[1], "it may say who does the work"));
    choices.chain(assignments).chain(verbs.map(|it| doubt(it, "its verb may describe the object"))).collect()
}
