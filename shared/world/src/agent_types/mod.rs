//! Which types are robots, where the user has not said so.

mod subjects;

use std::cell::RefCell;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Atom, Condition, Effect, Term, TypedName};

use self::subjects::{Ties, hand_overs};
use crate::files::DomainFile;
use crate::hierarchy::Hierarchy;

/// The inferred agent types.
pub(crate) struct Inferred {
    pub types: Vec<Name>,
    /// Each choice that the domain leaves open, with the `--agent-type` that makes it the other way.
    pub doubts: Vec<String>,
}

/// The agent types. If only the written order of some parameters has decided them, that is a doubt.
pub(crate) fn infer(files: &[DomainFile], objects: &[TypedName], hierarchy: &Hierarchy) -> Inferred {
    let mut inferred = infer_with(files, objects, hierarchy, Ties::AsWritten);
    let other = || BTreeSet::from_iter(infer_with(files, objects, hierarchy, Ties::LastFirst).types);
    if inferred.doubts.is_empty() && BTreeSet::from_iter(inferred.types.clone()) != other() {
        inferred.doubts.push(format!(
            "the robot types were inferred from parameter order alone; confirm them with --agent-type {}, \
             or specify other types",
            list(inferred.types.iter().collect())
        ));
    }
    inferred
}

fn list(names: Vec<&Name>) -> String {
    Vec::from_iter(names.into_iter().map(Name::as_str)).join(",")
}

/// By the first rule that gives any: the types of `:agent` parameters and of the owners of domains; a type called
/// `robot` or `agent`; the types of what moves by itself and is never carried; the types of first parameters that
/// move; the type that most actions have a parameter of. Then the actors of the actions that are left without one.
fn infer_with(files: &[DomainFile], objects: &[TypedName], hierarchy: &Hierarchy, ties: Ties) -> Inferred {
    let written = files.iter().map(|file| file.timed.domain.actions.as_slice());
    let written = Actions::new(files, written.collect(), hierarchy);
    let ordered = written.ordered(false, ties);
    let domain = Actions::new(files, ordered.iter().map(Vec::as_slice).collect(), hierarchy);
    let actions = || domain.all();
    let owners = files.iter().filter_map(|file| file.owner.as_ref()).flat_map(|owner| {
        let robot = objects.iter().find(|object| object.name == *owner);
        robot.map_or(std::slice::from_ref(owner), |robot| &robot.types)
    });
    let marked = actions().flat_map(|action| &action.agent).flat_map(|agent| &agent.types);
    let is_usual = |name: &&Name| ["robot", "robots", "agent"].iter().any(|usual| *name == usual);
    let unary = files.iter().flat_map(|file| &file.timed.domain.predicates).filter(|p| p.params.len() == 1);
    let mut uses: BTreeMap<&Name, (usize, Reverse<usize>)> = BTreeMap::new();
    for action in actions() {
        let mut seen = BTreeSet::new();
        for (at, param) in action.params.iter().enumerate() {
            for name in param.types.iter().filter(|name| seen.insert(*name)) {
                let (count, Reverse(positions)) = uses.entry(name).or_default();
                (*count, *positions) = (*count + 1, *positions + at);
            }
        }
    }
    let kind = |action, param| domain.kinds(action, param).first().copied();
    let movers = BTreeSet::from_iter(actions().filter_map(|action| kind(action, domain.mover(action)?)));
    let is_free = |mover: &&Name| {
        let others =
            Vec::from_iter(movers.iter().filter(|other| !domain.overlap(other, mover)).map(|&it| it.clone()));
        !domain.is_carried(mover, &others)
    };
    // Loads may be in even more actions than the robots that handle them.
    let half = actions().count() / 2;
    let rules: [BTreeSet<&Name>; 5] = [
        marked.chain(owners).collect(),
        hierarchy.types().chain(unary.map(|p| &p.name)).filter(is_usual).collect(),
        movers.iter().copied().filter(is_free).collect(),
        actions().filter_map(|action| kind(action, domain.first_moved(action)?)).collect(),
        uses.iter()
            .max_by_key(|(name, uses)| (uses.0 > half && !domain.is_worked_on(name), **uses))
            .map(|(name, _)| domain.widest_actor(name))
            .into_iter()
            .collect(),
    ];
    let rules =
        rules.map(|types| Vec::from_iter(types.into_iter().filter(|name| *name != "object").cloned()));
    let is_guess = rules.iter().rev().skip(1).all(Vec::is_empty);
    let mut types = rules.into_iter().find(|types| !types.is_empty()).unwrap_or_default();
    let ordered = written.ordered(true, ties);
    let domain = Actions::new(files, ordered.iter().map(Vec::as_slice).collect(), hierarchy);
    let mut doubted = Vec::new();
    // Where nothing moves, nothing tells a robot from a machine that holds a load.
    let least = if is_guess { Verdict::Handler } else { Verdict::LikelyRobot };
    while let Some((kind, verdict)) = domain.candidates(&types).into_iter().find(|(_, it)| *it >= least) {
        types.push(kind.clone());
        if verdict == Verdict::LikelyRobot {
            doubted.push(kind);
        }
    }
    let equipment = BTreeSet::from_iter(domain.candidates(&types).into_iter().map(|(kind, _)| kind));
    let mut doubts = Vec::new();
    if is_guess {
        doubts.push(format!(
            "nothing in the domain moves, so the robot type was guessed; confirm it with --agent-type {}, or \
             specify other types",
            list(types.iter().collect())
        ));
    }
    if !doubted.is_empty() && doubted.len() < types.len() {
        let others = list(types.iter().filter(|kind| !doubted.contains(kind)).collect());
        doubts.push(format!(
            "objects of type {} are treated as robots; if they are not robots, use --agent-type {others}",
            list(doubted)
        ));
    }
    if !equipment.is_empty() {
        let (all, own) =
            (types.iter().chain(equipment.iter().copied()).collect(), equipment.into_iter().collect());
        doubts.push(format!(
            "objects of type {} are not treated as robots; if they are robots, use --agent-type {}",
            list(own),
            list(all)
        ));
    }
    Inferred { types, doubts }
}

