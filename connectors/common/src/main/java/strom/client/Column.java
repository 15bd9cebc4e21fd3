package strom.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.Serializable;
import java.time.Instant;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * A column of a table, or a part of one.
 *
 * <p>The connectors pass values between Arrow, Avro and their engines in one form, which {@link
 * Kind} describes.
 *
 * @param fields the fields of a struct, the element of a list, or the key and the value of a map
 * @param sourceNames the names that its field has in schemas
 */
public record Column(
        String name,
        Kind kind,
        int precision,
        int scale,
        List<Column> fields,
        List<String> sourceNames)
        implements Serializable {
    /**
     * What a column holds. Integers, dates and times are a Long in their unit, and a decimal is a
     * BigDecimal. Text and bytes are a byte[]. The others are an Object[] of their fields,
     * elements, or pairs of a key and a value.
     */
    public enum Kind {
        BOOLEAN,
        INT,
        LONG,
        FLOAT,
        DOUBLE,
        DECIMAL,
        STRING,
        BINARY,
        DATE,
        TIMESTAMP,
        TIMESTAMPTZ,
        TIME_MILLIS,
        TIME_MICROS,
        TIME_NANOS,
        TIMESTAMP_NANOS,
        LOCAL_NANOS,
        VARIANT,
        STRUCT,
        LIST,
        MAP;

        /** The nanoseconds of its unit if it is a time, and otherwise 1. */
        public long nanos() {
            return switch (this) {
                case TIME_MILLIS -> 1_000_000;
                case TIMESTAMP, TIMESTAMPTZ, TIME_MICROS -> 1000;
                default -> 1;
            };
        }

        /** The kind that Arrow and the lake have for it. */
        public Kind stored() {
            return switch (this) {
                case TIME_MILLIS, TIME_MICROS, TIME_NANOS, TIMESTAMP_NANOS, LOCAL_NANOS -> LONG;
                default -> this;
            };
        }
    }

    public static Column of(String name, Kind kind, Column... fields) {
        return new Column(name, kind, 0, 0, List.of(fields), List.of());
    }

    public static Column decimal(String name, int precision, int scale) {
        return new Column(name, Kind.DECIMAL, precision, scale, List.of(), List.of());
    }

    static Column of(Json json) {
        boolean isLong = json.get("type").text().equals("long") && json.get("kind").value() != null;
        String word = json.get(isLong ? "kind" : "type").text().replaceAll("[A-Z]", "_$0");
        return new Column(
                json.get("name").text(),
                Kind.valueOf(word.toUpperCase(Locale.ROOT)),
                (int) json.get("precision").number(),
                (int) json.get("scale").number(),
                json.get("fields").items().stream().map(Column::of).toList(),
                json.get("sourceNames").texts());
    }

    public Column named(String other) {
        return new Column(other, kind, precision, scale, fields, sourceNames);
    }

    public Column with(List<Column> parts) {
        return new Column(name, kind, precision, scale, parts, sourceNames);
    }

    public int leafCount() {
        return Math.max(1, fields.stream().mapToInt(Column::leafCount).sum());
    }

    /** The position of the column that a schema or an engine calls by a name, or -1. */
    public static int find(List<Column> columns, String name) {
        List<java.util.function.Predicate<Column>> rules =
                List.of(
                        each -> each.name.equals(name),
                        each -> each.sourceNames.contains(name),
                        each -> each.sourceNames.contains(avroName(name)));
        return rules.stream()
                .flatMap(rule -> columns.stream().filter(rule))
                .findFirst()
                .map(columns::indexOf)
                .orElse(-1);
    }

    /** Avro allows only the letters of ASCII, digits and underscores in a name. */
    static String avroName(String name) {
        StringBuilder plain = new StringBuilder(name.matches("(?s)\\d.*") ? "_" : "");
        name.chars()
                .forEach(
                        letter ->
                                plain.append(
                                        letter < 128
                                                ? Character.toString(letter)
                                                : "u" + Integer.toHexString(letter)));
        return plain.toString().replaceAll("\\W", "_");
    }

    /** A value as the broker takes it in JSON. */
    Object json(Object value) {
        if (value == null) {
            return null;
        }
        return switch (kind) {
            case STRING -> new String((byte[]) value, UTF_8);
            case BINARY -> Base64.getEncoder().encodeToString((byte[]) value);
            case FLOAT, DOUBLE ->
                    Double.isFinite(((Number) value).doubleValue()) ? value : value.toString();
            case DATE -> LocalDate.ofEpochDay((Long) value).toString();
            case TIMESTAMP, TIMESTAMPTZ ->
                    Instant.EPOCH
                            .plus((Long) value, ChronoUnit.MICROS)
                            .toString()
                            .replace("Z", kind == Kind.TIMESTAMP ? "" : "Z");
            case LIST -> Arrays.stream((Object[]) value).map(fields.get(0)::json).toList();
            case STRUCT, MAP -> members((Object[]) value);
            case VARIANT -> throw new StromException("The Variant " + name + " can only be read.");
            default -> value;
        };
    }

    private Map<String, Object> members(Object[] parts) {
        Map<String, Object> members = new LinkedHashMap<>();
        for (int index = 0; index < parts.length; index++) {
            if (kind == Kind.MAP) {
                Object[] pair = (Object[]) parts[index];
                members.put(
                        String.valueOf(fields.get(0).json(mapKey(pair))),
                        fields.get(1).json(pair[1]));
            } else if (parts[index] != null) {
                Column field = fields.get(index);
                Object member = field.json(parts[index]);
                if (field.name.equals("__extra")
                        && Json.parse(member.toString()).value() instanceof Map<?, ?> more) {
                    more.forEach((key, extra) -> members.put(key.toString(), extra));
                } else {
                    members.put(field.sourceNames.get(field.sourceNames.size() - 1), member);
                }
            }
        }
        return members;
    }

    Object mapKey(Object[] pair) {
        if (pair[0] == null) {
            throw new StromException("The map " + name + " cannot have the key null.");
        }
        return pair[0];
    }
}
