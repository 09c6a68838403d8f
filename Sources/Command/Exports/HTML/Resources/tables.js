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

// Groups the fields of a state into tables. Maps with the same keys share a table, and a map of maps gets its own. Any
// other field gets a row, as does each entry of a map that is too wide for columns. Fields without a value are omitted.
function tablesOf({ paths, order }, values, longest) {
  const names = new Map(), tables = new Map();
  for (const value of order.filter(value => typeof values[value] === "string")) {
    const path = paths[value], { name, keys } = keysOf(path);
    if (!names.has(name)) names.set(name, []);
    names.get(name).push({ path, value, keys });
  }
  const add = (table, columns, corner, label, values) => {
    if (!tables.has(table)) tables.set(table, { columns, corner, rows: [] });
    tables.get(table).rows.push({ label, values });
  };
  for (const [name, parts] of names) {
    const depth = parts[0].keys.length, columns = [...new Set(parts.map(part => part.keys.at(-1)))];
    const width = columns.length * Math.max(3, ...parts.map(part => longest[part.value]));
    // Entries that are nil have no fields, so check that the rest still form a complete grid.
    const isGrid = parts.length % columns.length === 0 && parts.every(({ keys }, k) => keys.length === depth
      && keys.at(-1) === columns[k % columns.length] && (depth < 2 || keys[0] === parts[k - k % columns.length].keys[0]));
    if (depth < 1 || depth > 2 || columns.length < 2 || !isGrid || width > 42) {
      for (const { path, value } of parts) add("", null, "", path, [value]);
      continue;
    }
    for (let k = 0; k < parts.length; k += columns.length) {
      const row = parts.slice(k, k + columns.length).map(part => part.value);
      if (depth === 1) add(JSON.stringify(columns), columns, "", name, row);
      else add(name, columns, name, parts[k].keys[0], row);
    }
  }
  return [...tables.values()];
}

// A long path breaks between its parts, so that the values stay in view.
const breakable = path => path.split(/(?=[.[])/).flatMap(part => [make("wbr"), part]).slice(1);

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
      make("th", { scope: "row" }, ...breakable(row.label)), ...row.values.map(cell)))));
}
