package strom.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Turns rows into the keys and values of a topic's records.
 *
 * <p>A value gets the newest schema of its subject. A key gets the first, since the schema's id is
 * a part of its bytes, by which partitions are chosen and logs are compacted.
 */
public final class RecordEncoder implements Serializable {
    private static final long serialVersionUID = 1L;

    /**
     * The columns of a key or a value, their positions in a row or -1, and the registry's entry if
     * it has a schema.
     */
    private record Part(List<Column> columns, int[] positions, Object version)
            implements Serializable {}

    private final TopicTable table;
    private final Part key;
    private final Part value;
    private final KeyHash hash;

    /** Reads the schemas for rows that have these fields. */
    public RecordEncoder(TopicTable table, List<TableField> fields) {
        this.table = table;
        if (!fields.containsAll(table.key())) {
            throw new StromException(
                    "Rows for "
                            + table
                            + " need its whole key, "
                            + table.key().stream().map(TableField::name).toList()
                            + ".");
        }
        key =
                part(
                        "key",
                        table.key().stream()
                                .filter(each -> !each.equals(TableField.KEY))
                                .map(TableField::column)
                                .toList(),
                        TableField.KEY,
                        fields);
        value = part("value", table.columns("value"), TableField.VALUE, fields);
        hash = KeyHash.of(table);
        // A schema that cannot be written should fail the query before it starts.
        compile(key);
        compile(value);
    }

    private Part part(String name, List<Column> columns, TableField raw, List<TableField> fields) {
        if (columns.isEmpty()) {
            return new Part(List.of(raw.column()), new int[] {fields.indexOf(raw)}, null);
        }
        List<String> given = fields.stream().map(TableField::name).toList();
        int[] positions = columns.stream().map(Column::name).mapToInt(given::indexOf).toArray();
        String mode = table.get(name + "Mode").text();
        if (mode.matches("string|json") && columns.size() == 1) {
            return new Part(columns, positions, null);
        }
        String path = Tables.subjectPath(table.topic(), name) + "/versions";
        List<Json> numbers = table.api().find("GET", path).map(Json::items).orElse(List.of());
        Json version =
                numbers.isEmpty()
                        ? new Json(null)
                        : table.api()
                                .call(
                                        "GET",
                                        path
                                                + "/"
                                                + numbers.get(
                                                        raw == TableField.KEY
                                                                ? 0
                                                                : numbers.size() - 1),
                                        null);
        if (numbers.isEmpty()
                || !mode.matches("auto|schema")
                || version.get("schemaType").text().equals("PROTOBUF")) {
            throw new StromException(
                    "Cannot write the "
                            + name
                            + "s of "
                            + table
                            + ". The connector writes bytes, text, and the Avro or JSON Schema of"
                            + " the subject "
                            + table
                            + "-"
                            + name
                            + ".");
        }
        return new Part(columns, positions, version.value());
    }

    public TopicTable table() {
        return table;
    }

    KeyHash hash() {
        return hash;
    }

    Function<Object[], byte[]> keys() {
        return compile(key);
    }

    Function<Object[], byte[]> values() {
        return compile(value);
    }

    private static Function<Object[], byte[]> compile(Part part) {
        UnaryOperator<Object[]> pick =
                row -> {
                    Object[] own = new Object[part.positions.length];
                    Arrays.setAll(
                            own,
                            index -> part.positions[index] < 0 ? null : row[part.positions[index]]);
                    return own;
                };
        if (part.version == null) {
            return row -> (byte[]) pick.apply(row)[0];
        }
        Json version = new Json(part.version);
        Json schema = Json.parse(version.get("schema").text());
        boolean isStruct =
                schema.has("fields")
                        || schema.has("properties")
                        || part.columns.size() > 1
                        || !part.columns.get(0).name().matches("value|__key_decoded");
        Column root =
                isStruct
                        ? Column.of(
                                version.get("subject").text(),
                                Column.Kind.STRUCT,
                                part.columns.toArray(Column[]::new))
                        : part.columns.get(0);
        AvroEncoder.Writer writer =
                version.get("schemaType").text().equals("JSON")
                        ? jsonWriter(root, schema)
                        : AvroEncoder.compile(schema, root);
        byte[] frame = ByteBuffer.allocate(5).putInt(1, (int) version.get("id").number()).array();
        return row -> {
            ByteArrayOutputStream out = new ByteArrayOutputStream(128);
            out.writeBytes(frame);
            writer.accept(isStruct ? pick.apply(row) : pick.apply(row)[0], out);
            return out.toByteArray();
        };
    }

    private static AvroEncoder.Writer jsonWriter(Column root, Json schema) {
        if (schema.toString().contains("\"connect.")) {
            throw new StromException(
                    "Cannot write "
                            + root.name()
                            + ", whose JSON Schema has types of Kafka Connect.");
        }
        return (value, out) -> {
            requireFinite(value);
            out.writeBytes(
                    new Json(withRequired(root.json(value), schema)).toString().getBytes(UTF_8));
        };
    }

    /** A null is left out of its object, unless the schema requires the member. */
    private static Object withRequired(Object value, Json schema) {
        if (!(value instanceof Map<?, ?> given)) {
            return value;
        }
        Map<Object, Object> members = new LinkedHashMap<>(given);
        members.replaceAll(
                (name, member) ->
                        withRequired(member, schema.get("properties").get((String) name)));
        for (String name : schema.get("required").texts()) {
            if (members.putIfAbsent(name, null) == null
                    && !schema.get("properties").get(name).toString().contains("\"null\"")) {
                throw new StromException(
                        "Cannot write the column " + name + ": its field cannot be null.");
            }
        }
        return members;
    }

    private static void requireFinite(Object value) {
        if (value instanceof Object[] parts) {
            Arrays.stream(parts).forEach(RecordEncoder::requireFinite);
        } else if (value instanceof Double number && !Double.isFinite(number)) {
            throw new StromException("JSON has no number for " + number + ". Use the format avro.");
        }
    }
}
