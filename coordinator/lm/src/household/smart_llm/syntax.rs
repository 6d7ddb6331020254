//! Parses the part of Python that SMART-LLM's programs use: functions, calls, assignments, lists and indices.

/// Deeper expressions are refused, which bounds the stack.
const DEEPEST: usize = 8;

const QUOTES: &str = "\"\"\"";

#[derive(Debug)]
pub enum Expression {
    /// A name with its dots, or a number.
    Name(String),
    Text(String),
    /// A list or a tuple.
    List(Vec<Expression>),
    Index(String, usize),
    Call(String, Vec<Expression>),
    /// An assignment, or a keyword argument.
    Named(String, Box<Expression>),
}

pub struct Statement {
    /// From 1.
    pub line: usize,
    pub indent: usize,
    /// It begins with `def`, and its expression is the function's head.
    pub is_definition: bool,
    pub expression: Expression,
}

/// The statements of a program, without imports, comments and docstrings.
pub fn parse(code: &str) -> Result<Vec<Statement>, String> {
    let mut lines = (1..).zip(code.lines().map(|line| line.split('#').next().unwrap_or_default()));
    let balance =
        |text: &str| text.matches(['(', '[']).count() as isize - text.matches([')', ']']).count() as isize;
    let mut statements = Vec::new();
    while let Some((line, first)) = lines.next() {
        if let Some(docstring) = first.trim().strip_prefix(QUOTES) {
            let mut last = docstring;
            while !last.contains(QUOTES) {
                last = lines.next().map_or(QUOTES, |(_, next)| next);
            }
            continue;
        }
        let (mut text, mut open) = (first.trim().to_owned(), balance(first));
        while open > 0
            && let Some((_, more)) = lines.next()
        {
            text.push_str(more);
            open += balance(more);
        }
        if ["", "import", "from", "pass", "return"].contains(&text.split(' ').next().unwrap_or_default()) {
            continue;
        }
        let head = text.strip_prefix("def ");
        let mut rest = head.map_or(text.as_str(), |head| head.trim_end().trim_end_matches(':'));
        let expression = expression(&mut rest, 0).filter(|_| rest.trim().is_empty());
        let expression = expression.ok_or_else(|| {
            format!(
                "line {line}: only function definitions, calls and threads \
                are supported"
            )
        })?;
        let indent = first.len() - first.trim_start().len();
        statements.push(Statement { line, indent, is_definition: head.is_some(), expression });
    }
    Ok(statements)
}

fn take(rest: &mut &str, sign: char) -> bool {
    let after = rest.trim_start().strip_prefix(sign);
    *rest = after.unwrap_or(rest);
    after.is_some()
}

fn expression(rest: &mut &str, depth: usize) -> Option<Expression> {
    if depth > DEEPEST {
        return None;
    }
    if let Some(quote) = ['\'', '"'].into_iter().find(|quote| take(rest, *quote)) {
        let (text, after) = rest.split_once(quote)?;
        *rest = after;
        return Some(Expression::Text(text.to_owned()));
    }
    if let Some((_, end)) = [('(', ')'), ('[', ']')].into_iter().find(|(start, _)| take(rest, *start)) {
        return items(rest, end, depth).map(Expression::List);
    }
    let text = rest.trim_start();
    *rest = text.trim_start_matches(|c: char| c.is_alphanumeric() || "_.".contains(c));
    let name = text[..text.len() - rest.len()].to_owned();
    if name.is_empty() {
        None
    } else if take(rest, '(') {
        Some(Expression::Call(name, items(rest, ')', depth)?))
    } else if take(rest, '[') {
        let [Expression::Name(index)] = &items(rest, ']', depth)?[..] else { return None };
        Some(Expression::Index(name, index.parse().ok()?))
    } else if take(rest, '=') {
        Some(Expression::Named(name, Box::new(expression(rest, depth + 1)?)))
    } else {
        Some(Expression::Name(name))
    }
}

fn items(rest: &mut &str, end: char, depth: usize) -> Option<Vec<Expression>> {
    let mut found = Vec::new();
    while !take(rest, end) {
        found.push(expression(rest, depth + 1)?);
        take(rest, ',');
    }
    Some(found)
}
