//! Finds the last complete plan in a planner's output.
//!
//! Text between two steps is a mistake, unless it announces another plan. Text before and after a plan is ignored, unless
//! it touches the plan and resembles a step. Either way, no step is left out without an error or a note.

use lamma_pddl::diagnostic::{Diagnostic, Report};
use lamma_pddl::source::MAX_SOURCE_BYTES;
use lamma_pddl::{Source, Span, codes};

use super::line::{Line, Mistake, Step, lines};

const MAX_ACTS: usize = 1 << 20;
const MOST_ERRORS: usize = 5;
/// The comments that planners write between their plans. People's own comments do not divide a plan.
const DIVIDING_COMMENTS: [&str; 5] =
    [COST_COMMENT, "plan found", "solution found", "post-hoc optimised solution", "version lpg"];
/// It ends a plan in the format of the competitions.
const COST_COMMENT: &str = "cost =";

/// The steps of the last complete plan, and a note if the file has anything else than them and comments.
pub(super) fn last_plan(source: &Source) -> Result<(Vec<Step>, Option<String>), Report> {
    let refusal = |code, message: String| {
        let mut report = Report::new(source);
        report.push(Diagnostic::error(code, Span::NONE, format!("{}: {message}", source.name)));
        report
    };
    if source.text.len() > MAX_SOURCE_BYTES {
        let message =
            format!("the plan is {} bytes long; the limit is {MAX_SOURCE_BYTES}", source.text.len());
        return Err(refusal(codes::TOO_LARGE, message));
    }
    let mut reader = Reader::default();
    for line in lines(&source.text) {
        reader.read(line);
        if reader.last.as_ref().is_some_and(|plan| plan.steps.len() > MAX_ACTS) {
            return Err(refusal(codes::TOO_LARGE, format!("more than {MAX_ACTS} actions")));
        }
    }
    reader.join_appended_steps();
    let is_cut_off = reader.is_cut_off(!source.text.ends_with(['\n', '\r']));
    reader.end_plan();
    let Some(plan) = (if is_cut_off { reader.previous } else { reader.last }) else {
        if !reader.has_text {
            return Ok((Vec::new(), None));
        }
        let message = "there is no plan in this text: no line has a step such as `(action argument ...)`. If it \
                       is a planner's output, check whether the planner has written its plan to another file";
        return Err(refusal(codes::PLAN_SYNTAX, message.into()));
    };
    if plan.mistakes.count > 0 {
        return Err(plan.mistakes.report(source));
    }
    let place = match (plan.first_line, plan.last_line) {
        (first, last) if first == last => format!("line {first}"),
        (first, last) => format!("lines {first} to {last}"),
    };
    let (name, count) = (&source.name, reader.count);
    let note = match count {
        1 if !reader.has_text => None,
        1 => Some(format!("using the plan in {place} of {name}, and ignoring the text around it")),
        _ if is_cut_off => Some(format!(
            "{name} has {count} plans, and the last is cut off: using the one before it, in {place}"
        )),
        _ => Some(format!("{name} has {count} plans: using the last, in {place}")),
    };
    Ok((plan.steps, note))
}

/// Whether some line is a step, or is surely meant as one.
pub(super) fn has_steps(text: &str) -> bool {
    let mut reader = Reader::default();
    lines(text).any(|line| {
        reader.read(line);
        reader.last.is_some()
    })
}

/// How a line writes its steps.
#[derive(Clone, Copy, Default, PartialEq)]
enum Notation {
    #[default]
    Parentheses,
    /// FF's, with the number of the step.
    Numbered(usize),
    /// That of Fast Downward's log.
    Priced,
}

/// The first few mistakes, and how many there are.
#[derive(Default)]
struct Mistakes {
    first: Vec<Mistake>,
    count: usize,
}

impl Mistakes {
    fn push(&mut self, mistake: Mistake) {
        self.count += 1;
        if self.first.len() < MOST_ERRORS {
            self.first.push(mistake);
        }
    }

    fn append(&mut self, other: Mistakes) {
        self.count += other.count - other.first.len();
        other.first.into_iter().for_each(|mistake| self.push(mistake));
    }

    fn report(&self, source: &Source) -> Report {
        let mut report = Report::new(source);
        self.first.iter().for_each(|mistake| report.push(mistake.diagnostic()));
        if self.count > MOST_ERRORS {
            let message = format!("only the first {MOST_ERRORS} of {} errors are shown", self.count);
            report.push(Diagnostic::error(codes::PLAN_SYNTAX, Span::NONE, message));
        }
        report
    }
}

