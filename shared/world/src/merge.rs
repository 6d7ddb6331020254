//! The declarations of several domains as one vocabulary. Types, predicates and functions are shared by name.

use std::collections::BTreeMap;

use lamma_pddl::ast::{Domain, Signature, TypedName};
use lamma_pddl::{Diagnostic, Name, Report, codes};

use crate::error::WorldError;
use crate::files::DomainFile;
use crate::hierarchy::Hierarchy;

/// The domain of all declarations, without actions. Robots of `robot_types` may share predicates without a supertype.
pub(crate) fn vocabulary(
    files: &[DomainFile],
    hierarchy: &Hierarchy,
    robot_types: &[Name],
) -> Result<Domain, WorldError> {
    let nested = |a: &TypedName, b: &TypedName| {
        hierarchy.fits(&a.types, &b.types) || hierarchy.fits(&b.types, &a.types)
    };
    let related = |a: &TypedName, b: &TypedName| {
        nested(a, b)
            || !hierarchy.above(&a.types).is_disjoint(&hierarchy.above(&b.types))
            || [a, b].iter().all(|param| hierarchy.fits(&param.types, robot_types))
    };
    let narrow = |known: &mut TypedName, other: &TypedName| {
        let agrees = nested(known, other);
        if hierarchy.fits(&other.types, &known.types) {
            known.types.clone_from(&other.types);
        }
        agrees
    };
    let widen = |known: &mut Signature, other: &Signature| {
        let agrees = known.params.len() == other.params.len()
            && known.params.iter().zip(&other.params).all(|(a, b)| related(a, b));
        for (known, other) in known.params.iter_mut().zip(&other.params) {
            if known.types.iter().all(|name| hierarchy.fits(std::slice::from_ref(name), &other.types))
                && !known.types.is_empty()
            {
                known.types.clone_from(&other.types);
            } else if !hierarchy.fits(&other.types, &known.types) {
                known.types.extend(other.types.iter().cloned());
            }
        }
        agrees
    };
    let mut domain = Domain {
        name: files[0].timed.domain.name.clone(),
        requirements: merged(files, |d| &d.requirements, |r| r, Name::to_string, |_, _| true)?,
        types: merged(files, |d| &d.types, |t| &t.name, kind, narrow)?,
        constants: merged(files, |d| &d.constants, |c| &c.name, kind, narrow)?,
        predicates: merged(files, |d| &d.predicates, |p| &p.name, signature, widen)?,
        functions: merged(files, |d| &d.functions, |f| &f.name, signature, widen)?,
        relations: Default::default(),
        axioms: merged(
            files,
            |d| &d.axioms,
            |a| &a.head.name,
            |a| format!("derived from {}", a.body),
            |a, b| a == b,
        )?,
        actions: Vec::new(),
    };
    domain
        .requirements
        .retain(|r| ![":multi-agent", ":unfactored-privacy", ":factored-privacy"].iter().any(|m| r == m));
    domain.constants.iter_mut().for_each(|constant| constant.private_to = None);
    domain.predicates.iter_mut().chain(&mut domain.functions).for_each(|declared| declared.private_to = None);
    Ok(domain)
}

/// One section of all files. `join` takes a later file's declaration into the first one's, and says if they agree.
fn merged<T: Clone + PartialEq>(
    files: &[DomainFile],
    section: impl Fn(&Domain) -> &Vec<T>,
    name: impl Fn(&T) -> &Name,
    describe: impl Fn(&T) -> String,
    join: impl Fn(&mut T, &T) -> bool,
) -> Result<Vec<T>, WorldError> {
    let mut all: Vec<T> = Vec::new();
    let mut first: BTreeMap<&Name, (usize, &DomainFile, &T)> = BTreeMap::new();
    for file in files {
        for declared in section(&file.timed.domain) {
            let &mut (at, earlier_file, earlier) =
                first.entry(name(declared)).or_insert((all.len(), file, declared));
            if std::ptr::eq(earlier_file, file) {
                all.push(declared.clone());
            } else if !all[at..].contains(declared) && !join(&mut all[at], declared) {
                let report = |here: &DomainFile, declared: &T, there: &DomainFile| {
                    let message =
                        format!("`{}` is declared differently in {}", name(declared), there.source.name);
                    let mut report = Report::new(&here.source);
                    report.push(
                        Diagnostic::error(codes::DUPLICATE, name(declared).span(), message)
                            .label(describe(declared))
                            .help(
                                "all domains in a world share one namespace: declare it identically in \
                                 both, or \
                                 rename one",
                            ),
                    );
                    report
                };
                let both = [report(earlier_file, earlier, file), report(file, declared, earlier_file)];
                return Err(WorldError::Disagreement(Box::new(both)));
            }
        }
    }
    Ok(all)
}

fn types(declared: &TypedName) -> String {
    let names: Vec<&str> = declared.types.iter().map(Name::as_str).collect();
    if names.is_empty() { "object".into() } else { names.join(" or ") }
}

fn kind(declared: &TypedName) -> String {
    format!("here it is a {}", types(declared))
}

fn signature(declared: &Signature) -> String {
    format!("here it takes ({})", declared.params.iter().map(types).collect::<Vec<_>>().join(", "))
}
