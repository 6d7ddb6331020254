// A standing team's missions, each in its last state.

function missions(run) {
  if (!run.missions.length) return null;
  const tone = { done: 'good', failed: 'bad', blocked: 'ask', needs_clarification: 'ask' };
  const after = ms => Number.isFinite(ms) ? time(ms * 1e3) : '';
  return section('missions', 'Missions', 'Times count from submission.',
    table('Missions', ['Id', 'Objective', 'Priority', 'State', 'Robots', 'First step', 'Finished'], run.missions.map(mission => [
      own(mission.id), own(mission.instruction ?? mission.goal), mission.priority,
      [h('span', { class: `state ${tone[mission.state] || ''}` }, mission.state.replace('_', ' ')), mission.reason && [': ', own(mission.reason)]],
      list(mission.robots), after(mission.first_step_ms), after(mission.total_ms)])));
}
