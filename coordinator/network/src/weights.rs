//! What the network has learned, as it lies in the file that `coordinator/lm/training/export.py` writes.
//!
//! Weights are whole numbers of 8 bits, with one factor for each row. The file begins with a line of JSON and ends with
//! a sum of all that stands before.

use serde::Deserialize;

use super::tokens::Vocabulary;

/// The layout that this program reads.
const VERSION: u32 = 1;

/// The first line.
#[derive(Deserialize)]
struct Header {
    version: u32,
    /// Letters of the vocabulary, which follows.
    vocabulary: usize,
    /// Types of things and robots that it was taught.
    kinds: Vec<String>,
    /// States that it was taught, in the order of their groups.
    labels: Vec<String>,
}

/// A layer of weights: as many rows as it gives numbers, as many columns as it takes.
pub struct Matrix {
    pub columns: usize,
    /// Row by row; each is an `i8`.
    pub weights: &'static [u8],
    pub factors: Vec<f32>,
    pub bias: Vec<f32>,
}

/// A scale and a shift for each number.
pub struct Norm {
    pub scale: Vec<f32>,
    pub shift: Vec<f32>,
}

/// One layer of the network.
pub struct Layer {
    pub query: Matrix,
    pub key: Matrix,
    pub value: Matrix,
    pub take: Matrix,
    pub norm1: Norm,
    pub up: Matrix,
    pub down: Matrix,
    pub norm2: Norm,
}

/// Everything.
pub struct Weights {
    pub vocabulary: Vocabulary<'static>,
    pub kinds: Vec<String>,
    pub labels: Vec<String>,
    pub tokens: Matrix,
    pub places: Matrix,
    pub norm: Norm,
    pub layers: Vec<Layer>,
    /// What each of `kinds` starts as, and last what stands for the whole sentence.
    pub things: Matrix,
    pub think: Matrix,
    pub states: Matrix,
    pub one: Matrix,
    pub other: Matrix,
    /// One for each relation.
    pub bias: Vec<f32>,
    pub said: Matrix,
    pub word: Matrix,
    pub whole: Matrix,
}

/// Reads a file's parts one after the other.
pub struct Parts(pub &'static [u8]);

impl Parts {
    fn take(&mut self, count: usize) -> Result<&'static [u8], String> {
        let (part, rest) = self.0.split_at_checked(count).ok_or("the file is truncated")?;
        self.0 = rest;
        Ok(part)
    }

    fn numbers(&mut self, count: usize) -> Result<Vec<f32>, String> {
        let bytes = self.take(4 * count)?.as_chunks::<4>().0.iter();
        Ok(bytes.map(|b| f32::from_le_bytes(*b)).collect())
    }

    pub fn matrix(&mut self, rows: usize, columns: usize) -> Result<Matrix, String> {
        let (factors, bias) = (self.numbers(rows)?, self.numbers(rows)?);
        Ok(Matrix { columns, weights: self.take(rows * columns)?, factors, bias })
    }

    fn norm(&mut self, width: usize) -> Result<Norm, String> {
        Ok(Norm { scale: self.numbers(width)?, shift: self.numbers(width)? })
    }

    pub(crate) fn layer(&mut self, width: usize) -> Result<Layer, String> {
        Ok(Layer {
            query: self.matrix(width, width)?,
            key: self.matrix(width, width)?,
            value: self.matrix(width, width)?,
            take: self.matrix(width, width)?,
            norm1: self.norm(width)?,
            up: self.matrix(4 * width, width)?,
            down: self.matrix(width, 4 * width)?,
            norm2: self.norm(width)?,
        })
    }
}

/// The sizes of the network.
pub const WIDTH: usize = 384;
pub(crate) const LAYERS: usize = 6;
/// How many tokens it reads at once.
pub const LONGEST: usize = 128;
/// The width in which things are compared.
pub(crate) const NARROW: usize = 96;
/// What things have to do with each other: lying in, coming before, being done by.
pub const RELATIONS: usize = 3;

impl Weights {
    /// Reads a file, and says what is wrong with it.
    pub fn read(file: &'static [u8]) -> Result<Self, String> {
        let (body, sum) = file.split_last_chunk::<8>().ok_or("the file is empty")?;
        if checksum(body) != u64::from_le_bytes(*sum) {
            return Err("the file is corrupt".to_owned());
        }
        let line = body.iter().position(|&b| b == b'\n').ok_or("the file has no header line")?;
        let header: Header = serde_json::from_slice(&body[..line]).map_err(|e| e.to_string())?;
        if header.version != VERSION {
            return Err(format!("unsupported file version {}: expected {VERSION}", header.version));
        }
        let mut parts = Parts(&body[line + 1..]);
        let words = std::str::from_utf8(parts.take(header.vocabulary)?).map_err(|e| e.to_string())?;
        let vocabulary = Vocabulary::new(words).ok_or("the vocabulary is missing its marker tokens")?;
        let (tokens, kinds, labels) = (vocabulary.len(), header.kinds.len(), header.labels.len());
        let weights = Self {
            vocabulary,
            kinds: header.kinds,
            labels: header.labels,
            tokens: parts.matrix(tokens, WIDTH)?,
            places: parts.matrix(LONGEST, WIDTH)?,
            norm: parts.norm(WIDTH)?,
            layers: (0..LAYERS).map(|_| parts.layer(WIDTH)).collect::<Result<_, _>>()?,
            things: parts.matrix(kinds + 1, WIDTH)?,
            think: parts.matrix(WIDTH, WIDTH)?,
            states: parts.matrix(labels, WIDTH)?,
            one: parts.matrix(RELATIONS * NARROW, WIDTH)?,
            other: parts.matrix(RELATIONS * NARROW, WIDTH)?,
            bias: parts.numbers(RELATIONS)?,
            said: parts.matrix(NARROW, WIDTH)?,
            word: parts.matrix(NARROW, WIDTH)?,
            whole: parts.matrix(2, WIDTH)?,
        };
        if parts.0.is_empty() { Ok(weights) } else { Err("the file has unexpected trailing data".to_owned()) }
    }
}

/// Every 8 bytes count, and where they stand.
fn checksum(bytes: &[u8]) -> u64 {
    let word = |chunk: &[u8]| chunk.iter().rev().fold(0, |sum, &b| sum << 8 | u64::from(b));
    let (chunks, rest) = bytes.as_chunks::<8>();
    let sum = chunks.iter().fold(0u64, |sum, &chunk| {
        (sum ^ u64::from_le_bytes(chunk)).wrapping_mul(0x9e37_79b9_7f4a_7c15).rotate_left(29)
    });
    (sum ^ word(rest)).wrapping_mul(0x9e37_79b9_7f4a_7c15)
}
