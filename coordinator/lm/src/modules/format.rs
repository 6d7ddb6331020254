//! The versions of what is sent to a chat model.

/// How requests are built around the texts. The earlier formats serve only to replay their cassettes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    V3,
    V4,
    Current,
}
