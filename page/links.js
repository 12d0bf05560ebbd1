// How fast each worker gets data from each other: a cell for each pair.

import { Surface, colours, fitted } from "./canvas.js";
import { perSecond, place } from "./format.js";
import { hideTip, showTip } from "./tip.js";

export class Links {
  constructor(parent, model) {
    this.model = model;
    this.cells = new Map();
    this.surface = new Surface(parent, "Bandwidth between workers", (...where) => this.#draw(...where));
    this.surface.canvas.addEventListener("pointermove", (event) => this.#point(event));
    this.surface.canvas.addEventListener("pointerleave", hideTip);
  }

  update() {
    this.surface.redraw();
  }

  #draw(context, width, height) {
    const theme = colours();
    const { workers, extras } = this.model;
    context.textBaseline = "middle";
    context.fillStyle = theme.faint;
    if (!extras?.links.length) {
      context.textAlign = "center";
      context.fillText("No large transfer between workers yet.", width / 2, Math.min(40, height / 2));
      this.size = 0;
      return;
    }
    const names = workers.map((worker) => place(String(worker.name ?? worker.address)));
    const room = Math.min(width / 4, Math.max(...names.map((name) => context.measureText(name).width)) + 10);
    const fits = Math.min(110, (width - room) / workers.length, (height - 24) / workers.length);
    const size = fits > 4 ? Math.floor(fits) : fits;
    Object.assign(this, { room, size });
    const numbers = new Map(workers.map((worker, i) => [worker.address, i]));
    const most = Math.max(1, ...extras.links.map((link) => link[2]));
    this.cells.clear();
    context.fillStyle = theme.track;
    context.fillRect(room, 20, size * workers.length, size * workers.length);
    for (const [from, to, value] of extras.links) {
      const [column, row] = [numbers.get(from), numbers.get(to)];
      if (column === undefined || row === undefined) continue;
      this.cells.set(row * workers.length + column, value);
      context.globalAlpha = 0.15 + 0.85 * value / most;
      context.fillStyle = theme.good;
      context.fillRect(room + column * size, 20 + row * size, Math.max(1, size - (size > 4 ? 1 : 0)), Math.max(1, size - (size > 4 ? 1 : 0)));
    }
    context.globalAlpha = 1;
    context.textAlign = "center";
    context.fillStyle = theme.ink;
    for (const [cell, value] of size > 70 ? this.cells : []) {
      const [column, row] = [cell % workers.length, Math.floor(cell / workers.length)];
      context.fillText(perSecond(value), room + (column + 0.5) * size, 20 + (row + 0.5) * size);
    }
    context.fillStyle = theme.faint;
    context.textAlign = "left";
    context.fillText("columns: senders; rows: receivers", room, 8);
    context.textAlign = "right";
    const every = Math.ceil(14 / size);
    names.forEach((name, i) => {
      if (i % every === 0) context.fillText(fitted(context, name, room - 8), room - 6, 20 + (i + 0.5) * size);
    });
  }

  #point(event) {
    const { workers } = this.model;
    const column = Math.floor((event.offsetX - this.room) / this.size);
    const row = Math.floor((event.offsetY - 20) / this.size);
    const value = column >= 0 && column < workers.length ? this.cells.get(row * workers.length + column) : undefined;
    if (value === undefined) {
      hideTip();
      return;
    }
    const name = (i) => place(String(workers[i].name ?? workers[i].address));
    showTip(event.clientX, event.clientY, `${name(column)} to ${name(row)}`, null, [["speed", perSecond(value)]]);
  }
}
