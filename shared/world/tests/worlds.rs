//! Folders as worlds: who the robots are, whose each action is, and what is said about mistakes.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on says so by panicking")]

use lamma_pddl::Name;
use lamma_world::{
    Deliveries, Disconnected, Shipped, World, WorldError, idle, parse_map, positions, read_map_text,
    team_doubts, time_unit,
};
use rand_xoshiro::SplitMix64;
use rand_xoshiro::rand_core::{Rng, SeedableRng};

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
        ("world.toml", "version = 2\nnew = 1", "expected `version = 1`"),
        ("world.toml", "agent_type = []", "agent_types"),
        ("world.toml", "agent_types = [\"cart\", \"drone\", \"carts\"]", "did you mean `cart`"),
        ("world.toml", "on_lost = \"beeep\"", "did you mean `beep`"),
        ("world.toml", "[phrases]\nat = [\"send {2}\"]", "2 arguments"),
        ("world.toml", "[names]\nkitchen = [\"galley\"]", "not a known object or type"),
        ("world.toml", "[positions]\nkitchen = [0, 1]", "not a known object"),
        ("world.toml", "[positions]\nkitchen = [0, 1]", "removed or renamed this place"),
        ("world.toml", "[layout.places]\nkitchen = { id = \"K\" }", "removed or renamed this place"),
        ("world.toml", "[positions]\na = [0, nan]", "finite"),
        ("world.toml", "time_unit = 1", "such as \"1s\""),
        ("world.toml", "time_unit = \"0s\"", "positive"),
        ("world.toml", "[idle]\ngoal = \"(at ?r nowhere)\"", "[idle] goal"),
        ("world.toml", "[vehicles]\nc3 = \"maker/7\"", "`c3` is not a known robot"),
        ("world.toml", "[vehicles]\nc1 = \"maker/#\"", "MANUFACTURER/SERIAL"),
        ("world.toml", "[vehicles]\nc1 = \"maker/C2\"", "c1 and c2 both map to"),
        ("world.toml", "[layout.places]\nkitchen = { id = \"K\" }", "`kitchen` is not a known object"),
        ("world.toml", "[layout.places]\na = { id = \"\" }", "expected an id"),
        ("world.toml", "[layout.lanes]\na = { id = \"L\" }", "FROM TO"),
        ("world.toml", "[layout.lanes]\n\"a c\" = { id = \"L\" }", "`c` is not a known object"),
        ("world.toml", "[layout.lanes]\n\"a b\" = { id = \"L\", max_speed = 0 }", "positive"),
        ("world.toml", "[layout.actions]\nbeeep = { type = \"horn\" }", "did you mean `beep`"),
        ("world.toml", "[layout.actions]\n\"go c\" = { type = \"horn\" }", "`c` is not a known object"),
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
    let examples = Shipped::ALL.into_iter();
    for (example, robots) in examples.flat_map(|world| [(world, 2), (world, 50)]) {
        let folder = tempfile::tempdir().unwrap();
        example.write(folder.path(), robots, 2 * robots, 7).unwrap();
        assert!(example.write(folder.path(), robots + 1, 1, 7).is_err());
        let world = World::load(folder.path()).unwrap();
        assert_eq!(world.task.agents.len(), robots, "{example}");
        let others = 3 * robots;
        assert_eq!(positions(&world.settings).len(), world.task.objects.len() - others, "{example}");
        assert_eq!(world.first(2).task.agents.len(), 2, "{example}");
    }
}

#[test]
fn the_places_of_robots_that_take_no_part_are_free() {
    let count = |example: Shipped, robots: usize, predicate: &str| {
        let folder = tempfile::tempdir().unwrap();
        example.write(folder.path(), 8, 2, 7).unwrap();
        let init = World::load(folder.path()).unwrap().first(robots).task.init;
        init.iter()
            .filter(|it| matches!(it, lamma_pddl::ast::Init::Fact(fact) if fact.predicate == predicate))
            .count()
    };
    assert_eq!(count(Shipped::Traffic, 3, "free"), count(Shipped::Traffic, 8, "free") + 5);
    // The robots start in lobbies, which hold any number of them.
    assert_eq!(count(Shipped::Hospital, 3, "free"), count(Shipped::Hospital, 8, "free"));
}

