//! Before a clause is removed, puts its objects for the words of later clauses that refer to them: "it", "there", "that vase".

use super::clauses::{PLACING, POLITE, VERBS};
use super::text::{Objects, Text, Words};
use crate::ObjectView;

/// Verbs, and what their object must afford.
const NEEDS: [(&str, &str); 4] = [
    ("open close shut", "isOpen"),
    ("turn switch power", "isToggled"),
    ("wash clean rinse scrub wipe", "isDirty"),
    ("slice cut chop dice", "isSliced"),
];

pub struct Mention<'a> {
    words: Words,
    /// Narrowed to where the clause says they are, or to what it says they hold.
    pub objects: Objects<'a>,
    /// All of them are meant.
    pub is_exact: bool,
    is_narrowed: bool,
}

/// What a clause speaks of.
pub struct Antecedent<'a> {
    words: Words,
    pub things: Vec<Mention<'a>>,
    places: Vec<Mention<'a>>,
}

impl<'a> Antecedent<'a> {
    pub fn of(text: &Text<'a>, clause: &Words) -> Self {
        let (places, things): (Vec<_>, Vec<_>) = text.nouns_in(clause.clone()).partition(|(words, _)| {
            text.is_oblique(words.start) && !text.has(words.start.saturating_sub(3)..words.start, "with")
                || text.find(words.start.saturating_sub(4)..words.start, "in one of|on one of").is_some()
        });
        let all = |nouns: &[&(Words, _)]| {
            Vec::from_iter(nouns.iter().flat_map(|(_, noun)| text.objects(noun, true)))
        };
        let (any_thing, any_place) = (all(&things), all(&places));
        let mention = |(words, noun): &(Words, crate::offline::nouns::Noun),
                       fits: &dyn Fn(&ObjectView) -> bool| {
            let exact = text.objects(noun, false);
            let some = [exact.clone(), text.objects(noun, true)]
                .map(|all| Vec::from_iter(all.into_iter().filter(|it| fits(it))));
            let objects = some.into_iter().find(|some| !some.is_empty()).unwrap_or(exact.clone());
            let is_exact =
                noun.plural && !text.follows(words.start.saturating_sub(1), "of") || !noun.numbers.is_empty();
            Mention { words: words.clone(), is_narrowed: objects != exact, objects, is_exact }
        };
        let lies_there = |it: &ObjectView| any_place.iter().any(|place| it.parents.contains(&place.name));
        let holds_it = |place: &ObjectView| any_thing.iter().any(|it| it.parents.contains(&place.name));
        Antecedent {
            words: clause.clone(),
            things: things.into_iter().map(|noun| mention(noun, &lies_there)).collect(),
            places: places.into_iter().map(|noun| mention(noun, &holds_it)).collect(),
        }
    }
}

impl Mention<'_> {
    fn name(&self, text: &Text<'_>) -> String {
        let is_clear = self.is_narrowed && (self.objects.len() == 1 || self.is_exact);
        if is_clear { text.names(&self.objects) } else { format!("the {}", text.quote(self.words.clone())) }
    }
}

