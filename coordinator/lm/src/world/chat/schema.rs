//! The JSON schema that is sent with the prompt about any PDDL world, to constrain a chat model's answer.
//! Each argument of a predicate is limited to the objects of its type, or "all TYPE" and "any TYPE", unless
//! they are too many to list.

use lamma_pddl::ast::TypedName;
use serde_json::{Map, Value, json};

use super::prompt::{OBJECTS_PER_TYPE, Prompt};
use crate::schema::object;
use crate::world::effects::is_static;
use crate::world::vocabulary::Vocabulary;

fn list(item: &Value) -> Value {
    json!({"type": "array", "items": item})
}

/// One of these names, or any text if they are too many to list.
fn one_of(names: Vec<String>, most: usize) -> Value {
    if names.is_empty() || names.len() > most {
        json!({"type": "string"})
    } else {
        json!({"type": "string", "enum": names})
    }
}

fn argument(vocabulary: &Vocabulary, param: &TypedName) -> Value {
    let objects = Vec::from_iter(vocabulary.values(param).map(ToString::to_string));
    let is_within = |kind: &&TypedName| {
        let variable = TypedName::new("x", kind.name.clone());
        let mut values = vocabulary.values(&variable).peekable();
        values.peek().is_some() && values.all(|object| vocabulary.fits(object, param))
    };
    let types = vocabulary.domain.types.iter().filter(is_within);
    let quantified =
        Vec::from_iter(types.flat_map(|kind| [format!("all {}", kind.name), format!("any {}", kind.name)]));
    let most = OBJECTS_PER_TYPE + quantified.len();
    one_of([objects, quantified].concat(), most)
}

impl Prompt<'_> {
    pub fn schema(&self) -> Value {
        let (vocabulary, text) = (self.request.vocabulary, json!({"type": "string"}));
        let (domain, mut definitions) = (&vocabulary.domain, Map::new());
        let mut literals = Vec::new();
        for predicate in domain.predicates.iter().filter(|predicate| !is_static(domain, &predicate.name)) {
            let mut args = Map::new();
            for (number, param) in (1..).zip(&predicate.params) {
                let types: String = param.types.iter().map(|kind| format!("_{kind}")).collect();
                let name = format!("object{}", types.to_lowercase());
                definitions.entry(&name).or_insert_with(|| argument(vocabulary, param));
                args.insert(format!("{number}"), json!({"$ref": format!("#/$defs/{name}")}));
            }
            let name = json!({"type": "string", "enum": [predicate.name.as_str()]});
            literals.push(object(
                json!({"predicate": name, "args": object(args.into()), "value": {"type": "boolean"}}),
            ));
        }
        literals.push(object(json!({"pddl": text})));
        let literal = json!({"$ref": "#/$defs/literal"});
        let count = object(json!({"count": {"type": "integer"}, "of": list(&literal)}));
        definitions.insert("literal".into(), json!({"anyOf": literals}));
        definitions.insert("fact".into(), json!({"anyOf": [literal, count]}));

        let facts = list(&json!({"$ref": "#/$defs/fact"}));
        let robots =
            list(&one_of(vocabulary.robots.iter().map(ToString::to_string).collect(), OBJECTS_PER_TYPE));
        let (after, within) = (list(&json!({"type": "integer"})), json!({"type": ["number", "null"]}));
        let mut step =
            json!({"text": text, "goal": facts, "after": after, "robots": robots, "within": within});
        if self.allocates {
            step["allocated"] = robots.clone();
        }
        let actions = domain.actions.iter().map(|action| action.name.to_string()).chain(["*".to_owned()]);
        let action = object(json!({"action": one_of(actions.collect(), usize::MAX), "args": list(&text)}));
        let never = object(json!({"text": text, "robots": robots, "facts": facts, "actions": list(&action)}));
        let kind = json!({"type": "string", "enum": ["again", "times", "stay"]});
        let extent = object(json!({"text": text, "kind": kind, "value": {"type": ["number", "null"]}}));
        let mut schema = object(
            json!({"steps": list(&object(step)), "never": list(&never), "always": facts, "extent": list(&extent), "unclear": list(&text), "unused": list(&text)}),
        );
        schema["$defs"] = definitions.into();
        schema
    }
}
