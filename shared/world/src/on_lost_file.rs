//! Moves a generated domain's `on_lost` action into a file of its own.
//!
//! Other planners read only `domain.pddl`. They would use the action in their plans, or refuse its conditional effects.
//! The world that is loaded from the two files is the same as from one.

use std::collections::BTreeSet;
use std::path::Path;

use lamma_pddl::ast::{Domain, Signature};
use lamma_pddl::{Source, parse_timed_domain};

/// Where the action goes. The robots of every generated world have the type `robot`.
pub const ON_LOST_FILE: &str = "robots/robot.pddl";
const HEAD: &str = "\
; What happens to a lost robot. It is not in domain.pddl, so that no planner uses it in a plan.
; If you change one of these declarations in domain.pddl, change it here too.
";

/// The files for a domain in which only the `on_lost` action has conditional effects, and is the last `:action`. A folder
/// that has the whole domain already keeps it.
pub fn domain_files(folder: &Path, whole: &str) -> Vec<(&'static str, String)> {
    let is_earlier = std::fs::read(folder.join("domain.pddl")).is_ok_and(|text| text == whole.as_bytes());
    match split(whole).filter(|_| !is_earlier) {
        Some((domain, lost)) => vec![("domain.pddl", domain), (ON_LOST_FILE, lost)],
        None => vec![("domain.pddl", whole.to_owned())],
    }
}

/// The domain without the action, and the action's own file. `None` if there is no such action.
fn split(whole: &str) -> Option<(String, String)> {
    let keyword = whole.rfind("(:action ")?;
    // The blank lines around the action and its comment.
    let start = whole[..keyword].rfind("\n\n")?;
    let end = whole[keyword..].find("\n\n").map_or(whole.rfind(')')?, |length| keyword + length);
    let action = Some(whole[start..end].trim_end()).filter(|action| action.contains("(when "))?;
    // Only a last requirement can go: their order is part of the fingerprint from which experiments draw their faults.
    let rest = [&whole[..start], &whole[end..]].concat().replacen(" :conditional-effects)", ")", 1);

    let domain = parse_timed_domain(&Source::new("domain.pddl", whole)).ok()?.value.domain;
    let words = BTreeSet::from_iter(action.split(['(', ')', ' ', '\n']));
    let used = |declared: Vec<Signature>| {
        declared.into_iter().filter(|it| words.contains(it.name.as_str())).collect()
    };
    let needed = [":typing", ":fluents", ":numeric-fluents", ":conditional-effects"];
    let declarations = Domain {
        requirements: domain.requirements.into_iter().filter(|it| needed.contains(&it.as_str())).collect(),
        constants: Vec::new(),
        predicates: used(domain.predicates),
        functions: used(domain.functions),
        axioms: Vec::new(),
        actions: Vec::new(),
        ..domain
    };
    let declarations = declarations.to_string();
    Some((rest, format!("{HEAD}{}{action})\n", declarations.trim_end().strip_suffix(')')?.trim_end())))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Shipped, World};

    #[test]
    fn the_world_is_the_same_as_with_one_file_and_an_earlier_folder_is_kept() {
        for example in [Shipped::Warehouse, Shipped::Hospital] {
            let (whole, apart) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
            example.write_frozen(whole.path(), 4, 4, 0).unwrap();
            for folder in [&whole, &apart] {
                example.write(folder.path(), 4, 4, 0).unwrap();
            }
            assert!(!whole.path().join(ON_LOST_FILE).exists());
            let domain = std::fs::read_to_string(apart.path().join("domain.pddl")).unwrap();
            assert!(!domain.contains("(when ") && !domain.contains(":conditional-effects"), "{domain}");
            let [whole, apart] = [whole, apart].map(|folder| World::load(folder.path()).unwrap());
            assert_eq!((whole.task, whole.timing, whole.on_lost), (apart.task, apart.timing, apart.on_lost));
        }
    }

    #[test]
    fn without_the_setting_no_robot_may_take_itself_off_the_map() {
        let folder = tempfile::tempdir().unwrap();
        Shipped::Traffic.write(folder.path(), 2, 2, 0).unwrap();
        assert!(folder.path().join(ON_LOST_FILE).exists());
        std::fs::write(folder.path().join("world.toml"), "").unwrap();
        let agents = World::load(folder.path()).unwrap().task.agents;
        assert_eq!(Vec::from_iter(agents.iter().map(|agent| agent.actions.len())), [3, 3]);
    }
}
