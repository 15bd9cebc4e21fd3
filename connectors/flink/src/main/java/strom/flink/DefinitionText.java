package strom.flink;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.flink.table.api.ValidationException;

import strom.client.Json;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.DeflaterInputStream;
import java.util.zip.InflaterInputStream;

/**
 * Spells the properties of a table as the value of strom.table.definition, which is an object in
 * JSON. For a wide table that is too long, so there it has one member with the properties packed.
 */
final class DefinitionText {
    /** Kafka's protocol limits the value of a setting. */
    private static final int MAX_BYTES = 32_000;

    private static final int MAX_UNPACKED_BYTES = 16 << 20;
    private static final String PACKED = "packed";
    private static final Pattern OF_COLUMN = Pattern.compile("schema\\.(\\d{1,5})\\.(.*)");

    private DefinitionText() {}

    static String write(Map<String, String> properties) {
        String plain = new Json(new TreeMap<>(properties)).toString();
        if (plain.getBytes(UTF_8).length <= MAX_BYTES) {
            return plain;
        }
        // Brokers read the expressions, so that they drop no column which one of them uses.
        Map<String, String> members = new TreeMap<>(properties);
        members.keySet().removeIf(name -> !name.matches("schema\\..*\\.(expr|rowtime)"));
        members.put(PACKED, pack(properties));
        String packed = new Json(members).toString();
        int byteCount = packed.getBytes(UTF_8).length;
        if (byteCount > MAX_BYTES) {
            throw new ValidationException(
                    String.format(
                            "The table's definition takes %d bytes when it is compressed, and a"
                                    + " topic keeps %d. Shorten the names or the comments of its"
                                    + " columns.",
                            byteCount, MAX_BYTES));
        }
        return packed;
    }

    static Map<String, String> read(String text) {
        Json json = Json.parse(text);
        return json.has(PACKED) ? unpack(json.get(PACKED).text()) : json.textMembers();
    }

    /** The names of all columns become one list, and so do their types, which compresses best. */
    private static String pack(Map<String, String> properties) {
        Map<String, String> others = new TreeMap<>();
        Map<String, List<String>> lists = new TreeMap<>();
        properties.forEach(
                (name, value) -> {
                    Matcher parts = OF_COLUMN.matcher(name);
                    if (!parts.matches()) {
                        others.put(name, value);
                        return;
                    }
                    List<String> list =
                            lists.computeIfAbsent(parts.group(2), kind -> new ArrayList<>());
                    int position = Integer.parseInt(parts.group(1));
                    while (list.size() <= position) {
                        list.add(null);
                    }
                    list.set(position, value);
                });
        byte[] json = new Json(List.of(others, lists)).toString().getBytes(UTF_8);
        try (InputStream packed = new DeflaterInputStream(new ByteArrayInputStream(json))) {
            return Base64.getEncoder().encodeToString(packed.readAllBytes());
        } catch (IOException error) {
            throw new AssertionError(error);
        }
    }

    private static Map<String, String> unpack(String packed) {
        List<Json> both;
        try (InputStream json =
                new InflaterInputStream(
                        new ByteArrayInputStream(Base64.getDecoder().decode(packed)))) {
            both = Json.parse(new String(json.readNBytes(MAX_UNPACKED_BYTES), UTF_8)).items();
        } catch (IOException | IllegalArgumentException error) {
            throw new ValidationException("The setting strom.table.definition is damaged.", error);
        }
        Map<String, String> properties = new HashMap<>(both.get(0).textMembers());
        for (String kind : both.get(1).textMembers().keySet()) {
            List<Json> list = both.get(1).get(kind).items();
            for (int position = 0; position < list.size(); position++) {
                if (list.get(position).value instanceof String) {
                    properties.put("schema." + position + "." + kind, list.get(position).text());
                }
            }
        }
        return properties;
    }
}
