// Replaces each list of steps in a report by a viewer. The address holds the selection: `#model=2&trace=1&step=5`.
// Everything that comes from a specification is set as text, never as markup.
/* global Viewer */
/* exported height, choose */
"use strict";

const data = JSON.parse(document.getElementById("data").textContent);
const sections = [...document.querySelectorAll("section")];
const overview = document.getElementById("properties");
const links = [...document.querySelectorAll("nav a")];
const height = 30, viewers = new Map();
let current = null;

// A trace opens at its last step, where the failure is.
function read() {
  const parts = new URLSearchParams(location.hash.slice(1));
  const [model, trace, step] = ["model", "trace", "step"].map(name => Number(parts.get(name)));
  return { model, trace: trace || 1, step: step || Infinity };
}

// Creates the viewers of a model when the model is first shown.
function viewersOf(section) {
  if (!viewers.has(section)) {
    viewers.set(section, [...section.querySelectorAll("[data-trace]")].map((article, index) =>
      new Viewer(article, data[article.dataset.trace], `t${sections.indexOf(section)}-${index}`)));
  }
  return viewers.get(section);
}

function show() {
  const selection = read();
  const failed = sections.indexOf(
    document.querySelector("section.failed") ?? document.querySelector("section:not(.passed)"));
  const isChosen = selection.model >= 1 && selection.model <= sections.length;
  // Open the page at the first failed model, or else at the property overview, whose index is -1.
  const first = overview ? (location.hash === "#properties" ? -1 : failed) : Math.max(0, failed);
  const index = isChosen ? selection.model - 1 : first, link = links[overview ? index + 1 : index];
  if (!link) return;
  overview?.classList.toggle("chosen", index < 0);
  sections.forEach((section, k) => section.classList.toggle("chosen", k === index));
  links.forEach(other => other.removeAttribute("aria-current"));
  link.setAttribute("aria-current", "true");
  link.scrollIntoView({ block: "nearest" });
  current = null;
  if (index < 0) return;
  const own = viewersOf(sections[index]);
  own[selection.trace - 1]?.show(selection.step - 1);
  for (const viewer of own) if (viewer.step < 0) viewer.show(Infinity);
  current = own[selection.trace - 1] ?? own[0] ?? null;
  current?.list.parentElement.scrollIntoView({ block: "nearest" });
}

function choose(step, viewer) {
  const section = viewer.article.closest("section");
  current = viewer;
  const number = viewer.show(step) + 1, trace = viewers.get(section).indexOf(viewer) + 1;
  history.replaceState(null, "", `#model=${sections.indexOf(section) + 1}&trace=${trace}&step=${number}`);
}

addEventListener("hashchange", show);
addEventListener("keydown", event => {
  if (!current || event.ctrlKey || event.metaKey || event.altKey) return;
  const isInList = document.activeElement === current.list;
  const last = current.trace.steps.length - 1;
  const moves = { ArrowRight: current.step + 1, ArrowLeft: current.step - 1, j: current.step + 1, k: current.step - 1,
    ...(isInList ? { ArrowDown: current.step + 1, ArrowUp: current.step - 1, Home: 0, End: last } : {}) };
  if (!(event.key in moves)) return;
  event.preventDefault();
  choose(moves[event.key], current);
});
document.documentElement.classList.add("scripted");
show();