#[test]
fn a_shipped_world_that_an_earlier_release_wrote_without_positions_is_kept() {
    let folder = tempfile::tempdir().unwrap();
    let settings = include_str!("../data/hospital/world.toml");
    std::fs::write(folder.path().join("world.toml"), settings).unwrap();
    Shipped::Hospital.write(folder.path(), 4, 6, 0).unwrap();
    assert_eq!(std::fs::read_to_string(folder.path().join("world.toml")).unwrap(), settings);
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

#[test]
fn positions_the_time_unit_and_the_idle_job_are_read() {
    let text = "time_unit = \"250ms\"\n[positions]\nA = [0, 2.5]\n\
                [idle]\nwhen = \"(exists (?room - place) (at ?R ?room))\"\ngoal = \"(at ?r a)\"";
    let settings = load(&[("world.toml", text)]).unwrap().settings;
    assert_eq!(time_unit(&settings).unwrap().as_millis(), 250);
    assert_eq!(positions(&settings)["A"], [0.0, 2.5]);
    let idle = idle(&settings).unwrap();
    assert_eq!([idle.when("c1"), idle.goal("c1")], ["(exists (?room - place) (at c1 ?room))", "(at c1 a)"]);
}

#[test]
fn inferred_agent_types_cover_everything_that_acts() {
    let go = |name: &str, kind: &str| {
        format!(
            "(:action {name} :parameters (?x - {kind} ?a ?b - row) :precondition (at ?x ?a)
               :effect (and (not (at ?x ?a)) (at ?x ?b)))"
        )
    };
    let lift = "(:action lift :parameters (?x - crate ?r - robot ?a - row) :effect (not (at ?x ?a)))";
    let swap = "(:action swap :parameters (?r - robot ?d - drone ?x ?y - crate) :effect (and (not (on ?x ?d)) (on ?y ?d)))";
    for (actions, types, without_actor) in [
        (go("fly", "drone"), "[robot, drone]", "[]"),
        (
            "(:action spray :parameters (?s - sprinkler ?a - row) :effect (wet ?a))".into(),
            "[robot, sprinkler]",
            "[]",
        ),
        (go("fly", "drone") + swap, "[robot, drone]", "[]"),
        (go("convey", "crate") + lift, "[robot]", "[convey]"),
        ("(:action seep :parameters (?a ?b - row) :effect (wet ?b))".into(), "[robot]", "[seep]"),
    ] {
        let folder = tempfile::tempdir().unwrap();
        let domain = format!(
            "(define (domain d) (:types robot drone sprinkler crate row) (:predicates (at ?x - object ?a - row) (wet ?a - row) (on ?x ?y))
               {} {actions})",
            go("drive", "robot")
        );
        let problem = "(define (problem p) (:domain d) (:objects r - robot d - drone s - sprinkler c - crate a - row) (:init))";
        std::fs::write(folder.path().join("domain.pddl"), domain).unwrap();
        std::fs::write(folder.path().join("problem.pddl"), problem).unwrap();
        let world = World::load(folder.path()).unwrap();
        assert_eq!(
            [format!("{:?}", world.agent_types), format!("{:?}", world.task.agentless)],
            [types, without_actor]
        );
    }
}

