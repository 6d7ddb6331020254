//! The ways to ask for something in a world: its phrases, predicates and actions, and plain movement.

use lamma_pddl::Name;
use lamma_pddl::ast::{Atom, Signature, Term, TypedName};

use super::clauses::{Argument, Clause, FILLERS, NEGATIONS, is_content, is_motion};
use super::mentions::{Index, PREPOSITIONS};
use crate::world::effects::{achievable, effects};
use crate::world::vocabulary::Vocabulary;
use crate::world::words::{Word, listed, plainer, stem, stems, words};

const LOCATION: &str = "at in on inside located location loc position pos";
/// General English synonyms, and their opposites.
const SENSES: [(&str, &str); 12] = [
    ("open", "close shut"),
    ("on start activate active enable running powered", "off stop deactivate disable"),
    ("clean wash scrub wipe rinse", "dirty"),
    ("fill full refill", "empty drain"),
    ("repair fix mend", "broken faulty damaged"),
    ("inspect check examine", ""),
    ("pick pickup grab collect hold carrying carries lift", ""),
    ("photograph photo picture image", ""),
    ("raise", "lower"),
    ("mount attach install fit equip", "unmount detach uninstall dismount"),
    ("disinfect sanitise sterilise decontaminate", ""),
    ("discard dispose scrap", ""),
];

/// A word's synonym class, and false if it is the opposite.
fn sense(word: &Word) -> (String, bool) {
    let is_base = |known: &str| {
        known.get(..2) == word.stem.get(..2) && !known.ends_with("ing") && !known.ends_with("ed")
    };
    let has = |list: &str| {
        list.split(' ').any(|known| known == word.text || is_base(known) && stem(known) == word.stem)
    };
    if let Some((class, _)) = SENSES.iter().find(|(same, opposite)| has(same) || has(opposite)) {
        return ((*class).to_owned(), has(class));
    }
    let without = |prefix| word.stem.strip_prefix(prefix).filter(|rest| rest.len() > 2 && *rest != "mov");
    let opposite = without("un").or(without("dis"));
    (opposite.or(without("re")).unwrap_or(&word.stem).to_owned(), opposite.is_none())
}

/// Whether two words are synonyms or opposites.
pub fn is_akin(one: &Word, other: &Word) -> bool {
    sense(one).0 == sense(other).0
}

/// Where a frame comes from. Of two that fit equally well, the earlier wins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Source {
    Phrase,
    Predicate,
    Location,
    Action,
    Relation,
    Comment,
}

pub struct Frame {
    pub source: Source,
    /// The words of its name or phrase.
    pub words: Vec<Word>,
    /// Those that are neither types nor function words.
    pub keys: Vec<Word>,
    /// Stems that may accompany them.
    context: Vec<String>,
    pub params: Vec<TypedName>,
    pub literals: Vec<(Atom, bool)>,
}

/// How a frame accounts for every word of a clause.
pub struct Fit<'a> {
    pub frame: &'a Frame,
    /// How far the words are from the frame's own.
    pub loose: usize,
    /// False if they ask for its opposite.
    pub wanted: bool,
}

pub fn frames(vocabulary: &Vocabulary, index: &Index) -> Vec<Frame> {
    let domain = &vocabulary.domain;
    let frame = |source, name: &Name, text: &str, params: &[TypedName], literals| {
        let words: Vec<Word> =
            plainer(words(text)).into_iter().filter(|word| word.number().is_none()).collect();
        let is_key = |(at, word): &(usize, &Word)| {
            let verb = *at == 0 && source != Source::Predicate || word.text.ends_with("ed");
            let particle = word.is("on")
                && (params.len() < 2 || source == Source::Action && words[0].is("turn switch power"));
            particle
                || is_content(word)
                    && !word.is("turn switch switched turned up not no")
                    && (verb || !index.is_type(&word.stem))
        };
        let keys = words.iter().enumerate().filter(is_key).map(|(_, word)| word.clone()).collect();
        let context = stems(&format!("{text} {}", vocabulary.comments.get(name).map_or("", String::as_str)));
        Frame { source, words, keys, context, params: params.to_vec(), literals }
    };
    let of_predicate = |source, predicate: &Signature, text: &str| {
        let args = predicate.params.iter().map(|p| Term::Variable(p.name.clone())).collect();
        let atom = Atom { predicate: predicate.name.clone(), args };
        frame(source, &predicate.name, text, &predicate.params, vec![(atom, true)])
    };
    let mut all = Vec::new();
    for (predicate, phrase) in &vocabulary.phrases {
        let mut order: Vec<usize> = (0..predicate.params.len()).collect();
        order.sort_by_key(|at| phrase.find(&format!("{{{at}}}")).unwrap_or(usize::MAX));
        let params = order.into_iter().map(|at| predicate.params[at].clone()).collect();
        all.push(Frame { params, ..of_predicate(Source::Phrase, predicate, phrase) });
    }
    for predicate in &domain.predicates {
        let name = predicate.name.as_str();
        all.push(of_predicate(Source::Predicate, predicate, name));
        // Only a change that cannot be undone is sure to be what its comment describes: "clear of debris".
        let is_plain =
            |comment: &&String| !words(comment).iter().any(|word| word.is(NEGATIONS) || word.is("no"));
        let comment = vocabulary.comments.get(&predicate.name).filter(is_plain);
        let comment = comment.filter(|_| !achievable(domain, &predicate.name, false));
        all.extend(comment.map(|comment| of_predicate(Source::Comment, predicate, comment)));
        let locates = words(name).iter().any(|word| word.is(LOCATION));
        // Otherwise it is a place only if reaching it takes the object from somewhere.
        let moves = domain.actions.iter().map(|action| effects(&action.effect)).any(|all| {
            let added = all.iter().filter(|(new, set)| *set && new.predicate == predicate.name);
            let moved = Vec::from_iter(added.flat_map(|(new, _)| &new.args));
            all.iter()
                .any(|(old, set)| !set && old.args.len() > 1 && old.args.iter().any(|a| moved.contains(&a)))
        });
        if predicate.params.len() == 2 && (locates || moves) {
            all.push(of_predicate(
                if locates { Source::Location } else { Source::Relation },
                predicate,
                name,
            ));
        }
    }
    for action in &domain.actions {
        let is_bound =
            |term: &Term| !matches!(term, Term::Variable(v) if action.params.iter().all(|p| p.name != *v));
        let literals = effects(&action.effect).into_iter().filter(|(atom, _)| atom.args.iter().all(is_bound));
        let literals: Vec<_> = literals.map(|(atom, set)| (atom.clone(), set)).collect();
        // A comment such as "Irrigate one plant" begins with another verb for the action.
        let comment = vocabulary.comments.get(&action.name).map(|comment| words(comment)).unwrap_or_default();
        if let [verb, article, ..] = &comment[..]
            && article.is("a an the 1")
            && !is_common(verb)
        {
            all.push(frame(Source::Comment, &action.name, &verb.text, &action.params, literals.clone()));
        }
        all.push(frame(Source::Action, &action.name, action.name.as_str(), &action.params, literals));
    }
    all
}

