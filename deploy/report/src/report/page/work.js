// Work on the map: the objects that are worked on with a mark for each goal, tools, crews and flights.

/** With more targets in view or at one place, a count stands for those of a place. */
const MOST_TARGET_CHIPS = 24;
const MOST_TARGETS_AT_A_PLACE = 4;
/** With more places of work in view, each has only a mark. */
const MOST_COUNT_CHIPS = 40;
const MOST_MARKS_IN_A_CHIP = 6;
const GOAL_MARK_PX = 11;
/** With more flights in the run, only those under way leave a trail. */
const MOST_TRAILS = 60;
const GOAL_STATES = ['waiting', 'running', 'done', 'missed'];

/** One of `GOAL_STATES`, or nothing while the goal is not wanted. */
function goalState(run, goal, time) {
  if (during(goal.running, time)) return 'running';
  if (during(goal.open, time)) return !run.running && time >= run.length - SIMULTANEOUS ? 'missed' : 'waiting';
  return during(goal.done, time) ? 'done' : undefined;
}

/** The state that stands for several goals. */
const jointState = states => ['missed', 'running', 'waiting', 'done'].find(state => states.includes(state));

const goalChanges = run => run.map.targets.length === 0 ? [] : [run.length - SIMULTANEOUS,
  ...run.map.targets.flatMap(target => target.goals.flatMap(goal => [...goal.running, ...goal.done].flat()))];

/** The shape tells the states apart as well as the colour: a ring, a half disc, a disc and a cross. */
function goalMark(state, x, y, title) {
  const shape = { running: 'M0 -4a4 4 0 0 0 0 8z', missed: 'M-3.5 -3.5l7 7m0 -7l-7 7' }[state];
  return s('g', { class: `goal-mark ${state}`, transform: `translate(${pixel(x)} ${pixel(y)})` }, title && s('title', {}, `${title}: ${state}`),
    state !== 'missed' && s('circle', { r: 4 }), shape && s('path', { d: shape }));
}

/** Adds the targets' chips to `stacks`, and gives the marks of places that have no room for a chip. */
function addTargets(stacks, run, camera, time) {
  const point = place => camera.project(run.map.places[place].at);
  const inView = ([x, y]) => x >= 0 && y >= 0 && x <= camera.width && y <= camera.height;
  const targets = run.map.targets.filter(target => inView(point(target.place)));
  const byPlace = new Map();
  targets.forEach(target => append(byPlace, target.place, target));
  const hasRoom = camera.unit >= CHIPS_FROM_PX && byPlace.size <= MOST_COUNT_CHIPS;
  const marksOf = goals => goals.map(goal => ({ state: goalState(run, goal, time), title: goal.text })).filter(({ state }) => state);
  const loose = [];
  for (const [place, own] of byPlace) {
    const states = marksOf(own.flatMap(target => target.goals)).map(({ state }) => state);
    const count = `${states.filter(state => state === 'done').length}/${states.length}`;
    const isFew = targets.length <= MOST_TARGET_CHIPS && own.length <= MOST_TARGETS_AT_A_PLACE && own.every(({ goals }) => goals.length <= MOST_MARKS_IN_A_CHIP);
    if (hasRoom && isFew) {
      const chips = own.filter(target => isKnown(target, time)).map(({ name, goals }) => ({ text: name ?? '', kind: 'target', marks: marksOf(goals) }));
      chips.filter(({ text, marks }) => text || marks.length).forEach(one => append(stacks, place, one));
    } else if (states.length > 0) {
      const state = jointState(states);
      if (hasRoom) append(stacks, place, { text: count, kind: 'target', marks: [{ state }] });
      else loose.push(goalMark(state, ...point(place), `${run.map.places[place].name}, ${count} done`));
    }
  }
  return loose;
}

const toolAt = (robot, time) => robot.tools.find(([, spans]) => during(spans, time))?.[0];

/** A line from the robot that leads a step to each of its partners. */
function crewLinks(dots, dotsByName) {
  const leaders = dots.filter(({ robot, point, activity }) => point && activity.state === 'working' && activity.step?.robot === robot.name);
  return leaders.flatMap(({ point, activity }) =>
    activity.step.crew.slice(1).map(name => [point, dotsByName.get(name)?.point]).filter(([, other]) => other));
}

/** The steps of a robot that follow no lane. */
const flightsOf = (robot, map) => robot.steps.filter(step => step.kind === 'driving' && map.legend.straight_moves.includes(step.action));

/** The lines along which a robot has flown by this time. */
function trail(dot, stands, time, withPast) {
  const begun = lastUntil(dot.flights, time, step => step.start);
  const shown = dot.flights.slice(withPast ? 0 : Math.max(begun, 0), begun + 1).filter(step => withPast || time < step.end);
  return shown.map(step => {
    const { from, to } = positionAt(dot.robot, (step.start + step.end) / 2);
    return polyline([stands[from], between(stands[from], stands[to], time < step.end ? positionAt(dot.robot, time).part : 1)]);
  }).join('');
}

/** The legend's keys for what this run has, each as an icon's content and a name. */
function workKeys(run) {
  const { targets, legend } = run.map;
  const line = name => s('path', { class: name, d: 'M-8 0H8' });
  const hasCrews = run.steps.some(step => step.kind === 'working' && step.crew.length > 1);
  return [
    ...targets.some(target => target.goals.length > 0) ? GOAL_STATES.map(state => [goalMark(state, 0, 0), `goal ${state}`]) : [],
    ...Object.keys(legend.move_lanes).map((name, index) => [line(laneStyle(index)), name]),
    ...legend.straight_moves.map(name => [line('trail'), name]),
    ...hasCrews ? [[line('crew'), 'crew']] : [],
  ];
}
