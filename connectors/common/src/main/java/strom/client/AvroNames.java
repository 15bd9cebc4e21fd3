package strom.client;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The named types of an Avro schema, as the registry prints it: each is defined at its first use.
 *
 * <p>What a name means depends on the namespace around it. So the schema is copied with full names
 * only, and a part of that copy needs no context.
 */
final class AvroNames {
    private static final Set<String> PRIMITIVES =
            Set.of("null", "boolean", "int", "long", "float", "double", "bytes", "string");

    private final Map<String, Json> definitions = new HashMap<>();

    /** The schema with full names, in which an `error` is a record. */
    final Json root;

    AvroNames(Json schema) {
        root = new Json(qualified(schema, ""));
    }

    /** The definition of a type within {@link #root}, which may be given by its name. */
    Json resolve(Json type) {
        return definitions.getOrDefault(type.text(), type);
    }

    private Object qualified(Json type, String namespace) {
        if (type.value instanceof List) {
            return type.items().stream()
                    .map(branch -> qualified(branch, namespace))
                    .collect(Collectors.toList());
        }
        if (type.value instanceof String) {
            String name = full(type.text(), namespace);
            // A type without a namespace can be used within one.
            return !PRIMITIVES.contains(type.text()) && definitions.containsKey(name)
                    ? name
                    : type.value;
        }
        Map<Object, Object> copy = new LinkedHashMap<>((Map<?, ?>) type.value);
        String inner = type.has("namespace") ? type.get("namespace").text() : namespace;
        if (type.has("name")) {
            String name = full(type.get("name").text(), inner);
            copy.put("name", name);
            copy.replace("type", "error", "record");
            definitions.put(name, new Json(copy));
        }
        for (String part : List.of("items", "values")) {
            copy.computeIfPresent(part, (name, old) -> qualified(new Json(old), inner));
        }
        copy.computeIfPresent("fields", (name, old) -> qualifiedFields(new Json(old), inner));
        return copy;
    }

    private Object qualifiedFields(Json fields, String namespace) {
        return fields.items().stream()
                .map(
                        field -> {
                            Map<Object, Object> copy = new LinkedHashMap<>((Map<?, ?>) field.value);
                            copy.put("type", qualified(field.get("type"), namespace));
                            return copy;
                        })
                .collect(Collectors.toList());
    }

    private static String full(String name, String namespace) {
        if (name.startsWith(".")) {
            return name.substring(1);
        }
        return name.contains(".") || namespace.isEmpty() ? name : namespace + "." + name;
    }
}
