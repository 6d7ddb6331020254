// Who did what when: the plan as thin lines, executed steps as bars, and what the steps waited for.

/** With more steps in view, only those with room for a label are bars. The others are stretches of working and of driving. */
const MOST_BARS = 1200;
const LABELLED_BAR_PX = 44;
/** Where most steps are narrower than this, those are stretches too. A click that is so near to a step selects it. */
const NARROW_BAR_PX = 4;
const MOST_ARROWS = 60;
const MOST_DEADLINE_MARKS = 400;
const DEADLINES_IN_VIEW = 4;
const MOST_DEADLINES_LISTED = 40;
const CHART_PX = 400;

class Timeline {
  constructor(clock) {
    this.clock = clock;
    this.zoom = 1;
    this.start = 0;
    this.axis = s('svg', { class: 'axis-row', height: 22, 'aria-hidden': 'true' });
    this.svg = s('svg', { class: 'gantt', role: 'group', 'aria-label': 'Timeline: one row per robot. Arrow keys move from step to step.' });
    this.rowsBox = h('div', { class: 'rows', tabindex: 0, role: 'region', 'aria-label': 'Rows of the timeline',
      style: `max-height:${CHART_PX}px`, scroll: () => this.draw(), keydown: event => this.key(event) }, this.svg);
    this.playhead = h('div', { class: 'playhead' });
    this.chart = h('div', { class: 'chart' }, this.axis, this.rowsBox, this.playhead);
    onDrag(this.chart, dx => this.pan(-dx / this.unit), (point, target) => this.click(point, target), factor => this.zoomBy(factor));
    this.critical = h('input', { type: 'checkbox', checked: true, change: () => this.draw() });
    this.panel = h('div', { class: 'panel', role: 'status' });
    this.notes = h('div');
    this.keys = ['planned', 'working', 'driving', 'waiting', 'dependency', 'critical path', 'failed', 'lost'];
    this.legend = h('ul', { class: 'legend', 'aria-label': 'Legend of the timeline' });
    this.element = section('timeline', 'Timeline', 'Select a step to see it on the map.',
      this.chart,
      h('div', { class: 'filter' }, zoomButtons('timeline', factor => this.zoomBy(factor)), h('label', {}, this.critical, ' Critical path')),
      this.legend, this.panel, this.notes);
    clock.listeners.push(() => this.unit && this.follow());
    onResize(this.chart, () => this.draw());
    onZoomKey(this.element, factor => this.zoomBy(factor));
  }

  show(run) {
    this.run = run;
    const busy = robot => robot.steps.length || robot.planned.length || robot.absences.length || robot.outages.length;
    this.rows = [...[run.coordinator, ...run.team].filter(busy), ...run.equipment];
    this.replans = run.account.replans.filter(({ time, why }) => time !== null && why);
    this.arrivals = arrivalsByTime(run);
    const keys = run.outages.length ? [...this.keys, 'silent', 'returned'] : this.keys;
    this.legend.replaceChildren(...[...keys.map(legendKey), this.replans.length > 0 && legendKey('replanned'),
      this.arrivals.size > 0 && h('li', { class: 'key arrival' }, 'job arrived or found')].filter(Boolean));
    this.rowOf = new Map(this.rows.map((robot, row) => [robot.name, row]));
    this.rowHeight = this.rows.length <= 4 ? 56 : this.rows.length <= 8 ? 48 : this.rows.length <= 16 ? 24 : 13;
    const work = run.planned.reduce((end, step) => Math.max(end, step.end), Math.max(run.from + 1, run.length));
    // A distant deadline would squeeze the bars; it is listed below the chart.
    this.deadlines = run.deadlines.filter(job => job.deadline <= 1.5 * work);
    // The literals that are the jobs' deadlines are shown as those.
    const due = new Set(run.deadlines.map(job => job.deadline));
    // A standing team's windows change with its rows, and the table of jobs has them.
    const others = run.literals.filter(literal => (literal.holds || !due.has(literal.time)) && !(run.missions.total && run.deadlines.length));
    this.literals = others.filter(literal => literal.time <= 1.5 * work);
    this.end = [...this.literals, ...run.arrivals, ...this.deadlines.map(job => ({ time: job.deadline }))].reduce((end, { time }) => Math.max(end, time), work);
    if (!this.chosen) this.panel.textContent = run.steps.length ? '' : 'This is the plan. No steps were executed.';
    const idle = run.team.filter(robot => !busy(robot)).map(robot => robot.name);
    const deadlines = run.deadlines.toSorted((a, b) => (a.state === 'done') - (b.state === 'done') || a.deadline - b.deadline);
    const lines = [...deadlines.map(job => [`deadline ${deadlineState(job)}`, deadlineText(run, job)]),
      ...others.map(literal => [literal.holds ? 'opening' : 'closing', timedFact(run, literal)])].slice(0, MOST_DEADLINES_LISTED);
    fill(this.notes, h('div', {}, bottleneckOf(run),
      lines.length > 0 && h('div', { id: 'deadlines' },
        folded('ul', { class: 'legend' }, lines.map(([kind, text]) => h('li', { class: `key ${kind}` }, text)), DEADLINES_IN_VIEW, 'time')),
      idle.length > 0 && h('p', {}, `${few(idle)} performed no steps.`)));
    this.draw();
    return this.element;
  }

