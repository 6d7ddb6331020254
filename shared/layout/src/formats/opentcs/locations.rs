//! What can be done at a location. Operations have free names, so their words say what they are.

use std::collections::BTreeMap;

use serde_json::Value;

use super::properties::{properties, property};
use crate::error::Result;
use crate::formats::xml::Element;
use crate::site::{Parameters, Service};

/// The properties in which a vehicle names its operations.
const DECLARED: [(&str, Service); 3] = [
    ("loopback:loadOperation", Service::Pick),
    ("loopback:unloadOperation", Service::Drop),
    ("vda5050:rechargeOperation", Service::Charge),
];

/// Tells an operation's service.
pub(super) struct Operations<'a> {
    declared: BTreeMap<&'a str, Service>,
}

impl<'a> Operations<'a> {
    pub fn of(model: Element<'a>) -> Operations<'a> {
        let mut declared = BTreeMap::new();
        for vehicle in model.children("vehicle") {
            declared.extend(
                DECLARED.iter().filter_map(|&(name, service)| Some((property(vehicle, name)?, service))),
            );
        }
        Operations { declared }
    }

    pub(crate) fn service(&self, operation: &str) -> Option<Service> {
        let lower = operation.to_lowercase();
        let begins = |stems: &[&str]| {
            let mut words = lower.split(|c: char| !c.is_alphabetic());
            words.any(|word| stems.iter().any(|stem| word.starts_with(stem)))
        };
        let by_words = if begins(&["unload", "drop"]) {
            Some(Service::Drop)
        } else if begins(&["load", "pick"]) {
            Some(Service::Pick)
        } else {
            (begins(&["charg", "recharg", "startcharg"]) && !begins(&["stop"])).then_some(Service::Charge)
        };
        self.declared.get(operation).copied().or(by_words)
    }
}

/// The operations that a link or a type of location allows, without the one that does nothing.
pub(super) fn allowed_operations(element: Element<'_>) -> Result<Option<Vec<String>>> {
    let names = element.children("allowedOperation").map(|operation| operation.id("name"));
    let mut names = names.collect::<Result<Vec<String>>>()?;
    let has_any = !names.is_empty();
    names.retain(|name| !name.eq_ignore_ascii_case("NOP"));
    Ok(has_any.then_some(names))
}

/// What openTCS's VDA 5050 driver would send with an operation. A later element overrides an earlier one.
pub(super) fn parameters(operation: &str, elements: [Element<'_>; 2]) -> Parameters {
    let prefix = format!("vda5050:destinationAction.{operation}.parameter.");
    let all = elements.into_iter().flat_map(properties);
    all.filter_map(|(name, value)| Some((name.strip_prefix(&prefix)?.to_owned(), typed(value)))).collect()
}

/// A value is text unless it begins with its type, as in `float:3.14`.
fn typed(value: &str) -> Value {
    let parsed = match value.split_once(':') {
        Some(("string", text)) => Some(Value::from(text)),
        Some(("float", text)) => {
            text.parse::<f64>().ok().filter(|number| number.is_finite()).map(Value::from)
        }
        Some(("integer", text)) => text.parse::<i64>().ok().map(Value::from),
        Some(("boolean", text)) => text.parse::<bool>().ok().map(Value::from),
        _ => None,
    };
    parsed.unwrap_or_else(|| Value::from(value))
}
