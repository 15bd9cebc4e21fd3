// A merged table adds every record to its sums, even one that holds a sum already.
import { call, path } from "../lib/api.js";
import { check } from "../ui/form.js";
import { notice } from "../ui/parts.js";

/** What the user must accept before old records or a file go to such a table, or to its input. @param {string} topic */
export async function consentToSums(topic) {
    for (const name of new Set([topic, topic.replace(/__in$/, "")])) {
        /** @type {{sums?: string[]}?} */
        const table = await call("GET", path`topics/${name}/table`).catch(() => null);
        if (!table?.sums?.length) continue;
        const text = `${name} adds each row to its sums of ${
            table.sums.join(", ")
        }, even one that holds a sum already.`;
        return [
            notice("warn", "The sums may count twice", `${text} To correct a sum, send only the difference.`),
            check("Add these values to the sums", "", { required: true }),
        ];
    }
    return null;
}
