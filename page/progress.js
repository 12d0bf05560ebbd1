// How far the tasks of each name are: those in memory, those whose results are gone again because
// nobody needs them, and those that are still to come.

import { colourOf } from "./colours.js";
import { add } from "./dom.js";
import { bytes, count, duration } from "./format.js";
import { sumByOperator } from "./operators.js";

class Row {
  constructor(parent) {
    this.row = add(parent, "li");
    this.name = add(this.row, "span", "name");
    this.track = add(this.row, "span", "track");
    this.parts = ["done", "released", "running", "erred"].map((part) => add(this.track, "i", part));
    this.text = add(this.row, "span", "count");
    this.shown = "";
  }

  show(prefix) {
    const shown = Object.values(prefix).join();
    if (shown === this.shown) return;
    this.shown = shown;
    const left = prefix.running + prefix.queued + prefix.waiting;
    const done = prefix.tasks - left - prefix.erred;
    const lengths = [done - prefix.released, prefix.released, prefix.running, prefix.erred];
    this.name.textContent = prefix.name;
    this.row.title = `${prefix.name}: ${count(prefix.running)} running, ${count(prefix.queued + prefix.waiting)} waiting, `
      + `${count(prefix.erred)} failed; took ${duration(prefix.ms / 1e3)} in all, results have ${bytes(prefix.bytes)}`;
    this.track.style.setProperty("--colour", colourOf(prefix.name));
    this.parts.forEach((part, i) => { part.style.width = `${(100 * lengths[i]) / prefix.tasks}%`; });
    this.text.textContent = `${count(done)} / ${count(prefix.tasks)}`;
  }
}

export class Progress {
  constructor(parent, model) {
    this.model = model;
    this.list = add(parent, "ul", "progress");
    this.empty = add(parent, "p", "empty");
    this.empty.textContent = "No task has been sent yet.";
    this.rows = [];
  }

  update() {
    const shown = sumByOperator(this.model.prefixes.filter((prefix) => prefix.tasks));
    shown.sort((a, b) => b.tasks - a.tasks || (a.name < b.name ? -1 : 1));
    while (this.rows.length < shown.length) this.rows.push(new Row(this.list));
    while (this.rows.length > shown.length) this.rows.pop().row.remove();
    shown.forEach((prefix, i) => this.rows[i].show(prefix));
    const widest = Math.max(0, ...this.rows.map((row) => row.text.textContent.length)); // so that all bars are as long
    if (widest !== this.widest) this.list.style.setProperty("--count", `${0.9 * (this.widest = widest)}ch`);
    this.empty.hidden = shown.length > 0;
  }
}
