//! The file's ids in messages.

/// The most ids that one line names, and the most characters of each.
const MOST_IDS: usize = 4;
const MOST_CHARACTERS: usize = 60;

/// The first few ids, and the number of the others.
pub(crate) fn list<'a>(ids: impl IntoIterator<Item = &'a String>) -> String {
    let mut ids = ids.into_iter();
    let shown = ids.by_ref().take(MOST_IDS).map(|id| String::from_iter(id.chars().take(MOST_CHARACTERS)));
    let shown = Vec::from_iter(shown).join(", ");
    match ids.count() {
        0 => shown,
        more => format!("{shown} and {more} more"),
    }
}
