//! `lamma show --world`: the robots of a world, what they can achieve, goals that nobody can, its roles and
//! structure, and its likely mistakes.

use std::collections::BTreeSet;
use std::sync::Arc;

use lamma_bidding::schema::{conjuncts, effects};
use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Condition, Effect, GroundAtom, Init, Term};
use lamma_pddl::multi_agent::own_name;
use lamma_planning::auction::inspect::{Inspection, inspect};
use lamma_planning::auction::reach::Reachability;
use lamma_planning::team::Team;
use lamma_protocol::counted;
use lamma_roles::Roles;
use lamma_team::error::Failure;
use lamma_team::exit;
use lamma_team::run::user_world::{UserWorld, vocabulary};
use lamma_team::stale_world::refuse_stale;
use lamma_world::World;
use serde::Serialize;
use serde_json::json;

use super::show::rows;
use super::show_hidden::HiddenRow;
use crate::cli::{Format, ShowArgs};
use crate::console::warnings;
use crate::out::say;
use crate::request::world::folder_of;

/// The most reachability checks for single groups of robots, counted as groups times open goals. Beyond it, only the
/// whole team is checked, which keeps the command quick.
const MOST_CHECKS: usize = 4_000;
/// Longer lists are cut in the text; JSON has them whole.
const MOST_SHOWN: usize = 12;
/// How many unreachable goals are explained. Each takes a search, and most share their cause.
const MOST_EXPLAINED: usize = 3;

/// Robots with the same actions and static facts.
#[derive(Serialize)]
struct Group {
    names: Vec<String>,
    actions: Vec<String>,
    achieves: BTreeSet<String>,
    /// Goals that these robots are proved not to reach without others, unless there are too many to check.
    needs_others_for: Option<Vec<String>>,
}

/// Prints the world of `--world`, or else the scene or robot that is named.
pub fn show(args: &ShowArgs) -> Result<u8, Failure> {
    let Some(world) = &args.world else { return super::show::show(args) };
    let folder = &folder_of(world)?;
    if let Err(stale) = refuse_stale(folder) {
        eprintln!("warning: {stale}");
    }
    let world =
        UserWorld::folder(folder)?.with_agent_types(&args.agent_type).revealing(args.reveal).load()?;
    show_world(&args.goal.iter().try_fold(world, |world, goal| world.with_goal(goal))?, args)
}

fn show_world(world: &World, args: &ShowArgs) -> Result<u8, Failure> {
    if args.domain && args.format == Format::Text {
        say(world.domain_text().trim_end());
        return Ok(exit::SUCCESS);
    }
    let found = warnings::print_for_service(world);
    let (task, team) = (&world.task, Arc::new(Team::of_world(&world.task)));
    let state = team.interpreter().and_then(|i| i.initial(&task.init)).map_err(Failure::bad_input)?;
    let examples = vocabulary(world)?.examples(&state.facts);
    let all = Vec::from_iter(0..team.members.len());
    // `--goal` replaces the optional jobs too.
    let optional = if args.goal.is_none() { lamma_checks::optional_goals(world) } else { Vec::new() };
    let mut wanted = task.goal.clone();
    if !optional.is_empty() {
        wanted = lamma_pddl::all([wanted].into_iter().chain(optional.iter().cloned()));
    }
    let inspection = inspect(team.clone(), &world.timing, state.clone(), &wanted);
    let reach =
        Reachability::new(team.clone(), &world.timing, state, &all, &[]).map_err(Failure::bad_input)?;
    let goals = conjuncts(&wanted);
    let nobody = reach.unreachable(&goals, &all);
    let open = Vec::from_iter(goals.iter().copied().filter(|goal| !nobody.contains(goal)));
    let classes = reach.classes();
    let group = |members: &Vec<usize>| {
        let first = &team.members[members[0]];
        let own = || first.domain.actions.iter().filter(|action| is_open_to(world, action, &first.name));
        let changed = own().flat_map(lasting_effects).filter_map(|effect| match effect {
            Effect::Add(atom) => Some(atom.predicate.to_string()),
            Effect::Assign(_, term, _) => Some(term.function.to_string()),
            _ => None,
        });
        let beyond = || if classes.len() > 1 { reach.unreachable(&open, members) } else { Vec::new() };
        Group {
            names: members.iter().map(|&member| team.members[member].name.to_string()).collect(),
            actions: own().map(|a| own_name(a.name.as_str(), first.name.as_str()).into()).collect(),
            achieves: changed.collect(),
            needs_others_for: (classes.len() * open.len() <= MOST_CHECKS).then(|| texts(beyond())),
        }
    };
    let groups: Vec<Group> = classes.iter().map(group).collect();
    let explained = Vec::from_iter(nobody.iter().take(MOST_EXPLAINED).copied());
    let (name, types, nobody) = (task.domain.name.as_str(), texts(&world.agent_types), texts(nobody));
    let hidden = HiddenRow::all(&world.hidden);
    let roles = Roles::of(&task.domain);
    let known_roles = Vec::from_iter(roles.entries().map(|entry| roles.describe(entry, &task.domain)));
    if args.format == Format::Json {
        let domain = args.domain.then(|| world.domain_text());
        let warnings = found.iter().map(|it| json!({ "code": it.check.code(), "text": it.to_string() }));
        say(json!({
            "world": name, "agent_types": types, "robots": groups, "goals": texts(goals), "unreachable": nobody,
            "optional": texts(&optional),
            "examples": examples, "domain": domain, "structure": inspection.structure,
            "unrecognised": inspection.unrecognised, "unscheduled": inspection.unscheduled, "hidden": hidden,
            "warnings": Vec::from_iter(warnings), "roles": known_roles, "unknown_roles": texts(roles.unknown()),
        }));
        return Ok(exit::SUCCESS);
    }
    let robots = counted(all.len(), "robot");
    let objects = counted(task.objects.len() + task.domain.constants.len(), "object");
    let optional =
        if optional.is_empty() { String::new() } else { format!(" ({} optional)", optional.len()) };
    say(format_args!(
        "{name}: {robots} (type {}), {objects}, {}{optional}",
        types.join(", "),
        counted(goals.len(), "goal")
    ));
    for Group { names, actions, achieves, needs_others_for } in groups {
        let needs = needs_others_for.unwrap_or_default();
        table([
            ("robots", cut(names)),
            ("actions", actions),
            ("can achieve", texts(achieves)),
            ("need others for", cut(needs)),
        ]);
    }
    let causes =
        explained.into_iter().filter_map(|goal| Some(format!("{goal}: {}", reach.cause(goal, &all)?)));
    let causes = causes.map(|cause| ("because", vec![cause]));
    table(
        [("nobody can achieve", nobody)]
            .into_iter()
            .chain(causes)
            .chain([("without a robot", texts(&task.agentless))]),
    );
    let known_roles = known_roles.into_iter().map(|role| ("role", vec![role]));
    table(known_roles.chain([("unknown role", texts(roles.unknown()))]));
    structure(inspection);
    table(hidden.iter().map(|row| ("hidden", row.words())));
    table([("instructions such as", texts(examples.iter().map(|example| format!("\"{example}\""))))]);
    Ok(exit::SUCCESS)
}

