/** @import {Query} from "../lib/api.js" */
/** @import {Exact, Page} from "./record.js" */
import { Failure, pause } from "../lib/api.js";
import { readPage } from "./record.js";

const PAGE_RECORDS = 50, MOST_SHOWN = 500, MOST_LIVE = 100, POLL_MS = 500;
/** A search goes on for this many of the broker's limits before it asks the user. */
const MOST_ROUNDS = 12;

/** All pages of a query; a gap is an error. @param {string} topic @param {Query} query @param {AbortSignal} signal */
export async function* pages(topic, query, signal) {
    for (let cursor = "";;) {
        const page = await readPage(topic, { ...query, cursor }, signal), [gap] = page.unavailable;
        if (gap) throw new Failure(503, `Partition ${gap.partition} cannot be read: ${gap.message}`);
        // Going backward, deleted records leave no hole: the log only begins later.
        const loss = page.gaps?.find(({ reason }) => reason !== "deleted" || query.direction !== "backward");
        if (loss) throw new Failure(409, `Partition ${loss.partition} cannot be read whole: ${loss.message}`);
        yield page;
        if (page.stopped === "end") return;
        cursor = page.cursor;
    }
}

/** The committed records, by a full scan that finds none. @param {string} topic @param {AbortSignal} signal */
export async function countRecords(topic, signal) {
    let total = 0;
    const query = { filter: "offset is null", isolation: "read_committed" };
    for await (const page of pages(topic, query, signal)) total += page.progress.records;
    return total;
}

/** The records that one query has found so far. */
export class Scan {
    /** @type {Exact[]} */
    records = [];
    /** @type {Page | undefined} */
    page;
    /** Why a page has not simply gone on, by partition. @type {Map<number, string>} */
    gaps = new Map();
    /** @type {unknown} */
    error;
    examined = 0;
    bytes = 0;
    isBusy = false;
    /** Following drops the oldest rows, so the cursor no longer continues the list. */
    hasFollowed = false;
    #stop = new AbortController();
    #view;
    #topic;
    #query;

    /** @param {import("../ui/view.js").View} view @param {string} topic @param {Query} query */
    constructor(view, topic, query) {
        this.#view = view;
        this.#topic = topic;
        this.#query = { ...query, previewBytes: 2048 };
    }

    stop() {
        this.#stop.abort();
    }

    /** Reads the next page, and then what arrives if `follows`. */
    async run(follows = false) {
        this.#stop = new AbortController();
        const signal = AbortSignal.any([this.#stop.signal, this.#view.signal]);
        this.isBusy = true;
        this.error = null;
        try {
            await this.#search(follows ? 1 : MOST_ROUNDS, signal);
            if (follows) await this.#follow(signal);
        } catch (error) {
            this.error = !signal.aborted && error;
        }
        this.isBusy = false;
        this.#view.draw();
    }

    /** @param {Page} page */
    #count(page) {
        this.page = page;
        for (const { partition, message } of page.gaps ?? []) this.gaps.set(partition, message);
        this.examined += page.progress.records;
        this.bytes += page.progress.bytes;
    }

    /** @param {number} rounds @param {AbortSignal} signal */
    async #search(rounds, signal) {
        for (let limit = PAGE_RECORDS; limit > 0 && rounds--;) {
            this.#view.draw();
            const page = await readPage(this.#topic, { ...this.#query, limit, cursor: this.page?.cursor }, signal);
            this.#count(page);
            this.records = [...this.records, ...page.records].slice(-MOST_SHOWN);
            limit -= page.records.length;
            if (page.stopped === "end" || page.unavailable.length) return;
        }
    }

    /**
     * Polls, because a stream would keep one of the six connections that a browser has for all its tabs. It draws a few
     * times a second, however fast records come.
     * @param {AbortSignal} signal
     */
    async #follow(signal) {
        const query = { ...this.#query, direction: "forward", timeoutMs: POLL_MS, cursor: this.page?.start };
        let timer = 0;
        for (this.hasFollowed = true; !signal.aborted;) {
            try {
                const page = await readPage(this.#topic, query, signal);
                this.error = null;
                this.#count(page);
                this.records = [...page.records.reverse(), ...this.records].slice(0, MOST_LIVE);
                query.cursor = page.cursor;
            } catch (error) {
                if (signal.aborted || error instanceof Failure && error.status >= 400 && error.status < 500) {
                    throw error;
                }
                this.error = error instanceof Failure ? error : new Failure(0, "The connection to the broker broke");
            }
            timer ||= setTimeout(() => (timer = 0, this.#view.draw()), 250);
            // With many partitions, even an empty page costs the broker some time.
            const restMs = Math.min(POLL_MS + 10 * (this.page?.progress.elapsedMs ?? 0), 2000);
            if (this.error || this.page?.stopped === "end") await pause(restMs);
        }
    }
}
