// The busiest partitions, topics and users, and all connections. A topic or a partition in the URL narrows them.
/** @import {Column} from "../ui/table.js" */
/** @import {View} from "../ui/view.js" */
import { h } from "../lib/dom.js";
import { bytes, count, duration, rounded } from "../lib/format.js";
import { badge, dim, empty, heading, notice } from "../ui/parts.js";
import { table } from "../ui/table.js";

/** @type {Column<{bytesIn: number, bytesOut: number}>[]} */
const RATES = [
    { title: "In/s", value: (r) => r.bytesIn, format: bytes },
    { title: "Out/s", value: (r) => r.bytesOut, format: bytes },
];

/** @param {View} view @param {string} name @param {string} title @param {Api.Traffic[]} places */
const placesTable = (view, name, title, places) =>
    places.length > 0 && table(view, name, places, [
        {
            title,
            value: (p) => p.topic,
            cell: ({ topic, partition }) =>
                h("a", { href: view.href({ topic, partition: `${partition ?? ""}` }) }, [
                    topic,
                    partition != null && `:${partition}`,
                ]),
            classes: "wrap",
        },
        ...RATES,
        { title: "Records in/s", value: (p) => p.recordsIn, format: rounded, classes: "minor" },
    ], { title: `Busiest ${name}` });

/** @param {View} view @param {Api.ClientList} list */
const connectionsTable = (view, { clients, total }) =>
    table(view, "connections", clients, [
        {
            title: "Client",
            value: (c) => c.clientId,
            cell: (c) => [c.clientId, c.throttled && badge("throttled", "warn"), c.closed > 0 && badge("closed")],
            classes: "wrap",
        },
        { title: "User", value: (c) => c.user, classes: "wrap" },
        { title: "Address", value: (c) => c.address },
        { title: "Broker", value: (c) => c.broker, classes: "minor" },
        { title: "Software", value: (c) => c.software, classes: "minor" },
        { title: "Protocol", value: (c) => c.protocol, classes: "minor" },
        { title: "Age", value: (c) => c.ageMs, format: duration, classes: "minor" },
        ...RATES,
        { title: "Requests/s", value: (c) => c.requests, format: rounded, classes: "minor" },
        { title: "Throttled", value: (c) => c.throttledMs || null, format: duration, classes: "minor" },
    ], {
        title: "Connections",
        tools: total > clients.length && dim(`The busiest of ${count(total)}`),
        none: empty("No client", "None has written or read these records in the last second."),
    });

/** @param {View} view */
export function show(view) {
    const { topic, partition } = view.query, query = { topic, partition, sampleMs: 1000 };
    const load = () => Promise.all([view.get("top", [], query), view.get("clients", [], query)]);
    return view.show(load, ([top, list]) => [
        topic
            ? heading(`Clients of ${topic}${partition ? `:${partition}` : ""}`, { under: "Clients" })
            : heading("Clients"),
        list.missing.map(({ broker, reason }) => notice("warn", `Broker ${broker} is missing: ${reason}`)),
        placesTable(view, "partitions", "Partition", top.partitions),
        !topic && placesTable(view, "topics", "Topic", top.topics),
        top.users.length > 0 && table(view, "users", top.users, [
            { title: "User", value: (u) => u.user, classes: "wrap" },
            { title: "Connections", value: (u) => u.connections, format: count, classes: "minor" },
            ...RATES,
        ], { title: "Busiest users" }),
        connectionsTable(view, list),
    ]);
}
