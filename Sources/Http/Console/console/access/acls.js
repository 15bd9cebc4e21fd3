/** @import {View} from "../ui/view.js" */
import { call, path } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { confirmLoss, lossNotices } from "../ui/dialog.js";
import { field, valuesOf } from "../ui/form.js";
import { action, badge, dim, empty, notice } from "../ui/parts.js";
import { table } from "../ui/table.js";
import { addAcls, nameOf } from "./grants.js";

/** Null without an authorizer. @template T @param {Promise<T>} answer */
const ifEnforced = (answer) =>
    answer.catch((error) => error.code === "SECURITY_DISABLED" ? null : Promise.reject(error));
const unenforced = () =>
    empty(
        "Everybody may do everything",
        "Start the brokers with `authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer` and `super.users`.",
    );

/** @param {View} view @param {Api.Acl} acl */
function remove(view, acl) {
    const what = `${acl.operation} on ${acl.resource_type.toLowerCase()} ${acl.name}${
        acl.pattern_type === "PREFIXED" ? "…" : ""
    }`;
    confirmLoss(view, {
        title: "Delete the ACL",
        verb: "Delete",
        done: "Deleted",
        loses: `${acl.principal} ${
            acl.permission === "DENY" ? "is no longer denied" : "loses"
        } ${what}, unless another ACL says the same.`,
        async caution() {
            /** @type {Api.RecordLoss[]} */
            const losses = await call("POST", "acls/delete/preview", { body: { acls: [acl] } });
            return lossNotices(losses.filter(({ cause }) => cause !== "permission" && cause !== "denial"));
        },
        act: () => call("POST", "acls/delete", { body: { acls: [acl] } }),
    });
}

/** All ACLs, or those that apply to a topic. @param {View} view @param {string} [topic] */
export async function acls(view, topic) {
    const all = await ifEnforced(view.get("acls", [], { resource_type: topic ? "TOPIC" : undefined, name: topic }));
    return () =>
        table(view, "ACLs", all ?? [], [
            {
                title: "Principal",
                value: (a) => a.principal,
                cell: (a) => h("a", { href: path`#/access/rights?principal=${a.principal}` }, a.principal),
            },
            {
                title: "Permission",
                value: (a) => a.permission,
                cell: (a) => badge(a.permission, a.permission === "DENY" ? "bad" : "good"),
            },
            { title: "Operation", value: (a) => a.operation },
            { title: "Resource", value: (a) => a.resource_type },
            { title: "Name", value: (a) => a.name, cell: nameOf },
            {
                title: "Host",
                value: (a) => a.host,
                cell: (a) => [a.host, a.warning && h("div", {}, badge("warning", "warn"), " ", dim(a.warning))],
                classes: "wrap",
            },
            { title: "", cell: (a) => action("Delete", () => remove(view, a), "quiet.bad") },
        ], {
            tools: all && action("Add ACLs", () => addAcls(view), "primary"),
            none: all
                ? empty(
                    "No ACLs yet",
                    "A producer needs WRITE on its topic. A consumer needs READ on its topic and its group.",
                )
                : unenforced(),
        });
}

/** @param {View} view @param {Api.UserRights} found */
function rightsTable(view, { principal, superUser, openWithoutAcl, rights }) {
    if (superUser) return notice("warn", `${principal} is a super user, and may do everything`, "No ACL limits that.");
    const rest = `Where no row matches, ${openWithoutAcl ? "everything" : "nothing"} is allowed. ` +
        "ACLs for groups count only for yourself, since only authentication tells the groups of a user.";
    return [
        table(view, "rights", rights, [
            { title: "Resource", value: (r) => r.resource_type },
            { title: "Name", value: (r) => r.name, cell: nameOf },
            { title: "From host", value: (r) => r.host },
            { title: "May", cell: (r) => r.operations.join(", ") || badge("nothing", "bad"), classes: "wrap" },
        ], {
            title: `What ${principal} may do`,
            tools: action("Add ACLs", () => addAcls(view, principal), "primary"),
            none: empty("No ACL applies", "Add those of a producer, a consumer or a Streams application."),
        }),
        dim(`The narrowest matching row holds. It includes wider ACLs, those for User:*, and denials. ${rest}`),
    ];
}

/** What one user may do. @param {View} view */
export async function rights(view) {
    const { principal } = view.query, found = principal && await ifEnforced(view.get("acls/rights", [], { principal }));
    /** @param {Event} event */
    function onsubmit(event) {
        event.preventDefault();
        location.hash = view.href(valuesOf(event.target));
    }
    const more = {
        value: principal,
        required: true,
        hint: "Also one who logs in by token or certificate. Press Enter.",
    };
    return () => [
        h("form", { onsubmit }, field("User", "principal", more)),
        principal && (found ? rightsTable(view, found) : unenforced()),
    ];
}