#[test]
fn a_lane_or_a_gate_among_the_parameters_of_a_move_does_not_hide_the_robots() {
    let (boat, channel, ends) = ("?v - boat", "?c - channel", "?a ?b - water");
    for parameters in [[boat, channel, ends], [channel, boat, ends], [channel, ends, boat]] {
        for gate in ["", "(open ?c)"] {
            let domain = format!(
                "(define (domain d) (:types boat water channel)
                   (:predicates (afloat ?v - boat ?w - water) (joins ?c - channel ?a ?b - water) (open ?c - channel)
                     (fenced ?w - water) (skimmed ?w - water))
                   (:action sail :parameters ({}) :precondition (and (afloat ?v ?a) (joins ?c ?a ?b) {gate})
                     :effect (and (not (afloat ?v ?a)) (afloat ?v ?b)))
                   (:action unlock :parameters (?c - channel) :effect (open ?c))
                   (:action fence :parameters (?w - water ?v - boat) :precondition (afloat ?v ?w) :effect (fenced ?w))
                   (:action skim :parameters (?w - water ?v - boat) :precondition (afloat ?v ?w) :effect (skimmed ?w)))",
                parameters.join(" ")
            );
            let problem =
                "(define (problem p) (:domain d) (:objects v - boat w - water c - channel) (:init))";
            let folder = tempfile::tempdir().unwrap();
            std::fs::write(folder.path().join("domain.pddl"), domain).unwrap();
            std::fs::write(folder.path().join("problem.pddl"), problem).unwrap();
            let types = World::load(folder.path()).unwrap().agent_types;
            assert_eq!(format!("{types:?}"), "[boat]", "{parameters:?} {gate}");
        }
    }
}

#[test]
fn what_handles_a_load_is_a_robot_if_nothing_moves_and_is_else_named_in_the_doubt() {
    let work = |name: &str, kind: &str, effect: &str| {
        format!(
            "(:action {name} :parameters (?p - part ?x - {kind}) :precondition (free ?x) :effect (and {effect}))"
        )
    };
    let actions = [
        work("weld", "welder", "(welded ?p)"),
        work("spot-weld", "welder", "(welded ?p)"),
        work("seam-weld", "welder", "(welded ?p)"),
        work("grip", "arm", "(not (free ?x)) (held ?p ?x)"),
        "(:action release :parameters (?p - part ?x - arm) :effect (and (free ?x) (not (held ?p ?x))))"
            .to_owned(),
    ]
    .join(" ");
    let roll =
        "(:action roll :parameters (?w - welder ?a ?b - bay) :effect (and (not (at ?w ?a)) (at ?w ?b)))";
    for (more, types, doubt) in [
        ("", "[welder, arm]", "confirm it with --agent-type welder,arm,"),
        (
            roll,
            "[welder]",
            "type arm are not treated as robots; if they are robots, use --agent-type welder,arm",
        ),
    ] {
        let folder = tempfile::tempdir().unwrap();
        let domain = format!(
            "(define (domain d) (:types welder arm part bay)
               (:predicates (free ?x) (welded ?p - part) (held ?p - part ?x - arm) (at ?w - welder ?b - bay)) {actions} {more})"
        );
        let problem =
            "(define (problem p) (:domain d) (:objects w - welder a - arm p - part b - bay) (:init))";
        std::fs::write(folder.path().join("domain.pddl"), domain).unwrap();
        std::fs::write(folder.path().join("problem.pddl"), problem).unwrap();
        let world = World::load(folder.path()).unwrap();
        assert_eq!(format!("{:?}", world.agent_types), types);
        assert!(matches!(team_doubts(&world), [only] if only.contains(doubt)), "{:?}", team_doubts(&world));
    }
}

