package strom.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** A record that was read from a topic. Texts are UTF-8, and what is absent is null. */
public final class TopicRecord {
    private final String line;
    private final Map<?, ?> fields;

    private TopicRecord(String line) {
        this.line = line;
        fields = (Map<?, ?>) Json.parse(line);
    }

    /** Reads the output of {@code strom consume --json}. */
    static List<TopicRecord> in(String lines) {
        return lines.lines().map(TopicRecord::new).collect(Collectors.toList());
    }

    /** The key as text. */
    public String key() {
        return text(keyBytes());
    }

    /** The key as it is stored. */
    public byte[] keyBytes() {
        return bytes(fields, "key");
    }

    /** The value as text. */
    public String value() {
        return text(valueBytes());
    }

    /** The value as it is stored. */
    public byte[] valueBytes() {
        return bytes(fields, "value");
    }

    /** The value as parsed JSON: a Map, List, String, Boolean, Long or BigDecimal. */
    public Object json() {
        return valueBytes() == null ? null : Json.parse(value());
    }

    /** The headers as text. Of several with one name, it has the last. */
    public Map<String, String> headers() {
        Map<String, String> headers = new LinkedHashMap<>();
        for (Object each : (List<?>) fields.get("headers")) {
            Map<?, ?> header = (Map<?, ?>) each;
            headers.put((String) header.get("name"), text(bytes(header, "value")));
        }
        return headers;
    }

    /** The partition that has it. */
    public int partition() {
        return ((Long) fields.get("partition")).intValue();
    }

    /** Its place in that partition. */
    public long offset() {
        return (Long) fields.get("offset");
    }

    /** Its time in milliseconds since 1970. */
    public long timestamp() {
        return (Long) fields.get("timestamp");
    }

    @Override
    public String toString() {
        return line;
    }

    private static byte[] bytes(Map<?, ?> fields, String name) {
        if (fields.get(name + "64") != null) {
            return Base64.getDecoder().decode((String) fields.get(name + "64"));
        }
        return fields.get(name) == null ? null : ((String) fields.get(name)).getBytes(UTF_8);
    }

    private static String text(byte[] bytes) {
        return bytes == null ? null : new String(bytes, UTF_8);
    }
}