/// An action's effects, without the adding of facts that it only borrows.
fn lasting_effects(action: &Action) -> Vec<&Effect> {
    let parts = action.effect.conjuncts();
    let mut all = effects(&action.effect);
    all.retain(
        |effect| !matches!(effect, Effect::Add(atom) if parts.contains(&&Effect::Delete(atom.clone()))),
    );
    all
}

fn structure(Inspection { structure, unrecognised, unscheduled }: Inspection) {
    let recognised = structure.into_iter().map(|found| (found.kind, vec![found.text]));
    let unrecognised = unrecognised.into_iter().map(|action| ("not recognised", vec![action.reason]));
    table(recognised.chain(unrecognised).chain([("not scheduled", Vec::from_iter(unscheduled))]));
}

/// False if the action demands a fact of its actor that this robot lacks and never gets, such as `(forklift ?r)`.
fn is_open_to(world: &World, action: &Action, robot: &Name) -> bool {
    let domain = &world.task.domain;
    let can_change = |predicate: &Name| {
        let mut all = domain.actions.iter().flat_map(|action| action.effect.leaves());
        all.any(|effect| matches!(effect, Effect::Add(atom) if atom.predicate == *predicate))
            || domain.axioms.iter().any(|axiom| axiom.head.name == *predicate)
            || world.timing.literals.iter().any(|literal| literal.atom.predicate == *predicate)
    };
    let is_actor = |term: &Term| match term {
        Term::Variable(name) => action.params.first().is_some_and(|actor| actor.name == *name),
        Term::Constant(name) => name == robot,
    };
    action.precondition.conjuncts().into_iter().all(|condition| match condition {
        Condition::Atom(atom) if matches!(&atom.args[..], [term] if is_actor(term)) => {
            let fact = Init::Fact(GroundAtom::new(atom.predicate.clone(), [robot.clone()]));
            can_change(&atom.predicate) || world.task.init.contains(&fact)
        }
        _ => true,
    })
}

fn texts(items: impl IntoIterator<Item = impl ToString>) -> Vec<String> {
    items.into_iter().map(|item| item.to_string()).collect()
}

fn cut(mut items: Vec<String>) -> Vec<String> {
    let rest = items.split_off(MOST_SHOWN.min(items.len())).len();
    items.extend((rest > 0).then(|| format!("and {rest} more")));
    items
}

fn table(table: impl IntoIterator<Item = (&'static str, Vec<String>)>) {
    let lines = rows(table.into_iter().filter(|(_, items)| !items.is_empty()));
    if !lines.is_empty() {
        say(format_args!("\n{}", lines.join("\n")));
    }
}
