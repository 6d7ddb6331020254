// The map: robots, objects and open goals over the floor, at the clock's time.

const MOST_LISTED = 12;
const MAP_MARGIN = 50;
/** The usual height of the headline, the player and the legend, which share the first screen with the map. */
const ABOVE_MAP_PX = 360;
/** The paths of up to this many robots are shown in a room from the start. */
const FEW_PATHS = 4;

/** The width of the map's column, where that of the timeline is 1. */
function mapShare({ bounds: [[left, bottom], [right, top]], spacing, legend }) {
  const levels = Object.keys(legend.levels).length;
  return levels > 1 ? (levels > 2 ? 1.5 : 0.85) : clamp(0.72 * (right - left) / Math.max(top - bottom, spacing), 0.72, 1.5);
}

class MapView {
  constructor(clock) {
    this.clock = clock;
    this.zoom = 1;
    this.floor = s('svg', { class: 'floor', 'aria-hidden': 'true' });
    this.trails = s('svg', { 'aria-hidden': 'true' });
    // A layer of its own, so that the browser does not paint it again for each move of a robot.
    this.objects = s('svg', { 'aria-hidden': 'true' });
    this.links = s('path', { class: 'crew' });
    this.actors = s('svg', { class: 'actors', role: 'img', 'aria-labelledby': 'map-now' });
    this.frame = h('div', { class: 'frame', tabindex: 0, role: 'group',
      'aria-label': 'Map. Use the arrow keys to pan, plus and minus to zoom, and space to play.', keydown: event => this.key(event) }, this.floor, this.trails, this.objects, this.actors);
    onDrag(this.frame, (dx, dy) => this.pan(dx, dy), point => this.pick(point), factor => this.zoomBy(factor));
    this.choice = h('select', { id: 'map-robot', change: () => this.choose(this.choice.value) });
    this.allPaths = h('input', { type: 'checkbox', id: 'map-paths', change: () => this.layOut() });
    this.now = h('p', { id: 'map-now' });
    this.roster = h('div');
    const keys = ['object', 'open goal', 'delivered', 'waiting', 'step failed', 'lost robot'];
    this.legend = h('ul', { class: 'legend', 'aria-label': 'Legend of the map' }, keys.map(legendKey));
    this.siteLegend = h('div');
    this.silentKey = legendKey('silent robot');
    this.stoppedKey = legendKey('stopped robot');
    this.beliefKey = legendKey('wrongly believed');
    this.element = section('map', 'Map', null, clock.element, this.frame,
      h('div', { class: 'filter' }, zoomButtons('map', factor => this.zoomBy(factor)),
        h('label', {}, 'Show path ', this.choice), h('label', {}, this.allPaths, ' All paths')),
      this.legend, this.siteLegend, this.now, this.roster);
    clock.listeners.push(() => this.camera && this.draw());
    onResize(this.frame, () => this.layOut());
    // Nothing has the focus on a fresh page.
    onZoomKey(document, factor => this.zoomBy(factor));
  }

