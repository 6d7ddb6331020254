//! The forms of the commands in which a chat model answers, such as `move TOTE to BAY`. Each stands for one effect of the
//! world's actions. A small model translates a request into a command far better than into a literal.

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Atom, Domain, Effect, Term, TypedName};

use super::movement::{locates_actor, movement};
use super::objects::{joined, type_of};
use crate::world::Vocabulary;
use crate::world::effects::{Literal, effects, is_static, literals};
use crate::world::words::{stems, words};

/// What a command does. A prompt lists them in this order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    Transport,
    Work,
    Travel,
    /// Any other change of the robot itself.
    OfRobot,
    /// A derived fact, or a side effect of other work.
    State,
}

pub struct Command {
    pub kind: Kind,
    pub verb: String,
    /// The instruction's own verbs for it.
    pub synonyms: Vec<String>,
    /// What is said after the verb: the variables of the atom, each with the words before it.
    pub slots: Vec<(&'static str, TypedName)>,
    pub atom: Atom,
    pub value: bool,
    /// The action or derived predicate that it comes from.
    pub source: Name,
}

impl Command {
    fn new(kind: Kind, verb: &str, (atom, value): Literal<'_>, source: &Name, params: &[TypedName]) -> Self {
        let slot = |term: &Term| {
            let Term::Variable(name) = term else { return None };
            let declared = params.iter().find(|param| param.name == *name).cloned();
            Some((" ", declared.unwrap_or_else(|| TypedName::new(name.clone(), "object"))))
        };
        let slots = atom.args.iter().filter_map(slot).collect();
        Command {
            kind,
            verb: verb.to_owned(),
            synonyms: Vec::new(),
            slots,
            atom: atom.clone(),
            value,
            source: source.clone(),
        }
    }

    /// Says the `first` of two variables first, and a word between them.
    fn joining(mut self, first: &Term, word: &'static str) -> Self {
        self.slots.sort_by_key(|(_, param)| Term::Variable(param.name.clone()) != *first);
        match (&mut self.slots[..], self.atom.args.iter().find(|it| matches!(it, Term::Constant(_)))) {
            ([_, second], _) => second.0 = word,
            ([_], Some(constant)) => self.verb = format!("{}{word}{constant}", self.verb),
            _ => {}
        }
        self
    }

    /// The command with these words for its slots.
    pub fn text<T: AsRef<str>>(&self, arguments: &[T]) -> String {
        let rest = self.slots.iter().zip(arguments).flat_map(|((before, _), it)| [before, it.as_ref()]);
        self.verb.clone() + &String::from_iter(rest)
    }

    /// The command with the types of its slots.
    pub(crate) fn form(&self) -> String {
        self.text(&Vec::from_iter(self.slots.iter().map(|(_, param)| type_of(param).to_uppercase())))
    }

    /// Its atom with these terms for its slots.
    pub(crate) fn atom_of(&self, terms: &[Term]) -> Atom {
        let bound = |term: &Term| {
            let at = self.slots.iter().position(|(_, param)| Term::Variable(param.name.clone()) == *term);
            at.map_or(term, |at| &terms[at]).clone()
        };
        Atom { predicate: self.atom.predicate.clone(), args: self.atom.args.iter().map(bound).collect() }
    }

    /// The constant of an effect such as `(state ?loaf baked)`.
    pub fn status(&self) -> Option<&Name> {
        self.atom.args.iter().find_map(|it| if let Term::Constant(name) = it { Some(name) } else { None })
    }

    /// The words for what it makes true, or false.
    pub fn result(&self) -> String {
        let name = self.status().unwrap_or(&self.atom.predicate);
        joined(words(name.as_str()).into_iter().map(|it| it.text).filter(|it| it != "is"))
    }

    pub(crate) fn asks_for(&self, (atom, value): Literal<'_>) -> bool {
        let mut pairs = self.atom.args.iter().zip(&atom.args);
        (&atom.predicate, value) == (&self.atom.predicate, self.value)
            && pairs.all(|(own, given)| own == given || matches!(own, Term::Variable(_)))
    }

    /// Whether the same objects may fill the slots of both.
    pub(crate) fn overlaps(&self, other: &Command, vocabulary: &Vocabulary) -> bool {
        let mut pairs = self.slots.iter().zip(&other.slots);
        self.slots.len() == other.slots.len()
            && pairs.all(|((_, one), (_, other))| {
                vocabulary.values(one).any(|object| vocabulary.fits(object, other))
            })
    }