/// What the subject of an action without a robot is.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Verdict {
    LikelyNoRobot,
    /// It stays where it is, and a load keeps it busy.
    Handler,
    LikelyRobot,
    Robot,
}

/// Predicates, each with the index of the object whose place it gives.
type Positions<'a> = BTreeSet<(&'a Name, usize)>;

/// An action, and one of its parameters.
type Use<'a> = (&'a Action, &'a TypedName);

struct Actions<'a> {
    files: &'a [DomainFile],
    /// The actions of each file.
    by_file: Vec<&'a [Action]>,
    hierarchy: &'a Hierarchy,
    /// The predicates that some action adds, and those that some action deletes.
    added: BTreeSet<&'a Name>,
    deleted: BTreeSet<&'a Name>,
    /// By kind: its uses, which nearly every question about it goes through.
    uses: RefCell<BTreeMap<Name, Vec<Use<'a>>>>,
}

impl<'a> Actions<'a> {
    fn new(files: &'a [DomainFile], by_file: Vec<&'a [Action]>, hierarchy: &'a Hierarchy) -> Self {
        let mut actions = Actions {
            files,
            by_file,
            hierarchy,
            added: BTreeSet::new(),
            deleted: BTreeSet::new(),
            uses: RefCell::default(),
        };
        let timed = files.iter().flat_map(|file| &file.timed.durative).flat_map(|action| &action.effects);
        let effects = actions.all().map(|action| &action.effect).chain(timed.map(|timed| &timed.effect));
        for effect in effects.flat_map(Effect::leaves) {
            match effect {
                Effect::Add(atom) => drop(actions.added.insert(&atom.predicate)),
                Effect::Delete(atom) => drop(actions.deleted.insert(&atom.predicate)),
                _ => {}
            }
        }
        actions
    }

    fn all(&self) -> impl Iterator<Item = &'a Action> + use<'a> {
        self.by_file.clone().into_iter().flatten()
    }

