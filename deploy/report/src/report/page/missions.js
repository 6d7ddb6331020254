// A standing team's missions, each in its last state: the open and the unsuccessful ones first.

const MISSIONS_IN_VIEW = 8;

function missions(run) {
  const { total, rows } = run.missions;
  if (!total) return null;
  const tone = { done: 'good', failed: 'bad', blocked: 'ask', needs_clarification: 'ask' };
  const after = ms => Number.isFinite(ms) ? time(ms * 1e3) : '';
  const some = (caption, part) => table(caption, ['Id', 'Objective', 'Priority', 'State', 'Robots', 'First step', 'Finished'], part.map(mission => [
    own(mission.id), own(mission.instruction ?? mission.goal), mission.priority,
    [h('span', { class: `state ${tone[mission.state] || ''}` }, mission.state.replace('_', ' ')), mission.reason && [': ', own(mission.reason)]],
    few(mission.robots), after(mission.first_step_ms), after(mission.total_ms)]));
  const rest = rows.slice(MISSIONS_IN_VIEW);
  return section('missions', 'Missions', 'Open and unsuccessful missions come first, then the newest. Times count from submission.',
    some('Missions', rows.slice(0, MISSIONS_IN_VIEW)),
    rest.length > 0 && h('details', {}, h('summary', {}, plural(rest.length, 'more mission')), some('More missions', rest)),
    total > rows.length && h('p', { class: 'soft' }, `${plural(total - rows.length, 'older mission')} that succeeded are not listed.`));
}
