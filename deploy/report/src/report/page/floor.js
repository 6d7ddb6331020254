// The part of the map that does not move: floor, lanes, places and their names, in pixels.

const LINE_PX = 13;
/** How far a room reaches beyond the centres of its outermost furniture. */
const ROOM_WALL_PX = 20;
/** Of one sort. */
const MOST_MARKS = 500;

/** In a room, the floor is a place too, but needs neither a dot nor a name. */
const isFloor = (map, place) => map.household && place.name === 'Floor_1';

const pixel = value => Math.round(value * 10) / 10;
const square = ([x, y], side) => `M${pixel(x - side / 2)} ${pixel(y - side / 2)}h${pixel(side)}v${pixel(side)}h${pixel(-side)}z`;
const disc = ([x, y], r) => `M${pixel(x - r)} ${pixel(y)}a${r} ${r} 0 1 0 ${2 * r} 0a${r} ${r} 0 1 0 ${-2 * r} 0`;
const polyline = points => points.map(([x, y], i) => `${i ? 'L' : 'M'}${pixel(x)} ${pixel(y)}`).join('');

/** Each kind of movement has its own style. Later ones are thinner, so that a shared lane shows all of them. */
const laneStyle = index => `move-lanes style${index % 4}`;

/** `camera` has `project`, the frame's `width` and `height`, and the sizes `unit` (a lane) and `radius` (a robot). The result has the boxes that are `covered`. */
function floorLayer(map, camera, restricted) {
  const at = map.places.map(place => camera.project(place.at));
  const inView = ([x, y]) => x > -camera.unit && y > -camera.unit && x < camera.width + camera.unit && y < camera.height + camera.unit;
  const levels = levelBoxes(map, at, camera);
  const layer = map.tiles.length ? occupancy(map, camera, inView) : [];
  if (!map.grid) {
    const size = clamp(camera.unit / 9, 1.5, 5);
    const rides = new Set((map.legend.lane_marks.lift || []).map(String));
    const lanes = map.lanes.filter(([from, to]) => !rides.has(String([Math.min(from, to), Math.max(from, to)])));
    const arrows = lanes.filter(([, , bothWays]) => !bothWays).map(([from, to]) => arrowhead(at[from], at[to], size + 1));
    const shown = used => at.filter((point, i) => map.places[i].used === used && inView(point) && !isFloor(map, map.places[i])).map(point => disc(point, pixel(used || map.lanes.length ? size : size / 2)));
    if (levels.length) layer.push(...corridorsAndRooms(map, lanes, at, camera));
    const lines = (name, own) => s('path', { class: name, d: own.map(([from, to]) => polyline([at[from], at[to]])).join('') });
    const byMove = Object.values(map.legend.move_lanes);
    const styled = new Set(byMove.flat().map(String));
    // A lane stays visible beneath the trail of a flight along it.
    layer.push(lines(map.legend.straight_moves.length ? 'lanes wide' : 'lanes', lanes.filter(([from, to]) => !styled.has(String([Math.min(from, to), Math.max(from, to)])))),
      ...byMove.map((own, index) => lines(laneStyle(index), own.filter(lane => !rides.has(String(lane))))),
      s('path', { class: 'one-way', d: arrows.join('') }),
      s('path', { class: 'places', d: map.household ? '' : shown(false).join('') }), s('path', { class: 'places used', d: shown(true).join('') }));
  }
  const marks = placeMarks(map, at, camera);
  const covered = [...marks.map(mark => boxAround(mark.point)), ...levels.map(({ name, x, y }) => ({ x, y: y + 4, width: 8 * name.length + 10 }))];
  const names = labels(map, at, camera, restricted, covered);
  const around = ([x, y], r) => ({ x: x - r, y: y - r, width: 2 * r, height: 2 * r });
  const stands = map.places.filter(place => place.used || !map.household).map(place => camera.project(place.stand || place.at));
  const doors = (map.legend.lane_marks.door ?? []).map(([from, to]) => between(at[from], at[to], 0.5));
  return { elements: [...levels.map(levelPanel), ...layer, ...laneMarks(map, at, camera), ...marks.map(markSquare)], names: names.map(name => name.element),
    covered: [...covered, ...names.map(name => name.box), ...stands.filter(inView).map(point => around(point, camera.radius)), ...doors.map(point => around(point, 9))] };
}

