/** @import {View} from "../ui/view.js" */
import { h } from "../lib/dom.js";
import { count } from "../lib/format.js";
import { sparkline } from "../ui/chart.js";
import { badge, empty, incomplete, link } from "../ui/parts.js";
import { table } from "../ui/table.js";
import { lagOf, trouble } from "./progress.js";
import { loadPast, note, samplesOf, trendOf } from "./trend.js";

/** @param {{state: string}} group */
export const stateOf = ({ state }) =>
    badge(state, /stable/i.test(state) ? "good" : /empty|dead/i.test(state) ? "" : "warn");

/** All groups, or the readers of a topic. @param {View} view @param {string} [topic] */
export async function groupsTable(view, topic) {
    const [{ groups, unreachable }] = await Promise.all([view.get("groups", [], { topic }), !topic && loadPast(view)]);
    note(groups, topic);
    /** @param {Api.GroupSummary} summary */
    function trend({ group }) {
        const samples = samplesOf(group, topic), { text, tone } = trendOf(samples);
        return [samples.length > 1 && sparkline(samples, tone), h(`span.${tone}`, {}, text)];
    }
    const command = `strom consume ${topic ?? "orders"} --group billing`;
    return () => [
        incomplete(unreachable),
        table(view, "groups", groups, [
            { title: "Group", value: (g) => g.group, cell: (g) => link("groups", g.group), classes: "wrap" },
            { title: "State", value: (g) => g.state, cell: stateOf },
            { title: "Type", value: (g) => g.type, classes: "minor" },
            { title: "Topics", value: (g) => g.topics?.join(", "), classes: "minor.wrap" },
            { title: "Members", value: (g) => g.members, format: count, classes: "minor" },
            { title: "Lag", value: (g) => g.unread, cell: lagOf, format: count },
            { title: "Trend", value: (g) => g.progress, cell: (g) => trouble(g) || trend(g) },
        ], {
            none: empty("No groups yet", "A group appears when a consumer joins it, if you may describe it.", command),
        }),
    ];
}
