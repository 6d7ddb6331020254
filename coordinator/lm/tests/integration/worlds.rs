//! Instructions in worlds other than the household, read by the grammar and by a scripted chat model.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use lamma_domains::seed::Seed;
use lamma_lm::world::{Forbidden, Interpretation, Meaning, Step, Vocabulary, WorldRequest};
use lamma_lm::{Extent, Heard, LanguageModel, Offline, Stay, Times, read, read_back};
use lamma_pddl::ast::{Condition, GroundAtom, Init, TypedName};
use lamma_pddl::{Source, parse_condition, parse_domain, parse_problem};
use lamma_tiers::{Tier, in_both_tiers};
use serde_json::{Value, json};

use crate::server::{Server, says};

pub struct World {
    vocabulary: Vocabulary,
    facts: BTreeSet<GroundAtom>,
    pub commands: String,
}

fn text(path: &str) -> String {
    std::fs::read_to_string(format!("{}/{path}", env!("CARGO_MANIFEST_DIR"))).expect(path)
}

impl World {
    pub fn load(name: &str, more: impl IntoIterator<Item = TypedName>) -> Self {
        Self::with_domain(name, &text(&format!("tests/data/worlds/{name}/domain.pddl")), more)
    }

    /// One whose domain comes with the program.
    pub fn shipped(name: &str) -> Self {
        Self::with_domain(name, &text(&format!("../../domains/{name}/domain.pddl")), [])
    }

    pub fn in_folder(folder: &str) -> Self {
        Self::of(
            folder,
            &text(&format!("{folder}/domain.pddl")),
            &text(&format!("{folder}/problem.pddl")),
            [],
        )
    }

    fn with_domain(name: &str, pddl: &str, more: impl IntoIterator<Item = TypedName>) -> Self {
        let text = |file: &str| text(&format!("tests/data/worlds/{name}/{file}"));
        Self { commands: text("commands.txt"), ..Self::of(name, pddl, &text("problem.pddl"), more) }
    }

    fn of(name: &str, pddl: &str, problem: &str, more: impl IntoIterator<Item = TypedName>) -> Self {
        let domain = parse_domain(&Source::new(name, pddl)).expect("a domain").value;
        let mut problem = parse_problem(&Source::new(name, problem)).expect("a problem").value;
        problem.objects.extend(more);
        let is_robot = |of: &TypedName| of.types.iter().any(|kind| kind == "robot");
        let acts = |o: &&TypedName| {
            is_robot(o) || domain.types.iter().any(|t| o.types.contains(&t.name) && is_robot(t))
        };
        let robots: Vec<_> = problem.objects.iter().filter(acts).map(|robot| robot.name.clone()).collect();
        let fact = |init| if let Init::Fact(fact) = init { Some(fact) } else { None };
        let value = |init: &Init| {
            if let Init::Value(term, value) = init { Some((term.clone(), value.value())) } else { None }
        };
        let vocabulary = Vocabulary::new(&domain, &problem.objects, &robots).with_comments(pddl);
        Self {
            vocabulary: vocabulary
                .with_values(problem.init.iter().filter_map(value).collect())
                .at_start(None),
            facts: problem.init.into_iter().filter_map(fact).collect(),
            commands: String::new(),
        }
    }

    pub fn ask(
        &self,
        model: &mut dyn LanguageModel,
        instruction: &str,
        assume: bool,
    ) -> Result<Meaning, String> {
        let Self { vocabulary, facts, .. } = self;
        let request =
            WorldRequest { vocabulary, facts, instruction, assume, deadline: Duration::from_secs(900) };
        match model.interpret(&request, &AtomicBool::new(false)).map_err(|error| error.to_string())? {
            Interpretation::Understood(meaning) => Ok(meaning),
            Interpretation::Clarify(asked, _) => Err(asked.question),
        }
    }

    fn read(&self, instruction: &str) -> Result<Meaning, String> {
        self.ask(&mut offline(), instruction, false)
    }

    /// How many of every `stride`-th command are right, not acted on, and silently wrong.
    fn score(&self, model: &mut dyn LanguageModel, stride: usize) -> [usize; 3] {
        let mut counts = [0; 3];
        for line in
            self.commands.lines().filter(|line| !line.is_empty() && !line.starts_with('#')).step_by(stride)
        {
            let fields: Vec<&str> = line.split(" | ").collect();
            let (verdict, got) = match self.ask(model, fields[0], false) {
                Err(question) => (usize::from(fields[1] != "?"), question),
                Ok(meaning) => {
                    let named: BTreeSet<&str> =
                        meaning.steps.iter().flat_map(|s| &s.robots).map(|r| r.as_str()).collect();
                    let right = fields[1] != "?"
                        && fields[1].split(" / ").any(|label| is_labelled(&meaning, label))
                        && fields.get(2).is_none_or(|robots| named == robots.split_whitespace().collect());
                    (if right { 0 } else { 2 }, format!("WRONG: {} by {named:?}", goals(&meaning)))
                }
            };
            counts[verdict] += 1;
            if verdict > 0 {
                println!("{line}\n    {got:.160}");
            }
        }
        counts
    }
}