impl Frame {
    pub fn knows(&self, word: &Word) -> bool {
        self.keys.iter().any(|key| is_akin(key, word))
    }

    pub fn is_place(&self) -> bool {
        matches!(self.source, Source::Location | Source::Relation)
    }

    /// `is_verb` tells the words that ask for something else and must not pass as context.
    pub fn fit(&self, clause: &Clause, is_verb: &dyn Fn(&Word) -> bool) -> Option<Fit<'_>> {
        let has = |list: &str| clause.words.iter().any(|word| word.is(list));
        let mut content = clause.words.iter().filter(|word| is_content(word));
        if self.is_place() {
            let towards =
                |a: &Argument| listed("to into onto in on at inside through aboard", &a.preposition);
            let enters = clause.words.iter().any(|word| listed("enter visit avoid", &word.stem));
            let directed = enters || clause.arguments.last().is_some_and(towards);
            let loads = |word: &Word| clause.arguments.len() > 1 && word.is("load unload");
            let carries = content.all(|word| is_motion(word) || word.is("up down out off") || loads(word));
            let has_verb = clause.words.iter().any(is_motion) || !has("off");
            let loose = usize::from(self.keys.iter().any(|key| !key.is(LOCATION)));
            return (directed && has_verb && carries).then_some(Fit { frame: self, loose, wanted: true });
        }
        let (is_predicate, is_action) = (self.source == Source::Predicate, self.source == Source::Action);
        // "Remove the snow" ends a property, and "remove the camera" a relation.
        let removes = is_predicate && has("remove removing");
        let denies = is_predicate && self.words.iter().any(|word| word.is("not no needs need"));
        let ends = removes && self.params.len() == 2 && clause.arguments.len() == 1;
        let (mut loose, mut wanted, mut matched) = (usize::from(removes), denies == removes, ends);
        // Before a second object, "on" is a preposition.
        let is_preposition = clause.arguments.iter().skip(1).any(|a| a.preposition == "on");
        let said = || clause.words.iter().filter(|word| !(is_preposition && word.is("on")));
        for (at, key) in self.keys.iter().enumerate() {
            let sign = sense(key).1;
            let is_optional = sign && !key.is("on down out") && (at > 0 || is_motion(key) || key.is("power"));
            let word = said().find(|word| is_akin(word, key));
            matched |= word.is_some();
            match word {
                Some(word) if sense(word).1 == sign => loose += usize::from(word.stem != key.stem),
                Some(_) if is_predicate && !removes => (loose, wanted) = (loose + 2, !wanted),
                None if ends || clause.arguments.iter().any(|argument| argument.head == key.stem) => {}
                None if is_action && is_optional => loose += 1,
                None if self.source == Source::Comment && said().filter(|w| self.knows(w)).count() > 1 => {
                    loose += 1
                }
                _ => return None,
            }
        }
        let verbatim = self.source == Source::Phrase
            && self.words.iter().all(|word| clause.words.iter().any(|said| said.stem == word.stem));
        let accompanies = |word: &Word| {
            let is_logical = word.is("if when unless until or except only no not out off");
            let described = self.context.contains(&word.stem) && !is_verb(word) && !is_logical;
            let particle = word.is("up down") && !self.words.iter().any(|own| own.is("up down"))
                || word.is("off") && is_action && clause.words.len() > 2 && !has("turn switch take");
            let is_light = listed("turn switch power tak giv", &word.stem) || removes && word.stem == "remov";
            described || particle || is_light || self.words.iter().any(|own| own.stem == word.stem)
        };
        let fits = (matched || verbatim) && content.all(|word| self.knows(word) || accompanies(word));
        fits.then_some(Fit { frame: self, loose, wanted })
    }
}

/// Whether a word means something in any world.
pub fn is_common(word: &Word) -> bool {
    word.is(FILLERS) || word.is(PREPOSITIONS) || word.is("turn switch up down") || is_motion(word)
}
