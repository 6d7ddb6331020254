//! Puts a removed job where it costs least.
//!
//! A node may go at any cut of the list, once its ancestors are moved before the cut and its descendants after it. The
//! list then stays topological, so no insertion makes robots wait for each other in a circle.

use super::aim::{Prices, REFUSED};
use super::choice::{Barred, Choice, Side};
use super::crew::Sweep;
use super::gap::{Gap, Pricer, Span};
use super::model::{Fit, Project, Variant};
use super::timetable::{Preference, Timetable};
use super::ways::Ways;
use crate::Random;
use crate::ids::{ANYWHERE, JobId};
use crate::model::resolve;
use crate::problem::{Load, Time, Worth};

/// One in so many seats always takes a later seat's changeover, and as many never do.
const PREFERENCES: usize = 12;
/// How many robots are tried for a job that leaves each without a way to recharge.
const MOST_BARRED: usize = 40;
/// The same for a job that turns out to be late with each, and how many gaps are tried in a thorough search.
const MOST_LATE: usize = 3;
const MOST_LATE_GAPS: usize = 12;

#[derive(Default)]
pub(super) struct Inserter {
    pub ways: Ways,
    /// By node.
    sides: Vec<Side>,
    best: Choice,
    sweep: Sweep,
    /// Whether a job that turns out to be late is tried in its robot's other gaps too.
    pub is_thorough: bool,
    barred: Barred,
    /// The agents of removed nodes, and the nodes that move behind a cut.
    agents: Vec<usize>,
    behind: Vec<usize>,
    /// The jobs that may have to be left out with another.
    open: Vec<JobId>,
    /// In a debug build: the node that was inserted last, and the start that its price was based on.
    predicted: Option<(usize, Time)>,
    work: u64,
}

impl Inserter {
    /// All work so far, in nodes of a pass over the list.
    pub fn work(&self) -> u64 {
        self.work + self.ways.work + self.sweep.work
    }

    /// Finds the starts, and with `has_tails` the tails too.
    pub fn time(&mut self, project: &Project<'_>, timetable: &mut Timetable, has_tails: bool) {
        timetable.find_starts(project);
        if let Some((node, start)) = self.predicted.take() {
            assert_eq!(timetable.slots[node].start, start, "a job starts as its price has predicted");
        }
        if has_tails {
            timetable.find_tails(project);
        }
        self.work += (1 + u64::from(has_tails)) * (project.seats + project.agents.len()) as u64;
    }

    /// Removes jobs, and plans the ways of their agents again.
    pub fn remove(&mut self, project: &Project<'_>, timetable: &mut Timetable, jobs: &[JobId]) {
        self.predicted = None;
        self.agents.clear();
        for node in jobs.iter().flat_map(|&job| project.jobs[job].nodes.clone()) {
            self.agents.extend(timetable.slots[node].seats().map(|seat| timetable.seats[seat].agent));
            timetable.remove(project, node);
        }
        self.agents.sort_unstable();
        self.agents.dedup();
        for &agent in &self.agents {
            self.ways.plan(project, timetable, agent);
        }
    }

    /// Leaves out a job, and the placed ones that come after it. The timetable's times are out of date afterwards.
    pub fn give_up(&mut self, project: &Project<'_>, timetable: &mut Timetable, job: JobId) {
        let mut next = Some(job);
        while let Some(job) = next {
            self.remove(project, timetable, &[job]);
            timetable.give_up(project, job);
            self.open.extend(project.jobs[job].dependants.iter().filter(|&&it| timetable.has(project, it)));
            next = self.open.pop();
        }
    }