fn offline() -> Offline {
    Offline::new().expect("it is built in")
}

/// Intermediate goals are marked with `~`.
fn goals(meaning: &Meaning) -> String {
    meaning
        .steps
        .iter()
        .map(|s| format!("{}{}", if s.lasting { "" } else { "~" }, s.goal))
        .collect::<Vec<_>>()
        .join(" ")
}

fn is_labelled(meaning: &Meaning, label: &str) -> bool {
    let (mut used, mut earlier) = (BTreeSet::new(), Vec::new());
    for group in label.split(" < ") {
        let Ok(Condition::And(literals)) = parse_condition(&format!("(and {group})")) else {
            panic!("{label}")
        };
        let find = |literal: &Condition| {
            let mut steps = meaning.steps.iter().enumerate();
            steps.position(|(at, s)| {
                s.goal == *literal && earlier.iter().all(|e| s.after.contains(e)) && used.insert(at)
            })
        };
        let Some(found) = literals.iter().map(find).collect() else { return false };
        earlier = found;
    }
    used.len() == meaning.steps.len()
}

#[test]
#[ignore = "long"]
fn no_development_command_is_silently_wrong() {
    let shipped = |name| World::with_domain(name, &text(&format!("../../domains/{name}/domain.pddl")), []);
    let own = ["farm", "airport", "observatory"].map(|name| World::load(name, []));
    let worlds = own.into_iter().chain(["warehouse", "hospital"].map(shipped));
    let scores: Vec<_> = worlds.map(|world| world.score(&mut offline(), 1)).collect();
    assert!(
        scores.iter().all(|[right, asked, wrong]| *right > 0 && *asked <= 1 && *wrong == 0),
        "{scores:?}"
    );
}

#[test]
#[ignore = "long"]
fn a_particle_decides_whether_a_machine_is_on() {
    let pddl = text("tests/data/worlds/observatory/domain.pddl");
    let off = [
        "X must be powered off",
        "X should be powered down",
        "I want X powered off",
        "the customer wants X powered off",
        "power off X",
        "power X off",
    ];
    let on = ["X must be powered on", "X should be powered up", "X must not be powered off", "power on X"];
    for name in ["powered", "poweredOn", "switched-on", "is_on"] {
        let world = World::with_domain("observatory", &pddl.replace("(powered ", &format!("({name} ")), []);
        let read = |sentence: &str| world.read(&sentence.replace('X', "telescope A")).map(|it| goals(&it));
        let fact = format!("({name} telescope-a)");
        for sentence in off {
            assert_eq!(read(sentence), Ok(format!("(not {fact})")), "{sentence}");
        }
        for sentence in on {
            assert_eq!(read(sentence), Ok(fact.clone()), "{sentence}");
        }
        // This one may be asked about.
        assert_ne!(read("power X down"), Ok(fact));
    }
}

#[test]
fn robots_are_kept_out_of_a_place_however_positions_are_written() {
    for (position, at) in
        [("(at ?x - thing ?p - place)", "(at X P)"), ("(has ?p - place ?x - thing)", "(has P X)")]
    {
        let at = |thing: &str, place: &str| at.replace('X', thing).replace('P', place);
        let pddl = format!(
            "(define (domain ward) (:requirements :typing) (:types robot bed - thing place)
               (:predicates {position} (made ?b - bed))
               (:action go :parameters (?r - robot ?a ?b - place) :precondition {0} :effect (and (not {0}) {1}))
               (:action make :parameters (?r - robot ?b - bed) :effect (made ?b)))",
            at("?r", "?a"),
            at("?r", "?b")
        );
        let domain = parse_domain(&Source::new("ward", pddl)).expect("a domain").value;
        let objects = [("r1", "robot"), ("bed1", "bed"), ("hall", "place"), ("store", "place")];
        let objects = objects.map(|(name, kind)| TypedName::new(name, kind));
        let vocabulary = Vocabulary::new(&domain, &objects, &["r1".into()]);
        let world = World { vocabulary, facts: BTreeSet::new(), commands: String::new() };
        let meaning = world.read("Every bed should be made, and nobody goes into the store").expect(position);
        assert_eq!(shown(&meaning), "(made bed1) !go[*,*,store]");
    }
}

fn standing_brewery() -> World {
    let brewery = World::load("brewery", []);
    World { vocabulary: brewery.vocabulary.for_standing_team(["ada".into()].into()), ..brewery }
}

