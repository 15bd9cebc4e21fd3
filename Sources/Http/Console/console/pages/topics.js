/** @import {View} from "../ui/view.js" */
import { path } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { bytes, count, UNKNOWN } from "../lib/format.js";
import { readable } from "../lib/units.js";
import { acceptDrops, loadFile } from "../rows/load.js";
import { create } from "../topics/changes.js";
import { health, storedColumn, traits } from "../topics/partitions.js";
import { toggle } from "../ui/form.js";
import { action, badge, dim, empty, heading, incomplete, link, since } from "../ui/parts.js";
import { PAGE_ROWS, table } from "../ui/table.js";

/** @param {View} view @returns {Promise<Api.TopicList>} */
async function load(view) {
    const { q, sort = "", page, internal } = view.query, offset = Math.max(0, Number(page) - 1 || 0) * PAGE_ROWS;
    const order = { sort: sort.replace("-", "").replace("Size", "bytes").toLowerCase(), descending: sort[0] === "-" };
    const list = await view.get("topics", [], {
        search: q?.trim(),
        internal: !!internal,
        offset,
        limit: PAGE_ROWS,
        activity: true,
        ...order,
    });
    if (list.topics.length || !offset) return list;
    view.query.page = "";
    return load(view);
}

/** @param {Api.TopicSummary} topic */
function retention({ configs }) {
    if (!configs) return dim(UNKNOWN);
    if (!configs["cleanup.policy"]?.includes("delete")) return dim("no expiry");
    const limits = ["retention.ms", "retention.bytes"].filter((key) => Number(configs[key]) >= 0);
    return limits.map((key) => readable(key, configs[key] ?? "")).join(", ") || "unlimited";
}

/** @param {Api.TopicSummary} topic */
function groups({ topic, groups = [] }) {
    const more = { href: path`#/topics/${topic}/groups`, title: groups.join(", ") };
    return groups.length ? h("a", more, count(groups.length)) : dim("0");
}

/** @param {View} view */
export function show(view) {
    acceptDrops(view);
    return view.show(() => load(view), ({ topics, total, unreachable }) => [
        heading("Topics", {
            actions: [action("Load a file", () => loadFile()), action("Create topic", create, "primary")],
        }),
        incomplete(unreachable),
        table(view, "topics", topics, [
            {
                title: "Topic",
                value: (t) => t.topic,
                cell: (t) => [link("topics", t.topic), t.internal && badge("internal"), traits(t)],
                classes: "wrap",
            },
            { title: "Health", value: (t) => t.offline, cell: (t) => health(t.offline, t.underReplicated) },
            { title: "Partitions", value: (t) => t.partitions, format: count, classes: "minor" },
            { title: "Replicas", value: (t) => t.replicas, format: count, classes: "minor" },
            { title: "Records", value: (t) => t.records, format: count },
            { title: "Size", value: (t) => t.bytes, format: bytes, classes: "minor" },
            ...storedColumn(topics),
            { title: "Retention", cell: retention, classes: "minor" },
            { title: "Groups", cell: groups, classes: "minor" },
            {
                title: "Lag",
                cell: (t) => !!t.groups?.length && count(t.unread ?? null),
                format: count,
                classes: "minor",
            },
            { title: "Last write", cell: (t) => since(t.lastWriteMs), classes: "minor" },
        ], {
            total,
            tools: toggle(view, "Internal topics", "internal"),
            none: empty(
                "No topics yet",
                "Topics that you may describe appear here. Create one:",
                "strom topic create orders",
            ),
        }),
    ]);
}