    /// Leaves out those of these jobs that are only implied and serve no placed job, and likewise the jobs before them.
    /// Says whether there was one.
    pub fn give_up_needless(
        &mut self,
        project: &Project<'_>,
        timetable: &mut Timetable,
        jobs: impl Iterator<Item = JobId>,
    ) -> bool {
        let mut has_changed = false;
        self.open.extend(jobs);
        while let Some(job) = self.open.pop() {
            let spec = &project.problem.jobs[job];
            if spec.worth == Worth::IMPLIED
                && timetable.has(project, job)
                && !project.jobs[job].dependants.iter().any(|&it| timetable.has(project, it))
            {
                self.remove(project, timetable, &[job]);
                timetable.give_up(project, job);
                self.open.extend(&spec.after);
                has_changed = true;
            }
        }
        has_changed
    }

    /// Says whether the job fits somewhere. The timetable's times are out of date afterwards.
    pub fn insert(
        &mut self,
        project: &Project<'_>,
        timetable: &mut Timetable,
        job: JobId,
        prices: Prices,
        random: &mut Random,
    ) -> bool {
        self.barred.clear();
        while self.barred.agents.len() < MOST_BARRED {
            self.time(project, timetable, true);
            self.choose(project, timetable, job, prices, random);
            if self.best.price >= REFUSED {
                return false;
            }
            // The price only estimates the recharging, so the route may turn out to have none that works.
            self.agents.clear();
            self.agents.extend(self.best.gaps.iter().map(|gap| timetable.routes[gap.fit.agent].faults));
            self.apply(project, timetable, job, random);
            let barred = self.barred.agents.len();
            for (gap, &faults) in self.best.gaps.iter().zip(&self.agents) {
                self.barred
                    .agents
                    .extend((timetable.routes[gap.fit.agent].faults > faults).then_some(gap.fit.agent));
            }
            if self.barred.agents.len() == barred {
                return true;
            }
            self.remove(project, timetable, &[job]);
        }
        false
    }

    /// Whether a job has a place at these prices. It needs the starts and the tails, and changes nothing.
    pub fn may_fit(
        &mut self,
        project: &Project<'_>,
        timetable: &Timetable,
        job: JobId,
        prices: Prices,
        random: &mut Random,
    ) -> bool {
        self.barred.clear();
        self.choose(project, timetable, job, prices, random);
        self.best.price < REFUSED
    }

    /// Inserts a job where nothing is late, and says whether there is such a place. The timetable has its starts and its
    /// tails, before and afterwards.
    pub fn insert_on_time(
        &mut self,
        project: &Project<'_>,
        timetable: &mut Timetable,
        job: JobId,
        prices: Prices,
        random: &mut Random,
    ) -> bool {
        self.barred.clear();
        let before = (timetable.totals.lateness, timetable.faults());
        for _ in 0..if self.is_thorough { MOST_LATE_GAPS } else { MOST_LATE } {
            self.choose(project, timetable, job, prices, random);
            if self.best.price >= REFUSED {
                break;
            }
            // The price only estimates the recharging, and the delays that a load's two ends cause together.
            self.apply(project, timetable, job, random);
            self.time(project, timetable, true);
            if timetable.totals.lateness <= before.0 && timetable.faults() <= before.1 {
                return true;
            }
            if self.is_thorough {
                self.barred.gaps.push(self.best.gaps[0].seat);
            } else {
                self.barred.agents.push(self.best.gaps[0].fit.agent);
            }
            self.remove(project, timetable, &[job]);
            self.time(project, timetable, true);
        }
        false
    }

    fn choose(
        &mut self,
        project: &Project<'_>,
        timetable: &Timetable,
        job: JobId,
        prices: Prices,
        random: &mut Random,
    ) {
        let spec = &project.jobs[job];
        let (first, last) = (spec.nodes.start, spec.nodes.end - 1);
        self.mark_sides(project, timetable, first, last);
        self.best.price = REFUSED;
        let pricer = Pricer::new(project, timetable, prices, first, last);
        for (number, variant) in spec.variants.iter().enumerate() {
            if first < last {
                self.choose_pair(&pricer, first, (number, variant), random);
            } else if variant.seats.len() + variant.stations[0].len() == 1 || spec.aboard.is_some() {
                self.choose_single(&pricer, first, (number, variant), spec.aboard, random);
            } else {
                let limits = (&self.sides[..], &self.barred);
                self.sweep.choose(&pricer, (first, number, variant), limits, &mut self.best, random);
            }
        }
    }

