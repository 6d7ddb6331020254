// Numeric fluents over time: a small plot for each that changes.

const MOST_FLUENTS = 24;

function numbers(run) {
  const changing = Object.entries(run.numbers).filter(([, points]) => points.some(([, value]) => value !== points[0][1]));
  if (!changing.length) return null;
  const shown = changing.slice(0, MOST_FLUENTS);
  const end = Math.max(1, run.length, ...shown.map(([, points]) => points.at(-1)[0]));
  return section('numbers', 'Numeric values', 'Each numeric fluent that changed, plotted over plan time.',
    h('div', { class: 'fluents' }, shown.map(([name, points]) => fluent(run, name, points, end))),
    run.changing_numbers > shown.length && h('p', {}, `${run.changing_numbers - shown.length} more are in the event log.`));
}

function fluent(run, name, points, end) {
  const values = points.map(([, value]) => value);
  const [low, high] = [Math.min, Math.max].map(pick => values.reduce((a, b) => pick(a, b), 0));
  const x = t => 44 + 220 * t / end;
  const y = value => 110 - 100 * (value - low) / (high - low);
  const label = (px, py, anchor, text) => s('text', { x: px, y: py, class: 'tick-label', 'text-anchor': anchor }, text);
  const summary = `${name}: ${number(values[0])} to ${number(values.at(-1))}`;
  const owner = atom(name).find(word => run.robots.includes(word));
  return h('figure', {}, h('figcaption', {}, own(summary)), s('svg', { viewBox: '0 0 280 132', role: 'img', 'aria-label': summary },
    [low, (low + high) / 2, high].map(value =>
      [s('line', { x1: x(0), x2: x(end), y1: y(value), y2: y(value), class: 'tick' }), label(38, y(value) + 4, 'end', number(value))]),
    label(x(0), 126, 'start', run.duration(0)), label(x(end), 126, 'end', run.duration(end)),
    s('polyline', { style: `stroke:${run.colour(owner)}`,
      points: [...points, [end, values.at(-1)]].map(([t, value]) => `${x(t)},${y(value)}`).join(' ') })));
}