/// Whether the later clauses, apart from the `ignored` ones, can now do without the antecedent. An error is a question.
pub fn resolve(text: &mut Text<'_>, antecedent: &Antecedent<'_>, ignored: &[Words]) -> Result<bool, String> {
    let Antecedent { words, things, places } = antecedent;
    let is_later = |clause: &&Words| {
        clause.start >= words.end && ignored.iter().all(|other| !other.contains(&clause.start))
    };
    let later = Vec::from_iter(text.clauses.iter().filter(is_later).cloned());
    if things.is_empty() && places.is_empty() {
        return Ok(true);
    }
    let mut edits = Vec::new();
    // "I left a vase on the dresser. Bring me that vase."
    for (noun, said) in later.iter().flat_map(|clause| text.nouns_in(clause.clone())) {
        let candidates = text.objects(said, true);
        let is_it = |known: &&Mention<'_>| {
            known.is_narrowed && matches!(known.objects[..], [one] if candidates.contains(&one))
        };
        if let Some(known) =
            things.iter().chain(places).find(is_it).filter(|_| {
                !said.plural && said.numbers.is_empty() && text.follows(noun.start, "the that this")
            })
        {
            edits.push((noun.start - 1..noun.end, known.name(text)));
        }
    }
    let mut has_own = false;
    for clause in &later {
        let first_noun = text.nouns_in(clause.clone()).next().map_or(clause.end, |(noun, _)| noun.start);
        let is_request = text.is_request(clause);
        let own_place = text.nouns_in(clause.clone()).any(|(noun, _)| text.is_oblique(noun.start));
        if is_request
            && !has_own
            && text.has(clause.clone(), "back")
            && !own_place
            && !text.has(clause.clone(), "on off there")
        {
            return Err(text.question(clause.clone(), "name the place"));
        }
        let pronoun =
            text.find(clause.start..first_noun, "that one|it|them|they|those|that").filter(|word| {
                text.noun_of(word.end).is_none()
                    && !has_own
                    && !text.follows(word.start, "all now sure after")
            });
        if let Some(word) = &pronoun {
            match referent(text, antecedent, clause, word) {
                Some(name) => edits.push((word.clone(), name)),
                None if is_request => return Ok(false),
                None => {}
            }
        }
        // "Put the lettuce in there too", "… with it"
        let there = text.find(
            first_noun.min(pronoun.as_ref().map_or(clause.end, |word| word.end))..clause.end,
            "in there|on there|there|in it|on it|into it|with it|next to it|beside it",
        );
        if let Some(word) = there.filter(|_| is_request && !has_own && !own_place) {
            let holders = Vec::from_iter(
                things
                    .iter()
                    .chain(places)
                    .filter(|it| it.objects.iter().any(|it| text.room.affords(&it.kind, "receptacle"))),
            );
            let is_beside = text.has(word.clone(), "there with next beside");
            match (&places[..], &holders[..]) {
                ([place], _) if is_beside => edits.push((word, format!("in {}", place.name(text)))),
                (_, [place]) => edits.push((word, format!("in {}", place.name(text)))),
                _ => return Err(text.question(clause.clone(), "name the place")),
            }
        } else if is_request && !has_own && is_elliptic(text, clause, pronoun.is_some(), own_place) {
            return Ok(false);
        }
        has_own |= is_request || text.has_noun(clause.clone());
    }
    edits.into_iter().for_each(|(words, name)| text.replace(words, name));
    Ok(true)
}

/// Whether a request lacks its verb, object or place: "do the same with the cup", "chop both", "add the book".
fn is_elliptic(text: &Text<'_>, clause: &Words, has_pronoun: bool, has_place: bool) -> bool {
    let verb = text.skip(clause.start, POLITE);
    let has_object = has_pronoun
        || text.nouns_in(clause.clone()).any(|(noun, _)| !text.is_oblique(noun.start))
        || text.has(clause.clone(), "everything whatever what others rest other all vegetables thing");
    let lacks_place = (text.is(verb, "put place add set") || text.has(clause.clone(), "go goes"))
        && !has_place
        && !text.has(clause.clone(), "away where wherever on out");
    text.is(verb, "do finish handle undo repeat") && !text.is(verb + 1, VERBS)
        || text.has(clause.clone(), "likewise")
        || !has_object
        || lacks_place
}

/// What a pronoun stands for, if only one thing can be meant.
fn referent(text: &Text<'_>, antecedent: &Antecedent<'_>, clause: &Words, pronoun: &Words) -> Option<String> {
    let is_verb = |list: &str| {
        (clause.start..clause.end).any(|at| text.is_form(at, list) && text.noun_of(at).is_none())
    };
    let property = NEEDS.iter().find(|(verbs, _)| is_verb(verbs)).map(|(_, property)| *property);
    let can = |object: &&ObjectView| match property {
        _ if text.is_oblique(pronoun.start) => text.room.affords(&object.kind, "receptacle"),
        Some(property) => text.room.has(&object.kind, property),
        None => !is_verb(PLACING) && !is_verb("go belong") || text.room.affords(&object.kind, "pickupable"),
    };
    let able = |mentions: &'_ [Mention<'_>]| -> Vec<String> {
        mentions.iter().filter(|it| it.objects.iter().any(can)).map(|it| it.name(text)).collect()
    };
    let mut names = Some(able(&antecedent.things))
        .filter(|names| !names.is_empty())
        .unwrap_or_else(|| able(&antecedent.places));
    names.dedup();
    let is_plural = text.is(pronoun.start, "them they those");
    let is_subject_of_remark =
        text.is(pronoun.end, "s is re are was") || text.is(pronoun.start, "that") && !text.is_request(clause);
    (!is_subject_of_remark && (names.len() == 1 || is_plural && !names.is_empty()))
        .then(|| names.join(" and "))
}