/// One of the plans in a file.
#[derive(Default)]
struct Listing<'a> {
    steps: Vec<Step>,
    mistakes: Mistakes,
    notation: Notation,
    first_line: usize,
    last_line: usize,
    latest_start: Option<f64>,
    /// The text directly above the first step.
    heading: Option<Line<'a>>,
    /// Whether its last line shows that something is missing.
    is_torn: bool,
}

/// What has come since the last step.
#[derive(Default)]
struct Gap<'a> {
    first_text: Option<Line<'a>>,
    last_text: Option<Line<'a>>,
    /// Its text, should the plan go on.
    mistakes: Mistakes,
    announces_plan: bool,
    has_cost: bool,
}

#[derive(Default)]
struct Reader<'a> {
    last: Option<Listing<'a>>,
    previous: Option<Listing<'a>>,
    count: usize,
    gap: Gap<'a>,
    has_text: bool,
    /// Whether a cost comment follows each plan, rather than preceding it.
    ends_plans_with_cost: bool,
}

impl<'a> Reader<'a> {
    fn read(&mut self, line: Line<'a>) {
        let comment = line.comment.to_ascii_lowercase();
        if line.code.is_empty() || is_waiting(line.code) {
            self.gap.announces_plan |= DIVIDING_COMMENTS.iter().any(|start| comment.starts_with(start));
            self.gap.has_cost |= comment.starts_with(COST_COMMENT);
            return;
        }
        if let Some((notation, step)) = self.step_in_log(&line) {
            return self.add(line, notation, Ok(vec![step]));
        }
        match line.steps() {
            // OPTIC and POPF print this mark when their search reaches a goal.
            Ok(_) if line.code == "(G)" && self.has_text => self.skip(line, line.mistake("expected a step")),
            Err(mistake) if !begins_like_step(line.code) => self.skip(line, mistake),
            steps => self.add(line, Notation::Parentheses, steps),
        }
    }

    /// A step without parentheses. Other lines of a log look alike, so it counts only where its planner prints a plan.
    fn step_in_log(&self, line: &Line<'_>) -> Option<(Notation, Step)> {
        let ongoing = self.last.as_ref().filter(|_| !self.gap.announces_plan).map(|plan| plan.notation);
        if line.code.starts_with("step") || matches!(ongoing, Some(Notation::Numbered(_))) {
            let numbered = line.numbered_step().map(|(number, step)| (Notation::Numbered(number), step));
            if numbered.is_some() {
                return numbered;
            }
        }
        let follows_search =
            self.gap.last_text.is_some_and(|text| text.code.contains("] Actual search time: "));
        let priced =
            if follows_search || ongoing == Some(Notation::Priced) { line.priced_step() } else { None };
        priced.map(|step| (Notation::Priced, step))
    }

    fn skip(&mut self, line: Line<'a>, mistake: Mistake) {
        self.has_text = true;
        self.gap.first_text.get_or_insert(line);
        self.gap.last_text = Some(line);
        self.gap.mistakes.push(mistake);
        let mut words =
            [line.code, line.comment].into_iter().flat_map(|it| it.split(|c: char| !c.is_alphabetic()));
        self.gap.announces_plan |=
            words.any(|word| word.eq_ignore_ascii_case("plan") || word.eq_ignore_ascii_case("solution"));
    }

