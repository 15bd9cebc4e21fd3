package strom.client;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Makes the schemas for a new table's columns, in Avro or in JSON Schema. */
final class NewSchema {
    /**
     * The names of its records begin with this, which tells that no other program relies on their
     * exact form.
     */
    static final String NAMESPACE = "strom.table";

    private NewSchema() {}

    /**
     * Returns what the registry takes for the key of a table; in Avro its fields are never null.
     */
    static Map<String, String> ofKey(NewTable table, boolean isJson) {
        List<Column> columns = table.key().stream().map(table::column).toList();
        return of(".Key", columns, column -> !isJson, isJson);
    }

    /** The same for the value, of whose columns only the required ones cannot be null. */
    static Map<String, String> ofValue(
            NewTable table, Predicate<Column> isRequired, boolean isJson) {
        return of(".Value", table.columns(), isRequired, isJson);
    }

    /** The names of the fields that cannot be null in a schema that was made here. */
    static Set<String> requiredFields(Json schema) {
        Set<String> names = new HashSet<>(schema.get("required").texts());
        schema.get("fields").items().stream()
                .filter(field -> !field.has("default"))
                .forEach(field -> names.add(field.get("name").text()));
        return names;
    }

    private static Map<String, String> of(
            String name, List<Column> columns, Predicate<Column> isRequired, boolean isJson) {
        Column root = Column.of(NAMESPACE + name, Column.Kind.STRUCT).with(columns);
        Object schema = isJson ? object(root, isRequired) : record(root, root.name(), isRequired);
        return Map.of(
                "schemaType", isJson ? "JSON" : "AVRO", "schema", new Json(schema).toString());
    }

    private static StromException unmapped(Column column, String format) {
        String type =
                column.kind() == Column.Kind.MAP
                        ? "a map whose keys are no strings"
                        : column.kind().toString();
        return new StromException(
                "The column "
                        + column.name()
                        + " cannot be stored: "
                        + format
                        + " has no type for "
                        + type
                        + ".");
    }

    private static Column mapValue(Column map, String format) {
        if (map.fields().get(0).kind() != Column.Kind.STRING) {
            throw unmapped(map, format);
        }
        return map.fields().get(1);
    }

    /** A map with sorted members, so that the same columns give the same text. */
    private static Map<String, Object> members(Object... pairs) {
        Map<String, Object> members = new TreeMap<>();
        for (int index = 0; index < pairs.length; index += 2) {
            members.put((String) pairs[index], pairs[index + 1]);
        }
        return members;
    }

    private static Object record(Column column, String name, Predicate<Column> isRequired) {
        List<Object> fields = new ArrayList<>();
        for (Column field : column.fields()) {
            String own = Column.avroName(field.name());
            Object type = avro(field, name + "." + own + "_");
            fields.add(
                    isRequired.test(field)
                            ? members("name", own, "type", type)
                            : members("name", own, "type", List.of("null", type), "default", null));
        }
        return members("type", "record", "name", name, "fields", fields);
    }

    private static Object avro(Column column, String name) {
        return switch (column.kind()) {
            case BOOLEAN, INT, LONG, FLOAT, DOUBLE, STRING ->
                    column.kind().name().toLowerCase(Locale.ROOT);
            case BINARY -> "bytes";
            case DECIMAL ->
                    members(
                            "type",
                            "bytes",
                            "logicalType",
                            "decimal",
                            "precision",
                            column.precision(),
                            "scale",
                            column.scale());
            case DATE -> members("type", "int", "logicalType", "date");
            case TIME_MILLIS -> members("type", "int", "logicalType", "time-millis");
            case TIMESTAMP -> members("type", "long", "logicalType", "local-timestamp-micros");
            case TIMESTAMPTZ -> members("type", "long", "logicalType", "timestamp-micros");
            case LOCAL_NANOS -> members("type", "long", "logicalType", "local-timestamp-nanos");
            case TIMESTAMP_NANOS -> members("type", "long", "logicalType", "timestamp-nanos");
            case STRUCT -> record(column, name, field -> false);
            case LIST ->
                    members(
                            "type",
                            "array",
                            "items",
                            List.of("null", avro(column.fields().get(0), name)));
            case MAP ->
                    members(
                            "type",
                            "map",
                            "values",
                            List.of("null", avro(mapValue(column, "Avro"), name)));
            default -> throw unmapped(column, "Avro");
        };
    }

    private static Map<String, Object> object(Column column, Predicate<Column> isRequired) {
        Map<String, Object> properties = new LinkedHashMap<>();
        List<String> required = new ArrayList<>();
        for (Column field : column.fields()) {
            String name = Column.avroName(field.name());
            properties.put(name, isRequired.test(field) ? present(field) : json(field));
            if (isRequired.test(field)) {
                required.add(name);
            }
        }
        Map<String, Object> schema =
                members("type", "object", "title", column.name(), "properties", properties);
        schema.put("additionalProperties", false);
        if (!required.isEmpty()) {
            schema.put("required", required);
        }
        return schema;
    }

    private static Object json(Column column) {
        Map<String, Object> schema = present(column);
        schema.put("type", List.of("null", schema.get("type")));
        return schema;
    }

    private static Map<String, Object> present(Column column) {
        return switch (column.kind()) {
            case BOOLEAN -> members("type", "boolean");
            case INT, LONG -> members("type", "integer");
            case DOUBLE -> members("type", "number");
            case STRING -> members("type", "string");
            case DATE -> members("type", "string", "format", "date");
            case TIMESTAMPTZ -> members("type", "string", "format", "date-time");
            case STRUCT -> object(column, field -> false);
            case LIST -> members("type", "array", "items", json(column.fields().get(0)));
            case MAP ->
                    members(
                            "type",
                            "object",
                            "additionalProperties",
                            json(mapValue(column, "JSON Schema")));
            default -> throw unmapped(column, "JSON Schema");
        };
    }
}
