// What changed in the world, the metrics, and where the time went.

function world(run) {
  if (!run.changed) return null;
  const changed = changes(run, run.changed);
  return section('world', 'What changed in the world', null, changed.length
    ? folded('ul', { class: 'columns' }, changed.map(text => h('li', {}, text)), 30, 'change') : h('p', {}, 'Nothing.'),
  leftOut(run.changed.left_out, 'change'));
}

const METRICS = {
  sr: ['SR', 'Success rate: 1 if every goal condition holds in the final state.'],
  gcr: ['GCR', 'Goal condition recall: the fraction of goal conditions that hold at the end.'],
  exe: ['Exe', 'Executability: the fraction of requested actions that the simulator could apply.'],
  ru: ['RU', 'Robot utilisation: the work that the reference plan needs, divided by the work that was done. 1 is best.'],
  eff: ['Eff', 'Efficiency: the makespan of the reference plan, divided by that of this run. 1 is best.'],
};

function figures(run) {
  const { outcome } = run;
  if (!outcome) return null;
  const cards = outcome.metrics.map(([key, value]) => [...(METRICS[key] || [key, '']), number(value)]);
  const unit = run.unitSeconds ? 'according to the durations in the domain' : 'in time steps: each action takes one step unless the domain specifies a duration';
  cards.push(['Makespan', `How long the team took, ${unit}.`, run.duration(outcome.makespan)]);
  if (outcome.bound > 0) cards.push(['Bound', 'Proven lower bound on the makespan for this team and initial state.', run.duration(outcome.bound)]);
  const asked = run.of('model');
  const tokens = asked.reduce((sum, call) => sum + call.prompt_tokens + call.completion_tokens, 0);
  if (tokens) cards.push(['Tokens', 'Input and output tokens of the language model.', String(tokens)]);
  return section('figures', 'Metrics', 'Hover over or focus a name for its definition.',
    h('dl', { class: 'cards' }, cards.map(([name, meaning, value]) =>
      h('div', {}, h('dt', {}, tip(name, meaning)), h('dd', {}, value)))), phases(run), asked.length > 0 && h('p', { class: 'soft' },
      asked.map(call => `${call.model} was asked to ${call.asked_to} and took ${time(call.us)}`).join('; ') + '.'));
}

function phases(run) {
  const parts = run.phases.filter(([, us]) => us > 0);
  if (!parts.length) return null;
  const all = parts.reduce((sum, [, us]) => sum + us, 0);
  return h('div', {}, h('h3', {}, 'Time per phase'),
    h('div', { class: 'shares', 'aria-hidden': 'true' }, parts.map(([, us], i) =>
      h('span', { style: `flex-grow:${us / all};--c:var(--r${i % COLOURS})` }))),
    h('ul', { class: 'shares-key' }, parts.map(([name, us], i) =>
      h('li', { style: `--c:var(--r${i % COLOURS})` }, `${name} ${time(us)}`))));
}
