//! `describe_world` and `search_world`.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::{Domain, Init, TypedName};
use lamma_pddl::multi_agent::own_name;
use lamma_pddl::suggest::did_you_mean;
use lamma_pddl::{Formula, Name};
use lamma_team::run::labels::WrittenNames;
use lamma_team::run::spec::RunSpec;
use lamma_team::run::user_world::vocabulary;
use lamma_team::run::world::World;
use lamma_team::standing::Rejection;
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::call::{Call, Refusal, add_page, first};
use crate::subject::Subject;

/// Names of each type or group in the overview.
const NAMED: usize = 10;

/// What a household and a PDDL task have in common.
struct Contents {
    domain: Domain,
    /// With the domain's constants.
    objects: Vec<TypedName>,
    state: Vec<Init>,
    /// Each with its actions.
    robots: Vec<(String, Vec<Name>)>,
}

impl Contents {
    fn of(spec: &RunSpec) -> Result<Contents, Refusal> {
        let mut contents = match spec.world()? {
            World::Team(task) => {
                let channels = BTreeSet::from_iter(spec.channels().map(|(_, name)| name));
                let robots = task.agents.into_iter().filter(|agent| !channels.contains(agent.name.as_str()));
                let robots = robots.map(|agent| (agent.name.to_string(), agent.actions));
                Contents {
                    domain: task.domain,
                    objects: task.objects,
                    state: task.init,
                    robots: robots.collect(),
                }
            }
            World::Household(setup) => {
                let actions = |domain: Domain| domain.actions.into_iter().map(|action| action.name).collect();
                let robots = setup.members.into_iter().map(|robot| (robot.name, actions(robot.domain)));
                Contents {
                    domain: setup.domain,
                    objects: setup.objects,
                    state: setup.init,
                    robots: robots.collect(),
                }
            }
        };
        contents.objects.extend(contents.domain.constants.clone());
        Ok(contents)
    }

    fn robot_groups(&self) -> Vec<Value> {
        let mut groups: BTreeMap<BTreeSet<&str>, Vec<Value>> = BTreeMap::new();
        for (robot, actions) in &self.robots {
            let actions = actions.iter().map(|action| own_name(action.as_str(), robot));
            groups.entry(actions.collect()).or_default().push(json!(robot));
        }
        groups
            .into_iter()
            .map(|(actions, names)| json!({"names": first(names, NAMED), "actions": actions}))
            .collect()
    }

    fn objects_by_type(&self) -> Vec<Value> {
        let mut types: BTreeMap<&str, Vec<Value>> = BTreeMap::new();
        for object in &self.objects {
            types.entry(type_of(object)).or_default().push(json!(object.name.as_str()));
        }
        let describe = |(kind, names): (&str, Vec<Value>)| {
            let declared = self.domain.types.iter().find(|declared| declared.name == kind);
            let parent = declared.map(type_of).filter(|parent| *parent != "object");
            json!({"type": kind, "subtype_of": parent, "count": names.len(), "names": first(names, NAMED)})
        };
        types.into_iter().map(describe).collect()
    }

    /// A type, and those above it.
    fn lineage(&self, object: &TypedName) -> BTreeSet<Name> {
        let (mut found, mut open) = (BTreeSet::new(), object.types.clone());
        while let Some(kind) = open.pop() {
            if found.insert(kind.clone()) {
                let declared = self.domain.types.iter().filter(|declared| declared.name == kind);
                open.extend(declared.flat_map(|declared| declared.types.clone()));
            }
        }
        found
    }
}

fn type_of(object: &TypedName) -> &str {
    object.types.first().map_or("object", Name::as_str)
}

fn texts(items: impl IntoIterator<Item = impl ToString>) -> Vec<Value> {
    items.into_iter().map(|item| item.to_string().into()).collect()
}

