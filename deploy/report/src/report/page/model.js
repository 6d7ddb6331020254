// The page's data (`../data.rs`), unpacked.

const COLOURS = 8;
/** Steps of a temporal plan that follow each other at once are still this far apart, at most. */
const SIMULTANEOUS = 0.01;
const STEP_KINDS = ['working', 'driving', 'aborted', 'open'];
const ACTIVITIES = ['working', 'driving', 'waiting', 'idle', 'silent', 'lost'];

function understand(data) {
  const byKind = new Map();
  const equipmentName = equipmentNamer(data);
  const lines = data.lines.map(line => namingEquipment(line, equipmentName));
  lines.forEach(line => append(byKind, line.kind, line));
  const of = kind => byKind.get(kind) || [];
  const last = kind => of(kind).at(-1);
  const task = of('task')[0] || { team: [], command: [] };
  const run = {
    ...data, lines, of, last, task, live: Boolean(data.version),
    begin: of('begin')[0] || {}, changed: last('world_end'),
    understood: last('understood') || { subtasks: [] }, outcome: last('outcome'), end: last('end'),
    household: Boolean(task.scene), literals: (last('timed_literals') || {}).literals || [],
    count: kind => data.counts[kind] || 0,
  };
  const newMember = (name, colour) => ({ name, colour, steps: [], planned: [], faults: [], intervals: [], absences: [], outages: [], restrictions: [] });
  run.team = data.team.map((robot, index) => ({ ...newMember(robot.name, `var(--r${index % COLOURS})`), ...robot, index,
    battery: robot.battery && data.numbers[robot.battery], batteryName: robot.battery && atom(robot.battery)[0] }))
    .filter(({ name }) => !isChannel(name));
  run.robots = run.team.map(robot => robot.name);
  run.equipment = [];
  const byName = new Map(run.team.map(robot => [robot.name, robot]));
  const actor = (index, act) => {
    const name = isChannel(data.team[index].name) ? equipmentName(act) : data.team[index].name;
    if (!byName.has(name)) {
      byName.set(name, { ...newMember(name, 'var(--soft)'), isEquipment: true });
      run.equipment.push(byName.get(name));
    }
    return byName.get(name);
  };
  const acts = data.acts.map(([action, ...args]) => ({ action, args }));
  run.steps = data.steps.map(([robot, start, end, act, ms, kind, waited, back, partners = []], index) => {
    const crew = [actor(robot, acts[act]), ...partners.map(partner => actor(partner, acts[act]))];
    // The pause since its channel's last step is no wait of a door.
    const step = { index, robot: crew[0].name, crew: crew.map(member => member.name), start, end, ...acts[act], t: ms * 1e3, kind: STEP_KINDS[kind],
      waited: crew[0].isEquipment ? 0 : waited, cause: back ? index - back : null, ...data.details[index] };
    crew.forEach(member => member.steps.push(step));
    return step;
  });
  run.jobs = data.account.jobs.map(row => Object.fromEntries(data.account.job_keys.map((key, i) => [key, row[i]])));
  run.deadlines = run.jobs.filter(job => job.deadline !== null);
  run.account = { ...data.account, faults: data.account.faults.map(fault => ({ ...fault, events: [] })) };
  lines.forEach(line => run.account.faults[line.card]?.events.push(line));
  run.planned = data.planned.map(([robot, start, end, executed, [action, ...args] = []]) => {
    const step = { start, end, executed };
    actor(robot, { action, args }).planned.push(step);
    return step;
  });
  run.equipment.sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
  run.restrictions = [...data.restrictions, ...unfinishedSteps(run)].sort(byUrgency);
  run.restrictions.forEach(restriction => byName.get(restriction.robot)?.restrictions.push(restriction));
  run.arrivals = of('arrived');
  run.outages = of('outage');
  run.coordinator = newMember('coordinator', 'var(--soft)');
  run.outages.forEach(line => (line.member === 'coordinator' ? run.coordinator : byName.get(line.member))?.outages.push(line));
  [...of('refused'), ...of('aborted')].filter(line => line.at !== null).forEach(line => byName.get(line.robot)?.faults.push(line));
  run.applied = run.steps.filter(step => step.kind === 'working' || step.kind === 'driving');
  run.fullCharge = run.team.flatMap(robot => robot.battery || []).reduce((most, [, value]) => Math.max(most, value), 1e-9);
  run.timed = run.literals.length > 0 || [...run.applied, ...run.planned].some(step => step.end - step.start !== 1);
  run.unitSeconds = run.map?.legend.time_unit_s;
  /** A logical time or a span of it: in seconds and minutes, if the world has a `time_unit`. */
  run.duration = units => run.unitSeconds ? wallTime(units * run.unitSeconds) : number(units);
  run.when = step => run.timed ? `${run.duration(step.start)} to ${run.duration(step.end)}` : number(step.start + 1);
  run.subtask = id => run.understood.subtasks.find(subtask => subtask.id === id);
  run.colour = robot => (byName.get(robot) || { colour: 'var(--r0)' }).colour;
  return run;
}

/** Only a standing team records its restrictions. In a run that has ended, a step that hangs is still open. */
function unfinishedSteps(run) {
  return run.steps.filter(step => step.kind === 'open' && !run.running && !run.missions.total).map(step => ({ cause: 'unfinished',
    text: `${step.robot} did not finish ${told(step)}`, robot: step.robot, objects: step.args, span: [run.length, null], t: step.t, ended: null }));
}

function wallTime(seconds) {
  if (seconds < 59.95) return `${number(Number(seconds.toPrecision(seconds < 10 ? 2 : 3)))} s`;
  const whole = Math.round(seconds);
  const parts = [[Math.floor(whole / 3600), 'h'], [Math.floor(whole / 60) % 60, 'min'], [whole % 60, 's']];
  return parts.filter(([count]) => count > 0).map(part => part.join(' ')).join(' ');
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
  cooked: ['is cooked'], dirty: ['is dirty', 'is clean'], filled: ['is full', 'is empty'], hot: ['is hot', 'is no longer hot'],
  cold: ['is cold', 'is no longer cold'], 'used-up': ['is used up'], moved: ['was moved'],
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
