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

import strom.client.Condition;
import strom.client.TableField;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Translates Flink's filters into conditions for the broker. */
final class FlinkFilters {
    private static final Map<FunctionDefinition, String> SIGNS =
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

    /** Those that a condition may name, by the names of their columns in Flink. */
    final Map<String, TableField> fields;

    FlinkFilters(Map<String, TableField> fields) {
        this.fields = fields;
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
            return field(parts.get(0)) != null
                    ? compare(parts.get(0), sign, parts.get(1))
                    : compare(parts.get(1), Condition.swapped(sign), parts.get(0));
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
        TableField field = field(reference);
        if (field == null
                || !(other instanceof ValueLiteralExpression)
                || ((ValueLiteralExpression) other).isNull()) {
            return Condition.ALWAYS;
        }
        ValueLiteralExpression literal = (ValueLiteralExpression) other;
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
            // passes.
            Condition from =
                    sign.contains("<")
                            ? Condition.ALWAYS
                            : Condition.compare(field, ">=", 1000 * time.toEpochMilli());
            return sign.contains(">")
                    ? from
                    : from.and(Condition.compare(field, "<", 1000 * time.toEpochMilli() + 1000));
        }
        return Condition.compare(field, sign, value(literal, type).orElse(null));
    }

    /** The literal as a value of a column with this type. */
    private static Optional<?> value(ValueLiteralExpression literal, LogicalType type) {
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
