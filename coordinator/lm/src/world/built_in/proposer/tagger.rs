//! The trained part: a role for each word, and the order of the commands. `training/proposer.py` trains it.

use std::ops::Range;
use std::sync::OnceLock;

use lamma_network::network::MOST_TOKENS;
use lamma_network::roles::{RoleNetwork, Shape};
use lamma_network::weights::{WIDTH, Weights};

use crate::weights::encoder;
use crate::world::words::Word;

/// A role or an order below this probability is not tried.
const LEAST: f32 = 0.01;
/// Below this probability of being a command, nothing is proposed.
const LEAST_COMMAND: f32 = 0.3;

/// What a span of words does in a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    Other,
    /// The robot for the commands that follow.
    Agent,
    /// The robot for the command before.
    By,
    /// A robot that is not to work.
    Unused,
    /// What is moved or changed.
    Theme,
    Except,
    /// Where the theme is to go.
    Destination,
    /// Where a robot is to go.
    Goto,
    /// A place on the way to the one before.
    Via,
    Avoid,
    /// What is done to the theme, if that is not moving it.
    Verb,
    /// The rest of the verb, behind the theme.
    Particle,
    Amount,
    Deadline,
}

/// In the order of the network's outputs.
const ROLES: [Role; 14] = {
    use Role::*;
    [Other, Agent, By, Unused, Theme, Except, Destination, Goto, Via, Avoid, Verb, Particle, Amount, Deadline]
};

/// How the commands of a sentence follow each other.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Order {
    Unordered,
    AsSaid,
    LastFirst,
}

/// In the order of the network's outputs, behind the class of what is no command.
const ORDERS: [Order; 3] = [Order::Unordered, Order::AsSaid, Order::LastFirst];

/// What the world uses a word for, as bits.
pub const ROBOT: usize = 1;
pub const MOVABLE: usize = 2;
pub const FIXED: usize = 4;
pub const ACTION: usize = 8;

/// One way to tag a sentence.
#[derive(Clone, Debug)]
pub struct Tagging {
    /// The words that have a role, in their order.
    pub spans: Vec<(Role, Range<usize>)>,
    pub order: Order,
    pub cost: f32,
}

pub struct Tagger {
    encoder: &'static Weights,
    network: RoleNetwork,
}

/// The runs of equal roles, as indices into [`ROLES`].
fn runs(roles: &[usize]) -> Vec<(usize, Range<usize>)> {
    let mut start = 0;
    let run = |run: &[usize]| {
        start += run.len();
        (run[0], start - run.len()..start)
    };
    roles.chunk_by(|a, b| a == b).map(run).collect()
}

fn likeliest(shares: &[f32]) -> usize {
    (0..shares.len()).max_by(|&a, &b| shares[a].total_cmp(&shares[b])).unwrap_or(0)
}