    /// The most general type of a first parameter that includes this one. Joint actions may give each robot a subtype.
    fn widest_actor(&self, kind: &'a Name) -> &'a Name {
        let first = self.all().filter_map(|action| action.params.first()).flat_map(|param| &param.types);
        first.filter(|other| *other != "object").fold(kind, |widest, other| {
            if self.hierarchy.above(std::slice::from_ref(widest)).contains(other) { other } else { widest }
        })
    }

    fn is_changing(&self, predicate: &Name) -> bool {
        self.added.contains(predicate) || self.deleted.contains(predicate)
    }

    /// The parameter that the action moves by itself: no other object's position or load matters to it.
    fn mover(&self, action: &'a Action) -> Option<&'a TypedName> {
        let alone = action.params.iter().filter(|param| {
            // A leading parameter that is only allowed to move the object is its handler all the same.
            self.moves_alone(action, param) && !self.bystanders(action, param).contains(&&action.params[0])
        });
        // On a grid, the coordinate that stays is in both facts too.
        alone.min_by_key(|param| !self.travels(action, param))
    }

    /// The atoms that can change, and that the action tests or changes.
    fn involved<'b>(&self, action: &'b Action) -> Vec<&'b Atom> {
        let tested = action.precondition.leaves().into_iter().filter_map(|leaf| match leaf {
            Condition::Atom(atom) if self.is_changing(&atom.predicate) => Some(atom),
            _ => None,
        });
        tested.chain(changed(action)).collect()
    }

    /// Whether the action occupies the parameter for as long as it runs.
    fn locks(&self, action: &Action, param: &TypedName) -> bool {
        let durative =
            self.files.iter().flat_map(|file| &file.timed.durative).filter(|it| it.name == action.name);
        let effects = Vec::from_iter(durative.flat_map(|it| &it.effects).flat_map(|it| it.effect.leaves()));
        effects.iter().any(|effect| {
            matches!(effect, Effect::Add(atom) if atom.args.len() == 1 && mentions(atom, param)
                && effects.contains(&&Effect::Delete(atom.clone())))
        })
    }

    /// Whether the action moves the parameter, and tests and changes nothing about others than it and its places.
    fn moves_alone(&self, action: &Action, param: &TypedName) -> bool {
        let involved = self.involved(action);
        let own = moves(action, param);
        let is_in = |atoms: &[&Atom], other: &TypedName| atoms.iter().any(|atom| mentions(atom, other));
        !own.is_empty() && action.params.iter().all(|it| is_in(&own, it) || !is_in(&involved, it))
    }

