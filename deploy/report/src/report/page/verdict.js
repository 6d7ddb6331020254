// The verdict in a sentence, with the jobs that were not done.

function verdict(run) {
  const { outcome, end } = run;
  const kind = (outcome || end || {}).outcome || (run.running ? 'running' : 'broke off');
  const reason = (outcome || {}).reason || (end || {}).reason;
  const makespan = run.account.makespan ?? run.length;
  const length = run.unitSeconds ? run.duration(makespan) : plural(number(makespan), run.timed && !run.household ? 'time unit' : 'time step');
  const steps = run.applied.length ? ` in ${length}` : '';
  const victims = unique(run.of('lost').map(line => line.robot)).sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  const failed = run.of('refused').length + run.of('aborted').length;
  const although = victims.length ? `, although ${few(victims)} ${victims.length > 1 ? 'were' : 'was'} lost${run.team.some(it => victims.includes(it.name) && it.present === 'lost') ? '' : ' for a time'}`
    : failed ? `, although ${plural(failed, 'step')} failed`
      : run.of('injected').some(l => l.landed) ? ', although faults were injected' : '';
  const said = run.missions.total ? missionTotals(run.missions) : {
    running: [`Running: ${plural(run.applied.length, 'step')} done${although.replace(', although', ';')}.`, ''],
    success: shortfall(run, steps, although, victims) ?? [run.applied.length || !run.planned.length ? `Done${steps}${although}.` : 'A plan was found.', 'good'],
    goal_not_reached: ['The team finished without reaching the goal.', 'bad'],
    infeasible: ['The goal is infeasible for this team.', 'bad'],
    gave_up: ['The team gave up.', 'bad'],
    needs_clarification: ['The instruction needs clarification.', 'ask'],
    error: ['The run failed.', 'bad'],
    'broke off': ['The run was interrupted: the event log has no end event.', 'bad'],
  }[kind] || [kind, 'bad'];
  const shortest = kind === 'success' && outcome && outcome.makespan > 0 && outcome.makespan <= outcome.bound;
  const facts = outcome && outcome.total && !run.jobs.length
    ? `${outcome.reached} of ${plural(outcome.total, 'goal condition')} met` : '';
  const detail = [facts, shortest && 'the plan is optimal'].filter(Boolean).join(' · ');
  return h('header', { class: `verdict ${said[1]}` },
    run.live && run.running && h('p', { class: 'kind' }, 'Live'),
    h('h1', {}, said[0]),
    run.task.instruction && !run.missions.total && h('blockquote', {}, own(run.task.instruction)),
    reason && h('p', { class: 'reason' }, own(reason)),
    undoneJobs(run),
    run.of('deviation').length > 0 && folded('ul', { class: 'deviations' },
      run.of('deviation').map(({ code, text }) => h('li', {}, h('strong', {}, `Deviation (${code}): `), own(text))), 3, 'deviation'),
    run.from > 0 && h('p', {}, `The map, timeline and percentages start at plan time ${run.duration(run.from)}, because older steps have been rotated out of the event log.`),
    h('p', { class: 'facts' }, run.jobs.length > 0 && [h('a', { id: 'totals', href: '#jobs' }, run.account.totals.replace(/ jobs?/, '$& done')), ' · '], [detail, run.task.scene, plural(run.robots.length, 'robot'), plural(run.applied.length, 'step'), `seed ${run.task.seed ?? 0}`,
      run.task.bus, end && `${time(end.t)} real time`, run.begin.clock && new Date(run.begin.clock.unix_us / 1e3).toISOString()
        .replace('T', ' ').slice(0, 16) + ' UTC'].filter(Boolean).join(' · ')));
}

/** A run succeeds even if it leaves out optional jobs. That is green only if it has left out none. */
function shortfall(run, steps, although, victims) {
  const done = run.jobs.filter(job => job.state === 'done');
  if (done.length === run.jobs.length) return null;
  const isUnrewarded = run.jobs.some(job => job.reward > 0) && !done.some(job => job.reward > 0);
  const tone = isUnrewarded && victims.length ? 'bad' : isUnrewarded || although ? 'ask' : '';
  return [`${run.account.totals.replace(/ jobs?/, `$& done${steps}`)}${although.replace(', although', ';')}.`, tone];
}

function missionTotals({ total, states }) {
  const { done = 0, ...others } = states;
  const rest = Object.entries(others).map(([state, count]) => `, ${count} ${state.replace('_', ' ')}`).join('');
  return [`${done} of ${plural(total, 'mission')} done${rest}.`, others.failed ? 'bad' : done === total ? 'good' : 'ask'];
}
