// The names on the map. The most telling are placed first, and one that would cover another name or a mark is left out.

/** With more names of one rank in view, they appear only when the map is zoomed in. */
const FEW_LABELS = 60;
/** From this length of a lane in pixels, every place has room for its name. */
const ROOMY_PX = 70;
/** A room's furniture gets one name for each type until the map is zoomed in to this many pixels a metre. */
const CLOSE_UP_PX = 220;

/** The furniture at which no robot works, named by its type. The rarest types come first: a fridge says more than a twelfth cabinet. */
function otherFurniture(places, camera) {
  const types = new Map();
  places.forEach(place => append(types, place.name.replace(/_\d+$/, ''), place));
  const shown = all => camera.scale >= CLOSE_UP_PX ? all.filter(({ used }) => !used) : all.some(({ used }) => used) ? [] : all.slice(0, 1);
  return [...types].flatMap(([name, all]) => shown(all).map((place, nth) => ({ ...place, name, isFurniture: true, rank: nth * places.length + all.length })))
    .sort((a, b) => a.rank - b.rank);
}

/** What may be named, by rank: restricted places, doors and lifts, stations and the like, places of work, and the others. */
function labelRanks(map, at, camera, restricted) {
  const inView = ({ point: [x, y] }) => x >= 0 && y >= 0 && x <= camera.width && y <= camera.height;
  const [troubled, marked] = [restricted.flat(), Object.values(map.legend.place_marks).flat()].map(places => new Set(places));
  const places = map.places.map((place, index) => ({ ...place, index, point: at[index] })).filter(place => inView(place) && !isFloor(map, place));
  const spots = new Set(restricted.map(String));
  const equipment = equipmentSpots(map).flatMap(({ name, spots: own }) => own.map(([from, to]) =>
    ({ name, isEquipment: true, isDoor: from !== to, isRestricted: spots.has(String([from, to])), point: between(at[from], at[to], 0.5) }))).filter(inView);
  const hasRoom = camera.unit >= (map.grid ? ROOMY_PX : 44) && (map.grid || !map.tiles.length);
  return [equipment.filter(one => one.isRestricted), places.filter(({ index }) => troubled.has(index) && marked.has(index)),
    places.filter(({ index }) => marked.has(index)), equipment, places.filter(({ index }) => troubled.has(index)),
    places.filter(({ used }) => used && (hasRoom || !map.grid)), hasRoom ? places : []]
    .filter(rank => rank.length <= FEW_LABELS || camera.unit >= ROOMY_PX).concat([map.household ? otherFurniture(places, camera) : []]);
}

const boxAround = ([x, y]) => ({ x: x - 4, y: y - LINE_PX / 2, width: 8 });

/** `restricted` has the spots with a sign, and `covered` the boxes of other text. */
function labels(map, at, camera, restricted, covered) {
  const named = unique(labelRanks(map, at, camera, restricted).flat());
  const inFrame = ({ x, y, width }) => x >= 0 && y >= 0 && x + width <= camera.width && y + LINE_PX <= camera.height;
  const overlaps = (a, b) => Math.abs(a.y - b.y) < LINE_PX && a.x < b.x + b.width + 3 && b.x < a.x + a.width + 3;
  const [wallLeft, wallRight] = map.bounds.map((corner, i) => camera.project(corner)[0] + (i ? 1 : -1) * (ROOM_WALL_PX - 5));
  const doors = (map.legend.lane_marks.door ?? []).map(([from, to]) => between(at[from], at[to], 0.5));
  const taken = [...[...named.filter(one => !one.isFurniture).map(one => one.point), ...doors].map(boxAround), ...covered];
  // Furniture keeps clear of the places of work, where the objects' names go.
  const isCrowding = ([x, y]) => camera.scale < CLOSE_UP_PX && named.some(({ isFurniture, point }) => !isFurniture && Math.hypot(point[0] - x, point[1] - y) < 48);
  const [tiles, reach] = [map.household ? map.tiles.map(camera.project) : [], 0.75 * map.tile * camera.scale];
  const coversFloor = box => tiles.some(([x, y]) => sharedArea(box, { x: x - reach, y: y - reach, width: 2 * reach, height: 2 * reach }) > 0);
  return named.flatMap(({ name: fullName, isFurniture, isEquipment, isDoor, point: [x, y] }) => {
    if (isFurniture && isCrowding([x, y])) return [];
    const name = shortName(fullName, map.household);
    const width = map.household && !isFurniture ? textWidth(name, 13, 650) : textWidth(name, 11.5);
    const gap = map.household ? 11 : Math.max(8, camera.radius + 4);
    const [centred, right, left] = [x - width / 2, x + gap, x - gap - width];
    const [below, level, above] = [y + gap, y - LINE_PX / 2, y - gap - LINE_PX];
    const corners = isFurniture ? [[centred, level]] : [...isDoor ? [0, -6, 6].flatMap(shift => [[right, level + shift], [left, level + shift]]) : [],
      [centred, below], [centred, above], [centred, above - 9],
      [right, y + 1], [left, y + 1], [x + 4, above], [x - 4 - width, above]];
    const box = corners.map(([left, top]) => ({ x: left, y: top, width }))
      .map(box => ({ ...box, x: map.household ? clamp(box.x, wallLeft, wallRight - width) : clamp(box.x, 2, camera.width - width - 2) }))
      .find(box => inFrame(box) && !(isFurniture && coversFloor(box)) && !taken.some(other => overlaps(box, other)));
    if (!box) return [];
    taken.push(box);
    const sort = isFurniture ? ' furniture' : isEquipment ? ' equipment' : '';
    return { box, element: s('text', { class: `place-name${sort}`, x: pixel(box.x + width / 2), y: pixel(box.y + 10) }, name) };
  });
}
