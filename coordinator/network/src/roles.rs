//! Two fine-tuned layers on the frozen lower ones, which give each token a role and the sentence a class.
//! `training/proposer.py` says the same in Python.

use super::algebra::softmax;
use super::weights::{Layer, Matrix, Parts, WIDTH, Weights};

/// How many numbers there are of each sort.
#[derive(Clone, Copy)]
pub struct Shape {
    /// What a token may be marked with.
    pub marks: usize,
    pub roles: usize,
    pub classes: usize,
}

pub struct RoleNetwork {
    marks: Matrix,
    layers: [Layer; 2],
    roles: Matrix,
    classes: Matrix,
}

/// Probabilities.
pub struct Roles {
    /// Of each role, for each token.
    pub tokens: Vec<Vec<f32>>,
    /// Of each class of the sentence.
    pub classes: Vec<f32>,
}

impl RoleNetwork {
    pub fn read(file: &'static [u8], shape: Shape) -> Result<Self, String> {
        let mut parts = Parts(file);
        let network = Self {
            marks: parts.matrix(shape.marks, WIDTH)?,
            layers: [parts.layer(WIDTH)?, parts.layer(WIDTH)?],
            roles: parts.matrix(shape.roles, WIDTH)?,
            classes: parts.matrix(shape.classes, WIDTH)?,
        };
        if parts.0.is_empty() { Ok(network) } else { Err("the file has unexpected trailing data".to_owned()) }
    }

    /// `ids` are framed tokens, and `marks` has a number for each.
    pub fn of(&self, lower: &Weights, ids: &[usize], marks: &[usize]) -> Roles {
        let mut x = lower.alone(ids);
        for (token, &mark) in x.as_chunks_mut::<WIDTH>().0.iter_mut().zip(marks) {
            token.iter_mut().zip(self.marks.row(mark)).for_each(|(x, more)| *x += more);
        }
        for layer in &self.layers {
            x = layer.of(&x, 0);
        }
        let mut classes = self.classes.of(&x[..WIDTH]);
        softmax(&mut classes);
        let scores = self.roles.of(&x);
        let mut tokens = Vec::from_iter(scores.chunks_exact(self.roles.factors.len()).map(<[f32]>::to_vec));
        tokens.iter_mut().for_each(|token| softmax(token));
        Roles { tokens, classes }
    }
}
