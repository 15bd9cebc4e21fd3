/** @import {View} from "../ui/view.js" */
/** @import {Exact, Part} from "./record.js" */
import { Failure, url } from "../lib/api.js";
import { fromBase64 } from "../lib/base64.js";
import { find, h } from "../lib/dom.js";
import { ago, bytes, moment } from "../lib/format.js";
import { indent } from "../lib/json.js";
import { coloured, marked } from "../ui/highlight.js";
import { icon } from "../ui/icons.js";
import { action, badge, button, code, dim, failure, notice, pairs, row, stack } from "../ui/parts.js";
import { produce } from "./produce.js";
import { isJson, placeOf, readPage, routeOf, textOf, TRANSACTIONS, uncut } from "./record.js";

const SHOWN_BYTES = 65536, EDITED_BYTES = 2 ** 20, SHOWN_HEADERS = 1000;

/** @param {Exact} record */
const hasCutHeaders = ({ truncated, headers = [] }) => truncated?.includes("headers") || headers.length > SHOWN_HEADERS;

/** @param {string} base64 */
const hex = (base64) => Array.from(fromBase64(base64), (byte) => byte.toString(16).padStart(2, "0")).join(" ");

/** @param {string} topic @param {Exact} record @param {Part} part @param {string} [word] */
function section(topic, record, part, word) {
    const text = textOf(record, part), encoding = record[`${part}Encoding`], size = record[`${part}Size`];
    const schema = record[`${part}Schema`], error = record[`${part}Error`];
    const isMasked = record.masked?.includes(part), isCut = record.truncated?.includes(part);
    const shown = text &&
        (isJson(encoding) ? coloured(indent(text), word) : encoding === "base64" ? hex(text) : marked(text, word));
    return h("div.stack.tight", {}, [
        row(
            h("h3", {}, part === "key" ? "Key" : "Value"),
            badge(schema ? `schema ${schema.id ?? schema.guid}` : encoding === "base64" ? "bytes" : encoding ?? "null"),
            isMasked ? badge("masked", "warn") : text !== null && [
                h("small", {}, bytes(size)),
                h("a.end", { href: url(`${routeOf(topic, record)}/${part}`), download: "" }, `Download ${part}`),
            ],
        ),
        error && notice("warn", "It cannot be decoded", error),
        isCut && notice("info", `Only the first ${bytes(SHOWN_BYTES)} are shown.`),
        text && code(text, shown),
    ]);
}

/** The record that the URL names. It is read by itself, so a link to it works whatever the list shows. */
export class Detail {
    /** @type {Exact | Error | null} */
    #found = null;
    #view;
    #topic;
    #list;

    /** @param {View} view @param {string} topic @param {{refresh: () => unknown}} list */
    constructor(view, topic, list) {
        this.#view = view;
        this.#topic = topic;
        this.#list = list;
        if (view.query.record) this.open(view.query.record);
    }

    /** @param {string} place */
    async open(place) {
        const view = this.#view, [partitions, from] = place.split(":");
        this.#found = null;
        if (view.query.record !== place) view.set({ record: place }, !view.query.record);
        const query = {
            partitions,
            from,
            limit: 1,
            isolation: "read_uncommitted",
            previewBytes: SHOWN_BYTES,
            keyEncoding: view.query.keyEncoding,
            valueEncoding: view.query.valueEncoding,
        };
        const found = await readPage(this.#topic, query, view.signal).then(({ records, unavailable: [gap] }) => {
            const gone = new Failure(404, "There is no such record", "Retention or compaction may have removed it.");
            return records.find((record) => placeOf(record) === place) ?? (gap ? new Failure(503, gap.message) : gone);
        }, (error) => error);
        if (view.query.record !== place) return;
        this.#found = found;
        view.draw();
    }

    #close() {
        const link = find("tr[aria-current] a");
        this.#view.set({ record: "" });
        link?.focus();
    }

    /** @param {Exact} record */
    #resendButton(record) {
        const isLarge = (record.keySize ?? 0) + (record.valueSize ?? 0) > EDITED_BYTES || hasCutHeaders(record);
        const title = record.masked
            ? "A masked record cannot be resent."
            : isLarge && "It is too large to edit. Export and import it.";
        const edit = async () => produce(this.#list, this.#topic, await uncut(this.#topic, record));
        return action("Edit and resend", edit, "", { disabled: !!title, title });
    }

    /** @param {Exact} record */
    #contents(record) {
        const { timestamp, headers = [] } = record, word = this.#view.query.search;
        const list = pairs(
            headers.slice(0, SHOWN_HEADERS).map((header) => [
                header.name,
                h("code", {}, header.value64 ? hex(header.value64) : header.value ?? dim("null")),
            ]),
        );
        return [
            record.transaction && notice("warn", TRANSACTIONS[record.transaction]),
            timestamp >= 0 && h("p", { title: record.json.timestamp }, moment(timestamp), dim(` · ${ago(timestamp)}`)),
            section(this.#topic, record, "key", word),
            hasCutHeaders(record) && notice("info", "The headers are cut. An export has all of them."),
            headers.length > 0 && h("div.stack.tight", {}, row(h("h3", {}, "Headers"), badge(headers.length)), list),
            section(this.#topic, record, "value", word),
        ];
    }

    render() {
        const found = this.#found, place = this.#view.query.record, isRecord = found && !(found instanceof Error);
        return place && h("section.card.detail", { "aria-label": "Record" }, [
            row(
                h("h2.grow", {}, `Partition ${place.replace(":", ", offset ")}`),
                isRecord && this.#resendButton(found),
                button(icon("close"), () => this.#close(), "quiet", { "aria-label": "Close" }),
            ),
            stack(isRecord ? this.#contents(found) : found ? failure(found) : dim("Loading…")),
        ]);
    }
}
