package strom.flink;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.expressions.CallExpression;
import org.apache.flink.table.expressions.FieldReferenceExpression;
import org.apache.flink.table.expressions.ResolvedExpression;
import org.apache.flink.table.expressions.ValueLiteralExpression;
import org.apache.flink.table.functions.BuiltInFunctionDefinitions;
import org.apache.flink.table.functions.FunctionDefinition;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;

import strom.client.Condition;
import strom.client.ExactFilter;
import strom.client.TableField;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Translates the conditions by which Flink deletes and replaces rows, exactly or not at all. */
final class DeleteFilters {
    private final OpenedTable opened;

    DeleteFilters(OpenedTable opened) {
        this.opened = opened;
    }

    ExactFilter translate(ResolvedExpression filter) {
        if (filter instanceof ValueLiteralExpression) {
            return ((ValueLiteralExpression) filter)
                    .getValueAs(Boolean.class)
                    .map(holds -> holds ? ExactFilter.ALL : ExactFilter.NONE)
                    .orElse(ExactFilter.UNKNOWN);
        }
        if (!(filter instanceof CallExpression) || filter.getChildren().isEmpty()) {
            return subject(filter).compare("=", true);
        }
        FunctionDefinition function = ((CallExpression) filter).getFunctionDefinition();
        List<ResolvedExpression> parts = filter.getResolvedChildren();
        ResolvedExpression first = parts.get(0);
        String sign = FlinkFilters.SIGNS.get(function);
        if (sign != null) {
            return first instanceof ValueLiteralExpression
                    ? compare(parts.get(1), Condition.swapped(sign), first)
                    : compare(first, sign, parts.get(1));
        }
        if (function == BuiltInFunctionDefinitions.AND) {
            return parts.stream().map(this::translate).reduce(ExactFilter::and).orElseThrow();
        }
        if (function == BuiltInFunctionDefinitions.OR) {
            return parts.stream().map(this::translate).reduce(ExactFilter::or).orElseThrow();
        }
        if (function == BuiltInFunctionDefinitions.NOT) {
            return translate(first).not();
        }
        if (function == BuiltInFunctionDefinitions.IS_NULL) {
            return subject(first).isNull();
        }
        if (function == BuiltInFunctionDefinitions.IS_NOT_NULL) {
            return subject(first).isNull().not();
        }
        // Flink's versions differ in what an underscore and a backslash match.
        if (function == BuiltInFunctionDefinitions.LIKE
                && parts.size() == 2
                && parts.get(1) instanceof ValueLiteralExpression) {
            return ((ValueLiteralExpression) parts.get(1))
                    .getValueAs(String.class)
                    .filter(pattern -> !pattern.contains("_") && !pattern.contains("\\"))
                    .map(subject(first)::like)
                    .orElse(ExactFilter.UNKNOWN);
        }
        return ExactFilter.UNKNOWN;
    }

    /** Null unless the table stores such a column. */
    private TableField field(String name) {
        return opened.schema.getColumn(name).filter(Column::isPhysical).isPresent()
                ? opened.table.fields(List.of(name)).get(0)
                : null;
    }

    private TableField field(ResolvedExpression expression) {
        return expression instanceof FieldReferenceExpression
                ? field(((FieldReferenceExpression) expression).getName())
                : null;
    }

    private ExactFilter.Subject subject(ResolvedExpression expression) {
        return ExactFilter.Subject.of(opened.table, field(expression));
    }

    private static LogicalType typeOf(ResolvedExpression expression) {
        return expression.getOutputDataType().getLogicalType();
    }

    private ExactFilter compare(
            ResolvedExpression reference, String sign, ResolvedExpression other) {
        if (!(other instanceof ValueLiteralExpression)
                || ((ValueLiteralExpression) other).isNull()) {
            return ExactFilter.UNKNOWN;
        }
        ValueLiteralExpression literal = (ValueLiteralExpression) other;
        LogicalType type = typeOf(reference);
        if (type.is(LogicalTypeRoot.DATE)) {
            return FlinkFilters.wallTime(literal)
                    .filter(time -> time.toLocalTime().equals(LocalTime.MIDNIGHT))
                    .map(time -> compareDay(reference, sign, time))
                    .orElse(ExactFilter.UNKNOWN);
        }
        if (type.is(LogicalTypeFamily.TIMESTAMP)) {
            return compareTime(reference, sign, literal);
        }
        ExactFilter.Subject subject = subject(reference);
        ExactFilter plain = subject.compare(sign, FlinkFilters.value(literal, type).orElse(null));
        // In Flink, NaN is not greater than a number.
        return type.is(LogicalTypeRoot.DOUBLE) && sign.startsWith(">")
                ? plain.and(subject.isNumber())
                : plain;
    }

