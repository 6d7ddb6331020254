//! The tools of `lamma mcp`, with the descriptions and argument schemas that a language model sees. The server's
//! `Subject` is a world, which gets only the tools that inspect and plan, or a standing team, which also gets those
//! that act.

use lamma_team::standing::{Arguments, request_types};
use rmcp::model::ToolAnnotations;
use serde_json::Value;

use crate::call::{Call, Refusal};
use crate::subject::Subject;
use crate::{missions, plan, world};

const DESCRIBE_WORLD: &str = "Describe the robots' world: the robots with their actions, the objects by \
    type, the predicates that can be used in goals, and example instructions. Call this first.";
const SEARCH_WORLD: &str = "List the objects and facts that mention the given names, for example to find \
    where an object is, or all objects of a type. A fact that is not listed does not hold.";
const PLAN: &str = "Plan a PDDL goal or an English instruction without executing it. The outcome is \
    `success` with validated steps (`START: ROBOT ACTION ARGUMENTS`), `infeasible` with the reason, \
    `needs_clarification` with a question, \
    `breaks_rule`, or `gave_up`.";
const STATUS: &str = "With an `id`, return that mission (set `wait_ms` to wait for its outcome). Without \
    an `id`, return an overview of the team's missions, robots and rules.";
const SUBMIT: &str = "Give the team a mission: either a PDDL `goal` or an English `instruction`. THE ROBOTS \
    WILL ACT. The team makes its own plan. Choose an `id`, so that a repeated call does not start the \
    mission twice. The call waits up to `wait_ms` (default 2000). Check `read_back` to see how an \
    instruction was interpreted. With `confirm: true`, the mission starts only after you accept that \
    reading with `answer`. Real robots ask for this by default, unless the grammar has read every word and \
    assumed nothing; `confirm: false` waives it.";
const SUBMIT_JOBS: &str = "On a site, hand in `jobs` as rows of the site file, such as {\"wash panel9\": \
    {\"at\": \"row2\", \"due\": \"20 min\"}}, or the next shifts of `robots`. THE ROBOTS WILL ACT. A row adds a job or \
    changes an open one. All rows apply, or none. Sending them again changes nothing, unless `again` is set.";
const JOBS: &str = "List the team's jobs with their times, and the reason for each that is late or blocked. \
    Those come first.";
const ANSWER: &str = "Answer the question about a mission in the `needs_clarification` state. THE ROBOTS WILL ACT \
     on the answer.";
const CANCEL: &str = "Cancel a mission. This is not an emergency stop: running steps may continue, a load \
    that is being carried is taken back, and nothing else is undone.";

const PAUSE: &str = "Stop new steps from starting, for the whole team or for some `robots`. With `now`, \
    running steps are also asked to hold where they are; each robot's `hold` field shows whether it has \
    confirmed the request. This is not an emergency stop.";
const RESUME: &str = "Resume all robots, or only the given `robots`. THE ROBOTS WILL ACT.";

/// What a tool does to the team.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Effect {
    None,
    /// A second call with the same arguments does no more.
    Once,
    EachTime,
}

#[derive(Clone, Copy)]
enum Work {
    Own(fn(&Subject, &Call<'_>) -> Result<Value, Refusal>),
    /// The control socket's request of the same name.
    Request,
}

pub struct Tool {
    pub name: &'static str,
    description: &'static str,
    arguments: Arguments,
    pub effect: Effect,
    work: Work,
}

impl Tool {
    pub fn run(&self, subject: &Subject, mut call: Call<'_>) -> Result<Value, Refusal> {
        self.arguments.check(&mut call.arguments)?;
        match self.work {
            Work::Own(work) => work(subject, &call),
            Work::Request => missions::request(self.name, subject, &call),
        }
    }

    pub fn listed(&self) -> rmcp::model::Tool {
        let acts = self.effect != Effect::None;
        let annotations = ToolAnnotations::new().read_only(!acts).destructive(acts).open_world(acts);
        rmcp::model::Tool::new(self.name, self.description, self.arguments.schema())
            .with_annotations(annotations.idempotent(self.effect != Effect::EachTime))
    }
}

pub fn tools(subject: &Subject) -> Vec<Tool> {
    let own = |name, description, arguments, work| Tool {
        name,
        description,
        arguments,
        effect: Effect::None,
        work,
    };
    let mut tools = vec![
        own("describe_world", DESCRIBE_WORLD, Arguments::default(), Work::Own(world::describe)),
        own("search_world", SEARCH_WORLD, Arguments::of::<world::Search>(), Work::Own(world::search)),
        own("plan", PLAN, Arguments::of::<plan::Wanted>(), Work::Own(plan::plan)),
    ];
    if matches!(subject, Subject::World(_)) {
        return tools;
    }
    let types = request_types();
    let request = |(name, description, effect)| {
        let mut arguments = types.iter().find(|(kind, _)| kind == name)?.1.clone();
        if matches!(name, "status" | "submit" | "answer" | "cancel") {
            arguments.properties.extend(Arguments::of::<missions::Waiting>().properties);
        }
        Some(Tool { name, description, arguments, effect, work: Work::Request })
    };
    let requests = [
        ("status", STATUS, Effect::None),
        ("submit", SUBMIT, Effect::EachTime),
        ("submit_jobs", SUBMIT_JOBS, Effect::EachTime),
        ("jobs", JOBS, Effect::None),
        ("answer", ANSWER, Effect::EachTime),
        ("cancel", CANCEL, Effect::Once),
        ("pause", PAUSE, Effect::Once),
        ("resume", RESUME, Effect::Once),
    ];
    tools.extend(requests.into_iter().filter_map(request));
    tools
}
