//! The OpenAPI document of a standing team's HTTP interface, served as `/openapi.json`. It is generated from the routes
//! and from the types of the requests and answers.

use lamma_team::standing::{
    Answer, Arguments, Event, JobResult, MissionStatus, Receipt, RobotStatus, RuleStatus,
};
use schemars::generate::SchemaSettings;
use schemars::{Schema, SchemaGenerator};
use serde_json::{Map, Value, json};

use crate::input::LAST_EVENT_ID;
use crate::limits::{MAX_BODY_BYTES, MAX_CONNECTIONS, MAX_ROWS_BYTES, MAX_STREAMS, REQUESTS_PER_SECOND};
use crate::refusal::{Kind, Refusal};
use crate::routes::{Route, View};

pub fn document(routes: &[Route]) -> Value {
    let settings = SchemaSettings::draft2020_12().for_serialize();
    let mut types = settings.with(|it| it.definitions_path = "/components/schemas".into()).into_generator();
    let mut paths = json!({});
    for route in routes {
        paths[route.path][route.method.as_str().to_lowercase()] = operation(route, &mut types);
    }
    let description = format!(
        "Missions, robots, rules and events of a standing team. A request body is limited to \
         {MAX_BODY_BYTES} bytes, and to {MAX_ROWS_BYTES} for rows of jobs. Each token may send {REQUESTS_PER_SECOND} requests per second and have \
         {MAX_STREAMS} streams open. Up to {MAX_CONNECTIONS} connections are served at once. Later versions \
         may add keys, states and event types to the responses."
    );
    let bearer = "The `token` from http.json in the team's folder. The `read_token` in that file allows \
        only GET requests.";
    json!({
        "openapi": "3.1.0",
        "info": {"title": "lamma", "version": env!("CARGO_PKG_VERSION"), "description": description},
        "security": [{"token": []}],
        "paths": paths,
        "components": {
            "securitySchemes": {"token": {"type": "http", "scheme": "bearer", "description": bearer}},
            "schemas": types.take_definitions(true),
        },
    })
}

fn operation(route: &Route, types: &mut SchemaGenerator) -> Value {
    let (status, success) = success(route.view, types);
    let mut responses = Map::from_iter([(status.to_owned(), success)]);
    for (kind, description) in refusals(route) {
        responses
            .insert(kind.status().as_str().into(), response(description, types.subschema_for::<Refusal>()));
    }
    let mut operation = json!({
        "operationId": route.name, "summary": route.summary, "parameters": parameters(route), "responses": responses,
    });
    if !route.only_reads() && !route.arguments.properties.is_empty() {
        let content = json!({"application/json": {"schema": body(&route.arguments)}});
        let is_needed = !route.arguments.required.is_empty() || !route.arguments.alternatives.is_empty();
        operation["requestBody"] = json!({"required": is_needed, "content": content});
    }
    operation
}

fn parameters(route: &Route) -> Vec<Value> {
    let parameter = |name: &str, place: &str, schema: &Value| {
        let description = &schema["description"];
        json!({"name": name, "in": place, "required": place == "path", "description": description, "schema": schema})
    };
    let mut parameters = Vec::new();
    if let Some((key, schema)) = &route.in_path {
        let mut schema = schema.clone();
        schema["minLength"] = json!(1);
        parameters.push(parameter(key, "path", &schema));
    }
    if route.only_reads() {
        parameters
            .extend(route.arguments.properties.iter().map(|(key, schema)| parameter(key, "query", schema)));
    }
    if route.view == View::Stream {
        let description = "The cursor of the last event that the client received. It overrides `after`.";
        let schema = json!({"type": "string", "pattern": "^[0-9]{0,19}$", "description": description});
        parameters.push(parameter(LAST_EVENT_ID, "header", &schema));
    }
    parameters
}

