//! Follows the calls of a parsed program, and notes its skills with their logical times. Nothing else has any effect.

use std::collections::BTreeMap;

use super::steps::Steps;
use super::syntax::{Expression, Statement, parse};
use crate::Request;

/// These end a program that calls itself.
const DEEPEST: usize = 8;
const MOST_CALLS: usize = 4000;

#[derive(Clone)]
enum Value {
    /// One robot or a team, by their places among all.
    Robots(Vec<usize>),
    Text(String),
    /// A function with its arguments, and the time at which it ends once it is started.
    Thread(String, Vec<Value>, u32),
}

type Variables = BTreeMap<String, Value>;

struct Interpreter<'p, 's, 'r> {
    /// Their parameters and bodies.
    functions: BTreeMap<&'p str, (&'p [Expression], &'p [Statement])>,
    steps: &'s mut Steps<'r>,
    calls: usize,
    depth: usize,
}

/// Adds a program's skills to `steps`.
pub fn follow(code: &str, request: &Request, steps: &mut Steps<'_>) -> Result<(), String> {
    let statements = parse(code)?;
    let named = request.robots.iter().enumerate().map(|(at, it)| (it.name.clone(), Value::Robots(vec![at])));
    let mut variables = Variables::from_iter(named);
    variables.insert("robots".into(), Value::Robots((0..request.robots.len()).collect()));
    Interpreter { functions: BTreeMap::new(), steps, calls: 0, depth: 0 }
        .block(&statements, variables, 0)
        .map(drop)
}

fn values(expressions: &[Expression], variables: &Variables) -> Result<Vec<Value>, String> {
    expressions.iter().map(|it| value(it, variables)).collect()
}

fn value(expression: &Expression, variables: &Variables) -> Result<Value, String> {
    let variable =
        |name: &String| variables.get(name).cloned().ok_or_else(|| format!("{name} is not defined"));
    match expression {
        Expression::Name(name) => variable(name),
        Expression::Text(text) => Ok(Value::Text(text.clone())),
        Expression::Named(_, inner) => value(inner, variables),
        Expression::Index(name, at) => match variable(name)? {
            Value::Robots(team) if *at < team.len() => Ok(Value::Robots(vec![team[*at]])),
            _ => Err(format!("{name} has no entry {at}")),
        },
        Expression::List(items) => {
            let mut team = Vec::new();
            for item in values(items, variables)? {
                match item {
                    Value::Robots(robots) if team.len() < MOST_CALLS && robots.len() < MOST_CALLS => {
                        team.extend(robots)
                    }
                    _ => return Err("a list must be a team of robots".into()),
                }
            }
            Ok(Value::Robots(team))
        }
        Expression::Call(name, arguments) => thread(name, arguments, variables),
    }
}

fn thread(name: &str, arguments: &[Expression], variables: &Variables) -> Result<Value, String> {
    let keyword = |wanted: &str| {
        arguments.iter().find_map(|argument| match argument {
            Expression::Named(key, value) if key == wanted => Some(value.as_ref()),
            _ => None,
        })
    };
    let given = match keyword("args") {
        Some(Expression::List(items)) => values(items, variables)?,
        _ => Vec::new(),
    };
    let is_nested = given.iter().any(|it| matches!(it, Value::Thread(..)));
    match keyword("target") {
        Some(Expression::Name(target)) if name.ends_with("Thread") && !is_nested => {
            Ok(Value::Thread(target.clone(), given, 0))
        }
        _ => Err(format!(
            "{name} does not return a value: use \
            threading.Thread(target=FUNCTION, args=(TEAM,))"
        )),
    }
}

impl<'p> Interpreter<'p, '_, '_> {
    /// Follows statements that begin at the time `now`, and returns when they end.
    fn block(
        &mut self,
        mut rest: &'p [Statement],
        mut variables: Variables,
        mut now: u32,
    ) -> Result<u32, String> {
        while let Some((statement, after)) = rest.split_first() {
            rest = after;
            let located = |why: String| format!("line {}: {why}", statement.line);
            match &statement.expression {
                Expression::Call(name, parameters) if statement.is_definition => {
                    let length = rest.iter().take_while(|inner| inner.indent > statement.indent).count();
                    self.functions.insert(name, (parameters, &rest[..length]));
                    rest = &rest[length..];
                }
                Expression::Call(name, arguments) => {
                    now = self.statement(name, arguments, &mut variables, now).map_err(located)?;
                }
                Expression::Named(name, inner) => {
                    variables.insert(name.clone(), value(inner, &variables).map_err(located)?);
                }
                _ => {
                    return Err(located("only function definitions, calls and threads are supported".into()));
                }
            }
        }
        Ok(now)
    }

    fn statement(
        &mut self,
        name: &str,
        arguments: &[Expression],
        variables: &mut Variables,
        now: u32,
    ) -> Result<u32, String> {
        let (owner, method) = name.split_once('.').unwrap_or(("", name));
        match (variables.get(owner).cloned(), method) {
            (Some(Value::Thread(target, given, _)), "start") => {
                let end = self.call(&target, &given, variables, now)?;
                variables.insert(owner.to_owned(), Value::Thread(target, given, end));
                Ok(now)
            }
            (Some(Value::Thread(.., end)), "join") => Ok(now.max(end)),
            (None, "sleep" | "print") => Ok(now),
            _ => self.call(name, &values(arguments, variables)?, variables, now),
        }
    }

    fn call(&mut self, name: &str, given: &[Value], variables: &Variables, now: u32) -> Result<u32, String> {
        self.calls += 1;
        if self.depth > DEEPEST || self.calls > MOST_CALLS {
            return Err("function calls are nested too deeply, or there are too many calls".into());
        }
        let Some(&(parameters, body)) = self.functions.get(name) else {
            let team = if let Some(Value::Robots(team)) = given.first() { &team[..] } else { &[] };
            let texts = given
                .iter()
                .filter_map(|it| if let Value::Text(text) = it { Some(text.clone()) } else { None });
            return self.steps.add(name, team, &Vec::from_iter(texts), now);
        };
        let mut own = variables.clone();
        for (parameter, value) in parameters.iter().zip(given) {
            if let Expression::Name(parameter) | Expression::Named(parameter, _) = parameter {
                own.insert(parameter.clone(), value.clone());
            }
        }
        self.depth += 1;
        let end = self.block(body, own, now);
        self.depth -= 1;
        end
    }
}
