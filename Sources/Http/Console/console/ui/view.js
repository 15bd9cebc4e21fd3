/** @import {Child} from "../lib/dom.js" */
/** @import {Query} from "../lib/api.js" */
import { call, search } from "../lib/api.js";
import { h, patch } from "../lib/dom.js";
import { session } from "../lib/session.js";
import { button, failure, heading } from "./parts.js";

/** One visit of a URL. A page is a function of its data and the URL's query, and is drawn again when either changes. */
export class View {
    #left = new AbortController();
    /** Ends calls when the user leaves. */
    signal = this.#left.signal;
    #root;
    #route;
    /** @type {(() => Child)?} */
    #render = null;
    /** @type {unknown} */
    #error = null;
    /** Loads the data again. */
    refresh = () => Promise.resolve(location.reload());

    /** @param {HTMLElement} root */
    constructor(root) {
        const [route, ...query] = location.hash.split("?");
        this.#root = root;
        this.#route = route || "#/";
        /** @type {Record<string, string | undefined>} */
        this.query = Object.fromEntries(new URLSearchParams(query.join("?")));
        root.ariaBusy = "true";
    }

    get parts() {
        return this.#route.slice(2).split("/").map(decodeURIComponent);
    }

    leave() {
        this.#left.abort();
    }

    /** @type {Api.Get} */
    get = (route, names = [], query = {}) => {
        const rest = names.map(encodeURIComponent);
        return call("GET", route.replace(/\{\w+\}/g, () => rest.shift() ?? ""), { query, signal: this.signal });
    };

    /** @param {Query} changes */
    href(changes) {
        return this.#route + search({ ...this.query, ...changes });
    }

    /** Changes the query without loading. Back undoes a step. @param {Record<string, string>} changes */
    set(changes, isStep = false) {
        if (this.signal.aborted) return;
        Object.assign(this.query, changes);
        if (location.hash !== this.href({})) history[isStep ? "pushState" : "replaceState"](null, "", this.href({}));
        this.draw();
    }

    /**
     * Loads and draws, and repeats that while the tab is visible. Slow answers are asked for less often.
     * @template T @param {() => Promise<T>} load @param {(data: T) => Child} render
     */
    show(load, render, everyMs = 5000) {
        let timer = 0, latest = 0;
        const tick = () => document.hidden && !this.signal.aborted ? timer = setTimeout(tick, 500) : this.refresh();
        this.refresh = async () => {
            if (this.signal.aborted) return;
            const turn = ++latest, begun = Date.now();
            clearTimeout(timer);
            const [result] = await Promise.allSettled([load()]);
            if (turn !== latest) return;
            timer = setTimeout(tick, Math.max(everyMs, Math.min(4 * (Date.now() - begun), 15_000)));
            if (result.status === "rejected") return this.fail(result.reason);
            this.#render = () => render(result.value);
            this.#error = null;
            this.draw();
        };
        return this.refresh();
    }

    /** @param {unknown} error */
    fail(error) {
        this.#error = error;
        this.draw();
    }

    draw() {
        if (!this.#render && !this.#error) return;
        if (this.signal.aborted) return;
        const root = this.#root, isFirst = root.ariaBusy;
        const stale = this.#render && "What you see may be out of date.";
        const retry = h("div.row", {}, button("Try again", () => this.refresh()), stale);
        const problem = this.#error != null && failure(this.#error, retry);
        const page = this.#render?.() ?? [heading("This page cannot be shown"), problem];
        if (isFirst) root.replaceChildren();
        patch(root, [h("div", { hidden: !(stale && problem) }, stale && problem), page]);
        root.ariaBusy = null;
        document.title = `${root.querySelector("h1")?.textContent} · ${session?.name ?? "Strom"}`;
        if (isFirst && document.activeElement === document.body) root.focus({ preventScroll: true });
    }
}