/// The schema of a request's body. Optional keys may be null, which counts as missing.
fn body(arguments: &Arguments) -> Value {
    let mut schema = Value::Object(arguments.schema());
    for (key, property) in arguments.properties.iter().filter(|(key, _)| !arguments.required.contains(key)) {
        let mut kinds =
            property["type"].as_array().cloned().unwrap_or_else(|| vec![property["type"].clone()]);
        kinds.push(json!("null"));
        schema["properties"][key]["type"] = kinds.into();
    }
    if !arguments.alternatives.is_empty() {
        let given = |key: &String| {
            let kind = &arguments.properties[key]["type"];
            json!({"required": [key], "properties": {key: {"type": kind}}})
        };
        schema["oneOf"] = arguments.alternatives.iter().map(given).collect();
    }
    schema
}

fn response(description: &str, schema: Schema) -> Value {
    json!({"description": description, "content": {"application/json": {"schema": schema}}})
}

fn success(view: View, types: &mut SchemaGenerator) -> (&'static str, Value) {
    let list = |key: &str, item: Schema| {
        let properties = json!({key: {"type": "array", "items": item}});
        schemars::json_schema!({"type": "object", "properties": properties, "required": [key]})
    };
    let answer = match view {
        View::Mission => response("The mission.", types.subschema_for::<MissionStatus>()),
        View::Missions => response("The missions.", list("missions", types.subschema_for::<MissionStatus>())),
        View::Receipt => response("What has become of the rows.", types.subschema_for::<Receipt>()),
        View::Jobs => response("The jobs.", list("jobs", types.subschema_for::<JobResult>())),
        View::Status => response("The team's status.", types.subschema_for::<Answer>()),
        View::Robot => response("The robot.", types.subschema_for::<RobotStatus>()),
        View::Rule => response("The rule, as it was interpreted.", types.subschema_for::<RuleStatus>()),
        View::Rules => response("The rules.", list("rules", types.subschema_for::<RuleStatus>())),
        View::Events => response("The events.", list("events", types.subschema_for::<Event>())),
        View::Stream => json!({
            "description": "A stream that stays open until the team shuts down. Each message carries an \
                            `Event` as its data and the event's cursor as its id. A message of type \
                            `error` carries a `Refusal` and ends the stream.",
            "content": {"text/event-stream": {"schema": message(types)}},
        }),
        View::Nothing => return ("204", json!({"description": "The request was carried out."})),
        View::Accepted => {
            return (
                "202",
                json!({"description": "The request takes effect when the running steps have ended."}),
            );
        }
    };
    ("200", answer)
}

/// One message of the stream.
fn message(types: &mut SchemaGenerator) -> Value {
    let content = json!({"anyOf": [types.subschema_for::<Event>(), types.subschema_for::<Refusal>()]});
    let data = json!({"type": "string", "contentMediaType": "application/json", "contentSchema": content});
    let properties = json!({"data": data, "id": {"type": "string"}, "event": {"type": "string"}});
    json!({"type": "object", "properties": properties, "required": ["data"]})
}

fn refusals(route: &Route) -> Vec<(Kind, &'static str)> {
    let mut refusals = vec![
        (Kind::Malformed, "The request does not conform to this specification."),
        (Kind::Unauthorized, "The token is missing or invalid."),
        (Kind::NotFound, "There is no such mission, robot or rule, or the cursor is too old."),
        (
            Kind::Refused,
            "The request was rejected: it conflicts with the team's world, state or limits, its id is \
             already in use for different content, or its cursor is ahead of the latest event.",
        ),
        (Kind::Limit, "Too many requests, streams or open missions. Try again later."),
        (
            Kind::Unavailable,
            "Too many connections, or the team is not responding. Retry the request with the same id.",
        ),
        (Kind::Storage, "The team's folder cannot be used."),
    ];
    if !route.only_reads() {
        refusals.extend([
            (Kind::Forbidden, "The token is read-only."),
            (Kind::Timeout, "The body was not received in time."),
            (Kind::TooLarge, "The body is too large."),
        ]);
    }
    refusals
}
