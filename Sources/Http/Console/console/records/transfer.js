// Export and import. The JSON file is an array of the API's records, the oldest first.
/** @import {Query} from "../lib/api.js" */
/** @import {Progress} from "../ui/dialog.js" */
/** @import {Exact} from "./record.js" */
import { call, Failure, path } from "../lib/api.js";
import { Apostrophes, csvLine, guardAnywhere } from "../lib/csv.js";
import { download, find } from "../lib/dom.js";
import { bytes, count, plural } from "../lib/format.js";
import { members, objectOf, parse, pieces } from "../lib/json.js";
import { ask, warn } from "../ui/dialog.js";
import { check, choice, field } from "../ui/form.js";
import { dim, row, toast } from "../ui/parts.js";
import { consentToSums } from "./sums.js";
import { fieldsOf, textOf, uncut } from "./record.js";
import { pages } from "./scan.js";

const FILE_BYTES = 256 * 2 ** 20, REQUEST_LETTERS = 200_000, REQUEST_RECORDS = 1000;
const TOO_LARGE = `The console takes files of up to ${
    bytes(FILE_BYTES)
}. Choose fewer records, or use the command line.`;

/** @param {Exact} record */
const cellsOf = (record) => ({
    partition: record.json.partition,
    offset: record.json.offset,
    timestamp: record.timestamp < 0 ? null : new Date(record.timestamp).toJSON(),
    ...record.fields
        ? fieldsOf(record)
        : { key: textOf(record, "key"), value: textOf(record, "value"), headers: record.json.headers },
});

/**
 * @param {string} topic @param {Query} query @param {Apostrophes?} csv null for JSON @param {number} most
 * @param {Progress} progress
 */
async function collect(topic, query, csv, most, { signal, say }) {
    const whole = {
        ...query,
        fields: !!csv && query.fields,
        // Without a level, the API gives all committed records, or says that it cannot.
        isolation: query.isolation === "read_committed" && query.isolation,
        limit: Math.min(most, 1000),
        previewBytes: 4 * 2 ** 20,
    };
    /** @type {string[]} */
    const lines = [];
    let size = 0, head = "";
    for await (const page of pages(topic, whole, signal)) {
        for (const found of page.records.slice(0, most - lines.length)) {
            if (found.truncated && found.fields) {
                throw new Error("A field is too large for a cell. Export JSON instead.");
            }
            const record = await uncut(topic, found, signal);
            const line = csv ? csvLine(Object.values(cellsOf(record)), csv) : objectOf(record.json);
            if ((size += line.length) > FILE_BYTES) throw new Error(TOO_LARGE);
            if (csv) head ||= csvLine(Object.keys(cellsOf(record)), csv);
            lines.push(line);
        }
        if (lines.length >= most) break;
        say(`${plural(lines.length, "record")} so far…`);
    }
    return { head, lines: query.direction === "backward" ? lines.reverse() : lines };
}

/** @param {string} topic @param {Query} query */
export function exportRecords(topic, query) {
    ask(null, {
        title: "Export records",
        verb: "Export",
        body: () => [
            dim("The file gets the committed records that match your search, also those that are not shown yet."),
            row(
                choice("Format", "format", {
                    json: "JSON, which can be imported",
                    csv: "CSV, for spreadsheets",
                    exact: "CSV with exact values",
                }),
                field("At most", "most", { type: "number", min: 1, value: 10000, required: true }),
            ),
        ],
        async act({ format, most }, progress) {
            const csv = format === "json" ? null : new Apostrophes(format === "csv" ? guardAnywhere : null);
            const { head, lines } = await collect(topic, query, csv, +most, progress);
            download(
                `${topic}.${csv ? "csv" : "json"}`,
                csv ? ["\ufeff", head, lines.join("")] : ["[\n", lines.join(",\n"), "\n]\n"],
            );
            const limit = lines.length < +most ? "" : ", which is your limit";
            return `Exported ${plural(lines.length, "record")}${limit}${csv?.note ?? ""}`;
        },
    });
}

/** UTF-8, or UTF-16 by its mark. `File.text` would replace what it cannot read. @param {Uint8Array} data */
function decoded(data) {
    const encoding = data[0] === 0xff ? "utf-16le" : data[0] === 0xfe ? "utf-16be" : "utf-8";
    try {
        return new TextDecoder(encoding, { fatal: true }).decode(data);
    } catch {
        throw new Error("The file is not Unicode text. Save it as UTF-8. Nothing was imported.");
    }
}

