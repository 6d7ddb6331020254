//! TLS between the bridges of a team's hosts. The hub has the router's certificate, and another host that of any one of
//! its robots.

use std::ffi::OsString;
use std::path::{Path, PathBuf};

use lamma_bus::zenoh::keys::Keys;
use lamma_bus::zenoh::{Identity, Router, RunId};
use lamma_protocol::{AgentId, Node};
use serde_json::{Value, json};

use super::{ROUTER, exposure};
use crate::error::Failure;
use crate::run::spec::{HUB, RunSpec};

/// How a bridge is told its endpoint and its certificates.
pub fn arguments(flag: &str, endpoint: &str, identity: Option<&Path>) -> Vec<OsString> {
    let identity = identity.into_iter().flat_map(|folder| ["--identity".into(), folder.into()]);
    [flag.into(), endpoint.into()].into_iter().chain(identity).collect()
}

/// The names of the certificates with which a host is let in.
pub fn names(spec: &RunSpec, host: &str) -> Vec<String> {
    match spec.away.get(host) {
        Some(robots) => robots.iter().map(|robot| Node::Robot(AgentId(*robot)).to_string()).collect(),
        None => vec![ROUTER.into()],
    }
}

/// The identity of a host in the folder of `--identity`, which goes with a TLS endpoint and no other. An endpoint
/// that is open to the network is refused.
pub fn identity(
    spec: &RunSpec,
    host: &str,
    endpoint: &str,
    folder: Option<&Path>,
) -> Result<Option<Identity>, Failure> {
    let folder = match (endpoint.starts_with("tls/"), folder) {
        (true, Some(folder)) => folder,
        (false, None) => return exposure::check(endpoint, false).map(|()| None),
        (true, None) => {
            return Err(Failure::bad_input(format!(
                "{endpoint} needs --identity DIR: create one with `lamma new --secure DIR`"
            )));
        }
        (false, Some(_)) => {
            return Err(Failure::bad_input(format!(
                "{endpoint} is not encrypted: with --identity, write tls/HOST:PORT"
            )));
        }
    };
    exposure::check(endpoint, true)?;
    let names = names(spec, host);
    let is_there = |name: &&String| {
        ["ca.pem".into(), format!("{name}.pem"), format!("{name}-key.pem")]
            .iter()
            .all(|file| folder.join(file).is_file())
    };
    let Some(name) = names.iter().find(is_there) else {
        let name = names.first().map_or(ROUTER, String::as_str);
        return Err(Failure::bad_input(format!(
            "{host} needs ca.pem, {name}.pem and {name}-key.pem in {}: copy them from the folder that `lamma \
             new --secure` wrote, and make sure that its --agents value covers the whole team",
            folder.display()
        )));
    };
    Ok(Some(Identity { folder: folder.into(), name: name.clone() }))
}

/// The router in the hub's bridge. With TLS, each host may speak only as itself.
pub fn router(
    spec: &RunSpec,
    run_dir: &Path,
    listen: &str,
    certificates: Option<&Path>,
) -> Result<Router, Failure> {
    let identity = identity(spec, HUB, listen, certificates)?;
    let rules = identity.as_ref().map(|_| write_rules(spec, run_dir)).transpose()?;
    Router::open(&[listen.into()], &[], identity.as_ref(), rules.as_deref()).map_err(Failure::bad_input)
}

fn write_rules(spec: &RunSpec, run_dir: &Path) -> Result<PathBuf, Failure> {
    let (path, text) = (run_dir.join("bridge-rules.json5"), rules(spec).to_string());
    // A bridge has to restart on a full disk too.
    if !std::fs::read_to_string(&path).is_ok_and(|written| written == text) {
        std::fs::write(&path, text).map_err(|e| Failure::io("write", &path, &e))?;
    }
    Ok(path)
}

fn rules(spec: &RunSpec) -> Value {
    let keys = Keys::new(&RunId::lossy(&spec.id));
    let (mut rules, mut subjects, mut policies) = (Vec::new(), Vec::new(), Vec::new());
    for host in spec.away.keys() {
        let mut ids = Vec::new();
        for (message, flow, from, to) in [
            ("put", "ingress", host.as_str(), HUB),
            ("put", "egress", HUB, host),
            ("declare_subscriber", "ingress", "*", host),
            ("declare_subscriber", "egress", "*", HUB),
        ] {
            let (id, key) = (format!("{host} {message} {flow}"), keys.key(&format!("bridge/{from}/{to}")));
            rules.push(json!({
                "id": id, "permission": "allow", "messages": [message], "flows": [flow], "key_exprs": [key],
            }));
            ids.push(id);
        }
        subjects.push(json!({ "id": host, "cert_common_names": names(spec, host) }));
        policies.push(json!({ "id": host, "rules": ids, "subjects": [host] }));
    }
    json!({
        "enabled": true, "default_permission": "deny",
        "rules": rules, "subjects": subjects, "policies": policies,
    })
}
