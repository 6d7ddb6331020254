// The objects of the goal by name: a chip for each where it lies, and a dashed one where it is wanted.

/** With more objects in the goals, or with lanes shorter than this, they are unnamed squares. */
const MOST_CHIPS = 16;
const CHIPS_FROM_PX = 48;
const CHIP_PX = 17;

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
      [right, above], [left, above], [right, below], [left, below]].map(([x, y]) => ({ x, y, width, height }));
    const frame = { x: 0, y: 0, width: camera.width, height: camera.height };
    const isInView = sharedArea({ x, y, width: 1, height: 1 }, frame) > 0;
    const inFrame = box => isInView ? { ...box, x: clamp(box.x, 1, camera.width - width - 1), y: clamp(box.y, 1, camera.height - height - 1) } : box;
    const box = least(boxes.map(inFrame), box => Math.round(taken.reduce((sum, other) => sum + sharedArea(box, other), 0)));
    taken.push(box);
    return chips.map(({ text, kind, marks }, i) => chip(text, kind, box.x + (width - chipWidth(text, marks)) / 2, box.y + i * CHIP_PX, marks));
  });
}

function sharedArea(a, b) {
  const shared = (from, size, otherFrom, otherSize) => Math.max(0, Math.min(from + size, otherFrom + otherSize) - Math.max(from, otherFrom));
  return shared(a.x, a.width, b.x, b.width) * shared(a.y, a.height ?? LINE_PX, b.y, b.height ?? LINE_PX);
}
