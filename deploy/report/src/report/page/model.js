// What happened, from the lines of the record.

const COLOURS = 8;

function understand(lines) {
  lines.sort((a, b) => a.t - b.t);
  const of = kind => lines.filter(line => line.kind === kind);
  const last = kind => of(kind).pop();
  const task = of('task')[0] || { team: [], command: [] };
  const applied = of('applied');
  const plans = of('plan');
  const run = {
    lines, of, last, task, applied, plans,
    begin: of('begin')[0] || {}, room: of('room')[0], world: of('world')[0], changed: last('world_end'),
    refused: of('refused').filter(r => r.cause === 'precondition' || r.cause === 'not_allowed'),
    understood: last('understood') || { subtasks: [] }, outcome: last('outcome'), end: last('end'),
    robots: task.team.map(member => member.name),
  };
  run.household = Boolean(task.scene);
  run.literals = (last('timed_literals') || {}).literals || [];
  run.missions = of('mission');
  run.aborted = of('aborted');
  run.timed = run.literals.length > 0 || applied.some(step => step.end - step.start !== 1)
    || plans.some(plan => plan.steps.some(step => step.duration !== 1));
  run.when = step => run.timed ? `${number(step.start)} to ${number(step.end)}` : number(step.start + 1);
  // A durative step's start effects are recorded when it begins.
  for (const begun of of('begun')) {
    const step = applied.find(a => a.epoch === begun.epoch && a.robot === begun.robot && a.step === begun.step);
    if (!step) continue;
    const net = (kept, undone) => [...(begun[kept] || []).filter(fact => !(step[undone] || []).includes(fact)),
      ...(step[kept] || []).filter(fact => !(begun[undone] || []).includes(fact))];
    [step.added, step.deleted] = [net('added', 'deleted'), net('deleted', 'added')];
  }
  run.length = applied.reduce((end, step) => Math.max(end, step.end), 0);
  /** The logical time when something happened: all that was applied before had ended. */
  run.logical = t => applied.reduce((end, step) => step.t <= t ? Math.max(end, step.end) : end, 0);
  /** When an epoch begins on the logical clock. */
  run.base = epoch => applied.reduce((end, step) => step.epoch < epoch ? Math.max(end, step.end) : end, 0);
  run.planned = step => {
    const plan = plans.find(plan => plan.epoch === step.epoch);
    return plan && plan.steps.find(p => p.robot === step.robot && p.step === step.step);
  };
  run.subtask = id => run.understood.subtasks.find(subtask => subtask.id === id);
  run.colour = robot => `var(--r${Math.max(0, run.robots.indexOf(robot)) % COLOURS})`;
  run.gone = robot => of('lost').find(line => line.robot === robot) || of('died').find(line => line.name === robot);
  return run;
}

const VERBS = {
  GoToObject: ['go to', 'went to'], PickupObject: ['pick up', 'picked up'], PutObject: ['put', 'put'],
  OpenObject: ['open', 'opened'], CloseObject: ['close', 'closed'], SwitchOn: ['switch on', 'switched on'],
  SwitchOff: ['switch off', 'switched off'], SliceObject: ['slice', 'sliced'], BreakObject: ['break', 'broke'],
  CleanObject: ['clean', 'cleaned'], DirtyObject: ['make dirty', 'made dirty'], FillObject: ['fill', 'filled'],
  EmptyObject: ['empty', 'emptied'], UseUpObject: ['use up', 'used up'], DropHandObject: ['drop', 'dropped'],
  ThrowObject: ['throw', 'threw'], PushObject: ['push', 'pushed'], PullObject: ['pull', 'pulled'],
};
const PLACES = { PickupObject: 'from', PutObject: 'into', FillObject: 'with' };

/** `PickupObject Apple_1 CounterTop_1` as a person says it. */
function told(step, past) {
  const verb = VERBS[step.action];
  if (!verb) return [step.action, ...step.args].join(' ');
  const [thing, place] = step.args;
  const where = place && PLACES[step.action] ? ` ${PLACES[step.action]} ${place}` : '';
  return `${verb[past ? 1 : 0]} ${thing || ''}${where}`.trim();
}

/** `(in Apple_1 Fridge_1)` as its words. */
const atom = fact => fact.replace(/^\(|\)$/g, '').split(/\s+/);

/** What the household's facts about one thing mean, when they begin to hold and when they cease to. */
const PROPERTIES = {
  open: ['is open', 'is closed'], toggled: ['is on', 'is off'], sliced: ['is sliced'], broken: ['is broken'],
  cooked: ['is cooked'], dirty: ['is dirty', 'is clean'], filled: ['is full', 'is empty'], hot: ['is hot', 'is not hot any more'],
  cold: ['is cold', 'is not cold any more'], 'used-up': ['is used up'], moved: ['was moved'],
};

/** What changed, in words; facts that only help the planner are left out. */
function changes(run, change) {
  const [added, deleted] = [change.added || [], change.deleted || []];
  if (!run.household) return [...added, ...deleted.map(fact => `no longer ${fact}`)];
  const begins = added.map(atom).map(([name, thing, other]) => name === 'in' ? `${thing} is in or on ${other}`
    : name === 'holding' ? `${thing} holds ${other}` : name === 'filled-with' ? `${thing} is full of ${other}`
      : PROPERTIES[name] && `${thing} ${PROPERTIES[name][0]}`);
  const opposite = { hot: 'cold', cold: 'hot' };
  const ceases = deleted.map(atom).map(([name, thing]) => PROPERTIES[name] && PROPERTIES[name][1]
    && !added.includes(`(${opposite[name]} ${thing})`) && `${thing} ${PROPERTIES[name][1]}`);
  return [...begins, ...ceases].filter(Boolean);
}

const quoted = word => /^[\w@%+=:,.\/-]+$/.test(word) ? word : `'${word.replace(/'/g, `'\\''`)}'`;

/** The command that makes the run again, with `more` if something shall go wrong in it. */
function again(run, ...more) {
  const words = [...(run.task.command || [])];
  const drop = (flag, values) => {
    for (let i; (i = words.findIndex(w => w === flag || w.startsWith(`${flag}=`))) >= 0;) {
      words.splice(i, words[i] === flag ? 1 + values : 1);
    }
  };
  drop('--run-dir', 1);
  drop('--report', 0);
  if (words[0] === 'bench') {
    drop('--only', 1);
    drop('--out', 1);
    words.push('--only', run.begin.run);
  }
  return ['lamma', ...words, ...(words[0] === 'run' ? more : [])].map(quoted).join(' ');
}
