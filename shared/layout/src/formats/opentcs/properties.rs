//! The properties that any element of a model may have.

use crate::formats::xml::Element;

/// Names and values. A name may end in a space by mistake.
pub(super) fn properties(element: Element<'_>) -> impl Iterator<Item = (&str, &str)> {
    element.children("property").filter_map(|it| Some((it.attribute("name")?.trim(), it.attribute("value")?)))
}

pub(super) fn property<'a>(element: Element<'a>, name: &str) -> Option<&'a str> {
    properties(element).find(|property| property.0 == name).map(|property| property.1)
}
