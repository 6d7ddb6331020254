// Zooming, dragging and resizing, as the map and the timeline share them.

/** A factor of 0 fits the whole into view. */
const ZOOM_KEYS = { '+': 2, '=': 2, '-': 0.5, 0: 0 };

/** Zooms by the keys that are pressed within an element, unless an inner one has used them or they are text. */
function onZoomKey(element, zoomBy) {
  element.addEventListener('keydown', event => {
    const isTaken = event.defaultPrevented || event.ctrlKey || event.metaKey || event.target.matches('input:not([type=range], [type=checkbox]), select');
    if (isTaken || ZOOM_KEYS[event.key] === undefined) return;
    event.preventDefault();
    zoomBy(ZOOM_KEYS[event.key]);
  });
}

function zoomButtons(what, zoomBy) {
  return h('span', { class: 'zoom' }, [['+', 'Zoom into', 2], ['−', 'Zoom out of', 0.5], ['Fit', 'Fit', 0]].map(([text, verb, factor]) =>
    h('button', { type: 'button', 'aria-label': `${verb} the ${what}`, click: () => zoomBy(factor) }, text)));
}

/** Calls `drag` with each movement of a pressed pointer, `click` for a press that stays, `zoomBy` for Ctrl and the wheel. */
function onDrag(element, drag, click, zoomBy) {
  let last = null;
  let dragged = false;
  element.addEventListener('pointerdown', event => { last = [event.clientX, event.clientY]; dragged = false; });
  element.addEventListener('pointermove', event => {
    if (!last || !event.buttons) return;
    const [dx, dy] = [event.clientX - last[0], event.clientY - last[1]];
    if (!dragged && Math.hypot(dx, dy) < 4) return;
    element.setPointerCapture(event.pointerId);
    last = [event.clientX, event.clientY];
    dragged = true;
    drag(dx, dy);
  });
  element.addEventListener('click', event => {
    const box = element.getBoundingClientRect();
    if (!dragged) click([event.clientX - box.x, event.clientY - box.y], event.target);
  });
  element.addEventListener('wheel', event => {
    if (!event.ctrlKey) return;
    event.preventDefault();
    zoomBy(2 ** clamp(-event.deltaY / 100, -0.5, 0.5));
  }, { passive: false });
}

function onResize(element, redraw) {
  let width = 0;
  new ResizeObserver(() => {
    if (element.clientWidth === width) return;
    width = element.clientWidth;
    requestAnimationFrame(redraw);
  }).observe(element);
}
