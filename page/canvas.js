// A canvas that is as sharp as the screen and as large as its place, and the colours of the page.

export class Surface {
  // `draw(context, width, height)` is called in the next frame after redraw(), sizes are in CSS pixels.
  constructor(parent, label, draw) {
    this.canvas = document.createElement("canvas");
    this.canvas.setAttribute("role", "img");
    this.canvas.setAttribute("aria-label", label);
    this.context = this.canvas.getContext("2d");
    this.draw = draw;
    this.isWaiting = false;
    this.width = this.height = 0;
    parent.append(this.canvas);
    new ResizeObserver(() => this.#fit(parent)).observe(parent);
    this.#fit(parent);
  }

  #fit(parent) {
    const { clientWidth: width, clientHeight: height } = parent;
    const ratio = window.devicePixelRatio || 1;
    this.width = width;
    this.height = height;
    this.canvas.width = Math.round(width * ratio);
    this.canvas.height = Math.round(height * ratio);
    this.canvas.style.width = `${width}px`;
    this.canvas.style.height = `${height}px`;
    this.context.setTransform(ratio, 0, 0, ratio, 0, 0);
    this.redraw();
  }

  redraw() {
    if (this.isWaiting) return;
    this.isWaiting = true;
    requestAnimationFrame(() => {
      this.isWaiting = false;
      if (!this.width || !this.height) return;
      this.context.clearRect(0, 0, this.width, this.height);
      this.context.font = FONT;
      this.draw(this.context, this.width, this.height);
    });
  }
}

export const FONT = "12px system-ui, sans-serif";

let theme = null;

// The colours that style.css names, as a canvas wants them.
export function colours() {
  if (theme) return theme;
  const style = getComputedStyle(document.documentElement);
  const of = (name) => style.getPropertyValue(`--${name}`).trim();
  theme = Object.fromEntries(
    ["ink", "faint", "line", "surface", "track", "good", "warn", "bad", "spilled", "failed"].map((name) => [name, of(name)]),
  );
  return theme;
}

export function paler(colour) {
  return `${colour}77`;
}

const dark = window.matchMedia("(prefers-color-scheme: dark)");

export function onThemeChange(changed) {
  dark.addEventListener("change", () => {
    theme = null;
    changed();
  });
}

// The same, cut in the middle: keys differ at their ends.
export function fittedInside(context, text, width) {
  if (context.measureText(text).width <= width) return text;
  const end = text.slice(-Math.min(8, text.length >> 1));
  const start = fitted(context, text, width - context.measureText(end).width);
  return start ? start + end : fitted(context, text, width);
}

// The text, cut with an ellipsis to what fits.
export function fitted(context, text, width) {
  if (context.measureText(text).width <= width) return text;
  let low = 0;
  let high = text.length;
  while (low < high) {
    const middle = (low + high + 1) >> 1;
    if (context.measureText(`${text.slice(0, middle)}…`).width <= width) low = middle;
    else high = middle - 1;
  }
  return low ? `${text.slice(0, low)}…` : "";
}
