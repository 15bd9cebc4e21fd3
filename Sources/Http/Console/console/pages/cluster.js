/** @import {View} from "../ui/view.js" */
import { elect, movesTable, plan } from "../cluster/moves.js";
import { showNode } from "../cluster/node.js";
import { nodesTable } from "../cluster/nodes.js";
import { count } from "../lib/format.js";
import { action, badge, empty, facts, heading, incomplete, link } from "../ui/parts.js";
import { settingsTable } from "../ui/settings.js";
import { table } from "../ui/table.js";
import { showTabs } from "../ui/tabs.js";

/** @param {View} view */
async function nodes(view) {
    const [status, brokers, features] = await Promise.all([
        view.get("cluster"),
        view.get("brokers"),
        view.get("cluster/features"),
    ]);
    return () => [
        nodesTable(view, status, brokers),
        table(view, "features", features, [
            { title: "Feature", value: (f) => f.feature },
            { title: "Level", value: (f) => f.level, format: String },
            { title: "Highest", value: (f) => f.max, format: String, classes: "minor" },
            { title: "Release", value: (f) => f.release },
        ], { title: "Features" }),
    ];
}

/** @param {View} view */
async function quorum(view) {
    const { leader, epoch, highWatermark, members } = await view.get("cluster/quorum");
    return () => [
        facts({ Leader: `Node ${leader}`, Epoch: epoch, "High watermark": count(highWatermark) }),
        table(view, "members", members, [
            { title: "Node", value: (m) => m.node },
            { title: "Role", cell: (m) => m.node === leader ? badge("leader", "info") : badge(m.role) },
            { title: "Addresses", value: (m) => m.endpoints.join(", "), classes: "minor" },
            { title: "End of its log", value: (m) => m.end, format: count },
            { title: "Lag", value: (m) => m.lag, format: count },
        ], { title: "Members" }),
    ];
}

/** @param {View} view */
async function moves(view) {
    const list = await view.get("moves");
    return () => movesTable(view, list);
}

/** @param {View} view */
async function tier(view) {
    const { partitions, unreachable } = await view.get("tier");
    /** @param {number} first @param {number} end */
    const range = (first, end) => first < end ? `${count(first)} to ${count(end - 1)}` : "nothing";
    return () => [
        incomplete(unreachable),
        table(view, "partitions", partitions, [
            {
                title: "Topic",
                value: (p) => p.topic,
                cell: (p) => [link("topics", p.topic), p.diskless && badge("diskless")],
            },
            { title: "Partition", value: (p) => p.partition, format: String },
            {
                title: "In the object store",
                cell: (p) => range(p.startOffset, p.diskless ? p.endOffset : p.pendingOffset),
            },
            { title: "On the disk", cell: (p) => range(p.localStartOffset, p.endOffset), classes: "minor" },
            {
                title: "Not yet copied",
                value: (p) => p.diskless ? 0 : p.waitingRecords,
                format: count,
                classes: "minor",
            },
        ], {
            none: empty(
                "No topic is tiered",
                "Name an object store in the brokers' `strom.tier`, and turn on a topic's `remote.storage.enable`.",
            ),
        }),
    ];
}

/** The settings that are set for all brokers. @param {View} view */
async function defaults(view) {
    const settings = await view.get("brokers/{broker}/configs", ["all"]);
    return () => settingsTable(view, "brokers/all/configs", settings, "all brokers");
}

/** @param {View} view */
export function show(view, tab = "nodes", id = "") {
    if (id) return showNode(view, id);
    const head = () =>
        heading("Cluster", {
            actions: [
                action("Elect preferred leaders", () => elect(view)),
                action("Move partitions", () => plan(view), "primary"),
            ],
        });
    return showTabs(view, "#/cluster", tab, () => head, {
        Nodes: nodes,
        Quorum: quorum,
        Moves: moves,
        Tier: tier,
        Defaults: defaults,
    });
}
