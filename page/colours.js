// The colour of a name. Names that are shown together get different ones, as long as the palette has enough.

import { colours } from "./canvas.js";
import { operatorOf } from "./operators.js";

// Far from each other and from those of KINDS, and visible on light and dark pages.
const PALETTE = [
  "#2f6fdb", "#2fa84f", "#9b3fd6", "#22b8cf", "#e0cf1f", "#ec7fc0",
  "#0f7d6e", "#94613a", "#a9b4f7", "#a8256b", "#a5e29a", "#767f13",
];

const slots = new Map(); // in the palette, by name
const lastUse = PALETTE.map(() => 0);
let nuses = 0;

function hash(text) {
  let sum = 0x811c9dc5; // FNV-1a
  for (const letter of text) sum = Math.imul(sum ^ letter.codePointAt(0), 0x01000193);
  return sum >>> 0;
}

// The colour that was not drawn for longest. The hash decides among unused ones, so that pages mostly agree.
function chooseSlot(name) {
  const first = hash(name);
  return PALETTE.map((_, i) => (first + i) % PALETTE.length).reduce((best, slot) => (lastUse[slot] < lastUse[best] ? slot : best));
}

function slotOf(name) {
  let slot = slots.get(name);
  if (slot === undefined) {
    const operator = operatorOf(name);
    slots.set(name, (slot = operator === name ? chooseSlot(name) : slotOf(operator)));
  }
  return slot;
}

export function colourOf(name) {
  const slot = slotOf(name);
  lastUse[slot] = ++nuses;
  return PALETTE[slot];
}

// Black or white, whichever can be read on a colour.
export function readable(colour) {
  const [red, green, blue] = [1, 3, 5].map((at) => parseInt(colour.slice(at, at + 2), 16));
  return 0.299 * red + 0.587 * green + 0.114 * blue > 140 ? "#000000" : "#ffffff";
}

// What a thread did for a task, by the numbers of the feed. Only computing has the task's own colour.
export const KINDS = [
  { name: "compute", colour: null },
  { name: "transfer", colour: "#e4574c" },
  { name: "disk", colour: "#f39c33" },
  { name: "serialise", colour: "#9aa0a6" },
  { name: "failed", get colour() { return colours().failed; } }, // black, as Dask's, or white on dark pages
];
