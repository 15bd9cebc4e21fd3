/** @import {View} from "../ui/view.js" */
import { call, path } from "../lib/api.js";
import { count, duration } from "../lib/format.js";
import { confirmLoss } from "../ui/dialog.js";
import { action, badge, empty, facts, heading, incomplete, link, notice, since } from "../ui/parts.js";
import { table } from "../ui/table.js";
import { showTabs } from "../ui/tabs.js";

/** @param {{state: string, prepared: boolean}} transaction */
const nameOf = ({ state, prepared }) => prepared ? "Prepared" : state;

/** @param {{state: string, prepared: boolean}} t */
const stateOf = (t) =>
    badge(
        nameOf(t),
        /Abort/.test(t.state) ? "warn" : /Commit/.test(t.state) ? "good" : t.state === "Ongoing" ? "info" : "",
    );

/**
 * @param {View} view @param {string} route @param {{body?: unknown, loses: string, typed?: string}} question
 * @param {() => Promise<void>} [check] throws if the question no longer holds
 */
function abortButton(view, route, { body, ...question }, check) {
    async function act() {
        await check?.();
        return (await call("POST", route, { body })).aborted ? "Aborted" : "The transaction had ended already";
    }
    async function confirm() {
        const losses = await call("POST", `${route}/preview`, { body });
        confirmLoss(view, { title: "Abort the transaction", verb: "Abort", losses, ...question, act });
    }
    return action("Abort", confirm, "bad");
}

/** @param {View} view @param {string} id @param {{prepared: boolean, producer: number, producerEpoch: number}} shown */
function abortOf(view, id, shown) {
    const question = { loses: `The producer of ${id} is fenced.`, typed: shown.prepared ? id : undefined };
    return abortButton(view, path`transactions/${id}/abort`, question, async () => {
        // While the question was open, the job may have prepared this transaction or begun another.
        const now = await view.get("transactions/{id}", [id]);
        const isSame = now.prepared === shown.prepared && now.producer === shown.producer &&
            now.producerEpoch === shown.producerEpoch;
        if (now.state === "Ongoing" && !isSame) {
            view.refresh();
            throw new Error(
                "The transaction has changed meanwhile, so nothing was aborted. Close this, and look again.",
            );
        }
    });
}

/** @param {View} view */
async function all(view) {
    const { transactions, unreachable } = await view.get("transactions");
    return () => [
        incomplete(unreachable),
        table(view, "transactions", transactions, [
            {
                title: "Transactional ID",
                value: (t) => t.transactionalId,
                cell: (t) => link("transactions/all", t.transactionalId),
            },
            { title: "State", value: nameOf, cell: stateOf },
            { title: "Producer", value: (t) => t.producer, format: String, classes: "minor" },
            { title: "Coordinator", value: (t) => t.coordinator, format: String, classes: "minor" },
        ], { none: empty("No transactions yet", "Producers with a `transactional.id` appear here.") }),
    ];
}

/** @param {View} view */
async function hanging(view) {
    const { transactions, unreachable } = await view.get("hanging-transactions");
    /** @param {typeof transactions[0]} transaction */
    function abort({ topic, partition, openSince, producer }) {
        const loses = `The transaction of producer ${producer} begins at offset ${openSince}.`;
        return abortButton(view, "hanging-transactions/abort", { body: { topic, partition, openSince }, loses });
    }
    return () => [
        incomplete(unreachable),
        table(view, "transactions", transactions, [
            { title: "Topic", value: (t) => t.topic, cell: (t) => link("topics", t.topic) },
            { title: "Partition", value: (t) => t.partition, format: String },
            { title: "First offset", value: (t) => t.openSince, format: count },
            { title: "Last write", value: (t) => t.lastTimestampMs, format: since },
            { title: "", cell: abort },
        ], {
            none: empty(
                "No transaction hangs in the topics that you may read",
                "One that is open, but unknown to its coordinator, would stop `read_committed` consumers.",
            ),
        }),
    ];
}

/** @param {View} view */
export function show(view, tab = "all", id = "") {
    if (!id) {
        return showTabs(view, "#/transactions", tab, () => () => heading("Transactions"), {
            All: all,
            Hanging: hanging,
        });
    }
    return view.show(() => view.get("transactions/{id}", [id]), (t) => [
        heading(id, {
            under: "Transactions",
            badges: stateOf(t),
            actions: t.state === "Ongoing" && abortOf(view, id, t),
        }),
        t.prepared && notice(
            "info",
            "This transaction waits for the commit of its job",
            "It does not time out. If the job has stopped, restore it from its last checkpoint.",
        ),
        facts({
            Begun: since(t.startTimeMs),
            Prepared: t.prepared && since(t.preparedTimeMs),
            "Time-out": t.prepared ? "None" : duration(t.timeoutMs),
            Producer: t.producer,
            Epoch: t.producerEpoch,
        }),
        table(view, "topics", t.topics, [
            { title: "Topic", value: (p) => p.topic, cell: (p) => link("topics", p.topic) },
            { title: "Partitions", value: (p) => p.partitions?.join(", "), classes: "wrap" },
        ], { title: "Writes to", none: empty("Nothing is open", "Partitions appear here during a transaction.") }),
    ]);
}