impl World {
    /// The read-back of what a standing team would do, or else its question.
    fn told(&self, model: &mut dyn LanguageModel, instruction: &str) -> Result<(String, Meaning), String> {
        let Self { vocabulary, facts, .. } = self;
        let request = WorldRequest {
            vocabulary,
            facts,
            instruction,
            assume: false,
            deadline: Duration::from_secs(900),
        };
        match model
            .interpret(&request, &AtomicBool::new(false))
            .map_err(|it| it.to_string())?
            .extended(&request)
        {
            Interpretation::Understood(meaning) => Ok((read_back(&meaning, vocabulary, facts), meaning)),
            Interpretation::Clarify(asked, _) => Err(asked.question),
        }
    }
}

#[test]
fn a_standing_team_takes_robots_that_are_on_duty() {
    let two = standing_brewery().read("Send two robots to the taproom").expect("two are on duty");
    assert_eq!(goals(&two), "(at bo taproom) (at cy taproom)");
}

#[test]
#[ignore = "long"]
fn a_standing_team_repeats_and_waits_and_reads_that_back() {
    let (brewery, mut model, mut wrong) = (standing_brewery(), offline(), Vec::new());
    for line in text("tests/data/extents.txt").lines().filter(|it| !it.is_empty() && !it.starts_with('#')) {
        let (said, meant) = line.split_once(" | ").expect(line);
        match (brewery.told(&mut model, said), meant.strip_prefix("? ")) {
            (Err(question), Some(words)) if question.contains(words) => {}
            (Ok((back, meaning)), None) if back == meant => {
                let again = brewery.told(&mut model, &back).map(|(back, again)| (back, again.extent));
                if again != Ok((back, meaning.extent)) {
                    wrong.push(format!("{line}: its read-back is read as {again:?}"));
                }
            }
            (got, _) => wrong.push(format!("{line}: {:?}", got.map(|(back, _)| back))),
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
#[ignore = "long"]
fn a_chat_answer_has_the_extent_that_it_states_or_that_the_words_show() {
    let step = |text: &str, place: &str, after: &[usize]| json!({"text": text, "goal": [{"pddl": format!("(at bo {place})")}], "robots": ["bo"], "after": after});
    let trip = json!([step("a", "taproom", &[])]);
    let round = json!([step("patrol the taproom", "taproom", &[]), step("the hall", "hall", &[1])]);
    let rounds = json!([round[0], round[1], step("c", "taproom", &[2]), step("d", "hall", &[3])]);
    let stated = |text: &str, kind: &str, value: Value| json!([{"text": text, "kind": kind, "value": value}]);
    let times = |times| Ok(Extent { times, ..Extent::default() });
    let stay = |stay| Ok(Extent { stay: Some(stay), ..Extent::default() });
    let patrol = "Bo, patrol the taproom and the hall";
    for (said, steps, extent, meant) in [
        ("Bo, zoom to the taproom and wait there", &trip, json!([]), stay(Stay::Forever)),
        ("Bo, zoom to the taproom for 2 minutes", &trip, json!([]), stay(Stay::Seconds(120.0))),
        (
            "Bo zum taproom, 9 s warten",
            &trip,
            stated("9 s warten", "stay", json!(9)),
            stay(Stay::Seconds(9.0)),
        ),
        (patrol, &round, json!([]), times(Some(Times::Endless))),
        (&format!("{patrol} twice"), &round, json!([]), times(Some(Times::Count(2)))),
        (&format!("{patrol} twice"), &rounds, stated("twice", "times", json!(2)), times(None)),
        (
            &format!("{patrol} dreimal"),
            &round,
            stated("dreimal", "times", json!(3)),
            times(Some(Times::Count(3))),
        ),
        (&format!("{patrol} twice"), &round, stated("twice", "times", json!(3)), Err("\"twice\"")),
        (
            "Bo, patrol the taproom and wait there, then the hall",
            &round,
            stated("wait there", "stay", Value::Null),
            Err("drive off"),
        ),
        ("Bo, zoom to the taproom", &trip, stated("wait", "stay", Value::Null), Err("does not contain")),
    ] {
        let answer = json!({"steps": steps, "extent": extent}).to_string();
        let server = Server::start(Box::new(move |_, _| says(&answer)));
        match (standing_brewery().told(&mut server.model(0), said), meant) {
            (Ok((_, meaning)), Ok(meant)) => assert_eq!(meaning.extent, meant, "{said}"),
            (Err(question), Err(words)) => assert!(question.contains(words), "{said}: {question}"),
            (got, _) => panic!("{said}: {got:?}"),
        }
    }
}

#[test]
fn in_a_run_a_chat_answer_that_drops_a_repetition_is_only_offered() {
    let World { vocabulary, facts, .. } = &World::load("brewery", []);
    let server = Server::start(Box::new(|_, _| {
        says(r#"{"steps": [{"text": "a", "goal": [{"pddl": "(sealed keg2)"}]}]}"#)
    }));
    let instruction = "Bung keg 2 three times";
    let request =
        WorldRequest { vocabulary, facts, instruction, assume: false, deadline: Duration::from_secs(900) };
    let answer = server.model(0).interpret(&request, &AtomicBool::new(false)).expect("an answer");
    let Interpretation::Clarify(asked, offered) = answer.extended(&request) else { panic!("it is acted on") };
    assert!(asked.question.contains("\"three times\""), "{asked:?}");
    assert!(offered[0].assumptions.iter().any(|it| it.to_string().contains("only once")), "{offered:?}");
}

#[test]
fn a_singular_that_ends_in_s_means_one_object() {
    let brewery = World::load("brewery", ["atlas1", "atlas2"].map(|name| TypedName::new(name, "keg")));
    let question = brewery.read("Seal the atlas").expect_err("there are two");
    assert!(question.contains("say which of atlas1, atlas2"), "{question}");
}

/// In the notation of `brewery/commands.txt`.
fn shown(meaning: &Meaning) -> String {
    let mut before: Vec<BTreeSet<usize>> = Vec::new();
    for step in &meaning.steps {
        before.push(step.after.iter().flat_map(|at| before[*at].iter().chain([at])).copied().collect());
    }
    let step = |(step, before): (&Step, &BTreeSet<usize>)| {
        let after = if before.is_empty() { String::new() } else { format!(">{:?}", Vec::from_iter(before)) };
        let robots: String = step.robots.iter().map(|robot| format!("/{robot}")).collect();
        let deadline = step.deadline.map(|time| format!("@{time}")).unwrap_or_default();
        format!("{}{}{after}{robots}{deadline}", if step.lasting { "" } else { "~" }, step.goal)
    };
    let ban = |ban: &Forbidden| {
        let args = Vec::from_iter(ban.args.iter().map(|arg| arg.as_ref().map_or("*", |arg| arg.as_str())));
        format!("!{}[{}]", ban.action, args.join(","))
    };
    let bans = BTreeSet::from_iter(meaning.forbidden.iter().map(ban));
    let invariants = meaning.invariants.iter().map(|condition| format!("always{condition}"));
    let all = meaning.steps.iter().zip(&before).map(step).chain(bans.into_iter().take(3)).chain(invariants);
    all.collect::<Vec<_>>().join(" ")
}

#[test]
#[ignore = "long"]
fn constraints_are_read_as_they_are_meant() {
    let (brewery, mut wrong) = (World::load("brewery", []), Vec::new());
    for (said, meant) in brewery
        .commands
        .lines()
        .filter(|line| !line.starts_with('#'))
        .filter_map(|line| line.split_once(" | "))
    {
        let read = brewery.read(said).map(|meaning| shown(&meaning));
        if read.as_deref().unwrap_or("?") != meant {
            wrong.push(format!("{said} | {meant}: {read:?}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
#[ignore = "long"]
fn tempting_sentences_are_read_rightly_or_asked_about() {
    let world = |name: &str, domain: &str, problem: &str| {
        World::of(name, &text(domain), &text(&format!("tests/data/worlds/{name}/{problem}")), [])
    };
    let shipped = |name| (name, world(name, &format!("../../domains/{name}/domain.pddl"), "default.pddl"));
    let flat = ("flat", world("flat", "tests/data/worlds/flat/domain.pddl", "problem.pddl"));
    let brewery = ("brewery", World::load("brewery", []));
    let worlds = BTreeMap::from([shipped("warehouse"), shipped("hospital"), flat, brewery]);
    let mut wrong = Vec::new();
    for line in text("tests/data/misread.txt").lines().filter(|it| !it.is_empty() && !it.starts_with('#')) {
        let [name, instruction, meant] = Vec::from_iter(line.split(" | "))[..] else { panic!("{line}") };
        let World { vocabulary, facts, .. } = &worlds[name];
        let request =
            WorldRequest { vocabulary, facts, instruction, assume: false, deadline: Duration::ZERO };
        match (read(&request), meant.strip_prefix('?').map(str::trim)) {
            (Heard::Sure(meaning), _) if shown(&meaning) == meant => {}
            (Heard::Sure(meaning), _) => wrong.push(format!("{line}: {}", shown(&meaning))),
            (Heard::Unsure(question), Some(offer)) => {
                let offers = Vec::from_iter(question.readings.iter().map(shown));
                if !offer.is_empty() && !offers.iter().any(|it| it == offer) {
                    wrong.push(format!("{line}: {offers:?}"));
                }
            }
            (Heard::Unsure(question), None) => {
                wrong.push(format!("{line}: {}", question.clarification.question))
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
#[ignore = "long"]
fn the_work_of_parsing_is_limited_for_the_whole_instruction() {
    let said = format!("{}. ", "the keg in ".repeat(60)).repeat(20);
    let question = World::load("brewery", []).read(&said).expect_err("it is no command");
    assert!(question.contains("too complex"), "{question}");
}

#[test]
fn a_sentence_beyond_the_limit_is_refused_unparsed() {
    let question = World::load("brewery", []).read(&"the keg in ".repeat(1000)).expect_err("it is too long");
    assert!(question.contains("3000 words, and the limit is 1500") && question.len() < 200, "{question}");
}

#[test]
fn a_prohibition_in_a_world_without_robots_is_asked_about() {
    let problem = "(define (problem empty) (:domain warehouse) (:objects tote1 - tote bay1 bay2 - bay)
                     (:init (tote-at tote1 bay1)) (:goal (and)))";
    let world = World::of("warehouse", &text("../../domains/warehouse/domain.pddl"), problem, []);
    assert!(world.read("Do not enter bay 2").is_err());
}

#[test]
#[ignore = "long"]
fn an_unknown_addressee_a_forbidden_pair_and_a_condition_of_unclear_reach_are_asked_about() {
    let brewery = World::load("brewery", []);
    for (said, reason) in [
        ("Night watchman: seal keg 2", "\"Night watchman\""),
        ("Night watchman, seal keg 2", "\"Night watchman\""),
        ("Seal keg 2. Don't enter cellar 1 or cellar 2, but not both", "only together"),
        ("Seal keg 2. Ada and Bo must not both enter the taproom", "must not both"),
        ("Seal keg 2 and label keg 3 if keg 1 is fragile", "several ways"),
        ("Seal keg 2, not in the hall", "not in the hall"),
        ("Recharge ada but not in the yard", "not in the yard"),
        ("Seal kegs 1 and 2 if they are fragile", "apply to each"),
    ] {
        let question = brewery.read(said).expect_err(said);
        assert!(question.contains(reason), "{said}: {question}");
    }
    for (said, wanted) in [
        ("Team: seal keg 2", "(sealed keg2)"),
        ("Seal keg 2 with no delay", "(sealed keg2)"),
        ("Safety notice: seal keg 2", "(sealed keg2)"),
        ("Seal keg 2 or keg 3 but not both", "(sealed keg2)"),
        ("Seal keg 2 and label keg 3 if keg 3 is fragile", "(sealed keg2) (labelled keg3)"),
        ("Seal keg 2, and label keg 3 if keg 1 is fragile", "(sealed keg2)"),
    ] {
        assert_eq!(goals(&brewery.read(said).expect(said)), wanted, "{said}");
    }
}

#[test]
#[ignore = "long"]
fn a_chat_models_descriptions_and_conditions_are_about_the_current_state() {
    let brewery = World::load("brewery", []);
    let step = |goal: &str| format!(r#"{{"steps": [{{"text": "a", "goal": [{goal}]}}]}}"#);
    let cases = [
        (step(r#"{"pddl": "(forall (?k - keg) (imply (keg-at ?k yard) (keg-at ?k hall)))"}"#), "(keg-at keg1 hall) (keg-at keg2 hall)"),
        (step(r#"{"pddl": "(imply (< (battery ada) 50) (sealed keg2))"}"#), "(and)"),
        (step(r#"{"count": 2, "of": [{"predicate": "labelled", "args": {"1": "all keg"}}]}"#), "(labelled keg1) (labelled keg2)"),
        (
            r#"{"steps": [{"text": "a", "goal": [{"pddl": "(>= (battery bo) 100)"}]}, {"text": "b", "goal": [{"pddl": "(sealed keg2)"}], "within": 9},
                {"text": "c", "goal": [{"pddl": "(sealed keg3)"}], "after": [1], "robots": ["ada", "bo"]}],
                "never": [{"robots": ["cy"], "facts": [{"pddl": "(exists (?r - robot ?a - area) (and (at ?r ?a) (cold ?a)))"}]}],
                "always": [{"pddl": "(>= (battery ada) 20)"}]}"#.to_owned(),
            "~(>= (battery bo) 100) (sealed keg2)@9 (sealed keg3)>[0]/ada/bo !move[cy,*,cellar1] always(>= (battery ada) 20)",
        ),
        (
            r#"{"steps": [{"text": "a", "goal": [{"pddl": "(sealed keg2)"}]}], "never": [{"facts": [{"predicate": "at", "args": ["any robot", "any cellar"]}]}]}"#.to_owned(),
            "(sealed keg2) !move[*,*,cellar1] !move[*,*,cellar2]",
        ),
    ];
    for (answer, meant) in cases {
        let server = Server::start(Box::new(move |_, _| says(&answer)));
        assert_eq!(
            shown(&brewery.ask(&mut server.model(0), "the porters do it", false).expect(meant)),
            meant
        );
        let sent = server.requests()[0].1.to_string();
        for told in ["fragile: keg2", "bo = 35", "set ROBOT battery to NUMBER", "move keg1 to hall"] {
            assert!(sent.contains(told), "{told}: {sent}");
        }
    }
}

#[test]
#[ignore = "long"]
fn a_chat_answer_need_not_use_a_name_that_only_describes() {
    let brewery = World::load("brewery", []);
    let ask = |said: &str| {
        let answer = r#"{"steps": [{"text": "a", "goal": [{"pddl": "(sealed keg2)"}]}]}"#;
        let server = Server::start(Box::new(move |_, _| says(answer)));
        brewery.ask(&mut server.model(0), said, false)
    };
    assert!(ask("Seal keg 2 if bo's battery is below 50").is_ok());
    let question = ask("Seal keg 2 and keg 3").expect_err("a keg is missing");
    assert!(question.contains("names keg3"), "{question}");
    let question = ask("Seal keg 2 and don't enter the hall").expect_err("the prohibition is missing");
    assert!(question.contains("\"don't enter the hall\""), "{question}");
}

#[test]
#[ignore = "long"]
fn a_chat_answer_lists_what_it_leaves_out_and_repeating_it_does_not_help() {
    let domain = "(define (domain paint) (:types robot crate colour)
        (:predicates (painted ?c - crate ?k - colour) (shipped ?c - crate) (opened ?c - crate))
        (:action ship :parameters (?r - robot ?c - crate) :effect (shipped ?c))
        (:action open :parameters (?r - robot ?c - crate) :effect (opened ?c)))";
    let problem =
        "(define (problem day) (:domain paint) (:objects r1 r2 r3 - robot c1 c2 - crate red blue - colour)
        (:init (painted c1 red) (painted c2 blue)) (:goal (and)))";
    let world = World::of("paint", domain, problem, []);
    let ask = |said: &str, shipped: &str, unused: &[&str]| {
        let steps = [serde_json::json!({"text": "a", "goal": [{"pddl": format!("(shipped {shipped})")}]})];
        let answer = serde_json::json!({"steps": steps, "unused": unused}).to_string();
        let server = Server::start(Box::new(move |_, _| says(&answer)));
        (world.ask(&mut server.model(0), said, false), server.requests().len())
    };
    for (said, unused, missing) in [
        ("Get c2 on its way, sorry, the other doggone crate", &["C2"][..], "names c2"),
        ("Hustle a crate on its way, though never a blue one", &["blue"], "never a blue one"),
        ("Don't dawdle, get the thingamajig c1 going", &["don't dawdle"], "Don't dawdle"),
    ] {
        let (question, requests) = ask(said, "c1", &[]);
        assert!(question.expect_err(said).contains(missing) && requests == 3, "{said}");
        let (meaning, requests) = ask(said, "c1", unused);
        assert_eq!((meaning.expect(said).unused.len(), requests), (1, 1), "{said}");
    }
    let described = "Get that red thingamajig on its way";
    assert!(ask(described, "c1", &[]).0.is_ok(), "a name that selects the object is used");
    assert!(ask(described, "c2", &[]).0.expect_err("c2 is blue").contains("names red"));
    let (question, _) = ask("Don't get the thingamajig c1 going", "c1", &["c1"]);
    assert!(question.is_err(), "what has a goal is not unused");
}

#[test]
#[ignore = "long"]
fn a_chat_answer_keeps_or_lists_each_deadline() {
    let mut farm = World::load("farm", []);
    let ask = |world: &World, said: &str, within: &[Option<u32>], unused: &[&str]| {
        let step = |(number, time): (u32, &Option<u32>)| serde_json::json!({"text": "z", "goal": [{"pddl": format!("(tote-at t{number} bay7)")}], "within": time});
        let steps = Vec::from_iter((1..).zip(within).map(step));
        let answer = serde_json::json!({"steps": steps, "unused": unused}).to_string();
        let server = Server::start(Box::new(move |_, _| says(&answer)));
        world.ask(&mut server.model(0), said, false).map(drop)
    };
    let twice = "T1 to bay 7 in no more than 90 steps and t2 to bay 7 in no more than 90 steps";
    for (said, whole, wrong) in [
        ("Bring t1 to bay 7 within 90 steps", &[Some(90)][..], &[None][..]),
        ("Bring t1 to bay 7 by step 90. Mind the thingamajig", &[Some(90)], &[Some(900)]),
        ("Bring t1 to bay 7 in no more than 7 steps", &[Some(7)], &[None]),
        (twice, &[Some(90), Some(90)], &[Some(90), None]),
    ] {
        assert_eq!(ask(&farm, said, whole, &[]), Ok(()), "{said}");
        assert!(ask(&farm, said, wrong, &[]).expect_err(said).contains("corresponds to"), "{said}");
    }
    assert_eq!(
        ask(&farm, "Bring t1 to bay 7 within 9 steps. Or take your time", &[None], &["9 steps"]),
        Ok(())
    );
    farm.vocabulary = farm.vocabulary.at_start(Some(Duration::from_secs(1)));
    assert_eq!(ask(&farm, "Bring t1 to bay 7 in no more than 2 minutes", &[Some(120)], &[]), Ok(()));
}

#[test]
#[ignore = "long"]
fn a_negated_condition_need_not_be_quoted_and_stands_for_no_prohibition() {
    let farm = World::load("farm", []);
    let ask = |said: &str| {
        let answer = r#"{"steps": [{"text": "open it", "goal": [{"pddl": "(imply (not (gate-open gate-a)) (gate-open gate-a))"}]}]}"#;
        let server = Server::start(Box::new(move |_, _| says(answer)));
        farm.ask(&mut server.model(0), said, false).map(drop)
    };
    assert_eq!(ask("If gate A is not open, open it"), Ok(()));
    for further in ["Don't drop anything", "Never close gate A"] {
        let question = ask(&format!("If gate A is closed, open it. {further}")).expect_err(further);
        assert!(question.contains(further), "{question}");
    }
}

#[test]
fn a_goal_that_a_later_one_undoes_is_intermediate() {
    let farm = World::load("farm", []);
    for (said, wanted) in [
        (
            "open gate a, then weigh t1, then close gate a",
            "~(gate-open gate-a) (weighed t1) (not (gate-open gate-a))",
        ),
        ("t1 to bay 2, then load it on the truck", "~(tote-at t1 bay2) (loaded t1 truck1)"),
        ("t1 to bay 2, then t2 to bay 2, then weigh t1", "(tote-at t1 bay2) (tote-at t2 bay2) (weighed t1)"),
        ("r1, pick up t1 and take it to bay 7", "~(carries r1 t1) (tote-at t1 bay7)"),
        ("r1, go to bay 2 and take t3 to bay 7", "~(robot-at r1 bay2) (tote-at t3 bay7)"),
    ] {
        assert_eq!(goals(&farm.read(said).expect(said)), wanted);
    }
}

#[test]
fn prohibitions_become_action_patterns() {
    let farm = World::load("farm", []);
    for said in
        ["weigh t1 without entering bay 2", "Weigh t1. Don't go to bay 2!", "weigh t1 and avoid bay 2"]
    {
        let meaning = farm.read(said).expect(said);
        let bans: Vec<_> =
            meaning.forbidden.iter().map(|ban| format!("{} {:?}", ban.action, ban.args)).collect();
        assert_eq!(
            (goals(&meaning).as_str(), bans.concat().as_str()),
            ("(weighed t1)", "drive [None, None, Some(bay2)]")
        );
    }
}

#[test]
#[ignore = "long"]
fn a_question_quotes_the_clause_and_shows_sentences_that_work() {
    let (farm, said) = (World::load("farm", []), "weigh tote 1 and mop the floor");
    let (question, examples) = (farm.read(said).expect_err(said), farm.vocabulary.examples(&farm.facts));
    assert!(question.contains("\"mop the floor\"") && examples.len() > 2, "{question}");
    assert!(examples.iter().all(|example| question.contains(example) && farm.read(example).is_ok()));
    let assumed = farm.ask(&mut offline(), said, true).expect(said);
    assert!(
        goals(&assumed) == "(weighed t1)"
            && assumed.assumptions[0].to_string().contains("left out: \"mop the floor\"")
    );
}

#[test]
fn phrases_and_names_extend_the_vocabulary() {
    let mut farm = World::load("farm", []);
    let table = |key: &str, value: &str| BTreeMap::from([(key.to_owned(), vec![value.to_owned()])]);
    for (key, phrase, message) in
        [("tote-ta", "x", "did you mean `tote-at`"), ("tote-at", "{2}", "has 2 arguments")]
    {
        assert!(
            farm.vocabulary
                .clone()
                .with_phrases(&table(key, phrase))
                .expect_err(key)
                .to_string()
                .contains(message)
        );
    }
    let named = farm.vocabulary.with_names(&table("bay7", "packing area")).expect("an object");
    farm.vocabulary = named.with_phrases(&table("tote-at", "supply {1} with {0}")).expect("a predicate");
    assert_eq!(
        goals(&farm.read("Supply the packing area with tote 2").expect("a phrase")),
        "(tote-at t2 bay7)"
    );
}

in_both_tiers!(shuffled_words_give_an_ordered_meaning_or_a_question);
fn shuffled_words_give_an_ordered_meaning_or_a_question(tier: Tier) {
    let (world, mut random) = (World::load("brewery", []), Seed::from(1));
    let words: Vec<&str> = world
        .commands
        .lines()
        .filter_map(|l| l.split('|').next())
        .flat_map(|l| l.split(' '))
        .chain(["é", "٣", "\n"])
        .collect();
    for _ in 0..tier.pick(3, 100) {
        let said: Vec<&str> = (0..random.below(14)).map(|_| words[random.below(words.len())]).collect();
        match world.ask(&mut offline(), &said.join(" "), true) {
            Ok(meaning) => {
                assert!(meaning.steps.iter().enumerate().all(|(at, s)| s.after.iter().all(|e| *e < at)))
            }
            Err(question) => assert!(question.contains('?')),
        }
    }
}

#[test]
#[ignore = "long"]
fn a_chat_model_gets_a_short_prompt_for_a_large_world_and_diagnostics_for_repair() {
    let farm = World::load("farm", (4..=1000).map(|n| TypedName::new(format!("t{n}"), "tote")));
    let answer = r#"{"steps": [{"text": "a", "goal": [{"predicate": "tote-at", "args": ["t777", "bay7"]}], "robots": ["r2", "r1"]},
        {"text": "b", "then": true, "goal": [{"predicate": "weighed", "args": ["all tote"]}]}]}"#;
    let server = Server::start(Box::new(move |n, _| {
        says(&answer.replace("tote-at", if n == 1 { "tote-ta" } else { "tote-at" }))
    }));
    let said = "r2, take tote 777 to bay 7. Then weigh all totes";
    let meaning = farm.ask(&mut server.model(0), said, false).expect("the second answer is right");
    assert_eq!((meaning.steps.len(), &meaning.steps[0].robots[..]), (1001, &["r2".into()][..]));
    assert_eq!(goals(&meaning), goals(&farm.read(said).expect(said)));
    let sent = server.requests()[1].1.to_string();
    assert!(sent.len() < 30_000, "{}", sent.len());
    for wanted in ["Named: t777", "stands on the ground", "did you mean `tote-at`"] {
        assert!(sent.contains(wanted), "{wanted}: {sent}");
    }
}

/// Model-written and model-labelled without knowledge of the reader. They have since served as a regression set.
const HELD_OUT: [&str; 2] = ["mine", "theatre"];

fn held_out(model: &mut dyn LanguageModel, stride: usize) -> [usize; 3] {
    let scores = HELD_OUT.map(|name| World::load(name, []).score(model, stride));
    println!("right, not acted on, silently wrong in {HELD_OUT:?}: {scores:?}");
    [0, 1, 2].map(|at| scores.iter().map(|score| score[at]).sum())
}

#[test]
#[ignore = "long"]
fn plain_commands_in_a_mine_and_a_theatre_are_read() {
    let [right, _, wrong] = held_out(&mut offline(), 1);
    assert!(right >= 91 && wrong == 0);
}

#[test]
#[ignore = "on demand: needs the server of tests/chat/server.py"]
fn a_local_chat_model_reads_every_fifth_command() {
    let options = lamma_lm::Options {
        base_url: Some("http://127.0.0.1:18080/v1".into()),
        model: Some("local".into()),
        fallback: false,
        longest: 300,
        ..Default::default()
    };
    let mut model = lamma_lm::from_spec("openai", &options).expect("valid options");
    assert!(held_out(model.as_mut(), 5)[1] < 20, "the model has answered nothing");
}

#[test]
#[ignore = "on demand: a benchmark"]
fn reading_time_with_a_thousand_objects() {
    let kegs = 100..1100;
    let mut world = World::load("brewery", kegs.clone().map(|n| TypedName::new(format!("keg{n}"), "keg")));
    world.facts.extend(kegs.map(|n| GroundAtom::new("keg-at", [format!("keg{n}"), "yard".to_owned()])));
    let mut model = offline();
    let mut times = Vec::new();
    for line in world.commands.lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
        let start = std::time::Instant::now();
        let is_read = world.ask(&mut model, line.split(" | ").next().unwrap(), false).is_ok();
        times.push((is_read, start.elapsed()));
    }
    times.sort();
    for same in times.chunk_by(|one, other| one.0 == other.0) {
        let [median, high, most] = [50, 95, 100].map(|percent| same[(same.len() - 1) * percent / 100].1);
        let what = if same[0].0 { "read" } else { "asked about" };
        println!("{} {what}: median {median:.1?}, 95 % {high:.1?}, most {most:.1?}", same.len());
    }
    assert!(times.last().is_some_and(|(is_read, _)| *is_read));
}