    /// What it asks for, whatever its words.
    fn effect(&self) -> (Atom, bool) {
        let types = self.slots.iter().map(|(_, param)| Term::Variable(type_of(param).into()));
        (self.atom_of(&Vec::from_iter(types)), self.value)
    }
}

/// An action's name without the types that its arguments will say anyway: `print_job` is "print".
fn verb_of(action: &Action, atom: &Atom) -> String {
    let is_said = |word: &str| {
        let mut params =
            action.params.iter().filter(|it| atom.args.contains(&Term::Variable(it.name.clone())));
        params.any(|param| type_of(param).eq_ignore_ascii_case(word))
    };
    let parts = words(action.name.as_str()).into_iter().map(|word| word.text).enumerate();
    joined(parts.filter(|(at, word)| *at == 0 || !is_said(word)).map(|(_, word)| word))
}

fn unconditional(effect: &Effect) -> Vec<Literal<'_>> {
    match effect {
        Effect::And(parts) => parts.iter().flat_map(unconditional).collect(),
        Effect::When(..) | Effect::Forall(..) => Vec::new(),
        other => effects(other),
    }
}

fn of_action(action: &Action, vocabulary: &Vocabulary) -> Vec<Command> {
    let Some(actor) = action.params.first().map(|it| Term::Variable(it.name.clone())) else {
        return Vec::new();
    };
    let command = |kind, verb: &str, effect: Literal<'_>| {
        // A variable of a `forall` has the type of its place in the predicate.
        let declared = vocabulary
            .domain
            .predicates
            .iter()
            .filter(|it| it.name == effect.0.predicate)
            .flat_map(|it| &it.params);
        let quantified = effect.0.args.iter().zip(declared).filter_map(|(term, param)| match term {
            Term::Variable(name) => Some(TypedName::new(name.clone(), type_of(param))),
            Term::Constant(_) => None,
        });
        let params = Vec::from_iter(action.params.iter().cloned().chain(quantified));
        Command::new(kind, verb, effect, &action.name, &params)
    };
    let (all, certain) = (effects(&action.effect), unconditional(&action.effect));
    let lasting = Vec::from_iter(all.iter().copied().filter(|(atom, set)| !certain.contains(&(atom, !set))));
    let travel = movement(action).map(|it| it.0).filter(|it| locates_actor(&vocabulary.domain, it));
    let is_given_up = |term: &&Term| {
        lasting.iter().any(|(old, set)| !set && old.args.len() == 2 && old.args.contains(term))
    };
    let is_carrying = travel.is_some() || words(action.name.as_str()).iter().any(|word| word.is_a("move"));
    let is_robots_place = |term: &Term| {
        let mut needed = literals(&action.precondition).into_iter();
        needed.any(|(it, _)| {
            it.args.contains(&actor)
                && it.args.contains(term)
                && locates_actor(&vocabulary.domain, &it.predicate)
        })
    };
    let (mut found, mut rest) = (Vec::new(), Vec::new());
    for &effect @ (atom, set) in &lasting {
        let moved = atom.args.iter().find(is_given_up).filter(|_| set && atom.args.len() == 2);
        let is_own = atom.args.contains(&actor);
        let is_status = |term: &Term| matches!(term, Term::Constant(_)) && !is_robots_place(term);
        match moved {
            Some(_) if is_own && travel == Some(&atom.predicate) => {
                found.push(command(Kind::Travel, "send", effect).joining(&actor, " to "))
            }
            Some(thing) if is_own && *thing != actor => {
                found.push(command(Kind::OfRobot, "let", effect).joining(&actor, " hold "))
            }
            Some(thing)
                if !is_own
                    && !atom.args.iter().any(is_status)
                    && (is_carrying || atom.args.iter().any(is_robots_place)) =>
            {
                found.push(command(Kind::Transport, "move", effect).joining(thing, " to "))
            }
            _ => rest.push(effect),
        }
    }
    // The action is named after its effect on other things, or else on the robot.
    let name = words(action.name.as_str());
    let is_named = |(atom, set): &Literal<'_>| {
        words(atom.predicate.as_str())
            .iter()
            .any(|own| name.first().is_some_and(|verb| verb.agreement(own) == Some(*set)))
    };
    let shares_word = |atom: &Atom| {
        stems(atom.predicate.as_str()).iter().any(|stem| name.iter().any(|it| it.stem == *stem))
    };
    rest.sort_by_key(|effect @ (atom, set)| {
        (
            atom.args.contains(&actor),
            !is_named(effect),
            atom.args.is_empty(),
            !certain.contains(effect),
            !set,
            !shares_word(atom),
        )
    });
    let mut rest = rest.into_iter();
    if found.is_empty()
        && let Some(effect @ (atom, _)) = rest.next()
    {
        let kind = if atom.args.contains(&actor) { Kind::OfRobot } else { Kind::Work };
        found.push(command(kind, &verb_of(action, atom), effect));
    }
    // What the action only uses up or moves away is no result of its own.
    let needed = literals(&action.precondition);
    for effect @ (atom, set) in
        rest.filter(|(atom, set)| !atom.args.contains(&actor) && (*set || !needed.contains(&(atom, true))))
    {
        found.push(command(
            Kind::State,
            &format!("make {}{}", if set { "" } else { "not " }, atom.predicate),
            effect,
        ));
    }
    found
}

