// All about one task or one worker: what pages of /info show.

import { colourOf } from "./colours.js";
import { add, addLink, taskPage, workerPage } from "./dom.js";
import { followPart } from "./feed.js";
import { bytes, clock, count, duration, place, plural } from "./format.js";
import { STATES } from "./states.js";
import { STATUS } from "./table.js";

const OWN = ["cdask", "cdask-python"]; // resources that tell native workers from Dask's

// Parts of a page that are made anew only when what they show has changed: so that what somebody reads or
// has selected stays.
class Parts {
  constructor(parent) {
    this.parent = parent;
    this.parts = new Map();
  }

  // Whatever comes first, these stand in this order.
  reserve(...names) {
    for (const name of names) this.parts.set(name, { place: add(this.parent, "div", name), text: null });
  }

  show(name, data, fill) {
    const text = JSON.stringify(data);
    if (!this.parts.has(name)) this.reserve(name);
    const part = this.parts.get(name);
    if (part.text === text) return;
    part.text = text;
    part.place.replaceChildren();
    fill(part.place, data);
  }
}

function addList(parent, rows) {
  const list = add(parent, "dl");
  for (const [name, value] of rows) {
    if (value === null || value === undefined || value === "") continue;
    add(list, "dt", "", name);
    const shown = add(list, "dd");
    if (typeof value === "function") value(shown);
    else shown.textContent = value;
  }
}

function addWorkers(parent, [total, addresses], model) {
  addresses.forEach((address, i) => {
    if (i) parent.append(", ");
    addLink(parent, place(model.workerName(address)), workerPage(address)).title = address;
  });
  if (total > addresses.length) parent.append(` and ${count(total - addresses.length)} more`);
}

// A table with a heading; [total, items] may be cut. Nothing where there are none.
function addTable(place, title, [total, items], fillRow) {
  if (!total) return;
  const parent = add(place, "div");
  const head = add(parent, "h3", "", title);
  add(head, "span", "total", total > items.length ? `${count(items.length)} of ${count(total)}` : count(total));
  const body = add(add(parent, "table"), "tbody");
  for (const item of items) fillRow(body.insertRow(), item);
}

function addKey(row, key, colour) {
  const cell = add(row, "td", "named");
  if (colour) add(cell, "i").style.background = colour;
  addLink(cell, key, taskPage(key));
}

function addRelative(row, [key, state]) {
  addKey(row, key, STATES.find((one) => one.id === state)?.colour);
  add(row, "td", "state", STATES.find((one) => one.id === state)?.name ?? state);
}

function addStacks(parent, stacks) {
  if (stacks.error) {
    add(parent, "p", "empty", `The worker did not report its call stacks: ${stacks.error}`);
    return;
  }
  for (const [key, lines] of Object.entries(stacks)) {
    const head = add(parent, "h3");
    head.append("Call stack of ");
    addLink(head, key, taskPage(key));
    add(parent, "pre", "", [lines].flat().map((line) => String(line).trimEnd()).join("\n"));
  }
}

function addLog(parent, title, lines) {
  add(parent, "h3", "", title);
  if (lines.error || !lines.length) {
    add(parent, "p", "empty", lines.error ? `The log is not available: ${lines.error}` : "The log is empty.");
    return;
  }
  const log = add(parent, "pre", "log");
  for (const line of lines) {
    const text = Array.isArray(line) ? line[line.length - 1] : line;
    const level = /\b(WARNING|ERROR|CRITICAL)\b/.exec(text.slice(0, 100))?.[1];
    add(log, "span", level ? level.toLowerCase() : "", `${text}\n`);
  }
}

// As Python prints it.
export function asRaised(exception, traceback) {
  return traceback ? `Traceback (most recent call last):\n${traceback.trimEnd()}\n${exception}` : exception;
}

export class TaskDetails {
  constructor(parent, model, key, { onlyStacks = false } = {}) {
    this.parts = new Parts(parent);
    this.model = model;
    this.key = key;
    this.task = null; // as it was told last
    this.named = 0; // how many workers had names then
    this.stacks = {};
    followPart(`feed-task?of=${encodeURIComponent(key)}`, {
      task: (task) => (onlyStacks ? this.#showStacks(task) : this.#show(task)),
      stacks: (stacks) => { this.stacks = stacks; },
    }, () => {});
  }

  // Workers may be known a moment later than the task.
  update() {
    if (this.task && this.named !== this.model.workerNames.size) this.#show(this.task);
  }

  #showStacks(task) {
    const isRunning = task.state === "processing";
    const stack = this.stacks.error ? this.stacks : this.stacks[task.key];
    this.parts.show("why", isRunning ? "" : task.why, (part, why) => add(part, "p", "", why));
    this.parts.show("stacks", isRunning && stack ? stack : null, (part, shown) => {
      if (shown) addStacks(part, shown.error ? shown : { [task.key]: shown });
    });
  }

