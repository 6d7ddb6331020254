// Who did what when: the plan as outlines, what was done as bars, and what the steps waited for.

const UNIT = 108;
const ROW = 80;
const TOP = 30;
const MOST_ROWS = 40;

function gantt(run) {
  if (!run.plans.length && !run.applied.length) return null;
  const busy = run.robots.filter(robot => run.applied.some(step => step.robot === robot)
    || run.plans.some(plan => plan.steps.some(step => step.robot === robot)) || run.gone(robot));
  const rows = busy.slice(0, MOST_ROWS);
  const idle = run.robots.filter(robot => !busy.includes(robot));
  const planned = run.plans.flatMap(plan => plan.steps.map(step =>
    ({ ...step, epoch: plan.epoch, from: run.base(plan.epoch) + step.start })));
  const work = Math.max(1, run.length, ...run.aborted.map(step => step.end), ...planned.map(step => step.from + step.duration));
  // A distant deadline would squeeze the bars; it is listed below the chart.
  const literals = run.literals.filter(literal => literal.time <= 2 * work);
  const end = Math.max(work, ...literals.map(literal => literal.time));
  const most = Math.max(1, ...rows.map(robot => planned.filter(step => step.robot === robot).length));
  const unit = run.timed ? Math.min(6000, Math.max(840, most * 80)) / end : Math.max(6, Math.min(UNIT, 6000 / end));
  const x = t => 8 + t * unit;
  const y = robot => TOP + rows.indexOf(robot) * ROW;
  const svg = s('svg', { width: x(end) + 26, height: TOP + rows.length * ROW + 6, role: 'group', class: 'gantt',
    'aria-label': 'Timeline: one row per robot. Arrow keys move from step to step.' },
  s('defs', {}, s('marker', { id: 'arrow', viewBox: '0 0 8 8', refX: 7, refY: 4, markerWidth: 7, markerHeight: 7,
    orient: 'auto-start-reverse' }, s('path', { d: 'M0 0 8 4 0 8z', class: 'head' }))));
  const every = Math.max(1, roundStep(46 / unit));
  for (let t = 0; t <= end; t += every) {
    svg.append(s('line', { x1: x(t), x2: x(t), y1: TOP - 8, y2: TOP + rows.length * ROW, class: 'tick' }),
      s('text', { x: x(t), y: 14, class: 'tick-label', 'text-anchor': 'middle' }, t));
  }
  rows.forEach(robot => svg.append(s('text', { x: 8, y: y(robot) + 12, class: 'name' }, robot)));
  for (const step of planned.filter(step => rows.includes(step.robot))) {
    const kept = run.applied.some(done => done.epoch === step.epoch && done.robot === step.robot && done.step === step.step);
    svg.append(s('rect', { x: x(step.from) + 1, y: y(step.robot) + 19, width: Math.max(2, step.duration * unit - 3),
      height: 5, rx: 2.5, class: kept ? 'planned' : 'planned dropped' },
    s('title', {}, `${kept ? 'Planned' : 'Planned, not executed'}: ${step.robot}, ${told(step)}`)));
  }
  const panel = h('div', { class: 'panel', role: 'status' }, run.applied.length
    ? 'Select a step to see its time, sub-task and effects.' : 'This is the plan; nothing was executed.');
  const bars = run.applied.filter(step => rows.includes(step.robot)).map(step => bar(run, step, x, y, unit));
  waits(run, rows, x, y).forEach(mark => svg.append(mark));
  svg.append(...bars.map(({ element }) => element), ...arrows(run, rows, x, y), ...marks(run, rows, x, y, end));
  svg.append(...literals.map(literal => s('line', { class: literal.holds ? 'opening' : 'deadline', x1: x(literal.time),
    x2: x(literal.time), y1: TOP - 10, y2: TOP + rows.length * ROW }, s('title', {}, timedFact(literal)))));
  svg.append(...run.aborted.filter(step => rows.includes(step.robot)).map(step => s('rect', { class: 'aborted', x: x(step.start) + 1,
    y: y(step.robot) + 27, width: Math.max(3, (step.end - step.start) * unit - 3), height: 40, rx: 7 },
  s('title', {}, `Aborted: ${told(step)}: ${step.reason}`))));
  walk(run, bars, panel);
  const legend = h('ul', { class: 'legend', 'aria-label': 'Legend' },
    ['planned', 'done', 'waits', 'hand-over', 'refused', 'lost'].map(kind => h('li', { class: `key ${kind}` }, kind)));
  return section('timeline', 'Timeline',
    `${run.timed ? 'Bar lengths are durations.' : 'Columns are time steps.'} The thin line is the plan, the bars are executed steps.`,
    h('div', { class: 'scroll chart', tabindex: -1 }, svg), panel, legend,
    run.literals.length > 0 && h('ul', { class: 'legend', id: 'deadlines' }, run.literals.slice(0, 40).map(literal =>
      h('li', { class: `key ${literal.holds ? 'opening' : 'deadline'}` }, timedFact(literal)))),
    busy.length > rows.length && h('p', {}, `${plural(busy.length - rows.length, 'more robot')} are in the table below.`),
    idle.length > 0 && h('p', {}, `${list(idle.slice(0, 12))}${idle.length > 12 ? ' and others' : ''} had nothing to do.`),
    every_step(run));
}

