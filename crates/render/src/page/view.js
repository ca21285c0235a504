// Keeps only the visible part of the diagram and the list in the document, and some more around it, so that long runs
// are as fast as short ones.

/** Diagrams up to this height are drawn as a whole. */
const WHOLE = 8000;
/** The margin drawn beyond the visible part, and the remaining margin at which more is drawn. */
const BEYOND = 1500;
const NEAR = 500;

class View {
  constructor(container, layout, drawRow) {
    Object.assign(this, { container, layout, drawRow });
    this.items = new Map();
    this.drawn = { from: 0, to: -1 };
    this.drawing = drawDiagram(layout);
    this.list = html('ol', { class: 'operations', 'aria-label': 'Operations' });
    this.list.style.height = `${layout.height}px`;
    this.byStep = new Map(layout.rows.filter(({ kind }) => kind === 'step').map((row) => [row.index, row]));
  }

  /** The row of a step; undefined if it is in a closed fold. */
  rowOf(step) {
    return this.byStep.get(step);
  }

  /** Draws the visible part, if necessary. */
  fill(isAll = false) {
    const { height, rows } = this.layout;
    const [top, bottom] = this.seen();
    const [least, most] = [Math.max(0, top - NEAR), Math.min(height, bottom + NEAR)];
    const isWhole = isAll || height <= WHOLE;
    if (this.drawn.from <= least && most <= this.drawn.to && !isAll) return;
    const from = isWhole ? 0 : Math.max(0, top - BEYOND);
    const to = isWhole ? height : Math.min(height, bottom + BEYOND);
    this.drawn = { from, to };
    const first = firstBelow(rows, from);
    const shown = rows.slice(first, firstBelow(rows, to) + 1);
    this.fillList(shown);
    fillDiagram(this.drawing, this.layout, shown, from, to);
  }

  /** The visible range of heights. */
  seen() {
    const { scrollTop, clientHeight } = this.container;
    return [scrollTop, scrollTop + Math.max(clientHeight, 400)];
  }

  /** Items that stay visible are kept, so that they keep the focus. */
  fillList(rows) {
    const stay = new Set(rows);
    for (const [row, item] of this.items) {
      if (stay.has(row)) continue;
      if (item.contains(document.activeElement)) this.container.focus({ preventScroll: true });
      item.remove();
      this.items.delete(row);
    }
    let next = this.list.firstChild;
    for (const row of rows) {
      const there = this.items.get(row);
      if (there) next = there.nextSibling;
      else {
        const item = this.drawRow(row);
        item.setAttribute('aria-setsize', this.layout.rows.length);
        item.setAttribute('aria-posinset', this.layout.rows.indexOf(row) + 1);
        this.items.set(row, item);
        this.list.insertBefore(item, next);
      }
    }
    this.list.style.paddingTop = `${rows[0]?.top ?? 0}px`;
  }
}

/** The index of the first row that ends below a height, or of the last row. */
function firstBelow(rows, height) {
  let [low, high] = [0, rows.length - 1];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (rows[middle].top + rows[middle].height > height) high = middle;
    else low = middle + 1;
  }
  return low;
}
