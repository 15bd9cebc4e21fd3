// Downloads the rows of a table, in the forms that `strom table load` reads.
/** @import {Row} from "./pages.js" */
import { call, path } from "../lib/api.js";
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
const textCell = (text) => quoted(/^'*[=+\-@\t\r]/.test(text) ? `'${text}` : text);

/** @param {string} json */
const csvCell = (json = "null") => json === "null" ? "" : json[0] === '"' ? textCell(JSON.parse(json)) : quoted(json);

/** @type {Record<string, (row: Row, columns: string[]) => string>} */
const LINES = {
    csv: (row, columns) => `${columns.map((name) => csvCell(row.get(name)))}\r\n`,
    jsonl: (row) => `{${[...row].map(([name, json]) => `${JSON.stringify(name)}:${json}`)}}\n`,
};

/** @param {string} topic @param {string | undefined} filter */
export function downloadRows(topic, filter) {
    ask(null, {
        title: "Download rows",
        verb: "Download",
        body: () => [
            dim(`The file gets all current rows${filter ? " that match your filter" : ""}.`),
            choice("Format", "format", { csv: "CSV", jsonl: "JSON Lines" }),
        ],
        async act({ format }, { signal, say }) {
            const table = await call("GET", path`topics/${topic}/table`, { signal }), parts = [];
            let count = 0, size = 0, head = "", notes = "";
            for await (const { columns, rows, warnings } of pages(table, filter, signal)) {
                const names = `\ufeff${columns.map(textCell)}\r\n`;
                if (format === "csv" && count && names !== head) {
                    throw new Error("The table has got a new column meanwhile. Try again.");
                }
                const text = rows.map((row) => LINES[format](row, columns)).join("");
                if ((size += text.length) > MAX_BYTES) {
                    throw new Error(`A download can have ${bytes(MAX_BYTES)}. Use a filter, or strom table read.`);
                }
                parts.push(text);
                head = names;
                notes = warnings.join(" ");
                say(`${plural(count += rows.length, "row")} so far…`);
            }
            download(`${topic}.${format}`, format === "csv" ? [head, ...parts] : parts);
            if (notes) warn("The file may not have the rows that you expect", notes);
            return `Downloaded ${plural(count, "row")}`;
        },
    });
}
