// Loads a file into a table. The broker parses it for the preview, and its rows go back as they came, in one import.
/** @import {Progress} from "../ui/dialog.js" */
/** @import {Values} from "../ui/form.js" */
/** @import {View} from "../ui/view.js" */
import { call, Failure, path, request } from "../lib/api.js";
import { find, h } from "../lib/dom.js";
import { count, plural } from "../lib/format.js";
import { members, pieces } from "../lib/json.js";
import { session } from "../lib/session.js";
import { consentToSums } from "../records/sums.js";
import { ask } from "../ui/dialog.js";
import { check, field } from "../ui/form.js";
import { notice, row, toast } from "../ui/parts.js";
import { deletion } from "./delete.js";
import { textOf } from "./file.js";
import { rowsGrid, typeName } from "./grid.js";
import { listed, readingFields, readingOptions } from "./reading.js";

/**
 * @typedef {object} Preview
 * @property {string} topic
 * @property {boolean} exists
 * @property {Api.DeclaredColumn[]} columns
 * @property {string[]} key
 * @property {string[] | null} partialColumns those of the file, if the table's others keep their values
 * @property {Api.DeclaredColumn[]} widen those that the table lacks, or has too narrow
 * @property {string} [filter] the condition of the rows that the file replaces
 * @property {string[]} notes
 * @property {string[]} rows the JSON of each
 * @property {number[]} lines
 */

const SHOWN_ROWS = 5, REQUEST_ROWS = 10_000, REQUEST_LETTERS = 2 ** 20, INPUT = "dialog [name=table-file]";

/** @param {string} topic @param {Values} values @returns {Promise<Preview>} */
async function parse(topic, values) {
    const { key, types, encoding } = values;
    const file = find(INPUT)?.files?.[0];
    if (!file) throw new Error("Choose a file.");
    const pairs = listed(types).map((pair) => pair.split(/ *= *(?=[^=]*$)/));
    if (pairs.some((pair) => pair.length !== 2)) throw new Error("Give each type as COLUMN=TYPE.");
    const options = {
        key: key && listed(key),
        types: types && Object.fromEntries(pairs),
        ...readingOptions(values),
    };
    const given = Object.entries(options).filter(([, value]) => value !== "");
    const body = {
        text: await textOf(file, encoding),
        widen: !!find("dialog [name=widen]:checked"),
        ...Object.fromEntries(given),
    };
    const text = await (await request("POST", path`topics/${topic}/file/preview`, { body })).text();
    if (find(INPUT)?.files?.[0] !== file) throw new Error("The file has changed. Press Preview again.");
    return { ...JSON.parse(text), topic, filter: values.replaced || undefined, rows: pieces(members(text).rows) };
}

/** @param {Preview} preview */
async function shown({ topic, exists, columns, key, partialColumns, widen, filter, notes, rows }) {
    const described = columns.map((each) => ({
        name: each.name,
        type: typeName(each),
        isKey: key.includes(each.name),
    }));
    const first = rows.slice(0, SHOWN_ROWS).map((text) => new Map(Object.entries(members(text))));
    const title = `${plural(rows.length, "row")} for the ${exists ? "existing" : "new"} table ${topic}`;
    const consent = exists && await consentToSums(topic);
    const verb = partialColumns ? "changes" : "replaces";
    const replaces = exists && key.length > 0 && !consent ? [`Each ${verb} the row of its key.`] : [];
    if (filter && exists) {
        const { deleted } = await deletion(topic, { filter, dryRun: true });
        replaces.push(`They take the place of ${plural(deleted ?? 0, "row")}.`);
    }
    const widened = widen.map((each) => `The table gets the column ${each.name} as ${typeName(each)}.`);
    return [
        notice("info", title, [...replaces, ...widened, ...notes].map((note) => h("p", {}, note))),
        h("section.card", {}, rowsGrid("preview", described, first)),
        consent,
    ];
}

