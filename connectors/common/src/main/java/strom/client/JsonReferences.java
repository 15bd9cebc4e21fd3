package strom.client;

import java.net.URI;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/** Finds what each $ref of a JSON Schema points to, also in the schemas of other subjects. */
final class JsonReferences {
    /** The schemas by the names of their references, and by their ids. */
    private final Map<String, Json> documents = new HashMap<>();

    private final Map<Object, Json> targets = new IdentityHashMap<>();

    /** Takes the result of {@link #fetch}. */
    JsonReferences(Json root, Map<String, String> referenced) {
        Map<String, Json> named = new HashMap<>(Map.of("", root));
        referenced.forEach((name, text) -> named.put(name, Json.parse(text)));
        named.forEach((name, document) -> documents.put(address(name, document), document));
        documents.putAll(named);
        named.forEach((name, document) -> link(document, document, address(name, document)));
    }

    /** The texts of all schemas that a version refers to, by the names of their references. */
    static HashMap<String, String> fetch(Api api, Json version) {
        HashMap<String, String> texts = new HashMap<>();
        fetch(api, version, texts);
        return texts;
    }

    private static void fetch(Api api, Json version, Map<String, String> texts) {
        for (Json reference : version.get("references").items()) {
            String name = reference.get("name").text();
            if (!texts.containsKey(name)) {
                String path =
                        String.format(
                                "/subjects/%s/versions/%s?deleted=true&referenceFormat=qualified",
                                Api.escape(reference.get("subject").text()),
                                reference.get("version"));
                Json found = readable(api, path);
                if (found.has("schema")) {
                    texts.put(name, found.get("schema").text());
                    fetch(api, found, texts);
                }
            }
        }
    }

    /**
     * A writer needs no permission on other subjects, so one that it may not read stays unknown.
     */
    private static Json readable(Api api, String path) {
        try {
            return api.call("GET", path, null);
        } catch (StromException error) {
            if (error.status() != 403) {
                throw error;
            }
            return new Json(null);
        }
    }

    /** What a schema's $ref points to; null for one that has none, or whose target is unknown. */
    Json target(Json schema) {
        return targets.get(schema.value);
    }

    private static String address(String name, Json document) {
        return document.has("$id") ? document.get("$id").text().replaceFirst("#$", "") : name;
    }

    private void link(Json part, Json document, String base) {
        if (part.get("$ref").value instanceof String) {
            String[] halves = part.get("$ref").text().split("#", 2);
            Json found = halves[0].isEmpty() ? document : document(halves[0], base);
            for (String step : halves.length < 2 ? new String[0] : halves[1].split("/")) {
                found = step.isEmpty() ? found : member(found, step);
            }
            targets.put(part.value, found.value == null ? null : found);
        }
        part.items().forEach(item -> link(item, document, base));
        part.textMembers().keySet().forEach(name -> link(part.get(name), document, base));
    }

    private Json document(String name, String base) {
        try {
            return documents.getOrDefault(
                    URI.create(base).resolve(name).toString(),
                    documents.getOrDefault(name, new Json(null)));
        } catch (IllegalArgumentException notUri) {
            return documents.getOrDefault(name, new Json(null));
        }
    }

    /** Takes one step of a JSON Pointer. */
    private static Json member(Json parent, String step) {
        List<Json> items = parent.items();
        return step.matches("\\d{1,9}") && Integer.parseInt(step) < items.size()
                ? items.get(Integer.parseInt(step))
                : parent.get(step.replace("~1", "/").replace("~0", "~"));
    }
}
