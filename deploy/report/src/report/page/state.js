// The state of robots, objects and goals at a logical time.

/** Holders of objects: a place's index, `NOWHERE`, or below that a robot. */
const NOWHERE = -1;
const carrier = holder => holder < NOWHERE ? NOWHERE - 1 - holder : null;

/** The index of the last item with `key(item) <= time`, or -1. */
function lastUntil(items, time, key = item => item[0]) {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (key(items[middle]) <= time) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}

const within = (time, [from, to]) => from <= time && (to === null || time < to);

/** Between which places a robot is, and how far along. It gets no further while an outage makes it stand still, and
 * an aborted move covers only a share of its way. */
function positionAt({ track, standstills }, time) {
  if (!track.length) return null;
  const index = Math.max(0, lastUntil(track, time));
  const [start, end, to, share = 1] = track[index];
  if (!index || time >= end) return { from: to, to, part: 1 };
  const moving = until => standstills.reduce((sum, [from, to]) => sum - Math.max(0, Math.min(to ?? until, until) - Math.max(from, start)), until - start);
  return { from: track[index - 1][2], to, part: share * moving(time) / (moving(end) || 1) };
}

const completedMoves = ({ track }) => track.filter(([, , , share]) => share === undefined);

const holderAt = (thing, time) => (thing.history[lastUntil(thing.history, time)] || [0, NOWHERE])[1];

function valueAt(samples, time) {
  const index = Math.max(0, lastUntil(samples, time));
  const [[t0, v0], [t1, v1]] = [samples[index], samples[index + 1] || samples[index]];
  return t1 > t0 && time > t0 ? v0 + (v1 - v0) * (time - t0) / (t1 - t0) : v0;
}

/** What the account says of a robot, with the step that it takes or waits to take. It may also be `removed`, `restricted` or have just `failed`. */
function activityAt(run, robot, time) {
  if (time >= (robot.removed ?? Infinity)) return { state: 'removed' };
  const isPresent = time >= run.length;
  const state = isPresent ? robot.present : ACTIVITIES[robot.intervals[Math.max(0, lastUntil(robot.intervals, time))]?.[1]] ?? 'idle';
  if (state === 'lost' || state === 'silent') return { state };
  const restrictions = robot.restrictions.filter(({ span }) => within(time, span));
  if (restrictions.length) return { state: 'restricted', restrictions };
  const index = lastUntil(robot.steps, time + SIMULTANEOUS, step => step.start);
  if (state === 'working' || state === 'driving') {
    const step = isPresent ? robot.steps.findLast(step => step.kind === 'open') : robot.steps[index];
    return { state, step: step && (step.kind === 'open' || time <= step.end + SIMULTANEOUS) ? step : undefined };
  }
  const shown = Math.max(1, (run.length - run.from) / 60);
  const fault = robot.faults.find(line => within(time, [line.at, line.at + shown]));
  if (fault) return { state: 'failed', fault };
  const isHeldUp = robot.steps[index]?.end > time + SIMULTANEOUS;
  return { state, step: state === 'waiting' && !isHeldUp ? robot.steps[index + 1] : undefined };
}

function activityText(run, { state, step, fault, restrictions }) {
  // The robot's name stands before this text.
  if (restrictions) return restrictions.map(({ robot, text }) => text.startsWith(`${robot} `) ? text.slice(robot.length + 1) : text).join('; ');
  if (fault) return `could not ${told(fault)}`;
  if (state !== 'waiting' || !step) return step ? `${told(step)}${step.crew.length > 1 ? ` (crew: ${list(step.crew.map(asWritten))})` : ''}` : state;
  const cause = run.steps[step.cause];
  return `waiting${cause && !step.crew.includes(cause.robot) ? ` for ${cause.robot}` : ''}; next: ${told(step)}`;
}

const isOpen = (goal, time) => goal.open.some(span => within(time, span));

/** The map names a target or a thing only once its first job has arrived or been found. */
const isKnown = ({ known }, time) => known !== null && known <= time;

function summaryAt(run, states, time) {
  const words = states.map(({ state, restrictions }) => restrictions ? spaced(restrictions[0].cause) : state).filter(word => word !== 'removed');
  const count = state => words.filter(word => word === state).length;
  const robots = unique(['working', 'driving', 'waiting', 'idle', 'failed', 'silent', 'lost', ...words]).filter(count).map(state => `${count(state)} ${state}`);
  // A standing team's table shows the present.
  const isPresent = run.missions.total > 0 && run.jobs.length > 0 && time >= run.length;
  const [what, all] = run.has_job_times || isPresent ? ['jobs', run.jobs] : ['goals', run.goals];
  const open = all.filter(one => isPresent ? one.state === 'open'
    : run.has_job_times ? one.arrived !== null && within(time, [one.arrived, one.end]) : isOpen(one, time));
  return `Robots: ${robots.join(', ')}.${all.length ? ` Open ${what}: ${open.length} of ${all.length}.` : ''}`;
}