  show(run) {
    if (!this.run) this.allPaths.checked = run.household && run.team.length <= FEW_PATHS;
    this.run = run;
    this.frame.classList.toggle('room', run.map.household);
    if (this.choice.length !== run.team.length + 1) {
      this.choice.replaceChildren(h('option', { value: '' }, 'none'), ...run.robots.map(name => h('option', { value: name }, name)));
      this.choice.value = this.chosen || '';
    }
    const types = new Map(Object.values(run.map.legend.robot_types).flatMap((robots, type) => robots.map(name => [name, type])));
    this.dots = run.team.map(robot => ({ robot, type: types.get(robot.name) ?? 0,
      flights: flightsOf(robot, run.map), trail: s('path', { class: 'trail', style: `--c:${robot.colour}` }) }));
    this.dotsByName = new Map(this.dots.map(dot => [dot.robot.name, dot]));
    this.flyers = this.dots.filter(dot => dot.flights.length > 0);
    const spotsOf = spotFinder(run.map);
    this.restrictions = run.restrictions.map(restriction => ({ ...restriction, spots: spotsOf(restriction) })).filter(({ spots }) => spots.length);
    fill(this.siteLegend, siteLegend(run.map.legend, this.restrictions, workKeys(run)));
    if (run.outages.length) this.legend.append(this.silentKey);
    if (run.team.some(robot => robot.restrictions.length)) this.legend.append(this.stoppedKey);
    const times = [...run.map.things.flatMap(thing => thing.history.map(([time]) => time)), ...run.goals.flatMap(goal => goal.open.flat()),
      ...run.map.things.flatMap(thing => thing.delivered.flat()), ...this.restrictions.flatMap(({ span }) => span), ...beliefChanges(run), ...goalChanges(run),
      ...[...run.map.things, ...run.map.targets].map(({ known }) => known), ...run.team.flatMap(robot => robot.tools.flatMap(([, spans]) => spans.flat()))];
    if (run.hidden.subjects.some(subject => subject.facts[0].place !== null)) this.legend.append(this.beliefKey);
    this.changes = unique(times).filter(time => time !== null).sort((a, b) => a - b);
    this.layOut();
    return this.element;
  }

  /** Fits the camera to the frame, and draws what does not change with time. */
  layOut() {
    const width = this.frame.clientWidth;
    if (!width) return;
    const { map, team } = this.run;
    const margin = map.grid || hasLevels(map) ? MAP_MARGIN / 4 : map.household ? ROOM_WALL_PX + 8 : Math.min(MAP_MARGIN, width / 9);
    const room = [width, clamp(innerHeight - ABOVE_MAP_PX, 320, 680)].map(side => side - 2 * margin);
    arrangeLevels(map, ...room);
    const [[left, bottom], [right, top]] = map.bounds;
    const [spanX, spanY] = [right - left, top - bottom].map(span => Math.max(span, map.spacing / 2));
    const fit = Math.min(room[0] / spanX, room[1] / spanY, (map.targets.length ? 240 : 150) / map.spacing);
    const height = Math.max(160, Math.round(spanY * fit + 2 * margin));
    if (this.zoom === 1) this.centre = [(left + right) / 2, (bottom + top) / 2];
    const [x, y] = this.centre = [clamp(this.centre[0], left, right), clamp(this.centre[1], bottom, top)];
    const scale = fit * this.zoom;
    const unit = map.spacing * scale;
    const crowding = Math.sqrt(Math.max(1, (map.grid ? 0 : 5) * team.length / map.places.length));
    this.camera = { width, height, scale, unit, radius: pixel(clamp(unit * 0.42 / crowding, team.length > 100 ? 2.5 : 4.5, clamp(width / 30, 11, 14))),
      project: ([px, py]) => [width / 2 + (px - x) * scale, height / 2 - (py - y) * scale] };
    this.frame.style.height = `${height}px`;
    this.frame.classList.toggle('zoomed', this.zoom > 1);
    this.stands = map.places.map(place => this.camera.project(place.stand || place.at));
    const paths = team.filter(robot => this.allPaths.checked || robot.name === this.chosen).map(robot =>
      s('path', { class: 'route', style: `--c:${robot.colour}`,
        d: polyline(completedMoves(robot).flatMap(([, , place], i, moves) => this.way(moves[i - 1]?.[2] ?? place, place))) }));
    const restricted = this.restrictions.filter(({ ended }) => ended === null).flatMap(({ spots }) => spots);
    const floor = floorLayer(map, this.camera, restricted);
    this.floor.replaceChildren(...floor.elements, ...paths, ...floor.names);
    this.trails.replaceChildren(...this.flyers.map(dot => dot.trail));
    this.covered = [...floor.covered, ...robotBoxes(this.run, this.camera, time => this.robotsAt(time))];
    this.named = namedThings(this.run, this.camera);
    this.changesDrawn = null;
    this.dots.forEach(dot => Object.assign(dot, robotDot(dot, this.camera.radius)));
    this.links.style.strokeWidth = 2 * this.camera.radius + 12;
    this.actors.replaceChildren(this.links, ...this.dots.map(dot => dot.element));
    this.draw();
  }

