//! An element of an XML file, with its line for messages.

use roxmltree::Node;

use super::field::{NUMBER, checked_text, is_in_range, truth};
use crate::error::{LayoutError, Result};

#[derive(Clone, Copy)]
pub(super) struct Element<'a>(pub Node<'a, 'a>);

impl<'a> Element<'a> {
    pub(crate) fn children(self, tag: &'a str) -> impl Iterator<Item = Element<'a>> {
        self.0.children().filter(move |child| child.tag_name().name().eq_ignore_ascii_case(tag)).map(Element)
    }

    pub(crate) fn attribute(self, name: &str) -> Option<&'a str> {
        let attribute = self.0.attributes().find(|attribute| attribute.name().eq_ignore_ascii_case(name));
        attribute.map(|attribute| attribute.value()).filter(|value| !value.trim().is_empty())
    }

    pub fn id(self, name: &str) -> Result<String> {
        let text = checked_text(self.attribute(name).unwrap_or_default(), || self.describe(name))?;
        text.ok_or_else(|| self.needs(name, "a name"))
    }

    pub(crate) fn optional_number(self, name: &str) -> Result<Option<f64>> {
        let parse = |text: &str| text.trim().parse().ok().filter(|number| is_in_range(*number));
        self.attribute(name).map(|text| parse(text).ok_or_else(|| self.needs(name, NUMBER))).transpose()
    }

    pub fn number(self, name: &str) -> Result<f64> {
        self.optional_number(name)?.ok_or_else(|| self.needs(name, NUMBER))
    }

    pub(crate) fn is_true(self, name: &str) -> Result<bool> {
        self.attribute(name)
            .map_or(Ok(false), |text| truth(text).ok_or_else(|| self.needs(name, "true or false")))
    }

    /// Where one of its attributes is. This reads the text up to there, so it is only for errors.
    pub(crate) fn describe(self, attribute: &str) -> String {
        let line = self.0.document().text_pos_at(self.0.range().start).row;
        format!("line {line}: `{attribute}` of <{}>", self.0.tag_name().name())
    }

    fn needs(self, attribute: &str, wanted: &'static str) -> LayoutError {
        LayoutError::Value { at: self.describe(attribute), wanted }
    }
}
