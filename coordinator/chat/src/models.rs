//! Lists the models of a chat-completions endpoint with one short request. `lamma doctor` uses it to check
//! the endpoint before a run needs it.

use std::time::Duration;

use serde_json::Value;

use crate::{endpoint, exposure};

/// The request's timeout. An endpoint that takes longer to list its models will hardly answer a prompt in
/// time.
const PATIENCE: Duration = Duration::from_secs(3);

/// The longest list that is read, in bytes.
const LONGEST: u64 = 1024 * 1024;

/// The names of the models at the endpoint of this base URL (`https://host/v1`), with the key that a run would send.
/// With `insecure`, the key may travel to another host unencrypted. The error says what to do.
pub fn models(base_url: &str, key_variable: &str, insecure: bool) -> Result<Vec<String>, String> {
    if !base_url.starts_with("http://") && !base_url.starts_with("https://") {
        return Err("invalid URL: expected a URL such as http://127.0.0.1:8080/v1".into());
    }
    if !insecure {
        exposure::check(base_url, key_variable)?;
    }
    let config = endpoint::config(base_url);
    let agent: ureq::Agent = config.timeout_global(Some(PATIENCE)).build().into();
    let mut request = agent.get(endpoint::url(base_url, "models"));
    if let Some(key) = std::env::var(key_variable).ok().filter(|key| !key.trim().is_empty()) {
        for (name, value) in endpoint::credentials(base_url, key.trim()) {
            request = request.header(name, value);
        }
    }
    let mut response = request
        .call()
        .map_err(|error| format!("{error}: check that the server is running and the address is correct"))?;
    match response.status().as_u16() {
        200..300 => {}
        401 | 403 => return Err(format!("the server rejected the API key: set {key_variable}")),
        404 => {
            return Err("model list not found (404): check the base URL, which usually ends in /v1".into());
        }
        503 => return Err("the server is busy or still loading its model (503): try again shortly".into()),
        status => return Err(format!("the server returned status {status}: check its log")),
    }
    let text = response.body_mut().with_config().limit(LONGEST).read_to_vec();
    let list: Value = text
        .map_err(|error| error.to_string())
        .and_then(|text| serde_json::from_slice(&text).map_err(|error| error.to_string()))
        .map_err(|error| {
            format!("cannot read the model list ({error}): is this a chat-completions server?")
        })?;
    let models = list["data"].as_array().into_iter().flatten();
    Ok(models.filter_map(|model| model["id"].as_str()).map(str::to_owned).collect())
}
