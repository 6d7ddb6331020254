// Elements, texts and numbers. All text goes in as text, never as markup.
'use strict';

const SVG = 'http://www.w3.org/2000/svg';

/** What a person wrote may hold characters that cannot be seen: they are shown as their pictures. */
const visible = text => String(text ?? '').replace(/[\u0000-\u0008\u000b-\u001f\u007f]/g,
  c => c === '\u007f' ? '\u2421' : String.fromCharCode(0x2400 + c.charCodeAt(0)));

/** How the user wrote the names that PDDL spells differently. */
let writtenNames = new Map();
/** A text with names as the user wrote them, except in facts and steps. */
const asWritten = text => writtenNames.size === 0 ? text
  : String(text).replace(/[\w-]*\([^()]*\)|[\w/-]+/g, word => writtenNames.get(word) ?? word);
/** The elements whose text is code, or is the user's own. */
const VERBATIM = new Set(['code', 'pre', 'mark']);

function make(space, name, attributes, children) {
  const element = space ? document.createElementNS(space, name) : document.createElement(name);
  for (const [key, value] of Object.entries(attributes || {})) {
    if (value === undefined || value === null || value === false) continue;
    if (typeof value === 'function') element.addEventListener(key, value);
    else element.setAttribute(key, value === true ? '' : visible(value));
  }
  for (const child of children.flat(9)) {
    if (child === undefined || child === null || child === false) continue;
    element.append(child instanceof Node ? child : visible(VERBATIM.has(name) ? child : asWritten(child)));
  }
  return element;
}

const h = (name, attributes, ...children) => make(null, name, attributes, children);
const s = (name, attributes, ...children) => make(SVG, name, attributes, children);

/** A name or a sentence of the user's: its direction of writing stays its own. */
const own = text => h('bdi', {}, text);

const plural = (n, one, many) => `${n} ${n === 1 ? one : many || one + 's'}`;
const list = (words, and = 'and') =>
  words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} ${and} ${words[words.length - 1]}`;
const number = n => Number.isInteger(n) ? String(n) : Number(n).toFixed(2).replace(/0+$/, '').replace(/\.$/, '');
const time = us => us < 1e6 ? `${Math.round(us / 1e3)} ms` : us < 6e7 ? `${(us / 1e6).toFixed(2)} s`
  : `${Math.floor(us / 6e7)} min ${Math.round(us / 1e6 % 60)} s`;
/** The next of 1, 2, 5, 10, 20 … for the ticks of an axis. */
const roundStep = least => [1, 2, 5, 10].map(n => n * 10 ** Math.floor(Math.log10(least))).find(n => n >= least);
const unique = items => [...new Set(items)];

/** A section of the page with its heading. */
function section(id, title, lead, ...children) {
  return h('section', { id, 'aria-labelledby': `${id}-title` },
    h('h2', { id: `${id}-title` }, title), lead && h('p', { class: 'lead' }, lead), ...children);
}

/** On a phone the rows are cards: the roles say that it is a table all the same. */
function table(caption, head, rows) {
  return h('div', { class: 'scroll', tabindex: 0, role: 'region', 'aria-label': caption },
    h('table', { role: 'table', class: 'cards-on-phone' }, h('caption', { class: 'unseen' }, caption),
      h('thead', { role: 'rowgroup' }, h('tr', { role: 'row' }, head.map(text => h('th', { scope: 'col', role: 'columnheader' }, text)))),
      h('tbody', { role: 'rowgroup' }, rows.map(([first, ...rest]) => h('tr', { role: 'row' },
        h('th', { scope: 'row', role: 'rowheader', 'data-head': head[0] }, first),
        rest.map((cell, i) => h('td', { role: 'cell', 'data-head': head[i + 1] }, cell)))))));
}

/** A command to copy. */
function command(text) {
  const button = h('button', { type: 'button', class: 'copy', click: copy }, 'Copy');
  function copy() {
    const done = ok => { button.textContent = ok ? 'Copied' : 'Copy it manually'; };
    if (navigator.clipboard) navigator.clipboard.writeText(text).then(() => done(true), () => done(false));
    else done(false);
  }
  return h('div', { class: 'command' }, h('code', {}, text), button);
}

/** A word with its meaning, shown when it is pointed at or focused. */
let tips = 0;
function tip(word, meaning) {
  const id = `tip-${++tips}`;
  return h('span', { class: 'tip' }, h('button', { type: 'button', 'aria-describedby': id }, word),
    h('span', { role: 'tooltip', id }, meaning));
}

const read = id => {
  const element = document.getElementById(id);
  return element && JSON.parse(element.textContent);
};

const ruler = document.createElement('canvas').getContext('2d');
/** In pixels, in the page's font. */
function textWidth(text, size, weight = 400) {
  ruler.font = `${weight} ${size}px ${ruler.family ??= getComputedStyle(document.body).fontFamily}`;
  return ruler.measureText(asWritten(text)).width;
}

const clamp = (value, low, high) => Math.max(low, Math.min(high, value));
const median = values => [...values].sort((a, b) => a - b)[values.length >> 1];
const least = (items, cost) => items.reduce((best, item) => best === undefined || cost(item) < cost(best) ? item : best, undefined);
const few = words => words.length > 6 ? `${words.slice(0, 5).join(', ')} and ${words.length - 5} more` : list(words);

function append(groups, key, item) {
  if (groups.has(key)) groups.get(key).push(item);
  else groups.set(key, [item]);
}

/** Sets an attribute unless it has that value, which spares the browser a layout. */
function change(element, name, value) {
  if (element.getAttribute(name) !== value) element.setAttribute(name, value);
}

/** A list whose items after the first `count` are shown on demand. */
function folded(name, attributes, items, count, what) {
  return [h(name, attributes, items.slice(0, count)), items.length > count
    && h('details', {}, h('summary', {}, plural(items.length - count, `more ${what}`)), h(name, attributes, items.slice(count)))];
}

/** Content that is made when it is first unfolded, since a large run has much of it. */
function onDemand(summary, make) {
  const details = h('details', { toggle: () => details.childElementCount === 1 && details.append(make()) }, h('summary', {}, summary));
  return details;
}

/** Puts `part` into `slot`, unless the same is there. What the reader has unfolded stays open. */
function fill(slot, part) {
  if (!part) return slot.replaceChildren();
  const old = slot.firstChild;
  if (old === part) return;
  const unfolded = [...slot.querySelectorAll('details')].map(details => details.open);
  part.querySelectorAll('details').forEach((details, i) => { details.open = Boolean(unfolded[i]); });
  if (!part.isEqualNode(old)) slot.replaceChildren(part);
}

const leftOut = (count, what) => count > 0 && h('p', { class: 'soft' }, `The event log contains ${plural(count, `more ${what}`)}.`);
