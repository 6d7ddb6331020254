// What was understood, beside the words that were said, and who could have done it.

const STOP = new Set('a an and the to in on of into onto it its them then please for with at from is are be that this i you we my your'.split(' '));
const stem = word => word.toLowerCase().replace(/[^\p{L}\p{N}]/gu, '').replace(/(ing|ed|es|s)$/u, '');

/** Which words of the sentence speak of each sub-task: those that the reader names, else those that both share. Of several, the nearest together. */
function spoken(sentence, subtasks) {
  const words = sentence.split(/(\s+)/);
  const of = words.map(() => []);
  subtasks.forEach((subtask, index) => {
    const wanted = new Set((subtask.words || subtask.text.split(/\s+/)).filter(word => !STOP.has(word.toLowerCase())).map(stem).filter(Boolean));
    const hits = words.map((word, at) => ({ at, stem: stem(word) }))
      .filter(word => word.stem && !STOP.has(words[word.at].toLowerCase()) && wanted.has(word.stem));
    for (const one of unique(hits.map(hit => hit.stem))) {
      const same = hits.filter(hit => hit.stem === one);
      const others = hits.filter(hit => hit.stem !== one);
      const far = hit => others.reduce((sum, other) => sum + Math.abs(other.at - hit.at), 0);
      same.sort((a, b) => far(a) - far(b) || of[a.at].length - of[b.at].length || a.at - b.at);
      if (same[0]) of[same[0].at].push(index);
    }
  });
  return words.map((word, at) => ({ word, of: of[at] }));
}

function meaning(run) {
  const { subtasks, assumptions = [], bans = [] } = run.understood;
  // A standing team lists what it has understood with each mission.
  if (!subtasks.length || run.resume) return null;
  const mark = index => `--c:var(--r${index % COLOURS})`;
  const sentence = run.task.instruction && h('p', { class: 'sentence', dir: 'auto' },
    spoken(run.task.instruction, subtasks).map(({ word, of }) => !of.length ? word
      : h('mark', { style: mark(of[0]), title: list(of.map(i => subtasks[i].text)), 'data-of': of.map(i => subtasks[i].id).join(' ') }, word)));
  const items = subtasks.map((subtask, index) => h('li', { style: mark(index) },
    h('p', {}, h('strong', {}, subtask.id), ' ', own(subtask.text),
      (subtask.after || []).length > 0 && h('span', { class: 'soft' }, ` after ${list(subtask.after)}`)),
    subtask.goal !== subtask.text && h('code', {}, subtask.goal)));
  return section('meaning', run.task.instruction ? 'How the instruction was understood' : 'Goal', null, sentence,
    run.last('read_back') && h('p', { class: 'read-back' }, h('span', { class: 'soft' }, 'Read back: '), own(run.last('read_back').text)),
    folded('ol', { class: 'subtasks' }, items, 12, 'sub-task'), leftOut(run.understood.left_out, 'sub-task'),
    assumptions.length > 0 && [h('h3', {}, 'Assumptions'), h('ul', {}, assumptions.map(text => h('li', {}, own(text))))],
    bans.length > 0 && [h('h3', {}, 'Prohibitions'), h('ul', {}, bans.map(text => h('li', {}, own(text))))]);
}

/** The stages that made or improved a plan, and which processes worked in them. */
function planners(run) {
  const stages = run.of('stage').filter(stage => stage.who);
  const row = stage => [stage.stage, time(stage.t), stage.who, stage.end === null ? '–' : run.duration(stage.end), time(stage.us)];
  const made = stages.length > 0 && table('Planning stages', ['Stage', 'Ended after', 'Planned by', 'Plan ends at', 'Duration'], stages.map(row));
  return stages.length > 12 ? h('details', {}, h('summary', {}, 'Planning stages'), made) : made;
}

function awards(run) {
  const all = run.of('awarded');
  if (!all.length) return null;
  const opensWithRobot = award => award.bids.some(bid => award.why.startsWith(`${bid.robot} `));
  const sentence = award => (opensWithRobot(award) ? award.why : award.why.replace(/^./, c => c.toUpperCase())) + '.';
  const row = award => {
    const subtask = run.subtask(award.subtask);
    const text = subtask ? subtask.text : award.goal;
    const others = award.bids.filter(bid => bid.robot !== award.winner).sort((a, b) => a.cost - b.cost)
      .map(bid => `${bid.robot} in ${run.unitSeconds ? run.duration(bid.cost) : plural(bid.cost, run.timed ? 'time unit' : 'step')}`);
    const unable = (award.unable || []).map(one => h('li', {}, `${one.robot}: ${one.lacks ? `lacks the ${one.lacks.length > 1 ? 'skills' : 'skill'} ${list(one.lacks)}` : one.why}`));
    return [[own(text), text !== award.goal && h('code', { class: 'goal' }, award.goal)], h('strong', {}, award.winner), sentence(award),
      (others.join(', ') || 'none') + (award.bids_left_out ? `, and ${award.bids_left_out} more` : ''),
      unable.length ? h('ul', { class: 'plain' }, unable, award.unable_left_out && h('li', {}, `and ${award.unable_left_out} more`)) : 'none'];
  };
  // Each time the team is planned for anew, the rest is given out again.
  const anew = run.of('replanned').filter(line => all.at(-1).t > line.t);
  const since = award => anew.filter(line => line.t < award.t).length;
  const tables = [undefined, ...anew].map((line, turn) => {
    const rows = all.filter(award => since(award) === turn).map(row);
    const caption = line ? `Replanned after ${time(line.t)}: ${line.why}` : 'Bids for each sub-goal';
    return rows.length > 0 && [line && h('h3', {}, caption),
      table(caption, ['Sub-goal', 'Assigned to', 'Reason', 'Other bids', 'Unable to bid'], rows)];
  });
  return section('awards', 'Task allocation', 'A bid is the cost of a plan in the robot’s own domain. The executed plan may come from a later planning stage.',
    planners(run),
    all.length > 12 ? h('details', {}, h('summary', {}, plural(all.length, 'award')), tables) : tables,
    leftOut(run.count('awarded') - all.length, 'award'));
}
