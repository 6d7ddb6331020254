//! The kinds of warning about a world: their stable codes, and the text behind `lamma explain CODE`.
//!
//! `lamma-checks` finds the mistakes. `allow` in `world.toml` silences a kind by its code.

use lamma_pddl::Name;
use lamma_pddl::suggest::did_you_mean;
use serde::Deserialize;

use crate::text::printable;

const PREFIX: &str = "world::";

/// A kind of warning: valid PDDL that describes no real site.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(try_from = "String")]
pub enum Check {
    /// A robot or load can be in two places.
    TwoPlaces,
    /// A robot or load is in no place.
    NoPlace,
    /// A move does not need its origin.
    OriginNotRequired,
    /// A robot works where it is not.
    WorkFromAfar,
    /// A resource is taken and never given back.
    NeverGivenBack,
    /// A resource is used without a test.
    ResourceNotRequired,
    /// A resource is tested and not used up.
    ResourceNotTaken,
    /// A place or gripper is neither free nor in use.
    NeverAvailable,
    /// An action contradicts itself, or has no object for a parameter.
    NeverPossible,
    /// A number that an action reads has no value.
    MissingNumber,
    /// No lane leads out of a place.
    DeadEnd,
    /// Nothing reads a fact or number of the problem.
    UnusedFact,
    /// An object of an agent type has no action.
    NoAction,
    /// A standing team cannot keep a reserve for a battery.
    NoReserve,
}

impl Check {
    /// Every check.
    pub const ALL: [Check; 14] = [
        Check::TwoPlaces,
        Check::NoPlace,
        Check::OriginNotRequired,
        Check::WorkFromAfar,
        Check::NeverGivenBack,
        Check::ResourceNotRequired,
        Check::ResourceNotTaken,
        Check::NeverAvailable,
        Check::NeverPossible,
        Check::MissingNumber,
        Check::DeadEnd,
        Check::UnusedFact,
        Check::NoAction,
        Check::NoReserve,
    ];

    /// The check with this code, with or without `world::` in front.
    pub fn named(code: &str) -> Option<Check> {
        Check::ALL
            .into_iter()
            .find(|check| check.code() == code || check.code().strip_prefix(PREFIX) == Some(code))
    }

