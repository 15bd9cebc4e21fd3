// Writes a new record, or an edited one. What the user leaves alone keeps its bytes.
/** @import {Exact, Part} from "./record.js" */
/** @import {Values} from "../ui/form.js" */
import { call, Failure, path } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { compact, indent, objectOf, parse } from "../lib/json.js";
import { offers } from "../lib/session.js";
import { ask } from "../ui/dialog.js";
import { choice, field } from "../ui/form.js";
import { isJson, KEY_FORMATS, textOf } from "./record.js";
import { consentToSums } from "./sums.js";

const ENCODINGS = { text: "Text", json: "JSON", schema: "JSON, by a schema", base64: "Base64", null: "Null" };
const KEY_ENCODINGS = { auto: "The topic's format", ...ENCODINGS, ...KEY_FORMATS };

/** The text as a text area returns it. @param {Exact | undefined} record @param {Part} part */
function editable(record, part) {
    const text = record && textOf(record, part) || "";
    return isJson(record?.[`${part}Encoding`]) ? indent(text) : text.replace(/\r\n?/g, "\n");
}

/** As JSON if a plain line cannot hold it. @param {Api.RecordHeader} header */
function lineOf(header) {
    const line = `${header.name}=${header.value}`;
    return header.value == null || header.name.includes("=") || /^\{|[\r\n]/.test(line) ? JSON.stringify(header) : line;
}

/** @param {string} line */
function headerOf(line) {
    if (line[0] === "{") return parse(line, "A header");
    const [name, value] = line.split(/=(.*)/s);
    if (value === undefined) throw new Error(`The header "${line}" needs the form NAME=VALUE.`);
    return { name, value };
}

/** The members of the request for one part. @param {Values} values @param {Part} part @param {Exact} [old] */
function encoded(values, part, old) {
    const text = values[part], encoding = values[`${part}Encoding`], schema = values[`${part}Schema`];
    const isSame = old && encoding === old[`${part}Encoding`] && text === editable(old, part);
    if (encoding === "null" || part === "key" && !text && !isSame) return { [part]: "null" };
    if (isJson(encoding)) parse(text, `The ${part}`);
    const named = !schema ? old?.[`${part}Schema`] ?? {} : /^\d+$/.test(schema) ? { id: +schema } : { subject: schema };
    return {
        [part]: isSame ? old.json[part] : isJson(encoding) ? compact(text) : JSON.stringify(text),
        [`${part}Encoding`]: encoding === "auto" ? "" : JSON.stringify(encoding),
        [`${part}Schema`]: encoding === "schema" ? JSON.stringify(named) : "",
        [`${part}Original`]: isSame && !schema ? old.json[`${part}Original`] : "",
    };
}

/** Whether the registry has a schema for this part of the topic's records. @param {string} topic @param {Part} part */
async function hasSchema(topic, part) {
    // A registry that fails must not keep the dialog shut.
    return offers("registry") && !!await call("GET", path`/subjects/${`${topic}-${part}`}/versions`).catch(() => null);
}

/** @param {Values} values @param {string} label @param {Part} part @param {boolean} isTyped @param {Exact} [old] */
function controls(values, label, part, isTyped, old) {
    const usual = isTyped ? "schema" : part === "key" ? "auto" : old ? "null" : "text";
    const first = old?.[`${part}Encoding`] ?? usual, encoding = values[`${part}Encoding`] ?? first;
    const placeholder = old?.[`${part}Schema`] ? "as in the original" : `latest of TOPIC-${part}`;
    return h("div.editor", {}, [
        field(label, part, {
            rows: part === "key" ? 1 : 12,
            value: editable(old, part),
            disabled: encoding === "null",
        }),
        h("div.stack", {}, [
            choice(`${label} as`, `${part}Encoding`, part === "key" ? KEY_ENCODINGS : ENCODINGS, first),
            encoding === "schema" && field("Subject or id", `${part}Schema`, { placeholder }),
        ]),
    ]);
}

/** @param {{refresh: () => unknown}} list @param {string} topic @param {Exact} [old] */
export async function produce(list, topic, old) {
    const [typedKey, typedValue] = old ? [] : await Promise.all([hasSchema(topic, "key"), hasSchema(topic, "value")]);
    ask(list, {
        title: old ? "Edit and resend" : "Produce a record",
        verb: "Send",
        wide: true,
        body: (values) => [
            controls(values, "Key", "key", !!typedKey, old),
            controls(values, "Value", "value", !!typedValue, old),
            field("Headers", "headers", {
                rows: 2,
                value: old?.headers?.map(lineOf).join("\n"),
                hint: "One NAME=VALUE in each line",
            }),
            h("div.editor", {}, [
                field("Topic", "topic", { value: topic, required: true }),
                field("Partition", "partition", {
                    type: "number",
                    min: 0,
                    placeholder: "by the key",
                }),
            ]),
        ],
        caution: old && ((values) => consentToSums(values.topic)),
        async act(values) {
            // Clients hash keys differently, so the same key returns to the partition that it had.
            const stays = old && values.topic === topic && (values.key ?? "") === editable(old, "key");
            const body = objectOf({
                ...encoded(values, "key", old),
                ...encoded(values, "value", old),
                headers: JSON.stringify(values.headers.split("\n").filter(Boolean).map(headerOf)),
                partition: values.partition ? `${+values.partition}` : stays ? old.json.partition : "",
            });
            /** @type {Api.ProducedRecords} */
            const { records = [], warning } = await call("POST", path`topics/${values.topic}/records`, { body });
            const [result] = records;
            if (result.error) {
                throw new Failure(503, result.error, "Look whether it was written before you send it again.");
            }
            return `Written to partition ${result.partition} at offset ${result.offset}` +
                (warning ? `, but ${warning}` : "");
        },
    });
}
