// What surrounds each page: navigation, account and keys.
import { call } from "../lib/api.js";
import { find, h, withControl } from "../lib/dom.js";
import { session } from "../lib/session.js";
import { recall, remember } from "../lib/storage.js";
import { icon } from "./icons.js";
import { badge, button } from "./parts.js";

export const SECTIONS = [
    "Overview",
    "Topics",
    "Groups",
    "Clients",
    "Schemas",
    "Transactions",
    "Tables",
    "Cluster",
    "Access",
];
const THEMES = ["auto", "light", "dark"];
const { dataset } = document.documentElement;
dataset.theme = recall("localStorage", "theme") ?? "auto";

const jump = async () => (await import("./jump.js")).jump();

/** @param {HTMLElement} control */
function nextTheme(control) {
    dataset.theme = THEMES[(THEMES.indexOf(dataset.theme ?? "") + 1) % THEMES.length];
    remember("localStorage", "theme", dataset.theme);
    control.textContent = `Theme: ${dataset.theme}`;
}

async function logOut() {
    const { revoked } = await call("POST", "logout");
    remember("sessionStorage", "unrevoked", !revoked);
    remember("sessionStorage", "lags", null);
    location.reload();
}

/** @param {number} step */
function focusRow(step) {
    const rows = [...document.querySelectorAll("main tbody tr:has(a)")];
    const next = rows[rows.findIndex((row) => row.contains(document.activeElement)) + step];
    if (next) find("a", next)?.focus();
}

/** @type {Record<string, (() => unknown) | undefined>} */
const KEYS = {
    "/": () => find("main [type=search]")?.focus(),
    j: () => focusRow(1),
    k: () => focusRow(-1),
    Escape: () => find("main [aria-label=Close]")?.click(),
};

/** @param {KeyboardEvent} event */
function press(event) {
    const isTyping = document.activeElement?.matches("input, select, textarea");
    const act = event.ctrlKey || event.metaKey ? event.key === "k" && jump : !isTyping && KEYS[event.key];
    if (!act || event.altKey || find("dialog")) return;
    event.preventDefault();
    act();
}

/** @param {HTMLElement} main */
export function surround(main) {
    const links = SECTIONS.map((label) => {
        const name = /** @type {import("./icons.js").Icon} */ (label.toLowerCase());
        return h("a", { href: `#/${name}` }, icon(name), label);
    });
    main.before(h("header.side", {}, [
        button("Skip to the page", () => main.focus(), "unseen"),
        h("a.brand", { href: "#/" }, h("img", { src: "icon.svg", alt: "", width: 24, height: 24 }), "Strom"),
        session.name && h("strong.cluster-name", { title: "The name of this cluster" }, session.name),
        button([icon("search"), "Go to", h("kbd", {}, "Ctrl K")], jump, "jump"),
        h("nav", { "aria-label": "Sections" }, links),
        h("div.account", {}, [
            session.readOnly && badge("Read-only", "warn"),
            session.user && h("strong.minor", {}, session.user.replace(/^User:/, "")),
            session.canLogOut && button("Log out", logOut, "quiet"),
            h("button.quiet", { onclick: withControl(nextTheme) }, `Theme: ${dataset.theme}`),
            h("small", {}, `Strom ${session.version} · node ${session.node}`),
        ]),
    ]));
    main.after(h("div.toasts", { role: "status" }));
    addEventListener("keydown", press);
}

/** @param {string} section */
export function markSection(section) {
    for (const link of document.querySelectorAll(".side nav a")) {
        link.ariaCurrent = link.getAttribute("href") === `#/${section}` ? "page" : null;
    }
}
