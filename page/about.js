// Who the scheduler is, and where else it can be asked.

import { add, addLink, write } from "./dom.js";
import { count, plural } from "./format.js";

const ADDRESSES = [
  ["info/main/logs.html", "the scheduler's log"],
  ["info/main/exceptions.html", "the last tasks that have failed"],
  ["metrics", "Prometheus metrics"],
  ["health", "answers probes"],
  ["json/counts.json", "tasks and workers, counted"],
  ["json/identity.json", "the scheduler and its workers"],
  ["sitemap.json", "all addresses"],
  ["individual-plots.json", "the individual panes"],
];

async function read(address) {
  const answer = await fetch(address);
  return answer.json();
}

export class About {
  constructor(parent, model) {
    this.model = model;
    this.list = add(parent, "dl");
    this.values = new Map();
    this.links = add(parent, "ul");
    this.panes = add(parent, "p", "panes");
    this.hasLinks = false;
  }

  // A process without a cluster has fewer pages; JupyterLab's extension finds the panes in the same way.
  async #addLinks() {
    this.hasLinks = true;
    try {
      const [{ paths }, panes] = await Promise.all([read("sitemap.json"), read("individual-plots.json")]);
      for (const [address, text] of ADDRESSES) {
        if (!paths.includes(`/${address}`)) continue;
        const item = add(this.links, "li");
        addLink(item, `/${address}`, address);
        item.append(` ${text}`);
      }
      add(this.panes, "span", "", "Individual panes: ");
      for (const [name, address] of Object.entries(panes))
        addLink(this.panes, name.replace("Individual ", "").toLowerCase(), address.slice(1));
    } catch {
      this.hasLinks = false; // the scheduler is gone: asked again when it is back
    }
  }

  #set(name, text) {
    if (!this.values.has(name)) {
      add(this.list, "dt", "", name);
      this.values.set(name, add(this.list, "dd"));
    }
    write(this.values.get(name), text);
  }

  update() {
    const { about, prefixes, workers, clients, isLive } = this.model;
    if (!about) return;
    if (isLive && !this.hasLinks) this.#addLinks();
    const sum = (of) => prefixes.reduce((total, prefix) => total + of(prefix), 0);
    this.#set(about.isLocal ? "Process" : "Scheduler", about.isLocal ? String(about.process) : about.address);
    this.#set(about.isLocal ? "Dashboard open since" : "Started", new Date(about.started * 1000).toLocaleString());
    this.#set("Version", `cdask ${about.version}`);
    if (about.isLocal) {
      if (workers[0]?.threads) this.#set("Last computation", `on ${plural(workers[0].threads, "worker")}`);
    } else {
      this.#set("Id", about.id);
      this.#set("Clients", count(clients));
      this.#set("Workers", count(workers.length));
    }
    this.#set("Running tasks", count(sum((prefix) => prefix.running)));
    this.#set("Waiting tasks", count(sum((prefix) => prefix.queued + prefix.waiting)));
    this.#set("Failed tasks", count(sum((prefix) => prefix.erred)));
  }
}
