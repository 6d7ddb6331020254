//! The auction for the dispatcher: robots bid for the parts of new missions, and nothing is awarded.
//!
//! A standing team sends an [`Enquiry`] and gets [`Offers`]. An *offer* is a job for the dispatcher: work steps with
//! their places, without the travel between them. A *lot* is one job's part of the goal, and a *survey* is the world's
//! recognised structure, kept between enquiries.
//!
//! A *recipe* is one way to do a job, and an *errand* is what a robot does at one place of it, such as standing there
//! or recharging. The *catalogue* holds the recipes from the bids. A job that needs several robots is offered as
//! *legs*, each for one robot.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use lamma_pddl::Name;
use lamma_planner::interpreter::InterpretError;
use lamma_planner::{GroundAct, WorldState};
use lamma_structure::JobId;

use crate::allocators::scheduler::tender;
use crate::bidding::exchange::Exchange;
use crate::bidding::market::Market;
use crate::operations::{Analysis, Catalogue, Errand, Offer, Stage, Survey, Unfit};
use crate::plan::lots::{Lot, lots};
use crate::plan::model::Model;
use crate::plan::request::Request;
use crate::plan::task::DecomposedTask;

/// Missions to bid for.
#[derive(Debug)]
pub struct Enquiry {
    pub request: Request,
    /// For each sub-goal of the request: the number of its mission.
    pub missions: Vec<usize>,
    /// By mission: a plan that was made because bids gave no jobs. Nobody bids for such a mission; its jobs come from
    /// the plan.
    pub plans: BTreeMap<usize, Vec<GroundAct>>,
    /// The last survey, if it is still good.
    pub survey: Option<Arc<Survey>>,
}

/// What has come of an enquiry.
#[derive(Debug)]
pub struct Offers {
    pub survey: Arc<Survey>,
    /// The state that the bids are for.
    pub state: WorldState,
    /// For each mission its jobs; `None` if it needs a planner, or if its plan gives no jobs.
    pub missions: Vec<Option<Vec<Offer>>>,
}

