// The verdict in a sentence, and what went wrong with the command that repeats it.

function verdict(run) {
  const { outcome, end } = run;
  const kind = (outcome || end || {}).outcome || 'broke off';
  const reason = (outcome || {}).reason || (end || {}).reason;
  const steps = run.applied.length ? ` in ${plural(number(run.length), run.timed && !run.household ? 'time unit' : 'time step')}` : '';
  const victims = unique([...run.of('lost').map(l => l.robot), ...run.of('died').map(l => l.name)]);
  const although = victims.length ? `, although ${list(victims)} ${victims.length > 1 ? 'were' : 'was'} lost on the way`
    : run.refused.length ? `, although ${plural(run.refused.length, 'step')} failed on the way`
      : run.of('injected').some(l => l.landed) ? ', although faults were injected' : '';
  const done = run.missions.filter(mission => mission.state === 'done').length;
  const said = run.missions.length ? [`${done} of ${plural(run.missions.length, 'mission')} done.`, done === run.missions.length ? 'good' : 'ask'] : {
    success: [run.applied.length || !run.plans.length ? `Done${steps}${although}.` : 'A plan was found.', 'good'],
    goal_not_reached: ['The team finished without reaching the goal.', 'bad'],
    infeasible: ['The goal is infeasible for this team.', 'bad'],
    gave_up: ['The team gave up.', 'bad'],
    needs_clarification: ['The instruction needs clarification.', 'ask'],
    error: ['The run has failed.', 'bad'],
    'broke off': ['The run did not finish: its event log has no end event.', 'bad'],
  }[kind] || [kind, 'bad'];
  const shortest = kind === 'success' && outcome && outcome.makespan > 0 && outcome.makespan <= outcome.bound;
  const facts = outcome && outcome.total
    ? `${outcome.reached} of ${plural(outcome.total, 'fact')} of the goal ${outcome.total === 1 ? 'holds' : 'hold'}` : '';
  const detail = [facts, shortest && 'no plan is shorter'].filter(Boolean).join('; ');
  return h('header', { class: `verdict ${said[1]}` },
    h('p', { class: 'kind' }, 'Report of a run'),
    h('h1', {}, said[0]),
    run.task.instruction && h('blockquote', {}, own(run.task.instruction)),
    reason && h('p', { class: 'reason' }, own(reason)),
    detail && h('p', {}, detail + '.'),
    h('p', { class: 'facts' }, [run.task.scene, plural(run.robots.length, 'robot'), `seed ${run.task.seed ?? 0}`,
      run.task.bus, end && time(end.t), run.begin.clock && new Date(run.begin.clock.unix_us / 1e3).toISOString()
        .replace('T', ' ').slice(0, 16) + ' UTC'].filter(Boolean).join(' · ')));
}

/** Each fault with when, what, what came of it, and how to see it again. */
function troubles(run) {
  const shown = [];
  const injected = run.of('injected');
  const victim = line => run.of('lost').some(lost => lost.robot === line.target);
  for (const line of injected.filter(line => !line.landed || !victim(line))) {
    shown.push({ line, what: `${line.fault}: ${line.landed ? 'injected' : 'did not take effect'}`,
      how: line.evidence, again: again(run) });
  }
  for (const line of run.of('happened')) {
    const what = line.what.replace(/^\(|\)$/g, '');
    // What a lost robot lets go of belongs to its loss, and a step that fails is refused.
    if (!what.startsWith('RobotLost') && line.what !== 'fail') {
      shown.push({ line, what, how: line.impossible || changes(run, line).join('; '), again: again(run) });
    }
  }
  for (const line of run.of('lost').filter((l, i, all) => all.findIndex(o => o.robot === l.robot) === i)) {
    const done = run.applied.filter(step => step.robot === line.robot && step.t <= line.t).length;
    const meant = injected.find(one => one.landed && one.target === line.robot);
    const death = run.of('died').find(died => died.name === line.robot);
    const fault = meant || (run.task.command || []).includes('--fault') ? [] : ['--fault', `kill ${line.robot} before ${done + 1}`];
    shown.push({ line, what: `${line.robot} ${line.why}`, how: [meant && `injected: ${meant.fault}`, death && `it ${death.how}`, done
      ? `it had done ${plural(done, 'step')}` : 'it had done nothing yet'].filter(Boolean).join('; '), again: again(run, ...fault) });
  }
  for (const line of run.of('died').filter(died => !run.of('lost').some(lost => lost.robot === died.name))) {
    const back = run.of('started').find(started => started.name === line.name && started.restarts);
    shown.push({ line, what: `${line.name} ${line.how}`, how: back ? 'it was restarted' : '', again: again(run) });
  }
  for (const line of run.refused) {
    shown.push({ line, what: `${line.robot} could not ${told(line)}`, how: line.reason, again: again(run) });
  }
  for (const line of run.of('in_doubt')) {
    shown.push({ line, what: `The outcome of ${line.robot}'s attempt ${line.attempt} was unknown`, how: line.reason, again: again(run) });
  }
  const missing = (run.outcome || {}).outcome === 'goal_not_reached' ? run.outcome.missing || [] : [];
  if (missing.length) {
    shown.push({ line: run.outcome, what: 'Unmet goal conditions', how: missing.join('; '), again: again(run) });
  }
  if (!shown.length) return null;
  shown.sort((a, b) => a.line.t - b.line.t);
  const next = line => run.of('replanned').find(r => r.t >= line.t && r.t - line.t < 2e7);
  const items = shown.map(({ line, what, how, again }) => h('li', {},
    h('p', { class: 'what' }, h('time', {}, time(line.t)), ' ', h('strong', {}, own(what))),
    how && h('p', {}, own(how)),
    line.kind !== 'outcome' && line.landed !== false && next(line) && h('p', { class: 'mended' }, `The team replanned: ${next(line).why}.`),
    h('details', {}, h('summary', {}, 'Reproduce it'), command(again))));
  return section('trouble', 'What went wrong', null, h('ol', { class: 'trouble' }, items));
}
