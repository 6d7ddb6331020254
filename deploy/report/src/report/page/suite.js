// Many runs at once: a table that sorts and filters, and plots of it.

function of_suite(suite) {
  const { columns, rows } = suite;
  const shown = { sort: -1, down: false, text: '', only: '' };
  const kinds = unique(rows.map(row => row.cells[suite.by])).filter(Boolean).sort();
  const body = h('tbody');
  const count = h('p', { role: 'status', class: 'soft' });
  const heads = columns.map((column, index) => h('th', { scope: 'col', 'aria-sort': 'none' },
    h('button', { type: 'button', click: () => {
      shown.down = shown.sort === index && !shown.down;
      shown.sort = index;
      draw();
    } }, column)));
  const value = (row, index) => row.cells[index] ?? '';
  const cell = (row, index) => {
    const text = value(row, index);
    if (index === 0 && row.link) return h('a', { href: row.link }, own(text));
    if (index === suite.by) return h('span', { class: `state ${state(text)}` }, text.replace(/_/g, ' '));
    return typeof text === 'number' ? number(text) : own(text);
  };
  function draw() {
    const text = shown.text.toLowerCase();
    const found = rows.filter(row => (!shown.only || row.cells[suite.by] === shown.only)
      && row.cells.some(cell => String(cell ?? '').toLowerCase().includes(text)));
    if (shown.sort >= 0) {
      const order = (a, b) => typeof a === 'number' && typeof b === 'number' ? a - b
        : String(a).localeCompare(String(b), undefined, { numeric: true });
      found.sort((a, b) => order(value(a, shown.sort), value(b, shown.sort)) * (shown.down ? -1 : 1));
    }
    heads.forEach((head, index) => head.setAttribute('aria-sort',
      index !== shown.sort ? 'none' : shown.down ? 'descending' : 'ascending'));
    body.replaceChildren(...found.map(row => h('tr', {}, columns.map((_, index) =>
      index ? h('td', { class: typeof value(row, index) === 'number' && 'number' }, cell(row, index)) : h('th', { scope: 'row' }, cell(row, index))))));
    count.textContent = `${found.length} of ${rows.length}`;
  }
  draw();
  const filter = h('div', { class: 'filter' },
    h('label', {}, 'Search ', h('input', { type: 'search', id: 'search', input: event => { shown.text = event.target.value; draw(); } })),
    kinds.length > 1 && h('label', {}, `${columns[suite.by]} `, h('select', { id: 'only', change: event => { shown.only = event.target.value; draw(); } },
      h('option', { value: '' }, 'all'), kinds.map(kind => h('option', { value: kind }, kind.replace(/_/g, ' '))))), count);
  return [h('header', { class: 'verdict' }, h('p', { class: 'kind' }, suite.kind), h('h1', {}, own(suite.title)),
    h('p', {}, suite.lead), suite.command && command(suite.command)),
  kinds.length > 0 && suite.group !== null && bars(suite, kinds),
  ...suite.summaries.filter(summary => summary.rows.length).map(({ title, lead, columns, rows }, index) =>
    section(`summary-${index}`, title, lead || null, table(title, columns, rows.map(row => row.map(cell => own(cell ?? '–')))))),
  ...(suite.plots || []).map(plot => points(suite, plot)),
  section('rows', 'All results', rows.some(row => row.link) ? 'Each name links to its report.' : null, filter,
    h('div', { class: 'scroll', tabindex: 0, role: 'region', 'aria-label': 'All results' }, h('table', { id: 'all' },
      h('caption', { class: 'unseen' }, suite.title), h('thead', {}, h('tr', {}, heads)), body)))];
}

// Within one kind of report, each outcome has its own colour.
const STATES = {
  success: 'good', nothing: 'good', unharmed: 'good', recovered: 'calm', lost: 'bad', goal_not_reached: 'bad', something: 'bad',
  unsafe: 'alarm', error: 'alarm', undecided: 'open', gave_up: 'open', not_landed: 'void', needs_clarification: 'void',
};
const state = kind => STATES[kind] || 'ask';

