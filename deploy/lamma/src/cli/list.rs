//! An argument with several values.

use std::fmt::Display;
use std::str::FromStr;

/// Values as people list them: `2,8`, `2, 8`, `2; 8,`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct List<T>(pub Vec<T>);

impl<T: FromStr<Err: Display>> FromStr for List<T> {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let parts = text.split([',', ';']).map(str::trim).filter(|part| !part.is_empty());
        let values = parts.map(|part| part.parse().map_err(|error| format!("`{part}`: {error}")));
        match values.collect::<Result<Vec<T>, String>>()? {
            none if none.is_empty() => Err("the list is empty".into()),
            some => Ok(List(some)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lists_are_taken_as_people_write_them() {
        for text in ["2,8", "2, 8", " 2 ;8,", ",2,,8"] {
            assert_eq!(text.parse(), Ok(List(vec![2, 8])), "{text}");
        }
        for text in ["", " , ", "2,x", "2 8"] {
            assert!(text.parse::<List<u16>>().is_err(), "{text}");
        }
    }
}
