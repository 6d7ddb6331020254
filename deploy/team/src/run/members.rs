//! From what a person says of a team to its robots.

use std::path::Path;

use lamma_domains::recruit::{TeamFile, described, members, so_many, who};
use lamma_domains::robots::{Member, Robot, find, team};
use lamma_pddl::decode;

use crate::error::Failure;

/// The robots of `--team` and `--robot`.
pub fn robots(names: &[String], descriptions: &[String]) -> Result<Vec<Robot>, Failure> {
    let mut listed = Vec::new();
    for given in names {
        // A path may have commas of its own.
        let words =
            if Path::new(given).is_file() { vec![given.as_str()] } else { given.split(',').collect() };
        listed.extend(words.into_iter().map(str::trim).filter(|word| !word.is_empty()));
    }
    let numbers = Vec::from_iter(listed.iter().copied().filter(|word| word.parse::<usize>().is_ok()));
    if numbers.len() > 1 {
        return Err(Failure::bad_input(format!(
            "--team {}: only one number is allowed, because it sets the team \
             size. To select robots from the catalogue, \
             write --team robot{}. To compare team sizes, use `lamma scale` or `lamma study`",
            listed.join(","),
            numbers.join(",robot")
        )));
    }
    let mut found = Vec::new();
    for word in listed {
        found.extend(meant(word)?);
    }
    for text in descriptions {
        found.push(Member::Described(described(text).map_err(Failure::bad_input)?));
    }
    team(&found).map_err(Failure::bad_input)
}

/// What a word of `--team` stands for.
fn meant(word: &str) -> Result<Vec<Member>, Failure> {
    if let Ok(count) = word.parse() {
        let robots = so_many(count).map_err(Failure::bad_input)?;
        eprintln!("team: {}", who(count));
        return Ok(robots.into_iter().map(Member::Described).collect());
    }
    let path = Path::new(word);
    if word.contains(['.', '/', '\\']) || find(word).is_err() && path.is_file() {
        return read(path);
    }
    Ok(vec![Member::Named(word.to_string())])
}

/// The team that a file describes.
fn read(path: &Path) -> Result<Vec<Member>, Failure> {
    let wrong = |what: String| Failure::bad_input(format!("{}: {what}", path.display()));
    let bytes = std::fs::read(path).map_err(|e| Failure::unreadable(path, &e))?;
    let text = decode(&bytes).map_err(wrong)?;
    if path.extension().is_some_and(|ending| ending.eq_ignore_ascii_case("toml")) {
        let file: TeamFile = toml::from_str(&text).map_err(|e| wrong(e.to_string()))?;
        return file.members().map_err(|e| wrong(e.to_string()));
    }
    members(&text).map_err(wrong)
}
