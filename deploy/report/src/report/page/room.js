// The room from above, with the robots where they were at a moment.

function room(run) {
  const floor = run.room;
  if (!floor || !run.applied.length || !run.household) return null;
  const places = new Map(floor.things.map(thing => [thing.name, thing]));
  const inside = new Map();
  for (const fact of (run.world || { facts: [] }).facts) {
    const [name, thing, place] = atom(fact);
    if (name === 'in') inside.set(thing, place);
  }
  const cell = floor.cell || 0.25;
  const rows = floor.rows || [];
  const points = [...floor.things.map(thing => thing.at), ...(floor.corner
    ? [floor.corner, [floor.corner[0] + cell * ((rows[0] || '').length - 1), floor.corner[1] + cell * (rows.length - 1)]] : [])];
  const bound = (axis, pick) => pick(...points.map(point => point[axis]));
  const [left, right, low, high] = [bound(0, Math.min) - 0.5, bound(0, Math.max) + 0.5, bound(1, Math.min) - 0.5, bound(1, Math.max) + 0.5];
  const scale = 100;
  const at = ([x, z]) => [(x - left) * scale, (high - z) * scale];
  const svg = s('svg', { viewBox: `0 0 ${(right - left) * scale} ${(high - low) * scale}`, class: 'room', role: 'img', 'aria-labelledby': 'room-now' });
  rows.forEach((row, z) => [...row].forEach((mark, x) => {
    if (mark !== '.') return;
    const [px, py] = at([floor.corner[0] + x * cell, floor.corner[1] + z * cell]);
    svg.append(s('rect', { x: px - cell * 50, y: py - cell * 50, width: cell * scale + 0.5, height: cell * scale + 0.5, class: 'cell' }));
  }));

  const used = new Set(run.applied.flatMap(step => step.args));
  const things = floor.things.filter(thing => !inside.has(thing.name) && thing.name !== 'Floor_1');
  for (const thing of things) {
    const [px, py] = at(thing.at);
    svg.append(s('g', { class: used.has(thing.name) ? 'thing used' : 'thing' }, s('title', {}, thing.name),
      s('circle', { cx: px, cy: py, r: used.has(thing.name) ? 7 : 4 })));
  }
  label(svg, things.filter(thing => used.has(thing.name)).map(thing => ({ name: thing.name, at: at(thing.at) })));

  const middle = (places.get('Floor_1') || {}).stand || centre(floor, cell) || [(left + right) / 2, (low + high) / 2];
  const acting = run.robots.filter(robot => run.applied.some(step => step.robot === robot)).slice(0, 40);
  const dots = acting.map(robot => {
    const dot = s('g', { class: 'robot', style: `--c:${run.colour(robot)}` }, s('circle', { r: 15 }),
      s('text', { 'text-anchor': 'middle', y: 5 }, robot.replace(/^\D+/, '').slice(-3) || robot.slice(0, 2)), s('text', { class: 'load', x: 20, y: 5 }));
    svg.append(dot);
    return dot;
  });

  /** Where things lie and who holds what once these steps are done. */
  const history = [...run.applied].sort((a, b) => a.end - b.end || a.t - b.t);
  const spot = (name, where, depth = 0) => {
    const thing = places.get(name);
    if (where.has(name) && depth < 5) return spot(where.get(name), where, depth + 1);
    return thing ? thing.stand || thing.at : middle;
  };
  function moment(t) {
    const where = new Map(inside);
    const held = new Map(acting.map(robot => [robot, []]));
    const stands = new Map(acting.map(robot => [robot, middle]));
    for (const step of history) {
      if (step.start >= t) continue;
      if (step.action === 'GoToObject') {
        const [from, to] = [stands.get(step.robot) || middle, spot(step.args[0], where)];
        const part = Math.min(1, (t - step.start) / (step.end - step.start || 1));
        stands.set(step.robot, [from[0] + (to[0] - from[0]) * part, from[1] + (to[1] - from[1]) * part]);
      }
      if (step.end > t) continue;
      for (const [name, a, b] of (step.added || []).map(atom)) {
        if (name === 'in') where.set(a, b);
        if (name === 'holding' && held.has(a)) held.get(a).push(b);
      }
      for (const [name, a, b] of (step.deleted || []).map(atom)) {
        if (name === 'in' && where.get(a) === b) where.delete(a);
        if (name === 'holding' && held.has(a)) held.set(a, held.get(a).filter(thing => thing !== b));
      }
    }
    const crowd = new Map();
    acting.forEach((robot, index) => {
      const [px, py] = at(stands.get(robot));
      const key = `${Math.round(px / 12)} ${Math.round(py / 12)}`;
      const beside = crowd.get(key) || 0;
      crowd.set(key, beside + 1);
      dots[index].setAttribute('transform', `translate(${px + beside * 26} ${py})`);
      dots[index].lastChild.textContent = held.get(robot).join(', ');
    });
    const doing = history.filter(step => step.start < t && step.end >= t).map(step => `${step.robot}: ${told(step)}`);
    now.textContent = t <= 0 ? 'Before the first step: all robots are in the middle of the room.'
      : `Time step ${Math.ceil(t)}: ${doing.join('; ') || 'no robot acts'}.`;
    slider.value = t;
    slider.setAttribute('aria-valuetext', now.textContent);
  }
  const now = h('p', { id: 'room-now' });
  const slider = h('input', { type: 'range', min: 0, max: run.length, step: 0.05, value: 0, id: 'moment', 'aria-label': 'Time, in time steps', input: () => { stop(); moment(Number(slider.value)); } });
  let playing = null;
  const stop = () => { clearInterval(playing); playing = null; play.textContent = 'Play'; };
  const play = h('button', { type: 'button', click: () => {
    if (playing) return stop();
    if (Number(slider.value) >= run.length) moment(0);
    play.textContent = 'Pause';
    playing = setInterval(() => { const t = Number(slider.value) + 0.05; moment(Math.min(t, run.length)); if (t >= run.length) stop(); }, 40);
  } }, 'Play');
  document.addEventListener('moment', event => { stop(); moment(event.detail); });
  moment(0);
  return section('room', 'Floor plan', 'Drag the slider to replay the robots’ movements.',
    h('div', { class: 'player' }, play, slider), now, h('div', { class: 'frame' }, svg));
}

/** Names beside their dots, moved down where they would lie on each other. */
function label(svg, named) {
  const taken = [];
  for (const { name, at: [x, y] } of named.sort((a, b) => a.at[1] - b.at[1])) {
    const width = name.length * 9;
    let line = y + 5;
    while (taken.some(other => Math.abs(other.line - line) < 16 && x < other.x + other.width && other.x < x + width)) line += 4;
    taken.push({ x, line, width });
    svg.append(s('text', { x: x + 12, y: line, class: 'thing-name' }, name));
  }
}

/** The free square nearest to the middle of those that are free. */
function centre(floor, cell) {
  const free = (floor.rows || []).flatMap((row, z) => [...row].flatMap((mark, x) =>
    mark === '.' ? [[floor.corner[0] + x * cell, floor.corner[1] + z * cell]] : []));
  if (!free.length) return null;
  const mean = axis => free.reduce((sum, point) => sum + point[axis], 0) / free.length;
  const [x, z] = [mean(0), mean(1)];
  return free.sort((a, b) => Math.hypot(a[0] - x, a[1] - z) - Math.hypot(b[0] - x, b[1] - z))[0];
}
