//! Which actions can need each other to be running. Whether two of their steps do is for `occupancy` to say.

use std::collections::BTreeSet;

use lamma_pddl::ast::{ArithmeticOp, AssignOp, Comparison, Condition, Domain, Effect, NumericExpr, Term};
use lamma_pddl::durative::{Around, Moment};
use lamma_pddl::{DurativeAction, Name, TimedLiteral, Timing};

/// The pairs of actions that one robot may do at the same time.
#[derive(Debug)]
pub(crate) struct Overlaps {
    /// Each action with one that it needs to be running, directly or through others.
    needs: BTreeSet<(Name, Name)>,
    /// The actions in these pairs.
    involved: Vec<Name>,
}

impl Overlaps {
    /// Analyses a domain's actions.
    pub fn of(domain: &Domain, timing: &Timing) -> Self {
        let mut profiles = Vec::new();
        for action in &domain.actions {
            let mut profile = Profile::default();
            match timing.durative.iter().find(|durative| durative.name == action.name) {
                Some(durative) => profile.add_durative(durative, domain),
                None => profile.add_instant(&action.precondition, &action.effect, domain),
            }
            profiles.push((&action.name, profile));
        }
        let mut needs = BTreeSet::new();
        for (name, profile) in &profiles {
            let mut open = vec![profile];
            while let Some(needy) = open.pop() {
                for (other, needed) in &profiles {
                    if needy.needs(needed) && needs.insert((Name::clone(name), Name::clone(other))) {
                        open.push(needed);
                    }
                }
            }
        }
        let made = Vec::from_iter(profiles.iter().flat_map(|(_, profile)| &profile.makes).copied());
        // What can be restored is no reason to overlap, and steps must not spend the same amount or fact twice.
        let is_final = |change: &Change<'_>| {
            let restores =
                |it: &TimedLiteral| it.atom.predicate == *change.symbol && it.holds != change.rises;
            !change.reversed().is_among(&made)
                && !timing.literals.iter().any(restores)
                && domain.predicates.iter().any(|it| it.name == *change.symbol)
        };
        for (name, profile) in &profiles {
            for (other, rival) in &profiles {
                if name != other && profile.shuts_out(rival, &is_final) {
                    needs.insert((Name::clone(name), Name::clone(other)));
                }
            }
        }
        let involved = BTreeSet::from_iter(needs.iter().flat_map(|(one, other)| [one, other]).cloned());
        Overlaps { needs, involved: involved.into_iter().collect() }
    }

    /// Whether no action needs another to be running.
    pub(crate) fn is_empty(&self) -> bool {
        self.needs.is_empty()
    }

    /// Whether one robot may do both actions at the same time.
    pub(crate) fn allow(&self, one: &Name, other: &Name) -> bool {
        self.needs.contains(&(one.clone(), other.clone()))
            || self.needs.contains(&(other.clone(), one.clone()))
    }

    /// What a step of this action takes from its robot, for a scheduler. Two steps share a lock unless they may overlap.
    pub(crate) fn locks(&self, action: &Name, robot: &Name) -> Vec<Name> {
        // All actions that are in no pair count as one more.
        let rest = self.involved.len();
        let own = self.involved.binary_search(action).unwrap_or(rest);
        let mut locks = Vec::new();
        for other in 0..=rest {
            if other == rest || !self.allow(action, &self.involved[other]) {
                locks.push(Name::new(format!("{robot} {} {}", own.min(other), own.max(other))));
            }
        }
        locks
    }
}

/// A fact that becomes true or a number that rises, or else the reverse.
#[derive(Clone, Copy, PartialEq)]
struct Change<'a> {
    symbol: &'a Name,
    args: &'a [Term],
    rises: bool,
}

impl Change<'_> {
    fn reversed(self) -> Self {
        Change { rises: !self.rises, ..self }
    }

    /// Two actions have different variables, so their arguments are not compared.
    fn is_among(self, others: &[Change<'_>]) -> bool {
        others.iter().any(|other| other.symbol == self.symbol && other.rises == self.rises)
    }
}

/// The changes that an action makes, and those that would help its conditions.
#[derive(Default)]
struct Profile<'a> {
    wants: Vec<Change<'a>>,
    /// What it need not have at its start, but must have just after it, or at its end.
    wants_during: Vec<Change<'a>>,
    wants_at_end: Vec<Change<'a>>,
    /// What it must have later, and works against itself.
    uses_up: Vec<Change<'a>>,
    makes: Vec<Change<'a>>,
    /// These two are empty for an instantaneous action.
    at_start: Vec<Change<'a>>,
    at_end: Vec<Change<'a>>,
}

impl<'a> Profile<'a> {
    fn add_instant(&mut self, condition: &'a Condition, effect: &'a Effect, domain: &'a Domain) {
        self.wants.extend(wanted(condition, domain));
        self.wants.extend(effect.conditions().into_iter().flat_map(|condition| wanted(condition, domain)));
        self.makes.extend(made(effect));
    }

