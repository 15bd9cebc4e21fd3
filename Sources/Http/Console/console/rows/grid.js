// Rows below the names and types of their columns.
/** @import {Row} from "./pages.js" */
import { h } from "../lib/dom.js";
import { badge, dim } from "../ui/parts.js";
import { grid } from "../ui/table.js";

/** @typedef {{name: string, type: string, isKey: boolean}} Column */

const MAX_LETTERS = 1000;

/** @param {{type: string, precision?: number, scale?: number}} column */
export const typeName = ({ type, precision, scale }) => type === "decimal" ? `decimal(${precision},${scale})` : type;

/** @param {string} json */
function cell(json = "null") {
    if (json === "null" || json === '""') return h("i.dim", {}, json === "null" ? "null" : "empty");
    const whole = json[0] === '"' ? JSON.parse(json) : json;
    const text = whole.length > MAX_LETTERS ? `${whole.slice(0, MAX_LETTERS)}…` : whole;
    return h(/^[[{]/.test(json) ? "code" : "span", { title: text.length > 40 && text }, text);
}

/** @param {string} label @param {Column[]} columns @param {Row[]} rows */
export function rowsGrid(label, columns, rows) {
    const shown = columns.map(({ name, type, isKey }) => ({
        title: name,
        head: [h("strong", {}, name), isKey && [" ", badge("key", "info")], h("br"), dim(type)],
        cell: (/** @type {Row} */ row) => cell(row.get(name)),
        classes: /^(int|long|float|double|decimal)/.test(type) ? "number" : "",
    }));
    return grid(label, rows, shown, { head: (column) => [{}, shown.find((each) => each === column)?.head] });
}
