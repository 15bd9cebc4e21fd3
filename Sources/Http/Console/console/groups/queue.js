// What only a share group has: its settings and its dead letters.
/** @import {View} from "../ui/view.js" */
import { optional, path, search } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { placeOf, readPage, textOf } from "../records/record.js";
import { letterHeader, redrive } from "../records/redrive.js";
import { action, card, empty, failure, notice, since, stack } from "../ui/parts.js";
import { settingsTable } from "../ui/settings.js";
import { grid } from "../ui/table.js";

const TOPIC = "errors.deadletterqueue.topic.name";

/** Null if the user may not see the settings. @param {View} view @param {string} group */
export async function loadQueue(view, group) {
    const all = await optional(view.get("groups/{group}/configs", [group]));
    if (!all) return null;
    const topic = all.find(({ key }) => key === TOPIC)?.value ?? "";
    const filter = `headers."__dlq.errors.group" = '${group.replaceAll("'", "''")}'`;
    const query = { filter, direction: "backward", limit: 10, previewBytes: 2048, timeoutMs: 500 };
    const page = topic ? await readPage(topic, query, view.signal).catch((/** @type {Error} */ error) => error) : null;
    return { group, topic, filter, page, settings: all.filter(({ key }) => !/^(consumer|streams)\./.test(key)) };
}

/** @typedef {NonNullable<Awaited<ReturnType<typeof loadQueue>>>} Queue */

/** @param {Queue} queue @param {string} [record] */
const hrefOf = ({ topic, filter }, record) => path`#/topics/${topic}/records` + search({ filter, record });

/** @param {Queue} queue */
function letters(queue) {
    const { page, topic } = queue;
    if (!page) {
        return empty("No dead-letter topic", `Records that are given up are only counted. Set ${TOPIC} to keep them.`);
    }
    if (page instanceof Error) return stack(failure(page));
    const isWhole = !page.unavailable.length && ["end", "limit"].includes(page.stopped);
    return [
        !isWhole && stack(notice("warn", `Not all of ${topic} was read, so records may be missing here.`)),
        page.records.length
            ? grid("letters", page.records, [
                { title: "Letter", cell: (r) => h("a", { href: hrefOf(queue, placeOf(r)) }, placeOf(r)) },
                { title: "Topic", value: (r) => letterHeader(r, "topic") },
                { title: "Value", cell: (r) => h("code", {}, textOf(r, "value")?.slice(0, 200)), classes: "fill" },
                { title: "Reason", value: (r) => letterHeader(r, "message"), classes: "minor" },
                { title: "Age", value: (r) => r.timestamp, format: since, classes: "minor" },
            ])
            : isWhole && empty("No dead letters", `${topic} has none of this group.`),
    ];
}

/** @param {View} view @param {Queue} queue */
export function queueParts(view, queue) {
    const { group, topic, settings } = queue;
    const tools = topic && [
        h("a", { href: hrefOf(queue) }, `All in ${topic}`),
        action("Send back", () => redrive(view, topic, { group })),
    ];
    return [
        card("Newest dead letters", tools, letters(queue)),
        settingsTable(view, path`groups/${group}/configs`, settings, "group"),
    ];
}