const timedFact = ({ fact, holds, time }) => holds ? `${fact} holds from ${number(time)}` : `deadline: ${fact} ends at ${number(time)}`;

function bar(run, step, x, y, unit) {
  const width = Math.max(3, (step.end - step.start) * unit - 3);
  const [verb, ...rest] = VERBS[step.action] ? [VERBS[step.action][0], step.args[0] || ''] : [step.action, step.args.join(' ')];
  const fit = text => text.length * 7.4 > width - 10 ? text.slice(0, Math.max(0, Math.floor((width - 20) / 7.4))) + '…' : text;
  const texts = width > 34 ? [s('text', { x: 9, y: 17 }, fit(verb)), s('text', { x: 9, y: 32, class: 'thing' }, fit(rest.join(' ')))] : [];
  const element = s('g', { transform: `translate(${x(step.start) + 1} ${y(step.robot) + 27})`, class: 'done', role: 'button',
    tabindex: -1, style: `--c:${run.colour(step.robot)}`, 'aria-label': `${step.robot}, time step ${run.when(step)}: ${told(step, true)}` },
  s('rect', { width, height: 40, rx: 7 }), texts);
  return { step, element };
}

/** A robot that stands between two of its steps, and for whom. */
function waits(run, rows, x, y) {
  return rows.flatMap(robot => {
    const own = run.applied.filter(step => step.robot === robot).sort((a, b) => a.start - b.start);
    return own.flatMap((step, i) => {
      const from = i ? own[i - 1].end : run.base(step.epoch);
      if (step.start - from < 0.01) return [];
      const gates = (run.planned(step) || {}).after || [];
      const whom = unique(gates.map(gate => gate.robot));
      return [s('path', { d: `M${x(from) + 4} ${y(robot) + 47}H${x(step.start) - 4}`, class: 'wait' },
        s('title', {}, `${robot} waits${whom.length ? ` for ${list(whom)}` : ''}`))];
    });
  });
}

/** From the step that something was waited for to the one that waited. */
function arrows(run, rows, x, y) {
  const done = (epoch, robot, step) => run.applied.find(a => a.epoch === epoch && a.robot === robot && a.step === step);
  return run.applied.filter(step => rows.includes(step.robot)).flatMap(step =>
    ((run.planned(step) || {}).after || []).flatMap(gate => {
      const before = done(step.epoch, gate.robot, gate.step);
      if (!before || !rows.includes(gate.robot)) return [];
      // Temporal plans list implied constraints too: only those that delayed the step are drawn.
      if (run.timed && step.start - before.end > 0.01) return [];
      const [x1, y1, x2, y2] = [x(before.end) - 3, y(gate.robot) + 47, x(step.start) + 1, y(step.robot) + 47];
      const bend = Math.max(16, (x2 - x1) / 2);
      return [s('path', { d: `M${x1} ${y1}C${x1 + bend} ${y1} ${x2 - bend} ${y2} ${x2} ${y2}`, class: 'hand-over', 'marker-end': 'url(#arrow)' },
        s('title', {}, `${step.robot} can ${told(step)} only after ${gate.robot} ${told(before, true)}`))];
    }));
}

