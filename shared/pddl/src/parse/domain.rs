//! Domain files.

use std::collections::{BTreeSet, HashMap};

use super::Parser;
use super::typed::Declares;
use crate::ast::{Axiom, Domain, Effect, Signature, Term, TypedName};
use crate::codes;
use crate::diagnostic::Diagnostic;
use crate::durative::DurativeAction;
use crate::name::{Name, Span};
use crate::rewrite::Rewrite;
use crate::sexpr::{List, Sexpr, Word};
use crate::suggest::did_you_mean;

/// Types a domain may have.
const MAX_TYPES: usize = 1024;

const SECTIONS: &[&str] = &[
    ":requirements",
    ":types",
    ":constants",
    ":predicates",
    ":functions",
    ":action",
    ":durative-action",
    ":derived",
];

impl Parser {
    pub(super) fn domain_file(&mut self, top: &[Sexpr<'_>]) -> Option<Domain> {
        let (name, sections) = self.define(top, "domain", "problem")?;
        let mut domain = Domain {
            name,
            requirements: Vec::new(),
            types: Vec::new(),
            constants: Vec::new(),
            predicates: Vec::new(),
            functions: Vec::new(),
            actions: Vec::new(),
            relations: Default::default(),
            axioms: Vec::new(),
        };
        let mut seen = HashMap::new();
        for sexpr in sections {
            let Some((head, list)) = self.section(sexpr) else { continue };
            let keyword = head.text.to_ascii_lowercase();
            if let Some(section) = SECTIONS[..5].iter().find(|section| **section == keyword) {
                self.once(&mut seen, section, list);
            }
            match keyword.as_str() {
                ":requirements" => domain.requirements.extend(self.requirements(list)),
                ":types" => domain.types.extend(self.typed_list(list.rest(), Declares::Types)),
                ":constants" => domain.constants.extend(self.typed_list(list.rest(), Declares::Objects)),
                ":predicates" => domain.predicates.extend(self.signatures(list.rest(), false)),
                ":functions" => domain.functions.extend(self.signatures(list.rest(), true)),
                ":action" => domain.actions.extend(self.action(list)),
                ":durative-action" => {
                    if let Some(mut action) = self.durative_action(list) {
                        declare_agent(&mut action, &domain);
                        domain.actions.push(action.flat());
                        self.durative.push(action);
                    }
                }
                ":derived" => domain.axioms.extend(self.axiom(list)),
                ":constraints" if self.constraints.is_some() => self.constraints_section(list),
                _ => self.unknown_section(head, SECTIONS),
            }
        }
        self.cost_declared(&mut domain);
        self.few_types(&domain);
        self.linear_change(&domain);
        Some(domain)
    }

    /// Actions that increase `(total-cost)` declare it, as other planners take it.
    fn cost_declared(&mut self, domain: &mut Domain) {
        let cost = Name::new("total-cost");
        if domain.functions.iter().any(|function| function.name == cost) {
            return;
        }
        if let Some(span) = domain.actions.iter().find_map(|action| increase_of(&action.effect, &cost)) {
            let message = "`(total-cost)` is not declared";
            let found = Diagnostic::warning(codes::UNKNOWN_FUNCTION, span, message);
            self.report.push(found.help("add (:functions (total-cost) - number) to the domain"));
            domain.functions.push(Signature { name: cost, params: Vec::new(), private_to: None });
        }
    }

    /// The checker keeps which types are kinds of which, for every pair of them.
    fn few_types(&mut self, domain: &Domain) {
        let all = domain.types.iter().flat_map(|declared| declared.types.iter().chain([&declared.name]));
        if all.collect::<BTreeSet<_>>().len() > MAX_TYPES {
            self.error(
                codes::TOO_LARGE,
                domain.name.span(),
                format!("the domain has more than {MAX_TYPES} types"),
            );
        }
    }

    /// Names with their colon. Of problems too, where they say nothing the domain did not say.
    pub(super) fn requirements(&mut self, list: &List<'_>) -> Vec<Name> {
        let mut requirements = Vec::new();
        for item in list.rest() {
            match item.as_word().and_then(|word| Some((word, word.text.strip_prefix(':')?))) {
                Some((word, bare)) => {
                    if self.spelling(word, bare).is_some() {
                        requirements.push(self.intern(word.text, word.span));
                    }
                }
                None => {
                    self.expected(item.place(), "a requirement", "requirements begin with a colon: `:strips`")
                }
            }
        }
        requirements
    }

    pub(super) fn unknown_section(&mut self, head: Word<'_>, known: &[&str]) {
        let unsupported = [
            (":constraints", "constraints are only supported in unfactored tasks"),
            (":preferences", "write `(preference NAME ...)` in the problem's `:goal` or `:constraints`"),
            (":process", "only actions can change the state"),
            (":event", "only actions can change the state"),
            (":task", "hierarchical tasks require a different planner"),
            (":method", "hierarchical tasks require a different planner"),
            (":htn", "hierarchical tasks require a different planner"),
            (":shared-data", "use `(:private ...)`, as CoDMAP does"),
            (":global-goal", "use `(:goal ...)`"),
        ];
        if let Some((section, help)) = unsupported.iter().find(|(section, _)| head.is(section)) {
            self.unsupported(head.span, &format!("`{section}`"), help);
            return;
        }
        let names: Vec<Name> = known.iter().map(Name::new).collect();
        let help = did_you_mean(head.text, &names, format!("the sections are {}", known.join(" ")));
        let found =
            Diagnostic::error(codes::UNKNOWN_SECTION, head.span, format!("unknown section `{}`", head.text));
        self.report.push(found.help(help));
    }

    /// `(:derived (p ?x) condition)`
    fn axiom(&mut self, list: &List<'_>) -> Option<Axiom> {
        let help = "`(:derived (above ?x ?y) (on ?x ?y))`";
        let [head, body] = self.operands(list, "a predicate with its variables and a condition", help)?;
        let Some(head) = head.as_list() else {
            self.expected(head.place(), "a predicate with its variables", help);
            return None;
        };
        let (head, body) = (self.signature(head), self.condition(body));
        Some(Axiom { head: head?, body: body? })
    }
}

/// unified-planning 1.3 leaves the agent's parameter, `?NAME - NAME_type`, out of a factored task's durative actions,
/// although their conditions and effects use it.
fn declare_agent(action: &mut DurativeAction, domain: &Domain) {
    struct Erased(Term);
    impl Rewrite for Erased {
        fn term(&self, term: &Term) -> Term {
            if *term == self.0 { Term::Constant(Name::new("")) } else { term.clone() }
        }
    }
    if action.agent.is_some() || !domain.requirements.iter().any(|it| *it == ":factored-privacy") {
        return;
    }
    let flat = action.flat();
    let agents = domain.types.iter().filter(|declared| declared.types == ["ag"]);
    let mut agents = agents
        .filter_map(|it| Some(TypedName::new(it.name.as_str().strip_suffix("_type")?, it.name.clone())));
    let is_missing = |agent: &TypedName| {
        flat.params.iter().all(|param| param.name != agent.name)
            && Erased(Term::Variable(agent.name.clone())).body(&flat) != flat
    };
    if let Some(agent) = agents.find(is_missing) {
        action.params.insert(0, agent);
    }
}

/// Where an effect changes a function that has no arguments.
fn increase_of(effect: &Effect, function: &Name) -> Option<Span> {
    match effect {
        Effect::And(parts) => parts.iter().find_map(|part| increase_of(part, function)),
        Effect::Forall(_, inner) | Effect::When(_, inner) => increase_of(inner, function),
        Effect::Assign(_, changed, _) if changed.function == *function && changed.args.is_empty() => {
            Some(changed.function.span())
        }
        Effect::Add(_) | Effect::Delete(_) | Effect::Assign(..) => None,
    }
}
