// Puts the page together.

function of_run(lines) {
  const run = understand(lines);
  const left = run.last('left_out');
  return [verdict(run), left && h('p', { class: 'soft' }, `This run did more than fits here: ${left.count} lines of its record are not shown.`), missions(run), troubles(run), gantt(run), numbers(run), meaning(run), awards(run), room(run), world(run), figures(run),
    h('footer', {}, section('again', 'Make this run again', null, command(again(run))),
      h('p', { class: 'soft' }, `Made by lamma ${run.begin.lamma || ''} from the record of run ${run.begin.run || ''}, and from nothing else.`))];
}

const [record, suite] = [read('record'), read('suite')];
document.getElementById('page').replaceChildren(...(suite ? of_suite(suite) : of_run(record)).filter(Boolean));
document.documentElement.dataset.ready = 'yes';
