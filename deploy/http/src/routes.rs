//! The table of a standing team's HTTP routes, from which the router and the OpenAPI document are built. Each route
//! stands for a request of the control socket, whose keys come from the path, the query and the body.

use axum::http::Method;
use lamma_team::standing::{Arguments, request_types};
use serde_json::Value;

/// The part of the team's answer that a route gives.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum View {
    Mission,
    Missions,
    Receipt,
    Jobs,
    Status,
    Robot,
    Rule,
    Rules,
    Events,
    Stream,
    Nothing,
    /// Nothing, and the request takes effect later.
    Accepted,
}

pub struct Route {
    /// The operation's id in the OpenAPI document.
    pub name: &'static str,
    pub method: Method,
    pub path: &'static str,
    /// The `type` of the request.
    pub request: &'static str,
    pub view: View,
    /// The key that the path gives, with its schema.
    pub in_path: Option<(&'static str, Value)>,
    /// The keys of the query of a `GET`, or else of the body.
    pub arguments: Arguments,
    pub summary: &'static str,
}

impl Route {
    pub(crate) fn only_reads(&self) -> bool {
        self.method == Method::GET
    }
}

/// Name, method, path, request, view and summary.
type Row = (&'static str, Method, &'static str, &'static str, View, &'static str);

#[rustfmt::skip]
const TABLE: [Row; 23] = [
    ("submit", Method::POST, "/v1/missions", "submit", View::Mission,
        "Submit a mission. It is stored on disk before this call returns, and resubmitting the same id and \
         text returns the same mission"),
    ("list_missions", Method::GET, "/v1/missions", "status", View::Missions,
        "List open and recently finished missions"),
    ("get_mission", Method::GET, "/v1/missions/{id}", "status", View::Mission,
        "Look up any mission by its id, including older ones"),
    ("wait", Method::GET, "/v1/missions/{id}/wait", "wait", View::Mission,
        "Wait up to two seconds for a mission's outcome, then return the mission"),
    ("cancel", Method::POST, "/v1/missions/{id}/cancel", "cancel", View::Mission,
        "Cancel a mission. This is not an emergency stop"),
    ("answer", Method::POST, "/v1/missions/{id}/answer", "answer", View::Mission,
        "Answer a question about a mission. The mission continues under the same id"),
    ("submit_jobs", Method::POST, "/v1/jobs", "submit_jobs", View::Receipt,
        "Hand in jobs and shifts as rows of the team's site file. All rows apply, or none, and sending them again \
         changes nothing"),
    ("jobs", Method::GET, "/v1/jobs", "jobs", View::Jobs,
        "List the jobs of the open and recently finished missions"),
    ("status", Method::GET, "/v1/status", "status", View::Status,
        "List missions, robots, rules and metrics"),
    ("stream_events", Method::GET, "/v1/events", "events", View::Stream,
        "Stream events as server-sent events"),
    ("list_events", Method::GET, "/v1/events/page", "events", View::Events,
        "List up to 1,000 events, oldest first"),
    ("observe", Method::POST, "/v1/observations", "observe", View::Nothing,
        "Correct the world state"),
    ("resolve", Method::POST, "/v1/attempts/{attempt}/resolve", "resolve", View::Nothing,
        "Resolve a step that is in doubt or overdue"),
    ("leave", Method::POST, "/v1/robots/{robot}/leave", "leave", View::Robot,
        "Take a robot off duty once it has finished its assigned steps"),
    ("join", Method::POST, "/v1/robots/{robot}/join", "join", View::Robot,
        "Put a robot back on duty"),
    ("add", Method::POST, "/v1/objects", "add", View::Nothing,
        "Add an object or a robot"),
    ("remove", Method::DELETE, "/v1/objects/{name}", "remove", View::Nothing,
        "Remove an object or a robot together with its facts"),
    ("add_rule", Method::POST, "/v1/rules", "add_rule", View::Rule,
        "Add a rule that applies to every mission until it is removed"),
    ("rules", Method::GET, "/v1/rules", "rules", View::Rules,
        "List the rules, oldest first"),
    ("remove_rule", Method::DELETE, "/v1/rules/{id}", "remove_rule", View::Nothing,
        "Remove a rule"),
    ("pause", Method::POST, "/v1/pause", "pause", View::Nothing,
        "Stop new steps from starting. If `now` is set, running steps are also asked to hold. This is not \
         an emergency stop"),
    ("resume", Method::POST, "/v1/resume", "resume", View::Nothing,
        "Resume a paused team, or some of its robots"),
    ("down", Method::POST, "/v1/down", "down", View::Accepted,
        "Stop the team's processes, including this server. Open missions continue when the team is resumed"),
];

pub fn routes() -> Vec<Route> {
    let types = request_types();
    let route = |(name, method, path, request, view, summary): Row| {
        let mut arguments = types.iter().find(|(kind, _)| kind == request)?.1.clone();
        let key = path.split(['{', '}']).nth(1);
        let in_path = key.and_then(|key| Some((key, arguments.remove(key)?)));
        if matches!(view, View::Status | View::Missions) {
            arguments.remove("id");
        }
        Some(Route { name, method, path, request, view, in_path, arguments, summary })
    };
    TABLE.into_iter().filter_map(route).collect()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn every_request_of_the_control_socket_has_a_route() {
        let routes = routes();
        let routed = BTreeSet::from_iter(routes.iter().map(|route| route.request.to_owned()));
        assert_eq!(routed, request_types().into_iter().map(|(kind, _)| kind).collect());
        assert_eq!(routes.len(), TABLE.len());
        assert!(routes.iter().all(|route| route.path.contains('{') == route.in_path.is_some()));
    }
}
