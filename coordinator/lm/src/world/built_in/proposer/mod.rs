//! Proposes readings where the grammar has none. They are acted on only after confirmation, or with `--assume`.
//!
//! `tagger` gives each word a role, knowing only which words the world uses for its robots, objects and actions. `names`
//! finds the objects that a span of words may mean, `frames` groups the spans into commands, and `rewrite` puts those
//! into plain sentences. The grammar reads these, so a proposal is always a mission that the user could have typed.

mod frames;
mod names;
mod rewrite;
mod tagger;

use crate::Note;
use crate::world::words::words;
use crate::world::{Meaning, WorldRequest};
use names::Names;
use rewrite::Rewriter;
use tagger::Tagger;

/// So many plain sentences go to the grammar.
const MOST_READS: usize = 8;
/// A sentence that costs so much more than the best reading is not read.
const BEAM: f32 = 4.5;
/// Few commands ask for what is so already.
const HOLDS_ALREADY: f32 = 1.5;
/// `--assume` takes no proposal that costs more: one with a name that is only guessed, for example.
const ASSUMABLE: f32 = 1.5;

/// A reading, and how unlikely it is: roughly its negative log-probability.
pub struct Proposal {
    pub meaning: Meaning,
    cost: f32,
}

impl Proposal {
    pub(crate) fn may_be_assumed(&self) -> bool {
        self.cost <= ASSUMABLE
    }
}

/// The likeliest readings first. `read` is the grammar.
pub fn propose(request: &WorldRequest<'_>, read: &dyn Fn(&str) -> Option<Meaning>) -> Vec<Proposal> {
    let Some(tagger) = Tagger::get() else { return Vec::new() };
    let said = words(request.instruction);
    if !tagger.can_read(&said) {
        return Vec::new();
    }
    let names = Names::new(request, tagger);
    let rewriter = Rewriter::new(request, &names, &said);
    let mut taggings = tagger.taggings(&said, &|word| names.marks(word));
    taggings
        .extend(Vec::from_iter(taggings.iter().filter_map(|tagging| rewriter.without_strangers(tagging))));
    let mut sentences = Vec::from_iter(taggings.iter().flat_map(|tagging| rewriter.sentences(tagging)));
    sentences.sort_by(|a, b| a.cost.total_cmp(&b.cost));
    let state = request.vocabulary.state(request.facts);
    let mut tried: Vec<String> = Vec::new();
    let mut proposals: Vec<Proposal> = Vec::new();
    for sentence in sentences {
        if tried.len() == MOST_READS || proposals.iter().any(|it| sentence.cost > it.cost + BEAM) {
            break;
        }
        if tried.contains(&sentence.text) {
            continue;
        }
        if let Some(mut meaning) = read(&sentence.text) {
            let holds = meaning.steps.iter().all(|step| state.holds(&step.goal));
            meaning.assumptions.push(Note::remark(format!(
                "the trained model interpreted the instruction as \"{}\"",
                sentence.text
            )));
            proposals
                .push(Proposal { meaning, cost: sentence.cost + if holds { HOLDS_ALREADY } else { 0.0 } });
        }
        tried.push(sentence.text);
    }
    proposals.sort_by(|a, b| a.cost.total_cmp(&b.cost));
    proposals
}