/// Why the dispatcher cannot work in a world.
#[derive(Debug, thiserror::Error)]
pub enum Undispatchable {
    #[error(transparent)]
    Invalid(#[from] InterpretError),
    #[error(transparent)]
    Unfit(#[from] Unfit),
    /// The dispatcher tries a job's steps without the moves between them, so the load would stay behind.
    #[error("the actions that move a robot also change the position of its load")]
    MovingLoads,
    /// A roadmap would take each such robot for a fixed place, next to all others.
    #[error("robots ride on other robots")]
    Rides,
}

pub(super) async fn collect(
    enquiry: Enquiry,
    exchange: &Exchange,
    cancel: &AtomicBool,
) -> Result<Offers, Undispatchable> {
    let Enquiry { request, missions, plans, survey } = enquiry;
    let (survey, missions) = bid_for(&request, &missions, &plans, survey, exchange, cancel).await?;
    Ok(Offers { survey, state: request.state, missions })
}

async fn bid_for(
    request: &Request,
    missions: &[usize],
    plans: &BTreeMap<usize, Vec<GroundAct>>,
    survey: Option<Arc<Survey>>,
    exchange: &Exchange,
    cancel: &AtomicBool,
) -> Result<(Arc<Survey>, Vec<Option<Vec<Offer>>>), Undispatchable> {
    let model = Model::new(request)?;
    let lots = lots(&model, &request.subgoals, request.cut).unwrap_or_default();
    let market = Market::new(DecomposedTask::new(request, &model, lots, cancel), exchange);
    let lots = &market.task.lots;
    let analysis = Analysis::with_survey(request, &model, &model.start, lots, survey.as_deref())?;
    let survey = survey.unwrap_or_else(|| Arc::new(analysis.survey(request)));
    if analysis.moves_take_loads() {
        return Err(Undispatchable::MovingLoads);
    } else if analysis.has_moving_places() {
        return Err(Undispatchable::Rides);
    }
    let unplanned = (0..lots.len()).filter(|&lot| !plans.contains_key(&missions[lots[lot].subgoal]));
    let (wanted, goals) = tender::jobs(&market, &analysis, &Vec::from_iter(unplanned));
    let mut catalogue = tender::recipes(&market, &analysis, &goals).await;
    let count = missions.last().map_or(0, |last| last + 1);
    let mut lots_of = vec![Vec::new(); count];
    for (index, lot) in lots.iter().enumerate() {
        lots_of[missions[lot.subgoal]].push(index);
    }
    let job_of = BTreeMap::from_iter(JobId::each(wanted).map(|(job, lot)| (lot, job)));
    let offers = lots_of.iter().enumerate().map(|(mission, own)| {
        let own = own.iter().copied();
        if let Some(plan) = plans.get(&mission) {
            let mut eligible = request.available.clone();
            for lot in own.clone() {
                eligible.retain(|&member| market.task.may_work_on(lots[lot].subgoal, member));
            }
            return analysis.offers_of_plan(plan, &Lot::all(own.map(|lot| &lots[lot])), &eligible);
        }
        let job = |lot: usize| (lot, job_of.get(&lot).copied());
        let offers = jobs_of(&market, &mut catalogue, &Vec::from_iter(own.clone().map(job)))?;
        let objects = own.flat_map(|lot| &lots[lot].objects).cloned().collect();
        sparing_offers(request, &model, offers, &objects)
    });
    Ok((survey, offers.collect()))
}

/// The offers without the recipes that undo what other missions have asked for. `None` if a job has no other recipe: a
/// planner tells whether that has to be. `own` are the objects of the mission's goal.
fn sparing_offers(
    request: &Request,
    model: &Model,
    mut offers: Vec<Offer>,
    own: &BTreeSet<Name>,
) -> Option<Vec<Offer>> {
    let spares = |recipe: &Vec<Stage>| {
        let mut after = BTreeMap::new();
        for stage in recipe {
            if let Errand::Act(act) = &stage.errand
                && let Some(step) = model.step(act)
            {
                after.extend(step.action.literal_effects().map(|(_, it)| (it.atom.clone(), it.holds)));
            }
        }
        let deleted = after.into_iter().filter_map(|(fact, holds)| (!holds).then_some(fact));
        request.to_be_spared(deleted, own).is_empty()
    };
    for offer in offers.iter_mut().filter(|offer| !offer.recipes.is_empty()) {
        offer.recipes.retain(spares);
        if offer.recipes.is_empty() {
            return None;
        }
    }
    Some(offers)
}

/// The jobs for a mission's lots, each of which may have been bid for as a job of the catalogue.
fn jobs_of(
    market: &Market<'_>,
    catalogue: &mut Catalogue<'_>,
    own: &[(usize, Option<JobId>)],
) -> Option<Vec<Offer>> {
    let analysis = catalogue.analysis;
    let lots = Vec::from_iter(own.iter().map(|&(lot, _)| &market.task.lots[lot]));
    if let [lot] = lots[..] {
        // A lot that asks only for a robot's own place or charge needs no bid.
        let errand = analysis.own_errand(lot, &|member| market.task.may_work_on(lot.subgoal, member));
        // A robot that only passes a place has not reached it, so it is sent there all the same.
        let must_stand = |offer: &Offer| matches!(offer.recipes[..], [ref only] if matches!(only[0].errand, Errand::Stand));
        if lot.holds(market.model, analysis.world.state) {
            return Some(errand.into_iter().filter(must_stand).collect());
        }
        if let Some(errand) = errand {
            return Some(vec![errand]);
        }
    }
    // A mission for both a robot's charge and its place has one lot for the two, or one for each.
    if let Some(first) = lots.first()
        && lots.len() <= 2
        && let Some(offers) = analysis.recharge_and_stand(&Lot::all(lots.iter().copied()), &|member| {
            market.task.may_work_on(first.subgoal, member)
        })
    {
        return Some(offers);
    }
    // Any other goal for a robot's place, posture (such as its heading) or charge needs a planner: the robot's other
    // jobs, or moving aside for another robot, would undo it. `goal` is `None` for a lot that asks for a charge.
    let is_of_robot = |lot| {
        analysis.ends(lot).next().is_some() || analysis.asks_posture(lot) || analysis.goal(lot, &[]).is_none()
    };
    if lots.is_empty() || lots.iter().copied().any(is_of_robot) {
        return None;
    }
    // A job is left out if it is `included_in` another, whose steps reach its goal on the way.
    let jobs = Vec::from_iter(
        own.iter().filter_map(|(_, job)| *job).filter(|&job| catalogue.included_in[job].is_none()),
    );
    // The dispatcher may do the jobs in any order. A single lot that holds has returned above, so here an empty list of
    // jobs would wrongly say that nothing is left to do.
    if lots.len() > 1 && !catalogue.reach_in_any_order(&jobs, &lots) || jobs.is_empty() && lots.len() == 1 {
        return None;
    }
    let mut offers = Vec::new();
    for job in jobs {
        // Legs refer to each other by index, which `behind` shifts past the offers of the earlier jobs.
        let first = offers.len();
        offers.extend(catalogue.offers(job)?.into_iter().map(|leg| leg.behind(first)));
    }
    Some(offers)
}

#[cfg(test)]
mod tests {
    use lamma_bidding::Bidder;
    use lamma_pddl::{Source, parse_condition, parse_domain, parse_problem};

    use super::*;
    use crate::auction::{Auction, Progress};
    use crate::mission::understand::MissionSpec;
    use crate::team::{Member, Team};

    const DOMAIN: &str = "(define (domain d) (:requirements :typing :negative-preconditions)
      (:types bot tote place)
      (:predicates (at ?r - bot ?p - place) (lane ?a ?b - place) (in ?t - tote ?p - place) (holds ?r - bot ?t - tote)
        (empty ?r - bot) (sealed ?t - tote) (clean ?t - tote) (sink ?p - place))
      (:action drive :parameters (?r - bot ?a ?b - place) :precondition (and (at ?r ?a) (lane ?a ?b))
        :effect (and (not (at ?r ?a)) (at ?r ?b)))
      (:action load :parameters (?r - bot ?t - tote ?p - place)
        :precondition (and (at ?r ?p) (in ?t ?p) (empty ?r) (not (sealed ?t)))
        :effect (and (holds ?r ?t) (not (in ?t ?p)) (not (empty ?r))))
      (:action unload :parameters (?r - bot ?t - tote ?p - place) :precondition (and (at ?r ?p) (holds ?r ?t))
        :effect (and (in ?t ?p) (empty ?r) (not (holds ?r ?t))))
      (:action unseal :parameters (?r - bot ?t - tote ?p - place) :precondition (and (at ?r ?p) (in ?t ?p) (sealed ?t))
        :effect (not (sealed ?t)))
      (:action wash :parameters (?r - bot ?t - tote ?p - place) :precondition (and (at ?r ?p) (holds ?r ?t) (sink ?p))
        :effect (clean ?t)))";
    const PLACES: usize = 400;

    /// Robots at the start of a corridor with a sink at each end. Each place has the tote of its number, and one is sealed.
    fn request(robots: usize) -> Request {
        let each = |count: usize, text: &dyn Fn(usize) -> String| String::from_iter((0..count).map(text));
        let text = format!(
            "(define (problem p) (:domain d) (:objects island - place {}{}) (:init (sink p0) (sink p399) (sealed t70) {}{}{})
               (:goal (and)))",
            each(PLACES, &|n| format!("p{n} - place t{n} - tote ")),
            each(robots, &|n| format!("r{n} - bot ")),
            each(PLACES, &|n| format!("(in t{n} p{n})")),
            each(PLACES - 1, &|n| format!("(lane p{n} p{0}) (lane p{0} p{n})", n + 1)),
            each(robots, &|n| format!("(at r{n} p0) (empty r{n})")),
        );
        let domain = Arc::new(parse_domain(&Source::new("d", DOMAIN)).unwrap().value);
        let problem = parse_problem(&Source::new("p", text.as_str())).unwrap().value;
        let members =
            (0..robots).map(|n| Member { name: Name::new(format!("r{n}")), domain: domain.clone() });
        let team =
            Team { members: members.collect(), domain, objects: problem.objects, ..Team::of_names([]) };
        let start = team.interpreter().unwrap().initial(&problem.init).unwrap();
        Request::new(Arc::new(team), start)
    }

