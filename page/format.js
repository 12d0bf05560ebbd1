// Numbers as people read them.

// Three digits of it, and no more zeros than it needs.
function short(number) {
  if (number >= 100 || Number.isInteger(number)) return Math.round(number).toLocaleString("en");
  return String(Number(number.toPrecision(3)));
}

export function bytes(count) {
  const units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];
  let unit = 0;
  while (count >= 1000 && unit < units.length - 1) {
    count /= 1024;
    unit++;
  }
  return `${short(count)} ${units[unit]}`;
}

export const perSecond = (count) => `${bytes(count)}/s`;

export function duration(seconds) {
  if (!seconds) return "0 s";
  if (seconds < 1e-3) return `${short(seconds * 1e6)} µs`;
  if (seconds < 1) return `${short(seconds * 1e3)} ms`;
  if (seconds < 120) return `${short(seconds)} s`;
  if (seconds < 7200) return `${short(seconds / 60)} min`;
  return `${short(seconds / 3600)} h`;
}

export function count(number) {
  return number.toLocaleString("en");
}

export function plural(number, word) {
  return `${count(number)} ${word}${number === 1 ? "" : "s"}`;
}

// A time of day; with as many decimals as tell times that are `step` seconds apart.
export function clock(seconds, step) {
  const decimals = step >= 1 ? 0 : Math.min(6, Math.ceil(-Math.log10(step) - 1e-9));
  const date = new Date(Math.floor(seconds) * 1000);
  const two = (n) => String(n).padStart(2, "0");
  const rest = decimals ? (seconds - Math.floor(seconds)).toFixed(decimals).slice(1) : "";
  return `${two(date.getHours())}:${two(date.getMinutes())}:${two(date.getSeconds())}${rest}`;
}

// A key without its hashes: "read-parquet 3" of "('read-parquet-0f3a9c2e71b4', 3)", "inc" of "inc-5d41402abc4b2a76".
export function taskLabel(key) {
  const [, name, indices] = /^\('(.*?)',\s*(.*)\)$/s.exec(key) ?? [key, key, ""];
  const words = name.replace(/-(?=[a-f]*\d)[0-9a-f]{8,}(-.*)?$/s, "");
  return `${words} ${indices}`.trim();
}

// An address without what all have in common.
export function place(address) {
  return address.replace(/^[a-z]+:\/\//, "");
}

// Steps of 1, 2 or 5 times a power of ten, so that about `wanted` of them make up `span`.
export function niceStep(span, wanted) {
  const rough = span / Math.max(1, wanted);
  const power = 10 ** Math.floor(Math.log10(rough));
  return power * ([1, 2, 5].find((step) => step * power >= rough) ?? 10);
}

// As people count: node-2 before node-10. (Made once: localeCompare() would make one for each pair.)
export const byName = new Intl.Collator("en", { numeric: true }).compare;

// The least number at or above `most` that reads well at the top of an axis. `units` are those that its text changes to.
function roundTop(most, units) {
  const unit = units.findLast((one) => most >= one) ?? 1;
  const power = 10 ** Math.floor(Math.log10(most / unit));
  const top = unit * power * [1, 2, 5, 10].find((step) => step * power * unit >= most * (1 - 1e-9));
  return units.find((one) => one > unit && top > 0.9 * one) ?? top;
}

export const topOf = {
  number: (most) => roundTop(most, []),
  bytes: (most) => roundTop(most, [1, 2, 3, 4, 5].map((power) => 1024 ** power)),
  time: (most) => roundTop(most, [60, 3600].filter((unit) => most >= 2 * unit)),
};