/** @param {Preview} preview @param {Progress} progress */
async function write(preview, { signal, say }) {
    const { topic, exists, columns, key, partialColumns, widen, filter, rows, lines } = preview;
    let { transaction } = await call("POST", "imports", { query: { timeoutMs: "max" } });
    /** @param {boolean} commit */
    const end = (commit) => call("POST", "imports/end", { body: { transaction, commit } });
    const table = path`topics/${topic}/table`;
    const left = () =>
        `The transaction may be open, and hold up consumers; \`strom txn abort ${transaction.split(".")[0]}\` ends it.`;
    let sent = 0, topicId = "";
    try {
        if (!exists) {
            const hasTopic = await call("GET", table).then(() => true, () => false);
            const created = await call("PUT", table, { body: { columns, key, adopt: hasTopic } });
            if (!hasTopic) topicId = created.topicId;
        } else if (widen.length) {
            const { warning } = await call("PATCH", table, { body: { widen } });
            if (warning) toast(warning);
        }
        while (sent < rows.length && !signal.aborted) {
            say(`${count(sent)} of ${count(rows.length)}…`);
            let size = 0;
            const page = rows.slice(sent, sent + REQUEST_ROWS).filter((text, at) =>
                (size += text.length) < REQUEST_LETTERS || !at
            );
            const changes = page.map((text) => `{"insert":${text}}`);
            const rest = JSON.stringify({ transaction, columns: partialColumns ?? undefined });
            const body = `{"rows":[${changes}],${rest.slice(1)}`;
            /** @type {Api.ProducedRecords} */
            const result = await call("POST", path`topics/${topic}/rows`, { body, query: { filter } });
            transaction = result.transaction ?? transaction;
            if (result.warning && !sent) toast(result.warning);
            const { records = [] } = result, failed = records.findIndex((record) => !record.written);
            if (failed >= 0) throw new Error(`rows[${failed}]: ${records[failed].error}`);
            sent += page.length;
        }
        if (signal.aborted) throw new Error("The load was cancelled");
    } catch (error) {
        const rest = await end(false).then(() => "", left);
        if (topicId) {
            await call("DELETE", table, { query: { lake: "drop", topicId } })
                .catch(() => toast(`The new table ${topic} could not be deleted again`));
        }
        if (!(error instanceof Error)) throw error;
        const message = error.message.replace(/^rows\[(\d+)\]/, (_, at) => `line ${lines[sent + Number(at)]}`);
        throw new Failure(
            422,
            message,
            `Nothing was loaded. ${rest || error instanceof Failure && error.advice || ""}`,
        );
    }
    const { warning } = await (filter ? deletion(topic, { filter, transaction }) : end(true)).catch(async (error) => {
        if (await end(false).then(() => true, () => false)) throw error;
        throw new Failure(
            503,
            error.message,
            `All rows are loaded, or none. Look at the table before you try again. ${left()}`,
        );
    });
    if (warning) toast(warning);
}

/** Without a topic, it asks for a name. @param {string} [topic] */
export function loadFile(topic) {
    /** @type {Preview} */
    let preview;
    ask(null, {
        title: topic ? `Load a file into ${topic}` : "Load a file into a table",
        verb: "Load",
        wide: true,
        body: () => [
            field("CSV, TSV or JSON, also in gzip", "table-file", { type: "file", required: true }),
            check("Add and widen columns if the file needs that (--widen)", "widen"),
            row(
                !topic && field("Table", "name", { required: true }),
                field("Primary key", "key", { placeholder: topic ? "the table's" : "none", hint: "--primary-key" }),
                field("Types", "types", { placeholder: "zip=string, price=double", hint: "--type" }),
            ),
            topic && field("Replace the rows that meet", "replaced", { placeholder: "none", hint: "--replace-where" }),
            readingFields(),
        ],
        preview: async (values) => shown(preview = await parse(topic ?? values.name, values)),
        async act(_, progress) {
            await write(preview, progress);
            const route = path`#/topics/${preview.topic}/table`;
            if (location.hash === route) dispatchEvent(new HashChangeEvent("hashchange"));
            else if (!progress.signal.aborted) location.hash = route;
            return `Loaded ${plural(preview.rows.length, "row")}`;
        },
    });
    const input = find(INPUT), name = find("dialog [name=name]");
    let proposed = "";
    input?.addEventListener("change", () => {
        const stem = input.files?.[0]?.name.replace(/(\.\w+)?(\.gz)?$/i, "").replace(/[^\w.-]+/g, "-") ?? "";
        if (name?.value === proposed) name.value = proposed = stem;
        // While a call is under way, the button is disabled.
        find("dialog button.primary")?.click();
    });
}

/** Lets the user drop a file anywhere on the page. @param {View} view @param {string} [topic] */
export function acceptDrops(view, topic, mayWrite = () => true) {
    /** @param {DragEvent} event */
    function take(event) {
        const isFree = !find("dialog") || find(INPUT) && !find("dialog button:disabled");
        if (!event.dataTransfer?.types.includes("Files") || session.readOnly || !isFree || !mayWrite()) return;
        event.preventDefault();
        const { files } = event.dataTransfer;
        if (event.type !== "drop") return;
        if (files.length !== 1) return toast("Drop one file at a time");
        if (!find(INPUT)) loadFile(topic);
        const input = /** @type {HTMLInputElement} */ (find(INPUT));
        input.files = files;
        for (const type of ["input", "change"]) input.dispatchEvent(new Event(type, { bubbles: true }));
    }
    addEventListener("dragover", take, { signal: view.signal });
    addEventListener("drop", take, { signal: view.signal });
}
