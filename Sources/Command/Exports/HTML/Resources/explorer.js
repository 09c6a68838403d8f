// The page of `distcheck explore`. Everything that comes from a specification is fetched as JSON and set as text.
/* global Viewer, make, draw, short, find:off */
"use strict";

const find = id => document.getElementById(id);
let report = null, viewer = null, token = "", busy = false, models = [], version = null;
const visited = new Map();

async function ask(what, question = {}) {
  const constants = [...find("constants").querySelectorAll("input")].filter(i => i.value !== i.defaultValue)
    .map(i => `${i.name}=${i.value}`);
  const model = find("model").value || null;
  const answer = await fetch(what, { method: "POST", headers: { "Content-Type": "application/json" },
    body: JSON.stringify({ model, constants, ...question }) });
  const result = await answer.json();
  if (result.error) throw new Error(result.error);
  return result;
}

// Runs one request at a time, and shows its error in the page.
async function during(work) {
  if (busy) return;
  busy = true;
  document.body.setAttribute("aria-busy", "true");
  find("message").textContent = "";
  try { await work(); } catch (error) { find("message").textContent = error.message; }
  busy = false;
  document.body.removeAttribute("aria-busy");
}

const go = question => during(async () => {
  const next = await ask("look", question);
  if (next.search === "impossible") throw new Error("No state after this one matches, within the bounds of the model.");
  if (next.search === "undecided") throw new Error("No matching state was found within the time limit.");
  show(next);
});

function show(next) {
  report = next;
  token = next.tokens.at(-1);
  // After the browser's back button, the address already has this token.
  if (location.hash !== "#" + token) history.pushState(null, "", "#" + token);
  find("file").textContent = next.spec;
  viewer?.element.remove();
  viewer = new Viewer(find("trace"), next.trace, "t");
  viewer.show(next.trace.steps.length - 1);
  const notes = next.violated.map(name => name === "deadlock" ? "Nothing can happen here: a deadlock." : `violates “${name}”`);
  if (next.failure) notes.push("The specification fails: " + next.failure);
  if (!next.withinConstraint) notes.push("outside the state constraint: a search would stop here");
  // In a deadlock, each disabled action shows its own reason.
  const reasons = next.violated.includes("deadlock") ? [] : next.reasons;
  find("verdict").textContent = [notes.join("; "), ...reasons].join(" ");
  find("truths").replaceChildren(...next.truths.map(([name, truth]) =>
    make("li", { className: truth === "violated" ? "violated" : "" }, short(name, 200) + " ", make("small", { textContent: truth }))));
  find("count").textContent = next.steps.length === 0 ? "Nothing can happen next" : "What can happen next";
  find("steps").replaceChildren(...next.steps.map((step, index) => make("li", {}, make("button", { type: "button",
    className: ["step", step.fault && "fault", step.error && "fails", !step.withinConstraint && "outside"]
      .filter(Boolean).join(" "),
    onclick: () => go({ token: step.token }) },
    `${index < 9 ? index + 1 + " " : ""}${short(step.title, 200)}${step.fault ? ` (fault: ${step.fault})` : ""}`,
    make("small", { textContent: step.error ? "fails: " + step.error
      : short(step.changes, 300) + (step.withinConstraint ? "" : "\noutside the state constraint") })))));
  find("disabled").replaceChildren(...next.disabled.map(name => {
    const condition = next.conditions[name];
    const reason = make("small", { textContent: condition ? `could happen if ${short(condition, 300)}` : "" });
    const button = make("button", { type: "button", textContent: "why?",
      ariaLabel: `Why is ${name} not enabled?`, onclick: () => during(async () => {
        reason.textContent = "…";
        reason.textContent = (await ask("why", { name, token })).text;
      }) });
    return make("li", {}, name + " ", button, reason);
  }));
  find("load").reset();
  find("goals").replaceChildren(...next.properties.map(name => make("option", { value: name })));
  find("back").disabled = next.tokens.length < 2;
  find("replay").textContent = next.replay;
  next.tokens.forEach((known, index) => {
    if (!visited.has(known)) {
      visited.set(known, { from: next.tokens[index - 1], title: next.trace.steps[index].title, depth: index });
    }
  });
  drawVisited();
}

// Draws the tree of all visited executions, with a row for each branch.
function drawVisited() {
  const children = new Map(), positions = new Map(), gap = 22;
  for (const [known, { from }] of visited) children.set(from, [...(children.get(from) ?? []), known]);
  let rows = 0;
  const stack = (children.get(undefined) ?? []).map((root, index) => [root, index > 0]).reverse();
  while (stack.length) {
    const [known, isBranch] = stack.pop();
    if (isBranch) rows += 1;
    positions.set(known, [visited.get(known).depth * gap + 14, rows * gap + 14]);
    (children.get(known) ?? []).forEach((child, index, all) => { stack.push([all[all.length - 1 - index], index < all.length - 1]); });
  }
  const width = Math.max(...[...positions.values()].map(position => position[0])) + 20;
  find("visited").replaceChildren();
  const picture = draw(find("visited"), "svg", { width, height: rows * gap + 28, role: "group", "aria-label": "Visited states" });
  for (const [known, [x, y]] of positions) {
    const from = positions.get(visited.get(known).from);
    if (from) draw(picture, "line", { x1: from[0], y1: from[1], x2: x, y2: y });
  }
  for (const [known, [x, y]] of positions) {
    const link = draw(picture, "a", { href: "#" + known, class: known === token ? "here" : "" });
    draw(link, "circle", { cx: x, cy: y, r: known === token ? 7 : 5 });
    draw(link, "title", {}, short(visited.get(known).title, 200));
  }
}

