/** @import {View} from "../ui/view.js" */
import { path } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { bytes, count } from "../lib/format.js";
import { action, badge, since } from "../ui/parts.js";
import { table } from "../ui/table.js";
import { addPartitions, deleteRecords } from "./changes.js";

/** @param {number} offline @param {number} behind */
export function health(offline, behind) {
    if (offline) return badge(`${count(offline)} offline`, "bad");
    return behind ? badge(`${count(behind)} under-replicated`, "warn") : badge("in sync", "good");
}

/** @param {{configs: Api.Topic["configs"], defined?: boolean}} topic */
export const traits = ({ configs, defined }) => [
    configs?.["cleanup.policy"]?.includes("compact") && badge("compacted"),
    configs?.["diskless.enable"]?.toLowerCase() === "true" && badge("diskless"),
    configs?.["remote.storage.enable"] === "true" && badge("tiered"),
    configs?.["strom.lake"] && badge("lake table"),
    configs?.["strom.index"] && badge("indexed"),
    configs?.["strom.merge"] && badge("merged"),
    Number(configs?.["strom.merge.expiry.ms"]) > 0 && badge("rows expire"),
    (defined || configs?.["strom.table.definition"]) && badge("made by Flink"),
];

/** @param {{storedBytes: number | null}} row */
const stored = (row) => row.storedBytes;

/** The bytes in the object store, if any row has some there. @param {{storedBytes: number | null}[]} rows */
export const storedColumn = (rows) =>
    rows.some((row) => stored(row) !== null)
        ? [{ title: "Stored", value: stored, format: bytes, classes: "minor" }]
        : [];

/** @param {View} view @param {Api.Topic} topic */
export const partitionsTable = (view, topic) =>
    table(view, "partitions", topic.partitions, [
        {
            title: "Partition",
            value: (p) => p.partition,
            cell: (p) =>
                h(
                    "a",
                    { href: path`#/topics/${topic.topic}/records?partitions=${p.partition}` },
                    `Partition ${p.partition}`,
                ),
        },
        { title: "Leader", value: (p) => p.leader, cell: (p) => p.leader ?? badge("offline", "bad") },
        {
            title: "Replicas",
            cell: (p) => p.replicas.map((id) => p.inSync.includes(id) ? badge(id) : badge(`${id} behind`, "warn")),
        },
        { title: "First offset", value: (p) => p.first, format: count, classes: "minor" },
        { title: "End offset", value: (p) => p.end, format: count },
        { title: "Size", value: (p) => p.bytes, format: bytes, classes: "minor" },
        ...storedColumn(topic.partitions),
        { title: "Last write", value: (p) => p.lastWriteMs, format: since, classes: "minor" },
    ], {
        tools: !topic.internal && [
            topic.operations.includes("DELETE") && action("Delete records", () => deleteRecords(view, topic), "bad"),
            topic.operations.includes("ALTER") && action("Add partitions", () => addPartitions(view, topic)),
        ],
    });
