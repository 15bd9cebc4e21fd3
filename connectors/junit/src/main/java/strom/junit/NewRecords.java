package strom.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Records to write: {@code strom.to("orders").key("o-17").produce("{\"item\": \"tea\"}")}. */
public final class NewRecords {
    private final Strom cluster;
    private final String topic;
    private final Map<String, String> fields = new LinkedHashMap<>();
    private final List<String> headers = new ArrayList<>();

    NewRecords(Strom cluster, String topic) {
        this.cluster = cluster;
        this.topic = topic;
    }

    /** Gives the records a key, as UTF-8. */
    public NewRecords key(String key) {
        return key(utf8(key));
    }

    /** Gives the records a key. */
    public NewRecords key(byte[] key) {
        fields.put("key", field("key", key));
        return this;
    }

    /** Adds a header, as UTF-8. */
    public NewRecords header(String name, String value) {
        String escaped =
                name.chars()
                        .mapToObj(unit -> String.format("\\u%04x", unit))
                        .collect(Collectors.joining());
        headers.add("{\"name\":\"" + escaped + "\"," + field("value", utf8(value)) + "}");
        return this;
    }

    /** Chooses the partition, which the key does otherwise. */
    public NewRecords partition(int partition) {
        fields.put("partition", "\"partition\":" + partition);
        return this;
    }

    /** Gives the records a time in milliseconds since 1970. */
    public NewRecords timestamp(long timestamp) {
        fields.put("timestamp", "\"timestamp\":" + timestamp);
        return this;
    }

    /** Writes a record for each text, such as JSON. */
    public void produce(String... values) {
        write(Arrays.stream(values).map(NewRecords::utf8));
    }

    /** Writes one record with these bytes. */
    public void produce(byte[] value) {
        write(Stream.of(value));
    }

    /** Writes a record without a value, which deletes its key from a compacted topic. */
    public void produceTombstone() {
        produce((byte[]) null);
    }

    private void write(Stream<byte[]> values) {
        fields.put("headers", "\"headers\":[" + String.join(",", headers) + "]");
        String shared = String.join(",", fields.values());
        String lines =
                values.map(value -> "{" + shared + "," + field("value", value) + "}\n")
                        .collect(Collectors.joining());
        cluster.answering().feed(lines, List.of("produce", "--records"), topic);
    }

    private static String field(String name, byte[] content) {
        return content == null
                ? "\"" + name + "\":null"
                : "\"" + name + "64\":\"" + Base64.getEncoder().encodeToString(content) + "\"";
    }

    private static byte[] utf8(String text) {
        return text == null ? null : text.getBytes(UTF_8);
    }
}
