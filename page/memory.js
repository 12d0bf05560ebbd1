// Memory of workers: the results that they hold, all else that their processes use, and what is on disk.

import { paler } from "./canvas.js";
import { bytes } from "./format.js";

// Above these shares of its limit a worker moves results to disk, moves more, and pauses.
export const MARKS = [0.6, 0.7, 0.8];

// What a worker uses of each kind. Its process is measured now and then, results are counted at once,
// so both may disagree for a moment.
export function memoryOf(worker) {
  return {
    managed: worker.managed,
    unmanaged: Math.max(0, worker.memory - worker.managed),
    spilled: worker.spilled,
  };
}

function colourFor(worker, theme) {
  const used = worker.limit ? Math.max(worker.memory, worker.managed) / worker.limit : 0;
  if (used >= MARKS[2] || worker.status === 2) return theme.bad;
  return used >= MARKS[0] ? theme.warn : theme.good;
}

export function memoryRows(memory) {
  return [
    ["results", bytes(memory.managed)],
    ["other memory", bytes(memory.unmanaged)],
    ["spilled", bytes(memory.spilled)],
  ];
}

// The width of a bar that has no limit: it is never full, and stands still while memory grows a little.
export function roomFor(size) {
  return 2 ** Math.ceil(Math.log2(Math.max(1, 1.25 * size)));
}

// Where workers begin to do something about their memory. A process without a cluster has no such marks.
export function hasMarks(model) {
  return !model.about?.isLocal && model.workers.some((worker) => worker.limit);
}

export const memoryBars = {
  marks: MARKS,
  hasMarks,
  room: 1, // of those without a limit
  // Bars are as wide as the limit.
  limit(workers) {
    this.room = roomFor(workers.reduce((most, worker) => (worker.limit ? most : Math.max(most, worker.memory + worker.spilled)), 0));
    return 1;
  },
  of(worker, theme) {
    const memory = memoryOf(worker);
    const total = worker.limit || this.room;
    const colour = colourFor(worker, theme);
    return {
      parts: [
        [memory.managed / total, colour],
        [memory.unmanaged / total, paler(colour)],
        [memory.spilled / total, theme.spilled],
      ],
      text: bytes(memory.managed + memory.unmanaged),
    };
  },
  tip: (worker) => [...memoryRows(memoryOf(worker)), ["limit", worker.limit ? bytes(worker.limit) : "none"]],
};
