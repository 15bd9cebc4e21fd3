// Settings with units, exactly and in both directions: 2419200000 is "4 weeks".
import { bytes, duration, SIZES } from "./format.js";

/** @type {import("./format.js").Units} */
const TIMES = [["week", 6048e5], ["day", 864e5], ["hour", 36e5], ["minute", 6e4], ["second", 1e3], ["ms", 1]];

/** The milliseconds in a setting's own unit, by the end of its name. @type {Record<string, number>} */
const STEPS = { ms: 1, millis: 1, secs: 1e3, seconds: 1e3, minutes: 6e4, hours: 36e5 };
const SIZE = /\.bytes\b|byte_rate$|throttled\.rate$|\.(buffer|receive)\.size$/, LARGEST = "9223372036854775807";

/** The units of a duration or a size, as multiples of its own. @param {string} name @returns {typeof TIMES?} */
function unitsOf(name) {
    const step = Object.entries(STEPS).find(([end]) => name.endsWith(`.${end}`))?.[1];
    if (!step) return SIZE.test(name) ? SIZES : null;
    return TIMES.filter(([, size]) => size >= step).map(([unit, size]) => [unit, size / step]);
}

/** The values that have a word. @param {string} name @returns {[word: string, value: string][]} */
function wordsOf(name) {
    const unlimited = /(?<!delete\.|snapshot\.)retention\.\w+$|merge\.expiry/.test(name) ? "-1" : LARGEST;
    return name.includes("local.retention")
        ? [["unlimited", "-1"], ["as retention", "-2"]]
        : [["unlimited", unlimited]];
}

/** @param {string} name */
export const hintOf = (name) => unitsOf(name) ? `With a unit, such as ${SIZE.test(name) ? "512 MiB" : "30 days"}` : "";

/** Text that `plain` turns into the same value. @param {string} name @param {string} value */
export function exact(name, value) {
    const units = unitsOf(name), word = wordsOf(name).find(([, meant]) => meant === value)?.[0];
    if (word || !units || !/^\d+$/.test(value)) return word ?? value;
    const [unit, size] = units.find(([, size]) => +value && BigInt(value) % BigInt(size) === 0n) ??
        units[units.length - 1];
    const amount = BigInt(value) / BigInt(size);
    return `${amount} ${unit}${amount === 1n || unit === "ms" || units === SIZES ? "" : "s"}`;
}

/** Rounded, if no large unit fits. @param {string} name @param {string} value */
export function readable(name, value) {
    const text = value === LARGEST ? "unlimited" : exact(name, value);
    if (text === value) return text;
    return text.endsWith("B") ? bytes(+value) : text.endsWith(" ms") ? duration(+value) : text;
}

/**
 * What the broker takes for "4 weeks" or "1.5 GiB". It throws for a duration or a size without a unit.
 * @param {string} name @param {string} text
 */
export function plain(name, text, label = name) {
    const units = unitsOf(name), typed = text.trim().toLowerCase();
    const meant = wordsOf(name).find(([word]) => word === typed)?.[1];
    if (!units) return meant && name.endsWith(".messages") ? meant : text;
    if (meant || /^-[12]$/.test(typed)) return meant ?? typed;
    const [, whole, fraction = "", word] = typed.replace(/bytes?$/, "b").match(/^(\d+)(?:\.(\d+))? *([a-z]+)$/) ?? [];
    // Somebody may mean months by "m", and a retention of minutes would delete the records.
    const unit = word && word !== "m" && units.find(([unit]) => `${unit.toLowerCase()}s`.startsWith(word));
    if (!unit) throw new Error(`${label} needs a number and a unit: ${units.map(([unit]) => unit).join(", ")}.`);
    // Rounding up keeps a small fraction from becoming 0.
    const divisor = 10n ** BigInt(fraction.length);
    return String((BigInt(whole + fraction) * BigInt(unit[1]) + divisor - 1n) / divisor);
}
