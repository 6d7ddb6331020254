//! Calls to, and bids of, an agent of a factored task, which has its own names and knows only its own part.

use std::collections::BTreeSet;

use lamma_bidding::Terms;
use lamma_bidding::schema::{atoms, named_objects};
use lamma_pddl::Name;
use lamma_pddl::ast::Problem;
use lamma_pddl::ast::{Condition, GroundAtom, Init};
use lamma_pddl::multi_agent::{Part, own_name};
use lamma_pddl::{parse_condition, parse_effect};
use lamma_planner::GroundAct;
use lamma_protocol::message::Call;

use crate::plan::model::Model;

/// The call without what the agent does not know; `None` if it cannot even be told the goal.
pub(super) fn call(model: &Model, part: &Part, mut terms: Terms, mut problem: Problem) -> Option<Call> {
    let agent = part.agent.as_str();
    let own = |name: &Name| Name::new(own_name(name.as_str(), agent));
    let objects: BTreeSet<&Name> = part.objects.iter().map(|object| &object.name).collect();
    let symbols = part.domain.predicates.iter().chain(&part.domain.functions);
    let symbols: BTreeSet<&Name> = symbols.map(|symbol| &symbol.name).collect();
    let knows = |condition: &Condition| {
        named_objects(condition).iter().all(|name| objects.contains(&own(name)))
            && atoms(condition).all(|atom| symbols.contains(&own(&atom.predicate)))
    };
    let sees = |fact: &GroundAtom| {
        let of_another = !fact.args.contains(&part.agent) && model.members_in(&fact.args).next().is_some();
        let predicate = own(&fact.predicate);
        symbols.contains(&predicate)
            && fact.args.iter().all(|arg| objects.contains(&own(arg)))
            && !(of_another && part.private_predicates.contains(&predicate))
    };
    if !knows(&problem.goal) {
        return None;
    }
    let shown: BTreeSet<Name> = problem.objects.iter().map(|object| own(&object.name)).collect();
    problem.objects = part.objects.iter().filter(|object| shown.contains(&object.name)).cloned().collect();
    problem.init.retain(|(Init::Fact(atom) | Init::Value(atom, _))| sees(atom));
    terms.required.retain(|(_, condition)| knows(condition));
    let in_own_names = |text: &str| {
        let ends_word = |c: char| c == ')' || c.is_whitespace();
        let words =
            text.split_inclusive(ends_word).map(|word| word.split_at(word.trim_end_matches(ends_word).len()));
        String::from_iter(words.flat_map(|(word, end)| [own_name(word, agent), end]))
    };
    for (action, condition) in &mut terms.required {
        (*action, *condition) = (own(action), parse_condition(&in_own_names(&condition.to_string())).ok()?);
    }
    for (action, effect) in &mut terms.effects {
        (*action, *effect) = (own(action), parse_effect(&in_own_names(&effect.to_string())).ok()?);
    }
    terms.prices.iter_mut().for_each(|(function, _)| *function = own(function));
    let mut call = terms.call(&problem);
    if let Call::Own { problem, .. } = &mut call {
        *problem = in_own_names(problem);
    }
    Some(call)
}

/// Gives an act of the member the names that the whole team uses.
pub(super) fn to_team_names(model: &Model, member: usize, act: &mut GroundAct) {
    let agent = model.name(member).as_str();
    let rename = |name: &mut Name, team: &mut dyn Iterator<Item = &Name>| {
        if let Some(found) = team.filter(|team| *name == own_name(team.as_str(), agent)).max() {
            *name = found.clone();
        }
    };
    rename(&mut act.action, &mut model.skills(member).map(|action| &action.name));
    for arg in &mut act.args {
        rename(arg, &mut model.team.objects.iter().map(|object| &object.name));
    }
}