impl Tagger {
    /// Read once. A unit test makes sure that the file fits.
    pub fn get() -> Option<&'static Self> {
        static TAGGER: OnceLock<Option<Tagger>> = OnceLock::new();
        let read = || {
            let shape = Shape { marks: 2 * ACTION, roles: ROLES.len(), classes: 1 + ORDERS.len() };
            let network = RoleNetwork::read(include_bytes!("../../../../proposer.bin"), shape).ok()?;
            Some(Tagger { encoder: encoder().ok()?, network })
        };
        TAGGER.get_or_init(read).as_ref()
    }

    /// A proposal for a part of a long text would pass the rest over.
    pub(crate) fn can_read(&self, said: &[Word]) -> bool {
        (1..=MOST_TOKENS).contains(&said.len())
            && said.iter().map(|word| self.ids(word).len()).sum::<usize>() <= MOST_TOKENS
    }

    fn ids(&self, word: &Word) -> Vec<usize> {
        let tokens = self.encoder.vocabulary.tokens(&word.text);
        let tokens = if tokens.is_empty() { self.encoder.vocabulary.tokens(".") } else { tokens };
        tokens.into_iter().map(|token| token.id).collect()
    }

    /// A word's meaning, of length 1.
    pub fn vector(&self, word: &Word) -> Vec<f32> {
        let mut sum = vec![0.0; WIDTH];
        for id in self.ids(word) {
            sum.iter_mut().zip(self.encoder.tokens.row(id)).for_each(|(sum, x)| *sum += x);
        }
        let length = lamma_network::algebra::dot(&sum, &sum).sqrt().max(f32::EPSILON);
        sum.into_iter().map(|x| x / length).collect()
    }

    /// The likeliest tagging, and those that differ from it in one span or in the order.
    pub(crate) fn taggings(&self, said: &[Word], marks_of: &dyn Fn(&Word) -> usize) -> Vec<Tagging> {
        let mut ids = self.encoder.vocabulary.framed(&[]);
        let end = ids.split_off(1);
        let mut marks = vec![0];
        let mut firsts = Vec::new();
        for word in said {
            firsts.push(ids.len());
            ids.extend(self.ids(word));
            marks.resize(ids.len(), marks_of(word));
        }
        ids.extend(end);
        marks.push(0);
        let output = self.network.of(self.encoder, &ids, &marks);
        let command = 1.0 - output.classes[0];
        if command < LEAST_COMMAND {
            return Vec::new();
        }
        let shares = Vec::from_iter(firsts.iter().map(|&first| output.tokens[first].as_slice()));
        let orders = &output.classes[1..];
        let best = Vec::from_iter(shares.iter().map(|shares| likeliest(shares)));
        let tagging = |roles: &[usize], order: usize, cost: f32| {
            let spans = runs(roles).into_iter().filter(|(role, _)| *role > 0);
            let spans = spans.map(|(role, words)| (ROLES[role], words)).collect();
            Tagging {
                spans,
                order: ORDERS[order],
                cost: cost - (orders[order] / orders[likeliest(orders)] * command).ln(),
            }
        };
        let likely_orders = (0..orders.len()).filter(|&order| orders[order] >= LEAST * command);
        let mut found = Vec::from_iter(likely_orders.map(|order| tagging(&best, order, 0.0)));
        let second = Vec::from_iter(shares.iter().zip(&best).map(|(shares, &best)| {
            let others = (0..shares.len()).filter(|&role| role != best && shares[role] >= LEAST);
            others.max_by(|&a, &b| shares[a].total_cmp(&shares[b])).unwrap_or(best)
        }));
        // Words that have the same two roles to choose from change together.
        let pairs =
            Vec::from_iter(best.iter().zip(&second).map(|(best, second)| best * ROLES.len() + second));
        for (_, words) in
            runs(&pairs).into_iter().filter(|(_, words)| best[words.start] != second[words.start])
        {
            let mut roles = best.clone();
            roles[words.clone()].copy_from_slice(&second[words.clone()]);
            let cost: f32 =
                words.clone().map(|at| (shares[at][best[at]] / shares[at][second[at]]).ln()).sum();
            found.push(tagging(&roles, likeliest(orders), cost / words.len() as f32));
        }
        found
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::world::words::words;

    #[test]
    fn roles_follow_from_the_wording_and_from_what_the_world_calls_a_word() {
        let marks = |word: &Word| match word.text.as_str() {
            "quern" => MOVABLE,
            "loft" | "scullery" => FIXED,
            _ => 0,
        };
        let taggings = |text: &str| Tagger::get().expect("the file fits").taggings(&words(text), &marks);
        let found = taggings("lug the quern from the loft down to the scullery");
        let best = found.iter().min_by(|a, b| a.cost.total_cmp(&b.cost)).unwrap();
        assert_eq!(best.spans, [(Role::Theme, 1..3), (Role::Destination, 8..10)]);
        assert!(taggings("is the quern still in the loft?").is_empty());
    }
}