/// The world of a domain's actions, each with its parameters rotated by `shift`.
fn with_rotated_parameters(
    head: &str,
    actions: &[(&str, &[&str], &str)],
    objects: &str,
    shift: usize,
) -> World {
    let actions = actions.iter().map(|(name, parameters, body)| {
        let mut parameters = parameters.to_vec();
        let by = shift % parameters.len();
        parameters.rotate_left(by);
        format!("(:action {name} :parameters ({}) {body})", parameters.join(" "))
    });
    let folder = tempfile::tempdir().unwrap();
    let domain = format!("(define (domain d) {head} {})", Vec::from_iter(actions).join(" "));
    let problem = format!("(define (problem p) (:domain d) (:objects {objects}) (:init))");
    std::fs::write(folder.path().join("domain.pddl"), domain).unwrap();
    std::fs::write(folder.path().join("problem.pddl"), problem).unwrap();
    World::load(folder.path()).unwrap()
}

#[test]
fn the_order_of_parameters_does_not_decide_the_team() {
    let head = "(:types crane box pile sprayer)
        (:predicates (on ?b - box ?p - pile) (holds ?c - crane ?b - box) (idle ?c - crane) (painted ?b - box) (full ?s - sprayer))";
    let handling: &[&str] = &["?c - crane", "?b - box", "?p - pile"];
    let actions = [
        (
            "take",
            handling,
            ":precondition (and (on ?b ?p) (idle ?c)) :effect (and (not (on ?b ?p)) (not (idle ?c)) (holds ?c ?b))",
        ),
        (
            "put",
            handling,
            ":precondition (holds ?c ?b) :effect (and (on ?b ?p) (idle ?c) (not (holds ?c ?b)))",
        ),
        (
            "paint",
            &["?s - sprayer", "?b - box"],
            ":precondition (full ?s) :effect (and (painted ?b) (not (full ?s)))",
        ),
    ];
    let teams = [0, 1, 2].map(|shift| {
        let world = with_rotated_parameters(head, &actions, "c - crane b - box p - pile s - sprayer", shift);
        std::collections::BTreeSet::from_iter(world.agent_types.iter().map(Name::to_string))
    });
    assert!(
        teams.iter().all(|team| *team == teams[0] && team.contains("crane") && !team.contains("box")),
        "{teams:?}"
    );
}

#[test]
fn a_team_that_only_the_order_of_parameters_decides_is_in_doubt() {
    let head = "(:types ant bee) (:predicates (met ?a - ant ?b - bee))";
    let actions: [(&str, &[&str], &str); 1] = [("meet", &["?a - ant", "?b - bee"], ":effect (met ?a ?b)")];
    for shift in [0, 1] {
        let world = with_rotated_parameters(head, &actions, "a - ant b - bee", shift);
        assert!(
            team_doubts(&world).iter().any(|doubt| doubt.contains("--agent-type")),
            "{:?}",
            team_doubts(&world)
        );
    }
}

const GRID: &str = "type octile\nheight 2\nwidth 3\nmap\n..@\n...\n";
const ROUTES: &str = r#"{"features": [
  {"properties": {"id": 1}, "geometry": {"type": "Point", "coordinates": [0, 0]}},
  {"properties": {"id": 7}, "geometry": {"type": "Point", "coordinates": [3, 4]}},
  {"properties": {"id": 9}, "geometry": {"type": "Point", "coordinates": [3, 0]}},
  {"properties": {"id": 20, "startid": 1, "endid": 7}},
  {"properties": {"id": 21, "startid": 7, "endid": 9}},
  {"properties": {"id": 22, "startid": 9, "endid": 1}}]}"#;

fn import(text: &str, disconnected: Disconnected) -> Result<World, WorldError> {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("site");
    std::fs::write(&file, text).unwrap();
    let map = parse_map(&read_map_text(&file)?, disconnected);
    let map = map.map_err(|message| WorldError::Invalid { path: file, message })?;
    Deliveries { robots: 1, jobs: 2, seed: 0 }.write(&map, folder.path())?;
    Ok(World::load(folder.path()).unwrap())
}

