package strom.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Arrays;
import java.util.Set;

/** Gives a job the values of a column whose type has changed since it was planned. */
final class Conversion {
    private static final Set<Column.Kind> NUMBERS =
            Set.of(
                    Column.Kind.INT,
                    Column.Kind.LONG,
                    Column.Kind.FLOAT,
                    Column.Kind.DOUBLE,
                    Column.Kind.DECIMAL);
    private static final Set<Column.Kind> BYTES = Set.of(Column.Kind.STRING, Column.Kind.BINARY);

    private Conversion() {}

    static boolean areNumbers(Column.Kind first, Column.Kind second) {
        return NUMBERS.contains(first) && NUMBERS.contains(second);
    }

    /** Returns a value of one column as one of another, and throws unless that holds it exactly. */
    static Object convert(Object value, Column from, Column to) {
        // Arrow has a long for each int of a table.
        if (from.kind == Column.Kind.LONG
                && to.kind == Column.Kind.INT
                && (Long) value == ((Long) value).intValue()) {
            return value;
        }
        Object converted = null;
        if (areNumbers(from.kind, to.kind)) {
            converted = number((Number) value, to);
        } else if (BYTES.contains(from.kind) && BYTES.contains(to.kind)) {
            byte[] bytes = (byte[]) value;
            converted =
                    Arrays.equals(bytes, new String(bytes, UTF_8).getBytes(UTF_8)) ? bytes : null;
        }
        if (converted == null) {
            throw StromException.badRow(
                    "The type of "
                            + to.name
                            + " has changed: the column "
                            + from.name
                            + " has a value of the type "
                            + from.kind
                            + ", which does not fit "
                            + to.kind
                            + ". Submit the query again, with "
                            + from.name
                            + " as the topic now has it.");
        }
        return converted;
    }

    /** Returns null if the column cannot hold it. */
    private static Object number(Number value, Column to) {
        Number nearest = nearest(value, to);
        if (nearest == null
                || nearest instanceof BigDecimal
                        && ((BigDecimal) nearest).precision() > to.precision) {
            return null;
        }
        boolean isSame =
                isFinite(value) && isFinite(nearest)
                        ? exact(value).compareTo(exact(nearest)) == 0
                        : Double.compare(value.doubleValue(), nearest.doubleValue()) == 0;
        return isSame ? nearest : null;
    }

    private static Number nearest(Number value, Column to) {
        switch (to.kind) {
            case FLOAT:
                return value.floatValue();
            case DOUBLE:
                return value.doubleValue();
            case INT:
                return (long) value.intValue();
            case LONG:
                return value.longValue();
            default:
                return isFinite(value) ? exact(value).setScale(to.scale, RoundingMode.DOWN) : null;
        }
    }

    private static boolean isFinite(Number value) {
        return Double.isFinite(value.doubleValue());
    }

    private static BigDecimal exact(Number value) {
        if (value instanceof BigDecimal) {
            return (BigDecimal) value;
        }
        return value instanceof Long
                ? BigDecimal.valueOf((Long) value)
                : new BigDecimal(value.doubleValue());
    }
}
