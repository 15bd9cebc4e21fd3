// Downloads the rows of a table, in the forms that `strom table load` reads.
/** @import {Row} from "./pages.js" */
import { call, path } from "../lib/api.js";
import { Apostrophes } from "../lib/csv.js";
import { download } from "../lib/dom.js";
import { bytes, plural } from "../lib/format.js";
import { ask, warn } from "../ui/dialog.js";
import { choice } from "../ui/form.js";
import { dim } from "../ui/parts.js";
import { pages } from "./pages.js";

const MAX_BYTES = 256 * 2 ** 20;

/** @param {string} text */
const quoted = (text) => /^$|^\s|\s$|[",;|\t\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;

/** The apostrophe keeps a spreadsheet from running a formula, and a load takes it away again. @param {string} text */
const guardStart = (text) => /^'*[=+\-@\t\r]/.test(text) ? `'${text}` : text;

/** A column for any JSON keeps the text "7" and the number 7 apart. @param {Api.TableColumn} column */
const takesJson = ({ variant, kind }) => variant || kind === "json";

/** @param {Apostrophes} csv @param {boolean} isJson @param {string} json */
const csvCell = (csv, isJson, json = "null") =>
    json === "null" ? "" : quoted(json[0] === '"' && !isJson ? csv.add(JSON.parse(json)) : json);

/** @param {Row} row @param {string[]} columns @param {Set<string>} ofJson @param {Apostrophes?} csv null for JSON */
const lineOf = (row, columns, ofJson, csv) =>
    csv
        ? `${columns.map((name) => csvCell(csv, ofJson.has(name), row.get(name)))}\r\n`
        : `{${[...row].map(([name, json]) => `${JSON.stringify(name)}:${json}`)}}\n`;

/** @param {string} topic @param {string | undefined} filter */
export function downloadRows(topic, filter) {
    ask(null, {
        title: "Download rows",
        verb: "Download",
        body: () => [
            dim(`The file gets all current rows${filter ? " that match your filter" : ""}.`),
            choice("Format", "format", { csv: "CSV", exact: "CSV with exact values", jsonl: "JSON Lines" }),
        ],
        async act({ format }, { signal, say }) {
            const table = await call("GET", path`topics/${topic}/table`, { signal }), parts = [];
            const csv = format === "jsonl" ? null : new Apostrophes(format === "csv" ? guardStart : null);
            const described = /** @type {Api.TableColumn[]} */ (table.columns);
            const ofJson = new Set(described.filter(takesJson).map(({ name }) => name));
            let count = 0, size = 0, names = /** @type {string[]} */ ([]), notes = "";
            for await (const { columns, rows, warnings } of pages(table, filter, signal)) {
                if (csv && count && `${columns}` !== `${names}`) {
                    throw new Error("The table has got a new column meanwhile. Try again.");
                }
                const text = rows.map((row) => lineOf(row, columns, ofJson, csv)).join("");
                if ((size += text.length) > MAX_BYTES) {
                    throw new Error(`A download can have ${bytes(MAX_BYTES)}. Use a filter, or strom table read.`);
                }
                parts.push(text);
                names = columns;
                notes = warnings.join(" ");
                say(`${plural(count += rows.length, "row")} so far…`);
            }
            if (csv) parts.unshift(`\ufeff${names.map((name) => quoted(csv.add(name)))}\r\n`);
            download(`${topic}.${csv ? "csv" : "jsonl"}`, parts);
            if (notes) warn("The file may not have the rows that you expect", notes);
            return `Downloaded ${plural(count, "row")}${csv?.note ?? ""}`;
        },
    });
}
