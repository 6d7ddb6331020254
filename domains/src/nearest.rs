//! "Did you mean …": the nearest of the known names.

/// The candidate nearest to `word`, ignoring case, if it is near enough to be meant.
///
/// Distance is Damerau-Levenshtein with adjacent transpositions ("optimal string alignment"); up to a third
/// of the word may differ, at least one letter. Of equally near candidates the first is taken.
pub fn nearest<'a>(word: &str, candidates: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    let allowed = (word.chars().count() / 3).max(1);
    candidates
        .into_iter()
        .map(|c| (distance(&word.to_ascii_lowercase(), &c.to_ascii_lowercase()), c))
        .filter(|(d, _)| *d <= allowed)
        .min_by_key(|(d, _)| *d)
        .map(|(_, c)| c)
}

/// `; did you mean …?` or nothing: for the end of an error message.
pub fn hint<'a>(word: &str, candidates: impl IntoIterator<Item = &'a str>) -> String {
    nearest(word, candidates).map(|c| format!("; did you mean `{c}`?")).unwrap_or_default()
}

/// Whether two names are one as people type them: letter case, spaces, `_` and `-` do not count.
pub fn same(a: &str, b: &str) -> bool {
    fn letters(name: &str) -> impl Iterator<Item = u8> {
        name.bytes().filter(|c| !matches!(c, b' ' | b'_' | b'-')).map(|c| c.to_ascii_lowercase())
    }
    a == b || letters(a).eq(letters(b))
}

/// How many single-letter edits and swaps of neighbours lead from one word to the other.
pub fn distance(a: &str, b: &str) -> usize {
    strsim::osa_distance(a, b)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_slip_is_found_and_a_stranger_is_not() {
        let names = ["Lettuce", "Laptop", "Fridge", "Pen", "Pencil"];
        assert_eq!(nearest("letuce", names), Some("Lettuce"));
        assert_eq!(nearest("Labtop", names), Some("Laptop"));
        assert_eq!(nearest("Pensil", names), Some("Pencil"));
        assert_eq!(nearest("Firdge", names), Some("Fridge"));
        assert_eq!(nearest("Zeppelin", names), None);
    }
}
