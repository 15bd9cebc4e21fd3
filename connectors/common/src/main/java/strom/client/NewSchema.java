package strom.client;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Makes the schemas for a new table's columns, in Avro or in JSON Schema. */
final class NewSchema {
    /**
     * The names of its records begin with this, which tells that no other program relies on their
     * exact form.
     */
    static final String NAMESPACE = "strom.table";

    private NewSchema() {}

    /**
     * Returns what the registry takes for a record with these columns; those of a key are never
     * null.
     */
    static Map<String, String> of(List<Column> columns, boolean isKey, boolean isJson) {
        Column root =
                Column.of(
                        NAMESPACE + (isKey ? ".Key" : ".Value"),
                        Column.Kind.STRUCT,
                        columns.toArray(Column[]::new));
        Object schema = isJson ? object(root) : record(root, root.name(), isKey);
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

    private static Object record(Column column, String name, boolean isKey) {
        List<Object> fields = new ArrayList<>();
        for (Column field : column.fields()) {
            String own = Column.avroName(field.name());
            Object type = avro(field, name + "." + own + "_");
            fields.add(
                    isKey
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
            case STRUCT -> record(column, name, false);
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

    private static Map<String, Object> object(Column column) {
        Map<String, Object> properties = new LinkedHashMap<>();
        column.fields()
                .forEach(field -> properties.put(Column.avroName(field.name()), json(field)));
        return members(
                "type",
                "object",
                "title",
                column.name(),
                "properties",
                properties,
                "additionalProperties",
                false);
    }

    private static Object json(Column column) {
        Map<String, Object> schema =
                switch (column.kind()) {
                    case BOOLEAN -> members("type", "boolean");
                    case INT, LONG -> members("type", "integer");
                    case DOUBLE -> members("type", "number");
                    case STRING -> members("type", "string");
                    case DATE -> members("type", "string", "format", "date");
                    case TIMESTAMPTZ -> members("type", "string", "format", "date-time");
                    case STRUCT -> object(column);
                    case LIST -> members("type", "array", "items", json(column.fields().get(0)));
                    case MAP ->
                            members(
                                    "type",
                                    "object",
                                    "additionalProperties",
                                    json(mapValue(column, "JSON Schema")));
                    default -> throw unmapped(column, "JSON Schema");
                };
        schema.put("type", List.of("null", schema.get("type")));
        return schema;
    }
}
