// The lags that this tab has seen, after those that the broker has sampled before.
/** @import {View} from "../ui/view.js" */
import { duration, rounded, sum } from "../lib/format.js";
import { recall, remember } from "../lib/storage.js";

const MOST_SAMPLES = 120, KEPT_MS = 3600_000, TREND_MS = 60_000;

/** @type {Map<string, [number, number][]>} */
const lags = new Map(recall("sessionStorage", "lags"));

/** @type {Map<string, number[][]>} */
const past = new Map();

/** Returns the groups with a past. Pages are drawn without one if that fails. @param {View} view @param {string} [group] */
export async function loadPast(view, group) {
    const { groups } = await view.get("history/lags", [], { group }).catch(() => ({ groups: [] }));
    for (const { group, samples } of groups) past.set(`/${group}`, samples);
    return groups;
}

/** The broker keeps no past for a single topic. @param {string} group @returns {[number, number][]} */
export function samplesOf(group, topic = "") {
    const key = `${topic}/${group}`, own = lags.get(key) ?? [];
    /** @type {[number, number][]} */
    const sampled = (past.get(key) ?? []).map(([time, lag]) => [time, lag]);
    return [...sampled, ...own].sort(([one], [other]) => one - other);
}

/** @param {{group: string, unread: number?}[]} groups */
export function note(groups, topic = "") {
    for (const { group, unread: lag } of groups) {
        const now = Date.now(), kept = (lags.get(`${topic}/${group}`) ?? []).filter(([time]) => time > now - KEPT_MS);
        if (lag !== null) lags.set(`${topic}/${group}`, [...kept.slice(1 - MOST_SAMPLES), [now, lag]]);
    }
    remember("sessionStorage", "lags", [...lags]);
}

/** The slope of a line fitted to the last minute, since each commit makes the lag jump. @param {[number, number][]} samples */
export function trendOf(samples) {
    const [end, lag] = samples.at(-1) ?? [0, 0], recent = samples.filter(([time]) => time > end - TREND_MS);
    if (!lag) return { text: end ? "caught up" : "unknown", tone: "dim" };
    if (end - recent[0][0] < 3000) return { text: "measuring…", tone: "dim" };
    const middle = sum(recent, ([time]) => time) / recent.length;
    const rate = 1000 * sum(recent, ([time, value]) => (time - middle) * (value - lag)) /
        sum(recent, ([time]) => (time - middle) ** 2);
    if (Math.abs(rate) < 0.01) return { text: "steady", tone: "dim" };
    if (rate > 0) return { text: `rising ${rounded(rate)}/s`, tone: "warn" };
    return { text: `falling ${rounded(-rate)}/s`, tone: "good", rest: duration(lag / -rate * 1000) };
}
