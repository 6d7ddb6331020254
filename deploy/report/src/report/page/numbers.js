// Numeric fluents over time: a small plot for each that changes.

const MOST_FLUENTS = 24;

function numbers(run) {
  const series = new Map();
  for (const line of run.of('numbers')) {
    for (const [name, value] of Object.entries(line.values).filter(([, value]) => Number.isFinite(value))) {
      if (!series.has(name)) series.set(name, []);
      series.get(name).push([line.time, value]);
    }
  }
  const changing = [...series].filter(([, points]) => points.some(([, value]) => value !== points[0][1]));
  if (!changing.length) return null;
  const end = Math.max(1, run.length, ...run.of('numbers').map(line => line.time));
  return section('numbers', 'Numeric values', 'Each fluent that changed, over the time of the plan.',
    h('div', { class: 'fluents' }, changing.slice(0, MOST_FLUENTS).map(([name, points]) => fluent(run, name, points, end))),
    changing.length > MOST_FLUENTS && h('p', {}, `${changing.length - MOST_FLUENTS} more are in the event log.`));
}

function fluent(run, name, points, end) {
  points.sort((a, b) => a[0] - b[0]);
  const values = points.map(([, value]) => value);
  const [low, high] = [Math.min(0, ...values), Math.max(0, ...values)];
  const x = t => 44 + 220 * t / end;
  const y = value => 110 - 100 * (value - low) / (high - low);
  const label = (px, py, anchor, value) => s('text', { x: px, y: py, class: 'tick-label', 'text-anchor': anchor }, number(value));
  const summary = `${name}: ${number(values[0])} to ${number(values.at(-1))}`;
  const owner = atom(name).find(word => run.robots.includes(word));
  return h('figure', {}, h('figcaption', {}, own(summary)), s('svg', { viewBox: '0 0 280 132', role: 'img', 'aria-label': summary },
    [low, (low + high) / 2, high].map(value =>
      [s('line', { x1: x(0), x2: x(end), y1: y(value), y2: y(value), class: 'tick' }), label(38, y(value) + 4, 'end', value)]),
    [0, end].map(t => label(x(t), 126, 'middle', t)),
    s('polyline', { style: `stroke:${run.colour(owner)}`,
      points: [...points, [end, values.at(-1)]].map(([t, value]) => `${x(t)},${y(value)}`).join(' ') })));
}
