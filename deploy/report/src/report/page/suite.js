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
  kinds.length > 0 && bars(suite, kinds), ...(suite.plots || []).map(plot => points(suite, plot)),
  section('rows', 'Each one', rows.some(row => row.link) ? 'A name leads to its own report.' : null, filter,
    h('div', { class: 'scroll', tabindex: 0, role: 'region', 'aria-label': 'Each one' }, h('table', { id: 'all' },
      h('caption', { class: 'unseen' }, suite.title), h('thead', {}, h('tr', {}, heads)), body)))];
}

const GOOD = ['success', 'recovered', 'unharmed'];
const BAD = ['error', 'lost', 'unsafe', 'goal_not_reached', 'gave_up'];
const state = kind => GOOD.includes(kind) ? 'good' : BAD.includes(kind) ? 'bad' : 'ask';

/** How often each came out, by group. */
function bars(suite, kinds) {
  const groups = suite.group === undefined ? [''] : unique(suite.rows.map(row => row.cells[suite.group]));
  const rows = groups.slice(0, 24).map(group => {
    const of = suite.rows.filter(row => suite.group === undefined || row.cells[suite.group] === group);
    const parts = kinds.map(kind => ({ kind, n: of.filter(row => row.cells[suite.by] === kind).length })).filter(part => part.n);
    return h('li', {}, h('span', { class: 'group' }, own(group || 'all')),
      h('span', { class: 'stack', role: 'img', 'aria-label': parts.map(part => `${part.n} ${part.kind.replace(/_/g, ' ')}`).join(', ') },
        parts.map(part => h('span', { class: state(part.kind), style: `flex-grow:${part.n}`, title: `${part.n} ${part.kind.replace(/_/g, ' ')}` }, part.n))));
  });
  return section('outcomes', 'How they came out', null, h('ul', { class: 'bars' }, rows),
    h('ul', { class: 'legend', 'aria-hidden': 'true' }, kinds.map(kind => h('li', { class: `state ${state(kind)}` }, kind.replace(/_/g, ' ')))));
}

/** One column against another. */
function points(suite, { x, y, title, log }) {
  const found = suite.rows.filter(row => typeof row.cells[x] === 'number' && typeof row.cells[y] === 'number');
  if (found.length < 2) return null;
  const map = value => log ? Math.log2(Math.max(value, 1e-9)) : value;
  const range = index => {
    const values = found.map(row => map(row.cells[index]));
    const [from, to] = [log ? Math.min(...values) : Math.min(0, ...values), Math.max(...values)];
    return [from, to > from ? to : from + 1];
  };
  const [[x0, x1], [y0, y1]] = [range(x), range(y)];
  const [px, py] = [value => 56 + (map(value) - x0) / (x1 - x0) * 500, value => 250 - (map(value) - y0) / (y1 - y0) * 220];
  const back = value => number(Number((log ? 2 ** value : value).toPrecision(3)));
  const svg = s('svg', { viewBox: '0 0 590 300', class: 'plot', role: 'img', 'aria-label': `${title}: ${found.length} points` });
  for (let i = 0; i <= 4; i++) {
    const [vx, vy] = [x0 + (x1 - x0) * i / 4, y0 + (y1 - y0) * i / 4];
    svg.append(s('line', { x1: 56, x2: 556, y1: 250 - 55 * i, y2: 250 - 55 * i, class: 'tick' }),
      s('text', { x: 50, y: 254 - 55 * i, 'text-anchor': 'end', class: 'tick-label' }, back(vy)),
      s('text', { x: 56 + 125 * i, y: 268, 'text-anchor': 'middle', class: 'tick-label' }, back(vx)));
  }
  svg.append(s('text', { x: 306, y: 292, 'text-anchor': 'middle', class: 'axis' }, suite.columns[x]),
    s('text', { x: 8, y: 16, class: 'axis' }, suite.columns[y]));
  found.forEach(row => svg.append(s('circle', { cx: px(row.cells[x]), cy: py(row.cells[y]), r: 5, class: `dot ${state(row.cells[suite.by])}` },
    s('title', {}, `${row.cells[0]}: ${number(row.cells[x])}, ${number(row.cells[y])}`))));
  return section(`plot-${x}-${y}`, title, null, svg);
}