    /** The reference is a date, or a timestamp that is cast to one. */
    private ExactFilter compareDay(
            ResolvedExpression reference, String sign, LocalDateTime midnight) {
        long day = midnight.toLocalDate().toEpochDay();
        if (!(reference instanceof CallExpression)) {
            return subject(reference).compare(sign, day);
        }
        // Flink's cast rounds a time before 1970 up to the next day.
        if (((CallExpression) reference).getFunctionDefinition() != BuiltInFunctionDefinitions.CAST
                || day < 2) {
            return ExactFilter.UNKNOWN;
        }
        ResolvedExpression time = reference.getResolvedChildren().get(0);
        Optional<Instant> first = instant(midnight, time);
        Optional<Instant> end = instant(midnight.plusDays(1), time);
        return hasMicros(time) && first.isPresent() && end.isPresent()
                ? subject(time).comparePeriod(sign, micros(first.get()), micros(end.get()))
                : ExactFilter.UNKNOWN;
    }

    private ExactFilter compareTime(
            ResolvedExpression reference, String sign, ValueLiteralExpression literal) {
        boolean hasZones =
                typeOf(literal).is(LogicalTypeRoot.TIMESTAMP_WITH_LOCAL_TIME_ZONE)
                        && typeOf(reference).is(LogicalTypeRoot.TIMESTAMP_WITH_LOCAL_TIME_ZONE);
        Optional<Instant> time =
                hasZones
                        ? literal.getValueAs(Instant.class)
                        : FlinkFilters.wallTime(literal).flatMap(wall -> instant(wall, reference));
        // A column with up to three digits is read in whole milliseconds.
        long step =
                TimestampData.isCompact(LogicalTypeChecks.getPrecision(typeOf(reference)))
                        ? 1000
                        : 1;
        return time.filter(at -> hasMicros(reference) && at.getNano() % (1000 * step) == 0)
                .map(at -> subject(reference).comparePeriod(sign, micros(at), micros(at) + step))
                .orElse(ExactFilter.UNKNOWN);
    }

    private boolean hasMicros(ResolvedExpression reference) {
        return typeOf(reference).is(LogicalTypeFamily.TIMESTAMP)
                && field(reference) != null
                && field(reference).column.kind.nanos() == 1000;
    }

    /** How a column stores a time without a zone; empty if the clocks skip or repeat that time. */
    private Optional<Instant> instant(LocalDateTime wall, ResolvedExpression column) {
        ZoneId zone =
                typeOf(column).is(LogicalTypeRoot.TIMESTAMP_WITH_LOCAL_TIME_ZONE)
                        ? opened.zone
                        : ZoneOffset.UTC;
        List<ZoneOffset> offsets = zone.getRules().getValidOffsets(wall);
        return offsets.size() == 1 ? Optional.of(wall.toInstant(offsets.get(0))) : Optional.empty();
    }

    private static long micros(Instant time) {
        return time.getEpochSecond() * 1_000_000 + time.getNano() / 1000;
    }

    /** The filter for the texts that the planner has made of the values in a PARTITION clause. */
    ExactFilter ofPartition(Map<String, String> values) {
        ExactFilter filter = ExactFilter.ALL;
        for (String name : values.keySet()) {
            TableField field = field(name);
            filter =
                    filter.and(
                            ExactFilter.Subject.of(opened.table, field)
                                    .compare("=", parsed(values.get(name), field)));
        }
        return filter;
    }

    /** Null for a text that Flink may read in another way. */
    private Object parsed(String text, TableField field) {
        try {
            switch (field.column.kind) {
                case STRING:
                    return text.getBytes(UTF_8);
                case INT:
                case LONG:
                    return Long.parseLong(text);
                case DECIMAL:
                    return new BigDecimal(text);
                case BOOLEAN:
                    return text.matches("(?i)true|false") ? Boolean.valueOf(text) : null;
                case DATE:
                    return LocalDate.parse(text).toEpochDay();
                default:
                    return null;
            }
        } catch (NumberFormatException | DateTimeParseException error) {
            return null;
        }
    }
}
