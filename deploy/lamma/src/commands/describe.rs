//! `lamma new --describe`: a chat model drafts a site file.

use std::cell::RefCell;
use std::path::Path;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use lamma_lm::{DraftNumber, INVENTED, LmError, SiteDraft, SiteRequest};
use lamma_protocol::{counted, shell_word};
use lamma_site::{Generated, SiteNumber};
use lamma_team::error::Failure;
use lamma_team::exit;
use lamma_team::team::reader::language_model;
use lamma_team::text::plain;

use super::phrases::model_of;
use crate::cli::NewArgs;
use crate::out::say;

/// A model on a CPU needs minutes for each of its three tries.
const TIME: Duration = Duration::from_mins(30);
/// The longest description, in bytes.
const LONGEST: usize = 64 * 1024;

const MANUAL: &str = include_str!("../../data/sites-manual.txt");
/// The beginnings of the manual's headings that say nothing about what to write into one TOML file.
const UNNEEDED: [&str; 5] = ["JSON", "What is refused", "The generated world", "The plan", "Limits"];

/// The manual of site files, as far as the model needs it.
fn format() -> String {
    let sections = MANUAL.split("\n## ").filter(|it| !UNNEEDED.iter().any(|heading| it.starts_with(heading)));
    Vec::from_iter(sections).join("\n## ")
}

/// Writes `site.toml` and its world. It runs nothing, because only the user can tell whether the site is right.
pub fn draft(args: &NewArgs, file: &Path, folder: &Path) -> Result<u8, Failure> {
    let description = lamma_pddl::read_text(file).map_err(|error| Failure::unreadable(file, &error))?;
    if description.trim().is_empty() || description.len() > LONGEST {
        let file = file.display();
        return Err(Failure::bad_input(format!("{file}: describe the site in 1 to {LONGEST} bytes of text")));
    }
    let own = ["site.toml", "domain.pddl", "problem.pddl", "world.toml"].map(|name| folder.join(name));
    if let Some(path) = own.iter().find(|path| path.symlink_metadata().is_ok()) {
        return Err(Failure::bad_input(format!("{} already exists: specify a new folder", path.display())));
    }
    let needs_model = |why: &dyn std::fmt::Display| {
        Failure::bad_input(format!(
            "--describe needs a chat model: {why}. Pass --lm-url URL for a chat-completions server, or write the site \
             file yourself and use --site"
        ))
    };
    let mut model = language_model(&model_of(args), args.seed).map_err(|why| needs_model(&why))?;
    let (site, unwritten) = (&own[0], RefCell::new(None));
    let write = |draft: &SiteDraft| {
        let text = lamma_site::with_left_out(&draft.text, &draft.left_out);
        let written = std::fs::create_dir_all(folder).and_then(|()| std::fs::write(site, text));
        written.map_err(|error| Failure::io("write", site, &error))
    };
    let check = |draft: &SiteDraft| {
        if let Err(failure) = write(draft) {
            // No other answer would help.
            unwritten.replace(Some(failure));
            return Ok(Vec::new());
        }
        let numbers = lamma_site::generate(site, folder).and_then(|_| lamma_site::numbers(site));
        let numbers =
            numbers.map_err(|error| error.to_string().replace(&site.display().to_string(), "site"))?;
        Ok(numbers
            .into_iter()
            .map(|SiteNumber { line, value, unit }| DraftNumber { line, value, unit })
            .collect())
    };
    let request = SiteRequest { format: &format(), description: &description, check: &check };
    let drafted = model.site(&request, TIME, &AtomicBool::new(false));
    if let Some(failure) = unwritten.take() {
        return Err(failure);
    }
    let (at, site_at) = (shell_word(folder.display()), shell_word(site.display()));
    let regenerate = format!("lamma new --world {at} --site {site_at}");
    match drafted {
        Ok(draft) => {
            write(&draft)?;
            print_notes(&lamma_site::generate(site, folder)?);
            draft.left_out.iter().for_each(|rule| say(format_args!("not expressed: {}", plain(rule))));
            let marked = match draft.text.lines().filter(|line| line.contains(INVENTED)).count() {
                0 => String::new(),
                lines => format!(", above all the {} marked `{INVENTED}`", counted(lines, "line")),
            };
            say(format_args!(
                "wrote {site_at} and its world. A model wrote it, so review it{marked}. Then:\n  {regenerate}\n  lamma \
                 run --world {at}"
            ));
            Ok(exit::SUCCESS)
        }
        Err(error @ (LmError::Configuration(_) | LmError::Endpoint(_))) => Err(needs_model(&error)),
        Err(error) => {
            eprintln!("gave up: {}", plain(&error.to_string()));
            if site.exists() {
                eprintln!("the last draft is in {site_at}: correct it, and run `{regenerate}`");
            }
            Ok(exit::GAVE_UP)
        }
    }
}

pub(super) fn print_notes(world: &Generated) {
    for note in &world.notes {
        say(format_args!("note: {note}"));
    }
}
