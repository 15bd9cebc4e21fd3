/** @import {Child} from "../lib/dom.js" */
/** @import {View} from "./view.js" */
import { Failure } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { failure } from "./parts.js";

/** Loads a part of a page, and gives what draws it. @typedef {(view: View) => Promise<() => Child> | (() => Child)} Part */

/**
 * A page with tabs. One that the user may not see leaves the way to the others open.
 * @param {View} view @param {string} base @param {string} current @param {Part} head @param {Record<string, Part>} tabs
 * @param {Record<string, string>} routes of the tabs whose route is not their label in lower case
 */
export function showTabs(view, base, current, head, tabs, routes = {}) {
    /** @param {string} label */
    const routeOf = (label) => routes[label] ?? label.toLowerCase();
    const labels = Object.keys(tabs), chosen = labels.find((label) => routeOf(label) === current);
    async function body() {
        if (!chosen) throw new Failure(404, "There is no such tab", "Choose one above.");
        return await tabs[chosen](view);
    }
    /** @param {string} label */
    const tab = (label) =>
        h("a", { href: `${base}/${routeOf(label)}`, "aria-current": label === chosen && "page" }, label);
    return view.show(
        () => Promise.all([head(view), body().catch((error) => () => failure(error))]),
        ([top, rest]) => [top(), h("nav.tabs", { "aria-label": "Tabs" }, labels.map(tab)), rest()],
    );
}
