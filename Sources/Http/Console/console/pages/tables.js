// SQL tables, and topics as Iceberg tables.
/** @import {View} from "../ui/view.js" */
import { call, path } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { bytes, count, sentence } from "../lib/format.js";
import { tableReaders } from "../topics/readers.js";
import { loadFile } from "../rows/load.js";
import { confirmLoss, lossNotices } from "../ui/dialog.js";
import { check } from "../ui/form.js";
import { action, badge, card, empty, facts, heading, link, notice, pairs, prose, since, stack } from "../ui/parts.js";
import { table } from "../ui/table.js";

/** @param {Api.Table} table */
const stateOf = ({ state, error }) => error ? badge("failing", "bad") : badge(state, state === "active" ? "good" : "");

/** @param {View} view @param {Api.Table} t */
function one(view, t) {
    const route = path`tables/${t.table}`;
    const drop = async () =>
        confirmLoss(null, {
            title: "Drop the table",
            verb: "Drop",
            done: "The table is dropped",
            losses: await call("POST", `${route}/delete/preview`),
            loses: `The lake table ${t.table} goes for good.`,
            typed: t.table,
            act: () => call("DELETE", route).then(() => location.hash = "#/tables"),
        });
    const flush = () => call("POST", path`tables/${t.topic}/flush`).then(view.refresh);
    const actions = ["new", "active"].includes(t.state)
        ? action("Commit now", flush)
        : action("Drop table", drop, "bad");
    return [
        heading(t.table, { under: "Tables", badges: stateOf(t), actions }),
        t.error && notice("bad", sentence(t.error)),
        t.remarks.map((remark) => notice("info", sentence(remark))),
        t.splitFields.map(({ columns, reason }) =>
            notice("info", `One field is split over ${columns.join(", ")}`, prose(sentence(reason)))
        ),
        t.filesWithoutDefaults
            ? notice("info", `Files that still lack the values of a new column: ${count(t.filesWithoutDefaults)}`)
            : null,
        facts({
            Rows: count(t.rows),
            Size: bytes(t.bytes),
            Files: count(t.files),
            Lag: count(t.lag),
            "Bad records": count(t.badRecords),
            "Last commit": since(t.commitTimeMs),
        }),
        tableReaders(t.table),
        card(
            "Storage",
            null,
            stack(
                pairs([
                    ["Topic", link("topics", t.topic)],
                    ["Mode", t.mode],
                    ["Formats", t.formats.join(", ")],
                    ["Location", t.location],
                ]),
            ),
        ),
    ];
}

/** @param {View} view @param {Api.SqlTable} table */
function dropSqlTable(view, { topic, lake }) {
    /** @param {Record<string, string>} values @param {string} [dryRun] */
    const drop = ({ keepLake }, dryRun) =>
        call("DELETE", path`topics/${topic}/table`, { query: { lake: keepLake ? "keep" : "drop", dryRun } });
    confirmLoss(view, {
        title: "Drop the table",
        verb: "Drop",
        done: `Dropped ${topic}`,
        loses: `The table ${topic} and its topic go for good.`,
        more: () => check(lake ? "Keep its lake table" : "Keep any lake table that it has had", "keepLake"),
        typed: topic,
        caution: async (values) => lossNotices((await drop(values, "true")).losses),
        act: (values) => drop(values),
    });
}

/** @param {View} view @param {Api.SqlTable[]} tables */
const sqlTables = (view, tables) =>
    table(view, "sql", tables, [
        {
            title: "Table",
            value: (t) => t.topic,
            cell: (t) => h("a", { href: path`#/topics/${t.topic}/table` }, t.topic),
        },
        { title: "Kind", value: (t) => t.merged ? "merged" : t.keyed ? "keyed" : "append" },
        { title: "Partitions", value: (t) => t.partitions, format: count, classes: "minor" },
        { title: "Keeps its rows", value: (t) => t.retention.text, classes: "folds" },
        { title: "", cell: (t) => action("Drop", () => dropSqlTable(view, t), "quiet") },
    ], {
        title: "SQL tables",
        none: empty("No SQL tables yet", "A CSV or JSON file makes one.", "strom table load orders orders.csv"),
    });

/** @param {View} view */
export function show(view, name = "") {
    if (name) return view.show(() => view.get("tables/{table}", [name]), (found) => one(view, found), 15_000);
    const command = "strom config set --topic orders strom.lake=iceberg";
    return view.show(() => Promise.all([view.get("sql-tables"), view.get("tables")]), ([sql, tables]) => [
        heading("Tables", { actions: action("Load a file", () => loadFile()) }),
        sqlTables(view, sql),
        table(view, "tables", tables, [
            { title: "Table", value: (t) => t.table, cell: (t) => link("tables", t.table) },
            { title: "State", value: (t) => t.state, cell: stateOf },
            { title: "Topic", value: (t) => t.topic, cell: (t) => link("topics", t.topic), classes: "minor" },
            { title: "Formats", value: (t) => t.formats.join(", ") },
        ], {
            title: "Lake tables",
            none: empty(
                "No lake tables yet",
                "With one setting a topic is also an Iceberg table, for DuckDB, Spark and Trino.",
                command,
            ),
        }),
    ]);
}
