//! "Only robot2", "anyone but robot1", "robot1 sits this one out": who may take no step.

use super::text::{Text, Words};
use super::{Constraints, Prohibition};

const ONLY_BEFORE: &str = "only|just|nobody but|no one but|nobody except|no one except|nobody other than|no one other than|\
    no robot but|no robot except|no robot other than|none but|no one besides|nobody besides";
const ONLY_AFTER: &str = "is the only one|is the only robot|only|alone|by itself|on its own|exclusively";
const ANYONE: &str = "anyone anybody someone somebody everyone everybody robot whoever one";
const EXCEPT: &str = "but not|but|except for|except|other than|apart from|besides";
/// With these, and no noun, a clause is about all the work.
const WORK: &str = "use using with by have let please do does doing done be is s to the this that it all of for should must may can \
    work job task everything allowed permitted move moves act acts who one handle on i want you make sure here today gets has needs";
const RESTS: &str = "sits this one out|sit this one out|sits out|sit out|stays out of|stay out of|out of this|out of it|stays idle|\
    stay idle|remain idle|remains idle|is idle|stays put|stay put|stand by|stands by|stay still|stays still|off duty|off limits|\
    out of service|unavailable|is busy|s busy|is charging|s charging|is resting";
const PERMITS: &str = "may can allowed permitted gets touch touches handle handles use uses hold holds";

/// "Only robot2", and where those words end.
pub fn only(text: &Text<'_>, robot: &Words) -> Option<Words> {
    let before = (robot.start.saturating_sub(4)..robot.start).find(|at| {
        text.past(*at, ONLY_BEFORE).is_some_and(|end| text.skip(end, "use let with") == robot.start)
    });
    let after = text.past(robot.end, ONLY_AFTER).filter(|_| {
        text.gap(robot.end).is_empty() && !text.has(robot.start.saturating_sub(1)..robot.start, "leave")
    });
    (before.is_some() || after.is_some()).then(|| before.unwrap_or(robot.start)..after.unwrap_or(robot.end))
}

pub fn read(text: &mut Text<'_>, found: &mut Constraints) {
    let named = Vec::from_iter(text.robots_in(text.all()));
    let requests = text.requests().filter(|request| text.has_noun((*request).clone())).count();
    for (name, words) in &named {
        if text.team().next().is_some() && text.team().all(|member| member != name) {
            found.gaps.push(text.question(words.clone(), &format!("there is no {name} in the team")));
            continue;
        }
        let clause = text.clause(words.start);
        let is_named_again = named.iter().any(|(other, at)| other == name && at != words);
        let except = (words.start.saturating_sub(2)..words.start)
            .find(|at| text.past(*at, EXCEPT) == Some(words.start));
        let (idle, said) = if let Some(own) = only(text, words) {
            let clause = text.clause(own.start).start..text.clause(own.end - 1).end;
            let is_general = clause.clone().all(|at| own.contains(&at) || text.is(at, WORK));
            let adverbial = text.follows(own.start, "using with by").then(|| own.start - 1..own.end);
            if !is_general && adverbial.is_none() && text.has(own.end..clause.end, PERMITS) {
                // `prohibitions` reads what the others must not do.
                text.replace(own, format!("only {name}"));
                continue;
            }
            if named.iter().any(|(other, _)| other != name)
                || !is_general && adverbial.is_none() && requests > 1
            {
                found.gaps.push(text.question(clause, "say what the other robots must not do"));
                continue;
            }
            match adverbial.filter(|_| !is_general) {
                Some(words) => text.remove(words),
                None if is_general => text.remove(clause.clone()),
                None => text.replace(own.clone(), name.clone()),
            }
            (Vec::from_iter(text.team().filter(|other| other != name).map(str::to_owned)), clause)
        } else if let Some(start) = except.filter(|at| text.follows(*at, ANYONE) && !is_named_again) {
            text.remove(start..words.end);
            (vec![name.clone()], start - 1..words.end)
        } else if text.find(clause.clone(), RESTS).is_some()
            && !text.has_noun(clause.clone())
            && !is_named_again
            && !text.has(clause.clone(), "not t never")
        {
            text.remove(clause.clone());
            (vec![name.clone()], clause)
        } else {
            continue;
        };
        found.notes.push(format!("\"{}\" is kept as a prohibition", text.quote(said)));

        found.prohibitions.extend((!idle.is_empty()).then_some(Prohibition {
            robots: idle,
            skill: None,
            args: Vec::new(),
        }));
    }
}