#[test]
fn maps_become_worlds_with_lanes_travel_times_and_positions() {
    let routes = import(ROUTES, Disconnected::Refuse).unwrap();
    let problem = &routes.sources.last().unwrap().text;
    assert!(
        problem.contains("(= (travel-time n1 n7) 5.00)") && !problem.contains("(lane n7 n1)"),
        "{problem}"
    );
    assert_eq!(positions(&routes.settings)["n7"], [3.0, 4.0]);
    let grid = import(&format!("\u{feff}{}\r\n", GRID.replace('\n', "\r\n")), Disconnected::Refuse).unwrap();
    let problem = &grid.sources.last().unwrap().text;
    assert_eq!([problem.matches("(lane ").count(), problem.matches("(free ").count()], [10, 4]);
    assert_eq!(positions(&grid.settings)["c2-1"], [2.0, 0.0]);
    let part = import(&GRID.replace("..@\n...", ".@.\n@.."), Disconnected::KeepLargestPart).unwrap();
    assert_eq!(Vec::from_iter(positions(&part.settings).keys()), ["c1-1", "c2-0", "c2-1"]);
}

#[test]
fn a_broken_map_is_refused_by_the_place_that_is_wrong() {
    let huge = format!("height 360\nwidth 360\nmap\n{}", format!("{}\n", ".".repeat(360)).repeat(360));
    for (text, expected) in [
        (GRID.replace("..@\n...", ".@.\n@.."), "to c0-0 (column 0 of row 0"),
        (GRID.replace("..@", ".x@"), "line 5, column 2"),
        (GRID.replace("..@", ".."), "line 5 has 2 cells"),
        (GRID.replace("height 2", "height 3"), "has 2 rows"),
        (huge, "the limit is 125000"),
        ("image: depot.pgm".into(), "a map must be a Nav2 route graph"),
        (ROUTES.replace("\"endid\": 9", "\"endid\": 1"), "to n9 (node 9)"),
        (ROUTES.replace("\"endid\": 1", "\"endid\": 5"), "edge 22: its `endid` is 5"),
        (ROUTES.replace("\"id\": 9", "\"id\": 7"), "duplicate node id 7"),
        (ROUTES.replace("[3, 4]", "[3]"), "node 7 needs `coordinates`"),
        (ROUTES[..100].into(), "line 3"),
    ] {
        let error = import(&text, Disconnected::Refuse).unwrap_err().to_string();
        assert!(error.contains("site") && error.contains(expected), "{expected}: {error}");
    }
}

