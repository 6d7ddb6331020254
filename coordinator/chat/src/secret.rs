//! Keys and passwords, and the parts of a URL that hold them.

use serde_json::Value;

/// A parameter of a URL or a field of a request whose name ends so has a secret as its value.
const SECRET_NAMES: [&str; 6] = ["key", "token", "password", "secret", "authorization", "credentials"];
/// The endings of those fields that only look like it.
const PUBLIC_FIELDS: [&str; 5] = ["cache_key", "bos_token", "eos_token", "pad_token", "stop_token"];

/// Text that must reach no message and no file. It has neither `Display`, `Debug` nor `Serialize`.
#[derive(Clone)]
pub(crate) struct Secret(String);

impl Secret {
    pub fn new(text: impl Into<String>) -> Self {
        Secret(text.into())
    }

    /// Only for the request that carries it.
    pub(crate) fn expose(&self) -> &str {
        &self.0
    }
}

/// The URL without its login, and without the parameters that hold a key.
pub fn without_secrets(url: &str) -> String {
    let (scheme, rest) = url.split_at(url.find("://").map_or(0, |at| at + "://".len()));
    let authority = rest.split('/').next().unwrap_or_default();
    let rest = &rest[authority.rfind('@').map_or(0, |at| at + 1)..];
    let Some((address, query)) = rest.split_once('?') else { return format!("{scheme}{rest}") };
    let is_public = |parameter: &&str| !names_secret(parameter.split('=').next().unwrap_or_default());
    format!("{scheme}{address}?{}", Vec::from_iter(query.split('&').filter(is_public)).join("&"))
}

/// Whether the URL has a login or a key.
pub fn has_secret(url: &str) -> bool {
    without_secrets(url) != url
}

fn names_secret(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    SECRET_NAMES.iter().any(|secret| name.ends_with(secret))
}

/// The name of the first field with a key or a password, in this one or below it.
pub(crate) fn secret_field<'a>(name: &'a str, value: &'a Value) -> Option<&'a str> {
    match value {
        Value::String(text) => {
            let is_named = names_secret(name) && !PUBLIC_FIELDS.iter().any(|public| name.ends_with(public));
            (is_named || text.starts_with("http") && has_secret(text)).then_some(name)
        }
        Value::Array(items) => items.iter().find_map(|item| secret_field(name, item)),
        Value::Object(fields) => fields.iter().find_map(|(name, value)| secret_field(name, value)),
        Value::Null | Value::Bool(_) | Value::Number(_) => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn logins_and_keys_are_removed_and_nothing_else() {
        assert_eq!(without_secrets("http://me:p@ss@localhost/v1?API_KEY=k&v=1"), "http://localhost/v1?v=1");
        assert!(has_secret("me:word@localhost"));
        assert!(!has_secret("http://localhost/@lab/v1?api-version=1"));
    }
}
