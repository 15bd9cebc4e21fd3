// The tab Table of a topic.
/** @import {View} from "../ui/view.js" */
/** @import {Rows} from "./pages.js" */
import { call, path } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { count, plural } from "../lib/format.js";
import { valuesOf } from "../ui/form.js";
import { action, button, dim, empty, failure, link, notice, row } from "../ui/parts.js";
import { PAGE_ROWS } from "../ui/table.js";
import { deleteRows, truncate } from "./delete.js";
import { downloadRows } from "./download.js";
import { rowsGrid, typeName } from "./grid.js";
import { loadFile } from "./load.js";
import { pages } from "./pages.js";

const MAX_ROWS = 1000;

/** @param {string} name */
const unprefixed = (name) => name.replace(/^__key_decoded\./, "");

/** @param {Api.TopicTable} table @param {string} name */
function described({ columns, key }, name) {
    const ofKey = /** @type {Api.TableColumn[]} */ (columns.find((column) => column.part === "key")?.fields ?? []);
    const column = columns.find((each) => each.name === name) ??
        ofKey.find((each) => each.name === unprefixed(name).replace(/^__key_/, ""));
    const declared = column?.variant ? "variant" : column?.declaredType;
    const type = column ? typeName({ ...column, type: declared ?? column.type }) : "";
    const isKey = key.includes(name) ||
        key.length > 0 && ofKey.some((field) => field === column || field.twin === name);
    return { name, type, isKey };
}

/** @param {Api.TopicTable} table */
function summary({ key, writeTo, columns, retention, deletions }) {
    const masked = columns.filter((column) => column.masked && column.part).map((column) => column.name);
    return dim(
        key.length ? `Primary key: ${key.map(unprefixed).join(", ")}.` : "No primary key: each record is a row.",
        ` It keeps its rows ${retention.text}.`,
        !!deletions?.offsets && ` Consumers still get about ${plural(deletions.offsets, "record")} of deleted rows.`,
        writeTo && [" Merged from its input ", link("topics", writeTo), "."],
        masked.length > 0 && ` Masked, and so left out: ${masked.join(", ")}.`,
    );
}

/**
 * Begins to read, and returns what draws the result. The rows are read again only when the user asks,
 * because the broker may have to read a whole partition for them.
 * @param {View} view @param {string} topic @param {() => boolean} mayWrite @param {() => boolean} mayDelete
 */
export function showRows(view, topic, mayWrite, mayDelete) {
    /** @type {Api.TopicTable | undefined} */
    let table;
    /** @type {Rows} */
    let found = { columns: [], rows: [], warnings: [] };
    /** @type {unknown} */
    let error;
    let reading = new AbortController(), most = PAGE_ROWS, isBusy = false;

    async function read(wanted = PAGE_ROWS) {
        reading.abort();
        reading = new AbortController();
        const signal = AbortSignal.any([reading.signal, view.signal]);
        [error, most, isBusy] = [null, wanted, true];
        view.draw();
        try {
            const fresh = await call("GET", path`topics/${topic}/table`, { signal }), rows = [];
            table = fresh;
            // One more row tells whether there are more.
            for await (const page of pages(fresh, view.query.filter, signal, most + 1)) {
                rows.push(...page.rows);
                found = { ...page, rows };
                view.draw();
            }
        } catch (caught) {
            if (signal.aborted) return;
            error = caught;
            found = { ...found, rows: [] };
        }
        isBusy = false;
        view.draw();
    }
    /** @param {Event} event */
    function onsubmit(event) {
        event.preventDefault();
        view.set(valuesOf(event.currentTarget), true);
        read();
    }
    function footer() {
        if (isBusy) return row(dim("Reading…"));
        if (found.rows.length > most) {
            const more = button("Show more", () => read(MAX_ROWS));
            return row(most < MAX_ROWS ? more : dim("Use a filter or a download to see the others."));
        }
        if (error || found.rows.length) return null;
        return view.query.filter
            ? empty("No row matches", "Change the filter.")
            : empty("No rows yet", "Drop a CSV or JSON file here, or use `strom table load`.");
    }

    read();
    return () => {
        const { columns, rows, warnings } = found, known = table;
        const filter = h("input.mono.filter", {
            name: "filter",
            value: view.query.filter ?? "",
            "aria-label": "Filter",
            placeholder: "Filter in SQL: price > 3 and item like 't%'",
            spellcheck: "false",
        });
        const tools = row(
            h("h2", {}, rows.length > most ? `The first ${count(most)} rows` : plural(rows.length, "row")),
            known && summary(known),
            h("div.row.end", {}, [
                button("Refresh", () => read(most)),
                button("Download", () => downloadRows(topic, view.query.filter)),
                mayWrite() && action("Load a file", () => loadFile(topic)),
                known?.deletions?.allowed && mayDelete() && [
                    action("Delete rows", () => deleteRows({ refresh: () => read(most) }, topic, view.query.filter)),
                    action("Truncate", () => truncate({ refresh: () => read(most) }, topic)),
                ],
            ]),
        );
        return [
            h("form.row", { role: "search", onsubmit }, filter, h("button.primary", {}, "Search")),
            h("div.stack", { hidden: !error && !warnings.length }, [
                !!error && failure(error),
                warnings.map((warning) => notice("warn", warning)),
            ]),
            h("section.card", { "aria-busy": isBusy }, [
                tools,
                known && rowsGrid("rows", columns.map((name) => described(known, name)), rows.slice(0, most)),
                footer(),
            ]),
        ];
    };
}
