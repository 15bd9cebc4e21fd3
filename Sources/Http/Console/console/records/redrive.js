// Sends dead letters back to their topics.
/** @import {Query} from "../lib/api.js" */
/** @import {View} from "../ui/view.js" */
import { call, Failure, path } from "../lib/api.js";
import { count, plural, sentence, sum } from "../lib/format.js";
import { ask, warn } from "../ui/dialog.js";
import { check, field } from "../ui/form.js";
import { dim, notice, row } from "../ui/parts.js";
import { grid } from "../ui/table.js";

/** A header of a dead letter, by the end of its name. @param {Api.Record} record @param {string} name */
export const letterHeader = ({ headers }, name) => headers?.findLast((h) => h.name === `__dlq.errors.${name}`)?.value;

/** @param {Api.Record} record */
export const isDeadLetter = (record) => !!letterHeader(record, "topic");

/** The calls of one run. After a failure it goes on from where it was. */
class Run {
    /** @type {Api.Redrive["outcomes"]} */
    outcomes = [];
    start = "";
    sentBefore = 0;
    /** @type {Set<string>} */
    warnings = new Set();

    /** @param {string} route @param {Query} query */
    constructor(route, query) {
        this.route = route;
        this.query = query;
    }

    get sent() {
        return sum(this.outcomes, ({ skipped, records }) => skipped ? 0 : records);
    }

    /** @param {() => boolean} goesOn */
    async finish(goesOn) {
        while (this.query.cursor !== null && goesOn()) {
            /** @type {Api.Redrive} */
            const step = await call("POST", this.route, { query: { ...this.query, timeoutMs: 1000 } });
            this.start ||= step.start;
            this.query.cursor = step.cursor;
            this.sentBefore += step.sentBefore;
            for (const warning of step.warnings) this.warnings.add(warning);
            for (const found of step.outcomes) {
                const known = this.outcomes.find((o) => o.topic === found.topic && o.skipped === found.skipped);
                if (known) known.records += found.records;
                else this.outcomes.push(found);
            }
            if (step.error) throw new Failure(503, step.error);
        }
    }
}

/** @param {Run} run */
const plan = (run) => [
    notice(
        run.sent ? "warn" : "info",
        `This sends ${plural(run.sent, "record")} back.`,
        run.sent > 0 && "Every group that reads these topics gets them.",
    ),
    run.sentBefore > 0 &&
    notice("info", `It leaves out ${plural(run.sentBefore, "record")} that an earlier run has sent.`),
    [...run.warnings].map((warning) => notice("warn", sentence(warning))),
    run.outcomes.length > 0 && grid("outcomes", run.outcomes, [
        { title: "Topic", value: (o) => o.topic, classes: "wrap" },
        { title: "Records", value: (o) => o.records, format: count },
        { title: "First record", value: (o) => o.first },
        { title: "Outcome", value: (o) => o.skipped ? `skipped: ${o.skipped}` : "will be sent", classes: "wrap" },
    ]),
];

/** @param {View} view @param {string} topic @param {{filter?: string, search?: string, group?: string}} chosen */
export function redrive(view, topic, { filter, search, group }) {
    const route = path`topics/${topic}/redrive`;
    /** @type {Run} */
    let run;
    ask(view, {
        title: `Send back dead letters of ${topic}`,
        verb: "Send back",
        wide: true,
        body: () => [
            dim("Each record goes to the partition that it came from, without the __dlq headers."),
            field("Filter", "filter", {
                value: filter,
                hint: "Such as offset >= 120. The whole topic is searched.",
            }),
            row(field("Text", "search", { value: search }), field("Group", "group", { value: group })),
            check("Also the records that were sent before", "again", { value: "true" }),
        ],
        async preview(values) {
            const dry = new Run(`${route}/preview`, { ...values }), dialog = document.querySelector("dialog");
            await dry.finish(() => !!dialog?.open);
            // Letters that come after the preview are not sent unseen.
            run = new Run(route, { ...values, cursor: dry.start });
            return plan(dry);
        },
        async act(_, { signal, say }) {
            await run.finish(() => (say(`${count(run.sent)} so far…`), !signal.aborted)).catch((error) => {
                const advice = `${
                    count(run.sent)
                } are known to be sent. "Send back" goes on from there, and may repeat the next ones.`;
                throw new Failure(503, error.message, advice);
            });
            const left = run.outcomes.filter((o) => o.skipped).map((o) =>
                `${count(o.records)} from ${o.first} on: ${o.skipped}.`
            );
            if (left.length) warn("Some records were skipped", left.join(" "));
            else if (run.warnings.size) warn("The records were sent", [...run.warnings].map(sentence).join(" "));
            return `Sent ${plural(run.sent, "record")} back`;
        },
    });
}
