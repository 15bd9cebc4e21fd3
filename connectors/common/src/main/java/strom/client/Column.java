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
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A column of a table, or a part of one.
 *
 * <p>The connectors pass values between Arrow, Avro and their engines in one form, which {@link
 * Kind} describes.
 */
public final class Column extends Value implements Serializable {
    private static final long serialVersionUID = 1L;

    /**
     * What a column holds. Integers, dates and times are a Long in their unit, and a decimal is a
     * BigDecimal. Text and bytes are a byte[]. The others are an Object[] of their fields,
     * elements, or pairs of a key and a value. The fields of a Variant are its metadata and its
     * value.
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
            switch (this) {
                case TIME_MILLIS:
                    return 1_000_000;
                case TIMESTAMP:
                case TIMESTAMPTZ:
                case TIME_MICROS:
                    return 1000;
                default:
                    return 1;
            }
        }

        /** The kind that Arrow and the lake have for it. */
        public Kind stored() {
            switch (this) {
                case TIME_MILLIS:
                case TIME_MICROS:
                case TIME_NANOS:
                case TIMESTAMP_NANOS:
                case LOCAL_NANOS:
                    return LONG;
                default:
                    return this;
            }
        }
    }

    /** A schema has no Variant, so a table keeps one as a struct with these two fields. */
    private static final List<Column> VARIANT_IN_SCHEMA = variantParts("variant_");

    /** The fields of the Variant that the broker makes of a whole key or value in JSON. */
    private static final List<Column> VARIANT_OF_JSON = variantParts("");

    public final String name;
    public final Kind kind;
    public final int precision;
    public final int scale;

    /** The fields of a struct, the element of a list, or the key and the value of a map. */
    public final List<Column> fields;

    /** The names that its field has in schemas. */
    public final List<String> sourceNames;

    /** Whether its strings are JSON, because its field has no single type. */
    public final boolean isJsonText;

    public Column(
            String name,
            Kind kind,
            int precision,
            int scale,
            List<Column> fields,
            List<String> sourceNames,
            boolean isJsonText) {
        this.name = name;
        this.kind = kind;
        this.precision = precision;
        this.scale = scale;
        this.fields = fields;
        this.sourceNames = sourceNames;
        this.isJsonText = isJsonText;
    }

    @Override
    protected List<?> parts() {
        return Arrays.asList(name, kind, precision, scale, fields, sourceNames, isJsonText);
    }

    public static Column of(String name, Kind kind, Column... fields) {
        return new Column(name, kind, 0, 0, List.of(fields), List.of(), false);
    }

    public static Column decimal(String name, int precision, int scale) {
        return new Column(name, Kind.DECIMAL, precision, scale, List.of(), List.of(), false);
    }

    public static Column variant(String name) {
        return of(name, Kind.VARIANT).with(VARIANT_IN_SCHEMA);
    }

    private static List<Column> variantParts(String prefix) {
        return Stream.of(prefix + "metadata", prefix + "value")
                .map(name -> new Column(name, Kind.BINARY, 0, 0, List.of(), List.of(name), false))
                .collect(Collectors.toUnmodifiableList());
    }

    static Column of(Json json) {
        boolean isLong = json.get("type").text().equals("long") && json.get("kind").value != null;
        String declared = json.get("declaredType").text();
        String word =
                declared.equals("int")
                        ? declared
                        : json.get(isLong ? "kind" : "type").text().replaceAll("[A-Z]", "_$0");
        Kind kind = Kind.valueOf(word.toUpperCase(Locale.ROOT));
        List<Column> fields =
                kind == Kind.VARIANT
                        ? VARIANT_OF_JSON
                        : all(json.get("fields").items(), !declared.isEmpty());
        return new Column(
                json.get("name").text(),
                fields.equals(VARIANT_IN_SCHEMA) ? Kind.VARIANT : kind,
                (int) json.get("precision").number(),
                (int) json.get("scale").number(),
                fields,
                json.get("sourceNames").texts(),
                json.get("kind").text().equals("json"));
    }

    /**
     * A table that a statement has declared does not show the column for other members of its JSON.
     */
    static List<Column> all(List<Json> described, boolean isDeclared) {
        return described.stream()
                .filter(each -> !isDeclared || !each.get("kind").text().equals("extra"))
                .map(Column::of)
                .collect(Collectors.toUnmodifiableList());
    }

    /** The column as the broker takes it for a new table. */
    Map<String, Object> declaration(boolean isRequired) {
        String type =
                Pattern.compile("_(.)")
                        .matcher(
                                (kind == Kind.VARIANT ? Kind.STRUCT : kind)
                                        .name()
                                        .toLowerCase(Locale.ROOT))
                        .replaceAll(found -> found.group(1).toUpperCase(Locale.ROOT));
        List<Object> parts =
                fields.stream().map(each -> each.declaration(false)).collect(Collectors.toList());
        return Map.of(
                "name",
                name,
                "type",
                type,
                "required",
                isRequired,
                "precision",
                precision,
                "scale",
                scale,
                "fields",
                parts);
    }

    /** Whether two columns have the same type; the names of their parts do not count. */
    public boolean hasTypeOf(Column other) {
        return kind == other.kind
                && precision == other.precision
                && scale == other.scale
                && fields.size() == other.fields.size()
                && IntStream.range(0, fields.size())
                        .allMatch(at -> fields.get(at).hasTypeOf(other.fields.get(at)));
    }

    public Column named(String other) {
        return new Column(other, kind, precision, scale, fields, sourceNames, isJsonText);
    }

    public Column with(List<Column> parts) {
        return new Column(name, kind, precision, scale, parts, sourceNames, isJsonText);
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
        switch (kind) {
            case STRING:
                return text(new String((byte[]) value, UTF_8));
            case BINARY:
                return Base64.getEncoder().encodeToString((byte[]) value);
            case FLOAT:
            case DOUBLE:
                return Double.isFinite(((Number) value).doubleValue()) ? value : value.toString();
            case DATE:
                return LocalDate.ofEpochDay((Long) value).toString();
            case TIMESTAMP:
            case TIMESTAMPTZ:
                return Instant.EPOCH
                        .plus((Long) value, ChronoUnit.MICROS)
                        .toString()
                        .replace("Z", kind == Kind.TIMESTAMP ? "" : "Z");
            case LIST:
                return Arrays.stream((Object[]) value)
                        .map(fields.get(0)::json)
                        .collect(Collectors.toList());
            case STRUCT:
            case MAP:
                return members((Object[]) value);
            case VARIANT:
                throw new StromException(
                        "The Variant "
                                + name
                                + " cannot be written as a key, or into JSON with other columns.");
            default:
                return value;
        }
    }

    /** A text that is not JSON stays a string, also in a column of JSON. */
    private Object text(String text) {
        try {
            return isJsonText ? Json.parse(text).value : text;
        } catch (StromException invalid) {
            return text;
        }
    }

    /**
     * A value as the broker takes it in an update. Of a struct that has an `old` value, it has only
     * the fields that differ from that.
     */
    public Object change(Object value, Object old) {
        if (value == null || kind == Kind.STRING) {
            return value == null ? null : new String((byte[]) value, UTF_8);
        }
        if (kind == Kind.LIST) {
            return Arrays.stream((Object[]) value)
                    .map(item -> fields.get(0).change(item, null))
                    .collect(Collectors.toList());
        }
        if (kind == Kind.VARIANT) {
            return variantChange((Object[]) value);
        }
        if (kind != Kind.STRUCT && kind != Kind.MAP) {
            return json(value);
        }
        Object[] parts = (Object[]) value;
        Map<String, Object> members = new LinkedHashMap<>();
        for (int index = 0; index < parts.length; index++) {
            if (kind == Kind.MAP) {
                Object[] pair = (Object[]) parts[index];
                members.put(
                        String.valueOf(fields.get(0).json(mapKey(pair))),
                        fields.get(1).change(pair[1], null));
                continue;
            }
            Object before = old == null ? null : ((Object[]) old)[index];
            if (old == null || !Objects.deepEquals(parts[index], before)) {
                members.put(fields.get(index).name, fields.get(index).change(parts[index], before));
            }
        }
        return members;
    }

    private Object variantChange(Object[] parts) {
        if (fields.equals(VARIANT_IN_SCHEMA)) {
            return members(parts);
        }
        Object json = VariantJson.of(parts).value;
        if (json == null) {
            throw new StromException(
                    "UPDATE cannot set " + name + " to JSON's null. Insert the row instead.");
        }
        return json;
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
                Object more =
                        field.name.equals("__extra") ? Json.parse(member.toString()).value : null;
                if (more instanceof Map) {
                    ((Map<?, ?>) more).forEach((key, extra) -> members.put(key.toString(), extra));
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