  x(time) { return pixel(this.left + (time - this.start) * this.unit); }

  /** The top of a robot's bars. */
  y(name) { return this.rowOf.get(name) * this.rowHeight + (this.rowHeight > 20 ? 7 : 2); }

  /** Draws the rows and the times that are in view. */
  draw() {
    const width = this.rowsBox.clientWidth;
    if (!width) return;
    const { run, rows, rowHeight } = this;
    this.left = Math.min(width / 4, 14 + 7.5 * rows.reduce((most, robot) => Math.max(most, robot.name.length), 2));
    this.span = (this.end - run.from) / this.zoom;
    this.start = clamp(this.start, run.from, this.end - this.span);
    this.unit = (width - this.left - 18) / this.span;
    this.barHeight = rowHeight - (rowHeight > 20 ? 12 : 4);
    const height = rows.length * rowHeight;
    const first = Math.floor(this.rowsBox.scrollTop / rowHeight);
    const inView = rows.slice(first, first + Math.ceil(CHART_PX / rowHeight) + 1);
    const overlaps = step => step.end >= this.start && step.start <= this.start + this.span;
    const bars = inView.flatMap(robot => robot.steps.filter(overlaps).map(step => [step, robot.name])).sort(([a], [b]) => a.index - b.index);
    const detailed = bars.length <= MOST_BARS && this.clock.stride * this.unit >= NARROW_BAR_PX;
    const narrowest = detailed ? 0 : bars.length <= MOST_BARS ? NARROW_BAR_PX : LABELLED_BAR_PX;
    const isBar = step => (step.end - step.start) * this.unit >= narrowest;
    const step = run.unitSeconds ? clockStep(90 * run.unitSeconds / this.unit) / run.unitSeconds : roundStep(60 / this.unit);
    const every = Math.max(run.timed ? 0.1 : 1, step);
    const ticks = [];
    for (let n = Math.ceil(this.start / every); n * every <= this.start + this.span; n++) ticks.push(n * every);
    const vertical = (time, kind, title) =>
      s('line', { class: kind, x1: this.x(time), x2: this.x(time), y1: 0, y2: height }, title && s('title', {}, title));
    const hadFocus = this.svg.contains(document.activeElement);
    this.axis.replaceChildren(...this.tickLabels(ticks, width));
    this.svg.setAttribute('height', height);
    this.svg.replaceChildren(...[
      ticks.map(t => vertical(t, 'tick')),
      inView.map(robot => this.row(robot, overlaps, isBar)),
      bars.filter(([step]) => isBar(step) || step.index === this.chosen?.index).map(([step, robot]) => this.bar(step, robot)),
      this.critical.checked && this.criticalPath(overlaps),
      this.arrows(unique(bars.map(([step]) => step).filter(isBar))),
      this.literals.map(literal => vertical(literal.time, literal.holds ? 'opening' : 'closing', timedFact(run, literal))),
      this.deadlineMarks(inView, height),
      this.replans.map(({ time, why }) => vertical(time, 'anew', `Replanned: ${withoutChannels(why)}`)),
      [...this.arrivals].map(([time, names]) => vertical(time, 'arrival', `${few(names)} arrived at ${run.duration(time)}`)),
      s('rect', { class: 'names', width: this.left - 2, height }),
      inView.map(robot => [this.marks(robot), s('text', { x: 6, y: this.y(robot.name) + this.barHeight / 2 + 4, class: 'name' },
        shorten(robot.name, this.left - 8, 11.5, 650))]),
    ].flat(3).filter(Boolean));
    if (hadFocus) (this.svg.querySelector('.chosen') || this.rowsBox).focus({ preventScroll: true });
    this.placePlayhead();
  }

