/** @import {View} from "../ui/view.js" */
import { remove, reset } from "../groups/changes.js";
import { stateOf } from "../groups/list.js";
import { lagOf, trouble, warnings } from "../groups/progress.js";
import { loadQueue, queueParts } from "../groups/queue.js";
import { loadPast, note, samplesOf, trendOf } from "../groups/trend.js";
import { path } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { count, duration, moment, plural, rounded, sentence, UNKNOWN } from "../lib/format.js";
import { chart } from "../ui/chart.js";
import { action, badge, empty, facts, heading, link } from "../ui/parts.js";
import { table } from "../ui/table.js";

/** @param {number?} seconds */
const age = (seconds) => seconds === null ? UNKNOWN : seconds ? duration(seconds * 1000) : "0 s";

/** @param {Api.GroupPartition} place */
function unread({ topic, partition, committed, unread }) {
    const href = path`#/topics/${topic}/records?direction=forward&partitions=${partition}&from=${committed ?? 0}`;
    return !!unread && h("a", { href }, "Unread records");
}

/** @param {View} view @param {Api.Group} group */
function render(view, group) {
    const samples = samplesOf(group.group), trend = trendOf(samples);
    const clients = new Map(group.members.map(({ member, client }) => [member, client]));
    const partitions = [...group.partitions, ...group.otherPartitions].sort((a, b) => +!trouble(a) - +!trouble(b));
    const isShare = group.type === "share";
    /** @param {Api.GroupPartition} place */
    const readers = ({ member, members }) =>
        members && members.length > 1 ? plural(members.length, "member") : member && clients.get(member);
    return [
        heading(group.group, {
            under: "Groups",
            badges: [stateOf(group), badge(group.type)],
            actions: [
                action("Delete", () => remove(view, group), "bad"),
                action("Reset offsets", () => reset(view, group), "primary"),
            ],
        }),
        warnings(group, partitions),
        facts({
            "Lag in records": lagOf(group),
            "Lag in time": age(group.unreadSeconds ?? (group.lagSeconds || null)),
            Trend: trouble(group) || h(`span.${trend.tone}`, {}, trend.text),
            "Catches up in": trend.rest ?? UNKNOWN,
            Members: group.members.length,
            Coordinator: `Node ${group.coordinator}`,
        }),
        chart("Lag in the last hour", { Records: samples }, rounded),
        table(view, "offsets", partitions, [
            { title: "Topic", value: (p) => p.topic, cell: (p) => link("topics", p.topic) },
            { title: "Partition", value: (p) => p.partition, format: String },
            { title: isShare ? "Start" : "Committed", value: (p) => p.committed, format: count, classes: "minor" },
            { title: "End", value: (p) => p.end, format: count, classes: "minor" },
            { title: "Lag", value: (p) => p.unread, cell: lagOf, format: count },
            { title: "Behind by", value: (p) => p.unreadSeconds ?? p.lagSeconds, format: age },
            { title: "Progress", value: (p) => p.progress, cell: (p) => trouble(p) || p.progress },
            { title: "Client", value: readers, classes: "minor" },
            { title: "", cell: unread, classes: "minor" },
        ], {
            title: "Offsets",
            none: empty(
                "No offsets",
                `They appear when a member ${
                    isShare ? "acknowledges" : "commits"
                }, for the topics that you may describe.`,
            ),
        }),
        table(view, "members", group.members, [
            {
                title: "Client",
                value: (m) => m.client,
                cell: (m) => [m.client, m.throttled && badge("held back by a quota", "warn")],
            },
            { title: "Host", value: (m) => m.host },
            { title: "Member", value: (m) => m.instance ?? m.member, classes: "minor" },
            {
                title: "Partitions",
                value: (m) => m.assignment.map((a) => `${a.topic}: ${a.partitions?.join(", ")}`).join("; "),
                classes: "wrap",
            },
        ], { title: "Members", none: empty("No consumer is running", "The offsets can be reset now.") }),
        group.members.some((m) => m.activeTasks) && table(view, "tasks", group.members, [
            { title: "Client", value: (m) => m.client },
            { title: "Process", value: (m) => m.process, classes: "minor" },
            { title: "Active", value: (m) => m.activeTasks?.join(", "), classes: "wrap" },
            { title: "Standby", value: (m) => m.standbyTasks?.join(", "), classes: "wrap" },
            { title: "Warming up", value: (m) => m.warmupTasks?.join(", "), classes: "minor" },
        ], { title: "Tasks" }),
        !!group.rebalances?.length && table(view, "rebalances", group.rebalances, [
            { title: "Time", value: (r) => r.timeMs, format: moment },
            { title: "Cause", value: (r) => sentence(r.explanation), classes: "wrap" },
            { title: "Client", value: (r) => r.client },
            { title: "Host", value: (r) => r.host, classes: "minor" },
            { title: "Member", value: (r) => r.instance ?? r.member, classes: "minor" },
            { title: "Client's reason", value: (r) => r.reason, classes: "wrap" },
        ], { title: "Last rebalances" }),
    ];
}

/** @param {View} view @param {string} name */
export function show(view, name) {
    async function load() {
        const [group] = await Promise.all([view.get("groups/{group}", [name]), loadPast(view, name)]);
        note([group]);
        return { group, queue: group.type === "share" && await loadQueue(view, name) };
    }
    return view.show(load, ({ group, queue }) => [render(view, group), queue && queueParts(view, queue)]);
}
