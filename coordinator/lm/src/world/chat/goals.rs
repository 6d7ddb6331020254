//! The goals that are legal for an instruction: the world's commands with their arguments, such as `move tote3 to bay2`.

use std::collections::BTreeSet;

use lamma_pddl::ast::{Condition, Term, TypedName};
use lamma_pddl::{Name, not};

use super::arguments::{Argument, Arguments, Meant};
use super::commands::{Command, commands};
use super::verbs::add_synonyms;
use crate::text::letter_case::strip_prefix;
use crate::world::built_in::grammar::mentions::Mention;
use crate::world::built_in::grammar::sorts;
use crate::world::meaning::MOST_GOALS;
use crate::world::{Vocabulary, WorldRequest};

/// With the modifiers, robots and actions, that stays below the 1,000 values that OpenAI allows in the enums of a schema.
const MOST_OFFERED: usize = 700;

pub struct Goals {
    /// With inferred types, if the world declares none.
    pub vocabulary: Vocabulary,
    /// Each with the arguments of its slots.
    pub commands: Vec<(Command, Vec<Vec<Argument>>)>,
}

/// Adds the commands whose arguments' ranks multiply to at most `budget`. It stops when there are too many.
fn add_texts(
    command: &Command,
    chosen: &[&str],
    slots: &[Vec<Argument>],
    budget: usize,
    texts: &mut Vec<String>,
) {
    let Some(next) = slots.get(chosen.len()) else {
        let text = command.text(chosen);
        texts.extend(command.synonyms.iter().map(|verb| text.replacen(&command.verb, verb, 1)));
        return texts.push(text);
    };
    for argument in next.iter().take_while(|it| it.rank <= budget) {
        if texts.len() <= MOST_OFFERED {
            add_texts(command, &[chosen, &[&argument.text]].concat(), slots, budget / argument.rank, texts);
        }
    }
}

/// The arguments that make up the rest of a command, from the slot `at` on.
fn matching<'a>(
    rest: &str,
    command: &Command,
    slots: &'a [Vec<Argument>],
    at: usize,
) -> Option<Vec<&'a Meant>> {
    let Some((before, _)) = command.slots.get(at) else { return rest.is_empty().then(Vec::new) };
    let rest = strip_prefix(rest, before)?;
    slots[at].iter().find_map(|argument| {
        let others = matching(strip_prefix(rest, &argument.text)?, command, slots, at + 1)?;
        Some([vec![&argument.meant], others].concat())
    })
}

impl Goals {
    pub fn new(request: &WorldRequest<'_>, named: &BTreeSet<Name>, mentions: &[Mention]) -> Self {
        let vocabulary = sorts::typed(request.vocabulary, request.facts).into_owned();
        let request = WorldRequest { vocabulary: &vocabulary, ..*request };
        let arguments = Arguments::new(&request, named, mentions);
        let with_slots = |command: Command| {
            let slots =
                command.slots.iter().map(|(before, param)| arguments.of(param, *before != " ")).collect();
            (command, slots)
        };
        let mut commands = commands(&vocabulary);
        add_synonyms(&mut commands, &vocabulary, request.instruction);
        let commands = commands.into_iter().map(with_slots).collect();
        Goals { vocabulary, commands }
    }

    /// The well-typed goals: in a large world, those closest to the instruction. `None` if even those about the named
    /// objects are too many. Goals that no plan reaches are among them, so that the planner can say why.
    pub fn offered(&self) -> Option<Vec<String>> {
        // Below 4, no goal would have two objects that are not named.
        let budgets = std::iter::successors(Some(4usize), |budget| budget.checked_add(budget / 4));
        self.within(usize::MAX).or_else(|| budgets.map_while(|budget| self.within(budget)).last())
    }

    /// The goals whose arguments' ranks multiply to at most `budget`, unless they are too many.
    pub(crate) fn within(&self, budget: usize) -> Option<Vec<String>> {
        let mut texts = Vec::new();
        self.commands.iter().for_each(|(command, slots)| add_texts(command, &[], slots, budget, &mut texts));
        (texts.len() <= MOST_OFFERED).then_some(texts)
    }

    /// The conditions that a text asks for, if it is a command.
    pub fn read(&self, text: &str) -> Option<Vec<Condition>> {
        self.parse(text).map(|(command, arguments)| self.conditions(command, &arguments))
    }

    /// How many of its conditions a command asks for, unless it is all.
    pub fn count(&self, text: &str) -> Option<usize> {
        self.parse(text)?
            .1
            .iter()
            .find_map(|it| if let Meant::Some(count, _) = it { Some(*count) } else { None })
    }

    pub(crate) fn parse(&self, text: &str) -> Option<(&Command, Vec<&Meant>)> {
        self.commands.iter().find_map(|(command, slots)| {
            let mut rests = [&command.verb]
                .into_iter()
                .chain(&command.synonyms)
                .filter_map(|it| strip_prefix(text.trim().trim_end_matches('.'), it));
            Some((command, rests.find_map(|rest| matching(rest, command, slots, 0))?))
        })
    }

    fn conditions(&self, command: &Command, arguments: &[&Meant]) -> Vec<Condition> {
        let (mut variables, mut cases) = (Vec::new(), vec![Vec::new()]);
        for (at, meant) in arguments.iter().enumerate() {
            let terms = match meant {
                Meant::One(object) => vec![Term::Constant(object.clone())],
                Meant::Every(objects) | Meant::Some(_, objects) | Meant::Selected { objects, .. } => {
                    objects.iter().cloned().map(Term::Constant).collect()
                }
                Meant::Any(kind) => {
                    variables.push(TypedName::new(format!("x{at}"), kind.clone()));
                    vec![Term::Variable(Name::new(format!("x{at}")))]
                }
            };
            let longer = cases.iter().flat_map(|case: &Vec<Term>| {
                terms.iter().map(|it| [&case[..], std::slice::from_ref(it)].concat())
            });
            // One too many, so that the mission is refused for its size.
            cases = longer.take(MOST_GOALS + 1).collect();
        }
        let condition = |terms: &Vec<Term>| {
            let atom = Condition::Atom(command.atom_of(terms));
            let mut goal = if command.value { atom } else { not(atom) };
            if !variables.is_empty() {
                goal = Condition::Exists(variables.clone(), Box::new(goal));
            }
            if self.vocabulary.domain.types.is_empty() {
                sorts::untyped(&mut goal);
            }
            goal
        };
        cases.iter().map(condition).collect()
    }
}
