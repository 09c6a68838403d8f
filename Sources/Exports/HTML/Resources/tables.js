// Lays out the parts of a state as tables, for viewer.js.
/* global make */
/* exported tablesOf, drawTable */
"use strict";

// Splits a path into its name and its keys: `node[s1].role` has the name `node.role` and the key `s1`.
function keysOf(path) {
  const keys = [];
  let name = "", depth = 0;
  for (const sign of path) {
    if (sign === "[" && depth++ === 0) keys.push("");
    else if (sign === "]" && --depth === 0) continue;
    else if (depth > 0) keys[keys.length - 1] += sign;
    else name += sign;
  }
  return { name, keys };
}

// Maps with the same keys share a table, and a map of maps has one of its own. Every other part gets a row, and so
// does each entry of a map that is too wide for columns.
function tablesOf({ paths, steps }) {
  const longest = paths.map(() => 0), names = new Map(), tables = new Map();
  for (const { changes } of steps) {
    for (const [path, text] of changes) longest[path] = Math.max(longest[path], text.length);
  }
  paths.forEach((path, value) => {
    const { name, keys } = keysOf(path);
    names.set(name, [...(names.get(name) ?? []), { path, value, keys }]);
  });
  const add = (table, columns, corner, label, values) => {
    if (!tables.has(table)) tables.set(table, { columns, corner, rows: [] });
    tables.get(table).rows.push({ label, values });
  };
  for (const [name, parts] of names) {
    const depth = parts[0].keys.length, columns = [...new Set(parts.map(part => part.keys.at(-1)))];
    const width = columns.length * Math.max(3, ...parts.map(part => longest[part.value]));
    if (depth < 1 || depth > 2 || columns.length < 2 || parts.length % columns.length || width > 42) {
      for (const { path, value } of parts) add("", null, "", path, [value]);
      continue;
    }
    for (let k = 0; k < parts.length; k += columns.length) {
      const values = parts.slice(k, k + columns.length).map(part => part.value);
      if (depth === 1) add(JSON.stringify(columns), columns, "", name, values);
      else add(name, columns, name, parts[k].keys[0], values);
    }
  }
  return [...tables.values()];
}

function drawTable({ columns, corner, rows }, values, remarks) {
  const cell = value => {
    const cell = make("td", { textContent: values[value] });
    if (columns && remarks.has(value)) cell.className = "new";
    if (remarks.get(value)) cell.append(make("span", { className: "was", textContent: remarks.get(value) }));
    return cell;
  };
  const head = columns ? [make("thead", {}, make("tr", {}, make("th", { textContent: corner }),
    ...columns.map(name => make("th", { scope: "col", textContent: name }))))] : [];
  return make("table", { className: columns ? "grid" : "" }, ...head, make("tbody", {}, ...rows.map(row =>
    make("tr", { className: !columns && remarks.has(row.values[0]) ? "new" : "" },
      make("th", { scope: "row", textContent: row.label }), ...row.values.map(cell)))));
}