    /// Marks the ancestors of `first` and the descendants of `last`, by precedences and routes.
    fn mark_sides(&mut self, project: &Project<'_>, timetable: &Timetable, first: usize, last: usize) {
        let (sides, nodes) = (&mut self.sides, project.nodes.len());
        if sides.is_empty() {
            sides.resize(nodes, Side::Free);
            sides.extend(project.agents.iter().flat_map(|_| [Side::Ancestor, Side::Descendant]));
        }
        sides[..nodes].fill(Side::Free);
        if !project.nodes[first].before.is_empty() {
            for &node in timetable.order[..=timetable.slots[first].position].iter().rev() {
                if node == first || sides[node] == Side::Ancestor {
                    let routed =
                        timetable.slots[node].seats().map(|seat| timetable.seats[seat].previous_node);
                    for earlier in routed.chain(project.nodes[node].before.iter().copied()) {
                        sides[earlier] = Side::Ancestor;
                    }
                }
            }
        }
        if !project.nodes[last].after.is_empty() {
            for &node in &timetable.order[timetable.slots[last].position..] {
                if node == last || sides[node] == Side::Descendant {
                    let next = |seat: usize| timetable.seats[timetable.seats[seat].next].node;
                    for later in timetable.slots[node]
                        .seats()
                        .map(next)
                        .chain(project.nodes[node].after.iter().copied())
                    {
                        sides[later] = Side::Descendant;
                    }
                }
            }
        }
        self.work += nodes as u64 / 2;
    }

    fn choose_single(
        &mut self,
        pricer: &Pricer<'_>,
        node: usize,
        (number, variant): (usize, &Variant),
        aboard: Option<Load>,
        random: &mut Random,
    ) {
        let Pricer { project, timetable, .. } = *pricer;
        let alone = Span::of(timetable, node);
        for &fit in variant.seats[0].iter().filter(|fit| !self.barred.agents.contains(&fit.agent)) {
            let spec = &project.stages[fit.stage].spec;
            // What such a job leaves on board, or uses up, counts for the whole rest of the route.
            let has_lasting_load = aboard.is_none() && spec.load != Load::default();
            let mut seat = project.origin(fit.agent);
            let last_departure =
                if pricer.prices.refuses_lateness() { alone.due - alone.duration } else { Time::MAX };
            while self.sides[timetable.seats[seat].node] != Side::Descendant
                && timetable.slots[timetable.seats[seat].node].end <= last_departure
            {
                let next = timetable.seats[seat].next;
                if self.sides[timetable.seats[next].node] != Side::Ancestor
                    && pricer.has_room(seat, spec)
                    && !self.barred.gaps.contains(&seat)
                    && (!has_lasting_load || spec.load.fits(&timetable.cargo[next].room))
                {
                    let gap = pricer.gap(seat, fit);
                    let span = alone.with(&gap.span);
                    if self.best.is_replaced(pricer.total(&span, 1), span.start, number, random) {
                        self.best.set_gap(gap);
                    }
                    self.work += 2;
                }
                if aboard.is_some_and(|load| !can_pass(pricer, next, load)) {
                    break;
                }
                seat = next;
            }
        }
    }

