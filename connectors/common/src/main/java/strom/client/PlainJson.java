package strom.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Reads and writes JSON that has no schema, by the columns that a user has declared for it. The
 * broker does not know these, so it sends the records' bytes.
 */
final class PlainJson {
    private static final long NANOS = 1_000_000_000;

    private PlainJson() {}

    /** The members of a record's value. */
    static Json parse(byte[] value) {
        try {
            Json json = Json.parse(UTF_8.newDecoder().decode(ByteBuffer.wrap(value)).toString());
            if (json.value instanceof Map) {
                return json;
            }
        } catch (CharacterCodingException | StromException invalid) {
            // It gets the same error as JSON of another kind.
        }
        throw StromException.badRow(
                "A record is not an object in JSON, so it cannot have the declared columns: "
                        + new Json(new String(value, 0, Math.min(value.length, 100), UTF_8)));
    }

    /** The value of a column; a missing member is null. */
    static Object read(Column column, Json json) {
        try {
            return json.value == null ? null : present(column, json);
        } catch (ClassCastException
                | IllegalArgumentException
                | ArithmeticException
                | DateTimeException misfit) {
            String text = json.toString();
            throw StromException.badRow(
                    String.format(
                            "The member %s is %s, which does not fit its column of the type %s.",
                            column.name,
                            text.substring(0, Math.min(text.length(), 100)),
                            column.kind));
        }
    }

    private static Object present(Column column, Json json) {
        Object value = json.value;
        List<Column> parts = column.fields;
        switch (column.kind) {
            case BOOLEAN:
                return Boolean.class.cast(value);
            case INT:
                return (long) number(value).intValueExact();
            case LONG:
                return number(value).longValueExact();
            case FLOAT:
                return Float.valueOf(value.toString());
            case DOUBLE:
                return Double.valueOf(value.toString());
            case DECIMAL:
                return decimal(number(value), column);
            case STRING:
                return (value instanceof String ? (String) value : json.toString()).getBytes(UTF_8);
            case BINARY:
                return Base64.getDecoder().decode((String) value);
            case DATE:
                return Math.floorDiv(TimeText.instant((String) value).getEpochSecond(), 86_400);
            case TIME_MILLIS:
            case TIME_MICROS:
            case TIME_NANOS:
                return LocalTime.parse((String) value).toNanoOfDay() / column.kind.nanos();
            case TIMESTAMP:
            case TIMESTAMPTZ:
            case TIMESTAMP_NANOS:
            case LOCAL_NANOS:
                return count((String) value, column.kind.nanos());
            case STRUCT:
                Map<?, ?> members = (Map<?, ?>) value;
                return parts.stream()
                        .map(part -> read(part, new Json(members.get(part.name))))
                        .toArray();
            case LIST:
                return ((List<?>) value)
                        .stream().map(item -> read(parts.get(0), new Json(item))).toArray();
            case MAP:
                return ((Map<?, ?>) value)
                        .entrySet().stream()
                                .map(
                                        each ->
                                                new Object[] {
                                                    read(parts.get(0), new Json(each.getKey())),
                                                    read(parts.get(1), new Json(each.getValue()))
                                                })
                                .toArray();
            case VARIANT:
                throw new StromException(
                        "Declare " + column.name + " as a string, which takes any JSON.");
            default:
                throw new AssertionError(column.kind);
        }
    }

    /** Many producers put large numbers into strings. */
    private static BigDecimal number(Object value) {
        if (value instanceof String && ((String) value).matches("-?\\d{1,99}(\\.\\d{1,99})?")) {
            return new BigDecimal((String) value);
        }
        return (BigDecimal) value;
    }

    private static BigDecimal decimal(BigDecimal number, Column column) {
        BigDecimal rounded = number.setScale(column.scale, RoundingMode.HALF_UP);
        if (rounded.precision() > column.precision) {
            throw new ArithmeticException("too many digits");
        }
        return rounded;
    }

    private static long count(String text, long unit) {
        Instant time = TimeText.instant(text);
        return Math.addExact(
                Math.multiplyExact(time.getEpochSecond(), NANOS / unit), time.getNano() / unit);
    }

    /** The value of a column as {@link Json} writes it. */
    static Object write(Column column, Object value) {
        if (value == null) {
            return null;
        }
        long unit = column.kind.nanos();
        switch (column.kind) {
            case TIME_MILLIS:
            case TIME_MICROS:
            case TIME_NANOS:
                return DateTimeFormatter.ISO_LOCAL_TIME.format(
                        LocalTime.ofNanoOfDay((Long) value * unit));
            case TIMESTAMP_NANOS:
                return Instant.EPOCH.plusNanos((Long) value).toString();
            case LOCAL_NANOS:
                return Instant.EPOCH.plusNanos((Long) value).toString().replace("Z", "");
            case LIST:
                return Arrays.stream((Object[]) value)
                        .map(item -> write(column.fields.get(0), item))
                        .collect(Collectors.toList());
            case STRUCT:
            case MAP:
                return members(column, (Object[]) value);
            default:
                return column.json(value);
        }
    }

    private static Map<String, Object> members(Column column, Object[] values) {
        List<Column> parts = column.fields;
        Map<String, Object> members = new LinkedHashMap<>();
        for (int index = 0; index < values.length; index++) {
            if (column.kind == Column.Kind.MAP) {
                Object[] pair = (Object[]) values[index];
                members.put(
                        write(parts.get(0), column.mapKey(pair)).toString(),
                        write(parts.get(1), pair[1]));
            } else {
                members.put(parts.get(index).name, write(parts.get(index), values[index]));
            }
        }
        return members;
    }
}
