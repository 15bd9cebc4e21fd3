package strom.flink;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.flink.table.expressions.CallExpression;
import org.apache.flink.table.expressions.FieldReferenceExpression;
import org.apache.flink.table.expressions.ResolvedExpression;
import org.apache.flink.table.expressions.ValueLiteralExpression;
import org.apache.flink.table.functions.BuiltInFunctionDefinitions;
import org.apache.flink.table.functions.FunctionDefinition;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.LogicalTypeRoot;

import strom.client.Column;
import strom.client.Condition;
import strom.client.TableField;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Translates Flink's filters into conditions for the broker. */
final class FlinkFilters {
    static final Map<FunctionDefinition, String> SIGNS =
            Map.of(
                    BuiltInFunctionDefinitions.EQUALS,
                    "=",
                    BuiltInFunctionDefinitions.NOT_EQUALS,
                    "<>",
                    BuiltInFunctionDefinitions.LESS_THAN,
                    "<",
                    BuiltInFunctionDefinitions.LESS_THAN_OR_EQUAL,
                    "<=",
                    BuiltInFunctionDefinitions.GREATER_THAN,
                    ">",
                    BuiltInFunctionDefinitions.GREATER_THAN_OR_EQUAL,
                    ">=");

    private static final long DAY_MS = 86_400_000;

    /** Those that a condition may name, by the names of their columns in Flink. */
    final Map<String, TableField> fields;

    /**
     * Only a bounded scan gets {@link #compareConverted}. Flink merges scans with equal filters, so
     * a new filter in a stream could split an operator of an older savepoint.
     */
    private final boolean isBounded;

    FlinkFilters(Map<String, TableField> fields, boolean isBounded) {
        this.fields = fields;
        this.isBounded = isBounded;
    }

    Condition translate(ResolvedExpression filter) {
        if (!(filter instanceof CallExpression) || filter.getChildren().isEmpty()) {
            return field(filter) == null
                    ? Condition.ALWAYS
                    : Condition.compare(field(filter), "=", true);
        }
        CallExpression call = (CallExpression) filter;
        FunctionDefinition function = call.getFunctionDefinition();
        List<ResolvedExpression> parts = call.getResolvedChildren();
        if (function == BuiltInFunctionDefinitions.AND
                || function == BuiltInFunctionDefinitions.OR) {
            return parts.stream()
                    .map(this::translate)
                    .reduce(
                            function == BuiltInFunctionDefinitions.AND
                                    ? Condition::and
                                    : Condition::or)
                    .orElseThrow();
        }
        if (SIGNS.containsKey(function)) {
            String sign = SIGNS.get(function);
            return compare(parts.get(0), sign, parts.get(1))
                    .and(compare(parts.get(1), Condition.swapped(sign), parts.get(0)));
        }
        TableField field = field(parts.get(0));
        if (field != null
                && (function == BuiltInFunctionDefinitions.IS_NULL
                        || function == BuiltInFunctionDefinitions.IS_NOT_NULL)) {
            return Condition.isNull(field, function == BuiltInFunctionDefinitions.IS_NULL);
        }
        return field != null && function == BuiltInFunctionDefinitions.NOT
                ? Condition.compare(field, "=", false)
                : Condition.ALWAYS;
    }

    private TableField field(ResolvedExpression expression) {
        return expression instanceof FieldReferenceExpression
                ? fields.get(((FieldReferenceExpression) expression).getName())
                : null;
    }

    private Condition compare(ResolvedExpression reference, String sign, ResolvedExpression other) {
        if (!(other instanceof ValueLiteralExpression)
                || ((ValueLiteralExpression) other).isNull()) {
            return Condition.ALWAYS;
        }
        ValueLiteralExpression literal = (ValueLiteralExpression) other;
        Condition plain =
                field(reference) == null
                        ? Condition.ALWAYS
                        : comparePlain(reference, sign, literal);
        return isBounded && plain.equals(Condition.ALWAYS)
                ? compareConverted(reference, sign, literal)
                : plain;
    }

    private Condition comparePlain(
            ResolvedExpression reference, String sign, ValueLiteralExpression literal) {
        TableField field = field(reference);
        LogicalType type = reference.getOutputDataType().getLogicalType();
        LogicalType given = literal.getOutputDataType().getLogicalType();
        if (type.is(LogicalTypeFamily.TIMESTAMP)
                && given.is(type.getTypeRoot())
                && field.column.kind.nanos() == 1000) {
            Instant time =
                    type.is(LogicalTypeRoot.TIMESTAMP_WITHOUT_TIME_ZONE)
                            ? literal.getValueAs(LocalDateTime.class)
                                    .orElseThrow()
                                    .toInstant(ZoneOffset.UTC)
                            : literal.getValueAs(Instant.class).orElseThrow();
            // The column may be read in whole milliseconds, so all of the literal's millisecond
            // passes, unless the range ends just before it.
            long lastMs = (sign.equals("<") ? time.minusNanos(1) : time).toEpochMilli();
            return within(field, sign, time.toEpochMilli(), lastMs + 1);
        }
        return Condition.compare(field, sign, value(literal, type).orElse(null));
    }

