// The jobs: those that were not done for the first screen, and all as a table.

const UNDONE_IN_VIEW = 3;
const JOBS_IN_VIEW = 30;

function undoneJobs(run) {
  const undone = ['missed', 'skipped', 'undiscovered'].flatMap(state => run.jobs.filter(job => job.state === state));
  // Most reasons begin with the job's name.
  const text = ({ name, reason }) => !reason ? name : reason.startsWith(`${name} `) ? reason : `${name}: ${reason}`;
  const items = some => h('ul', { class: 'undone' }, some.map(job => h('li', {}, jobState(job), ' ', own(text(job)))));
  return undone.length > 0 && h('div', { id: 'undone' }, items(undone.slice(0, UNDONE_IN_VIEW)),
    undone.length > UNDONE_IN_VIEW && onDemand(plural(undone.length - UNDONE_IN_VIEW, 'more job'), () => items(undone.slice(UNDONE_IN_VIEW))));
}

const jobState = ({ state }) => h('strong', { class: `state ${{ done: 'good', missed: 'bad', open: '' }[state] ?? 'ask'}` }, state);

function jobTable(run) {
  if (!run.jobs.length) return null;
  const at = time => time === null ? '' : run.duration(time);
  const columns = [
    ['Job', job => own(job.name)], ['State', jobState],
    run.jobs.some(job => job.place) && ['Place', job => job.place && own(job.place)], ['Robots', job => list(job.robots)],
    run.jobs.some(job => job.arrived > 0) && ['Arrived', job => at(job.arrived)],
    ['Start', job => at(job.start)], ['End', job => at(job.end)],
    run.jobs.some(job => job.expected_end !== null) && ['Expected end', job => at(job.expected_end)],
    run.jobs.some(job => job.due !== null) && ['Due', job => at(job.due)],
    run.deadlines.length > 0 && ['Deadline', job => job.deadline === null ? '' : `${at(job.deadline)}, ${deadlineState(job)}`],
    run.jobs.some(job => job.reward !== null) && ['Reward', job => job.reward === null ? '' : number(job.reward)],
    run.jobs.some(job => job.reason) && ['Reason', job => job.reason && own(job.reason)],
  ].filter(Boolean);
  const some = (caption, jobs) => table(caption, columns.map(([head]) => head), jobs.map(job => columns.map(([, cell]) => cell(job))));
  const rest = run.jobs.slice(JOBS_IN_VIEW);
  return section('jobs', 'Jobs', 'A job lasts from its first step to its last, without the way there.', some('Jobs', run.jobs.slice(0, JOBS_IN_VIEW)),
    rest.length > 0 && onDemand(plural(rest.length, 'more job'), () => some('More jobs', rest)));
}

const isLate = job => job.due !== null && job.reason !== null && (job.end ?? job.expected_end) > job.due;

/** A job cannot be done after its deadline. */
const deadlineState = job => ({ done: 'met', open: 'open' })[job.state] ?? 'missed';

const deadlineText = (run, job) => `${job.name}: due ${run.duration(job.deadline)}, `
  + (job.state !== 'done' ? job.state : job.end === null ? 'done' : `done ${run.duration(job.end)}`);
