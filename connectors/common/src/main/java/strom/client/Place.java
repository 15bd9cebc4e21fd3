package strom.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Where the records of a key are, and how they spell it. */
final class Place {
    private static final String SCHEMA_HEADER = "__key_schema_id";

    /** Null if the producer chooses it. */
    final Integer partition;

    final byte[] key;

    /** The value of the header that names the key's schema, or null. */
    final byte[] schemaId;

    /** Whether it has an older row of the key in another spelling, which a new row must delete. */
    final boolean isSurplus;

    Place(Integer partition, byte[] key, byte[] schemaId, boolean isSurplus) {
        this.isSurplus = isSurplus;
        this.partition = partition;
        this.key = key;
        this.schemaId = schemaId;
    }

    static Place of(Json json) {
        return new Place(
                (int) json.get("partition").number(),
                bytes(json.get("key")),
                bytes(json.get("header")),
                json.get("surplus").isTrue());
    }

    /** The same key, for a producer with a partitioner of its own. */
    Place anywhere() {
        return new Place(null, key, schemaId, isSurplus);
    }

    RecordWriter.Outgoing record(byte[] value) {
        return new RecordWriter.Outgoing(
                partition,
                null,
                key,
                value,
                schemaId == null ? List.of() : List.of(Map.entry(SCHEMA_HEADER, schemaId)));
    }

    /** The headers from the value of {@link TableField#HEADERS}. */
    static List<Map.Entry<String, byte[]>> headers(Object pairs) {
        List<Map.Entry<String, byte[]>> headers = new ArrayList<>();
        for (Object each : Objects.requireNonNullElse((Object[]) pairs, new Object[0])) {
            Object[] pair = (Object[]) each;
            if (pair == null || pair[0] == null) {
                throw new StromException("A header needs a name.");
            }
            headers.add(
                    new AbstractMap.SimpleEntry<>(
                            new String((byte[]) pair[0], UTF_8), (byte[]) pair[1]));
        }
        return headers;
    }

    private static byte[] bytes(Json base64) {
        return base64.value == null ? null : Base64.getDecoder().decode(base64.text());
    }
}