    /// The first node in one gap, and the second in the same or a later one. The delay is passed along the robot's own
    /// seats.
    fn choose_pair(
        &mut self,
        pricer: &Pricer<'_>,
        node: usize,
        (number, variant): (usize, &Variant),
        random: &mut Random,
    ) {
        let Pricer { project, timetable, prices, .. } = *pricer;
        let (loading, unloading) = (Span::of(timetable, node), Span::of(timetable, node + 1));
        for &fit in variant.seats[0].iter().filter(|fit| !self.barred.agents.contains(&fit.agent)) {
            let (spec, second_fit) = (&project.stages[fit.stage].spec, Fit { stage: fit.stage + 1, ..fit });
            let mut next = project.origin(fit.agent);
            while self.sides[timetable.seats[next].node] != Side::Descendant {
                let seat = next;
                next = timetable.seats[seat].next;
                if self.sides[timetable.seats[next].node] == Side::Ancestor
                    || !pricer.has_room(seat, spec)
                    || self.barred.gaps.contains(&seat)
                {
                    continue;
                }
                let first = pricer.gap(seat, fit);
                let start = first.span.start.max(loading.start);
                let mut departure = start + first.span.duration;
                let longest = departure + first.span.tail;
                let lateness = prices.lateness * (departure - first.span.due).max(0) as f64;
                self.work += 2;
                if first.span.price + pricer.least_path(longest) + lateness >= self.best.price {
                    continue;
                }
                let (mut passed, mut from) = (seat, resolve(spec.exit, timetable.seats[seat].at));
                loop {
                    let second = pricer.gap_from(passed, from, departure, second_fit);
                    let mut span = unloading.with(&second.span);
                    // In the same gap, the second node's way replaces the first's onward way and not the old leg.
                    let following = &timetable.seats[timetable.seats[passed].next];
                    let replaced =
                        if passed == seat { first.onward - following.leg - following.wait } else { 0 };
                    span.price = first.span.price
                        + match prices.sum {
                            Some(_) if passed == seat => pricer.sum_in_one_gap(&first, &second, replaced),
                            Some(_) => second.span.price,
                            None => prices.detour * (second.added - replaced) as f64,
                        };
                    span.tail = span.tail.max(longest - span.end());
                    if self.best.is_replaced(pricer.total(&span, 1) + lateness, start, number, random) {
                        self.best.set_gap(first);
                        self.best.second = (passed != seat).then_some(passed);
                    }
                    self.work += 3;
                    let slot = &timetable.slots[following.node];
                    let way = if passed == seat { first.onward } else { following.leg + following.wait };
                    passed = timetable.seats[passed].next;
                    if self.sides[following.node] == Side::Descendant || !can_pass(pricer, passed, spec.load)
                    {
                        break;
                    }
                    (from, departure) = (following.at, slot.start.max(departure + way) + slot.duration);
                }
            }
        }
    }

    /// Carries out the best choice.
    fn apply(&mut self, project: &Project<'_>, timetable: &mut Timetable, job: JobId, random: &mut Random) {
        let spec = &project.jobs[job];
        let (first, variant) = (spec.nodes.start, &spec.variants[self.best.variant]);
        let gaps = std::mem::take(&mut self.best.gaps);
        let is_checked = cfg!(debug_assertions) && is_priced_exactly(project, timetable, job, variant, &gaps);
        let on_the_way = |timetable: &Timetable| -> Time {
            gaps.iter().map(|gap| timetable.routes[gap.fit.agent].on_the_way).sum()
        };
        let predicted =
            is_checked.then(|| on_the_way(timetable) + gaps.iter().map(|gap| gap.added).sum::<Time>());
        self.place(project, timetable, first, (&gaps, self.best.start), &variant.stations[0], random);
        if let Some(predicted) = predicted {
            assert_eq!(on_the_way(timetable), predicted, "a job adds the ways that its price has predicted");
            self.predicted = Some((first, self.best.start));
        }
        if spec.nodes.len() == 2 {
            self.time(project, timetable, true);
            self.mark_sides(project, timetable, first + 1, first + 1);
            let seat = self.best.second.unwrap_or(timetable.slots[first].first_seat);
            let gap =
                Gap { seat, fit: Fit { stage: gaps[0].fit.stage + 1, ..gaps[0].fit }, ..Gap::default() };
            let own = &timetable.seats[seat];
            let way = project.travel_of(own.agent).from(own.at, project.stages[gap.fit.stage].spec.site);
            let start = timetable.slots[own.node].end + way;
            self.place(project, timetable, first + 1, (&[gap], start), &variant.stations[1], random);
        }
        self.best.gaps = gaps;
    }

