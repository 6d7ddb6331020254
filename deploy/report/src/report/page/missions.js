// A standing team's missions, each in its last state: the open and the unsuccessful ones first.

const MISSIONS_IN_VIEW = 8;

function missions(run) {
  const { total, rows } = run.missions;
  if (!total) return null;
  const tone = { done: 'good', failed: 'bad', blocked: 'ask', needs_clarification: 'ask' };
  const after = ms => Number.isFinite(ms) ? time(ms * 1e3) : '';
  const objective = ({ instruction, goal, answers = [], read_back: readBack }) => [own(instruction ?? goal),
    answers.length > 0 && h('span', { class: 'goal' }, 'Answered: ', own(answers.join('; ')), readBack && ['. Understood: ', own(readBack)])];
  const some = (caption, part) => table(caption, ['Id', 'Objective', 'Priority', 'State', 'Robots', 'First step', 'Finished'], part.map(mission => [
    own(mission.id), objective(mission), mission.priority,
    [h('span', { class: `state ${tone[mission.state] || ''}` }, mission.state.replace('_', ' ')), mission.reason && [': ', own(mission.reason)]],
    few(mission.robots), after(mission.first_step_ms), ['done', 'failed', 'cancelled'].includes(mission.state) ? after(mission.total_ms) : '']));
  const rest = rows.slice(MISSIONS_IN_VIEW);
  return section('missions', 'Missions', 'Open and unsuccessful missions are listed first, then the most recent. Times are measured from submission.',
    some('Missions', rows.slice(0, MISSIONS_IN_VIEW)),
    rest.length > 0 && h('details', {}, h('summary', {}, plural(rest.length, 'more mission')), some('More missions', rest)),
    total > rows.length && h('p', { class: 'soft' }, `${plural(total - rows.length, 'older mission')} not shown.`));
}

const SHARES = ['working', 'driving', 'waiting', 'idle', 'unavailable'];

/** The newest figures that the team has written. */
function service(run) {
  const [metrics] = run.of('metrics');
  if (!metrics) return null;
  const times = (name, meaning, ms) => ms && [[`${name}, mean`, meaning, time(ms.mean * 1e3)],
    [`${name}, p95`, `${meaning} 95th percentile.`, time(ms.p95 * 1e3)]];
  const cards = [
    ['Throughput', 'Missions completed per hour.', `${number(Math.round(metrics.throughput_per_hour * 10) / 10)} / h`],
    ['Done', 'Missions completed in this period.', String(metrics.done)],
    ['Failed', 'Missions that failed in this period.', String(metrics.failed)],
    ...metrics.late > 0 ? [['Late', 'Missions completed after their deadline in this period.', String(metrics.late)]] : [],
    ...times('Waiting', 'Time from submission to the first step.', metrics.waiting_ms) || [],
    ...times('Service', 'Time from submission to completion.', metrics.service_ms) || []];
  const colour = i => `--c:var(--r${i % COLOURS})`;
  return section('service', 'Service', `Measured over the last ${time(metrics.window_ms * 1e3)} of real time.`,
    h('dl', { class: 'cards' }, cards.map(([name, meaning, value]) => h('div', {}, h('dt', {}, tip(name, meaning)), h('dd', {}, value)))),
    h('h3', {}, 'Robot utilisation'),
    h('div', { class: 'shares', 'aria-hidden': 'true' }, SHARES.map((name, i) =>
      metrics.shares[name] > 0 && h('span', { style: `flex-grow:${Number(metrics.shares[name])};${colour(i)}` }))),
    h('ul', { class: 'shares-key' }, SHARES.map((name, i) =>
      h('li', { style: colour(i) }, `${name} ${Math.round(metrics.shares[name] * 100)} %`))));
}