  /** A label at the edge moves inwards, and is left out if it then touches the one before. */
  tickLabels(ticks, width) {
    const labels = [];
    let freeFrom = -Infinity;
    for (const tick of ticks) {
      const text = this.run.duration(tick);
      const half = textWidth(text, 11) / 2 + 2;
      const x = clamp(this.x(tick), half, width - half);
      if (x - half < freeFrom) continue;
      labels.push(s('text', { x: pixel(x), y: 15, class: 'tick-label', 'text-anchor': 'middle' }, text));
      freeFrom = x + half;
    }
    return labels;
  }

  /** A deadline that was met is marked in the rows of the job's robots, and one that was missed across all rows. */
  deadlineMarks(inView, height) {
    const names = new Set(inView.map(robot => robot.name));
    const marks = this.deadlines.filter(({ deadline }) => deadline >= this.start && deadline <= this.start + this.span).flatMap(job => job.robots.length
      ? job.robots.filter(name => names.has(name)).map(name => [job, this.y(name) - 3, this.y(name) + this.barHeight + 3]) : [[job, 0, height]]);
    return marks.slice(0, MOST_DEADLINE_MARKS).map(([job, y1, y2]) =>
      s('line', { class: `deadline ${deadlineState(job)}`, x1: this.x(job.deadline), x2: this.x(job.deadline), y1, y2 }, s('title', {}, deadlineText(this.run, job))));
  }

  /** A robot's plan and waits, and its steps where they are too small to be bars. */
  row(robot, overlaps, isBar) {
    const y = this.y(robot.name);
    const lines = (spans, at) => joined(spans, 0.5 / this.unit).map(([from, to]) => `M${this.x(from)} ${at}H${this.x(to)}`).join('');
    const spans = steps => steps.filter(overlaps).map(step => [step.start, step.end]);
    const waits = robot.intervals.flatMap(([start, state], i) =>
      ACTIVITIES[state] === 'waiting' ? { start, end: robot.intervals[i + 1]?.[0] ?? this.run.length } : []);
    const middle = y + this.barHeight / 2;
    const narrow = robot.steps.filter(step => !isBar(step));
    const stretches = kind => s('path', { class: `stretch ${kind}`, style: `--c:${robot.colour}`, 'stroke-width': this.barHeight,
      d: lines(spans(narrow.filter(step => (step.kind === 'driving') === (kind === 'driving'))), middle) });
    const planned = executed => s('path', { class: executed ? 'planned' : 'planned dropped',
      d: lines(spans(robot.planned.filter(step => step.executed === executed)), y - (this.rowHeight > 20 ? 3 : 1)) });
    return [planned(true), planned(false), s('path', { class: 'wait', d: lines(spans(waits), middle) }),
      narrow.length > 0 && [stretches('driving'), stretches('working')]];
  }

  bar(step, robot) {
    const x = Math.max(this.left - 4, this.x(step.start));
    const width = Math.max(2, this.x(step.end) - x - 1);
    const [verb, rest] = VERBS[step.action] ? [VERBS[step.action][0], shortName(step.args[0] || '', true)] : [step.action, this.destination(step) ?? step.args.filter(arg => !step.crew.includes(arg)).join(' ')];
    const texts = width < LABELLED_BAR_PX ? [] : this.barHeight > 30
      ? [s('text', { x: 4, y: this.barHeight / 2 - 3 }, shorten(verb, width - 5, 11)),
        s('text', { x: 4, y: this.barHeight / 2 + 11, class: 'thing' }, shorten(rest, width - 5, 11))]
      : this.barHeight > 11 && s('text', { x: 4, y: 10, class: 'small' }, shorten(`${verb} ${rest}`, width - 5, 10));
    const chosen = step.index === this.chosen?.index;
    return s('g', { transform: `translate(${x} ${this.y(robot)})`, class: `done ${step.kind}${chosen ? ' chosen' : ''}`, role: 'button',
      tabindex: -1, 'data-step': step.index, style: `--c:${this.run.colour(robot)}`,
      'aria-label': `${robot}, ${hasClock(this.run) ? 'from' : 'time step'} ${this.run.when(step)}: ${told(step, true)}` },
    s('title', {}, told(step)), s('rect', { width: pixel(width), height: this.barHeight, rx: Math.min(5, width / 4, this.barHeight / 4) }), texts);
  }

  /** A bar is too short for both ends of a move. */
  destination(step) {
    const track = step.kind === 'driving' && this.rows[this.rowOf.get(step.robot)].track;
    const move = track && track[lastUntil(track, step.start)];
    return move && move[1] === step.end ? `→${this.run.map.places[move[2]].name}` : null;
  }

