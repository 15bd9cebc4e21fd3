// The form that chooses records. Its fields have the names of the API's parameters.
/** @import {View} from "../ui/view.js" */
/** @import {Child} from "../lib/dom.js" */
import { Failure } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { moment } from "../lib/format.js";
import { choice, field, LIST_OF_NUMBERS, valuesOf } from "../ui/form.js";
import { button, failure, notice, prose, row } from "../ui/parts.js";
import { KEY_FORMATS } from "./record.js";

const OPTIONS = ["direction", "from", "until", "partitions", "fields", "keyEncoding", "valueEncoding", "isolation"];
const HELP =
    "Filters take `=` `!=` `<` `>` `in (1, 2)` `contains` `like 'a%'` `matches` `is null`, joined by `and` `or` `not`. " +
    "Fields are such as `customer.country`, `items[*].sku`, `key`, `headers.source` and `timestamp`.";

/** A time without a zone is local, as those on the page are. Other text is left to the broker. @param {string} text */
function localised(text) {
    const [, date, clock = "0", fraction = "0"] = text.match(/^(\d{4}\D\d+\D\d+)(?:[Tt ]+([\d:]+)(?:[.,](\d+))?)?$/) ??
        [];
    if (!date) return text;
    const parts = `${date} ${clock}:0:0`.split(/\D/).map((part) => part.padStart(2, "0"));
    const day = parts.slice(0, 3).join("-"), ms = Date.parse(`${day}T${parts.slice(3, 6).join(":")}.${fraction}`);
    return moment(ms).startsWith(day) ? `@${ms}` : text;
}

/** A filter means the same here as in the API, so its times are not converted. @param {string} filter */
function zoneWarning(filter = "") {
    const differs = new Date().getTimezoneOffset() !== 0 &&
        /timestamp.*['"] *\d{4}\D\d+\D\d[\d:.T ]*['"]/i.test(filter);
    const advice = "The list shows local times. Add your zone, as in `'2026-12-01T10:00+01:00'`.";
    return differs && notice("warn", "The time in this filter is UTC", prose(advice));
}

/** What the URL asks of the API. @param {View} view */
export function queryOf({ query }) {
    const all = Object.fromEntries(["search", "filter", ...OPTIONS].map((name) => [name, query[name]]));
    all.from &&= localised(all.from.trim());
    all.until &&= localised(all.until.trim());
    // The list marks the records that are not committed.
    all.isolation ||= "read_uncommitted";
    all.direction ||= all.from ? "forward" : "backward";
    // In the form, "until" is the later place in either order.
    if (all.until && all.direction === "backward") [all.from, all.until] = [all.until, all.from];
    all.partitions = all.partitions?.replaceAll(" ", "");
    return all;
}

/** An error, with a mark at its position. @param {View} view @param {unknown} error */
export function mistake({ query }, error) {
    if (!(error instanceof Failure && error.position)) return failure(error);
    const text = query.fields && (!query.filter || !/filter/.test(error.message)) ? query.fields : query.filter;
    const letters = [...`${text} `], at = error.position - 1;
    return failure(
        error,
        h("pre", {}, letters.slice(0, at).join(""), h("mark", {}, letters[at]), letters.slice(at + 1).join("")),
        h("small", {}, prose(HELP)),
    );
}

/** @param {View} view @param {(values: Record<string, string>) => void} submit @param {Child} more */
export function searchForm(view, submit, more) {
    const { query } = view, used = OPTIONS.filter((name) => query[name]).length;
    const isOpen = query.options ? query.options === "1" : used > 0;
    /** @param {Event} event */
    function onsubmit(event) {
        event.preventDefault();
        submit(valuesOf(event.currentTarget));
    }
    /** @param {Event} event */
    const onchange = (event) => void (event.target instanceof HTMLSelectElement && onsubmit(event));
    /** @param {string} name @param {string} label @param {string} placeholder */
    const box = (name, label, placeholder) => ({
        name,
        value: query[name] ?? "",
        "aria-label": label,
        placeholder,
        spellcheck: "false",
    });
    const options = [
        choice(
            "Order",
            "direction",
            { "": "Automatic", backward: "Newest first", forward: "Oldest first" },
            query.direction,
        ),
        field("From offset or time", "from", { value: query.from ?? "", placeholder: "-15m, 2026-12-01 10:00" }),
        field("Until offset or time", "until", { value: query.until ?? "", placeholder: "end" }),
        field("Partitions", "partitions", { ...LIST_OF_NUMBERS, value: query.partitions, placeholder: "all" }),
        field("Fields as columns", "fields", { value: query.fields, placeholder: "key, customer.country" }),
        choice(
            "Keys as",
            "keyEncoding",
            { "": "Automatic", text: "Text", ...KEY_FORMATS, schema: "By their schema", base64: "Bytes" },
            query.keyEncoding,
        ),
        choice(
            "Values as",
            "valueEncoding",
            { "": "Automatic", text: "Text", json: "JSON", schema: "By their schema", base64: "Bytes" },
            query.valueEncoding,
        ),
        choice("Transactions", "isolation", { "": "All", read_committed: "Only committed" }, query.isolation),
    ];
    return h("form.stack", { role: "search", onsubmit, onchange }, [
        row(
            h("input", { type: "search", ...box("search", "Text", "Text in key, value or headers") }),
            h("input.mono.filter", box("filter", "Filter", "Filter: amount > 100 and customer.country = 'DE'")),
            h("button.primary", {}, "Search"),
            button(["Options", used > 0 && ` (${used})`], () => view.set({ options: isOpen ? "0" : "1" }), "", {
                "aria-expanded": `${isOpen}`,
            }),
            more,
        ),
        h("div.stack.tight", { hidden: !isOpen }, row(options), h("small", {}, prose(HELP))),
        zoneWarning(query.filter),
    ]);
}