    fn add(&mut self, line: Line<'a>, notation: Notation, steps: Result<Vec<Step>, Mistake>) {
        let start = steps.iter().flatten().find_map(|step| step.start);
        let goes_on = |plan: &Listing<'_>| match (plan.notation, notation, plan.latest_start.zip(start)) {
            (Notation::Numbered(_), Notation::Numbered(number), _) => number > 0,
            // Another plan would start its clock again.
            (.., Some((latest, start))) if start > latest => true,
            _ => !self.gap.announces_plan,
        };
        if !self.last.as_ref().is_some_and(goes_on) {
            self.begin_plan(line);
        }
        let gap = std::mem::take(&mut self.gap);
        let plan = self.last.get_or_insert_default();
        plan.mistakes.append(gap.mistakes);
        if let (Notation::Numbered(before), Notation::Numbered(number)) = (plan.notation, notation)
            && number.checked_sub(1) != Some(before)
        {
            plan.mistakes.push(line.mistake("the steps are not numbered consecutively"));
        }
        (plan.notation, plan.last_line) = (notation, line.number);
        let had_duration = plan.steps.last().is_some_and(|step| step.duration.is_some());
        plan.is_torn = notation != Notation::Parentheses
            || !steps.iter().flatten().last().is_some_and(|step| step.duration.is_some() || !had_duration);
        match steps {
            // FF adds this step of its own where a goal is more than a conjunction.
            Ok(_) if matches!(notation, Notation::Numbered(_)) && line.code.ends_with(": REACH-GOAL") => {}
            Ok(steps) => {
                let starts = steps.iter().filter_map(|step| step.start);
                plan.latest_start = starts.chain(plan.latest_start).reduce(f64::max);
                plan.steps.extend(steps);
            }
            Err(mistake) => plan.mistakes.push(mistake),
        }
    }

    fn begin_plan(&mut self, line: Line<'a>) {
        self.end_plan();
        let gap = std::mem::take(&mut self.gap);
        self.ends_plans_with_cost = match self.count {
            0 => !gap.has_cost,
            _ => self.ends_plans_with_cost && gap.has_cost,
        };
        self.count += 1;
        let plan = Listing { first_line: line.number, heading: gap.last_text, ..Listing::default() };
        self.previous = self.last.replace(plan);
    }

    /// Checks the text that touches the last plan, which may be its first or last step with a mistake.
    fn end_plan(&mut self) {
        let Some(plan) = &mut self.last else { return };
        for line in [plan.heading, self.gap.first_text].into_iter().flatten() {
            if resembles_step(line.code, &plan.steps) {
                plan.mistakes.push(line.steps().err().unwrap_or_else(|| line.mistake("expected a step")));
            }
        }
    }

    /// People add steps below the cost of a plan file. These are no second plan, unless they begin as the first does.
    fn join_appended_steps(&mut self) {
        let is_open = self.count == 2 && self.ends_plans_with_cost && !self.gap.has_cost && !self.has_text;
        let (Some(first), Some(rest), true) = (&mut self.previous, &mut self.last, is_open) else { return };
        let opening = |plan: &Listing<'_>| plan.steps.first().map(|step| step.act.clone());
        if !rest.is_torn && opening(first) != opening(rest) {
            first.steps.append(&mut rest.steps);
            first.mistakes.append(std::mem::take(&mut rest.mistakes));
            (self.last, self.count) = (self.previous.take(), 1);
        }
    }

    /// Whether the planner was stopped while it printed a plan that is not its first.
    fn is_cut_off(&self, ends_within_line: bool) -> bool {
        let Some(plan) = self.last.as_ref().filter(|_| self.count > 1) else { return false };
        let is_only_a_time = |text: Line<'_>| text.number == plan.last_line + 1 && is_time(text.code);
        match self.gap.last_text {
            Some(text) => ends_within_line && is_only_a_time(text),
            None if self.gap.has_cost => false,
            None => {
                self.ends_plans_with_cost
                    || plan.notation == Notation::Priced
                    || ends_within_line && plan.is_torn
            }
        }
    }
}

fn is_time(text: &str) -> bool {
    text.trim_end_matches(':').trim().parse::<f64>().is_ok_and(f64::is_finite)
}

/// ENHSP's lines for the time that passes between steps, and for the end of the plan.
fn is_waiting(code: &str) -> bool {
    code.split_once(':').is_some_and(|(time, rest)| {
        is_time(time) && (rest.trim_start().starts_with("-----waiting") || rest.trim() == "@PlanEND")
    })
}

/// Whether a line that cannot be read is surely meant as a step. Logs also have sentences that begin with `(a fact)`.
fn begins_like_step(code: &str) -> bool {
    match code.split_once('(') {
        Some(("", rest)) => {
            !rest.split_once(')').is_some_and(|(_, after)| after.contains(char::is_alphabetic))
        }
        Some((before, _)) => is_time(before.trim_end()),
        None => false,
    }
}

/// Whether text next to these steps has the punctuation of a step, or is made of their names.
fn resembles_step(code: &str, steps: &[Step]) -> bool {
    let (time, rest) = code.split_once(':').unwrap_or(("", code));
    if time.contains(|c: char| c.is_ascii_digit()) && !time.trim_end().contains(' ') && rest.contains('(') {
        return true;
    }
    let rest = rest.split('[').next().unwrap_or_default();
    let is_plain = |c: char| c.is_alphanumeric() || c.is_whitespace() || "-_(),.".contains(c);
    if !(time.is_empty() || is_time(time)) || !rest.chars().all(is_plain) || code == "(G)" {
        return false;
    }
    let words =
        Vec::from_iter(rest.split([' ', '\t', '(', ')', ',']).filter(|word| !word.is_empty()).take(16));
    let is_named = |step: &Step| match words[..] {
        [] => false,
        [only] => step.act.action == only,
        [_, ref args @ ..] => step.act.args.iter().any(|arg| args.iter().any(|word| arg == word)),
    };
    let is_unbalanced = rest.contains(')') != rest.contains('(');
    let is_sentence = rest.trim_end().ends_with('.');
    !is_sentence && (rest.starts_with('(') || is_unbalanced || is_time(time) || steps.iter().any(is_named))
}