    /// The parameters of a move other than the mover, its places and its lane.
    fn bystanders(&self, action: &'a Action, mover: &TypedName) -> Vec<&'a TypedName> {
        let own = moves(action, mover);
        let others = action.params.iter().filter(|it| own.iter().all(|atom| !mentions(atom, it)));
        others.filter(|it| !self.is_way(action, it)).collect()
    }

    /// Whether the parameter is a lane or a door: a static fact ties it to both ends of a move.
    fn is_way(&self, action: &Action, param: &TypedName) -> bool {
        let moved = Vec::from_iter(action.params.iter().flat_map(|param| moves(action, param)));
        let is_moved = |param: &TypedName| moved.iter().any(|atom| mentions(atom, param));
        let ends =
            Vec::from_iter(action.params.iter().filter(|it| is_moved(it) && moves(action, it).is_empty()));
        !is_moved(param)
            && action.precondition.conjuncts().into_iter().any(|condition| {
                matches!(condition, Condition::Atom(atom) if !self.is_changing(&atom.predicate)
                    && mentions(atom, param) && ends.iter().filter(|end| mentions(atom, end)).count() > 1)
            })
    }

    fn first_moved(&self, action: &'a Action) -> Option<&'a TypedName> {
        action.params.first().filter(|first| !moves(action, first).is_empty())
    }

    /// Whether actions change objects of a kind for good, as they do loads and orders.
    fn is_worked_on(&self, kind: &Name) -> bool {
        self.uses_of(kind).any(|(action, param)| self.changes_for_good(action, param))
    }

    fn changes_for_good(&self, action: &Action, param: &TypedName) -> bool {
        let is_for_good =
            |atom: &Atom| self.added.contains(&atom.predicate) != self.deleted.contains(&atom.predicate);
        changed(action).any(|atom| atom.args.len() == 1 && mentions(atom, param) && is_for_good(atom))
    }

    fn has(&self, action: &Action, types: &[Name]) -> bool {
        action.params.iter().any(|param| self.is(action, param, types))
    }

    /// Each action's parameters of a kind.
    fn uses_of(&self, kind: &Name) -> impl Iterator<Item = Use<'a>> + use<'a> {
        let find = || {
            let all = self.all().flat_map(|action| action.params.iter().map(move |param| (action, param)));
            all.filter(|(action, param)| self.is(action, param, std::slice::from_ref(kind))).collect()
        };
        self.uses.borrow_mut().entry(kind.clone()).or_insert_with(find).clone().into_iter()
    }

    /// The predicates that say where objects of a kind are, each with their index in it: those of their own moves.
    /// Another's swap of what they hold has the same form.
    fn positions(&self, kind: &Name) -> Positions<'a> {
        let own = self.uses_of(kind).filter(|&(action, param)| {
            self.mover(action).or_else(|| self.first_moved(action)) == Some(param)
        });
        let atoms =
            own.flat_map(|(action, param)| moves(action, param).into_iter().map(move |atom| (atom, param)));
        atoms.filter_map(|(atom, param)| Some((&atom.predicate, index_in(atom, param)?))).collect()
    }

    /// Whether an action with one of the `robots` changes where an object of this kind is.
    fn is_carried(&self, kind: &Name, robots: &[Name]) -> bool {
        let positions = self.positions(kind);
        self.uses_of(kind).any(|(action, param)| {
            action.params.iter().any(|other| other != param && self.is(action, other, robots))
                && changes_position(action, param, &positions)
        })
    }

    /// Whether one of the `robots` takes an object of this kind from somewhere else.
    fn is_picked_up(&self, kind: &Name, robots: &[Name]) -> bool {
        self.uses_of(kind).any(|(action, param)| {
            let mut holders = action.params.iter().filter(|it| *it != param && self.is(action, it, robots));
            holders.any(|robot| {
                hand_overs(action, param)
                    .iter()
                    .any(|(old, new)| mentions(new, robot) && !mentions(old, robot))
            })
        })
    }

    /// Whether an object of this kind, without any of the `robots`, moves by itself between places that are parameters.
    fn roams(&self, kind: &Name, robots: &[Name]) -> bool {
        let is_way = |(from, to): (&Term, &Term)| {
            from != to && matches!((from, to), (Term::Variable(_), Term::Variable(_)))
        };
        self.uses_of(kind).filter(|(action, _)| !self.has(action, robots)).any(|(action, param)| {
            self.moves_alone(action, param)
                && moves(action, param)
                    .chunks(2)
                    .any(|pair| pair[0].args.iter().zip(&pair[1].args).any(is_way))
        })
    }

    /// Whether an object of this kind, without any of the `robots`, stays where it is and changes something beside itself.
    fn works(&self, kind: &Name, robots: &[Name]) -> bool {
        let positions = self.positions(kind);
        self.uses_of(kind).filter(|(action, _)| !self.has(action, robots)).any(|(action, param)| {
            let is_moved = changes_position(action, param, &positions);
            // A move works if it leaves a lasting mark, such as `(surveyed ?to)`.
            let is_work =
                |atom: &&Atom| !is_moved || !self.deleted.contains(&atom.predicate) && !mentions(atom, param);
            changed(action).filter(is_work).any(|atom| atom.args.len() > 1 || !mentions(atom, param))
        })
    }

    /// The kinds that may be the actors of the actions without one, the surest first.
    fn candidates(&self, robots: &[Name]) -> Vec<(&'a Name, Verdict)> {
        // An action in a robot's own file is that robot's.
        let common = self
            .files
            .iter()
            .zip(&self.by_file)
            .filter(|(file, _)| file.owner.is_none())
            .flat_map(|(_, own)| *own);
        let mut all = Vec::from_iter(
            common.filter(|it| !self.has(it, robots)).filter_map(|it| self.candidate(it, robots)),
        );
        all.sort_by_key(|(_, verdict)| Reverse(*verdict));
        all
    }

    fn candidate(&self, action: &'a Action, robots: &[Name]) -> Option<(&'a Name, Verdict)> {
        let mover = self.mover(action).or_else(|| self.first_moved(action));
        let subject = mover.or(action.params.first())?;
        let kind = *self.kinds(action, subject).first()?;
        if mover.is_some_and(|mover| {
            self.travels(action, mover) || !self.is_load(kind) && !self.is_carried(kind, robots)
        }) {
            let verdict = match (self.is_carried(kind, robots), self.works(kind, robots)) {
                // A machine that passes a load from its inlet to its outlet does the work, and not the load.
                _ if self.is_picked_up(kind, robots) && !self.roams(kind, robots) => Verdict::LikelyNoRobot,
                (false, true) => Verdict::Robot,
                (true, false) => Verdict::LikelyNoRobot,
                (false, false) | (true, true) => Verdict::LikelyRobot,
            };
            return Some((kind, verdict));
        }
        let is_worked_on = self.is_worked_on(kind) || self.is_load(kind);
        let acts = changed(action).any(|atom| !atom.args.is_empty() && !mentions(atom, subject));
        let is_object = self.uses_of(kind).any(|(other, param)| {
            param != subject && std::ptr::eq(other, action)
                || self.has(other, robots) && !self.locks(other, param)
        });
        let is_object = is_object && !self.handles_loads(kind, robots);
        let verdict = if is_object || is_worked_on { Verdict::LikelyNoRobot } else { Verdict::LikelyRobot };
        let is_actor = acts && !self.is_place(kind);
        let is_of_work =
            |param| self.kinds(action, param).first().is_some_and(|kind| self.is_worked_on(kind));
        // A load may stand before what handles it.
        let needs_handler = self.is_worked_on(kind) || !is_actor && action.params.iter().any(is_of_work);
        match self.handler(action).filter(|_| needs_handler) {
            Some(handler) => Some((handler, Verdict::Handler)),
            None => is_actor.then_some((kind, verdict)),
        }
    }

    /// The kind of a later parameter that the action occupies or frees, as by `(not (free ?arm))`.
    fn handler(&self, action: &'a Action) -> Option<&'a Name> {
        let is_occupied =
            |param: &&TypedName| changed(action).any(|atom| atom.args.len() == 1 && mentions(atom, param));
        let occupied = action.params.iter().filter(is_occupied);
        let mut kinds = occupied.filter_map(|param| self.kinds(action, param).first().copied());
        kinds.find(|kind| !self.is_worked_on(kind) && !self.is_place(kind))
    }

    /// Whether others move to and from objects of a kind.
    fn is_place(&self, kind: &Name) -> bool {
        self.uses_of(kind).any(|(action, param)| {
            moves(action, param).is_empty()
                && action.params.iter().flat_map(|it| moves(action, it)).any(|it| mentions(it, param))
        })
    }

    /// Whether one of two types includes the other.
    fn overlap(&self, one: &Name, other: &Name) -> bool {
        let fits = |sub: &Name, sup: &Name| self.hierarchy.above(std::slice::from_ref(sub)).contains(sup);
        one == other || fits(one, other) || fits(other, one)
    }

    /// Whether objects of one of these types can be the parameter.
    fn is(&self, action: &Action, param: &TypedName, types: &[Name]) -> bool {
        self.kinds(action, param).iter().any(|kind| types.iter().any(|other| self.overlap(kind, other)))
    }

    /// The parameter's types; in untyped PDDL, the static predicates of one argument that the action demands of it.
    fn kinds<'b>(&self, action: &'b Action, param: &'b TypedName) -> Vec<&'b Name> {
        let declared = param.types.iter().filter(|name| *name != "object");
        let demanded = action.precondition.conjuncts().into_iter().filter_map(|condition| match condition {
            Condition::Atom(atom) if atom.args.len() == 1 && mentions(atom, param) => Some(&atom.predicate),
            _ => None,
        });
        declared.chain(demanded.filter(|name| *name != "object" && !self.is_changing(name))).collect()
    }
}

pub(crate) fn changed(action: &Action) -> impl Iterator<Item = &Atom> {
    action.effect.leaves().into_iter().filter_map(|effect| match effect {
        Effect::Add(atom) | Effect::Delete(atom) => Some(atom),
        _ => None,
    })
}

fn mentions(atom: &Atom, param: &TypedName) -> bool {
    index_in(atom, param).is_some()
}

fn index_in(atom: &Atom, param: &TypedName) -> Option<usize> {
    atom.args.iter().position(|arg| matches!(arg, Term::Variable(name) if *name == param.name))
}

/// The index matters where one predicate puts a robot at a place and a load on the robot.
fn changes_position(action: &Action, param: &TypedName, positions: &Positions<'_>) -> bool {
    changed(action)
        .any(|atom| index_in(atom, param).is_some_and(|at| positions.contains(&(&atom.predicate, at))))
}

/// The facts about a parameter that the action replaces by others of the same predicate, and those others.
fn moves<'a>(action: &'a Action, param: &TypedName) -> Vec<&'a Atom> {
    let effects = action.effect.conjuncts();
    let mut all = Vec::new();
    for effect in &effects {
        let Effect::Add(to) = effect else { continue };
        for effect in &effects {
            if let Effect::Delete(from) = effect
                && from.predicate == to.predicate
                && from != to
                && [from, to].iter().all(|atom| mentions(atom, param))
            {
                all.extend([from, to]);
            }
        }
    }
    all
}