/** The text of an array, also for a page of the API and for the lines of `strom consume --json`. @param {string} text */
function asArray(text) {
    if (!/^\s*\{/.test(text)) return text;
    const lines = text.trim().split(/\s*\n\s*/), isLines = lines.every((line) => /^\{.*\}$/.test(line));
    if (isLines && lines.length > 1) return `[${lines}]`;
    const { records, value, value64 } = parse(text, "The file");
    return Array.isArray(records) ? members(text).records : value === undefined && !value64 ? text : `[${text}]`;
}

/** @param {File} [file] */
async function recordsIn(file) {
    if (!file || file.size > FILE_BYTES) throw new Error(TOO_LARGE);
    const text = asArray(decoded(new Uint8Array(await file.arrayBuffer()))), all = parse(text, "The file");
    if (!Array.isArray(all)) throw new Error("The file is not an array of records. Export makes one.");
    const wrong = all.findIndex((record) =>
        record?.value === undefined && record?.value64 === undefined || record.masked || record.truncated
    );
    if (wrong >= 0) throw new Error(`Record ${wrong + 1} is masked or cut, or has no value. Nothing was imported.`);
    const records = pieces(text).filter((_, at) => !all[at].transaction);
    return { records, uncommitted: all.length - records.length };
}

/** @returns {Promise<string>} */
const begin = () =>
    call("POST", "imports").then(({ transaction }) => transaction, (error) => {
        const advice =
            'It needs WRITE on the transactional IDs that begin with `strom-import-`. Or turn off "All or nothing".';
        throw error.status === 403 && error.code ? new Failure(403, error.message, advice) : error;
    });

/** @param {string} transaction @param {boolean} commit */
const end = (transaction, commit) => call("POST", "imports/end", { body: { transaction, commit } });

/** @param {string} topic @param {string[]} records @param {Record<string, string>} choices @param {Progress} progress */
async function write(topic, records, { partition, timestamp, atomic, addToSums }, { signal, say }) {
    const dropped = { ...!partition && { partition: "" }, ...!timestamp && { timestamp: "" } };
    let written = 0, transaction = atomic && records.length ? await begin() : null;
    try {
        while (written < records.length) {
            let size = 0;
            const batch = records.slice(written, written + REQUEST_RECORDS).filter((text, at) =>
                (size += text.length) < REQUEST_LETTERS || !at
            );
            const list = batch.map((text) => objectOf({ ...members(text), ...dropped }));
            const body = `{"records":[${list}],"transaction":${JSON.stringify(transaction)}}`;
            /** @type {Api.ProducedRecords} */
            const result = await call("POST", path`topics/${topic}/records`, { body, query: { addToSums } });
            if (result.warning && !written) toast(result.warning);
            written += result.written;
            transaction = result.transaction ?? null;
            if (result.written < batch.length) {
                throw new Error(`${result.records?.find((record) => record.error)?.error}`);
            }
            if (signal.aborted) {
                throw new Error(`The import was ${transaction ? "aborted" : `stopped after ${count(written)}`}`);
            }
            say(`${count(written)} of ${count(records.length)}…`);
        }
    } catch (error) {
        // If the abort fails too, the transaction's timeout does the same.
        if (transaction) await end(transaction, false).catch(() => {});
        const known = transaction
            ? `Nothing was committed. Only consumers with read_uncommitted get the ${
                plural(written, "aborted record")
            }.`
            : `${count(written)} of ${
                count(records.length)
            } are known to be written. Another import writes them again.`;
        throw written && error instanceof Error ? new Failure(503, error.message, known) : error;
    }
    if (!transaction) return;
    await end(transaction, true).catch((error) => {
        throw new Failure(
            503,
            error.message,
            "All records are committed, or none. Look at the topic before you try again.",
        );
    });
}

/** @param {{refresh: () => unknown}} list @param {string} topic */
export function importRecords(list, topic) {
    /** @type {unknown} */
    let consent;
    ask(list, {
        title: `Import into ${topic}`,
        verb: "Import",
        body: () => [
            field("A JSON export", "file", { type: "file", accept: ".json,.jsonl,.ndjson", required: true }),
            check("Keep the partitions", "partition", { checked: true }),
            check("Keep the timestamps, by which retention deletes", "timestamp", { checked: true }),
            check("All or nothing, in a transaction", "atomic", { checked: true }),
        ],
        caution: async () => consent = await consentToSums(topic),
        async act(choices, progress) {
            const { records, uncommitted } = await recordsIn(find("dialog [type=file]")?.files?.[0]);
            await write(topic, records, { ...choices, addToSums: `${!!consent}` }, progress);
            if (uncommitted) {
                warn(`Left out ${plural(uncommitted, "record")}`, "The file marks them as aborted or pending.");
            }
            return `Imported ${plural(records.length, "record")}`;
        },
    });
}
