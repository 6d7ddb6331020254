//! The values of a file, whatever its format.

use super::number::Notation;
use crate::error::Origin;

#[derive(Clone, Debug)]
pub(crate) struct Node {
    pub at: Origin,
    pub value: Value,
}

#[derive(Clone, Debug)]
pub(crate) enum Value {
    /// JSON's `null`, which is the same as leaving the key out.
    Null,
    Flag(bool),
    Number(f64),
    Text(String),
    /// A cell of a CSV file, and how its column writes numbers.
    Cell(String, Notation),
    List(Vec<Node>),
    /// In the order of the file. A key may occur twice.
    Table(Vec<Entry>),
}

#[derive(Clone, Debug)]
pub(crate) struct Entry {
    pub key: String,
    pub node: Node,
}
