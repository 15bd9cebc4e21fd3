package strom.client;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Puts back the null members that a JSON Schema requires; a row's JSON leaves out all of them. */
final class RequiredMembers {
    private static final int MAX_STEPS = 8;

    private final Json root;

    RequiredMembers(Json root) {
        this.root = root;
    }

    Object addTo(Object value) {
        return addTo(value, root);
    }

    private Object addTo(Object value, Json given) {
        if (given.value == null || !(value instanceof Map || value instanceof List)) {
            return value;
        }
        Json schema = withoutNull(given);
        if (value instanceof List) {
            List<Object> items = new ArrayList<>((List<?>) value);
            items.replaceAll(item -> addTo(item, schema.get("items")));
            return items;
        }
        Json named = schema.get("properties");
        Map<Object, Object> members = new LinkedHashMap<>((Map<?, ?>) value);
        members.replaceAll(
                (name, member) ->
                        addTo(
                                member,
                                named.has((String) name)
                                        ? named.get((String) name)
                                        : schema.get("additionalProperties")));
        for (String name : schema.get("required").texts()) {
            if (members.putIfAbsent(name, null) == null
                    && !referent(named.get(name)).toString().contains("\"null\"")) {
                throw new StromException(
                        "Cannot write the column " + name + ": its field cannot be null.");
            }
        }
        return members;
    }

    /** Follows references, and unions of null and one other branch. */
    private Json withoutNull(Json given) {
        Json schema = given;
        for (int step = 0; step < MAX_STEPS; step++) {
            schema = referent(schema);
            List<Json> branches =
                    new ArrayList<>(schema.get(schema.has("anyOf") ? "anyOf" : "oneOf").items());
            branches.removeIf(branch -> branch.get("type").text().equals("null"));
            if (branches.size() != 1) {
                break;
            }
            schema = branches.get(0);
        }
        return schema;
    }

    private Json referent(Json schema) {
        String reference = schema.get("$ref").text();
        if (!reference.startsWith("#")) {
            return schema;
        }
        Json found = root;
        for (String name : reference.substring(1).split("/")) {
            found = name.isEmpty() ? found : found.get(name);
        }
        return found;
    }
}
