package strom.client;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Puts back the null members that a JSON Schema requires; a row's JSON leaves out all of them. */
final class RequiredMembers {
    private static final int MAX_STEPS = 8;

    private final Json root;

    private final JsonReferences references;

    RequiredMembers(Json root, JsonReferences references) {
        this.references = references;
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
                    && !allowsNull(named.get(name), MAX_STEPS)) {
                throw new StromException(
                        "Cannot write the column " + name + ": its field cannot be null.");
            }
        }
        return members;
    }

    private boolean allowsNull(Json schema, int steps) {
        if (steps == 0 || schema.has("$ref")) {
            Json target = references.target(schema);
            return steps > 0 && target != null && allowsNull(target, steps - 1);
        }
        Json type = schema.get("type");
        List<Json> branches = branches(schema);
        return (type.value == null || type.text().equals("null") || type.texts().contains("null"))
                && schema.get("const").value == null
                && (!schema.has("enum")
                        || schema.get("enum").items().stream().anyMatch(each -> each.value == null))
                && (branches.isEmpty()
                        || branches.stream().anyMatch(each -> allowsNull(each, steps - 1)))
                && schema.get("allOf").items().stream()
                        .allMatch(each -> allowsNull(each, steps - 1));
    }

    private static List<Json> branches(Json schema) {
        return schema.get(schema.has("anyOf") ? "anyOf" : "oneOf").items();
    }

    /** Follows references, and unions of null and one other branch. */
    private Json withoutNull(Json given) {
        Json schema = given;
        for (int step = 0; step < MAX_STEPS; step++) {
            Json target = references.target(schema);
            List<Json> next = new ArrayList<>(target == null ? branches(schema) : List.of(target));
            next.removeIf(branch -> branch.get("type").text().equals("null"));
            if (next.size() != 1) {
                break;
            }
            schema = next.get(0);
        }
        return schema;
    }
}
