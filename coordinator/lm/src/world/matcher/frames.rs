//! The ways to ask for something in a world: its phrases, predicates and actions, and plain movement.

use lamma_pddl::Name;
use lamma_pddl::ast::{Atom, Signature, Term, TypedName};

use super::clauses::{Argument, Clause};
use super::lexicon::{
    CARRYING, NEGATIONS, SPECIFIC_MOTION, TRANSPORT, agreement, is_akin, is_common, is_content, is_motion,
    is_opposite,
};
use super::mentions::Index;
use super::paraphrases::terms;
use crate::world::effects::{achievable, effects, has_place_first, is_position, is_static};
use crate::world::vocabulary::Vocabulary;
use crate::world::words::{Word, listed, stems, words};

const LOCATION: &str = "at in on inside located location loc position pos";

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
    pub context: Vec<String>,
    /// The predicate or action.
    pub name: Name,
    pub params: Vec<TypedName>,
    /// How many of the first parameters a clause has to fill.
    pub required: usize,
    pub literals: Vec<(Atom, bool)>,
    /// An action can undo what it adds, so that "off" may ask for that.
    is_reversible: bool,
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
    let frame = |source, name: &Name, text: &str, params: &[TypedName], literals: Vec<(Atom, bool)>| {
        let words: Vec<Word> =
            terms(text, index).into_iter().filter(|word| word.number().is_none()).collect();
        let is_key = |(at, word): &(usize, &Word)| {
            let verb = *at == 0 && source != Source::Predicate || word.is_past();
            let particle = word.is("on")
                && (params.len() < 2 || source == Source::Action && words[0].is("turn switch power"));
            particle
                || (is_content(word) || source == Source::Predicate && word.is("next"))
                    && !word.is("turn switch switched turned up not no")
                    && (verb
                        || !index.is_type(&word.stem)
                        || domain.types.is_empty() && params.len() == 1 && is_static(domain, name))
        };
        let keys = words.iter().enumerate().filter(is_key).map(|(_, word)| word.clone()).collect();
        let context = stems(&format!("{text} {}", vocabulary.comments.get(name).map_or("", String::as_str)));
        Frame {
            source,
            words,
            keys,
            context,
            name: name.clone(),
            params: params.to_vec(),
            required: 0,
            is_reversible: literals
                .iter()
                .any(|(atom, set)| *set && achievable(domain, &atom.predicate, false)),
            literals,
        }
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
        let required = phrase.matches('{').count();
        all.push(Frame { params, required, ..of_predicate(Source::Phrase, predicate, phrase) });
    }
    for predicate in &domain.predicates {
        let name = predicate.name.as_str();
        all.push(of_predicate(Source::Predicate, predicate, name));
        // Only a change that cannot be undone is sure to be what its comment describes: "clear of debris".
        let is_plain = |comment: &&String| {
            !words(comment).iter().any(|word| word.is(NEGATIONS) || word.is("never without"))
        };
        let comment = vocabulary.comments.get(&predicate.name).filter(is_plain);
        let comment = comment.filter(|_| !achievable(domain, &predicate.name, false));
        all.extend(comment.map(|comment| of_predicate(Source::Comment, predicate, comment)));
        // Of something that can be moved, a fixed place such as `belongs-in` is not where it is.
        let is_location = |it: &Signature| {
            it.params.len() == 2 && words(it.name.as_str()).iter().any(|word| word.is(LOCATION))
        };
        let moves_it = |other: &Signature| {
            is_location(other)
                && !is_static(domain, &other.name)
                && vocabulary.values(&predicate.params[0]).all(|it| vocabulary.fits(it, &other.params[0]))
        };
        let locates = is_location(predicate)
            && !(is_static(domain, &predicate.name) && domain.predicates.iter().any(moves_it));
        // Otherwise it is a place only if reaching it takes the object from somewhere.
        let moves = domain.actions.iter().map(|action| effects(&action.effect)).any(|all| {
            let added = all.iter().filter(|(new, set)| *set && new.predicate == predicate.name);
            let moved = Vec::from_iter(added.flat_map(|(new, _)| &new.args));
            all.iter()
                .any(|(old, set)| !set && old.args.len() > 1 && old.args.iter().any(|a| moved.contains(&a)))
        });
        if predicate.params.len() == 2 && (locates || moves) {
            let is_reversed = has_place_first(domain, &predicate.name);
            let source = if locates && !is_reversed { Source::Location } else { Source::Relation };
            let mut frame = of_predicate(source, predicate, name);
            if is_reversed {
                frame.params.reverse();
            }
            all.push(frame);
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
    // A verb that takes hold of something, or moves its actor, can also say how it gets to a place: "tow it to the quay".
    let is_carried = |frame: &&Frame| {
        frame.source == Source::Relation
            || frame.source == Source::Action
                && frame.literals.iter().any(|(atom, set)| *set && is_position(domain, &atom.predicate))
    };
    let ways = Vec::from_iter(
        all.iter().filter(is_carried).filter_map(|frame| Some(frame.keys.first()?.stem.clone())),
    );
    all.iter_mut()
        .filter(|frame| frame.source == Source::Location)
        .for_each(|frame| frame.context.clone_from(&ways));
    all.iter_mut().filter(|frame| frame.source == Source::Relation).for_each(|frame| frame.context.clear());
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
            return self.fit_place(clause, is_verb);
        }
        let (is_predicate, is_action) = (self.source == Source::Predicate, self.source == Source::Action);
        // "Remove the snow" ends a property, and "remove the camera" a relation.
        let is_noun = |two: &[Word]| {
            (two[0].is("the s any its her his their all") || two[1].is_plural()) && self.knows(&two[1])
        };
        let takes_off = has("off from")
            && !self.words.iter().any(|own| own.is("on off"))
            && (clause.words.windows(2).any(is_noun) || clause.words[0].is_plural());
        let removes = is_predicate && (has("remove removing removed") || takes_off);
        let denies = is_predicate && self.words.iter().any(|word| word.is("not no needs need"));
        let ends = removes && self.params.len() == 2 && clause.arguments.len() == 1;
        let (mut loose, mut wanted, mut matched) = (usize::from(removes), denies == removes, ends);
        // Before a second object, "on" is a preposition.
        let is_preposition = clause.arguments.iter().skip(1).any(|a| a.preposition == "on");
        // "Power it off": the particle says which way.
        let is_skipped = |word: &Word| is_preposition && word.is("on") || word.is("power") && has("off down");
        let said = || clause.words.iter().filter(|word| !is_skipped(word));
        for (at, key) in self.keys.iter().enumerate() {
            let is_optional =
                !is_opposite(key) && !key.is("on down out") && (at > 0 || is_motion(key) || key.is("power"));
            let word = said().find(|word| is_akin(word, key));
            matched |= word.is_some();
            match word {
                Some(word) if agreement(word, key) == Some(true) => {
                    loose += usize::from(word.stem != key.stem)
                }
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
                || word.is("off")
                    && !is_predicate
                    && !self.is_reversible
                    && clause.words.len() > 2
                    && !has("turn switch take get")
                    && !takes_off
                || removes
                    && takes_off
                    && word.is_form_of("off strip pull lift clear wipe wash clean scrape come");
            // "Put a cover on it", "run the vacuum round the lounge"
            let is_applied = word.is_form_of("put pop throw slap stick") && has("on over")
                || word.is_form_of("run apply flick flip");
            let is_light = listed("turn switch power tak giv", &word.stem)
                || removes && word.stem == "remov"
                || is_applied && (!has("to into") || has("apply"));
            // "Repair the hole": what the action ends.
            let ends =
                |(atom, set): &(Atom, bool)| !set && stems(atom.predicate.as_str()).contains(&word.stem);
            let described = described
                || matched
                    && self.source != Source::Predicate
                    && !word.is_participle()
                    && has("the")
                    && self.literals.iter().any(ends);
            // "Send the lift to lobby 2" for `lift-at`
            let moves =
                is_predicate && is_motion(word) && self.words.last().is_some_and(|own| own.is(LOCATION));
            described || particle || is_light || moves || self.words.iter().any(|own| own.stem == word.stem)
        };
        // "Rinse out the bin"
        let is_out = |word: &Word| {
            word.is("out")
                && is_action
                && !clause.words.iter().any(|word| is_motion(word) || word.is("turn switch get"))
        };
        let fits = (matched || verbatim)
            && content.all(|word| self.knows(word) || accompanies(word) || is_out(word));
        loose += usize::from(has("out") && !self.words.iter().any(|own| own.is("out")));
        fits.then_some(Fit { frame: self, loose, wanted })
    }

    fn fit_place(&self, clause: &Clause, is_verb: &dyn Fn(&Word) -> bool) -> Option<Fit<'_>> {
        let has = |list: &str| clause.words.iter().any(|word| word.is_form_of(list));
        let describes = has(TRANSPORT) && clause.arguments.first().is_some_and(|first| first.mention.by_type);
        let towards = |last: &Argument| match last.preposition.as_str() {
            "in" | "at" | "inside" if clause.arguments.len() > 1 => {
                !describes || has("unload") && last.preposition == "at"
            }
            "on" if clause.arguments.len() > 1 => !describes || has("load"),
            "through" => clause.negated && clause.arguments.len() == 1,
            other => listed("to into onto in on at inside aboard", other),
        };
        let enters = has("enter visit reach") || clause.negated && has("avoid cross");
        let directed = clause
            .arguments
            .last()
            .is_some_and(|last| towards(last) || enters && last.preposition.is_empty());
        let loads = |word: &Word| clause.arguments.len() > 1 && word.is_form_of("load unload");
        let moves = |word: &Word| {
            is_motion(word)
                || word.is("up down out off avoid")
                || loads(word)
                || has("to into onto") && self.context.contains(&word.stem)
        };
        let has_verb = clause.words.iter().any(is_motion) || !has("off");
        let is_specific = |word: &Word| {
            (word.is_form_of(SPECIFIC_MOTION) || !is_motion(word) && self.context.contains(&word.stem))
                && is_verb(word)
        };
        let loose = usize::from(self.keys.iter().any(|key| !key.is(LOCATION)))
            + usize::from(clause.words.iter().any(is_specific));
        let lacks_load = clause.arguments.len() == 1
            && !clause.negated
            && clause.robots.is_none()
            && (has(CARRYING)
                || !clause.has_verb() && !clause.arguments.iter().any(|it| it.preposition == "to"));
        let fits = directed
            && has_verb
            && !lacks_load
            && clause.words.iter().filter(|word| is_content(word)).all(moves);
        fits.then_some(Fit { frame: self, loose, wanted: true })
    }
}
