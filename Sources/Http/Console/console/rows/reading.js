// The fields that say how a file is written. Their hints are the options of `strom table load`, which the broker's errors name.
/** @import {Choices, Values} from "../ui/form.js" */
import { check, choice, field } from "../ui/form.js";
import { row } from "../ui/parts.js";

/** A comma between parentheses is part of a type. @param {string} text */
export const listed = (text = "") => text.split(/,(?![^(]*\))/).map((item) => item.trim()).filter(Boolean);

/** @param {string} label @param {string} name @param {string} hint @param {Choices} choices */
const automatic = (label, name, hint, choices) => choice(label, name, { "": "automatic", ...choices }, undefined, hint);

/** @param {string} label @param {string} name @param {string} hint */
const counted = (label, name, hint) => field(label, name, { type: "number", min: 0, placeholder: "automatic", hint });

export const readingFields = () => [
    row(
        choice("Encoding", "encoding", { "": "Unicode", "windows-1252": "Windows-1252" }, undefined, "--encoding"),
        automatic("Delimiter", "delimiter", "--delimiter", { ",": "Comma", ";": "Semicolon", "\t": "Tab", "|": "Bar" }),
        automatic("Decimals", "decimal", "--decimal", { ".": "1.5", ",": "1,5" }),
        automatic("Dates", "dates", "--dates", { dmy: "Day first (dmy)", mdy: "Month first (mdy)" }),
        automatic("Quotation marks", "quotes", "--quotes, --no-quotes", { yes: "Enclose cells", no: "Are characters" }),
    ),
    row(
        counted("Lines to skip", "skipLines", "--skip-lines"),
        counted("First rows to skip", "skipFirstRows", "--skip-first-rows"),
        counted("Last rows to skip", "skipLastRows", "--skip-last-rows"),
    ),
    row(
        field("Columns, if the file has no header", "header", { placeholder: "id, item, price", hint: "--header" }),
        field("Cells without a value", "nulls", { placeholder: "#DIV/0!, -", hint: "--null" }),
    ),
    row(
        check("Keep blanks (--keep-blanks)", "keepBlanks"),
        check("The last row of a key wins (--last-row-wins)", "lastRowWins"),
    ),
];

/** The members of the preview's request; those without a value are empty texts or undefined. @param {Values} values */
export const readingOptions = (values) => ({
    delimiter: values.delimiter,
    decimal: values.decimal,
    dates: values.dates,
    quotes: values.quotes && values.quotes === "yes",
    skipLines: values.skipLines && Number(values.skipLines),
    skipFirstRows: values.skipFirstRows && Number(values.skipFirstRows),
    skipLastRows: values.skipLastRows && Number(values.skipLastRows),
    header: values.header && listed(values.header),
    nulls: values.nulls && listed(values.nulls),
    keepBlanks: values.keepBlanks && true,
    lastRowWins: values.lastRowWins && true,
});
