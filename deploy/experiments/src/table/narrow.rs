//! A table in a terminal that is narrower than its rows. Text wraps between words, and columns that still have no room go
//! into a further block, which repeats the first column.

use console::measure_text_width;
use textwrap::{Options, WordSeparator, WordSplitter};

use super::{Table, is_figure, padded};

/// The space before each column.
const GAP: usize = 2;
/// Text in a narrower column is harder to read than a further block.
const NARROWEST_TEXT: usize = 20;

impl Table {
    /// As [`Table::text`], in lines of at most `width` columns. Only a single word or figure can exceed that.
    pub fn text_within(&self, width: usize) -> String {
        let bare = Table { title: String::new(), notes: Vec::new(), ..self.clone() }.text();
        let mut lines = wrapped(&self.title, width);
        if bare.lines().all(|line| measure_text_width(line) <= width) {
            lines.extend(bare.lines().skip(1).map(String::from));
        } else {
            let blocks = self.blocks(width).into_iter().map(|columns| self.block(&columns, width).join("\n"));
            lines.push(Vec::from_iter(blocks).join("\n\n"));
        }
        lines.extend(self.notes.iter().flat_map(|note| wrapped(note, width)));
        lines.join("\n") + "\n"
    }

    /// A block has no line for the groups, so each head names its own.
    fn head(&self, column: usize) -> String {
        match self.spans().find(|(_, columns)| columns.contains(&column)) {
            Some((group, _)) => format!("{group}: {}", self.heads[column]),
            None => self.heads[column].into(),
        }
    }

    fn least_width(&self, column: usize) -> usize {
        let longest_word = |text: &str| text.split_whitespace().map(measure_text_width).max().unwrap_or(0);
        let needs = |cell: &String| match measure_text_width(cell) {
            length if is_figure(cell) => length,
            length => longest_word(cell).max(length.min(NARROWEST_TEXT)),
        };
        let cells = self.rows.iter().filter_map(|row| row.get(column));
        cells.map(needs).fold(longest_word(&self.head(column)), usize::max)
    }

    /// The columns of each block.
    fn blocks(&self, width: usize) -> Vec<Vec<usize>> {
        let needs = |column| self.least_width(column) + GAP;
        let (mut blocks, mut block, mut used) = (Vec::new(), vec![0], needs(0));
        for column in 1..self.heads.len() {
            if block.len() > 1 && used + needs(column) > width {
                blocks.push(std::mem::replace(&mut block, vec![0]));
                used = needs(0);
            }
            block.push(column);
            used += needs(column);
        }
        blocks.push(block);
        blocks
    }

    fn block(&self, columns: &[usize], width: usize) -> Vec<String> {
        let mut widths = Vec::from_iter(columns.iter().map(|&column| self.least_width(column)));
        let wanted =
            Vec::from_iter(columns.iter().map(|&it| self.width(it).max(measure_text_width(&self.head(it)))));
        for _ in widths.iter().map(|least| least + GAP).sum::<usize>()..width {
            let neediest = (0..widths.len())
                .filter(|&at| wanted[at] > widths[at])
                .max_by_key(|&at| wanted[at] - widths[at]);
            let Some(at) = neediest else { break };
            widths[at] += 1;
        }
        let heads = columns.iter().map(|&column| (self.head(column), self.is_figures(column)));
        let mut lines = side_by_side(heads, &widths);
        for row in &self.rows {
            let cells = columns.iter().map(|&column| row.get(column).cloned().unwrap_or_default());
            lines.extend(side_by_side(cells.map(|cell| (cell.clone(), is_figure(&cell))), &widths));
        }
        lines
    }
}

/// The lines of one row. Each cell comes with whether it is aligned to the right.
fn side_by_side(cells: impl Iterator<Item = (String, bool)>, widths: &[usize]) -> Vec<String> {
    let cells = Vec::from_iter(
        cells.zip(widths).map(|((text, right), &width)| (wrapped(&text, width), right, width)),
    );
    let height = cells.iter().map(|(lines, ..)| lines.len()).max().unwrap_or(0);
    let line = |number: usize| {
        let parts = cells.iter().map(|(lines, right, width)| {
            padded(lines.get(number).map_or("", String::as_str), *width, *right)
        });
        String::from_iter(parts).trim_end().to_owned()
    };
    (0..height).map(line).collect()
}

/// The words in lines of at most `width` columns. A longer word, such as a path, stays whole.
pub(crate) fn wrapped(text: &str, width: usize) -> Vec<String> {
    let options = Options::new(width)
        .word_separator(WordSeparator::AsciiSpace)
        .word_splitter(WordSplitter::NoHyphenation)
        .break_words(false);
    let words = Vec::from_iter(text.split_whitespace()).join(" ");
    textwrap::fill(&words, options).lines().map(String::from).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_word_and_figure_stays_whole_at_any_width() {
        let row = [
            "kill r1 at time 3 + fail any at time random",
            "0.95 [0.90, 1.00]",
            "12",
            "r1 exited with signal 9",
        ];
        let table = Table {
            title: "Each run".into(),
            heads: vec!["fault", "goal share", "extra steps", "evidence or reason"],
            rows: vec![row.map(String::from).into()],
            notes: vec!["goal share: the fraction of the reachable goal that was achieved".into()],
            ..Table::default()
        };
        assert_eq!(table.text_within(200), table.text());
        for width in 44..120 {
            let text = table.text_within(width);
            assert!(text.lines().all(|line| measure_text_width(line) <= width), "{width}:\n{text}");
            let words = Vec::from_iter(text.split_whitespace());
            assert!(table.text().split_whitespace().all(|word| words.contains(&word)), "{width}:\n{text}");
            assert!(text.contains(row[1]), "{width}:\n{text}");
        }
    }

    #[test]
    fn wide_characters_line_up() {
        let rows = [["仓库 入口 东侧 装卸 平台 一号", "12"], ["dock", "3"]];
        let rows = rows.map(|row| row.map(String::from).into()).into();
        let table = Table { title: "t".into(), heads: vec!["place", "runs"], rows, ..Table::default() };
        let widths = |text: String| Vec::from_iter(text.lines().skip(1).map(measure_text_width));
        assert_eq!(widths(table.text()), [37; 3]);
        assert_eq!(widths(table.text_within(30)), [30, 30, 11, 30]);
    }
}
