/** @import {View} from "../ui/view.js" */
/** @import {Version} from "../schemas/registry.js" */
import { call, optional, path } from "../lib/api.js";
import { h, withControl } from "../lib/dom.js";
import { comparison } from "../schemas/comparison.js";
import { changeLevel, formatOf, register, textOf } from "../schemas/registry.js";
import { confirmLoss } from "../ui/dialog.js";
import { select } from "../ui/form.js";
import { coloured } from "../ui/highlight.js";
import { action, card, code, facts, heading, link, pairs, stack } from "../ui/parts.js";

/** @param {View} view @param {string} subject */
async function load({ signal, query }, subject) {
    /** @type {number[]} */
    const numbers = await call("GET", path`/subjects/${subject}/versions`, { signal });
    /** @param {string | number} number @returns {Promise<Version>} */
    const version = (number) => call("GET", path`/subjects/${subject}/versions/${number}`, { signal });
    const shown = await version(query.version ?? "latest");
    const earlier = query.against ?? numbers.findLast((number) => number < shown.version);
    const config = await optional(call("GET", path`/config/${subject}`, { signal, query: { defaultToGlobal: true } }));
    return { numbers, shown, other: earlier ? await version(earlier) : null, level: config?.compatibilityLevel };
}

/** @param {View} view @param {string} subject @param {number} [version] */
async function remove(view, subject, version) {
    confirmLoss(view, {
        title: version ? `Delete version ${version}` : "Delete the subject",
        verb: "Delete",
        losses: await call("POST", "subjects/delete/preview", { body: { subject, version } }),
        loses: "Producers can no longer look up a deleted schema. Written records stay readable.",
        done: "Deleted",
        async act() {
            await call("DELETE", path`/subjects/${subject}` + (version ? `/versions/${version}` : ""));
            location.hash = version ? path`#/schemas/${subject}` : "#/schemas";
        },
    });
}

/** @param {View} view @param {string} subject */
export const show = (view, subject) =>
    view.show(() => load(view, subject), ({ numbers, shown, other, level }) => {
        /** @param {string} label @param {string} name @param {number} chosen */
        function picker(label, name, chosen) {
            const onchange = withControl(({ value }) => location.hash = view.href({ against: "", [name]: value }));
            return h("label.check", {}, label, select(numbers.map(String), `${chosen}`, { onchange }));
        }
        const text = textOf(shown), { references = [] } = shown;
        const tools = [
            picker("Version", "version", shown.version),
            numbers.length > 1 && action("Delete version", () => remove(view, subject, shown.version), "bad"),
        ];
        const changes = other && stack(comparison(textOf(other), text));
        const referred = pairs(references.map((r) => [r.name, [link("schemas", r.subject), `, version ${r.version}`]]));
        return [
            heading(subject, {
                under: "Schemas",
                actions: [
                    action("Delete subject", () => remove(view, subject), "bad"),
                    level && action("Change compatibility", () => changeLevel(view, path`/config/${subject}`, level)),
                    action("Add version", () => register(view, shown), "primary"),
                ],
            }),
            facts({ Format: formatOf(shown), Versions: numbers.length, Id: shown.id, Compatibility: level }),
            h(other ? "div.charts" : "div", {}, [
                card("Schema", tools, stack(code(text, shown.schemaType === "PROTOBUF" ? text : coloured(text)))),
                other && card("Changes", picker("Compared with", "against", other.version), changes),
            ]),
            references.length > 0 && card("References", null, stack(referred)),
        ];
    }, 30_000);