    /// For each goal the steps of its recipes without their robot, if it has jobs; and the calls that were sent.
    fn enquire(robots: usize, goals: &[String]) -> (Vec<Option<String>>, Vec<String>) {
        enquire_in(request(robots), goals)
    }

    fn enquire_in(request: Request, goals: &[String]) -> (Vec<Option<String>>, Vec<String>) {
        let subgoal =
            |goal: &String| MissionSpec::of_goal(&parse_condition(goal).unwrap()).subgoals.remove(0);
        let request = Request { subgoals: goals.iter().map(subgoal).collect(), is_online: true, ..request };
        let (domain, cancel) = (request.team.domain.clone(), Arc::new(AtomicBool::new(false)));
        let enquiry =
            Enquiry { request, missions: (0..goals.len()).collect(), plans: BTreeMap::new(), survey: None };
        let (mut progress, mut sent) =
            (Auction::for_offers(enquiry, cancel.clone()).resume(Vec::new()), Vec::new());
        let offers = loop {
            progress = match progress {
                Progress::Done(offers) => break offers.unwrap(),
                Progress::Stage(auction, _) => auction.resume(Vec::new()),
                Progress::Calls(auction, calls) => {
                    sent.extend(calls.iter().map(|(_, call)| call.problem().to_owned()));
                    let bid = |call| Bidder::default().bid(&domain, call, 5_000, None, &cancel);
                    auction.resume(calls.iter().map(|(_, call)| bid(call)).collect())
                }
            };
        };
        let step = |stage: &Stage| match &stage.errand {
            Errand::Act(act) => format!("{} {:?};", act.action, &act.args[1..]),
            other => format!("{other:?};"),
        };
        let steps =
            |jobs: &Vec<Offer>| jobs.iter().flat_map(|job| &job.recipes).flatten().map(step).collect();
        (offers.missions.iter().map(|jobs| jobs.as_ref().map(steps)).collect(), sent)
    }

