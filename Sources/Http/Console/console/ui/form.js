// Controls with labels.
/** @import {Attributes} from "../lib/dom.js" */
/** @import {View} from "./view.js" */
import { h, withControl } from "../lib/dom.js";

/** @typedef {Record<string, string>} Values */
/** @typedef {string[] | Values} Choices values, or their labels by value */

let controls = 0;

/** @param {string} label @param {HTMLElement} control @param {string} [hint] */
function labelled(label, control, hint) {
    const id = control.id = `control-${++controls}`;
    if (hint) control.setAttribute("aria-describedby", `${id}-hint`);
    return h("div.field", {}, h("label", { for: id }, label), control, hint && h("small", { id: `${id}-hint` }, hint));
}

/** An input, or with `rows` a text area. @param {string} label @param {string} name @param {Attributes & {hint?: string}} more */
export function field(label, name, { hint, value, ...more } = {}) {
    const all = { name, autocomplete: "off", autocapitalize: "off", spellcheck: "false", ...more };
    return labelled(label, more.rows ? h("textarea", all, `${value ?? ""}`) : h("input", { ...all, value }), hint);
}

/** @param {Choices} choices @param {string | undefined} chosen @param {Attributes} attributes */
export function select(choices, chosen, attributes) {
    const entries = Array.isArray(choices) ? choices.map((value) => [value, value]) : Object.entries(choices);
    entries.sort(([one], [other]) => +!other - +!one);
    return h(
        "select",
        attributes,
        entries.map(([value, text]) => h("option", { value, selected: value === chosen }, text)),
    );
}

/** @param {string} label @param {string} name @param {Choices} choices @param {string} [chosen] @param {string} [hint] */
export const choice = (label, name, choices, chosen, hint) => labelled(label, select(choices, chosen, { name }), hint);

/** @param {string} label @param {string} name @param {Attributes} [more] */
export const check = (label, name, more) =>
    h("label.check", {}, h("input", { type: "checkbox", name, ...more }), label);

/** A checkbox that is kept in the URL. @param {View} view @param {string} label @param {string} name */
export function toggle(view, label, name) {
    const onchange = withControl(({ checked }) => {
        view.set({ [name]: checked ? "1" : "" });
        view.refresh();
    });
    return check(label, name, { checked: !!view.query[name], onchange });
}

/** Attributes of a field. */
export const LIST_OF_NUMBERS = { pattern: " *\\d+( *, *\\d+)* *", title: "Numbers with commas between them" };
export const LOCAL_TIME = { type: "datetime-local", step: "0.001", required: true, hint: "In your time zone" };

/** @param {string} [text] */
export const numbers = (text) => text ? text.split(",").map(Number) : undefined;

/** @param {EventTarget?} form */
export const valuesOf = (
    form,
) => /** @type {Values} */ (Object.fromEntries(new FormData(/** @type {HTMLFormElement} */ (form))));