    /// Moves a node to the cut that is nearest to `start` among those within all gaps, and seats its agents. A station
    /// without a gap serves it in the order of the list.
    fn place(
        &mut self,
        project: &Project<'_>,
        timetable: &mut Timetable,
        node: usize,
        (gaps, start): (&[Gap], Time),
        stations: &[Fit],
        random: &mut Random,
    ) {
        let (mut least, mut most) = (0, timetable.order.len());
        for gap in gaps {
            let before = timetable.seats[gap.seat].node;
            let after = timetable.seats[timetable.seats[gap.seat].next].node;
            if self.sides[before] == Side::Free {
                least = least.max(timetable.slots[before].position + 1);
            }
            if self.sides[after] == Side::Free {
                most = most.min(timetable.slots[after].position);
            }
        }
        let cut = timetable.order.partition_point(|&other| timetable.slots[other].start < start);
        self.move_to(timetable, node, cut.clamp(least, most));
        let unpriced =
            stations.iter().filter(|station| gaps.iter().all(|gap| gap.fit.agent != station.agent));
        for &fit in gaps.iter().map(|gap| &gap.fit).chain(unpriced) {
            let preference = match random.below(PREFERENCES) {
                0 => Preference::Always,
                1 => Preference::Never,
                _ => Preference::IfShortest,
            };
            timetable.seat(project, node, fit, preference);
            self.ways.plan(project, timetable, fit.agent);
        }
    }

    /// Lists a node after its ancestors and the first `cut` nodes, and before its descendants and the others.
    fn move_to(&mut self, timetable: &mut Timetable, node: usize, cut: usize) {
        let own = timetable.slots[node].position;
        let (first, last) = (own.min(cut), (own + 1).max(cut));
        let mut kept = first;
        self.behind.clear();
        self.behind.push(node);
        for position in (first..last).filter(|&position| position != own) {
            let other = timetable.order[position];
            if self.sides[other] == Side::Ancestor || self.sides[other] == Side::Free && position < cut {
                timetable.order[kept] = other;
                kept += 1;
            } else {
                self.behind.push(other);
            }
        }
        timetable.order[kept..last].copy_from_slice(&self.behind);
        for position in first..last {
            timetable.slots[timetable.order[position]].position = position;
        }
    }
}

/// Whether the price of a choice has no estimate in it. A load's second node, a station without a gap and a step that is
/// done anywhere all change times that the price does not follow.
fn is_priced_exactly(
    project: &Project<'_>,
    timetable: &Timetable,
    job: JobId,
    variant: &Variant,
    gaps: &[Gap],
) -> bool {
    let is_followed_anywhere = |gap: &Gap| {
        let next = &timetable.seats[timetable.seats[gap.seat].next];
        gap.fit.agent < project.robots() && next.site == ANYWHERE && next.node < project.nodes.len()
    };
    project.has_exact_prices
        && project.jobs[job].nodes.len() == 1
        && gaps.len() == variant.seats.len() + variant.stations[0].len()
        && !gaps.iter().any(is_followed_anywhere)
}

/// Whether a robot can do a seat with this much more on board.
#[inline]
fn can_pass(pricer: &Pricer<'_>, seat: usize, load: Load) -> bool {
    let Pricer { project, timetable, .. } = *pricer;
    let own = &timetable.seats[seat];
    let most = &project.stages[own.stage].spec.most_load;
    timetable.cargo.get(own.previous).is_none_or(|before| (before.load + load).fits(most))
}
