// Workers as a table that can be sorted. Cells change their text in place, so that what somebody reads
// or has selected stays where it is.

import { add, addLink, workerPage } from "./dom.js";
import { byName, bytes, count, duration, perSecond, place } from "./format.js";
import { memoryOf } from "./memory.js";

const ROWS_MAX = 1000;
const PAUSE_MS = 500; // numbers that change faster cannot be read
export const STATUS = ["starting", "running", "paused", "closing", "closed"];

const COLUMNS = [
  { title: "Name", of: (worker) => String(worker.name ?? worker.address), text: place, isLink: true },
  { title: "Status", of: (worker) => STATUS[worker.status] },
  { title: "CPU", of: (worker) => worker.cpu, text: (percent) => `${count(percent)} %` },
  { title: "Memory", of: (worker) => Math.max(worker.memory, worker.managed), text: bytes },
  { title: "Limit", of: (worker) => worker.limit, text: (limit) => (limit ? bytes(limit) : "none") },
  { title: "Threads", of: (worker) => worker.threads, text: count },
  { title: "Results", of: (worker) => worker.managed, text: bytes },
  { title: "Other", of: (worker) => memoryOf(worker).unmanaged, text: bytes },
  { title: "Spilled", of: (worker) => worker.spilled, text: bytes },
  { title: "Tasks", of: (worker) => worker.processing, text: count },
  { title: "Keys", of: (worker) => worker.results, text: count },
  { title: "Work left", of: (worker) => worker.occupancy / 1e3, text: duration },
  { title: "Coming", of: (worker) => worker.incoming, text: bytes },
  { title: "Going", of: (worker) => worker.outgoing, text: bytes },
  { title: "Files", of: (worker) => worker.files, text: count },
  { title: "Disk", of: (worker) => worker.read + worker.written, text: perSecond },
  { title: "Network", of: (worker) => worker.received + worker.sent, text: perSecond },
  { title: "Address", of: (worker) => worker.address, text: place },
];

function isNumber(column) {
  return column.text && column.text !== place;
}

function compare(a, b) {
  return typeof a === "string" ? byName(a, b) : a - b;
}

export class WorkerTable {
  constructor(parent, model) {
    this.model = model;
    this.column = COLUMNS[0];
    this.direction = 1;
    this.changed = 0;
    this.isLinked = !document.getElementById("recorded");
    const table = document.createElement("table");
    const head = table.createTHead().insertRow();
    this.headings = COLUMNS.map((column) => this.#addHeading(head, column));
    this.body = table.createTBody();
    parent.append(table);
    this.empty = add(parent, "p", "empty", "No worker is connected.");
    this.#markSorting();
  }

  #addHeading(head, column) {
    const heading = document.createElement("th");
    const button = document.createElement("button");
    button.type = "button";
    button.textContent = column.title;
    button.addEventListener("click", () => {
      this.direction = this.column === column ? -this.direction : isNumber(column) ? -1 : 1;
      this.column = column;
      this.#markSorting();
      this.#show();
    });
    heading.className = isNumber(column) ? "number" : "";
    heading.append(button);
    head.append(heading);
    return heading;
  }

  #markSorting() {
    this.headings.forEach((heading, i) => {
      if (COLUMNS[i] === this.column) heading.setAttribute("aria-sort", this.direction > 0 ? "ascending" : "descending");
      else heading.removeAttribute("aria-sort");
    });
  }

  update() {
    const now = performance.now();
    const isSoon = now - this.changed < PAUSE_MS && this.body.rows.length === Math.min(ROWS_MAX, this.model.workers.length);
    if (isSoon) return;
    this.changed = now;
    this.empty.hidden = this.model.workers.length > 0;
    this.#show();
  }

  #fill(cell, column, text) {
    cell.textContent = "";
    if (column.isLink && this.isLinked) addLink(cell, text, "");
    else cell.textContent = text;
  }

  #show() {
    const { of } = this.column;
    const workers = [...this.model.workers].sort((a, b) => this.direction * compare(of(a), of(b))).slice(0, ROWS_MAX);
    while (this.body.rows.length > workers.length) this.body.deleteRow(-1);
    while (this.body.rows.length < workers.length) {
      const row = this.body.insertRow();
      for (const column of COLUMNS) row.insertCell().className = isNumber(column) ? "number" : "";
    }
    workers.forEach((worker, i) => {
      const { cells } = this.body.rows[i];
      COLUMNS.forEach((column, at) => {
        const value = column.of(worker);
        const text = column.text ? column.text(value) : value;
        if (cells[at].textContent !== text) this.#fill(cells[at], column, text);
        if (column.isLink && this.isLinked) cells[at].firstChild.href = workerPage(worker.address);
      });
    });
  }
}