  /** The points of the way between two places, in pixels. */
  way(from, to) {
    return [this.stands[from], ...(this.run.map.ways[[from, to]] ?? []).map(this.camera.project), this.stands[to]];
  }

  /** What each robot does at a time, and where it is drawn. */
  robotsAt(time) {
    const states = this.run.team.map(robot => {
      const activity = activityAt(this.run, robot, time);
      const position = activity.state === 'removed' ? null : positionAt(robot, time);
      return { activity, position, charge: robot.battery && valueAt(robot.battery, time),
        point: position && along(this.way(position.from, position.to), position.part) };
    });
    // A lost robot may have been taken away. It makes room for the others only where places have some to spare.
    const { radius, unit } = this.camera;
    separate(states.filter(({ point, activity }) => point && (activity.state !== 'lost' || unit > 4 * radius)).map(({ point }) => point),
      Math.min(2 * radius + 2, 0.9 * unit), point => this.zoom === 1 && keepInFrame(point, this.camera));
    return states;
  }

  draw() {
    const { run, dots } = this;
    const time = this.clock.time;
    const changes = lastUntil(this.changes, time, change => change);
    if (changes !== this.changesDrawn) this.drawObjects(time);
    this.changesDrawn = changes;
    const { loads } = this;
    this.robotsAt(time).forEach((state, i) => Object.assign(dots[i], state));
    dots.filter(dot => dot.point && dot.chipSize).forEach(dot => keepChipsInFrame(dot, this.camera));
    change(this.links, 'd', crewLinks(dots, this.dotsByName).map(polyline).join(''));
    const withPast = this.flyers.reduce((sum, dot) => sum + dot.flights.length, 0) <= MOST_TRAILS;
    this.flyers.forEach(dot => change(dot.trail, 'd', trail(dot, this.stands, time, withPast)));
    dots.forEach(dot => {
      const classes = ['robot', dot.activity.state, loads.get(dot.robot.index)?.some(name => !this.named.has(name)) && 'loaded', dot.robot.name === this.chosen && 'followed', !dot.point && 'unplaced'];
      change(dot.element, 'class', classes.filter(Boolean).join(' '));
      if (dot.point) change(dot.element, 'transform', `translate(${dot.point.map(pixel).join(' ')})`);
      if (dot.gauge) {
        change(dot.gauge, 'stroke-dasharray', `${Math.round(100 * dot.charge / run.fullCharge)} 100`);
        change(dot.gauge, 'class', dot.charge < run.fullCharge / 5 ? 'charge low' : 'charge');
      }
    });
    fill(this.now, h('span', {}, summaryAt(run, dots.map(dot => dot.activity), time)));
    this.list(loads, time);
  }

