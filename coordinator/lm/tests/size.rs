//! The rule-based parts stay small: better understanding is to come from training or from a chat model.

fn lines(folder: &str) -> usize {
    let files = std::fs::read_dir(format!("{}/src/{folder}", env!("CARGO_MANIFEST_DIR"))).expect(folder);
    let text = |file: std::fs::DirEntry| std::fs::read_to_string(file.path()).expect("a file, not a folder");
    files.flatten().map(|file| text(file).lines().count()).sum()
}

#[test]
fn the_matcher_and_the_household_model_stay_within_their_line_limits() {
    for (folder, limit) in [("world/matcher", 1000), ("offline", 4500)] {
        assert!(lines(folder) < limit, "src/{folder} has {} lines; the limit is {limit}", lines(folder));
    }
}
