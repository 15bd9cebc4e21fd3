// The current rows of a topic. Each value stays the text of its JSON, so that numbers keep their digits.
import { filtered, path } from "../lib/api.js";
import { plural } from "../lib/format.js";
import { members, pieces } from "../lib/json.js";

/** @typedef {Map<string, string>} Row the JSON of each value, by its column */
/** @typedef {{columns: string[], rows: Row[], warnings: string[]}} Rows */

/**
 * Reads up to the ends that the description has. After each page, it yields its rows with all columns and warnings so far.
 * @param {Api.TopicTable} table @param {string | undefined} filter @param {AbortSignal} signal
 * @returns {AsyncGenerator<Rows>}
 */
export async function* pages(table, filter, signal, most = Infinity) {
    const { topic, topicId, key, partitions, warnings } = table, revision = table.deletions?.revision.toString();
    const columns = new Set(), known = new Set(warnings);
    // A download has no place for the notice that rows are missing.
    const badRecords = most < Infinity ? "skip" : "fail";
    let skipped = 0;
    for (const { partition, startOffset, endOffset: to, logVersion: first } of partitions) {
        const fixed = { format: "json", variants: "json", topicId, revision, filter, to, badRecords, maxWaitMs: 500 };
        let from = Math.min(startOffset, to), logVersion = first ?? "";
        do {
            const limit = most < Infinity && most, snapshotOffset = key.length > 0 && to;
            const query = { ...fixed, from, logVersion, limit, snapshotOffset };
            const answer = await filtered(path`topics/${topic}/partitions/${partition}/rows`, query, signal);
            const { rows: text, ...rest } = members(await answer.text());
            /** @type {string[]} */
            const names = JSON.parse(rest.columns);
            const rows = pieces(text).map((row) => new Map(pieces(row).map((value, at) => [names[at], value])));
            for (const name of names) columns.add(name);
            for (const warning of JSON.parse(rest.warnings)) known.add(warning);
            skipped += Number(rest.skipped);
            const bad = skipped ? [`Left out ${plural(skipped, "record")} that cannot be decoded.`] : [];
            yield { columns: [...columns], rows, warnings: [...known, ...bad] };
            if ((most -= rows.length) <= 0) return;
            from = Number(rest.next);
            logVersion = JSON.parse(rest.logVersion);
        } while (from < to);
    }
}
