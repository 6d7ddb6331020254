//! Folders as worlds: who the robots are, whose each action is, and what is said about mistakes.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on says so by panicking")]

use lamma_pddl::Name;
use lamma_world::{Shipped, World, WorldError};
use rand_xoshiro::SplitMix64;
use rand_xoshiro::rand_core::{RngCore, SeedableRng};

const PROBLEM: &str = "(define (problem p) (:domain d) (:objects c1 c2 - cart u1 - drone a b - place)
  (:init (at c1 a) (at c2 a) (at u1 b))) ; no (:goal)";
const CART: &str = "(define (domain d) (:types cart place) (:predicates (at ?c - cart ?p - place))
  (:action go :parameters (?from ?to - place ?c - cart) :precondition (at ?c ?from)
    :effect (and (not (at ?c ?from)) (at ?c ?to))))";
const DRONE: &str = "(define (domain d) (:types drone place) (:predicates (at ?d - drone ?p - place) (loud))
  (:action go :parameters (?d - drone ?to - place) :effect (at ?d ?to))
  (:action beep :parameters () :effect (loud)))";
const SETTINGS: &str =
    "version = 1\nagent_types = [\"cart\", \"drone\"]\n[phrases]\nat = [\"send {0} to {1}\"]\n";

/// The world of a cart and a drone domain, with these files added or replaced.
fn load(changed: &[(&str, &str)]) -> Result<World, WorldError> {
    let folder = tempfile::tempdir().unwrap();
    std::fs::create_dir(folder.path().join("robots")).unwrap();
    let files = [("problem.pddl", PROBLEM), ("robots/cart.pddl", CART), ("robots/drone.pddl", DRONE)];
    files
        .iter()
        .chain(changed)
        .for_each(|(name, text)| std::fs::write(folder.path().join(name), text).unwrap());
    World::load(folder.path())
}

fn skills(world: &World) -> Vec<String> {
    world.task.agents.iter().map(|agent| format!("{} {:?}", agent.name, agent.actions)).collect()
}

#[test]
fn each_robot_has_the_actions_of_its_most_specific_domain() {
    let world = load(&[("robots/C2.PDDL", &CART.replace(":precondition (at ?c ?from)", ""))]).unwrap();
    assert_eq!(skills(&world), ["c1 [go--of--cart]", "c2 [go]", "u1 [go--of--drone, beep]"]);
    let (action, args) = world.task.compiled_act("c1", "go", &["a".into(), "b".into()]);
    assert_eq!(action, "go--of--cart");
    assert_eq!(world.written_order(&action, args), ["a", "b", "c1"]);
    assert!(world.written_order(&Name::new("beep"), vec![Name::new("u1")]).is_empty());
}

#[test]
fn domains_that_disagree_are_both_pointed_into() {
    let swapped =
        DRONE.replace("?d - drone ?p - place", "?p - place ?d - drone").replace("(at ?d ?to)", "(at ?to ?d)");
    let shorter = DRONE.replace("?d - drone ?p - place", "?p - place").replace("(at ?d ?to)", "(at ?to)");
    for domain in [swapped, shorter] {
        let error = load(&[("robots/drone.pddl", &domain)]).unwrap_err().to_string();
        assert!(error.contains("cart.pddl:1:") && error.contains("drone.pddl:1:"), "{error}");
    }
}

#[test]
fn mistakes_name_the_file_and_the_remedy() {
    for (file, text, expected) in [
        ("world.toml", "version = 2\nnew = 1", "reads `version = 1`"),
        ("world.toml", "agent_type = []", "agent_types"),
        ("world.toml", "agent_types = [\"cart\", \"drone\", \"carts\"]", "did you mean `cart`"),
        ("world.toml", "on_lost = \"beeep\"", "did you mean `beep`"),
        ("world.toml", "[phrases]\nat = [\"send {2}\"]", "2 arguments"),
        ("world.toml", "[names]\nkitchen = [\"galley\"]", "no object or type"),
        ("robots/drones.pddl", DRONE, "did you mean `drone`"),
    ] {
        let error = load(&[(file, text)]).unwrap_err().to_string();
        assert!(error.contains(file) && error.contains(expected), "{error}");
    }
    let error = load(&[]).unwrap().with_goal("(at c1 nowhere)").unwrap_err().to_string();
    assert!(error.contains("nowhere"), "{error}");
}

#[test]
fn files_from_windows_read_the_same() {
    let windows = |text: &str| format!("\u{feff}{}", text.replace('\n', "\r\n"));
    let world = load(&[("world.toml", &windows(SETTINGS)), ("problem.pddl", &windows(PROBLEM))]).unwrap();
    assert_eq!(world.task, load(&[]).unwrap().task);
    assert_eq!(world.settings.phrases["at"], ["send {0} to {1}"]);
}

#[test]
fn shipped_worlds_load_at_any_size_and_overwrite_nothing() {
    for (example, robots) in Shipped::ALL.into_iter().flat_map(|world| [(world, 2), (world, 50)]) {
        let folder = tempfile::tempdir().unwrap();
        example.write(folder.path(), robots, 2 * robots, 7).unwrap();
        assert!(example.write(folder.path(), robots + 1, 1, 7).is_err());
        let world = World::load(folder.path()).unwrap();
        assert_eq!(world.task.agents.len(), robots, "{example}");
        assert_eq!(world.first(2).task.agents.len(), 2, "{example}");
    }
}

/// `LAMMA_FUZZ=100000` tries more.
#[test]
fn damaged_files_give_a_world_or_a_message() {
    let mut random = SplitMix64::seed_from_u64(1);
    let mut below = |count: usize| random.next_u32() as usize % count;
    for _ in 0..std::env::var("LAMMA_FUZZ").map_or(300, |count| count.parse().unwrap()) {
        let (file, text) =
            [("problem.pddl", PROBLEM), ("robots/cart.pddl", CART), ("world.toml", SETTINGS)][below(3)];
        let mut words: Vec<&str> = text.split(' ').collect();
        let (at, other) = (below(words.len()), below(words.len()));
        words[at] = ["", "é)", words[other]][below(3)];
        match load(&[(file, &words.join(" "))]) {
            Ok(world) => assert!(!world.task.agents.is_empty()),
            Err(error) => assert!(!error.to_string().is_empty()),
        }
    }
}