  criticalPath(overlaps) {
    const steps = this.run.analysis.path.map(index => this.run.steps[index]).filter(overlaps);
    const under = step => `M${this.x(step.start)} ${this.y(step.robot) + this.barHeight + 2}H${this.x(step.end)}`;
    return s('path', { class: 'critical', d: steps.map(under).join('') });
  }

  /** From the step that was waited for to the one that waited. Of many, only that of the chosen step. */
  arrows(steps) {
    const waited = steps.filter(step => this.run.steps[step.cause] && !this.run.steps[step.cause].crew.includes(step.robot) && step.waited > 0);
    return waited.filter(step => waited.length <= MOST_ARROWS || step.index === this.chosen?.index).map(step => {
      const before = this.run.steps[step.cause];
      const [x1, x2] = [this.x(before.end) - 2, this.x(step.start)];
      const [y1, y2] = [before, step].map(one => this.y(one.robot) + this.barHeight / 2);
      const bend = Math.max(12, (x2 - x1) / 2);
      return s('path', { class: 'hand-over', d: `M${x1} ${y1}C${x1 + bend} ${y1} ${x2 - bend} ${y2} ${x2} ${y2}m-4 -3l4 3l-4 3` },
        s('title', {}, `${step.robot} can ${told(step)} only after ${before.robot} ${told(before, true)}`));
    });
  }

  /** Outages, failed steps, losses and returns. */
  marks(robot) {
    const y = this.y(robot.name) + this.barHeight / 2;
    const r = Math.min(9, this.barHeight / 2 + 1);
    const mark = (time, kind, title, sign = 'M-3.5-3.5 3.5 3.5M3.5-3.5-3.5 3.5') => time >= this.start && s('g', { class: `mark ${kind}`, role: 'img', 'aria-label': title,
      transform: `translate(${this.x(time) + r} ${y}) scale(${r / 9})` },
    s('title', {}, title), s('circle', { r: 9 }), s('path', { d: sign }));
    const outages = robot.outages.filter(line => (line.end ?? this.end) > this.start && line.start < this.end).map(line => {
      const x = this.x(Math.max(line.start, this.start));
      return s('rect', { class: 'silent', x, y: y - this.barHeight / 2 - 1, height: this.barHeight + 2,
        width: Math.max(1, this.x(Math.min(line.end ?? this.end, this.end)) - x) }, s('title', {}, toldOutage(this.run, line)));
    });
    const absences = robot.absences.flatMap(([from, to]) => [(to ?? this.end) > this.start
      && s('path', { class: 'gone', d: `M${this.x(Math.max(from, this.start))} ${y}H${this.x(to ?? this.end)}` }),
    mark(from, 'lost', `${robot.name} was lost${robot.has_untimed_loss ? '' : ` at ${this.run.duration(from)}`}`),
    to !== null && !robot.has_untimed_loss && mark(to, 'returned', `${robot.name} returned at ${this.run.duration(to)}`, 'M-4 0-1 3.5 4-3.5')]);
    // A step that a loss has aborted needs no mark of its own.
    const failures = robot.faults.filter(line => !robot.absences.some(([from]) => from === line.at));
    return [...outages, ...failures.map(line => mark(line.at, 'refused', `${robot.name}: ${line.reason}`)), ...absences];
  }

  placePlayhead() {
    this.playhead.style.transform = `translateX(${this.x(this.clock.time)}px)`;
    this.playhead.hidden = this.clock.time < this.start;
  }

  /** Keeps the clock's time in view. */
  follow() {
    const { time } = this.clock;
    if (time >= this.start && time <= this.start + this.span + SIMULTANEOUS) return this.placePlayhead();
    this.start = time - this.span / 4;
    this.draw();
  }

  pan(time) {
    this.start += time;
    this.draw();
  }

  /** Zooms around the clock's time where that is in view. */
  zoomBy(factor) {
    const share = (this.clock.time - this.start) / this.span;
    const fixed = share >= 0 && share <= 1 ? share : 0.5;
    const whole = this.end - this.run.from;
    this.zoom = clamp(this.zoom * factor, 1, Math.max(1, whole / this.clock.stride / 2));
    this.pan(fixed * (this.span - whole / this.zoom));
  }

  /** Selects the step under the pointer, even if it is too narrow for a bar. Elsewhere it sets the time. */
  click(point, target) {
    const [chart, rows] = [this.chart, this.svg].map(element => element.getBoundingClientRect());
    const [x, y] = [point[0] + chart.x - rows.x, point[1] + chart.y - rows.y];
    const time = this.start + (x - this.left) / this.unit;
    const row = this.svg.contains(target) && x >= this.left ? this.rows[Math.floor(y / this.rowHeight)] : undefined;
    const distance = step => Math.max(step.start - time, time - step.end, 0) * this.unit;
    const step = this.run.steps[target.closest('[data-step]')?.dataset.step] ?? least(row?.steps.filter(step => distance(step) <= NARROW_BAR_PX) ?? [], distance);
    if (step) this.choose(step);
    else this.clock.seek(time);
  }

