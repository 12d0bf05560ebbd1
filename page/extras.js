// What few look at: speeds by type, loops that are late, GPUs, and what the scheduler itself does. Panes that want
// it, or errors.js and links.js, follow a feed of their own.

import { colourOf } from "./colours.js";
import { followPart } from "./feed.js";
import { bytes, count, duration, perSecond, place, plural } from "./format.js";

export function followExtras(model, pane) {
  followPart("feed-extras", { extras: (extras) => { model.extras = extras; } }, () => pane.update());
  return pane;
}

function loopRows({ late, loops }, model) {
  const rows = loops.map(([address, seconds, lock]) => [
    `worker ${place(model.workerName(address))}`, seconds ?? 0, "#3f7fbf",
    lock === null ? duration(seconds) : `${duration(seconds)}, lock ${Math.round(100 * lock)} %`,
  ]);
  return [["scheduler", late, "#e8912d", duration(late)], ...rows];
}

const gpuRows = (of, text) => ({ gpus }, model) => gpus.filter((gpu) => of(gpu) !== null)
  .map((gpu) => [`worker ${place(model.workerName(gpu[0]))}`, of(gpu), "#45bf6f", text(gpu)]);

const NO_GPU = "No worker reports a GPU.";

// As shares.js has them: rows of [name, value, colour, text].
export const EXTRAS = {
  types: {
    title: "Bandwidth by result type",
    rows: ({ types }) => types.map(([name, value]) => [name, value, colourOf(name), perSecond(value)]),
    empty: "No worker has measured a transfer by type yet. Dask's workers do; native ones measure it by worker.",
  },
  loops: {
    title: "Event loop latency", rows: loopRows,
    note: "A slow iteration delays all other messages. Python workers also report how much of the time the "
      + "interpreter's lock was held, if they measure it.",
  },
  own: {
    title: "Scheduler time by message",
    rows: ({ own }) => own.map(([name, seconds, times]) => [
      name, seconds, colourOf(name), times ? `${duration(seconds)}, ${plural(times, "time")}` : duration(seconds),
    ]),
    empty: "Nothing has happened since this page was opened.",
    note: "Measured while the dashboard is open, for received and sent messages.",
  },
  gpuMemory: {
    title: "Memory of GPUs", empty: NO_GPU,
    rows: gpuRows((gpu) => gpu[2], ([, , used, all]) => (all ? `${bytes(used)} of ${bytes(all)}` : bytes(used))),
  },
  gpuUse: { title: "Use of GPUs", empty: NO_GPU, most: 100, rows: gpuRows((gpu) => gpu[1], ([, percent]) => `${count(percent)} %`) },
  rmm: {
    title: "Memory that RMM has on GPUs", empty: "No worker reports RMM, which manages the memory of GPUs.",
    rows: gpuRows((gpu) => gpu[4], ([, , , , used, all]) => (all ? `${bytes(used)} of ${bytes(all)}` : bytes(used))),
  },
};
