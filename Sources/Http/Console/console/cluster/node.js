// The page of a node: what the cluster knows of it, and what it tells itself if it runs.
/** @import {View} from "../ui/view.js" */
import { optional, path } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { bytes, count, sentence, sum } from "../lib/format.js";
import { badge, empty, facts, failure, heading, link, notice } from "../ui/parts.js";
import { settingsTable } from "../ui/settings.js";
import { table } from "../ui/table.js";
import { History } from "./history.js";
import { diskUse, hiddenTopicsWarning, remedy, roleOf, stateBadge } from "./nodes.js";

/** @param {View} view @param {string} id */
async function running(view, id) {
    const history = new History(view, +id);
    const [directories, settings] = await Promise.all([
        view.get("brokers/{broker}/directories", [id]),
        optional(view.get("brokers/{broker}/configs", [id])),
        history.load(),
    ]);
    return () => [
        history.charts(),
        table(view, "directories", directories, [
            { title: "Path", value: (d) => d.directory },
            { title: "State", cell: directoryState },
            { title: "Replicas", value: (d) => d.partitions.length, format: count },
            { title: "Stored", value: (d) => sum(d.partitions, (p) => p.bytes), format: bytes },
            { title: "Free", value: (d) => d.usableBytes, format: bytes },
            { title: "Disk", cell: diskUse },
        ], { title: "Data directories" }),
        settings && settingsTable(view, path`brokers/${id}/configs`, settings, "broker"),
    ];
}

/** @param {{error: string?, cordoned: boolean}} directory */
function directoryState({ error, cordoned }) {
    if (error) return badge(error, "bad");
    return cordoned ? badge("cordoned", "info") : badge("working", "good");
}

/** @param {View} view @param {string} id @param {number[]} serving without a quorum, the metadata names others too */
async function absent(view, id, serving) {
    const partitions = (await view.get("brokers/{broker}/partitions", [id])).map((p) => ({
        ...p,
        leader: serving.find((node) => node === p.leader),
        inSync: p.inSync.filter((node) => serving.includes(node)),
    })).sort((one, other) => one.inSync.length - other.inSync.length);
    return () =>
        table(view, "replicas", partitions, [
            { title: "Topic", value: (p) => p.topic, cell: (p) => link("topics", p.topic) },
            { title: "Partition", value: (p) => p.partition, format: String },
            { title: "Leader", value: (p) => p.leader, cell: (p) => p.leader ?? badge("offline", "bad") },
            { title: "Replicas", value: (p) => p.replicas.join(", "), classes: "minor" },
            { title: "Running and in sync", cell: (p) => p.inSync.join(", ") || badge("none", "bad") },
        ], { title: "Its partitions", none: empty("No partitions", "No topic that you may see has a replica here.") });
}

/** @param {View} view @param {string} id */
export function showNode(view, id) {
    async function load() {
        const { nodes, problems, hiddenTopics } = await view.get("cluster");
        const node = nodes.find(({ node }) => `${node}` === id);
        if (!node) throw new Error(`The cluster has no node ${id}`);
        const serving = nodes.filter(({ state }) => state === "up" || state === "behind").map(({ node }) => node);
        const loading = node.broker && (serving.includes(+id) ? running(view, id) : absent(view, id, serving));
        const rest = loading && await loading.catch((error) => () => failure(error));
        return { node, problems: problems.filter((problem) => problem.node === +id), hiddenTopics, rest };
    }
    return view.show(load, ({ node, problems, hiddenTopics, rest }) => [
        heading(`Node ${id}`, { under: "Cluster", badges: stateBadge(node) }),
        h(
            "div.stack",
            { hidden: !problems.length },
            problems.map((p) => notice("bad", sentence(p.problem), remedy(p, [node]))),
        ),
        hiddenTopics && hiddenTopicsWarning(),
        facts({
            Address: node.host && `${node.host}:${node.port}`,
            Role: roleOf(node),
            Version: node.version,
            Replicas: count(node.partitions),
            "Metadata records behind": count(node.lag),
        }),
        rest && rest(),
    ], 10_000);
}
