/** @import {View} from "../ui/view.js" */
import { acls } from "../access/acls.js";
import { groupsTable } from "../groups/list.js";
import { path } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { bytes, count, sum } from "../lib/format.js";
import { browse } from "../records/browser.js";
import { lookUp } from "../records/keys.js";
import { countRecords } from "../records/scan.js";
import { acceptDrops } from "../rows/load.js";
import { showRows } from "../rows/tab.js";
import { remove } from "../topics/changes.js";
import { health, partitionsTable, traits } from "../topics/partitions.js";
import { readers } from "../topics/readers.js";
import { schemas } from "../topics/schemas.js";
import { action, button, facts, heading, notice, since } from "../ui/parts.js";
import { settingsTable } from "../ui/settings.js";
import { showTabs } from "../ui/tabs.js";

const WHY_COUNT = "This figure counts offsets. After compaction or transactions there are fewer records.";

/** @param {View} view @param {string} name */
export function show(view, name, tab = "records") {
    /** @type {Api.Topic} */
    let topic;
    /** @type {ReturnType<typeof browse> | undefined} */
    let browser;
    /** @type {ReturnType<typeof lookUp> | undefined} */
    let keys;
    /** @type {ReturnType<typeof showRows> | undefined} */
    let rows;
    let counted = "";
    /** @param {string} operation */
    const may = (operation) => topic.operations.includes(operation);

    async function recount() {
        counted = "counting…";
        view.draw();
        counted = `${count(await countRecords(name, view.signal).finally(() => counted = ""))} counted`;
        view.draw();
    }
    function head() {
        const { partitions, merging, rescaling } = topic;
        const badges = [
            health(
                // Without a quorum, the metadata still names a leader that is down.
                sum(partitions, (p) => +(p.leader === null || p.end === null)),
                sum(partitions, (p) => +(p.inSync.length < p.replicas.length)),
            ),
            traits(topic),
        ];
        return [
            heading(name, {
                under: "Topics",
                badges,
                actions: !topic.internal && may("DELETE") && action("Delete topic", () => remove(topic), "bad"),
            }),
            facts({
                Records: [
                    count(topic.records),
                    " ",
                    h("small", {}, counted || button("Count", recount, "quiet", { title: WHY_COUNT })),
                ],
                Size: bytes(topic.bytes),
                ...topic.storedBytes !== null && { Stored: bytes(topic.storedBytes) },
                Partitions: count(partitions.length),
                Replicas: partitions[0]?.replicas.length,
                "Last write": since(topic.lastWriteMs),
                ...merging && { "Not merged yet": count(merging.lag) },
            }),
            merging?.problems.map((problem) => notice("warn", `Merging: ${problem}.`)),
            rescaling && notice("warn", `It is being rescaled ${rescaling}.`),
        ];
    }
    async function load() {
        topic = await view.get("topics/{topic}", [name]);
        // Kafka's protocol lists the registry's topic as an ordinary one.
        topic.internal ||= name === "_schemas";
        return head;
    }
    const mayLoad = () => !!topic && !topic.internal && may("WRITE");
    acceptDrops(view, name, mayLoad);
    return showTabs(view, path`#/topics/${name}`, tab, load, {
        Records: () => browser ??= browse(view, name, () => !topic.internal && may("WRITE")),
        Table: () => rows ??= showRows(view, name, mayLoad, () => may("DELETE")),
        Keys: () => (keys ??= lookUp(view, name, () => topic.configs?.["strom.index"]))(),
        Partitions: () => () => partitionsTable(view, topic),
        Groups: () => groupsTable(view, name),
        Schema: () => schemas(view, name),
        Permissions: () => acls(view, name),
        Query: () => () => readers(name, !!topic.configs?.["strom.lake"]),
        async Settings() {
            const settings = await view.get("topics/{topic}/configs", [name]);
            return () =>
                settingsTable(
                    view,
                    path`topics/${name}/configs`,
                    settings.map((s) => ({ ...s, readOnly: s.readOnly || !may("ALTER_CONFIGS") })),
                    "topic",
                );
        },
    });
}
