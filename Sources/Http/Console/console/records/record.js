// Records as the API gives them, with the exact JSON of their members.
/** @import {Query} from "../lib/api.js" */
import { filtered, path, request } from "../lib/api.js";
import { members, pieces } from "../lib/json.js";

/** @typedef {Api.Record & {json: Record<string, string>}} Exact */
/** @typedef {Omit<Api.RecordPage, "records"> & {records: Exact[]}} Page */
/** @typedef {"key" | "value"} Part */

/** The formats of keys without a schema, beside text. */
export const KEY_FORMATS = { int: "Int", long: "Long", uuid: "UUID", "binary-uuid": "UUID of 16 bytes", hex: "Hex" };

/** What the marks of uncommitted records mean. */
export const TRANSACTIONS = {
    aborted: "Its transaction was aborted. Consumers of committed records never get it.",
    pending: "Its transaction, or an earlier one, was open when this was read. It may turn out to be aborted.",
};

/** @param {string} text @returns {Exact} */
export const recordOf = (text) => ({ ...JSON.parse(text), json: members(text) });

/** @param {string} text @returns {Page} */
export const pageOf = (text) => ({ ...JSON.parse(text), records: pieces(members(text).records).map(recordOf) });

/** @param {string} topic @param {Query} query @param {AbortSignal} signal */
export async function readPage(topic, query, signal) {
    const route = path`topics/${topic}/records`;
    return pageOf(await (await filtered(route, query, signal, `${route}/search`)).text());
}

/** @param {string} topic @param {Exact} record */
export const routeOf = (topic, record) =>
    path`topics/${topic}/partitions/${record.partition}/records/${record.json.offset}`;

/** @param {string} topic @param {Exact} record @param {AbortSignal} [signal] */
export const uncut = async (topic, record, signal) =>
    record.truncated ? recordOf(await (await request("GET", routeOf(topic, record), { signal })).text()) : record;

/** @param {Exact} record */
export const placeOf = (record) => `${record.partition}:${record.json.offset}`;

/** @param {string?} [encoding] */
export const isJson = (encoding) => encoding === "json" || encoding === "schema";

/** @param {Exact} record @param {Part} part */
export function textOf(record, part) {
    const encoding = record[`${part}Encoding`];
    if (!encoding) return null;
    if (encoding === "long") return record.json[part];
    return isJson(encoding) && !record.truncated?.includes(part) ? record.json[part] : String(record[part]);
}

/** The chosen fields; texts lose their quotes. @param {Exact} record @returns {Record<string, string>} */
export function fieldsOf(record) {
    const entries = Object.entries(members(record.json.fields ?? "{}"));
    return Object.fromEntries(entries.map(([name, json]) => [name, json[0] === '"' ? JSON.parse(json) : json]));
}
