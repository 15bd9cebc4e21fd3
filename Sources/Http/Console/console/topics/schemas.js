// The newest schemas of a topic's keys and values.
/** @import {View} from "../ui/view.js" */
/** @import {Version} from "../schemas/registry.js" */
import { call, path } from "../lib/api.js";
import { offers } from "../lib/session.js";
import { formatOf, textOf } from "../schemas/registry.js";
import { coloured } from "../ui/highlight.js";
import { card, code, dim, empty, link, stack } from "../ui/parts.js";

/** @param {string} title @param {Version} version */
function schemaCard(title, version) {
    const text = textOf(version), about = dim(`${formatOf(version)}, version ${version.version}`);
    const body = stack(code(text, version.schemaType === "PROTOBUF" ? text : coloured(text)));
    return card(title, [about, link("schemas", version.subject)], body);
}

/** @param {View} view @param {string} topic */
export async function schemas({ signal }, topic) {
    if (!offers("registry")) {
        return () => empty("This broker serves no registry", "Add registry to `strom.admin.services`.");
    }
    /** @param {string} part @returns {Promise<Version | null>} */
    const latest = (part) =>
        call("GET", path`/subjects/${`${topic}-${part}`}/versions/latest`, { signal })
            .catch((error) => error.status === 404 ? null : Promise.reject(error));
    const [value, key] = await Promise.all([latest("value"), latest("key")]);
    return () =>
        value || key
            ? [value && schemaCard("Value", value), key && schemaCard("Key", key)]
            : empty("No schema", "If the values are JSON, this command proposes one:", `strom schema infer ${topic}`);
}
