//! The manual is read in the repository too, so its pages contain their code. A block marked `LANGUAGE from=PATH` is a
//! copy of that file. After a file has changed, this command updates the copies:
//!
//! `LAMMA_REFRESH=1 cargo test -p lamma-tests --test integration listings`

use std::fs;

use super::root;

/// The page with the present content of each file in its block.
fn refreshed(page: &str, read: impl Fn(&str) -> String) -> String {
    let (mut text, mut is_in_copy) = (String::new(), false);
    for line in page.split_inclusive('\n') {
        let fence = line.strip_prefix("```");
        if fence.is_some() || !is_in_copy {
            text.push_str(line);
        }
        if let Some(kind) = fence {
            let file = kind.split_whitespace().find_map(|word| word.strip_prefix("from="));
            text.extend(file.map(|file| format!("{}\n", read(file).trim_end())));
            is_in_copy = file.is_some();
        }
    }
    text
}

#[test]
fn only_a_marked_block_is_replaced() {
    let page = |code: &str| format!("a\n```lisp from=f\n{code}```\nb\n```sh\nc\n```\n");
    assert_eq!(refreshed(&page("old\nlines\n"), |file| format!("new {file}")), page("new f\n"));
}

#[test]
fn the_manuals_listings_are_equal_to_their_files() {
    let read =
        |file: &str| fs::read_to_string(root().join(file)).unwrap_or_else(|error| panic!("{file}: {error}"));
    let files =
        ["docs", "docs/modelling"].into_iter().flat_map(|folder| fs::read_dir(root().join(folder)).unwrap());
    let mut stale = Vec::new();
    for path in
        files.map(|file| file.unwrap().path()).filter(|path| path.extension().is_some_and(|it| it == "md"))
    {
        let page = fs::read_to_string(&path).unwrap();
        assert!(
            !page.contains("{{#"),
            "{}: mark a block with `from=PATH` in place of an include",
            path.display()
        );
        let fresh = refreshed(&page, read);
        if fresh != page && std::env::var_os("LAMMA_REFRESH").is_some() {
            fs::write(&path, fresh).unwrap();
        } else if fresh != page {
            stale.push(path);
        }
    }
    assert!(
        stale.is_empty(),
        "listings differ from their files; run this test with LAMMA_REFRESH=1: {stale:#?}"
    );
}