pub fn describe(subject: &Subject, _: &Call<'_>) -> Result<Value, Refusal> {
    let snapshot = subject.snapshot()?;
    let contents = Contents::of(&snapshot.spec)?;
    let mut answer = json!({
        "world": contents.domain.name.as_str(),
        "state": snapshot.state(),
        "notes": snapshot.notes,
        "robots": contents.robot_groups(),
        "objects": contents.objects_by_type(),
        "predicates": texts(&contents.domain.predicates),
        "functions": texts(&contents.domain.functions),
        "facts": contents.state.len(),
        "next": "`search_world` lists the facts about an object or predicate, and all objects of a type.",
    });
    if let Some(world) = snapshot.spec.source.user_world()? {
        let facts = contents.state.into_iter().filter_map(|item| match item {
            Init::Fact(fact) => Some(fact),
            Init::Value(..) => None,
        });
        answer["example_instructions"] = json!(vocabulary(&world)?.examples(&facts.collect()));
        let (mut constraints, mut goals) =
            (world.constraints.formulas.clone(), texts(world.task.goal.conjuncts()));
        // Optional jobs belong to the problem's goal, and constrain no other.
        if world.constraints.has_only_rewards() {
            for (_, name, formula) in constraints.iter().flat_map(Formula::preferences) {
                goals.extend(formula.as_goal().map(|fact| json!(format!("(preference {name} {fact})"))));
            }
            constraints = constraints.iter().flat_map(Formula::hard).collect();
        }
        answer["constraints"] = json!(first(texts(constraints), NAMED));
        answer["problem_goal"] = json!(first(goals, NAMED));
    }
    Ok(answer)
}

#[derive(Deserialize, JsonSchema)]
pub struct Search {
    /// Names of objects, types, predicates or functions, separated by spaces. A match has all of them.
    /// Empty for everything.
    query: String,
    /// The `next_offset` of the last answer, for its next page.
    offset: Option<usize>,
}

fn words(text: &str) -> Vec<&str> {
    let words = text.split(|c: char| c.is_whitespace() || "(),".contains(c));
    words.filter(|word| !word.is_empty() && !word.starts_with('?')).collect()
}

/// The PDDL names in a query, which may spell them as the user wrote them. The longest spelling counts.
fn names_in(query: &str, known: &BTreeSet<&Name>, written: &WrittenNames) -> BTreeSet<Name> {
    let folded = |words: &[&str]| Vec::from_iter(words.iter().map(|word| word.to_lowercase()));
    let spelling = |name: &Name| folded(&words(written.name(name.as_str())));
    let spellings = BTreeMap::from_iter(known.iter().map(|name| (spelling(name), *name)));
    let (query, mut names, mut at) = (words(query), BTreeSet::new(), 0);
    let lower = folded(&query);
    while let Some(word) = query.get(at).map(Name::new) {
        let shortest = if known.contains(&word) { 2 } else { 1 };
        let fits = spellings.iter().filter(|(it, _)| it.len() >= shortest && lower[at..].starts_with(it));
        // Of spellings that begin alike, the longer one is sorted later.
        let (length, name) =
            fits.map(|(it, name)| (it.len(), (*name).clone())).next_back().unwrap_or((1, word));
        names.insert(name);
        at += length;
    }
    names
}

pub fn search(subject: &Subject, call: &Call<'_>) -> Result<Value, Refusal> {
    let Search { query, offset } = call.parse()?;
    let snapshot = subject.snapshot()?;
    let contents = Contents::of(&snapshot.spec)?;
    let domain = &contents.domain;
    let signatures = domain.predicates.iter().chain(&domain.functions).map(|signature| &signature.name);
    let root = Name::new("object");
    let types = domain.types.iter().flat_map(|kind| kind.types.iter().chain([&kind.name])).chain([&root]);
    let known =
        BTreeSet::from_iter(signatures.chain(types).chain(contents.objects.iter().map(|it| &it.name)));
    let wanted = names_in(&query, &known, &WrittenNames::of(&snapshot.spec.source));
    if let Some(unknown) = wanted.iter().find(|name| !known.contains(name)) {
        let hint = did_you_mean(unknown.as_str(), known, "use the names that `describe_world` returns");
        return Err(Rejection::NotFound(format!("this world has nothing named `{unknown}`; {hint}")).into());
    }

    let mut matches = Vec::new();
    for object in &contents.objects {
        let types = contents.lineage(object);
        if wanted.iter().all(|name| *name == object.name || *name == root || types.contains(name)) {
            matches.push(format!("{} - {}", object.name, type_of(object)));
        }
    }
    for item @ (Init::Fact(atom) | Init::Value(atom, _)) in &contents.state {
        if wanted.iter().all(|name| *name == atom.predicate || atom.args.contains(name)) {
            matches.push(item.to_string());
        }
    }
    let mut answer = json!({"state": snapshot.state(), "notes": snapshot.notes, "total": matches.len()});
    add_page(&mut answer, "matches", matches, offset.unwrap_or(0));
    Ok(answer)
}