  /** Draws objects and goals at their places, and notes each robot's load. */
  drawObjects(time) {
    const { map, goals } = this.run;
    const { radius, unit, project } = this.camera;
    const [loads, lying] = [new Map(), new Map()];
    for (const thing of map.things) {
      const holder = holderAt(thing, time);
      if (holder > NOWHERE) append(lying, holder, thing);
      else if (holder < NOWHERE) append(loads, carrier(holder), thing.name);
    }
    const side = clamp(radius * 0.95, 4, 12);
    // Where there is space they stand beside the place, so that a robot does not hide them.
    const shift = map.lanes.length && !map.grid && unit > 50 ? radius + 3 : 0;
    const at = place => project(map.places[place].at).map(value => value - shift);
    const stacks = new Map();
    const addChip = (place, name, kind) => append(stacks, place, { text: shortName(name, map.household), kind });
    const unnamed = new Map();
    lying.forEach((things, place) => things.forEach(thing => this.named.has(thing.name) && isKnown(thing, time)
      ? addChip(place, thing.name, during(thing.delivered, time) ? 'delivered' : 'lying') : append(unnamed, place, thing)));
    const looseMarks = addTargets(stacks, this.run, this.camera, time);
    const open = [];
    for (const goal of goals.filter(goal => isOpen(goal, time) && goal.place !== null)) {
      const name = !goal.text.startsWith('(not ') && [...this.named].find(name => goalWords(goal).includes(lower(name)));
      if (name) addChip(goal.place, name, 'wanted');
      else open.push(goal);
    }
    for (const dot of this.dots.filter(({ robot }) => this.named.size || robot.tools.length)) {
      const tool = unit >= CHIPS_FROM_PX && this.dots.length <= MOST_LISTED && toolAt(dot.robot, time);
      const names = (loads.get(dot.robot.index) ?? []).filter(name => this.named.has(name));
      const held = [...tool ? [[tool, 'tool']] : [], ...names.map(name => [shortName(name, map.household), 'lying'])];
      dot.chipSize = [Math.max(0, ...held.map(([text]) => chipWidth(text))), held.length * CHIP_PX];
      dot.chips.replaceChildren(...held.map(([text, kind], i) => chip(text, kind, radius * 0.5, -radius * 0.5 - (i + 1) * CHIP_PX)));
    }
    const delivered = ([, things]) => things.every(thing => during(thing.delivered, time));
    const layer = (name, places, size) => s('path', { class: name, d: places.map(place => square(at(place), size)).join('') });
    const piles = wanted => [...unnamed].filter(pile => delivered(pile) === wanted).map(([place]) => place);
    const counts = [...unnamed].filter(([, things]) => things.length > 1 && side > 11).map(([place, things]) =>
      s('text', { x: pixel(at(place)[0]), y: pixel(at(place)[1] + 3.3) }, things.length > 9 ? '+' : things.length));
    this.objects.replaceChildren(
      layer('goals', unique(open.map(goal => goal.place)), side + clamp(side / 2, 3, 5)),
      layer('believed', mistakenPlaces(this.run, time), side),
      layer('objects', piles(false), side), layer('delivered', piles(true), side), s('g', { class: 'counts' }, counts),
      ...looseMarks, ...chipLayer(stacks, map, this.camera, this.covered), ...restrictionLayer(this.restrictions, time, map, this.camera));
    Object.assign(this, { lying, loads });
  }

  /** A line for each robot of a small team; in a large one, for the chosen robot and those in trouble. */
  list(loads, time) {
    const { run, dots, place } = this;
    const notable = dot => dots.length <= MOST_LISTED || ['lost', 'silent', 'failed', 'restricted'].includes(dot.activity.state);
    const chosen = dots.filter(dot => dot.robot.name === this.chosen && !notable(dot));
    const items = [...chosen, ...dots.filter(notable)].slice(0, MOST_LISTED).map(dot => {
      const load = loads.get(dot.robot.index);
      const tool = toolAt(dot.robot, time);
      const parts = [activityText(run, dot.activity), tool && `tool: ${tool}`, load && `carrying ${few(load)}`, dot.robot.battery && `${dot.robot.batteryName} ${number(dot.charge)}`];
      return h('li', { style: `--c:${dot.robot.colour}` }, h('strong', {}, dot.robot.name), ' ', parts.filter(Boolean).join(' · '));
    });
    if (place !== undefined) {
      const targets = run.map.targets.filter(target => target.place === place);
      const things = [...this.lying.get(place) || [], ...targets].filter(thing => thing.name && isKnown(thing, time)).map(thing => thing.name);
      const isHiding = [...this.lying.get(place) || [], ...targets].some(thing => !isKnown(thing, time));
      const wanted = [...run.goals.filter(goal => goal.place === place), ...targets.flatMap(target => target.goals)];
      const goals = unique(wanted.filter(goal => isOpen(goal, time)).map(goal => goal.text));
      items.unshift(h('li', { class: 'whole' }, h('strong', {}, run.map.places[place].name), ' ',
        things.length ? `contains ${few(things)}` : isHiding ? 'contains nothing that has a job yet' : 'is empty', goals.length > 0 && ` · open goals: ${few(goals)}`));
    }
    fill(this.roster, h('ul', { class: 'roster' }, items));
  }

