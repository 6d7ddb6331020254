//! One type for each idea, and one behaviour for each run: only the readers of stored files know about earlier releases.

use super::{TOP, code, sources};

const MOST_HIDDEN_ITEMS: usize = 20;

/// The commits of the releases.
const COMMITS: [&str; 11] = [
    "39bb556", "849a6c6", "15a6256", "adcfa98", "e10efd25", "aeeae38f", "c88245d5", "1bc984ad", "95b9f93c",
    "798a39da", "edec5973",
];

const PHRASES: [&str; 7] = [
    "earlier release",
    "older release",
    "old release",
    "first release",
    "last release",
    "releases before",
    "releases up to",
];

/// The product's files, without its tests.
fn product() -> impl Iterator<Item = (String, String)> {
    TOP.iter().flat_map(|top| sources(top)).filter(|(file, _)| file.contains("/src/"))
}

/// The words by which a text names a release of lamma.
fn release_in(text: &str) -> Option<String> {
    let words =
        Vec::from_iter(text.split(|c: char| !c.is_alphanumeric() && c != '.').filter(|it| !it.is_empty()));
    let prose = text.replace("///", " ").replace("//!", " ").replace("//", " ").to_lowercase();
    let prose = Vec::from_iter(prose.split_whitespace()).join(" ");
    let is_version = |word: &str| {
        let word = word.trim_end_matches('.');
        let patch = word.strip_prefix("0.1.").or(word.strip_prefix("0.2."));
        patch.is_some_and(|patch| patch.parse::<u8>().is_ok())
    };
    let phrase = PHRASES.into_iter().chain(COMMITS).find(|it| prose.contains(&format!(" {it}")));
    phrase.or(words.into_iter().find(|word| is_version(word))).map(String::from)
}

#[test]
fn a_release_is_recognised_by_its_number_its_commit_or_a_phrase() {
    for text in
        ["// as in 0.1.7.", "if version == \"0.1.0\" {", "/// Since adcfa98.", "/// An earlier\n/// release"]
    {
        assert!(release_in(text).is_some(), "{text}");
    }
    assert_eq!(release_in("release(0.1); // from 127.0.1.1, a released lock"), None);
}

#[test]
fn only_stored_modules_name_a_release() {
    let mut found = Vec::new();
    for (file, text) in product() {
        let is_stored = file.ends_with("/stored.rs") || file.contains("/stored/");
        // Unit tests hold fixtures.
        let text = text.split("#[cfg(test)]\nmod tests {").next().unwrap_or_default();
        found.extend(release_in(text).filter(|_| !is_stored).map(|words| format!("{file}: {words}")));
    }
    assert!(found.is_empty(), "move these into a module named `stored`:\n{}", found.join("\n"));
}

#[test]
fn nothing_is_kept_beside_its_replacement() {
    let mut hidden = 0;
    for (file, text) in product() {
        // `is_typed` asks about a PDDL type, and is no twin.
        let code = code(&text).replace("is_typed", "");
        for mark in ["_typed(", "_typed<", "#[deprecated", "allow(deprecated", "mod internal", "mod compat"] {
            assert!(!code.contains(mark), "{file} has `{mark}`");
        }
        hidden += code.matches("doc(hidden)").count();
    }
    assert!(
        hidden <= MOST_HIDDEN_ITEMS,
        "{hidden} items are hidden from the documentation: make them private"
    );
}