#[test]
fn a_route_graph_that_nav2_reads_is_read() {
    let expected = import(ROUTES, Disconnected::Refuse).unwrap().sources.pop().unwrap().text;
    let with = |feature: &str| ROUTES.replace("1}}]}", &format!("1}}}}, {feature}]}}"));
    for text in [
        with(r#"{"properties": {"name": "packing"}, "geometry": {"type": "Polygon"}}"#),
        with(r#"{"properties": {"startid": 7, "endid": 1}, "geometry": {"type": "MultiPoint"}}"#),
        with(r#"{"properties": null, "geometry": null}"#),
        ROUTES.replace("id\": 7", "id\": 7.0").replace("id\": 9", "id\": \"9.0\""),
        ROUTES.replace("\"id\": 7", r#""id": 7, "frame": "/map""#),
        ROUTES.replace("}, \"geometry", ", \"frame\": \"site\"}, \"geometry"),
        ROUTES.replacen('{', r#"{"crs": {"properties": {"name": "urn:ogc:def:crs:OGC:1.3:CRS84"}}, "#, 1),
    ] {
        assert_ne!(text, ROUTES);
        assert_eq!(
            import(&text, Disconnected::Refuse).unwrap().sources.pop().unwrap().text,
            expected,
            "{text}"
        );
    }
}

#[test]
fn a_route_graph_without_true_distances_or_ways_back_is_refused_with_advice_that_works() {
    let degrees = ROUTES.replace("[0, 0]", "[11.575, 48.137]").replace("[3, 4]", "[11.5751, 48.137]");
    let one_way = ROUTES.replace("\"startid\": 9, \"endid\": 1", "\"startid\": 1, \"endid\": 9");
    for (text, expected) in [
        (degrees.replace("[3, 0]", "[11.5761, 48.137]"), "degrees"),
        (
            ROUTES.replace("\"id\": 9", r#""id": 9, "frame": "dock""#),
            "`dock` but node 1 is in the frame `map`",
        ),
        (ROUTES.replace("\"endid\": 9", "\"endid\": 9.5"), "edge 21 is a line"),
        (one_way, "missing return edges"),
    ] {
        for disconnected in [Disconnected::Refuse, Disconnected::KeepLargestPart] {
            let error = import(&text, disconnected).unwrap_err().to_string();
            assert!(error.contains(expected) && !error.contains("--largest-part"), "{expected}: {error}");
        }
    }
}

/// `LAMMA_FUZZ=100000` tries more.
#[test]
fn damaged_maps_give_a_world_or_a_message() {
    let mut random = SplitMix64::seed_from_u64(1);
    let mut below = |count: usize| random.next_u32() as usize % count;
    for _ in 0..std::env::var("LAMMA_FUZZ").map_or(300, |count| count.parse().unwrap()) {
        let mut text = [GRID, ROUTES][below(2)].to_owned();
        let at = below(text.len());
        text.replace_range(at..=at, ["", "é", "@", "7", "\n", "1e99"][below(6)]);
        match import(&text, [Disconnected::Refuse, Disconnected::KeepLargestPart][below(2)]) {
            Ok(world) => assert!(positions(&world.settings).len() >= 2),
            Err(error) => assert!(error.to_string().contains("site")),
        }
    }
}

#[test]
fn a_guessed_type_includes_the_partner_of_a_joint_action() {
    let folder = tempfile::tempdir().unwrap();
    let domain = "(define (domain d) (:types left right - arm) (:predicates (up ?a - arm))
        (:action raise :parameters (?a - arm) :effect (up ?a))
        (:action lift :parameters (?l - left ?r - right) :effect (and (up ?l) (up ?r)))
        (:action lower :parameters (?l - left ?r - right) :effect (and (not (up ?l)) (not (up ?r)))))";
    let problem = "(define (problem p) (:domain d) (:objects l - left r - right) (:init))";
    std::fs::write(folder.path().join("domain.pddl"), domain).unwrap();
    std::fs::write(folder.path().join("problem.pddl"), problem).unwrap();
    assert_eq!(format!("{:?}", World::load(folder.path()).unwrap().agent_types), "[arm]");
}

#[test]
fn hidden_jobs_and_labels_are_checked() {
    let with =
        |tables: &str| load(&[("world.toml", &format!("{SETTINGS}{tables}"))]).map_err(|it| it.to_string());
    let world =
        with("[found_by]\n'(at c1 b)' = '(loud)'\n[labels]\na = 'Ä'\nb = 'B'\nbeep = 'Piep'").unwrap();
    let pairs = Vec::from_iter(world.found_by.0.iter().map(|(job, finder)| format!("{job} {finder}")));
    assert_eq!(pairs, ["(at c1 b) (loud)"]);
    assert_eq!(world.settings.labels.of_words("beep c1 a"), "Piep c1 Ä");
    assert_eq!(Vec::from_iter(world.settings.names), [("a".to_owned(), vec!["Ä".to_owned()])]);
    for (tables, says) in [
        ("[found_by]\n'(at c1 b)' = '(loud)'\n'(loud)' = '(at c1 b)'", "forms a cycle"),
        ("[found_by]\n'(at c9 b)' = '(loud)'", "c9"),
        ("[found_by]\n'(not (loud))' = '(loud)'", "expected one fact"),
        ("[labels]\nc9 = 'Nine'", "`c9` is not a known object, type or action"),
    ] {
        assert!(with(tables).unwrap_err().contains(says), "{tables}");
    }
}