    /**
     * Translates a comparison of dates or times in which Flink converts a side, such as {@code dt =
     * '2026-12-01'} or {@code CAST(seen AS DATE) = DATE '2026-12-01'}.
     */
    private Condition compareConverted(
            ResolvedExpression reference, String sign, ValueLiteralExpression literal) {
        LogicalType type = reference.getOutputDataType().getLogicalType();
        boolean isDay = type.is(LogicalTypeRoot.DATE);
        boolean isCast =
                reference instanceof CallExpression
                        && ((CallExpression) reference).getFunctionDefinition()
                                == BuiltInFunctionDefinitions.CAST
                        && (isDay || type.is(LogicalTypeRoot.TIMESTAMP_WITHOUT_TIME_ZONE));
        TableField field = field(isCast ? reference.getResolvedChildren().get(0) : reference);
        long ms =
                wallTime(literal).map(at -> at.toInstant(ZoneOffset.UTC).toEpochMilli()).orElse(0L);
        // Flink's cast rounds a time before 1970 up to the next day.
        if (field == null || ms < DAY_MS || isDay && ms % DAY_MS != 0) {
            return Condition.ALWAYS;
        }
        Column.Kind kind = field.column.kind;
        if (kind != Column.Kind.TIMESTAMP && kind != Column.Kind.TIMESTAMPTZ) {
            return isDay && kind == Column.Kind.DATE
                    ? Condition.compare(field, sign, ms / DAY_MS)
                    : Condition.ALWAYS;
        }
        // A day covers every time zone, and the digits that a cast cuts off.
        long marginMs = kind == Column.Kind.TIMESTAMPTZ || isCast && !isDay ? DAY_MS : 0;
        long lengthMs = !isDay ? 1 : sign.equals("<") ? 0 : DAY_MS;
        return within(field, sign, ms - marginMs, ms + lengthMs + marginMs);
    }

    /** The time without a zone that a literal is or spells. */
    static Optional<LocalDateTime> wallTime(ValueLiteralExpression literal) {
        try {
            return literal.getValueAs(String.class)
                    .map(text -> text.contains(" ") ? text.replace(' ', 'T') : text + "T00:00:00")
                    .filter(text -> text.length() == "2026-12-01T00:00:00".length())
                    .map(LocalDateTime::parse)
                    .or(() -> literal.getValueAs(LocalDateTime.class))
                    .or(() -> literal.getValueAs(LocalDate.class).map(LocalDate::atStartOfDay));
        } catch (DateTimeParseException noTime) {
            return Optional.empty();
        }
    }

    /** Limits a timestamp by those ends of a range that the sign needs. */
    private static Condition within(TableField field, String sign, long firstMs, long endMs) {
        Condition from =
                sign.contains("<")
                        ? Condition.ALWAYS
                        : Condition.compare(field, ">=", 1000 * firstMs);
        return sign.contains(">") ? from : from.and(Condition.compare(field, "<", 1000 * endMs));
    }

    /** The literal as a value of a column with this type. */
    static Optional<?> value(ValueLiteralExpression literal, LogicalType type) {
        LogicalType given = literal.getOutputDataType().getLogicalType();
        switch (type.getTypeRoot()) {
            case TINYINT:
            case SMALLINT:
            case INTEGER:
            case BIGINT:
            case DECIMAL:
                return literal.getValueAs(Number.class)
                        .filter(number -> given.is(LogicalTypeFamily.EXACT_NUMERIC))
                        .map(
                                number ->
                                        number instanceof BigDecimal
                                                ? number
                                                : (Object) number.longValue());
            case DOUBLE:
                return literal.getValueAs(Number.class).map(Number::doubleValue);
            case BOOLEAN:
                return literal.getValueAs(Boolean.class);
            case VARCHAR:
                return literal.getValueAs(String.class).map(text -> text.getBytes(UTF_8));
            case DATE:
                return literal.getValueAs(LocalDate.class).map(LocalDate::toEpochDay);
            default:
                return Optional.empty();
        }
    }
}
