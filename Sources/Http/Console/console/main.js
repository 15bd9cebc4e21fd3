// Starts the console, and shows the page that the URL names.
import { Failure, hooks } from "./lib/api.js";
import { h } from "./lib/dom.js";
import { loadSession } from "./lib/session.js";
import { markSection, surround } from "./ui/shell.js";
import { View } from "./ui/view.js";

/** @type {Record<string, (name?: string) => Promise<{show: (view: View, ...parts: string[]) => unknown}>>} */
const PAGES = {
    overview: () => import("./pages/overview.js"),
    topics: (name) => name ? import("./pages/topic.js") : import("./pages/topics.js"),
    groups: (name) => name ? import("./pages/group.js") : import("./pages/groups.js"),
    clients: () => import("./pages/clients.js"),
    schemas: (name) => name ? import("./pages/subject.js") : import("./pages/subjects.js"),
    transactions: () => import("./pages/transactions.js"),
    tables: () => import("./pages/tables.js"),
    cluster: () => import("./pages/cluster.js"),
    access: () => import("./pages/access.js"),
};

hooks.logIn = async () => (await import("./ui/login.js")).logIn();
if (/[?&](state|error)=/.test(location.search)) await (await import("./ui/login.js")).finishSignOn();
const main = document.body.appendChild(h("main", { tabindex: -1 }));
const started = loadSession().then(() => surround(main));
/** @type {View | undefined} */
let current;

async function navigate() {
    current?.leave();
    for (const dialog of document.querySelectorAll("dialog")) if (!dialog.matches(".login")) dialog.close();
    const view = current = new View(main);
    try {
        const [first, ...parts] = view.parts, section = first || "overview";
        if (!Object.hasOwn(PAGES, section)) {
            throw new Failure(404, "There is no such page", "Choose one from the menu.");
        }
        const loading = PAGES[section](parts[0]).catch((error) => Promise.reject(new Failure(0, error.message)));
        const [page] = await Promise.all([loading, started]);
        if (view !== current) return;
        markSection(section);
        scrollTo(0, 0);
        await page.show(view, ...parts);
    } catch (error) {
        view.fail(error);
    }
}

addEventListener("hashchange", navigate);
navigate();