    #[test]
    fn a_large_team_bids_for_three_jobs_of_a_form_and_gets_the_recipes_that_bids_give() {
        // The seventh tote is sealed, and no lane leads to the island.
        let mut goals = Vec::from_iter((1..=10).map(|n| format!("(in t{} p{})", 10 * n, 10 * n + 25)));
        goals.push("(in t200 island)".into());
        let ((by_bids, all_calls), (by_copies, calls)) = (enquire(99, &goals), enquire(100, &goals));
        assert_eq!(by_copies, by_bids);
        assert_eq!(by_copies[9].as_deref(), Some("load [t100, p100];unload [t100, p125];"));
        assert!(
            by_copies[6].as_ref().is_some_and(|steps| steps.starts_with("unseal")) && by_copies[10].is_none()
        );
        assert_eq!(calls.len(), all_calls.len() - 6);
    }

    #[test]
    fn a_recipe_with_a_choice_of_stations_is_not_copied() {
        let goals = [10, 20, 30, 390].map(|n| format!("(and (clean t{n}) (in t{n} p{n}))"));
        let ((by_bids, all_calls), (offers, calls)) = (enquire(99, &goals), enquire(100, &goals));
        assert!(offers[3].as_ref().is_some_and(|steps| steps.contains("wash [t390")), "{offers:?}");
        assert_eq!((offers, calls.len()), (by_bids, all_calls.len()));
    }

    #[test]
    fn nobody_in_a_large_team_bids_for_the_load_of_an_unavailable_robot() {
        let fact = |text| lamma_pddl::parse_ground_atom(text).unwrap();
        for is_available in [true, false] {
            let mut request = request(100);
            request.state.facts.retain(|it| ![fact("(in t5 p5)"), fact("(empty r7)")].contains(it));
            request.state.facts.insert(fact("(holds r7 t5)"));
            request.available.retain(|&member| is_available || member != 7);
            let (offers, calls) = enquire_in(request, &["(in t5 p9)".into()]);
            assert_eq!((offers[0].is_some(), calls.len()), (is_available, usize::from(is_available)));
        }
    }

    #[test]
    fn a_call_shows_only_the_nearest_of_many_loads() {
        let (_, calls) = enquire(1, &["(in t100 p300)".into()]);
        let shown = (0..PLACES).filter(|n| calls[0].contains(&format!("(in t{n} p{n})")));
        assert_eq!(Vec::from_iter(shown), [99, 100, 101, 300]);
    }
}
