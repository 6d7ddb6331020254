//! A small head on the frozen encoder that tags each token by what the instruction wants of it, independently of the
//! scene. `training/tagger.py` trains it.

use std::ops::Range;

use super::windows::windows;
use lamma_network::algebra::softmax;
use lamma_network::network::MOST_TOKENS;
use lamma_network::weights::{Matrix, Parts, WIDTH, Weights};

const HIDDEN: usize = 96;
/// The convolution sees this many tokens on each side.
const REACH: usize = 3;
const WINDOW: usize = (2 * REACH + 1) * HIDDEN;
/// The usage counts that each token has: anywhere, first in a clause, after a determiner, and as a requested object.
const ROLES: usize = 4;
/// The encoder's vector and the counts, padded to a multiple of 16.
const INPUT: usize = WIDTH + 16;

/// A token's probabilities.
pub struct Tag {
    pub span: Range<usize>,
    /// It names a household object that something is to be done with.
    pub requested: f32,
    /// The same for an object that no scene has.
    pub unknown: f32,
    /// It is part of a request that no skill fulfils.
    pub impossible: f32,
}

pub struct Tagger {
    layers: [Matrix; 3],
    /// How often the doable training sentences have each token in each role: logarithms, in sixteenths.
    usage: &'static [[u8; ROLES]],
}

impl Tagger {
    pub fn new() -> Result<Self, String> {
        let mut file = Parts(include_bytes!("../../../tagger.bin"));
        let layers = [file.matrix(HIDDEN, INPUT)?, file.matrix(HIDDEN, WINDOW)?, file.matrix(4, HIDDEN)?];
        Ok(Self { layers, usage: file.0.as_chunks().0 })
    }

    pub(crate) fn tags(&self, text: &str, weights: &Weights) -> Vec<Tag> {
        let relu = |x: Vec<f32>| x.into_iter().map(|x| x.max(0.0)).collect::<Vec<_>>();
        let ([project, convolve, classify], mut tags) = (&self.layers, Vec::new());
        for part in windows(text, &weights.vocabulary).into_iter().map(|window| window.letters) {
            let mut tokens = weights.vocabulary.tokens(&text[part.clone()]);
            tokens.truncate(MOST_TOKENS);
            let (ids, mut input) = (weights.vocabulary.framed(&tokens), Vec::new());
            for (vector, id) in weights.alone(&ids).as_chunks::<WIDTH>().0.iter().zip(&ids) {
                input.extend(
                    vector.iter().copied().chain(self.usage[*id].map(|log| 2.0 - f32::from(log) / 16.0)),
                );
                input.resize(input.len().next_multiple_of(INPUT), 0.0);
            }
            let padding = [0.0; REACH * HIDDEN];
            let padded = [&padding[..], &relu(project.of(&input)), &padding].concat();
            let stacked: Vec<f32> = padded.windows(WINDOW).step_by(HIDDEN).flatten().copied().collect();
            let mut scores = classify.of(&relu(convolve.of(&stacked)));
            for (token, shares) in tokens.iter().zip(scores.as_chunks_mut::<4>().0.iter_mut().skip(1)) {
                softmax(shares);
                let span = part.start + token.letters.start..part.start + token.letters.end;
                tags.push(Tag { span, requested: shares[1], unknown: shares[2], impossible: shares[3] });
            }
        }
        tags
    }
}
