//! What a careful person takes for granted, and what they would ask about first.
//!
//! The coordinator applies this to the answer of every reader. So it works on a [`Decomposition`] and on the words of the
//! instruction, and knows nothing of how the answer was made.

mod appliances;
mod harm;

use crate::household::HouseholdRequest;
use crate::household::built_in::descriptions;
use crate::household::built_in::parsed::Constraints;
use crate::household::built_in::room::Room;
use crate::household::built_in::sentence::Sentence;
use crate::household::built_in::subtasks::in_short;
use crate::household::built_in::text::listed;
use crate::household::goals::goals;
use crate::text::language::foreign;
use crate::world::dialogue::answers::split;
use crate::{Decomposition, Instrument, Request};

/// A reading with the objects that its words describe and the appliances, cookware and water that they imply, and all of
/// its instruments.
pub fn with_common_sense(request: &Request, reading: &Decomposition) -> (Decomposition, Vec<Instrument>) {
    let (mut reading, mut instruments) = (reading.clone(), reading.restrictions.instruments.clone());
    let room = Room::of(request);
    descriptions::select(&mut reading, &request.instruction, &room);
    if goals(&reading).iter().any(appliances::is_heated) {
        let said = wording(request, &reading);
        appliances::imply(&mut reading, &mut instruments, &said, &room);
    }
    (reading, instruments)
}

/// The reasons to have a reading confirmed before it is carried out, each as a sentence without its full stop. Unless
/// `are_places_known`, the request has the places that are only assumed.
pub fn doubts(
    &HouseholdRequest { request, constraints, .. }: &HouseholdRequest<'_>,
    reading: &Decomposition,
    are_places_known: bool,
) -> Vec<String> {
    // Only English words can be checked, and the user's own definition needs none.
    if reading.provenance.is_defined
        || reading.provenance.is_scored
        || foreign(&request.instruction).is_some()
    {
        return Vec::new();
    }
    let room = Room::of(request);
    let mut found = Vec::from_iter(harm::unsupported(&goals(reading), &wording(request, reading), &room));
    if is_about_unknown_object(&request.instruction) {
        found.push("the instruction does not say which object it is about".to_owned());
    }
    // The user's answers may correct a description. The built-in model's wording has names in the place of them.
    if are_places_known && split(&request.instruction).1.is_empty() {
        let text = constraints.without_restrictions(request);
        found.extend(descriptions::contradictions(reading, &text, &room));
    }
    // A specific reason says more than the estimate does.
    if found.is_empty() && !request.assume && reading.provenance.risk.is_some_and(|risk| risk.is_doubtful()) {
        found.push(format!("I took the instruction to mean \"{}\"", in_short(&reading.subtasks)));
    }
    found
}

/// Whether a text is only a verb and a pronoun. Any object in a reading of it is made up.
fn is_about_unknown_object(text: &str) -> bool {
    let Sentence { words, nouns, .. } = Sentence::new(text);
    nouns.is_empty() && matches!(&words[..], [_, pronoun] if listed("it them this that", pronoun))
}

/// The words that ask for something. A prohibition has the same words as the request for what it forbids.
fn wording(request: &Request, reading: &Decomposition) -> String {
    reading
        .provenance
        .wording
        .clone()
        .unwrap_or_else(|| Constraints::of(request).without_restrictions(request))
}