    fn add_durative(&mut self, action: &'a DurativeAction, domain: &'a Domain) {
        let mut continuous = Vec::new();
        for timed in &action.effects {
            let changes = made(&timed.effect);
            self.makes.extend(&changes);
            match timed.at {
                Moment::Start => self.at_start.extend(changes),
                Moment::End if timed.continuous().is_some() => continuous.extend(changes),
                Moment::End => self.at_end.extend(changes),
            }
            for around in &timed.around {
                if let Around::When(_, condition) = around {
                    self.wants.extend(wanted(condition, domain));
                }
            }
        }
        let [first, mut during, mut last] =
            [&action.at_start, &action.over_all, &action.at_end].map(|condition| wanted(condition, domain));
        for want in during.iter().chain(&last) {
            if self.at_start.contains(&want.reversed()) || continuous.contains(&want.reversed()) {
                self.uses_up.push(*want);
            }
        }
        during.retain(|want| !first.contains(want) && !self.at_start.contains(want));
        last.retain(|want| !first.contains(want) && !during.contains(want) && !self.at_start.contains(want));
        self.wants.extend(first.iter().chain(&during).chain(&last));
        (self.wants_during, self.wants_at_end) = (during, last);
    }

    /// Whether each action destroys a condition of the other for good, but this one only at its end.
    fn shuts_out(&self, other: &Profile<'_>, is_final: &dyn Fn(&Change<'_>) -> bool) -> bool {
        let spoils = |change: &Change<'_>, victim: &Profile<'_>| {
            change.reversed().is_among(&victim.wants) && is_final(change)
        };
        self.at_end.iter().any(|change| spoils(change, other))
            && other.makes.iter().any(|change| spoils(change, self))
    }

    /// Whether a step of this action can be impossible both before and after one of the other.
    fn needs(&self, other: &Profile<'_>) -> bool {
        // As a drive on a small battery needs a refill on the way.
        if other.makes.iter().any(|change| change.is_among(&self.uses_up)) {
            return true;
        }
        for given in other.at_start.iter().filter(|given| given.is_among(&self.wants)) {
            // A move gives one place and takes another, which ends nothing.
            let mut taken =
                other.at_end.iter().filter(|it| it.symbol != given.symbol || it.args == given.args);
            if taken.any(|taken| taken.reversed().is_among(&self.wants))
                || self.makes.iter().any(|change| change.is_among(&other.wants_at_end))
                || self.at_start.iter().any(|change| change.is_among(&other.wants_during))
            {
                return true;
            }
        }
        false
    }
}

fn made(effect: &Effect) -> Vec<Change<'_>> {
    let mut changes = Vec::new();
    for leaf in effect.leaves() {
        match leaf {
            Effect::Add(atom) | Effect::Delete(atom) => {
                let rises = matches!(leaf, Effect::Add(_));
                changes.push(Change { symbol: &atom.predicate, args: &atom.args, rises });
            }
            Effect::Assign(op, term, _) => {
                let rises = matches!(op, AssignOp::Increase | AssignOp::ScaleUp);
                let change = Change { symbol: &term.function, args: &term.args, rises };
                changes.push(change);
                changes.extend((*op == AssignOp::Assign).then(|| change.reversed()));
            }
            Effect::And(_) | Effect::Forall(..) | Effect::When(..) => {}
        }
    }
    changes
}

/// The changes that can make a condition true.
fn wanted<'a>(condition: &'a Condition, domain: &'a Domain) -> Vec<Change<'a>> {
    let (mut wants, mut open) = (Vec::new(), vec![(condition, true)]);
    while let Some((condition, rises)) = open.pop() {
        match condition {
            Condition::And(parts) | Condition::Or(parts) => {
                open.extend(parts.iter().map(|part| (part, rises)))
            }
            Condition::Not(inner) => open.push((&**inner, !rises)),
            Condition::Imply(left, right) => open.extend([(&**left, !rises), (&**right, rises)]),
            Condition::Exists(_, inner) | Condition::Forall(_, inner) => open.push((&**inner, rises)),
            Condition::Equal(..) => {}
            Condition::Atom(atom) => {
                let change = Change { symbol: &atom.predicate, args: &atom.args, rises };
                if !wants.contains(&change) {
                    wants.push(change);
                    let axioms = domain.axioms.iter().filter(|axiom| axiom.head.name == atom.predicate);
                    open.extend(axioms.map(|axiom| (&axiom.body, rises)));
                }
            }
            Condition::Compare(is, left, right) => {
                let directions: &[bool] = match is {
                    Comparison::Greater | Comparison::GreaterEqual => &[true],
                    Comparison::Less | Comparison::LessEqual => &[false],
                    Comparison::Equal => &[true, false],
                };
                for &up in directions {
                    moving(left, up == rises, &mut wants);
                    moving(right, up != rises, &mut wants);
                }
            }
        }
    }
    wants
}

/// Adds the changes that move an expression in one direction, if its factors are positive.
fn moving<'a>(expression: &'a NumericExpr, rises: bool, changes: &mut Vec<Change<'a>>) {
    match expression {
        NumericExpr::Number(_) => {}
        NumericExpr::Function(term) => {
            changes.push(Change { symbol: &term.function, args: &term.args, rises })
        }
        NumericExpr::Operation(op, operands) => {
            let inverts = matches!(op, ArithmeticOp::Subtract | ArithmeticOp::Divide);
            for (at, operand) in operands.iter().enumerate() {
                let is_inverted = inverts && (at > 0 || operands.len() == 1);
                moving(operand, rises != is_inverted, changes);
            }
        }
    }
}
