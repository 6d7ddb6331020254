//! The steps in one line of a plan, in the notations that planners print.

use lamma_pddl::diagnostic::Diagnostic;
use lamma_pddl::{Name, Span, codes};

use crate::plan::GroundAct;

const MAX_WORD_BYTES: usize = 1024;
/// How LPG begins a step's duration and cost on the screen: `[D:3.33; C:1.00]`.
const LPG_DURATION: &str = "[D:";

/// A step as it is written.
pub(super) struct Step {
    pub start: Option<f64>,
    pub act: GroundAct,
    pub duration: Option<f64>,
}

/// Why a line is not a step.
pub(super) struct Mistake {
    span: Span,
    message: &'static str,
}

impl Mistake {
    pub(crate) fn diagnostic(&self) -> Diagnostic {
        let help = "write a step as `(action argument ...)` or `0.000: (action argument ...) [1.000]`, and begin \
                    a comment with `;`";
        Diagnostic::error(codes::PLAN_SYNTAX, self.span, self.message).help(help)
    }
}

/// One line of a file.
#[derive(Clone, Copy)]
pub(super) struct Line<'a> {
    /// What precedes the comment, without the space around it.
    pub code: &'a str,
    /// Without its semicolons.
    pub comment: &'a str,
    /// Counted from 1.
    pub number: usize,
    /// Of `code` in the file.
    offset: usize,
}

/// The lines of a text, whichever way they end.
pub(super) fn lines(text: &str) -> impl Iterator<Item = Line<'_>> {
    let mut next = 0;
    let ending = if text.contains('\n') { '\n' } else { '\r' };
    text.split_inclusive(ending).zip(1..).map(move |(line, number)| {
        let start = next;
        next += line.len();
        let mut end = line.find(';').unwrap_or(line.len());
        if line[..end].rfind(LPG_DURATION).is_some_and(|at| !line[at..end].contains(']')) {
            end += line[end..].find(']').map_or(0, |close| close + 1);
            end += line[end..].find(';').unwrap_or(line.len() - end);
        }
        let code = line[..end].trim_start_matches(|c: char| c.is_whitespace() || c == '\u{feff}');
        let comment = line[end..].trim_start_matches(';').trim();
        Line { code: code.trim_end(), comment, number, offset: start + end - code.len() }
    })
}

impl Line<'_> {
    /// Any number of `[time:] (action argument …) [[duration]]`, perhaps as an item of a numbered list.
    pub fn steps(&self) -> Result<Vec<Step>, Mistake> {
        let mut cursor = Cursor { line: self, at: self.item_number().unwrap_or_default().len() };
        let mut steps = Vec::new();
        while !cursor.rest().is_empty() {
            steps.push(cursor.step()?);
        }
        Ok(steps)
    }

    /// The `1.` or `1)` before a step. It is no time.
    fn item_number(&self) -> Option<&str> {
        let (label, _) = self.code.split_once('(')?;
        let digits = label.trim_end().strip_suffix(['.', ')'])?;
        (!digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit())).then_some(label)
    }

    /// FF's `[step] 3: ACTION ARGUMENT …`, with its number.
    pub(crate) fn numbered_step(&self) -> Option<(usize, Step)> {
        let (label, names) = self.code.split_once(':')?;
        let number = label.trim_start_matches("step").trim().parse().ok()?;
        let names = names.trim();
        let names = names.strip_prefix('(').and_then(|it| it.strip_suffix(')')).unwrap_or(names);
        Some((number, self.bare_step(names)?))
    }

    /// Fast Downward's `action argument … (cost)`.
    pub(crate) fn priced_step(&self) -> Option<Step> {
        let (names, cost) = self.code.strip_suffix(')')?.rsplit_once(" (")?;
        cost.parse::<u64>().ok().and_then(|_| self.bare_step(names))
    }

    fn bare_step(&self, names: &str) -> Option<Step> {
        let act = self.act(names).ok().filter(|_| !names.contains([')', '[', ':']))?;
        Some(Step { start: None, act, duration: None })
    }

    /// `names` is a slice of the line.
    fn act(&self, names: &str) -> Result<GroundAct, Mistake> {
        let name = |word: &str| {
            if word.len() > MAX_WORD_BYTES || !word.bytes().all(|b| b.is_ascii_graphic() && b != b'(') {
                let message = "invalid name: use only ASCII letters, digits, `-` and `_`";
                return Err(Mistake { span: self.span(word), message });
            }
            Ok(Name::at(word, self.span(word)))
        };
        let mut words = names.split_ascii_whitespace();
        let missing = Mistake { span: self.span(self.code), message: "expected the name of an action" };
        let action = name(words.next().ok_or(missing)?)?;
        Ok(GroundAct { action, args: words.map(name).collect::<Result<_, _>>()? })
    }

    /// A mistake in the line as a whole.
    pub(crate) fn mistake(&self, message: &'static str) -> Mistake {
        Mistake { span: self.span(self.code), message }
    }

    /// The place of a slice of the line in the file.
    fn span(&self, part: &str) -> Span {
        let start = self.offset + (part.as_ptr() as usize - self.code.as_ptr() as usize);
        Span::new(start, start + part.len())
    }
}

struct Cursor<'a> {
    line: &'a Line<'a>,
    at: usize,
}

impl<'a> Cursor<'a> {
    /// Skips spaces.
    fn rest(&mut self) -> &'a str {
        let rest = self.line.code[self.at..].trim_start();
        self.at = self.line.code.len() - rest.len();
        rest
    }

    fn step(&mut self) -> Result<Step, Mistake> {
        Ok(Step { start: self.time()?, act: self.act()?, duration: self.duration()? })
    }

    fn time(&mut self) -> Result<Option<f64>, Mistake> {
        if self.rest().starts_with('(') {
            return Ok(None);
        }
        let Some((time, _)) = self.rest().split_once(':') else {
            return Err(self.mistake("expected `(action argument ...)`"));
        };
        match time.trim().parse::<f64>() {
            Ok(start) if start.is_finite() => {
                self.at += time.len() + 1;
                Ok(Some(start))
            }
            _ => Err(self.mistake("expected a time, such as `0.000:`, or an action")),
        }
    }

    fn act(&mut self) -> Result<GroundAct, Mistake> {
        let Some(rest) = self.rest().strip_prefix('(') else { return Err(self.mistake("expected `(`")) };
        let Some((names, _)) = rest.split_once(')') else {
            return Err(self.mistake("expected `)` at the end of the action"));
        };
        self.at += names.len() + 2;
        self.line.act(names)
    }

    fn duration(&mut self) -> Result<Option<f64>, Mistake> {
        let rest = self.rest();
        let Some(inside) = rest.strip_prefix('[') else { return Ok(None) };
        let Some((inside, after)) = inside.split_once(']') else {
            return Err(self.mistake("expected `]` after the duration"));
        };
        let duration = inside.trim().parse::<f64>().ok().filter(|it| it.is_finite() && *it >= 0.0);
        // LPG rounds this one to two decimals, which no validator accepts, so the domain's duration applies.
        if duration.is_none() && !rest.starts_with(LPG_DURATION) {
            return Err(self.mistake("expected a duration, such as `[1.000]`"));
        }
        // LPG-td 1.4 ends each timed step with a stray bracket.
        self.at += inside.len() + 2 + usize::from(after == ")");
        Ok(duration)
    }

    fn mistake(&mut self, message: &'static str) -> Mistake {
        let rest = self.rest();
        let length = rest.chars().next().map_or(0, char::len_utf8);
        Mistake { span: self.line.span(&rest[..length]), message }
    }
}
