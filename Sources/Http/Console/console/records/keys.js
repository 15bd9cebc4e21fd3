// Lookups in the index of a topic.
/** @import {View} from "../ui/view.js" */
import { Failure, path, request } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { plural } from "../lib/format.js";
import { members, pieces } from "../lib/json.js";
import { choice, field, valuesOf } from "../ui/form.js";
import { button, card, empty, failure, notice, row } from "../ui/parts.js";
import { recordsGrid } from "./browser.js";
import { Detail } from "./detail.js";
import { recordOf } from "./record.js";

const FORMATS = {
    "": "The topic's format",
    text: "Text",
    int: "Int",
    long: "Long",
    uuid: "UUID",
    "binary-uuid": "Binary UUID",
    hex: "Hex",
    base64: "Base64",
    schema: "JSON of the key's schema",
};

/** @param {string} text */
function checkJson(text) {
    try {
        JSON.parse(text);
    } catch {
        throw new Failure(400, "The key is not JSON", "A string needs double quotes.");
    }
}

/** Why a page has no records. @param {View} view @param {string} cursor */
function nothing({ query }, cursor) {
    if (cursor) return empty("Nothing found so far", "Not all keys have been read. Go to the next page.");
    if (query.cursor) return empty("No more records", "This is the last page.");
    if (!query.text && query.by !== "range") {
        return empty("No keys", "No record has a key, or all keys were deleted.");
    }
    return empty("Not found", query.by ? "No current record matches." : "The key is unknown, or was deleted.");
}

/** A key travels in the body, where it may be any text. @param {View} view @param {string} topic */
async function read({ query: { by = "", text = "", to, keyFormat, cursor }, signal }, topic) {
    const route = path`topics/${topic}/keys`;
    // A schema encodes only whole keys.
    const paged = { keyFormat: keyFormat === "schema" ? "" : keyFormat, cursor, limit: 50 };
    if (text && !by && keyFormat === "schema") checkJson(text);
    const body = `{"keys": [${keyFormat === "schema" ? text : JSON.stringify(text)}]}`;
    const sought = !text ? {} : by === "prefix" ? { prefix: text } : { field: by, value: text };
    const wanted = by === "range" ? { from: text, to } : sought;
    const answer = text && !by
        ? await request("POST", route, { body, query: { keyFormat }, signal })
        : await request("GET", route, { query: { ...paged, ...wanted }, signal });
    const page = members(await answer.text());
    return {
        records: pieces(page.records).filter((json) => json !== "null").map(recordOf),
        cursor: String(JSON.parse(page.cursor ?? "null") ?? ""),
    };
}

/**
 * Returns what loads the tab.
 * @param {View} view @param {string} topic @param {() => string | null | undefined} setting gives `strom.index`
 */
export function lookUp(view, topic, setting) {
    const detail = new Detail(view, topic, view);

    /** @param {Record<string, string>} changes */
    function go(changes) {
        view.set({ cursor: "", record: "", ...changes }, true);
        return view.refresh();
    }
    function form() {
        const fields = (setting() ?? "").split(",").map((name) => name.trim()).filter((name) => name.includes("."));
        const named = Object.fromEntries(fields.map((name) => [name, name]));
        const ways = { "": "Key", prefix: "Prefix", range: "Range", ...named };
        /** @param {Event} event */
        function onsubmit(event) {
            event.preventDefault();
            go(valuesOf(event.currentTarget));
        }
        return h("form.stack", { role: "search", onsubmit }, [
            row(
                choice("Look up by", "by", ways, view.query.by),
                field("Wanted", "text", { value: view.query.text ?? "", placeholder: "all keys" }),
                field("End of a range", "to", { value: view.query.to ?? "", placeholder: "the last key" }),
                choice("Given as", "keyFormat", FORMATS, view.query.keyFormat),
            ),
            row(h("button.primary", {}, "Look up")),
        ]);
    }
    /** @param {Awaited<ReturnType<typeof read>>} page */
    function results({ records, cursor }) {
        const spread = records.filter((record) => record.json.alsoIn).length;
        const list = card(
            plural(records.length, "current record"),
            !!cursor && button("Next page", () => go({ cursor })),
            records.length ? recordsGrid(view, records, detail) : nothing(view, cursor),
        );
        return [
            spread > 0 &&
            notice("info", `${plural(spread, "key")} in several partitions`, "The newest timestamp wins."),
            h("div.split", {}, list, detail.render()),
        ];
    }
    const command = `strom config set --topic ${topic} strom.index=key`;
    const advice = () => empty("No index", "With one, any key is found at once:", command);
    return () =>
        read(view, topic).then(
            (page) => () => [form(), results(page)],
            (error) => () => error.status === 409 && !setting() ? advice() : [form(), failure(error)],
        );
}
