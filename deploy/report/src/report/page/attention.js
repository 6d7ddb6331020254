// What needs attention at the end of the event log: restrictions of the team, lost robots, and missions that are stuck.

const ATTENTION_IN_VIEW = 7;
const ATTENTION_ON_PHONE = 3;
/** More robots than these with the same cause share a line. */
const FEW_ROBOTS = 3;
/** A failed mission needs attention while it is among so many that have ended last. */
const RECENT_MISSIONS = 5;

/** Most urgent first. A fault is `bad`, and what an operator has asked for is `calm`. */
const TONES = ['bad', 'ask', 'calm'];
const TONE_OF_CAUSE = { overdue: 'bad', in_doubt: 'bad', failing: 'bad', unavailable: 'bad', stranded: 'bad', not_held: 'bad', lost: 'bad',
  unfinished: 'bad', failed: 'bad', rule: 'calm', paused: 'calm', held: 'calm', staying: 'calm' };

const toneOf = cause => TONE_OF_CAUSE[cause] ?? 'ask';
const spaced = code => code.replaceAll('_', ' ');
const byUrgency = (a, b) => TONES.indexOf(toneOf(a.cause)) - TONES.indexOf(toneOf(b.cause));

function attention(run) {
  const lasting = run.restrictions.filter(({ ended }) => ended === null);
  const isWatched = run.running || run.missions.total > 0;
  const lost = run.team.filter(robot => isWatched && activityAt(run, robot, run.length).state === 'lost')
    .map(({ name }) => ({ cause: 'lost', robot: name, text: `${name} is lost` }));
  const recent = run.missions.rows.filter(({ state }) => run.running && (state === 'done' || state === 'failed'))
    .sort((a, b) => (b.t ?? 0) - (a.t ?? 0)).slice(0, RECENT_MISSIONS);
  const waiting = run.missions.rows.filter(({ state }) => state === 'blocked' || state === 'needs_clarification');
  const stuck = [...waiting, ...recent.filter(({ state }) => state === 'failed')].map(({ id, state, reason }) =>
    ({ cause: state === 'needs_clarification' ? 'question' : state, text: `mission ${id}: ${reason ?? spaced(state)}` }));
  const isRecent = job => job.state === 'open' || recent.some(({ id }) => id === job.mission);
  const late = run.jobs.filter(job => run.missions.total > 0 && isLate(job) && isRecent(job)).map(job => ({ cause: 'late', text: job.reason }));
  const items = [...grouped([...lasting, ...lost]), ...stuck, ...late].sort(byUrgency).map(({ cause, text }) =>
    h('li', { class: toneOf(cause), title: text }, h('p', {}, h('strong', {}, spaced(cause)), ' ', own(text))));
  // A live page keeps the section, so that the map keeps its size.
  if (!items.length && !run.live) return null;
  const inView = matchMedia('(max-width: 70rem)').matches ? ATTENTION_ON_PHONE : ATTENTION_IN_VIEW;
  return section('attention', run.running ? 'Needs attention' : 'Unresolved at the end', null,
    items.length ? folded('ul', { class: 'attention' }, items, inView, 'item') : h('p', { class: 'soft' }, 'No problems reported.'));
}

function grouped(items) {
  const byCause = new Map();
  items.filter(item => item.robot).forEach(item => append(byCause, item.cause, item));
  const ofRobots = [...byCause].flatMap(([cause, all]) => all.length > FEW_ROBOTS ? { cause, text: few(unique(all.map(item => item.robot))) } : all);
  return [...items.filter(item => !item.robot), ...ofRobots];
}
