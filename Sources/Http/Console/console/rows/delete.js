// Deletes rows of a table without a primary key.
import { call, Failure, path } from "../lib/api.js";
import { plural } from "../lib/format.js";
import { ask, confirmLoss } from "../ui/dialog.js";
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
            const { deleted } = await deletion(topic, { filter, dryRun: true });
            return notice(
                "bad",
                `This deletes ${plural(deleted ?? 0, "row")} for good. Consumers still get their records.`,
            );
        },
        async act({ filter }, { signal }) {
            const { deleted, warning } = await deletion(topic, { filter }, signal);
            if (warning) toast(warning);
            return `Deleted ${plural(deleted ?? 0, "row")}`;
        },
    });
}

/** @param {{refresh: () => unknown}} view @param {string} topic */
export function truncate(view, topic) {
    confirmLoss(view, {
        title: "Truncate the table",
        verb: "Truncate",
        done: `Truncated ${topic}`,
        loses: `This deletes all rows and records of ${topic} for good. Its columns stay.`,
        typed: topic,
        async act() {
            const { warning } = await call("POST", path`topics/${topic}/truncate`, { body: {} });
            if (warning) toast(warning);
        },
    });
}
