// What went wrong: a card for each fault of the account, and for what else has held a standing team up.

/** The restrictions that are listed once they are over. */
const PAST_FAULTS = ['overdue', 'failing', 'unavailable', 'closed', 'stranded'];
const HANDOVERS_IN_VIEW = 3;

function troubles(run) {
  const cards = run.account.faults.map(fault => ({ t: fault.events[0]?.t, draw: () => faultCard(run, fault) }));
  const note = (t, what, when, how) => cards.push({ t, draw: () => [cardHead(what, when), how && h('p', {}, own(how))] });
  for (const { id, t, reason } of run.missions.rows.filter(mission => mission.state === 'failed')) {
    note(t, `Mission ${id} failed`, t !== undefined && `at real time ${time(t)}`, reason);
  }
  for (const { t, ended, text } of run.restrictions.filter(({ cause, ended }) => ended !== null && PAST_FAULTS.includes(cause))) {
    note(t, text, `at real time ${time(t)}`, `Resolved after ${time(ended - t)}.`);
  }
  if (run.outcome?.outcome === 'goal_not_reached' && run.outcome.missing && !run.jobs.length) {
    note(run.outcome.t, 'Unmet goal conditions', null, run.outcome.missing.join('; '));
  }
  if (!cards.length) return null;
  if (run.missions.total) cards.sort((a, b) => (a.t ?? 0) - (b.t ?? 0));
  if (run.live) cards.reverse();
  const shown = run.live || run.missions.total ? 1 : 2;
  const items = some => h('ol', { class: 'trouble' }, some.map(card => h('li', {}, card.draw())));
  return section('trouble', 'What went wrong', null, items(cards.slice(0, shown)),
    cards.length > shown && h('details', {}, h('summary', {}, plural(cards.length - shown, 'more fault')), items(cards.slice(shown))),
    leftOut(run.account.faults_left_out, 'fault'));
}

const cardHead = (what, when) => h('p', { class: 'what' }, h('strong', {}, own(what)), ' ', when && h('time', {}, when));

function faultCard(run, fault) {
  const [strike] = fault.strikes;
  const what = fault.fault ?? fault.text;
  if (!fault.landed) return [cardHead(`${what}: did not take effect`), h('p', {}, own(fault.text))];
  const isSingle = fault.strike_count === 1;
  const hasTime = isSingle && strike.struck !== null;
  const real = !hasTime && isSingle && fault.events.length > 0 && `at real time ${time(fault.events[0].t)}`;
  const reason = isSingle && fault.events.find(line => line.kind !== 'injected' && (line.reason ?? line.impossible));
  return [cardHead(what, real),
    isSingle ? h('p', { class: 'course' }, strikeText(run, fault, strike)) : h('p', {}, own(`${fault.text}.`)),
    reason && h('p', {}, own(fault.fault || !['aborted', 'refused'].includes(reason.kind) ? eventText(run, reason) : reason.reason)),
    fault.handovers.length > 0 && folded('ul', { class: 'handovers' }, fault.handovers.map(it => h('li', {}, handoverText(run, it))), HANDOVERS_IN_VIEW, 'job'),
    leftOut(fault.handover_count - fault.handovers.length, 'job that changed hands'),
    h('p', { class: 'mended' }, costText(run, fault)),
    h('details', {}, h('summary', {}, 'Details'), fault.strike_count > 1 && strikeTable(run, fault), eventList(run, fault),
      !run.resume && command(again(run, ...asFault(run, fault))))];
}

const memberName = member => member === 'equipment' ? THE_EQUIPMENT : member;

function strikeText(run, fault, { member, struck, noticed, ended }) {
  const has = kind => fault.events.some(line => line.kind === kind);
  const isLasting = has('outage') || has('killed');
  return [struck !== null && `Struck ${member ? `${memberName(member)} ` : ''}at ${run.duration(struck)}.`,
    struck === null && fault.fault && `${fault.text.startsWith('was ') ? `${memberName(member)} ` : ''}${fault.text}.`,
    noticed !== null ? `Noticed at ${run.duration(noticed)}.` : has('outage') && member !== 'coordinator' && !run.running && 'Never noticed.',
    ended !== null ? `Ended at ${run.duration(ended)}.` : isLasting && (run.running ? 'It lasts.' : 'It lasted to the end of the run.'),
    !has('outage') && has('started') && 'The process was restarted.'].filter(Boolean).join(' ');
}

