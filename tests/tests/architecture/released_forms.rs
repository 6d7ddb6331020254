//! Keeps the forms in which released types carry newer data at the boundary: see ARCHITECTURE.md, "Released types".

use super::{TOP, code, sources};

/// The conversions, and the released module that defines the types.
const BOUNDARY: &[&str] = &["shared/protocol/src/compat/", "shared/protocol/src/record.rs"];

/// The files of the product whose code fits, apart from the boundary and those that `may`.
fn files_that(fits: impl Fn(&str) -> bool, may: &[&str]) -> Vec<String> {
    let mut found = Vec::new();
    for (file, text) in TOP.iter().flat_map(|top| sources(top)) {
        let is_exempt = BOUNDARY.iter().chain(may).any(|place| file.starts_with(place));
        if file.contains("/src/") && !is_exempt && fits(&code(&text)) {
            found.push(file);
        }
    }
    found
}

#[test]
fn only_compatibility_code_puts_data_where_it_has_no_field() {
    for (form, may) in [
        ("Entry::extension", &[][..]),
        ("as_extension", &["deploy/team/src/inject/story.rs"]),
        ("lamma-cut-short", &[]),
        (".in_slot(", &[]),
        ("carrier::", &["coordinator/planning/src/mission/", "coordinator/planning/src/auction/reach.rs"]),
    ] {
        let found = files_that(|code| code.contains(form), may);
        assert!(
            found.is_empty(),
            "{found:?} use `{form}`: give the internal type a field or a variant instead"
        );
    }
}

#[test]
fn state_machines_emit_no_released_entry() {
    let names_it = |code: &str| {
        code.split("record::").skip(1).any(|rest| {
            let list = rest.strip_prefix('{').and_then(|list| list.split('}').next());
            rest.starts_with("Entry")
                || list.is_some_and(|list| list.split(',').any(|it| it.trim() == "Entry"))
        })
    };
    let found = files_that(names_it, &["shared/", "deploy/"]);
    assert!(found.is_empty(), "{found:?} use the released `Entry`: import `lamma_protocol::internal::Entry`");
}