  choose(step) {
    const { run } = this;
    this.chosen = step;
    const goals = (step.subtasks || []).map(run.subtask).filter(Boolean);
    const cause = step.waited > 0 && run.steps[step.cause];
    const changed = step.subtasks && changes(run, step);
    this.panel.replaceChildren(h('div', {},
      h('p', {}, h('strong', {}, `${list(step.crew)} ${told(step, true)}`), ` ${hasClock(run) ? 'from' : 'in time step'} ${run.when(step)}`,
        step.kind === 'open' ? '. It has not ended.' : `, ${time(step.t)} after the start in real time.`),
      step.kind === 'aborted' && h('p', { class: 'no' }, 'The step was aborted.'),
      cause && h('p', {}, `The robot waited ${run.duration(step.waited)} until ${cause.robot} ${told(cause, true)}.`),
      goals.length > 0 && h('p', {}, 'Sub-task: ', own(goals.map(subtask => subtask.text).join('; '))),
      changed && h('p', {}, changed.length ? `Effects: ${changed.join('; ')}.` : 'Only the robot’s position changed.')));
    const top = this.rowOf.get(step.robot) * this.rowHeight;
    this.rowsBox.scrollTop = clamp(this.rowsBox.scrollTop, top + this.rowHeight - this.rowsBox.clientHeight, top);
    this.clock.seek((step.start + step.end) / 2);
    this.draw();
    this.svg.querySelector('.chosen')?.focus({ preventScroll: true });
  }

  key(event) {
    const along = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
    const across = { ArrowUp: -1, ArrowDown: 1 }[event.key];
    const from = this.chosen && this.run.steps[this.chosen.index];
    if (event.ctrlKey || event.metaKey) return;
    if (!along && !across) return this.clock.key(event);
    const next = from ? this.neighbour(from, along, across) : this.run.steps[0];
    if (next) this.choose(next);
    event.preventDefault();
  }

  neighbour(step, along, across) {
    const rows = this.rows.filter(robot => robot.steps.length);
    const row = rows.findIndex(robot => robot.name === step.robot);
    if (along) return rows[row].steps[rows[row].steps.indexOf(step) + along];
    return rows[row + across] && least(rows[row + across].steps, other => Math.abs(other.start - step.start));
  }
}

/** The names of the jobs that have arrived after the start. Until the run has its rows, these are their goals. */
function arrivalsByTime(run) {
  const byTime = new Map();
  const all = run.jobs.length ? run.jobs.map(job => [job.arrived, job.name]) : run.arrivals.map(({ time, goal }) => [time, goal]);
  all.filter(([time]) => time > 0).forEach(([time, name]) => append(byTime, time, name));
  return byTime;
}

/** The next round number of seconds, minutes or hours, for the ticks of the axis. */
const clockStep = least => least <= 10 ? roundStep(least)
  : [15, 30, 60, 120, 300, 600, 900, 1800].find(seconds => seconds >= least) ?? 3600 * roundStep(Math.max(1, least / 3600));

const timedFact = (run, { fact, holds, time }) =>
  holds ? `${fact} holds from ${run.duration(time)}` : `${fact} ends at ${run.duration(time)}`;

const hasClock = run => run.timed && run.unitSeconds;

/** Drops the last words, and then letters, until the text fits. */
function shorten(name, width, size, weight) {
  const text = asWritten(name);
  const share = width / textWidth(text, size, weight);
  if (share < 1 && text.includes(' ')) return shorten(text.slice(0, text.lastIndexOf(' ')), width, size, weight);
  return share >= 1 ? text : `${text.slice(0, Math.max(0, Math.floor(text.length * share) - 2))}…`;
}

/** Sorted intervals, with those joined that are at most `gap` apart. */
function joined(spans, gap) {
  const all = [];
  for (const [from, to] of spans) {
    const last = all.at(-1);
    if (last && from >= last[0] && from - last[1] <= gap) last[1] = Math.max(last[1], to);
    else all.push([from, to]);
  }
  return all;
}

const toldOutage = (run, { member, cause, start, end }) =>
  `${member} was silent from ${run.duration(start)} ${end === undefined ? 'on' : `to ${run.duration(end)}`} (${cause})`;
