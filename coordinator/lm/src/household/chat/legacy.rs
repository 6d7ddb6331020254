//! How releases up to 0.1.6 read and checked an answer, where that differs from today. Only their cassettes need it.

use crate::household::built_in::parsed::{Constraints, Prohibition};
use crate::household::built_in::reading::{Count, Reading};
use crate::household::built_in::room::Room;
use crate::household::built_in::sequence::Stage;
use crate::reading::assumption::Assumption;
use crate::{Decomposition, Request};

/// Format 3: merges the facts of all parts by type.
pub fn merge(stages: Vec<Stage>, room: &Room<'_>) -> Reading {
    let mut all = Reading::default();
    for Stage { reading, then, .. } in stages {
        let mut part = Reading { bans: reading.bans, ..Reading::default() };
        for wish in reading.wishes {
            part.go_on(Reading { wishes: vec![wish], ..Reading::default() }, false, room);
        }
        all.go_on(part, then, room);
    }
    all
}

/// Format 4: what an answer passes over. It had no `unused`, and was offered without being sent back.
pub fn omissions(request: &Request, answer: &Decomposition) -> Vec<String> {
    let room = Room::new(&request.objects);
    let mut found = Vec::from_iter(
        answer.assumptions.iter().filter(|note| Assumption::of(note) == Some(Assumption::Unused)).cloned(),
    );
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

/// Formats 4 to 6: takes a count above the number of objects for all of them, with a note in the place of a question.
pub fn limit_counts(reading: &mut Reading, room: &Room<'_>) {
    for wish in &mut reading.wishes {
        if let Count::Some(count) = wish.count
            && (2..count).contains(&room.all(&wish.kind).len())
        {
            reading.notes.push(room.shortage(&wish.kind, count));
            wish.count = Count::All;
        }
    }
}
