package strom.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Turns rows into the values of a topic's records, with the table's schema. */
final class ValueEncoder implements Serializable {
    private static final long serialVersionUID = 1L;

    private final ArrayList<Column> columns;

    /** For each column, its position in a row, or -1. */
    private final int[] positions;

    /** The registry's entry as parsed JSON; null for bytes and text. */
    private final Serializable version;

    /** The texts of the schemas that a JSON Schema refers to; Avro's come inline. */
    private final HashMap<String, String> referenced;

    private final boolean hasEnvelope;

    /** Whether the id of the schema precedes each value. */
    private final boolean hasFrame;

    /** In a table that merges columns, a default would replace the stored value. */
    private final boolean usesDefaults;

    /** Reads the schema for rows that have these fields, and throws if it cannot be written. */
    ValueEncoder(TopicTable table, List<TableField> fields) {
        List<Column> decoded = table.columns("value");
        columns = new ArrayList<>(decoded.isEmpty() ? List.of(TableField.VALUE.column) : decoded);
        columns.addAll(table.declared());
        columns.addAll(table.dropped());
        List<String> given = fields.stream().map(TableField::name).collect(Collectors.toList());
        positions =
                columns.stream()
                        .map(each -> table.shown(each).name)
                        .mapToInt(given::indexOf)
                        .toArray();
        // It throws for a field that the topic has lost, whose values would not be written.
        table.fields(
                given.stream()
                        .filter(name -> !TableField.isOfRecord(name))
                        .collect(Collectors.toList()));
        String mode = table.get("valueMode").text();
        hasEnvelope = mode.equals("debezium");
        usesDefaults = !table.mergesColumns();
        hasFrame = !mode.equals("latest");
        boolean isPlain =
                decoded.isEmpty() && !hasEnvelope
                        || mode.matches("string|json|variant") && decoded.size() == 1;
        version = isPlain ? null : (Serializable) version(table, mode).value;
        Json entry = new Json(version);
        referenced = isJson(entry) ? JsonReferences.fetch(table.api(), entry) : new HashMap<>();
        compile();
    }

    private static boolean isJson(Json version) {
        return version.get("schemaType").text().equals("JSON");
    }

    private static Json version(TopicTable table, String mode) {
        Json version =
                table.api()
                        .find(
                                "GET",
                                Tables.subjectPath(table.topic(), "value")
                                        + "/versions/"
                                        + table.schemaVersion()
                                        + "?format=resolved")
                        .orElse(new Json(null));
        String format = version.get("schemaType").text();
        boolean isAvro = version.value != null && format.matches("|AVRO");
        boolean unwraps = mode.equals("debezium");
        boolean usesSchema =
                unwraps
                        ? table.get("envelopeMode").text().matches("auto|schema")
                        : mode.matches("auto|schema|latest");
        if (!usesSchema || !(isAvro || format.equals("JSON") && !unwraps)) {
            throw new StromException(
                    "Cannot insert or update rows of "
                            + table
                            + ". The connector writes bytes, text, Avro, JSON Schema, and"
                            + " Debezium's events in Avro, with the subject "
                            + table
                            + "-value. Rows in Protobuf or in Connect's JSON can only be deleted.");
        }
        return version;
    }

    /** Treats the columns at the other positions of a row as missing, and not as null. */
    void keepOnly(IntPredicate isNamed) {
        Arrays.setAll(
                positions,
                at -> positions[at] >= 0 && isNamed.test(positions[at]) ? positions[at] : -1);
    }

    /** The defaults, other than null, of the columns that its rows lack. */
    Map<Column, Json> defaults() {
        Map<Column, Json> defaults = new HashMap<>();
        compile(defaults);
        return defaults;
    }

    private boolean takesDefault(Column column) {
        // A field of a struct can equal a column.
        return usesDefaults
                && IntStream.range(0, positions.length)
                        .anyMatch(at -> positions[at] < 0 && columns.get(at) == column);
    }