/// Whether a goal may be about a function. PDDL reserves `total-cost` for the metric.
pub fn is_quantity(domain: &Domain, function: &Name) -> bool {
    *function != "total-cost" && !is_static(domain, function)
}

/// The commands of a world. No two have the same effect, or the same form.
pub fn commands(vocabulary: &Vocabulary) -> Vec<Command> {
    let domain = &vocabulary.domain;
    let mut all = Vec::from_iter(domain.actions.iter().flat_map(|action| of_action(action, vocabulary)));
    for head in domain.axioms.iter().map(|axiom| &axiom.head) {
        let args = head.params.iter().map(|param| Term::Variable(param.name.clone())).collect();
        let (atom, verb) = (Atom { predicate: head.name.clone(), args }, format!("make {}", head.name));
        all.push(Command::new(Kind::State, &verb, (&atom, true), &head.name, &head.params));
    }
    all.sort_by_key(|command| command.kind);
    let mut kept: Vec<Command> = Vec::new();
    for mut command in all {
        let is_covered = |other: &Command| match command.kind {
            Kind::State => other.atom.predicate == command.atom.predicate && other.value == command.value,
            _ => other.effect() == command.effect(),
        };
        if kept.iter().any(is_covered) {
            continue;
        }
        let is_homonym = |other: &Command| {
            other.verb == command.verb
                && other.atom.predicate != command.atom.predicate
                && other.overlaps(&command, vocabulary)
        };
        if kept.iter().any(is_homonym) {
            command.verb = format!("{} ({})", command.source, command.atom.predicate);
        }
        kept.push(command);
    }
    kept
}

#[cfg(test)]
mod tests {
    use lamma_pddl::{Source, parse_domain};

    use super::*;

    #[test]
    fn commands_follow_the_effects_whatever_the_names_and_the_order_of_arguments() {
        let text = "(define (domain d) (:types tug boat quay)
            (:predicates (hosts ?q - quay ?t - tug) (has ?q - quay ?b - boat) (tows ?t - tug ?b - boat) (foul ?b - boat))
            (:action sail :parameters (?t - tug ?a ?b - quay) :effect (and (not (hosts ?a ?t)) (hosts ?b ?t)))
            (:action hitch :parameters (?t - tug ?b - boat ?q - quay) :precondition (has ?q ?b)
              :effect (and (not (has ?q ?b)) (tows ?t ?b)))
            (:action unhitch :parameters (?t - tug ?b - boat ?q - quay) :precondition (hosts ?q ?t)
              :effect (and (has ?q ?b) (not (tows ?t ?b))))
            (:action scrubBoat :parameters (?t - tug ?b - boat) :effect (not (foul ?b))))";
        let domain = parse_domain(&Source::new("d", text)).unwrap().value;
        let all = commands(&Vocabulary::new(&domain, &[], &[]));
        let forms = Vec::from_iter(all.iter().map(Command::form));
        assert_eq!(forms, ["move BOAT to QUAY", "scrub BOAT", "send TUG to QUAY", "let TUG hold BOAT"]);
        assert_eq!(all[0].atom_of(&["b", "q"].map(|it| Term::Constant(it.into()))).to_string(), "(has q b)");
    }

    #[test]
    fn a_command_stands_for_the_main_effect_of_its_action() {
        let text = "(define (domain d) (:requirements :adl) (:types tug boat mode) (:constants new gone - mode)
            (:predicates (dirty ?b - boat) (wet ?b - boat) (lit ?b - boat) (tied ?b - boat) (mode ?b - boat ?m - mode) (noisy))
            (:action wash :parameters (?t - tug ?b - boat) :effect (and (wet ?b) (not (dirty ?b))))
            (:action deliver :parameters (?t - tug ?b - boat) :effect (and (noisy) (not (mode ?b new)) (mode ?b gone)))
            (:action flick :parameters (?t - tug ?b - boat) :effect (and (when (lit ?b) (not (lit ?b))) (when (not (lit ?b)) (lit ?b))))
            (:action lash :parameters (?t - tug) :effect (forall (?b - boat) (tied ?b))))";
        let domain = parse_domain(&Source::new("d", text)).unwrap().value;
        let all = commands(&Vocabulary::new(&domain, &[], &[]));
        let told =
            Vec::from_iter(all.iter().map(|it| format!("{}: {} {}", it.form(), it.result(), it.value)));
        assert_eq!(
            told[..4],
            [
                "wash BOAT: dirty false",
                "deliver BOAT: gone true",
                "flick BOAT: lit true",
                "lash BOAT: tied true"
            ]
        );
        assert!(told.contains(&"make not lit BOAT: lit false".to_owned()));
    }
}