  choose(name) {
    this.chosen = this.choice.value = name;
    const dot = this.dots.find(dot => dot.robot.name === name);
    if (dot && dot.position) this.centre = this.run.map.places[dot.position.to].at;
    this.layOut();
  }

  /** A click chooses the robot under it, or else the nearest place. */
  pick([x, y]) {
    const distance = point => point ? Math.hypot(point[0] - x, point[1] - y) : Infinity;
    const dot = least(this.dots, dot => distance(dot.point));
    if (dot && distance(dot.point) <= this.camera.radius + 3) return this.choose(dot.robot.name === this.chosen ? '' : dot.robot.name);
    const { places } = this.run.map;
    this.place = least([...places.keys()], place => distance(this.camera.project(places[place].at)));
    this.draw();
  }

  zoomBy(factor) {
    this.zoom = clamp(this.zoom * factor, 1, 64);
    this.layOut();
  }

  pan(dx, dy) {
    this.centre = [this.centre[0] - dx / this.camera.scale, this.centre[1] + dy / this.camera.scale];
    this.layOut();
  }

  key(event) {
    const shift = { ArrowLeft: [60, 0], ArrowRight: [-60, 0], ArrowUp: [0, 60], ArrowDown: [0, -60] }[event.key];
    if (event.ctrlKey || event.metaKey) return;
    if (shift && this.zoom > 1) this.pan(...shift);
    else return this.clock.key(event);
    event.preventDefault();
  }
}

const legendKey = key => h('li', { class: `key ${key.replace(' ', '-')}` }, key);

/** The marks and the types of robot that this world has. */
function siteLegend({ place_marks: placeMarks, lane_marks: laneMarks, robot_types: types }, restrictions, work) {
  const icon = (kind, ...parts) => s('svg', { class: `icon ${kind}`, viewBox: '-8 -8 16 16', 'aria-hidden': 'true' }, parts);
  const keys = [
    ...work.map(([part, name]) => [icon('work', part), name]),
    ...unique(restrictions.map(({ cause }) => cause)).map(cause => [icon(`restriction ${toneOf(cause)}`, sign(cause)), spaced(cause)]),
    ...Object.keys(placeMarks).map(name => [icon('place-mark', s('path', { d: square([0, 0], 11) }), s('text', { y: 3.3 }, markLetter(name))), name]),
    laneMarks.door && [icon('doors', s('path', { d: 'M0 -6V6' })), 'door'],
    laneMarks.lift && [icon('lobbies', s('path', { d: 'M-5 -1L0 -7L5 -1zM-5 1L0 7L5 1z' })), 'lift'],
    ...Object.keys(types).map((name, type) => [icon('type', outline(type, 6)), name]),
  ].filter(Boolean);
  return keys.length > 0 && h('ul', { class: 'legend', 'aria-label': 'Equipment and types of robot' }, keys.map(key => h('li', {}, key)));
}

/** Each type of robot has its own outline: its corners, and by how many half turns between two of them it is rotated. */
const OUTLINES = [null, [4, 1], [4, 0], [8, 1], [8, 0]];

function outline(type, r, attributes) {
  const polygon = OUTLINES[type % OUTLINES.length];
  if (!polygon) return s('circle', { ...attributes, r });
  const [corners, turn] = polygon;
  const reach = r * (corners === 4 ? 1.3 : 1.1);
  const corner = i => [Math.cos, Math.sin].map(axis => reach * axis(Math.PI * (2 * i + turn) / corners));
  return s('path', { ...attributes, d: `${polyline(Array.from({ length: corners }, (_, i) => corner(i)))}z` });
}

