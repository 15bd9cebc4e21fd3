// Is the cluster healthy, and what should be done?
/** @import {View} from "../ui/view.js" */
import { History } from "../cluster/history.js";
import { hiddenTopicsWarning, nodesTable, remedy } from "../cluster/nodes.js";
import { loadPast, samplesOf } from "../groups/trend.js";
import { optional } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { bytes, count, plural, sentence, sum } from "../lib/format.js";
import { session } from "../lib/session.js";
import { sparkline } from "../ui/chart.js";
import { card, dim, empty, facts, heading, link, notice, stack } from "../ui/parts.js";
import { grid } from "../ui/table.js";

/** @param {Api.ClusterStatus} status */
function verdict({ nodes, problems, suggestions, topics, hiddenTopics }) {
    if (problems.length) return problems.map((p) => notice("bad", sentence(p.problem), remedy(p, nodes)));
    if (hiddenTopics) return notice("info", "All nodes are up");
    const more = suggestions.length > 0 && ` See ${plural(suggestions.length, "suggestion")} below.`;
    return [
        notice("good", ["The cluster is healthy. ", dim("All nodes are up, and all replicas are in sync.", more)]),
        !topics &&
        h(
            "div.card",
            {},
            empty(
                "Write your first record",
                "Create a topic under Topics, or in a terminal:",
                "echo hello | strom produce greetings",
            ),
        ),
    ];
}

/** @param {Api.ClusterStatus} status @param {Api.Broker[]} brokers */
function figures(status, brokers) {
    const up = status.nodes.filter((node) => node.state === "up").length, all = status.nodes.length;
    /** @param {number} value @param {string} tone */
    const alarming = (value, tone) => value && [h(`span.${tone}`, {}, count(value)), h("small", {}, " incl. internal")];
    return facts({
        "Nodes up": h(`span.${up < all ? "bad" : ""}`, {}, `${up} of ${all}`),
        Topics: count(status.topics),
        Partitions: count(status.partitions),
        "Under-replicated": alarming(status.underReplicatedPartitions, "warn"),
        Offline: alarming(status.offlinePartitions, "bad"),
        Stored: bytes(sum(brokers, (broker) => broker.bytes)),
    });
}

/** @param {Api.GroupHistory[]} groups */
function fallingBehind(groups) {
    /** @param {Api.GroupHistory} group */
    const lag = ({ samples }) => samples.at(-1)?.[1] ?? 0;
    const behind = groups.filter((group) => group.fallingBehind).sort((one, other) => lag(other) - lag(one));
    return behind.length > 0 && card(
        `${plural(behind.length, "group")} falling behind`,
        null,
        grid("behind", behind.slice(0, 10), [
            { title: "Group", cell: (g) => link("groups", g.group), classes: "wrap" },
            { title: "Lag", value: lag, format: count },
            { title: "Last hour", cell: (g) => sparkline(samplesOf(g.group), "warn") },
        ]),
    );
}

/** @param {View} view */
export function show(view) {
    const history = new History(view);
    // Sizes and charts may fail with a node, and must not hide the reason.
    const load = () =>
        Promise.all([
            optional(view.get("cluster")),
            view.get("brokers").catch(() => []),
            loadPast(view),
            history.load(),
        ]);
    return view.show(load, ([status, brokers, groups]) => {
        const head = heading("Overview", {
            actions: h("small.minor", {}, `${session.bootstrap} · cluster ${session.cluster}`),
        });
        if (!status) {
            const more = h(
                "p",
                {},
                "That needs DESCRIBE on the cluster. You can go on to ",
                h("a", { href: "#/topics" }, "your topics"),
                ".",
            );
            return [head, notice("info", "You may not see the health of the cluster", more), fallingBehind(groups)];
        }
        const hints = status.suggestions.map((p) => h("div.stack.tight", {}, sentence(p.problem), remedy(p)));
        const details = [history.charts(), nodesTable(view, status, brokers)];
        return [
            head,
            stack([verdict(status), status.hiddenTopics && hiddenTopicsWarning()]),
            figures(status, brokers),
            fallingBehind(groups),
            status.problems.length ? details.reverse() : details,
            hints.length > 0 && card(plural(hints.length, "suggestion"), null, stack(hints)),
        ];
    });
}