// The viewer calls this to select a step. The back button then returns to that step.
function choose(step, chosen) {
  chosen.show(step);
  find("back").textContent = chosen.step < report.tokens.length - 1 ? "← go back to here" : "← back";
}

function back() {
  const index = viewer.step < report.tokens.length - 1 ? viewer.step : report.tokens.length - 2;
  find("back").textContent = "← back";
  if (index >= 0) go({ token: report.tokens[index] });
}

// Shows the constants of the chosen model. `given` overrides some of them: `servers=5`.
function showConstants(given = []) {
  const model = models.find(model => model.name === find("model").value);
  const values = new Map(given.map(text => [text.slice(0, text.indexOf("=")), text.slice(text.indexOf("=") + 1)]));
  find("constants").replaceChildren(...(model?.constants ?? []).map(([name, value]) => {
    const size = Math.max(4, Math.min(24, value.length));
    const input = make("input", { name, size, defaultValue: value, onchange: () => restart() });
    if (values.has(name)) input.value = values.get(name);
    return make("label", {}, name, " ", input);
  }));
}

// Clears the results that became stale when the model, its constants or its source changed.
function forget() {
  visited.clear();
  find("result").textContent = "";
}

function restart() {
  forget();
  return go({});
}

find("model").onchange = () => { showConstants(); restart(); };
find("back").onclick = back;
find("random").onclick = () => go({ token, random: 1 });
find("walk").onclick = () => go({ token, random: 10 });
find("begin").onclick = () => go({});
find("check").onclick = () => during(async () => {
  find("result").textContent = "checking …";
  let result = { text: "" };
  try { result = await ask("check"); } finally { find("result").textContent = result.text; }
  if (result.token) show(await ask("look", { token: result.token }));
});
find("search").onsubmit = event => {
  event.preventDefault();
  const goal = find("goal").value.trim();
  if (goal) go(report.properties.includes(goal) ? { token, property: goal } : { token, condition: goal });
};
// The loaded execution can belong to another model, or have other constants.
find("load").onsubmit = event => {
  event.preventDefault();
  const text = find("execution").value.trim();
  let found = null;
  if (text) during(async () => {
    found = await ask("load", { text });
    find("model").value = found.model;
    showConstants(found.constants);
    forget();
  }).then(() => found && go({ token: found.token }));
};
find("mark").onclick = () => {
  const name = prompt("Name of the bookmark", report.trace.steps.at(-1).title);
  if (!name) return;
  const link = make("a", { href: "#" + token, textContent: name });
  find("bookmarks").append(make("li", {}, link, " ", make("code", { textContent: token })));
};
addEventListener("hashchange", () => {
  const wanted = location.hash.slice(1);
  if (wanted && wanted !== token) go({ token: wanted });
});
addEventListener("keydown", event => {
  if (event.target.matches("input, select") || event.ctrlKey || event.metaKey || event.altKey || !report) return;
  if (event.key === "Backspace") back();
  else if (event.key === "r") go({ token, random: 1 });
  else if (event.key === "R") go({ token, random: 10 });
  else if (/^[1-9]$/.test(event.key) && report.steps[event.key - 1]) go({ token: report.steps[event.key - 1].token });
  else if (event.key === "ArrowLeft") choose(viewer.step - 1, viewer);
  else if (event.key === "ArrowRight") choose(viewer.step + 1, viewer);
  else return;
  event.preventDefault();
});

// Polls for a change of the file, and then takes the same steps again, as far as they are possible.
async function watch() {
  try {
    const now = (await (await fetch("version", { method: "POST" })).json()).version;
    if (version !== null && now !== version && !busy) {
      version = now;
      await loadModels();
      forget();
      await go({ titles: report.trace.steps.slice(1).map(step => step.title) });
    }
    if (version === null) version = now;
  } catch { find("message").textContent = "distcheck explore is no longer running. Start it again."; }
  setTimeout(watch, 1000);
}

async function loadModels() {
  const known = find("model").value, list = await ask("models");
  models = list.models;
  find("model").replaceChildren(...models.map(model => make("option", { value: model.name, textContent: short(model.name, 100) })));
  find("model").value = models.some(model => model.name === known) ? known : list.chosen;
  if (known !== find("model").value) showConstants(known ? [] : list.given);
}

during(loadModels).then(() => go({ token: location.hash.slice(1) || null })).then(watch);