const handoverText = (run, { job, from, to }) =>
  [run.missions.total ? 'Mission ' : '', h('strong', {}, own(job)), ` went from ${list(from)} to ${to.length ? list(to) : 'no other robot'}.`];

/** What a fault has cost: the reward where jobs have one, and the time where that is for the same work. */
const costText = (run, fault) =>
  [fault.replanned && `The team replanned: ${withoutChannels(fault.replanned)}.`, ...rewardCost(run, fault), ...timeCost(run, fault)].filter(Boolean).join(' ');

function rewardCost(run, { lost_reward: lost }) {
  if (lost === null) return [];
  const worth = state => run.jobs.reduce((sum, job) => sum + (!state || job.state === state ? job.reward ?? 0 : 0), 0);
  const hidden = worth('undiscovered') > 0 ? `, and jobs worth ${number(worth('undiscovered'))} were never discovered` : '';
  return [lost > 0 && `A reward of ${number(lost)} was lost with the jobs that left the plan.`,
    `The run collected a reward of ${number(worth('done'))} of ${number(worth())}${hidden}.`];
}

function timeCost(run, { planned_end_before: before, planned_end: after, handovers }) {
  const { planned_end: first, makespan, faults } = run.account;
  const isOfRun = first !== null && makespan !== null;
  // A plan that has lost jobs may well end earlier.
  const isOfFault = (!isOfRun || faults.length > 1) && before !== null && after !== null && handovers.every(({ to }) => to.length);
  const missed = run.jobs.filter(job => job.state === 'missed').length;
  return [isOfFault && `The plan was to end at ${run.duration(before)} before this fault, and at ${run.duration(after)} after it.`,
    isOfRun && `Planned in ${run.duration(first)} at first; the run took ${run.duration(makespan)}${missed ? `, with ${plural(missed, 'job')} missed` : ''}.`];
}

function strikeTable(run, fault) {
  const rows = fault.strikes.map(({ member, struck, noticed, ended }) =>
    [memberName(member) ?? '–', ...[struck, noticed, ended].map(time => time === null ? '–' : run.duration(time))]);
  return [table('Each time it struck', ['Member', 'Struck', 'Noticed', 'Ended'], rows), leftOut(fault.strike_count - rows.length, 'time')];
}

const MOST_EVENTS_OF_A_CARD = 40;

function eventList(run, { events }) {
  const when = ({ at, t }) => `${at === null ? '' : `plan time ${run.duration(at)}, `}real time ${time(t)}`;
  return [h('ul', { class: 'plain events' }, events.slice(0, MOST_EVENTS_OF_A_CARD).map(line =>
    h('li', {}, own(eventText(run, line)), h('time', {}, ` (${when(line)})`)))), leftOut(events.length - MOST_EVENTS_OF_A_CARD, 'event')];
}

const EVENT_TEXTS = {
  injected: line => `Injected: ${line.evidence}`,
  outage: line => `${line.member} fell silent (${line.cause})`,
  killed: line => `${line.robot} was killed`,
  died: line => `The process of ${line.name} ${line.how}`,
  started: line => `The process of ${line.name} was restarted`,
  detected: line => `${line.robot} counted as lost`,
  lost: line => `${line.robot} ${line.why}`,
  returned: line => `${line.robot} returned`,
  aborted: line => `${line.robot} did not finish ${told(line)}: ${line.reason}`,
  refused: line => `${line.robot} could not ${told(line)}: ${line.reason}`,
  in_doubt: line => `The outcome of ${line.robot}'s attempt ${line.attempt} was unknown: ${line.reason}`,
  happened: (line, run) => line.what === 'fail' ? `A step of ${line.before} was made to fail`
    : `${line.what}: ${line.impossible ?? (few(changes(run, line)) || 'nothing changed')}`,
};

const eventText = (run, line) => EVENT_TEXTS[line.kind](line, run);

/** The option that repeats a loss which nobody has injected. */
function asFault(run, { fault, events }) {
  const robot = run.team.find(({ name }) => events.some(line => line.kind === 'lost' && line.robot === name));
  if (fault || !robot || run.task.command?.includes('--fault')) return [];
  const done = run.applied.filter(step => step.robot === robot.name && step.t <= events[0].t).length;
  return ['--fault', `kill ${robot.name} before ${done + 1}`];
}
