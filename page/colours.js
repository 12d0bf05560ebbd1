// The colour of a name, the same everywhere and the same as Dask's: eighteen steps of viridis, chosen
// by the first 32 bits of the name's MD5.

import { colours, isDark, onThemeChange } from "./canvas.js";
import { operatorOf } from "./operators.js";

const PALETTE = [
  "#440154", "#471669", "#472a79", "#433c84", "#3c4d8a", "#355d8c", "#2e6c8e", "#287a8e", "#23898d",
  "#1e978a", "#20a585", "#2eb27c", "#45bf6f", "#64cb5d", "#88d547", "#afdc2e", "#d7e219", "#fde724",
];
// The first of them are brighter on dark pages, where nobody would see them.
const ON_DARK = ["#852d9a", "#7c33ae", "#6b3fb6", "#574eab", "#45599f", "#376091"];

// How far each of the four steps of a round turns its sum.
const TURNS = [[7, 12, 17, 22], [5, 9, 14, 20], [4, 11, 16, 23], [6, 10, 15, 21]];
const SINES = Array.from({ length: 64 }, (_, i) => Math.floor(Math.abs(Math.sin(i + 1)) * 2 ** 32));

// The message with its padding: a one bit, zeros, and its length in bits.
function pad(bytes) {
  const padded = new DataView(new ArrayBuffer(((bytes.length + 72) >> 6) << 6));
  bytes.forEach((byte, i) => padded.setUint8(i, byte));
  padded.setUint8(bytes.length, 0x80);
  padded.setUint32(padded.byteLength - 8, bytes.length * 8, true);
  return padded;
}

function mix(i, b, c, d) {
  if (i < 16) return [(b & c) | (~b & d), i];
  if (i < 32) return [(d & b) | (~d & c), (5 * i + 1) % 16];
  if (i < 48) return [b ^ c ^ d, (3 * i + 5) % 16];
  return [c ^ (b | ~d), (7 * i) % 16];
}

// The first four bytes of the MD5 of a text, as a number that begins with the first.
export function hash(text) {
  const message = pad(new TextEncoder().encode(text));
  const sum = [0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476];
  for (let block = 0; block < message.byteLength; block += 64) {
    let [a, b, c, d] = sum;
    for (let i = 0; i < 64; i++) {
      const [mixed, word] = mix(i, b, c, d);
      const whole = (a + mixed + SINES[i] + message.getUint32(block + 4 * word, true)) | 0;
      const turn = TURNS[i >> 4][i % 4];
      [a, d, c, b] = [d, c, b, (b + ((whole << turn) | (whole >>> (32 - turn)))) | 0];
    }
    [a, b, c, d].forEach((value, i) => { sum[i] = (sum[i] + value) | 0; });
  }
  const first = new DataView(new ArrayBuffer(4));
  first.setInt32(0, sum[0], true);
  return first.getUint32(0);
}

const known = new Map();

export function colourOf(name) {
  let colour = known.get(name);
  if (!colour) {
    const step = hash(operatorOf(name)) % PALETTE.length;
    known.set(name, (colour = (isDark() && ON_DARK[step]) || PALETTE[step]));
  }
  return colour;
}

onThemeChange(() => known.clear());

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