    Function<Object[], byte[]> compile() {
        return compile(new HashMap<>());
    }

    /** It notes the defaults that the function gives to columns. */
    private Function<Object[], byte[]> compile(Map<Column, Json> defaults) {
        if (version == null) {
            return this::withoutSchema;
        }
        Json entry = new Json(version);
        Json schema = Json.parse(entry.get("schema").text());
        boolean isStruct =
                schema.has("fields")
                        || schema.has("properties")
                        || columns.size() > 1
                        || !columns.get(0).name.equals("value");
        Column root =
                isStruct
                        ? Column.of(
                                entry.get("subject").text(),
                                Column.Kind.STRUCT,
                                columns.toArray(Column[]::new))
                        : columns.get(0);
        AvroEncoder.Writer writer =
                isJson(entry) ? jsonWriter(root, schema) : avroWriter(root, schema, defaults);
        byte[] frame = ByteBuffer.allocate(5).putInt(1, (int) entry.get("id").number()).array();
        return row -> {
            ByteArrayOutputStream out = new ByteArrayOutputStream(128);
            out.write(frame, 0, hasFrame ? frame.length : 0);
            writer.accept(isStruct ? pick(row) : pick(row)[0], out);
            return out.toByteArray();
        };
    }

    /**
     * The bytes that a row has, with the declared columns that follow those as members of their
     * JSON. A null leaves such a member as it is.
     */
    private byte[] withoutSchema(Object[] row) {
        Object[] own = pick(row);
        if (own.length == 1) {
            return own[0] instanceof Object[]
                    ? VariantJson.of((Object[]) own[0]).toString().getBytes(UTF_8)
                    : (byte[]) own[0];
        }
        Json given = own[0] == null ? new Json(Map.of()) : PlainJson.parse((byte[]) own[0]);
        Map<Object, Object> members = new LinkedHashMap<>((Map<?, ?>) given.value);
        for (int index = 1; index < own.length; index++) {
            Column column = columns.get(index);
            if (own[0] == null
                    || own[index] != null
                            && !Objects.deepEquals(
                                    own[index], PlainJson.read(column, given.get(column.name)))) {
                members.put(column.name, PlainJson.write(column, own[index]));
            }
        }
        return members.equals(given.value)
                ? (byte[]) own[0]
                : new Json(members).toString().getBytes(UTF_8);
    }

    private Object[] pick(Object[] row) {
        Object[] own = new Object[positions.length];
        Arrays.setAll(own, index -> positions[index] < 0 ? null : row[positions[index]]);
        return own;
    }

    private AvroEncoder.Writer avroWriter(Column root, Json schema, Map<Column, Json> defaults) {
        AvroNames names = new AvroNames(schema);
        AvroEncoder encoder = new AvroEncoder(names, this::takesDefault);
        AvroEncoder.Writer writer =
                hasEnvelope
                        ? AvroEnvelope.compile(names.root, root, encoder)
                        : encoder.writer(names.root, root);
        defaults.putAll(encoder.defaults);
        return writer;
    }

    private AvroEncoder.Writer jsonWriter(Column root, Json schema) {
        if ((schema + "" + referenced.values()).contains("\"connect.")) {
            throw new StromException(
                    "Cannot write "
                            + root.name
                            + ", whose JSON Schema has types of Kafka Connect.");
        }
        RequiredMembers required =
                new RequiredMembers(schema, new JsonReferences(schema, referenced));
        return (value, out) -> {
            requireFinite(value);
            out.writeBytes(new Json(required.addTo(root.json(value))).toString().getBytes(UTF_8));
        };
    }

    private static void requireFinite(Object value) {
        if (value instanceof Object[]) {
            Arrays.stream((Object[]) value).forEach(ValueEncoder::requireFinite);
        } else if (value instanceof Double && !Double.isFinite((Double) value)) {
            throw new StromException("JSON has no number for " + value + ". Use the format avro.");
        }
    }
}