/** How often each came out, by group. */
function bars(suite, kinds) {
  const groups = unique(suite.rows.map(row => row.cells[suite.group]));
  const rows = groups.slice(0, 24).map(group => {
    const of = suite.rows.filter(row => row.cells[suite.group] === group);
    const parts = kinds.map(kind => ({ kind, n: of.filter(row => row.cells[suite.by] === kind).length })).filter(part => part.n);
    return h('li', {}, h('span', { class: 'group' }, own(group || 'all')),
      h('span', { class: 'stack', role: 'img', 'aria-label': parts.map(part => `${part.n} ${part.kind.replace(/_/g, ' ')}`).join(', ') },
        parts.map(part => h('span', { class: state(part.kind), style: `flex-grow:${part.n}`, title: `${part.n} ${part.kind.replace(/_/g, ' ')}` }, part.n))));
  });
  return section('outcomes', 'Outcomes', null, h('ul', { class: 'bars' }, rows),
    h('ul', { class: 'legend', 'aria-hidden': 'true' }, kinds.map(kind => h('li', { class: `state ${state(kind)}` }, kind.replace(/_/g, ' ')))));
}

/** Round numbers from 0 that cover the values; whole ones if the values are whole. */
function round_ticks(values) {
  const most = values.reduce((a, b) => Math.max(a, b), 0) || 1;
  const unit = 10 ** Math.floor(Math.log10(most / 5));
  const step = Math.max([1, 2, 5, 10].map(n => n * unit).find(n => most / n <= 6), values.every(Number.isInteger) ? 1 : 0);
  return Array.from({ length: Math.ceil(most / step) + 1 }, (_, i) => Number((i * step).toPrecision(10)));
}

/** One column against another. Team `sizes` lie on a logarithmic axis, with a tick at each. */
function points(suite, { x, y, title, sizes, bars = [] }) {
  const found = suite.rows.filter(row => typeof row.cells[x] === 'number' && typeof row.cells[y] === 'number');
  if (found.length < 2) return null;
  const column = index => found.map(row => row.cells[index]);
  const xs = sizes ? unique(column(x)).sort((a, b) => a - b) : round_ticks(column(x));
  const ys = round_ticks([...column(y), ...bars.map(([, [, high]]) => high)]);
  const map = sizes ? Math.log2 : value => value;
  const px = value => 76 + (map(value) - map(xs[0])) / (map(xs.at(-1)) - map(xs[0]) || 1) * 470;
  const py = value => 250 - Math.max(value, 0) / ys.at(-1) * 220;
  const svg = s('svg', { viewBox: '0 0 590 300', class: 'plot', role: 'img', 'aria-label': `${title}: ${found.length} points` });
  ys.forEach(tick => svg.append(s('line', { x1: 62, x2: 560, y1: py(tick), y2: py(tick), class: 'tick' }),
    s('text', { x: 56, y: py(tick) + 4, 'text-anchor': 'end', class: 'tick-label' }, tick)));
  xs.forEach(tick => svg.append(s('text', { x: px(tick), y: 270, 'text-anchor': 'middle', class: 'tick-label x' }, tick)));
  bars.forEach(([at, [low, high]]) => svg.append(s('path', { d: `M${px(at) - 8} ${py(low)}h16h-8V${py(high)}m-8 0h16`, class: 'error-bar' })));
  svg.append(s('text', { x: 306, y: 292, 'text-anchor': 'middle', class: 'axis' }, suite.columns[x]),
    s('text', { x: 8, y: 16, class: 'axis' }, suite.columns[y]));
  found.forEach(row => svg.append(s('circle', { cx: px(row.cells[x]), cy: py(row.cells[y]), r: 5, class: `dot ${state(row.cells[suite.by])}` },
    s('title', {}, `${row.cells[0]}: ${number(row.cells[x])}, ${number(row.cells[y])}`))));
  return section(`plot-${x}-${y}`, title, null, svg);
}
