//! Whether a chat model's answer about the household accounts for the objects and prohibitions of the instruction.

use crate::answer::{LEFT_OUT, incomplete};
use crate::internal::{Constraints, Prohibition};
use crate::offline::answer::UNUSED;
use crate::offline::room::Room;
use crate::{Answer, Clarification, Decomposition, Request};

fn omissions(request: &Request, answer: &Decomposition) -> Vec<String> {
    let room = Room::new(&request.objects);
    let mut found =
        Vec::from_iter(answer.assumptions.iter().filter(|note| note.starts_with(UNUSED)).cloned());
    for ban in Constraints::of(request).prohibitions.iter().filter_map(Prohibition::as_ban) {
        let kind = room.kind_of(&ban.object);
        let mut banned = answer.bans.iter().flat_map(|it| it.item.iter().chain([&it.object]));
        let omission = format!("nothing is forbidden about the {kind}");
        if !banned.any(|name| room.kind_of(name) == kind) && !found.contains(&omission) {
            found.push(omission);
        }
    }
    found
}

/// An answer that passes something over is only offered.
pub(super) fn checked(request: &Request, answer: Answer) -> Answer {
    let Answer::Understood(mut reading) = answer else { return answer };
    let omissions = omissions(request, &reading);
    reading.assumptions.retain(|note| !omissions.contains(note));
    reading.assumptions.extend(omissions.iter().map(|omission| format!("{LEFT_OUT}{omission}")));
    if omissions.is_empty() || request.assume {
        return Answer::Understood(reading);
    }
    Answer::Clarify(Clarification {
        understood: reading.subtasks.iter().map(|subtask| subtask.text.clone()).collect(),
        readings: vec![reading],
        ..incomplete(omissions)
    })
}