/** Refusals, losses, and where the team was planned for anew. */
function marks(run, rows, x, y, end) {
  const cross = (px, py, kind, title) => s('g', { class: `mark ${kind}`, transform: `translate(${px} ${py})`, role: 'img', 'aria-label': title },
    s('title', {}, title), s('circle', { r: 9 }), s('path', { d: 'M-3.5-3.5 3.5 3.5M3.5-3.5-3.5 3.5' }));
  const at = (line, robot) => {
    const own = run.applied.filter(step => step.robot === robot && step.t <= line.t);
    return Math.max(run.base(line.epoch || 0), ...own.map(step => step.end), 0);
  };
  const refused = run.refused.filter(line => rows.includes(line.robot)).map(line =>
    cross(x(at(line, line.robot)) + 12, y(line.robot) + 47, 'refused', `${line.robot} could not ${told(line)}: ${line.reason}`));
  const lost = rows.filter(run.gone).flatMap(robot => {
    const line = run.gone(robot);
    const from = at(line, robot);
    const back = run.applied.some(step => step.robot === robot && step.t > line.t);
    return [!back && s('path', { d: `M${x(from) + 14} ${y(robot) + 47}H${x(end)}`, class: 'gone' }),
      cross(x(from) + 10, y(robot) + 47, 'lost', `${robot} ${line.why || line.how}`)].filter(Boolean);
  });
  const anew = run.of('replanned').map(line => s('g', { class: 'anew' }, s('title', {}, `Replanned: ${line.why}`),
    s('line', { x1: x(run.logical(line.t)), x2: x(run.logical(line.t)), y1: TOP - 10, y2: TOP + rows.length * ROW })));
  return [...anew, ...refused, ...lost];
}

/** Steps are buttons: the mouse chooses one, or the arrow keys once one is focused. */
function walk(run, bars, panel) {
  const show = index => {
    const { step, element } = bars[index];
    bars.forEach(bar => { bar.element.setAttribute('tabindex', -1); bar.element.classList.remove('chosen'); });
    element.setAttribute('tabindex', 0);
    element.classList.add('chosen');
    const goal = ((run.planned(step) || {}).subtasks || []).map(run.subtask).filter(Boolean);
    const changed = changes(run, step);
    panel.replaceChildren(h('p', {}, h('strong', {}, `${step.robot} ${told(step, true)}`),
      ` in time step ${run.when(step)}, ${time(step.t)} after the start.`),
    goal.length ? h('p', {}, 'For: ', own(goal.map(subtask => subtask.text).join('; '))) : '',
    h('p', {}, changed.length ? `It changed: ${changed.join('; ')}.` : 'It changed only the robot’s position.'));
    document.dispatchEvent(new CustomEvent('moment', { detail: step.end }));
  };
  const nearest = (from, key) => {
    const { step } = bars[from];
    const same = bar => bar.step.robot === step.robot;
    const away = bar => Math.abs(bar.step.start - step.start);
    const row = bar => run.robots.indexOf(bar.step.robot) - run.robots.indexOf(step.robot);
    const fits = { ArrowRight: b => same(b) && b.step.start > step.start, ArrowLeft: b => same(b) && b.step.start < step.start,
      ArrowDown: b => row(b) > 0, ArrowUp: b => row(b) < 0 }[key];
    const cost = bar => Math.abs(row(bar)) * 1e6 + away(bar);
    return fits && bars.filter(fits).sort((a, b) => cost(a) - cost(b))[0];
  };
  bars.forEach(({ element }, index) => {
    element.addEventListener('click', () => { show(index); element.focus(); });
    element.addEventListener('keydown', event => {
      const next = nearest(index, event.key);
      if (event.key === 'Enter' || event.key === ' ') show(index);
      else if (next) { show(bars.indexOf(next)); next.element.focus(); }
      else return;
      event.preventDefault();
    });
  });
  if (bars.length) bars[0].element.setAttribute('tabindex', 0);
}

function every_step(run) {
  const asked = [...run.applied, ...run.refused].sort((a, b) => a.t - b.t);
  if (!asked.length) return null;
  const rows = asked.map(step => [
    step.kind === 'applied' ? run.when(step) : '–', time(step.t), step.robot,
    step.kind === 'applied' ? told(step, true) : h('span', { class: 'no' }, `could not ${told(step)}`),
    ((run.planned(step) || {}).subtasks || []).join(', '),
    step.kind === 'applied' ? changes(run, step).join('; ') : step.reason,
  ]);
  return h('details', { id: 'steps' }, h('summary', {}, `All ${asked.length} steps as a table`),
    table('All steps', ['Time step', 'After', 'Robot', 'Action', 'Sub-task', 'What changed, or why not'], rows));
}
