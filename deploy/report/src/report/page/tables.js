// The run's arrivals and steps as tables, in the order of their times.

function tables(run) {
  const parts = [arrivalTable(run), stepTable(run)].filter(Boolean);
  return parts.length > 0 && section('tables', 'Steps', null, parts);
}

function arrivalTable(run) {
  const rows = run.arrivals.map(({ time, goal }) => [run.duration(time), own(goal)]);
  return rows.length > 0 && h('details', { id: 'arrivals' }, h('summary', {}, h('span', { class: 'key arrival' }, plural(rows.length, 'goal arrival'))),
    table('Arrivals', ['Time', 'Goal'], rows), leftOut(run.count('arrived') - run.arrivals.length, 'arrival'));
}

/** Only a small run has its steps' effects in the page. */
function stepTable(run) {
  if (!run.details.length) return run.steps.length > 0 && h('p', { class: 'soft' }, h('code', {}, 'lamma logs'), ' lists every step.');
  const failed = (line, words) => h('span', { class: 'no' }, `${words} ${told(line)}`);
  const rows = [
    ...run.applied.map(step => [step.start, step.t, run.when(step), list(step.crew), told(step, true), step.subtasks.join(', '), changes(run, step).join('; ')]),
    ...run.of('aborted').map(line => [line.start, line.t, run.when(line), line.robot, failed(line, 'did not finish'), '', line.reason]),
    ...run.of('refused').map(line => [line.at, line.t, line.at === null ? '–' : run.duration(line.at + (run.timed ? 0 : 1)), line.robot, failed(line, 'could not'), '', line.reason]),
  ].sort(([a, realA], [b, realB]) => (a ?? Infinity) - (b ?? Infinity) || realA - realB);
  return h('details', { id: 'steps' }, h('summary', {}, `All ${rows.length} steps as a table`),
    table('All steps', ['Plan time', 'Real time', 'Robots', 'Action', 'Sub-task', 'Effects, or reason for failure'],
      rows.map(([, real, when, ...rest]) => [when, time(real), ...rest])));
}
