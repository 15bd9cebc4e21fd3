package strom.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;
import java.util.Objects;

/**
 * Where the records of a key are, and how they spell it.
 *
 * @param partition null if the producer chooses it
 * @param schemaId the value of the header that names the key's schema, or null
 */
record Place(Integer partition, byte[] key, byte[] schemaId) {
    static final String SCHEMA_HEADER = "__key_schema_id";

    static Place of(Json json) {
        return new Place(
                (int) json.get("partition").number(),
                bytes(json.get("key")),
                bytes(json.get("header")));
    }

    /** The place of a record, from the values of {@link RecordEncoder#PLACE}. */
    static Place ofRecord(Object[] headers, byte[] key, long partition) {
        if (key == null) {
            throw new StromException(
                    "A record without a key is a row of its own, which cannot be updated or"
                            + " deleted.");
        }
        byte[] schemaId = null;
        for (Object each : Objects.requireNonNullElse(headers, new Object[0])) {
            Object[] header = (Object[]) each;
            if (new String((byte[]) header[0], UTF_8).equals(SCHEMA_HEADER)) {
                schemaId = (byte[]) header[1];
            }
        }
        return new Place((int) partition, key, schemaId);
    }

    /** The same key, for a producer with a partitioner of its own. */
    Place anywhere() {
        return new Place(null, key, schemaId);
    }

    private static byte[] bytes(Json base64) {
        return base64.value() == null ? null : Base64.getDecoder().decode(base64.text());
    }
}
