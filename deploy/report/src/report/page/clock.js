// The logical time that the map and the timeline show, and its controls.

/** At normal speed a step of median length takes this long, unless the run would then take over a minute. */
const STEP_MS = 400;
const LONGEST_REPLAY_MS = 60e3;
/** A live page moves to the newest state in this time. */
const CATCH_UP_MS = 200;

class Clock {
  constructor() {
    this.time = 0;
    this.length = 0;
    this.listeners = [];
    /** Units per millisecond while it plays. */
    this.rate = 0;
    this.slider = h('input', { type: 'range', id: 'moment', min: 0, step: 'any', 'aria-label': 'Time',
      input: () => this.seek(Number(this.slider.value)), keydown: event => this.key(event) });
    this.button = h('button', { type: 'button', id: 'play', click: () => this.toggle() }, 'Play');
    this.speed = h('select', { 'aria-label': 'Speed', change: () => this.rate && this.play() },
      [0.25, 1, 4, 16].map(factor => h('option', { value: factor, selected: factor === 1 }, `${factor}×`)));
    this.label = h('span', { class: 'number soft', title: 'Plan time follows the durations in the domain. Unlike real time, it stands still while no step runs.' });
    this.present = h('button', { type: 'button', id: 'present', hidden: true, click: () => this.seek(this.length) }, 'Now');
    this.element = h('div', { class: 'player' }, this.button, this.present, this.label, this.speed, this.slider);
    // Nothing has the focus on a fresh page.
    document.addEventListener('keydown', event => event.key === ' ' && event.target === document.body && this.key(event));
  }

  show(run) {
    const follows = run.live && (this.target ?? this.time) >= this.length && (!this.rate || this.catchingUp);
    const first = !this.run;
    this.run = run;
    this.length = run.length;
    this.slider.min = run.from;
    this.slider.max = run.length;
    this.present.hidden = !run.live;
    this.stride = median(run.steps.slice(-1000).map(step => step.end - step.start)) || 1;
    // A report opens where the map shows what is still wrong.
    const opensAtEnd = follows || run.restrictions.some(({ ended }) => ended === null);
    this.set(first && opensAtEnd ? run.length : this.time);
    if (follows && this.time < run.length) this.advance((run.length - this.time) / CATCH_UP_MS, true);
  }

  set(time) {
    this.time = clamp(time, this.run.from, this.length);
    this.slider.value = this.time;
    this.label.textContent = `${this.run.unitSeconds ? this.run.duration(this.time) : this.time.toFixed(1)} of ${this.run.duration(this.length)}`;
    this.slider.setAttribute('aria-valuetext', `Plan time ${this.label.textContent}`);
    this.present.disabled = this.time >= this.length || Boolean(this.catchingUp);
    this.listeners.forEach(listener => listener(this.time));
  }

  seek(time) {
    this.pause();
    this.set(time);
  }

  pause() {
    cancelAnimationFrame(this.frame);
    this.rate = 0;
    this.target = null;
    this.catchingUp = false;
    this.button.textContent = 'Play';
  }

  play() {
    if (this.time >= this.length) this.set(this.run.from);
    const normal = Math.max(this.stride / STEP_MS, (this.length - this.run.from) / LONGEST_REPLAY_MS);
    this.advance(normal * Number(this.speed.value), false);
    this.button.textContent = 'Pause';
  }

  toggle() {
    if (this.rate && !this.catchingUp) this.pause();
    else this.play();
  }

  advance(rate, catchingUp) {
    this.pause();
    Object.assign(this, { rate, catchingUp, target: this.length });
    const [startedAt, from] = [performance.now(), this.time];
    const tick = () => {
      this.set(from + (performance.now() - startedAt) * rate);
      if (this.time < this.length) this.frame = requestAnimationFrame(tick);
      else this.pause();
    };
    this.frame = requestAnimationFrame(tick);
  }

  key(event) {
    const steps = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
    if (steps) this.seek(this.time + steps * this.stride);
    else if (event.key === ' ') this.toggle();
    else return;
    event.preventDefault();
  }
}
