//! For unit tests: a coordinator of two robots that sees whatever frames a test shows it, and missions for them.

use std::sync::Arc;

use lamma_machine::machine::service::{Service, ServiceView};
use lamma_machine::machine::{Coordinator, CoordinatorConfig, Options, Tidy};
use lamma_pddl::ast::TypedName;
use lamma_pddl::{Name, Source, parse_domain};
use lamma_planning::conduct::Conduct;
use lamma_planning::mission::Mission;
use lamma_planning::plan::allocation::AllocationRule;
use lamma_planning::team::{Member, Team};
use lamma_protocol::frame::write_frame;
use lamma_protocol::{AgentId, Envelope, Frame, FrameHeader, Input, Message, Status, StepIndex, Tick, Topic};

use crate::api::{Objective, Submission};
use crate::lifecycle::submission::submit;
use crate::missions::{Key, Missions};
use crate::vocabulary::Vocabulary;

pub const R1: AgentId = AgentId(0);
pub const R2: AgentId = AgentId(1);

const DOMAIN: &str = "(define (domain yard) (:requirements :typing) (:types robot place tote)
  (:predicates (at ?r - robot ?p - place) (in ?t - tote ?p - place) (carries ?r - robot ?t - tote) (swept ?p - place))
  (:action go :parameters (?r - robot ?a ?b - place) :precondition (at ?r ?a) :effect (and (not (at ?r ?a)) (at ?r ?b)))
  (:action take :parameters (?r - robot ?t - tote ?p - place) :precondition (and (at ?r ?p) (in ?t ?p))
    :effect (and (not (in ?t ?p)) (carries ?r ?t)))
  (:action put :parameters (?r - robot ?t - tote ?p - place) :precondition (and (at ?r ?p) (carries ?r ?t))
    :effect (and (not (carries ?r ?t)) (in ?t ?p)))
  (:action sweep :parameters (?r - robot ?p - place) :precondition (at ?r ?p) :effect (swept ?p)))";

/// The robots `r1` and `r2`, the places `a` and `b` and the tote `t`, of which these facts hold.
pub fn yard(facts: &[&str]) -> (Service, Vocabulary) {
    yard_with("", facts)
}

/// The same yard, where totes are put back.
pub fn tidy_yard(facts: &[&str]) -> Service {
    yard_with("restore.'(in ?t ?p)' = true", facts).0
}

fn yard_with(settings: &str, facts: &[&str]) -> (Service, Vocabulary) {
    let domain = Arc::new(parse_domain(&Source::new("yard", DOMAIN)).unwrap().value);
    let vocabulary = Vocabulary::of(&domain);
    let objects = [("r1", "robot"), ("r2", "robot"), ("a", "place"), ("b", "place"), ("t", "tote")];
    let team = Team {
        members: ["r1", "r2"].map(|name| Member { name: Name::new(name), domain: domain.clone() }).into(),
        objects: objects
            .map(|(name, kind)| TypedName {
                name: Name::new(name),
                types: vec![Name::new(kind)],
                private_to: None,
            })
            .into(),
        domain,
        ..Team::of_names([])
    };
    let conduct = Conduct::parse(settings, &team.domain, &team.objects).unwrap();
    let config = CoordinatorConfig {
        team: Arc::new(team),
        mission: Mission::Divide(None),
        score: None,
        reference: None,
        method: Default::default(),
        rule: AllocationRule::Shortest,
        solve_only: false,
        expansions: 1_000,
        makespan: Default::default(),
        time_limit_ms: 1_000,
        step_ms: 0,
        patience: Default::default(),
    };
    let options = Options { tidy: Tidy::On, ..Options::default() };
    let core = Coordinator::new(config).unwrap().with_options(options).with_conduct(conduct, false);
    let mut core = Service::new(core, Tick(0));
    observe(&mut core, facts, |_| {});
    (core, vocabulary)
}

/// Shows a frame after an observation. Exactly these facts hold, and `edit` sets what else it says.
pub fn observe(core: &mut Service, facts: &[&str], edit: impl FnOnce(&mut Status)) {
    let version = core.view().frame().map_or(1, |frame| frame.version() + 1);
    let table = facts.iter().map(ToString::to_string).collect();
    let message = Message::FactTable { facts: table, numbering: version, objects: Default::default() };
    core.input(Input::Message(Topic::Command, Envelope { revision: Default::default(), message }));
    let header = FrameHeader {
        version,
        facts: facts.len() as u32,
        progress: vec![StepIndex(0); 2],
        ..FrameHeader::default()
    };
    let mut words = write_frame(&header, &[(1 << facts.len()) - 1]);
    let mut status = Status::default();
    (status.numbering, status.disturbances) = (version, version);
    edit(&mut status);
    status.append_to(&mut words);
    core.input(Input::Frame(Frame::new(&words).unwrap()));
}

/// A mission whose id is its goal.
pub fn goal(text: &str) -> Submission {
    Submission::new(text, Objective::Goal(text.into()))
}

pub fn add(core: &ServiceView, missions: &mut Missions, submission: Submission) -> Key {
    let id = submission.id.clone();
    submit(core, &Vocabulary::of(&core.team().domain), missions, submission).unwrap();
    missions.key_of(&id).unwrap()
}
