// The text of a file that the user has chosen.
import { Failure } from "../lib/api.js";
import { bytes } from "../lib/format.js";

/** The most that the broker previews. */
const MAX_BYTES = 8 * 2 ** 20;

/** Stops at the limit, since a small file in gzip can hold gigabytes. @param {ReadableStream<Uint8Array<ArrayBuffer>>} stream */
async function contents(stream) {
    const reader = stream.getReader(), parts = [];
    for (let size = 0; size <= MAX_BYTES;) {
        const { value } = await reader.read().catch(() => {
            throw new Error("The file cannot be read to its end. It may be damaged, or have changed; choose it again.");
        });
        if (!value) return new Uint8Array(await new Blob(parts).arrayBuffer());
        parts.push(value);
        size += value.length;
    }
    await reader.cancel();
    const advice = "Load it in a terminal with `strom table load TOPIC FILE`.";
    throw new Failure(413, `The console loads files of up to ${bytes(MAX_BYTES)}, after unpacking`, advice);
}

/** A byte order mark wins over `encoding`. @param {File} file @param {string} encoding */
export async function textOf(file, encoding) {
    const start = String.fromCharCode(...new Uint8Array(await file.slice(0, 4).arrayBuffer()));
    if (start === "PAR1") {
        throw new Failure(415, "This is a Parquet file", "Load it in Python with `strom.write(url, topic, path)`.");
    }
    if (start === "PK\x03\x04") throw new Failure(415, "This is a workbook or a ZIP archive", "Save its table as CSV.");
    const isPacked = start.startsWith("\x1f\x8b");
    const data = await contents(isPacked ? file.stream().pipeThrough(new DecompressionStream("gzip")) : file.stream());
    const marked = { "255,254": "utf-16le", "254,255": "utf-16be", "239,187": "utf-8" }[`${data.subarray(0, 2)}`];
    try {
        return new TextDecoder(marked ?? (encoding || "utf-8"), { fatal: true }).decode(data);
    } catch {
        throw new Failure(
            415,
            "The file is not Unicode text",
            "If it comes from Excel, choose the encoding Windows-1252.",
        );
    }
}
