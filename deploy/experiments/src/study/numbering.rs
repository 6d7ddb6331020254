//! The numbers of a study's worlds and runs in its folder and its log. They stay the same when the study grows: what a
//! later design adds is numbered after all that there was.

use std::collections::HashMap;

use lamma_domains::seed::Seed;
use serde_json::json;

use super::design::{Design, Planned, ToDraw};
use crate::engine::runner::key;

/// Where a block or a run first appeared.
#[derive(Clone, Copy)]
struct Origin {
    number: usize,
    design: usize,
    /// Its index in that design.
    index: usize,
}

/// The numbers of the last design's blocks and runs.
pub struct Numbering<'a> {
    /// The study as it has grown, with its present form last.
    designs: Vec<&'a Design>,
    draws: Vec<ToDraw>,
    blocks: Vec<Origin>,
    runs: Vec<Origin>,
}

impl<'a> Numbering<'a> {
    /// The error names an earlier run that the last design lacks.
    pub fn of(designs: Vec<&'a Design>) -> Result<Self, String> {
        let (blocks, runs): (Vec<_>, Vec<_>) = designs.iter().copied().map(hashes).unzip();
        let ((blocks, _), (runs, dropped)) = (origins(&blocks), origins(&runs));
        let draws = designs.iter().map(|design| design.to_draw()).collect();
        match dropped {
            Some(run) => Err(designs[run.design].name_of(run.index)),
            None => Ok(Numbering { designs, draws, blocks, runs }),
        }
    }

    pub(crate) fn block(&self, block: usize) -> usize {
        self.blocks[block].number
    }

    /// Runs of earlier forms of the study have lower numbers.
    pub fn run(&self, run: usize) -> usize {
        self.runs[run].number
    }

    /// The folder of a run, relative to the study's folder.
    pub(crate) fn run_folder(&self, run: usize) -> String {
        format!("runs/run-{}", self.runs[run].number + 1)
    }

    pub(crate) fn run_key(&self, run: usize) -> String {
        let Origin { number, design, index } = self.runs[run];
        key("run", number, &self.designs[design].name_of(index))
    }

    /// Whether a method was added when others had their runs already.
    pub(crate) fn has_added_methods(&self) -> bool {
        let methods = |design: &Design| design.dimensions().last().map(|methods| methods.levels.len());
        self.designs.windows(2).any(|pair| methods(pair[0]) != methods(pair[1]))
    }

    /// What each design draws, with the present one last.
    pub(crate) fn draws(&self) -> &[ToDraw] {
        &self.draws
    }

    /// The key of what a block has drawn for these levels of the faults, and these variants of its task.
    pub(crate) fn case_key(&self, block: usize, levels: &[Vec<String>], variants: &[Vec<String>]) -> String {
        let Origin { number, design, index } = self.blocks[block];
        let (first, mut name) =
            (&self.draws[design], format!("seed {}", self.designs[design].block(index).seed));
        if first.faults != levels {
            name += &format!(", {}", json!(levels));
        }
        if first.variants != variants && !variants.is_empty() {
            name += &format!(", with {}", json!(variants));
        }
        key("case", number, &name)
    }
}

/// For each block and each run, a hash of all that the design says about it.
fn hashes(design: &Design) -> (Vec<u64>, Vec<u64>) {
    let of_block = |block: usize| {
        let block = design.block(block);
        Seed::new(block.seed, &[&json!([block.task, block.id, block.seed]).to_string()]).next_u64()
    };
    let blocks = Vec::from_iter((0..design.blocks()).map(of_block));
    let (levels, _) = design.faults();
    let of_run = |run: usize| {
        let Planned { block, cell } = design.run(run);
        let faults = &levels[design.fault_level(&cell)];
        let words = json!([design.method_of(run), design.options(&cell), faults]).to_string();
        Seed::new(blocks[block], &[&words]).next_u64()
    };
    let runs = (0..design.runs()).map(of_run).collect();
    (blocks, runs)
}

/// Given the hashes of each design's items: the origins of the last design's, and the first item that it lacks.
fn origins(designs: &[Vec<u64>]) -> (Vec<Origin>, Option<Origin>) {
    let (mut known, mut last) = (HashMap::new(), Vec::new());
    for (design, hashes) in designs.iter().enumerate() {
        // Two levels may mean the same, and still have a run each.
        let mut copies: HashMap<u64, usize> = HashMap::new();
        last.clear();
        for (index, hash) in hashes.iter().enumerate() {
            let item = (*hash, *copies.entry(*hash).and_modify(|count| *count += 1).or_default());
            let number = known.len();
            known.entry(item).or_insert(Origin { number, design, index });
            last.push(item);
        }
    }
    let kept = last.iter().filter_map(|item| known.remove(item)).collect();
    (kept, known.into_values().min_by_key(|origin| origin.number))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_run_keeps_its_key_and_folder_when_a_level_is_put_before_it() {
        let design = |robots| {
            Design::parse(&format!("seeds = 1\n[task]\nexample = 'warehouse'\n[factors]\nrobots = {robots}"))
                .unwrap()
        };
        let (small, grown) = (design("[4]"), design("[2, 4]"));
        let numbering = Numbering::of(vec![&small, &grown]).unwrap();
        assert_eq!(numbering.run_key(1), "run 1: seed 0, method = lamma");
        assert_eq!((numbering.run_folder(0), numbering.block(0)), ("runs/run-2".into(), 1));
        assert!(Numbering::of(vec![&grown, &small]).is_err_and(|run| run.contains("robots = 2")));
    }
}
