//! Reads a sentence before the things of a room. `training/network.py` says the same in Python.
//!
//! The lower layers read the sentence alone. Then a token for each type of thing joins it, and what becomes of those
//! tokens says what is wanted of the things.

use std::ops::Range;

use super::algebra::{dot, gelu, softmax};
use super::weights::{LAYERS, LONGEST, Layer, NARROW, RELATIONS, WIDTH, Weights};

/// Layers that read the sentence alone.
const APART: usize = 3;
/// Each looks at its own share of the width.
const HEADS: usize = 12;
const HEAD: usize = WIDTH / HEADS;

/// What the network says, before anything is decided: the higher a number, the likelier.
#[derive(Clone)]
pub struct Scores {
    /// States of each thing, in the order of [`Weights::labels`].
    pub states: Vec<Vec<f32>>,
    /// For each relation, one thing's to another: `[relation][one][other]`.
    pub related: Vec<Vec<Vec<f32>>>,
    /// Which letters of the text speak of each thing, in shares.
    pub words: Vec<Vec<(Range<usize>, f32)>>,
    /// That nobody said what to do.
    pub hint: f32,
    /// That one has to ask.
    pub ask: f32,
}

/// So many tokens of a text are read at once.
pub const MOST_TOKENS: usize = LONGEST - 2;

impl Weights {
    /// Reads a text, of which no more than [`MOST_TOKENS`] count, before things. They are given by their vectors.
    pub fn scores(&self, text: &str, things: &[Vec<f32>]) -> Scores {
        let mut tokens = self.vocabulary.tokens(text);
        tokens.truncate(MOST_TOKENS);
        let mut x = self.alone(&self.vocabulary.framed(&tokens));
        let words = x.len() / WIDTH;
        x.extend(self.things.row(self.kinds.len()));
        x.extend(things.iter().flatten());
        for layer in &self.layers[APART..LAYERS - 1] {
            x = layer.of(&x, 0);
        }
        let last = self.layers[LAYERS - 1].of(&x, words);
        let (whole, last) = last.split_at(WIDTH);
        let mut thought = self.think.of(last);
        gelu(&mut thought);
        let whole = self.whole.of(whole);
        Scores {
            states: rows(&self.states.of(&thought), self.labels.len()),
            related: self.related(&thought),
            words: self.spoken(
                &thought,
                &x[..words * WIDTH],
                &tokens.iter().map(|t| t.letters.clone()).collect::<Vec<_>>(),
            ),
            hint: whole[0],
            ask: whole[1],
        }
    }

    /// The vector of a type: the one that was learned, or what its name means.
    pub fn thing(&self, kind: &str, name: &str) -> Vec<f32> {
        if let Some(number) = self.kinds.iter().position(|known| known == kind) {
            return self.things.row(number).collect();
        }
        let x = self.alone(&self.vocabulary.framed(&self.vocabulary.tokens(name)));
        let count = (x.len() / WIDTH) as f32;
        (0..WIDTH).map(|i| x.iter().skip(i).step_by(WIDTH).sum::<f32>() / count).collect()
    }

    /// The token vectors of the lower layers.
    pub fn alone(&self, ids: &[usize]) -> Vec<f32> {
        let both =
            |(at, &id): (usize, &usize)| self.tokens.row(id).zip(self.places.row(at)).map(|(a, b)| a + b);
        let mut x: Vec<f32> = ids.iter().enumerate().flat_map(both).collect();
        self.norm.apply(&mut x);
        for layer in &self.layers[..APART] {
            x = layer.of(&x, 0);
        }
        x
    }

    fn related(&self, thought: &[f32]) -> Vec<Vec<Vec<f32>>> {
        let (one, other) = (self.one.of(thought), self.other.of(thought));
        let part = |of: &[f32], i: usize, relation: usize| -> Vec<f32> {
            of[(i * RELATIONS + relation) * NARROW..][..NARROW].to_vec()
        };
        let count = thought.len() / WIDTH;
        let of = |relation: usize| {
            let others: Vec<Vec<f32>> = (0..count).map(|j| part(&other, j, relation)).collect();
            let row = |i: usize| {
                let one = part(&one, i, relation);
                let score =
                    |other: &Vec<f32>| dot(&one, other) / (NARROW as f32).sqrt() + self.bias[relation];
                others.iter().map(score).collect()
            };
            (0..count).map(row).collect()
        };
        (0..RELATIONS).map(of).collect()
    }

    fn spoken(
        &self,
        thought: &[f32],
        read: &[f32],
        letters: &[Range<usize>],
    ) -> Vec<Vec<(Range<usize>, f32)>> {
        let (said, words) = (self.said.of(thought), self.word.of(read));
        let shares = |said: &[f32; NARROW]| {
            let mut shares: Vec<f32> = words
                .as_chunks::<NARROW>()
                .0
                .iter()
                .map(|word| dot(said, word) / (NARROW as f32).sqrt())
                .collect();
            softmax(&mut shares);
            // The first is the mark before the text.
            letters.iter().cloned().zip(shares.into_iter().skip(1)).collect()
        };
        said.as_chunks::<NARROW>().0.iter().map(shares).collect()
    }
}

fn rows(x: &[f32], width: usize) -> Vec<Vec<f32>> {
    x.chunks_exact(width).map(<[f32]>::to_vec).collect()
}

impl Layer {
    /// What becomes of the tokens from `since` on; they look at all.
    pub(crate) fn of(&self, x: &[f32], since: usize) -> Vec<f32> {
        let mut rest = x[since * WIDTH..].to_vec();
        let seen = looked(&self.query.of(&rest), &self.key.of(x), &self.value.of(x));
        add(&mut rest, &self.take.of(&seen));
        self.norm1.apply(&mut rest);
        let mut thought = self.up.of(&rest);
        gelu(&mut thought);
        add(&mut rest, &self.down.of(&thought));
        self.norm2.apply(&mut rest);
        rest
    }
}

fn add(x: &mut [f32], more: &[f32]) {
    x.iter_mut().zip(more).for_each(|(x, more)| *x += more);
}

/// Each token takes of the values as much as its question fits their keys.
fn looked(query: &[f32], key: &[f32], value: &[f32]) -> Vec<f32> {
    let mut seen = vec![0.0; query.len()];
    let mut shares = vec![0.0; key.len() / WIDTH];
    for (query, seen) in query.as_chunks::<WIDTH>().0.iter().zip(seen.as_chunks_mut::<WIDTH>().0) {
        for head in 0..HEADS {
            let part = head * HEAD..(head + 1) * HEAD;
            for (share, key) in shares.iter_mut().zip(key.as_chunks::<WIDTH>().0) {
                *share = dot(&query[part.clone()], &key[part.clone()]) / (HEAD as f32).sqrt();
            }
            softmax(&mut shares);
            let seen = &mut seen[part.clone()];
            for (share, value) in shares.iter().zip(value.as_chunks::<WIDTH>().0) {
                seen.iter_mut().zip(&value[part.clone()]).for_each(|(seen, value)| *seen += share * value);
            }
        }
    }
    seen
}
