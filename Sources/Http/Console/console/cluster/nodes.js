/** @import {View} from "../ui/view.js" */
import { h } from "../lib/dom.js";
import { bytes, count, plural, sentence, UNKNOWN } from "../lib/format.js";
import { bar } from "../ui/chart.js";
import { badge, code, dim, notice, prose } from "../ui/parts.js";
import { table } from "../ui/table.js";

/** @param {{totalBytes?: number?, usableBytes?: number?}} disk */
export function diskUse({ totalBytes, usableBytes }) {
    if (!totalBytes || usableBytes == null) return dim(UNKNOWN);
    const share = 1 - usableBytes / totalBytes;
    return h("span", { title: `${bytes(usableBytes)} free` }, bar(share, share > 0.9 ? "bad" : "info"));
}

/** @param {Api.ClusterNode} node @param {Api.ClusterStatus} status */
function restart({ restart, safeToRestart, neededForWrites }, { hiddenTopics }) {
    if (safeToRestart || !restart) return restart && (hiddenTopics ? "unknown" : "safe");
    if (!restart.keepsMajority) return "stops the quorum";
    return `stops ${restart.offlinePartitions ? "" : "writes to "}${
        plural(restart.offlinePartitions || neededForWrites, "partition")
    }`;
}

/** @param {Api.ClusterNode} node */
export function stateBadge({ state, mode }) {
    const isRunning = state === "up" || state === "behind";
    if (mode !== "active") return badge(`${state}, ${mode}`, isRunning ? "warn" : "bad");
    return badge(state, state === "up" ? "good" : isRunning ? "warn" : "bad");
}

/** @param {Api.ClusterNode} node */
export const roleOf = ({ leader, voter }) => leader ? "controller" : voter === null ? null : voter ? "voter" : "broker";

export const hiddenTopicsWarning = () =>
    notice(
        "warn",
        "This page leaves out the topics that you may not describe",
        "They may be offline. Removing a node or emptying its disk may lose their records.",
    );

/** What helps; a command that gives up a node comes last, and folded. @param {Api.ClusterProblem} problem @param {Api.ClusterNode[]} [nodes] */
export function remedy({ node, advice, commands, purposes, lastResort }, nodes) {
    const steps = commands.map((command, at) => [purposes[at] && dim(sentence(purposes[at]), ":"), code(command)]);
    const { host, port } = nodes?.find((each) => each.node === node) ?? {};
    const isPlain = /^[\w.-]+$/.test(host ?? "");
    return [
        advice && prose(sentence(advice)),
        lastResort && isPlain &&
        [dim("If it should be running, find out why it does not answer:"), code(`strom doctor ${host}:${port}`)],
        lastResort
            ? h("details", {}, h("summary", {}, "If it cannot come back"), h("div.stack.tight", {}, steps))
            : steps,
    ];
}

/** @param {View} view @param {Api.ClusterStatus} status @param {Api.Broker[]} brokers */
export function nodesTable(view, status, brokers) {
    const rows = status.nodes.map((node) => ({ ...brokers.find(({ broker }) => broker === node.node), ...node }));
    return table(view, "nodes", rows, [
        {
            title: "Node",
            value: (n) => n.node,
            cell: (n) => h("a", { href: `#/cluster/nodes/${n.node}` }, `Node ${n.node}`),
        },
        {
            title: "State",
            value: (n) => n.state,
            cell: stateBadge,
        },
        {
            title: "Address",
            value: (n) => n.host && `${n.host}:${n.port}${n.rack ? ` (${n.rack})` : ""}`,
            classes: "minor",
        },
        {
            title: "Role",
            value: roleOf,
            classes: "minor",
        },
        { title: "Version", value: (n) => n.version, classes: "minor" },
        { title: "Replicas", value: (n) => n.partitions, format: count, classes: "minor" },
        { title: "Leaders", value: (n) => n.leaders, format: count, classes: "minor" },
        { title: "Stored", value: (n) => n.bytes, format: bytes, classes: "minor" },
        { title: "Disk", cell: diskUse },
        { title: "Restart", value: (n) => rows.length > 1 ? restart(n, status) : "stops the cluster" },
    ], { title: "Nodes" });
}
