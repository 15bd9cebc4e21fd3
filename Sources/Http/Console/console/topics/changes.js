// The dialogs that change topics.
/** @import {View} from "../ui/view.js" */
import { call, path } from "../lib/api.js";
import { bytes, plural, sum } from "../lib/format.js";
import { plain } from "../lib/units.js";
import { ask, confirmLoss, lossNotices, warn } from "../ui/dialog.js";
import { choice, field, LIST_OF_NUMBERS, LOCAL_TIME, numbers } from "../ui/form.js";
import { notice, row } from "../ui/parts.js";

export function create() {
    const number = { type: "number", min: 1, placeholder: "default" };
    ask(null, {
        title: "Create a topic",
        verb: "Create",
        done: "The topic is created",
        body: () => [
            field("Name", "topic", { required: true }),
            row(field("Partitions", "partitions", number), field("Replicas", "replicas", number)),
            row(
                choice("Cleanup", "cleanup.policy", {
                    "": "default",
                    delete: "Delete old records",
                    compact: "Keep the last of each key",
                }),
                field("Retention", "retention.ms", { placeholder: "default", hint: "Such as 4 weeks, or unlimited" }),
            ),
            choice("Storage", "storage", {
                "": "default",
                "remote.storage.enable": "Tiered: old records in the object store",
                "diskless.enable": "Diskless: all in the object store",
            }),
            row(
                choice("Lake table", "strom.lake", {
                    "": "none",
                    iceberg: "Iceberg",
                    delta: "Delta Lake",
                    hudi: "Hudi",
                    paimon: "Paimon",
                }),
                choice("Lookups", "strom.index", { "": "none", key: "By key" }),
            ),
            field("More settings", "more", {
                rows: 2,
                placeholder: "max.message.bytes=2 MiB",
                hint: "One NAME=VALUE in each line",
            }),
        ],
        async act({ topic, partitions, replicas, storage, more, ...chosen }) {
            if (storage) chosen[storage] = "true";
            const lines = more.split("\n").filter((line) => line.trim()).map((line) => line.trim().split(/ *= *(.*)/));
            const all = [...Object.entries(chosen).filter(([, value]) => value), ...lines];
            const configs = Object.fromEntries(all.map(([key, value = ""]) => [key, plain(key, value)]));
            const { warning } = await call("POST", "topics", {
                body: { topic, partitions: +partitions || undefined, replicas: +replicas || undefined, configs },
            });
            if (warning) addEventListener("hashchange", () => warn(`Created ${topic}`, warning), { once: true });
            location.hash = path`#/topics/${topic}`;
        },
    });
}

/** @param {Api.Topic} topic */
export async function remove({ topic, bytes: local, storedBytes, groups }) {
    const size = Math.max(local ?? 0, storedBytes ?? 0);
    confirmLoss(null, {
        title: "Delete the topic",
        verb: "Delete",
        losses: await call("POST", path`topics/${topic}/delete/preview`),
        loses: `The topic ${topic}${size ? ` (${bytes(size)})` : ""} goes for good.`,
        more: () => groups.length > 0 && `These groups lose their offsets in it: ${groups.join(", ")}.`,
        typed: topic,
        done: `Deleted ${topic}`,
        async act() {
            const { warning } = await call("DELETE", path`topics/${topic}`);
            // A new page closes all dialogs, so this one comes after it.
            if (warning) addEventListener("hashchange", () => warn(`Deleted ${topic}`, warning), { once: true });
            location.hash = "#/topics";
        },
    });
}

/** @param {View} view @param {Api.Topic} topic */
export function addPartitions(view, { topic, partitions }) {
    const min = partitions.length + 1;
    ask(view, {
        title: "Add partitions",
        verb: "Add",
        done: "The partitions are added",
        body: () => [
            field("New total", "total", { type: "number", min, value: min, required: true }),
            notice(
                "warn",
                "Partitions cannot be removed again.",
                "New records of a key may go to another partition than its old ones.",
            ),
        ],
        caution: async () => lossNotices(await call("POST", path`topics/${topic}/partitions/preview`)),
        act: ({ total }) => call("POST", path`topics/${topic}/partitions`, { body: { partitions: +total } }),
    });
}

/** @param {View} view @param {Api.Topic} topic */
export function deleteRecords(view, { topic }) {
    const route = path`topics/${topic}/delete-records`;
    /** @param {Record<string, string>} values */
    const options = ({ before, time, offset, partitions }) => ({
        body: { before, value: time ? Date.parse(time) : offset && +offset, partitions: numbers(partitions) },
    });
    confirmLoss(view, {
        title: "Delete records",
        verb: "Delete",
        loses: `This deletes the chosen records of ${topic} for good, also unread ones.`,
        more: ({ before = "time" }) => [
            row(
                choice("Records", "before", { time: "Before a time", offset: "Before an offset", end: "All" }),
                field("Partitions", "partitions", { ...LIST_OF_NUMBERS, placeholder: "all" }),
            ),
            before === "time" && field("Time", "time", LOCAL_TIME),
            before === "offset" && field("Offset", "offset", { type: "number", min: 0, required: true }),
        ],
        typed: topic,
        done: "The records are deleted",
        async preview(values) {
            /** @type {Api.DeletedRecords[]} */
            const found = await call("POST", `${route}/preview`, options(values));
            const later = values.before === "end" && "So will those that arrive before you press Delete.";
            return notice("bad", `Up to ${plural(sum(found, (p) => p.records), "record")} will go.`, later);
        },
        act: (values) => call("POST", route, options(values)),
    });
}
