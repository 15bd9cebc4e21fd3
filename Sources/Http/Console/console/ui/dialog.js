// Dialogs. One that fails stays open, with what was typed.
/** @import {Child} from "../lib/dom.js" */
/** @import {Values} from "./form.js" */
import { find, h, patch } from "../lib/dom.js";
import { session } from "../lib/session.js";
import { check, field, valuesOf } from "./form.js";
import { button, failure, notice, prose, toast } from "./parts.js";

/** @param {string} title @param {string} classes @param {Child} content */
export function modal(title, classes, content) {
    const dialog = /** @type {HTMLDialogElement} */ (h(`dialog.${classes}`, { "aria-label": title }, content));
    dialog.onclose = () => dialog.remove();
    document.body.append(dialog);
    dialog.showModal();
    return dialog;
}

/** Stays until it is closed, unlike a toast. @param {string} title @param {string} text */
export function warn(title, text) {
    const close = button("Close", () => dialog.close(), "end");
    const dialog = modal(title, "", h("div.stack", {}, notice("warn", title, prose(text)), close));
}

/**
 * @typedef {object} Question
 * @property {string} title
 * @property {string} verb
 * @property {(values: Values) => Child} body is drawn again when a choice changes
 * @property {(values: Values) => Promise<Child>} [preview] must be seen before `act`, again after each change
 * @property {(values: Values) => Promise<Child>} [loss] what `act` would delete, if anything; it must be accepted first
 * @property {(values: Values) => Promise<Child>} [caution] what to know before `act`, if anything; it must be seen first
 * @property {(values: Values, progress: Progress) => Promise<unknown>} act may return the text of a toast
 * @property {string} [done] the text of the toast otherwise
 * @property {boolean} [destroys]
 * @property {boolean} [wide]
 */
/** @typedef {{signal: AbortSignal, say: (text: string) => void}} Progress */

/** @param {{refresh: () => unknown}?} view @param {Question} question */
export function ask(view, { title, verb, body, preview, loss, caution, act, done, destroys, wide }) {
    const closed = new AbortController(), fields = h("div.stack", {}, body({}));
    const outcome = h("div.stack", { "aria-live": "polite" });
    const submit = h(`button.primary.${destroys ? "bad" : ""}`, {}, preview ? "Preview" : verb);
    // A double click must not go past the preview.
    submit.onclick = (event) => event.detail < 2;
    let previewed = "";

    /** @param {Child} content */
    const say = (content) => patch(outcome, content);

    async function proceed() {
        const values = valuesOf(form);
        const shown = previewed !== JSON.stringify(values) && await (preview ?? loss ?? caution)?.(values);
        // The user may have left, or typed on, while the broker counted.
        if (!dialog.open || JSON.stringify(valuesOf(form)) !== JSON.stringify(values)) return;
        if (shown) {
            say([shown, loss && check("Delete these records for good", "", { required: true })]);
            previewed = JSON.stringify(values);
            submit.textContent = verb;
            return;
        }
        const result = await act(values, { signal: closed.signal, say });
        dialog.close();
        toast(done ?? String(result));
        view?.refresh();
    }

    const buttons = h("div.row.end", {}, button("Cancel", () => dialog.close()), submit);
    const place = session?.name && h("div", {}, "In the cluster ", h("strong.cluster-name", {}, session.name));
    const form = h("form.stack", {}, h("h2", {}, title), place, fields, outcome, buttons);
    form.onsubmit = async (event) => {
        event.preventDefault();
        find("[role=alert]", outcome)?.remove();
        submit.toggleAttribute("disabled", true);
        await proceed().catch((error) => dialog.open ? say(failure(error)) : toast(error.message));
        submit.toggleAttribute("disabled", false);
        if (document.activeElement === document.body) submit.focus();
    };
    form.oninput = ({ target }) => {
        if (target instanceof HTMLSelectElement) patch(fields, body(valuesOf(form)));
        if (!previewed || target instanceof Node && outcome.contains(target)) return;
        say(previewed = "");
        submit.textContent = preview ? "Preview" : verb;
    };
    const dialog = modal(title, wide ? "wide" : "", form);
    dialog.addEventListener("close", () => closed.abort());
    find("input, select, textarea", fields)?.focus();
}

/** The losses that a preview has found, in the broker's words. @param {Api.RecordLoss[]} losses */
export const lossNotices = (losses) =>
    losses.length > 0 && losses.map(({ text }) => notice("bad", prose(`This ${text}.`)));

/**
 * Says what will be lost, and with `typed` asks for that name. `losses` come from a preview, and `loses` adds to them.
 * @param {{refresh: () => unknown}?} view
 * @param {Omit<Question, "body"> & {losses?: Api.RecordLoss[], loses?: string, typed?: string, more?: Question["body"]}} question
 */
export function confirmLoss(view, { losses = [], loses, typed, more, act, ...question }) {
    // A double click asks twice for the preview.
    if (find("dialog[open]", document.body)) return;
    ask(view, {
        ...question,
        destroys: true,
        body: (
            values,
        ) => [
            lossNotices(losses),
            loses && notice(losses.length ? "info" : "bad", loses),
            more?.(values),
            typed && field(`Type ${typed} to confirm`, "typed", { required: true }),
        ],
        act(values, progress) {
            if (values.typed !== typed) throw new Error(`That is not ${typed}. Nothing was changed.`);
            return act(values, progress);
        },
    });
}
