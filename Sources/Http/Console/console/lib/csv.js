// CSV whose cells stay text. A spreadsheet that splits at another separator does not see our quotes, so a cell can
// begin after any separator or line break within a value. An apostrophe there keeps it from running as a formula.
import { plural } from "./format.js";

const AFTER_SEPARATOR = /(?=[=+\-@])(?<=(?:^|[,;|\t\r\n])[\s"]*)/g;
/** Prose and JSON are full of spaces and colons, so a lone sign and a plain number stay as they are after those. */
const AFTER_WORD = /(?=[=+\-@])(?:(?<=:[\s"]*)|(?<= "*)(?!. ))(?![+-][\d.]+(?:[ "}\]]|, ?"|$))/g;

/** @param {string} cell */
export const guardAnywhere = (cell) => cell.replace(AFTER_SEPARATOR, "'").replace(AFTER_WORD, "'");

/** The apostrophes of one file. */
export class Apostrophes {
    #count = 0;
    #guard;

    /** @param {((cell: string) => string)?} guard null for exact values */
    constructor(guard) {
        this.#guard = guard;
    }

    /** @param {string} cell */
    add(cell) {
        const guarded = this.#guard?.(cell) ?? cell;
        this.#count += +(guarded !== cell);
        return guarded;
    }

    /** The end of a sentence about the file. */
    get note() {
        return this.#count ? `, with an apostrophe against formulas in ${plural(this.#count, "cell")}` : "";
    }
}

/** @param {(string | null)[]} cells @param {Apostrophes} apostrophes */
export const csvLine = (cells, apostrophes) =>
    cells.map((cell) => cell === null ? "" : `"${apostrophes.add(cell).replaceAll('"', '""')}"`) + "\r\n";
