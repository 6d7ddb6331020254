//! The stable codes of findings, and what each means: the text behind `lamma explain CODE`.

macro_rules! codes {
    ($($name:ident = $code:literal : $explanation:literal)*) => {
        $(#[doc = concat!("`", $code, "`: ", $explanation)] pub const $name: &str = $code;)*

        /// Every code with its explanation, in the order of this file.
        pub const ALL: &[(&str, &str)] = &[$(($code, $explanation)),*];
    };
}

codes! {
    TOO_LARGE = "pddl::too-large":
        "The text is longer than 64 MiB or has more than 8 million tokens, so it was not read. Split the \
        problem, or generate fewer facts: static facts that no action mentions can be removed."
    TOO_DEEP = "pddl::too-deep":
        "Parentheses are nested more than 256 deep. Flatten the formula: `(and a b c)` instead of `(and a \
        (and b (and c)))`."
    NAME_TOO_LONG = "pddl::name-too-long":
        "A name is longer than 1024 bytes. Usually a space or a parenthesis is missing somewhere in it."
    BAD_CHARACTER = "pddl::bad-character":
        "PDDL names are ASCII letters, digits, `-` and `_`; variables start with `?` and keywords with \
        `:`. Other characters are allowed only in comments, which run from `;` to the end of the line. \
        Quotation marks and commas have no meaning in PDDL."
    UNCLOSED = "pddl::unclosed-parenthesis":
        "An opening parenthesis is never closed. The message points to where the next section begins or \
        the text ends; the missing `)` belongs between the opening parenthesis and that point."
    STRAY = "pddl::stray-parenthesis":
        "A `)` has no matching `(`. Often there is an extra `)` earlier in the text, which leaves the later \
        sections outside the `(define ...)`."
    TRAILING = "pddl::trailing-text":
        "There is more text after the end of the `(define ...)`. A file must contain exactly one domain \
        or problem; only comments may follow it."
    WRONG_FILE = "pddl::wrong-file":
        "A domain begins with `(define (domain NAME) ...)` and a problem with `(define (problem NAME) \
        (:domain NAME) ...)`. The text has neither form; often the two files were given in the wrong order."
    SYNTAX = "pddl::syntax":
        "The parser found an unexpected token. The message says what was expected, and the help shows the \
        correct form."
    UNKNOWN_SECTION = "pddl::unknown-section":
        "This section is not part of PDDL. A domain has :requirements :types :constants :predicates :functions \
        :action :durative-action :derived; a problem has :domain :objects :init :goal :metric."
    DUPLICATE_SECTION = "pddl::duplicate-section":
        "The section appears twice. Both parts were merged; other planners reject this or use only \
        the last one."
    MISSING_SECTION = "pddl::missing-section":
        "A required section is missing, such as the goal of a problem."
    UNSUPPORTED = "pddl::unsupported":
        "This PDDL feature is not supported: constraints in a domain, preferences in a precondition, \
        `always-within`, `hold-during` and `hold-after`, non-linear continuous effects, object fluents, \
        probabilistic effects, and hierarchical tasks. The rest of PDDL 3, linear continuous change and MA-PDDL \
        are supported."
    BAD_NUMBER = "pddl::bad-number":
        "A number was expected, such as `3`, `0.5` or `-2`, and it must be finite."
    NEGATIVE_INIT = "pddl::negative-init":
        "Facts that `:init` does not list are false (closed-world assumption), so `(not ...)` has no effect there. It was ignored."
    DURATION_RANGE = "pddl::duration-range":
        "The duration is a range. The planner chooses a duration within it; if a plan gives no duration, \
         the shortest is used."
    DIGIT_NAME = "pddl::digit-name":
        "PDDL names start with a letter. lamma accepts a name that starts with a digit, but other tools may not."
    UNKNOWN_REQUIREMENT = "pddl::unknown-requirement":
        "This is not a known PDDL requirement. It was ignored."
    UNDECLARED_REQUIREMENT = "pddl::undeclared-requirement":
        "The domain uses a PDDL feature that its `:requirements` do not declare. lamma accepts this; other \
        planners and validators may reject it. Add the requirement."
    UNKNOWN_TYPE = "pddl::unknown-type":
        "The type is not declared in `(:types ...)`. Without a declaration it has no objects. Declare it, or correct \
        the spelling."
    CYCLIC_TYPES = "pddl::cyclic-types":
        "The type hierarchy has a cycle. A type that names itself as its supertype is accepted, and that \
        link is ignored; in a longer cycle, remove one of the links."
    UNKNOWN_PREDICATE = "pddl::unknown-predicate":
        "The predicate is not declared in `(:predicates ...)` of the domain. A condition on it could never hold unless an \
        effect or `:init` uses the same undeclared name; most often it is a misspelling or was forgotten. Declare it, \
        with a type for each parameter."
    UNKNOWN_FUNCTION = "pddl::unknown-function":
        "The numeric function is not declared in `(:functions ...)` of the domain."
    UNKNOWN_OBJECT = "pddl::unknown-object":
        "The name is neither an object of the problem nor a constant of the domain. Actions that name an object \
        directly need it among the domain's `(:constants ...)`."
    UNKNOWN_VARIABLE = "pddl::unknown-variable":
        "The variable is neither a parameter nor bound by a surrounding `forall` or `exists`."
    UNKNOWN_ACTION = "pddl::unknown-action":
        "The plan refers to an action that is not defined in the domain."
    WRONG_ARITY = "pddl::wrong-arity":
        "A predicate, function or action is used with a different number of arguments than it was declared with."
    WRONG_TYPE = "pddl::wrong-type":
        "An argument's type is incompatible with the declared parameter type, so no object can match both. \
        If the types overlap only partly, this is a warning."
    DUPLICATE = "pddl::duplicate":
        "The same name is declared twice. PDDL does not distinguish upper from lower case, so `Open` and `open` are \
        the same name."
    SHADOWED = "pddl::shadowed-variable":
        "A `forall` or `exists` variable shadows another variable of the same name. Inside the quantifier \
        the inner one is used. Rename it if that is not intended."
    DERIVED_EFFECT = "pddl::derived-in-effect":
        "A predicate with a `(:derived ...)` rule follows from the other facts; actions and `:init` cannot set it."
    UNSTRATIFIED = "pddl::unstratified-axioms":
        "A derived predicate depends on its own negation, so there is no order in which the rules can be applied \
        (axioms must be stratified: Thiébaux, Hoffmann & Nebel, \"In defense of PDDL axioms\", 2005)."
    DOMAIN_MISMATCH = "pddl::domain-mismatch":
        "The problem's `(:domain ...)` differs from the name of the given domain. The given domain is used."
    PLAN_SYNTAX = "plan::syntax":
        "A plan has one action per line, `(action argument ...)`, with an optional time before it \
        (`0.000:`) and an optional duration after it (`[1.000]`). Comments run from `;` to the end of the \
        line."
}

/// A paragraph about the findings with this `code`, with or without its `pddl::` in front.
pub fn explain(code: &str) -> Option<&'static str> {
    let short = |full: &str| full.rsplit("::").next().is_some_and(|last| last == code);
    ALL.iter().find(|(known, _)| *known == code || short(known)).map(|(_, text)| *text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn codes_are_unique_and_explained() {
        for (code, text) in ALL {
            assert_eq!(explain(code), Some(*text), "{code} is there twice");
            assert!(text.ends_with('.') && !text.contains("  "), "{code}: {text}");
        }
        let short = explain("unknown-predicate");
        assert!(short.is_some() && short == explain("pddl::unknown-predicate"));
        assert_eq!(explain("pddl::nonsense"), None);
    }
}
