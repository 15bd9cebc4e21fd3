package strom.client;

import java.util.Base64;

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

    /** The same key, for a producer with a partitioner of its own. */
    Place anywhere() {
        return new Place(null, key, schemaId);
    }

    private static byte[] bytes(Json base64) {
        return base64.value() == null ? null : Base64.getDecoder().decode(base64.text());
    }
}
