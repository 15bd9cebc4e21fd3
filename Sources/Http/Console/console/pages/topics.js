/** @import {View} from "../ui/view.js" */
import { bytes, count } from "../lib/format.js";
import { acceptDrops, loadFile } from "../rows/load.js";
import { create } from "../topics/changes.js";
import { health, storedColumn, traits } from "../topics/partitions.js";
import { toggle } from "../ui/form.js";
import { action, badge, empty, heading, incomplete, link } from "../ui/parts.js";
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
        ...order,
    });
    if (list.topics.length || !offset) return list;
    view.query.page = "";
    return load(view);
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
