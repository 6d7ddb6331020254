// The objects of the goal by name: a chip for each where it lies, and a dashed one where it is wanted.

/** With more objects in the goals, or with lanes shorter than this, they are unnamed squares. */
const MOST_CHIPS = 16;
const CHIPS_FROM_PX = 48;
const CHIP_PX = 17;
/** Chips keep clear of where the robots are during so many of a run's first steps. */
const STEPS_TO_AVOID = 60;
/** A pixel farther from its place is as bad for a stack of chips as covering so many. */
const DISTANCE_COST = 20;

/** The names of the objects that get chips. */
function namedThings({ map, goals }, camera) {
  const wanted = new Set(goals.flatMap(goal => goalWords(goal)));
  const names = map.things.map(thing => thing.name).filter(name => wanted.has(lower(name)));
  return new Set(names.length <= MOST_CHIPS && (map.household || camera.unit >= CHIPS_FROM_PX) ? names : []);
}

const goalWords = goal => lower(goal.text).split(/[\s()]+/);

/** A household's names end in a number, which says nothing of the first or only one of a type. */
const shortName = (name, isHousehold) => isHousehold ? name.replace(/_1$/, '') : name;

const chipWidth = (text, marks = []) => Math.round(textWidth(text, 11.5, 600) + (text ? 12 : 6) + marks.length * GOAL_MARK_PX);

/** `x` and `y` are its upper left corner. `marks` has the state and the title of each goal, which follow the text. */
const chip = (text, kind, x, y, marks = []) => s('g', { class: `chip ${kind}`, transform: `translate(${pixel(x)} ${pixel(y)})` },
  s('rect', { width: chipWidth(text, marks), height: CHIP_PX - 1, rx: 4 }), s('text', { x: chipWidth(text) / 2, y: 12 }, text),
  marks.map(({ state, title }, i) => goalMark(state, chipWidth(text, marks) - 3 - (marks.length - i - 0.5) * GOAL_MARK_PX, 8, title)));

/** Where the robots of a small team would cover a chip. It matters most at the start and the end, where a page opens. */
function robotBoxes(run, camera, robotsAt) {
  if (run.team.length > MOST_LISTED || !run.map.household && camera.unit < CHIPS_FROM_PX) return [];
  const passing = run.steps.slice(0, STEPS_TO_AVOID).flatMap(({ start, end }) => [0.25, 0.5, 0.75].map(part => [start + part * (end - start), 0.3]));
  const [boxes, reach] = [new Map(), camera.radius + 3];
  for (const [time, weight] of [...passing, [run.from, 1], ...run.running ? [] : [[run.length, 1]]]) {
    for (const [x, y] of robotsAt(time).map(({ point }) => point).filter(Boolean)) {
      boxes.set(String([x, y].map(value => Math.round(value / camera.radius))), { x: x - reach, y: y - reach, width: 2 * reach, height: 2 * reach, weight });
    }
  }
  return [...boxes.values()];
}

/** `stacks` has the text and kind of each chip, by place. A stack goes to the side of its place where it covers least. */
function chipLayer(stacks, map, camera, covered) {
  const taken = [...covered];
  const gap = map.household ? 9 : camera.radius + 4;
  // Robots that work together stand side by side.
  const sideGap = map.targets.length ? gap + camera.radius : gap;
  return [...stacks].flatMap(([place, chips]) => {
    const [x, y] = camera.project(map.places[place].at);
    const [width, height] = [Math.max(...chips.map(({ text, marks }) => chipWidth(text, marks))), chips.length * CHIP_PX];
    const [centred, right, left] = [x - width / 2, x + sideGap, x - sideGap - width];
    const [level, above, below] = [y - height / 2, y - gap - height, y + gap];
    // A robot's load is to its upper right.
    const boxes = [...map.lanes.length || map.targets.length ? [[left, level]] : [], [centred, above], [left, level], [right, level], [centred, below], [centred, below + CHIP_PX], [centred, above - CHIP_PX],
      ...[above, below].flatMap(y => [[x + gap, y], [x - gap - width, y]])].map(([x, y]) => ({ x, y, width, height }));
    const frame = { x: 0, y: 0, width: camera.width, height: camera.height };
    const isInView = sharedArea({ x, y, width: 1, height: 1 }, frame) > 0;
    const inFrame = box => isInView ? { ...box, x: clamp(box.x, 1, camera.width - width - 1), y: clamp(box.y, 1, camera.height - height - 1) } : box;
    const distance = box => Math.hypot(x - clamp(x, box.x, box.x + width), y - clamp(y, box.y, box.y + height));
    const covers = box => taken.reduce((sum, other) => sum + (other.weight ?? 1) * sharedArea(box, other), 0);
    const box = least(boxes.map(inFrame), box => Math.round(covers(box) + DISTANCE_COST * Math.max(0, distance(box) - sideGap)));
    taken.push(box);
    const corners = chips.map(({ text, marks }, i) => [box.x + (width - chipWidth(text, marks)) / 2, box.y + i * CHIP_PX]);
    // A stack between several places would not say whose it is.
    const nearest = [clamp(x, box.x + width / 4, box.x + width * 0.75), clamp(y, box.y + CHIP_PX / 2, box.y + height - CHIP_PX / 2)];
    return [...map.household ? [] : [s('path', { class: 'leader', d: polyline([[x, y], nearest]) })],
      ...chips.map(({ text, kind, marks }, i) => chip(text, kind, ...corners[i], marks))];
  });
}

function sharedArea(a, b) {
  const shared = (from, size, otherFrom, otherSize) => Math.max(0, Math.min(from + size, otherFrom + otherSize) - Math.max(from, otherFrom));
  return shared(a.x, a.width, b.x, b.width) * shared(a.y, a.height ?? LINE_PX, b.y, b.height ?? LINE_PX);
}
