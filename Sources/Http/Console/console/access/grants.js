// The dialog that adds ACLs: one by one, or all that a kind of client needs.
/** @import {Values} from "../ui/form.js" */
/** @import {View} from "../ui/view.js" */
import { call } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { plural } from "../lib/format.js";
import { ask } from "../ui/dialog.js";
import { check, choice, field } from "../ui/form.js";
import { badge, dim, notice, row } from "../ui/parts.js";
import { grid } from "../ui/table.js";

/** @typedef {{resource_type: string, name: string, pattern_type: string, operations: string[]}} Grant */

/** @type {Record<string, string>} */
const OPERATIONS = {
    TOPIC: "READ WRITE CREATE DELETE ALTER DESCRIBE DESCRIBE_CONFIGS ALTER_CONFIGS ALL",
    GROUP: "READ DELETE DESCRIBE DESCRIBE_CONFIGS ALTER_CONFIGS ALL",
    CLUSTER: "CREATE ALTER DESCRIBE CLUSTER_ACTION DESCRIBE_CONFIGS ALTER_CONFIGS IDEMPOTENT_WRITE ALL",
    TRANSACTIONAL_ID: "WRITE DESCRIBE TWO_PHASE_COMMIT ALL",
    DELEGATION_TOKEN: "DESCRIBE ALL",
    USER: "CREATE_TOKENS DESCRIBE_TOKENS ALL",
};
const PURPOSES = {
    "": "Single operations",
    producer: "A producer",
    consumer: "A consumer",
    streams: "A Streams application",
};
const MATCHES = { "": "By the name", LITERAL: "Exactly", PREFIXED: "By prefix" };

/** @param {{name: string, pattern_type?: string}} pattern */
export const nameOf = ({ name, pattern_type }) => [h("span", {}, name), pattern_type === "PREFIXED" && badge("prefix")];

/**
 * Kafka takes a star in a longer name literally, so `team-a.*` becomes a prefix unless the match is exact.
 * @param {string} type @param {string} text @param {string[]} operations @returns {Grant}
 */
function grant(type, text, operations, match = "") {
    const isPrefix = text !== "*" && (match ? match === "PREFIXED" : text.endsWith("*"));
    const name = isPrefix ? text.replace(/\*$/, "") : text;
    if (type === "TOPIC" && text !== "*" && !/^[\w.-]+$/.test(name)) {
        throw new Error(`No topic can match "${text}". Give a name, a prefix such as team-a.*, or * for all.`);
    }
    return { resource_type: type, name, pattern_type: isPrefix ? "PREFIXED" : "LITERAL", operations };
}

/** @param {Values} values */
function grantsOf(values) {
    const { purpose, resource_type: type, name = "kafka-cluster", match, application } = values;
    /** @param {string} type @param {string | undefined} names @param {string} operations */
    const each = (type, names, operations) =>
        (names ?? "").split(",").filter((name) => name.trim()).map((name) =>
            grant(type, name.trim(), operations.split(" "))
        );
    if (!purpose) {
        const operations = OPERATIONS[type].split(" ").filter((operation) => values[operation]);
        if (!operations.length) throw new Error("Choose at least one operation.");
        return [grant(type, name, operations, match)];
    }
    // Streams begins the names of its own topics and its transactional IDs with this.
    const own = application && `${application}-*`;
    return [
        ...each("TOPIC", values.read, "READ DESCRIBE"),
        ...each("TOPIC", values.written, "WRITE DESCRIBE"),
        ...each("TOPIC", own, "READ WRITE CREATE DELETE DESCRIBE DESCRIBE_CONFIGS"),
        ...each("GROUP", application ?? values.groups, "READ DESCRIBE"),
        ...each("TRANSACTIONAL_ID", own ?? values.transactions, "WRITE DESCRIBE"),
    ];
}

/** @param {Values} values */
function fieldsOf({ purpose, resource_type = "TOPIC" }) {
    if (purpose) {
        return [
            purpose === "streams" && field("Application ID", "application", { required: true, pattern: "[\\w.\\-]+" }),
            purpose !== "producer" && field("Topics to read", "read", { required: true }),
            purpose !== "consumer" && field("Topics to write", "written", { required: purpose === "producer" }),
            purpose === "consumer" && field("Groups", "groups", { required: true }),
            purpose === "producer" && field("Transactional IDs", "transactions", { placeholder: "none" }),
            dim("Put commas between names. team-a.* is a prefix, and * stands for all."),
        ];
    }
    return [
        row(
            choice("Permission", "permission", ["ALLOW", "DENY"]),
            choice("Resource", "resource_type", Object.keys(OPERATIONS)),
            resource_type !== "CLUSTER" && [
                field("Name", "name", { required: true, placeholder: "orders, team-a.* or *" }),
                choice("Match", "match", MATCHES),
            ],
        ),
        row(OPERATIONS[resource_type].split(" ").map((operation) => check(operation, operation))),
    ];
}

/** @param {View} view @param {string} [user] */
export function addAcls(view, user) {
    ask(view, {
        title: "Add ACLs",
        verb: "Add",
        wide: true,
        body: (values) => [
            row(
                choice("For", "purpose", PURPOSES),
                field("Principal", "principal", {
                    required: true,
                    placeholder: "User:billing or Group:staff",
                    value: user,
                }),
                field("From host", "host", { required: true, value: "*", hint: "Or an address, or 10.0.0.0/8" }),
            ),
            fieldsOf(values),
        ],
        preview(values) {
            const grants = grantsOf(values), prefixes = grants.filter((g) => g.pattern_type === "PREFIXED");
            const names = [...new Set(prefixes.map(({ name }) => `"${name}"`))].join(" or ");
            return Promise.resolve([
                names && notice("info", `A prefix covers all names that begin with ${names}, also future ones.`),
                grid("preview", grants, [
                    { title: "Resource", value: (g) => g.resource_type },
                    { title: "Name", cell: nameOf },
                    {
                        title: values.permission === "DENY" ? "Denied" : "Allowed",
                        value: (g) => g.operations.join(", "),
                        classes: "wrap",
                    },
                ]),
            ]);
        },
        async act(values) {
            const { principal, host, permission } = values;
            const acls = grantsOf(values).flatMap(({ operations, ...pattern }) =>
                operations.map((operation) => ({ ...pattern, operation, principal, host, permission }))
            );
            /** @type {Api.Acl[]} */
            const added = await call("POST", "acls", { body: { acls } });
            const warning = added.find((acl) => acl.warning)?.warning;
            return `Added ${plural(acls.length, "ACL")}${warning ? `. ${warning}` : ""}`;
        },
    });
}
