//! Keys and passwords, and the parts of a URL that hold them.

/// A parameter of a URL whose name ends so has a secret as its value.
const SECRET_NAMES: [&str; 4] = ["key", "token", "password", "secret"];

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
    let is_public = |parameter: &&str| {
        let name = parameter.split('=').next().unwrap_or_default().to_ascii_lowercase();
        !SECRET_NAMES.iter().any(|secret| name.ends_with(secret))
    };
    format!("{scheme}{address}?{}", Vec::from_iter(query.split('&').filter(is_public)).join("&"))
}

/// Whether the URL has a login or a key.
pub fn has_secret(url: &str) -> bool {
    without_secrets(url) != url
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
