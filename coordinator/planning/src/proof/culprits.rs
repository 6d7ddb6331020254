//! Which of the things that are unavailable make a goal unreachable.
//!
//! A standing team runs an [`Examination`] when it checks a mission. Each [`Hindrance`] is one unavailable thing, such
//! as a robot or a closed lane, and the *culprits* are a minimal set of them whose return would void the proof.

use std::sync::atomic::AtomicBool;

use lamma_planner::{Literal, WorldState};

use super::minimal_subset::minimal_subset;
use super::mutex::refute_by_mutex;
use super::refute::{Proof, refute};
use crate::mission::bans::Ban;
use crate::plan::request::Request;

/// What one unavailable thing means for a search.
#[derive(Clone, Debug, Default)]
pub struct Hindrance {
    /// The steps that cannot be taken.
    pub bans: Vec<Ban>,
    /// The literals that would hold if the thing were available, and do not.
    pub lacking: Vec<Literal>,
    /// The member that takes no steps.
    pub absent: Option<usize>,
}

impl Hindrance {
    pub fn banning(bans: impl IntoIterator<Item = Ban>) -> Hindrance {
        Hindrance { bans: bans.into_iter().collect(), ..Hindrance::default() }
    }

    pub fn impose(&self, request: &mut Request) {
        request.bans.extend_from_slice(&self.bans);
        for literal in &self.lacking {
            set(&mut request.state, literal, !literal.holds);
        }
        request.available.retain(|member| Some(*member) != self.absent);
    }

    fn lift(&self, request: &mut Request) {
        for literal in &self.lacking {
            set(&mut request.state, literal, literal.holds);
        }
        if let Some(member) = self.absent
            && let Err(position) = request.available.binary_search(&member)
        {
            request.available.insert(position, member);
        }
    }
}

fn set(state: &mut WorldState, literal: &Literal, holds: bool) {
    if holds {
        state.facts.insert(literal.atom.clone());
    } else {
        state.facts.remove(&literal.atom);
    }
}

/// A bounded search for a proof that a request is impossible under some hindrances.
#[derive(Debug)]
pub struct Examination {
    /// The request, without the bans of the hindrances.
    pub request: Request,
    pub hindrances: Vec<Hindrance>,
}

/// What an [`Examination`] has found.
#[derive(Debug, PartialEq)]
pub enum Finding {
    /// There is no proof.
    Undecided,
    /// It is impossible also without any hindrance, for this reason.
    Impossible(String),
    /// The proof fails once the hindrances at these positions are lifted, and none of them can be left out.
    Hindered(Vec<usize>),
}

impl Examination {
    pub fn run(&self, cancel: &AtomicBool) -> Finding {
        let all = Vec::from_iter(0..self.hindrances.len());
        if let Some(why) = refute_by_mutex(&self.request) {
            return Finding::Impossible(why);
        }
        if all.is_empty() {
            return refute(&self.request, cancel).map_or(Finding::Undecided, Finding::Impossible);
        }
        // Finding the culprits takes many further proofs. So the quick proof by relaxation is used for all of them if
        // it suffices here.
        let hindered = self.without(&[]);
        let proofs = [Proof::Relaxation, Proof::Search];
        let Some(proof) = proofs.into_iter().find(|proof| proof.refutes(&hindered, cancel)) else {
            return Finding::Undecided;
        };
        if let Some(why) = refute(&self.without(&all), cancel) {
            return Finding::Impossible(why);
        }
        let is_enough = |lifted: &[usize]| !proof.refutes(&self.without(lifted), cancel);
        Finding::Hindered(minimal_subset(&[], &all, &is_enough))
    }

    /// The request under all hindrances but those at these positions.
    fn without(&self, lifted: &[usize]) -> Request {
        let mut request = self.request.clone();
        for &position in lifted {
            self.hindrances[position].lift(&mut request);
        }
        // The remaining hindrances are imposed after the lifting, since one robot may be absent for two reasons.
        for (_, hindrance) in self.hindrances.iter().enumerate().filter(|(at, _)| !lifted.contains(at)) {
            hindrance.impose(&mut request);
        }
        request
    }
}
