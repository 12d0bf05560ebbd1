// The last tasks that have failed.

import { asRaised } from "./details.js";
import { add, addLink, taskPage, workerPage } from "./dom.js";
import { clock, place } from "./format.js";

export class Errors {
  constructor(parent, model) {
    this.parent = parent;
    this.model = model;
    this.text = null;
  }

  update() {
    const errors = this.model.extras?.errors;
    if (!errors || !this.model.about) return; // they come by two connections, in any order
    const text = JSON.stringify([errors, errors.map(([, , worker]) => this.model.workerName(worker)), this.model.about.isLocal]);
    if (text === this.text) return;
    this.text = text;
    this.parent.replaceChildren();
    if (!errors.length) {
      add(this.parent, "p", "empty", "No task has failed.");
      return;
    }
    const table = add(this.parent, "table");
    const head = add(table.createTHead(), "tr");
    for (const title of ["When", "Task", ...(this.model.about.isLocal ? [] : ["Worker"]), "Exception"]) add(head, "th", "", title);
    const body = add(table, "tbody");
    for (const error of errors) this.#addRow(body.insertRow(), error);
  }

  #addRow(row, [at, key, worker, exception, traceback]) {
    add(row, "td", "time", clock(at, 1));
    const named = add(row, "td", "named");
    if (this.model.about.isLocal) named.textContent = key; // a process has no pages of its tasks
    else {
      addLink(named, key, taskPage(key));
      const ran = add(row, "td");
      if (worker) addLink(ran, place(this.model.workerName(worker)), workerPage(worker));
    }
    const told = add(row, "td", "text");
    if (!traceback) {
      told.textContent = exception ?? "";
      return;
    }
    const more = add(told, "details");
    add(more, "summary", "", exception ?? "?");
    add(more, "pre", "", asRaised(exception, traceback));
  }
}