  #show(task) {
    this.task = task;
    this.named = this.model.workerNames.size;
    const state = STATES.find((one) => one.id === task.state);
    this.parts.show("why", [task.why, state?.colour], (part, [why, colour]) => {
      part.style.setProperty("--of", colour ?? "var(--spilled)");
      add(part, "p", "", why.trimEnd());
    });
    const holders = task.holders?.[1].map((address) => this.model.workerName(address));
    const runner = task.runsOn && this.model.workerName(task.runsOn);
    this.parts.show("facts", { ...task, why: 0, story: 0, needs: 0, users: 0, since: 0, holders, runner }, (part) => addList(part, [
      ["Key", task.key],
      ["Kind", (cell) => {
        cell.className = "named";
        add(cell, "i").style.background = colourOf(task.prefix);
        cell.append(task.prefix);
      }],
      [task.isRunning ? "Runs on" : "Is at", task.runsOn && ((cell) => addWorkers(cell, [1, [task.runsOn]], this.model))],
      ["Result", task.nbytes >= 0 ? `${bytes(task.nbytes)}${task.type ? ` of ${task.type}` : ""}` : null],
      ["Held by", task.holders?.[0] ? (cell) => addWorkers(cell, task.holders, this.model) : null],
      ["Wanted by", task.clients?.[0] ? task.clients[1].join(", ") : null],
      ["Retries left", task.retries || null],
      ["Workers lost", task.suspicious || null],
    ]));
    this.parts.show("failure", [task.exception, task.traceback], (part, [exception, traceback]) => {
      if (!exception) return;
      add(part, "h3", "", "Exception");
      add(part, "pre", "", asRaised(exception, traceback));
    });
    const stack = task.state === "processing" && !this.stacks.error ? this.stacks[task.key] : null;
    this.parts.show("stack", stack ?? null, (part, shown) => {
      if (shown) addStacks(part, { [task.key]: shown });
    });
    this.parts.show("relatives", [task.needs, task.users], (part, [needs, users]) => {
      if (needs) addTable(part, "Dependencies", needs, addRelative);
      if (users) addTable(part, "Dependents", users, addRelative);
    });
    this.parts.show("story", task.story, (part, story) => addTable(part, "Transitions", [story.length, story],
      (row, [at, text]) => {
        add(row, "td", "time", clock(at, 1e-3));
        add(row, "td", "text", `It ${text}.`);
      }));
  }
}

export class WorkerDetails {
  // `only`: "log" or "stacks", for Dask's pages that have nothing else.
  constructor(parent, model, name, { only = null } = {}) {
    this.model = model;
    this.parts = new Parts(parent);
    this.only = only;
    this.name = name;
    this.unseen = null; // what was told of a worker of which nothing else was known yet
    this.heading = parent.parentElement.querySelector("h2");
    this.parts.reserve("gone", "facts", "running", "stacks", "logged", "relatives");
    const events = {
      worker: (worker) => this.#show(worker),
      stacks: (stacks) => this.parts.show("stacks", stacks, (part) => only !== "log" && addStacks(part, stacks)),
      log: (lines) => this.parts.show("logged", lines, (part) => only !== "stacks" && addLog(part, "Log, the newest line first", lines)),
    };
    followPart(`feed-worker?of=${encodeURIComponent(name)}`, events, () => {});
  }

  update() {
    if (this.unseen) this.#show(this.unseen);
  }

  #show(worker) {
    this.parts.show("gone", worker === null, (part, isGone) => {
      if (isGone) add(part, "p", "empty", `No worker is called “${this.name}” now. It may have left.`);
    });
    if (!worker) for (const part of ["facts", "running", "stacks", "relatives"]) this.parts.show(part, null, () => {});
    if (worker) this.heading.textContent = `Worker ${place(String(worker.name ?? worker.address))}`;
    if (!worker || this.only) return;
    const seen = this.model.workers.find((one) => one.address === worker.address);
    this.unseen = seen ? null : worker;
    const isOff = Math.abs(worker.clock) >= 0.1;
    this.parts.show("facts", [worker.address, seen, Math.round(worker.seen / 5), isOff], (part) => addList(part, [
      ["Name", String(worker.name ?? worker.address)],
      ["Address", worker.address],
      ["Status", STATUS[worker.status]],
      ["Threads", count(worker.threads)],
      ["CPU", seen && `${count(seen.cpu)} %`],
      ["Memory", seen && `${bytes(seen.memory)}${worker.limit ? ` of ${bytes(worker.limit)}` : ", without a limit"}`],
      ["Results", seen && `${bytes(seen.managed)}${seen.spilled ? `, and ${bytes(seen.spilled)} spilled` : ""}`],
      ["Restarted by", worker.nanny],
      ["Last heartbeat", worker.seen > 5 ? `${duration(worker.seen)} ago` : "just now"],
      ["Clock", isOff ? `${duration(Math.abs(worker.clock))} ${worker.clock > 0 ? "behind" : "ahead"}: times are shown as if it were right` : null],
      ...Object.entries(worker.resources).filter(([name]) => !OWN.includes(name)).map(([name, [used, all]]) => [name, `${used} of ${all} in use`]),
    ]));
    this.parts.show("running", [worker.running[0], worker.running[1].map(([key]) => key)], (part) => {
      addTable(part, "Assigned tasks", worker.running, (row, [key]) => addKey(row, key));
    });
    this.parts.show("relatives", worker.results, (part) => addTable(part, "Results held", worker.results, (row, [key, size]) => {
      addKey(row, key);
      add(row, "td", "number", bytes(size));
    }));
  }
}

export class Log {
  constructor(parent) {
    const parts = new Parts(parent);
    followPart("feed-log", {
      log: (lines) => parts.show("logged", lines, (part) => addLog(part, `The last ${plural(lines.length, "line")}, the newest first`, lines)),
    }, () => {});
  }

  update() {}
}
