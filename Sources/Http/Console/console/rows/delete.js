// Deletes rows of a table without a primary key.
import { call, Failure, path } from "../lib/api.js";
import { plural } from "../lib/format.js";
import { ask, confirmLoss, lossNotices } from "../ui/dialog.js";
import { field } from "../ui/form.js";
import { notice, toast } from "../ui/parts.js";

/**
 * Repeats the call while the broker searches a large table.
 * @param {string} topic @param {{filter: string, dryRun?: boolean, transaction?: string}} body @param {AbortSignal} [signal]
 * @returns {Promise<Api.Deletion>}
 */
export async function deletion(topic, body, signal) {
    while (true) {
        try {
            return await call("POST", path`topics/${topic}/deletions`, { body, signal });
        } catch (error) {
            if (!(error instanceof Failure && error.message.endsWith("being searched"))) throw error;
        }
    }
}

/** @param {{refresh: () => unknown}} view @param {string} topic @param {string | undefined} value the present filter */
export function deleteRows(view, topic, value) {
    ask(view, {
        title: "Delete rows",
        verb: "Delete",
        destroys: true,
        body: () => [field("Condition in SQL", "filter", { value, required: true, placeholder: "day = '2026-12-01'" })],
        async preview({ filter }) {
            const { losses = [] } = await deletion(topic, { filter, dryRun: true });
            const rest = losses.length ? "Consumers still get their records." : "No row meets this condition now.";
            return [lossNotices(losses), notice("info", rest)];
        },
        async act({ filter }, { signal }) {
            const { deleted, warning } = await deletion(topic, { filter }, signal);
            if (warning) toast(warning);
            return `Deleted ${plural(deleted ?? 0, "row")}`;
        },
    });
}

/** @param {{refresh: () => unknown}} view @param {string} topic */
export async function truncate(view, topic) {
    const route = path`topics/${topic}/truncate`;
    const preview = await call("POST", route, { body: { dryRun: true } });
    confirmLoss(view, {
        title: "Truncate the table",
        verb: "Truncate",
        done: `Truncated ${topic}`,
        losses: preview.losses,
        loses: `The columns of ${topic} stay.`,
        more: () => preview.warning && notice("warn", preview.warning),
        typed: topic,
        async act() {
            const { warning } = await call("POST", route, { body: {} });
            if (warning) toast(warning);
        },
    });
}
