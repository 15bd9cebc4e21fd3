// The settings of a topic or a broker.
/** @import {View} from "./view.js" */
import { call } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { count, plural, sum } from "../lib/format.js";
import { exact, hintOf, plain, readable } from "../lib/units.js";
import { ask } from "./dialog.js";
import { choice, field } from "./form.js";
import { action, badge, dim, empty, notice, prose } from "./parts.js";
import { grid, table } from "./table.js";

/** @type {Record<string, string | undefined>} */
const CAUSES = {
    time: "older than the retention",
    size: "beyond the size",
    compaction: "unless the last of their key",
    tier: "only in the object store",
    table: "old rows of its lake table",
    expiry: "rows that do not change within that time",
};

/** @param {Api.RecordLoss[]} losses of one topic overlap, unless they are of its table */
function amount(losses) {
    if (losses.some(({ records }) => records === null)) return "an unknown number of records";
    const parts = Map.groupBy(losses, ({ topic, cause }) => `${topic} ${cause === "table"}`);
    const total = sum([...parts.values()], (part) => Math.max(...part.map(({ records }) => records ?? 0)));
    return `${losses.some(({ cause }) => cause === "size") ? "about" : "up to"} ${plural(total, "record")}`;
}

/** What a new value would delete; null resets. @param {string} route @param {string} key @param {string?} value */
async function lossOf(route, key, value) {
    if (route.startsWith("groups/")) return null;
    /** @type {Api.RecordLoss[]} */
    const losses = await call("POST", `${route}/preview`, { body: { configs: { [key]: value } } });
    losses.sort((one, other) => (other.records ?? 2 ** 63) - (one.records ?? 2 ** 63));
    return losses.length > 0 && [
        notice(
            "bad",
            `This deletes ${amount(losses)}.`,
            "Unread records go too. The old value does not bring them back.",
        ),
        grid("losses", losses.slice(0, 10), [
            { title: "Topic", value: (l) => l.topic ?? "those that you may not see", classes: "wrap" },
            { title: "Records", value: (l) => l.records, format: count },
            { title: "Of", value: (l) => l.total, format: count },
            { title: "Which", value: (l) => CAUSES[l.cause] ?? l.text, classes: "wrap" },
        ]),
        losses.length > 10 && dim(`And ${count(losses.length - 10)} more.`),
    ];
}

/** @param {View} view @param {string} route @param {Api.Setting} setting */
function edit(view, route, { key, value, secret, type, documentation }) {
    const shown = exact(key, value ?? "");
    ask(view, {
        title: key,
        verb: "Save",
        done: `Saved ${key}`,
        body: () => [
            documentation && prose(documentation),
            type === "boolean"
                ? choice("Value", "value", ["true", "false"], shown)
                : field("Value", "value", { value: shown, hint: hintOf(key), type: secret && "password" }),
        ],
        loss: (values) => lossOf(route, key, plain(key, values.value)),
        act: (values) => call("PATCH", route, { body: { configs: { [key]: plain(key, values.value) } } }),
    });
}

/** @param {View} view @param {string} route @param {Api.Setting} setting */
function reset(view, route, { key, default: after }) {
    ask(view, {
        title: `Reset ${key}`,
        verb: "Reset",
        done: `Reset ${key}`,
        body: () => `It will be ${after ? readable(key, after) : "the default"}.`,
        loss: () => lossOf(route, key, null),
        act: () => call("PATCH", route, { body: { configs: { [key]: null } } }),
    });
}

/** @param {Api.Setting} setting */
function valueOf({ key, value, secret }) {
    if (!value) return dim(secret ? "secret" : "empty");
    const words = readable(key, value);
    return [words, words !== value && value.length < 19 && h("small.minor", {}, ` · ${value}`)];
}

/** @param {View} view @param {string} route @param {Api.Setting[]} settings @param {string} own the source that `route` changes */
export function settingsTable(view, route, settings, own) {
    /** @param {Api.Setting} setting */
    const rank = ({ source }) => source === own ? 0 : source === "default" ? 2 : 1;
    const rows = settings.toSorted((a, b) => rank(a) - rank(b));
    return table(view, "settings", rows, [
        {
            title: "Setting",
            value: (s) => s.key,
            cell: (s) => h("code", {}, s.key.split(/(?<=\.)/).map((word) => h("span.word", {}, word))),
            classes: "folds",
        },
        { title: "Value", value: (s) => s.value, cell: valueOf, classes: "wrap" },
        {
            title: "Source",
            value: (s) => s.source,
            cell: (s) => s.source === own ? badge(own, "info") : dim(s.source),
            classes: "minor",
        },
        {
            title: "Meaning",
            cell: ({ documentation: title }) => h("span.dim", { title }, title?.replaceAll("`", "")),
            classes: "minor.fill",
        },
        {
            title: "",
            cell: (s) =>
                !s.readOnly && [
                    s.source === own && action("Reset", () => reset(view, route, s), "quiet"),
                    action("Edit", () => edit(view, route, s), "quiet"),
                ],
        },
    ], { none: empty("No settings", "Nothing is set here.") });
}
