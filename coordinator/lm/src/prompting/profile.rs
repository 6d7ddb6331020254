//! How much a chat model is told, and how far it is trusted.
//!
//! No single setting serves all models. A large model is right more often than the checks of its words, and profits from
//! every fact. A model of a few billion parameters misuses whatever it is told of and does not need, and has to be held to a
//! list of legal commands. `tests/language/ablation.py` measures the checks of both profiles.

/// The environment variable that selects the profile.
pub const VARIABLE: &str = "LAMMA_LM_PROFILE";

/// The tokens that a large model's prompt may spend on facts.
const FACT_TOKENS: usize = 6000;

/// The same in bytes. Lists of names have about three for each token.
pub const FACT_BYTES: usize = 3 * FACT_TOKENS;

/// The kind of model for which requests are built.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Profile {
    /// The prompt has the whole format and all facts that fit, and the schema lists no commands. Doubts about words become
    /// assumptions.
    Large,
    /// The prompt is short, and the schema lists the legal commands. Doubts about words lead to a question.
    Small,
}

impl Profile {
    pub fn named(name: Option<&str>) -> Result<Self, String> {
        match name.map(str::to_ascii_lowercase).as_deref() {
            None | Some("large") => Ok(Self::Large),
            Some("small") => Ok(Self::Small),
            Some(other) => Err(format!("{VARIABLE} is {other:?}; set it to large or small")),
        }
    }

    pub(crate) fn is_large(self) -> bool {
        self == Self::Large
    }

    /// Its name in a cassette, which leaves the default out.
    pub(crate) fn stored(self) -> Option<String> {
        (self == Self::Small).then(|| "small".to_owned())
    }
}

/// How many of some texts fit into the budget for facts, if they are taken in this order.
pub fn fitting(texts: impl IntoIterator<Item = impl AsRef<str>>) -> usize {
    let mut bytes = 0;
    let fits = |text: &_| {
        bytes += AsRef::<str>::as_ref(text).len() + 1;
        bytes <= FACT_BYTES
    };
    texts.into_iter().take_while(fits).count()
}
