package strom.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Writes rows as Debezium's change events in Avro: the row is {@code after}, and {@code op} is
 * {@code u}. The other fields describe a database that had no part in it, so they are null or zero.
 */
final class AvroEnvelope {
    private final AvroEncoder encoder;

    private AvroEnvelope(AvroEncoder encoder) {
        this.encoder = encoder;
    }

    static AvroEncoder.Writer compile(Json schema, Column row, AvroEncoder encoder) {
        if (!schema.get("fields").items().stream()
                .map(each -> each.get("name").text())
                .collect(Collectors.toList())
                .containsAll(List.of("after", "op"))) {
            throw new StromException(
                    "Cannot write "
                            + row.name
                            + ", whose newest schema is no change event of Debezium.");
        }
        AvroEnvelope envelope = new AvroEnvelope(encoder);
        List<AvroEncoder.Writer> fields =
                schema.get("fields").items().stream()
                        .map(field -> envelope.writer(field, row))
                        .collect(Collectors.toList());
        return (value, out) -> fields.forEach(field -> field.accept(value, out));
    }

    private AvroEncoder.Writer writer(Json field, Column row) {
        String name = field.get("name").text();
        if (name.equals("after")) {
            return encoder.writer(field.get("type"), row);
        }
        ByteArrayOutputStream constant = new ByteArrayOutputStream();
        if (name.equals("op")) {
            encoder.writer(field.get("type"), Column.of(name, Column.Kind.STRING))
                    .accept("u".getBytes(UTF_8), constant);
        } else {
            appendNeutral(field.get("type"), constant);
        }
        byte[] bytes = constant.toByteArray();
        return (value, out) -> out.writeBytes(bytes);
    }

    private void appendNeutral(Json given, ByteArrayOutputStream out) {
        if (given.value instanceof List) {
            int branch = Math.max(0, AvroEncoder.nullBranch(given.items()));
            AvroEncoder.number(branch, out);
            appendNeutral(given.items().get(branch), out);
            return;
        }
        Json schema = encoder.names.resolve(given);
        out.writeBytes(new byte[zeroCount(schema)]);
        schema.get("fields").items().forEach(field -> appendNeutral(field.get("type"), out));
    }

    /** One byte of zero is false, 0, the first symbol, and an empty text, array or map. */
    private static int zeroCount(Json schema) {
        switch (AvroEncoder.typeOf(schema)) {
            case "null":
            case "record":
                return 0;
            case "float":
                return 4;
            case "double":
                return 8;
            case "fixed":
                return (int) schema.get("size").number();
            default:
                return 1;
        }
    }
}
