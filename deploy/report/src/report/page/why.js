// Why the run took this long: the bottleneck, the critical path, and how robots, resources and places were used.

const ROBOTS_IN_VIEW = 12;

const bottleneckOf = ({ analysis: { bottleneck } }) =>
  bottleneck && h('p', { id: 'bottleneck', class: 'finding' }, h('strong', {}, 'Bottleneck: '), own(`${bottleneck}.`));

function why(run) {
  const { bottleneck, path_summary: path, resources, places } = run.analysis;
  if (!bottleneck) return null;
  const uses = run.team.some(({ times }) => times[4] + times[5] > 0) ? ACTIVITIES : ACTIVITIES.slice(0, 4);
  const share = time => `${Math.round(100 * time / run.analysis.span)} %`;
  const bar = (name, times) => h('li', {}, h('span', { class: 'group' }, own(name)),
    h('span', { class: 'uses', role: 'img', 'aria-label': times.map((time, i) => `${share(time)} ${uses[i]}`).join(', ') },
      times.map((time, i) => time > 0 && h('span', { class: uses[i], style: `flex-grow:${time / run.analysis.span}`, title: `${uses[i]} ${share(time)}` },
        time > run.analysis.span / 9 && share(time)))));
  const rows = run.team.map(({ name, times }) => ({ name, times: times.slice(0, uses.length) }));
  const team = uses.map((_, i) => rows.reduce((sum, { times }) => sum + times[i], 0) / rows.length);
  const bars = rows
    .sort((a, b) => rows.length > ROBOTS_IN_VIEW ? a.times[3] - b.times[3] : 0).map(({ name, times }) => bar(name, times));
  const busiest = (title, what, rows) => rows.length > 0 && h('div', {}, h('h3', {}, title),
    table(title, [what, 'Busy', 'Waiting time'], rows.map(row => [own(row.name), share(row.busy), run.duration(row.waited)])));
  // A standing team measures its robots' time itself, on the wall clock: the section on its service has those shares.
  const isMeasured = run.of('metrics').length > 0;
  return section('why', 'Where the time went', isMeasured && 'Based on the planned step durations. Periods in which the whole team is idle are excluded.',
    h('p', {}, own(`${path}.`)),
    !isMeasured && [h('h3', {}, 'Time per robot'),
      h('ul', { class: 'legend' }, uses.map(use => h('li', { class: `key use ${use}` }, use))),
      folded('ul', { class: 'bars' }, rows.length > 1 ? [bar('all robots', team), ...bars] : bars, ROBOTS_IN_VIEW + 1, 'robot')],
    h('div', { class: 'beside' }, busiest('Busiest resources', 'Resource', resources), busiest('Busiest places', 'Place', places)));
}