/** Light tiles on a dark ground, as on an occupancy grid. */
function occupancy(map, camera, inView) {
  const side = map.tile * camera.scale;
  const [[left, bottom], [right, top]] = map.bounds.map(camera.project);
  const wall = map.grid ? 3 : ROOM_WALL_PX;
  const d = map.tiles.map(camera.project).filter(inView).map(point => square(point, side + 0.4)).join('');
  // A room's tiles are where a robot's centre may be, so the free floor reaches farther.
  const style = map.grid ? `stroke-width:${side > 9 ? 1 : 0}` : `stroke-width:${pixel(0.6 * side)}`;
  return [s('rect', { class: 'obstacles', x: pixel(left - wall), y: pixel(top - wall), rx: 4, width: pixel(right - left + 2 * wall), height: pixel(bottom - top + 2 * wall) }),
    s('path', { class: 'tiles', d, style })];
}

/** A door is a bar across its lane. A lift is a pair of arrows at each lobby, with a dotted arc to the others. */
function laneMarks(map, at, camera) {
  const { door = [], lift = [] } = map.legend.lane_marks;
  const size = clamp(camera.unit / 4, 4, 9);
  const doorSize = map.levelPadding ? clamp(camera.unit * 0.19, 4, 18) : size;
  const bar = ([[x1, y1], [x2, y2]]) => {
    const scale = doorSize / (Math.hypot(x2 - x1, y2 - y1) || 1);
    return polyline([1, -1].map(side => [(x1 + x2) / 2 + side * scale * (y2 - y1), (y1 + y2) / 2 - side * scale * (x2 - x1)]));
  };
  const arc = ([[x1, y1], [x2, y2]]) => `M${pixel(x1)} ${pixel(y1)}Q${pixel((x1 + x2) / 2)} ${pixel((y1 + y2) / 2 - Math.abs(x2 - x1) / 8)} ${pixel(x2)} ${pixel(y2)}`;
  const arrows = ([x, y]) => [1, -1].map(side => `${polyline([[x - size * 0.7, y + side], [x, y + side * (size + 1)], [x + size * 0.7, y + side]])}z`).join('');
  const ends = lanes => lanes.map(lane => lane.map(place => at[place]));
  return [s('path', { class: 'doors', d: ends(door).map(bar).join('') }), s('path', { class: 'rides', d: ends(lift).map(arc).join('') }),
    s('path', { class: 'lobbies', d: unique(lift.flat()).map(place => arrows(at[place])).join('') })];
}

/** A letter beside the place for each of its marks: the first of the mark's name. */
function placeMarks(map, at, camera) {
  const counts = new Map();
  const gap = Math.max(camera.radius, 4) + 4;
  return Object.entries(map.legend.place_marks).flatMap(([name, places]) => places.slice(0, MOST_MARKS).map(place => {
    counts.set(place, (counts.get(place) || 0) + 1);
    return { name, point: [at[place][0] + gap + 12 * (counts.get(place) - 1), at[place][1] - gap] };
  }));
}

const markSquare = ({ name, point: [x, y] }) => s('g', { class: 'place-mark', 'data-mark': name }, s('path', { d: square([x, y], 11) }),
  s('text', { x: pixel(x), y: pixel(y + 3.3) }, markLetter(name)));

const markLetter = name => name.slice(0, 1).toUpperCase();

function arrowhead([x1, y1], [x2, y2], size) {
  const length = Math.hypot(x2 - x1, y2 - y1) || 1;
  const [dx, dy, x, y] = [(x2 - x1) / length * size, (y2 - y1) / length * size, (x1 + x2) / 2, (y1 + y2) / 2];
  return `${polyline([[x - dx - dy, y - dy + dx], [x + dx, y + dy], [x - dx + dy, y - dy - dx]])}z`;
}
