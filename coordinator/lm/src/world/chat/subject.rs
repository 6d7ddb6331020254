//! What a question about a PDDL world is about. Cassettes store its hash, so it may not change.

use lamma_chat::question::{Subject, World};
use lamma_pddl::ast::GroundAtom;

use crate::world::{Vocabulary, WorldRequest};

/// The subject of a question about the world's names alone.
pub fn of_vocabulary(vocabulary: &Vocabulary) -> Subject {
    let predicates = vocabulary.domain.predicates.iter().map(|predicate| &predicate.name);
    let world = World {
        names: vocabulary.objects.types.keys().chain(predicates).map(ToString::to_string).collect(),
        robots: vocabulary.robots.iter().map(ToString::to_string).collect(),
        ..World::default()
    };
    Subject { world, ..Subject::default() }
}

/// The subject of a question about an instruction.
pub fn of_request(request: &WorldRequest<'_>) -> Subject {
    let mut subject = of_vocabulary(request.vocabulary);
    subject.instruction = request.instruction.to_owned();
    subject.world.facts.extend(request.facts.iter().map(words));
    for (term, value) in &request.vocabulary.values {
        subject.world.facts.insert(format!("{} = {value}", words(term)));
    }
    subject
}

fn words(atom: &GroundAtom) -> String {
    let names = [&atom.predicate].into_iter().chain(&atom.args);
    Vec::from_iter(names.map(|name| name.as_str())).join(" ")
}