    /// Its name in warnings and in `allow`.
    pub fn code(self) -> &'static str {
        match self {
            Check::TwoPlaces => "world::two-places",
            Check::NoPlace => "world::no-place",
            Check::OriginNotRequired => "world::origin-not-required",
            Check::WorkFromAfar => "world::work-from-afar",
            Check::NeverGivenBack => "world::never-given-back",
            Check::ResourceNotRequired => "world::resource-not-required",
            Check::ResourceNotTaken => "world::resource-not-taken",
            Check::NeverAvailable => "world::never-available",
            Check::NeverPossible => "world::never-possible",
            Check::MissingNumber => "world::missing-number",
            Check::DeadEnd => "world::dead-end",
            Check::UnusedFact => "world::unused-fact",
            Check::NoAction => "world::no-action",
            Check::NoReserve => "world::no-reserve",
        }
    }

    /// What it finds, how to mend that, and when it is no mistake.
    pub fn explanation(self) -> &'static str {
        match self {
            Check::TwoPlaces => {
                "A robot or a load can be in two places at once. A fact stays true until an effect deletes \
                 it, so an action that adds (at ?x ?to) must also delete (at ?x ?from). A durative action \
                 must delete a load's place at its start, or a second robot can take the same load, and \
                 must add a robot's new place at its end. `:init` must give each object one place. The goal \
                 describes only the final state, so it cannot list intermediate places. You can ignore this \
                 warning if the object represents an unlimited supply."
            }
            Check::NoPlace => {
                "A robot or a load has no location, so no action can use it. Either `:init` gives it no \
                 place, or an action deletes its place and adds no other fact about it. You can ignore this \
                 warning for an object that is added later by an observation, or that leaves the site \
                 permanently."
            }
            Check::OriginNotRequired => {
                "An action deletes the place of a robot or load without requiring it. Deleting a fact that does not \
                 hold is allowed in PDDL, so a plan may use any origin: the object appears at the \
                 destination while also staying where it was. Add the deleted fact to the action's condition."
            }
            Check::WorkFromAfar => {
                "An action works at a place or on an object, but no condition ties that to the robot's \
                 location. A plan may then perform the action from anywhere. Add a location condition, such as \
                 (robot-at ?r ?p). You can ignore this warning for actions that a robot performs remotely."
            }
            Check::NeverGivenBack => {
                "An action takes a resource, such as a free place, an empty gripper, a machine or a part of \
                 a robot's capacity, and the resource is not released after use. It can be used \
                 only once, so larger tasks have no plan. Release it in the action that leaves the place, \
                 puts the load down or ends the work. You can ignore this warning for consumable resources."
            }
            Check::ResourceNotRequired => {
                "An action uses a resource without testing that it is available. Two robots can then share \
                 a place that holds only one, a gripper can hold two loads, or a battery can fall below \
                 zero. Add the test to the action's condition. You can ignore this warning for a number \
                 that is only a counter."
            }
            Check::ResourceNotTaken => {
                "A resource stays available while it is in use, so its limit has no effect. This happens \
                 when an action tests the resource without deleting or lowering it, when a durative action \
                 does so only at its end, or when `:init` marks an occupied place as free. It also happens \
                 when an action adds a robot's load to a total without lowering the load, which can then be \
                 delivered repeatedly."
            }
            Check::NeverAvailable => {
                "A place or a gripper is neither free nor in use at the start, and it becomes free only \
                 after it has been used. As a result, no robot can ever enter the place or use the gripper. \
                 State in `:init` that it is free. You can ignore this warning for a place that is closed \
                 until an observation opens it."
            }
            Check::NeverPossible => {
                "An action is never applicable. It requires a fact and its negation, or it requires a fact \
                 `over all` and deletes it at its start. An `over all` condition must hold after the start \
                 effects, so a move must require its origin `at start`. This warning also appears if the \
                 goal needs the action, but no object has the type of one of its parameters; an object of a \
                 supertype, such as `robot`, does not count. You can ignore the warning if such an object \
                 is added later."
            }
            Check::MissingNumber => {
                "An action reads a number that has no value in `:init`. PDDL does not treat a missing value \
                 as 0: the action is impossible for those objects, so a lane without a travel time is never \
                 used. Specify the value, as in (= (travel-time dock hall) 10). Each direction of a lane needs \
                 its own value."
            }
            Check::DeadEnd => {
                "A place has an incoming lane but no outgoing lane, on a map where most lanes are two-way. \
                 A robot that enters the place cannot leave. Each direction of a lane needs its own fact in \
                 `:init`."
            }
            Check::UnusedFact => {
                "The problem states facts or numbers that are never used. A number that no domain declares \
                 is ignored, and may be misspelt. Unused facts about lanes, doors, places or a robot's \
                 abilities, and unused numbers such as a weight, suggest that an action lacks a condition. \
                 The same applies to an object that a robot fetches, such as a key, if no action requires \
                 it. You can ignore this warning for a fact that is used only in instructions."
            }
            Check::NoAction => {
                "An object has an agent type but is not the actor of any action, so it is not a robot. It \
                 gets no process and no executor, and a step that names it does not keep it busy. An \
                 action's actor is its `:agent`, or else its first parameter of an agent type. Give the \
                 object an action of its own, such as a move. You can ignore this warning for an object \
                 that is only moved by others, such as a trailer."
            }
            Check::NoReserve => {
                "Moves use up a number and some action refills it, but lamma cannot work out how much a \
                 robot needs to reach a charger, or how it charges there. A standing team then does not \
                 send robots to recharge in time, and they may run flat. Let each move check and use the \
                 charge, and give the robot an action that only refills it. Docking and undocking belong \
                 in actions of their own. You can ignore this warning if the world is only used for single \
                 runs."
            }
        }
    }
}

impl TryFrom<String> for Check {
    type Error = String;

    fn try_from(code: String) -> Result<Check, String> {
        Check::named(&code).ok_or_else(|| {
            let known = Check::ALL.map(|check| Name::new(check.code()));
            let whole = format!("{PREFIX}{}", code.strip_prefix(PREFIX).unwrap_or(&code));
            let hint = did_you_mean(&whole, &known, "each warning shows its code in brackets");
            format!("unknown warning code `{}`; {hint}", printable(&code))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_code_is_read_with_or_without_its_prefix() {
        for check in Check::ALL {
            assert_eq!(Check::named(check.code()), Some(check));
            assert_eq!(Check::named(&check.code()[PREFIX.len()..]), Some(check));
        }
        let refused = Check::try_from("two-place".to_owned());
        assert!(refused.is_err_and(|why| why.ends_with("did you mean `world::two-places`?")));
    }
}