const between = ([x1, y1], [x2, y2], part) => [x1 + (x2 - x1) * part, y1 + (y2 - y1) * part];

/** The point at this share of a line's length. */
function along(points, part) {
  const lengths = points.slice(1).map(([x, y], i) => Math.hypot(x - points[i][0], y - points[i][1]));
  let [left, leg] = [part * lengths.reduce((sum, length) => sum + length), 0];
  while (leg < lengths.length - 1 && left > lengths[leg]) left -= lengths[leg++];
  return between(points[leg], points[leg + 1], left / (lengths[leg] || 1));
}

function robotDot({ robot, type }, r) {
  const size = r * Math.min(0.98, 2.4 / robot.tag.length);
  const detailed = r >= 6;
  const gauge = robot.battery && detailed && outline(type, r + 1.5, { pathLength: 100, transform: 'rotate(-90)' });
  const chips = s('g');
  const element = s('g', { 'data-robot': robot.name, style: `--c:${robot.colour}` }, s('title', {}, robot.name),
    outline(type, r, { class: 'body' }), gauge,
    detailed && s('text', { y: pixel(size * 0.34), style: `font-size:${pixel(size)}px` }, robot.tag),
    s('path', { class: 'load', d: square([r * 0.75, -r * 0.75], Math.max(3, r * 0.75)) }),
    robot.restrictions.length > 0 && s('path', { class: 'stop', d: square([0, 0], 2 * r + 7) }),
    robot.absences.length > 0 && s('path', { class: 'cross', d: `M${-r} ${-r}L${r} ${r}M${r} ${-r}L${-r} ${r}` }), chips);
  return { element, gauge, chips };
}

function keepInFrame(point, { width, height, radius }) {
  const reach = 1.3 * radius + 2;
  [point[0], point[1]] = [clamp(point[0], reach, width - reach), clamp(point[1], reach, height - reach)];
}

/** The names of a robot's tool and load move aside at the edge of the map. */
function keepChipsInFrame({ point: [x, y], chips, chipSize }, { width, radius }) {
  const [across, up] = chipSize.map(size => size + radius / 2 + 1);
  change(chips, 'transform', `translate(${pixel(clamp(width - x - across, -across, 0))} ${y < up ? pixel(up + radius / 2) : 0})`);
}

/** Pushes points apart that are nearer than `distance`, so that robots at one place are all seen. `confine` may move each back. */
function separate(points, distance, confine) {
  const GOLDEN_ANGLE = 2.39996;
  const MOST_NEIGHBOURS = 40;
  // A few stand in a row, which leaves the name below their place free.
  const direction = index => points.length <= MOST_LISTED ? 0 : index * GOLDEN_ANGLE;
  for (let round = 0, moved = true; moved && round < (points.length <= MOST_LISTED ? 40 : 10); round++) {
    moved = false;
    points.forEach(confine);
    const order = [...points.keys()].sort((a, b) => points[a][0] - points[b][0]);
    order.forEach((index, rank) => {
      const a = points[index];
      for (let next = rank + 1; next < Math.min(order.length, rank + MOST_NEIGHBOURS); next++) {
        const b = points[order[next]];
        if (b[0] - a[0] > distance) break;
        const apart = Math.hypot(b[0] - a[0], b[1] - a[1]);
        if (apart >= distance - 0.2) continue;
        const angle = apart > 0.01 ? Math.atan2(b[1] - a[1], b[0] - a[0]) : direction(order[next]);
        const [dx, dy] = [Math.cos(angle), Math.sin(angle)].map(share => share * (distance - apart) / 2);
        a[0] -= dx; a[1] -= dy; b[0] += dx; b[1] += dy;
        moved = true;
      }
    });
  }
  points.forEach(confine);
}
