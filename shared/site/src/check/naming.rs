//! Gives the user's verbs and objects different PDDL names. Some parsers keep all names of a task in one namespace.

use std::collections::BTreeMap;

use crate::error::Result;
use crate::names::{Label, Namer};
use crate::site::{BUILT_IN, Site};

/// Changes the names that are keywords, or the same as an action's or as another name in Latin letters. The result knows
/// all names that are in use.
pub(super) fn assign(site: &mut Site) -> Result<Namer> {
    let mut namer = Namer::default();
    let used = Vec::from_iter(site.jobs_by_verb().iter().map(|jobs| !jobs.is_empty()));
    // Executors know the actions by name, so these come first.
    for action in BUILT_IN {
        namer.take(action);
    }
    let verbs = site.verbs.iter_mut().zip(used).filter(|(verb, is_used)| *is_used && !verb.is_carry());
    rename(&mut namer, verbs.map(|(verb, _)| ("job", &mut verb.label)).collect());

    let mut objects = Vec::from_iter(site.places.iter_mut().map(|it| ("place", &mut it.label)));
    objects.extend(site.robots.iter_mut().map(|it| ("robot", &mut it.label)));
    objects.extend(site.tools.iter_mut().map(|it| ("tool", &mut it.label)));
    objects.extend(site.objects.iter_mut().map(|it| ("object", &mut it.label)));
    check_different(&objects)?;
    rename(&mut namer, objects);
    // Preferences have a namespace of their own.
    rename(&mut Namer::default(), site.jobs.iter_mut().map(|job| ("job", &mut job.label)).collect());
    Ok(namer)
}

/// A name that was written in Latin letters stays, if it can.
fn rename(namer: &mut Namer, mut labels: Vec<(&str, &mut Label)>) {
    labels.retain(|(_, label)| label.key != label.name || !namer.take(&label.name));
    for (noun, label) in labels {
        label.name = namer.claim(&label.name, noun);
    }
}

/// An instruction or a fault could not tell two objects with one name apart.
fn check_different(objects: &[(&str, &mut Label)]) -> Result<()> {
    let mut seen: BTreeMap<&str, (&str, &Label)> = BTreeMap::new();
    for (noun, label) in objects {
        let Label { text, key, at, .. } = &**label;
        if let Some((other, first)) = seen.insert(key, (noun, label)) {
            let line = first.at.seen_from(at);
            return Err(at.error(format!(
                "{noun} `{text}` has the same name as the {other} on {line}; choose another name, such as `{text}1`"
            )));
        }
    }
    Ok(())
}
