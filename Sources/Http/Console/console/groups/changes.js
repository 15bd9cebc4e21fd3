// The dialogs that change groups.
/** @import {View} from "../ui/view.js" */
import { call, path } from "../lib/api.js";
import { count } from "../lib/format.js";
import { ask, confirmLoss, lossNotices } from "../ui/dialog.js";
import { choice, field, LIST_OF_NUMBERS, LOCAL_TIME, numbers } from "../ui/form.js";
import { notice, row } from "../ui/parts.js";
import { grid, PAGE_ROWS } from "../ui/table.js";

const TARGETS = {
    earliest: "The beginning",
    latest: "The end",
    time: "A time",
    offset: "An offset",
    shift: "Back or forward by",
};

/** @param {Api.GroupPartition[]} partitions @param {string} all */
const topicChoice = (partitions, all) =>
    choice("Topic", "topic", { "": all, ...Object.fromEntries(partitions.map(({ topic }) => [topic, topic])) });

/** @param {Api.ResetResult} result */
function consequences({ partitions, hasMembers, losses = [] }) {
    return [
        lossNotices(losses),
        hasMembers && notice("bad", "The group has members. Stop its consumers before the reset."),
        grid("preview", partitions.slice(0, PAGE_ROWS), [
            { title: "Partition", value: (p) => `${p.topic}:${p.partition}` },
            { title: "Now", value: (p) => p.from, format: count },
            { title: "After", value: (p) => p.to, format: count },
            { title: "Lag after", value: (p) => p.end - p.to, format: count },
        ]),
    ];
}

/** @param {View} view @param {Api.Group} group */
export function reset(view, { group, type, partitions }) {
    const route = path`groups/${group}/reset`;
    /** @param {Record<string, string>} values */
    const options = ({ to, time, number, topic, only }) => ({
        body: {
            to,
            value: time ? Date.parse(time) : number && +number,
            topics: topic ? [{ topic, partitions: numbers(only) }] : undefined,
        },
    });
    ask(view, {
        title: `Reset the offsets of ${group}`,
        verb: "Reset",
        done: "The offsets are reset",
        body: ({ to, topic }) => [
            type === "share" && notice("info", "Acknowledged records after the new start are delivered again."),
            row(
                choice("Move to", "to", TARGETS),
                to === "time" && field("Time", "time", LOCAL_TIME),
                to === "offset" && field("Offset", "number", { type: "number", min: 0, required: true }),
                to === "shift" && field("Records", "number", { type: "number", placeholder: "-100", required: true }),
            ),
            row(
                topicChoice(partitions, "All"),
                topic && field("Partitions", "only", { ...LIST_OF_NUMBERS, placeholder: "all" }),
            ),
        ],
        preview: async (values) => consequences(await call("POST", `${route}/preview`, options(values))),
        act: (values) => call("POST", route, options(values)),
    });
}

/** @param {View} view @param {Api.Group} group */
export function remove(view, { group, type, partitions }) {
    const setting = type === "share" ? "share.auto.offset.reset" : "auto.offset.reset";
    const route = path`groups/${group}/delete-offsets`;
    /** @param {Record<string, string>} values */
    const options = ({ topic }) => ({ body: { topics: topic ? [{ topic }] : undefined } });
    confirmLoss(view, {
        title: "Delete the group or its offsets",
        verb: "Delete",
        done: "Deleted",
        loses: `This deletes how far ${group} has read. Its consumers then begin where their ${setting} says.`,
        more: () => topicChoice(partitions, "All, and the group itself"),
        caution: async (values) => lossNotices(await call("POST", `${route}/preview`, options(values))),
        async act(values) {
            if (values.topic) return call("POST", route, options(values));
            await call("DELETE", path`groups/${group}`);
            location.hash = "#/groups";
        },
    });
}
