/** @import {View} from "../ui/view.js" */
import { call, path } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { ask, confirmLoss } from "../ui/dialog.js";
import { field } from "../ui/form.js";
import { action, empty } from "../ui/parts.js";
import { table } from "../ui/table.js";

/** @param {View} view @param {string} [name] */
function edit(view, name) {
    ask(view, {
        title: name ? `Change the password of ${name}` : "Add a user",
        verb: "Save",
        done: "Saved",
        body: () => [
            name ? "Clients with the old password can no longer log in." : field("Name", "name", { required: true }),
            field("Password", "password", { type: "password", required: true, autocomplete: "new-password" }),
        ],
        act: (body) => name ? call("PUT", path`users/${name}/password`, { body }) : call("POST", "users", { body }),
    });
}

/** @param {View} view @param {string} name */
async function remove(view, name) {
    confirmLoss(view, {
        title: "Delete the user",
        verb: "Delete",
        done: "Deleted",
        losses: await call("POST", path`users/${name}/delete/preview`),
        loses: `Nobody can log in as ${name} after this. Its ACLs, quotas and open connections stay.`,
        act: () => call("DELETE", path`users/${name}`),
    });
}

/** @param {View} view */
export async function users(view) {
    const all = await view.get("users");
    return () =>
        table(view, "users", all, [
            {
                title: "User",
                value: (u) => u.name,
                cell: (u) => h("a", { href: path`#/access/rights?principal=User:${u.name}` }, u.name),
            },
            { title: "Mechanisms", value: (u) => u.mechanisms.join(", "), classes: "minor" },
            {
                title: "",
                cell: (
                    u,
                ) => [
                    action("Change password", () => edit(view, u.name), "quiet"),
                    action("Delete", () => remove(view, u.name), "quiet.bad"),
                ],
            },
        ], {
            tools: action("Add user", () => edit(view), "primary"),
            none: empty(
                "No users yet",
                "Users log in by SCRAM, on a listener with `SASL_SSL` or `SASL_PLAINTEXT`.",
                "strom user add admin",
            ),
        });
}
