package strom.spark;

import org.apache.spark.sql.connector.expressions.Expression;
import org.apache.spark.sql.connector.expressions.Literal;
import org.apache.spark.sql.connector.expressions.NamedReference;
import org.apache.spark.sql.connector.expressions.filter.Predicate;

import strom.client.Condition;
import strom.client.ExactFilter;
import strom.client.TableField;
import strom.client.TopicTable;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Translates the conditions by which Spark deletes and replaces rows, exactly or not at all. */
final class DeleteFilters {
    private final TopicTable table;
    private final Map<String, TableField> named = new HashMap<>();

    DeleteFilters(TopicTable table, List<TableField> fields) {
        this.table = table;
        Stream.concat(
                        Stream.of(TableField.PARTITION, TableField.OFFSET, TableField.TIMESTAMP),
                        fields.stream())
                .forEach(field -> named.put(field.name(), field));
    }

    /** The filter of the rows that meet all the predicates. */
    ExactFilter translate(Predicate[] predicates) {
        return Arrays.stream(predicates)
                .map(this::translate)
                .reduce(ExactFilter.ALL, ExactFilter::and);
    }

    private ExactFilter translate(Expression expression) {
        if (!(expression instanceof Predicate)) {
            return subject(expression).compare("=", true);
        }
        Expression[] parts = expression.children();
        String sign = ((Predicate) expression).name();
        switch (sign) {
            case "ALWAYS_TRUE":
                return ExactFilter.ALL;
            case "ALWAYS_FALSE":
                return ExactFilter.NONE;
            case "BOOLEAN_EXPRESSION":
                return translate(parts[0]);
            case "AND":
                return translate(parts[0]).and(translate(parts[1]));
            case "OR":
                return translate(parts[0]).or(translate(parts[1]));
            case "NOT":
                return translate(parts[0]).not();
            case "IS_NULL":
                return subject(parts[0]).isNull();
            case "IS_NOT_NULL":
                return subject(parts[0]).isNull().not();
            case "<=>":
                return parts[0] instanceof Literal
                        ? equalOrNull(parts[1], parts[0])
                        : equalOrNull(parts[0], parts[1]);
            case "=":
            case "<>":
            case "<":
            case "<=":
            case ">":
            case ">=":
                return parts[0] instanceof Literal
                        ? compare(parts[1], Condition.swapped(sign), parts[0])
                        : compare(parts[0], sign, parts[1]);
            case "IN":
                return subject(parts[0])
                        .in(
                                Arrays.stream(parts)
                                        .skip(1)
                                        .map(each -> value(parts[0], each))
                                        .collect(Collectors.toList()));
            case "STARTS_WITH":
                return like(parts, "", "%");
            case "ENDS_WITH":
                return like(parts, "%", "");
            case "CONTAINS":
                return like(parts, "%", "%");
            default:
                return ExactFilter.UNKNOWN;
        }
    }

    private TableField field(Expression expression) {
        String[] path =
                expression instanceof NamedReference
                        ? ((NamedReference) expression).fieldNames()
                        : new String[0];
        return path.length == 1 ? named.get(path[0]) : null;
    }

    private ExactFilter.Subject subject(Expression expression) {
        return ExactFilter.Subject.of(table, field(expression));
    }

    /** Null unless it is a constant with the type of the column. */
    private Object value(Expression reference, Expression constant) {
        if (!(constant instanceof Literal) || field(reference) == null) {
            return null;
        }
        Literal<?> literal = (Literal<?>) constant;
        return SparkTypes.of(field(reference).column).equals(literal.dataType())
                ? SparkTypes.toStrom(literal.dataType(), literal.value())
                : null;
    }

    private ExactFilter compare(Expression reference, String sign, Expression constant) {
        return subject(reference).compare(sign, value(reference, constant));
    }

    /** This comparison is false for a null, so its negation is true there. */
    private ExactFilter equalOrNull(Expression reference, Expression constant) {
        ExactFilter isNull = subject(reference).isNull();
        return constant instanceof Literal && ((Literal<?>) constant).value() == null
                ? isNull
                : isNull.not().and(compare(reference, "=", constant));
    }

    private ExactFilter like(Expression[] parts, String before, String after) {
        if (value(parts[0], parts[1]) == null) {
            return ExactFilter.UNKNOWN;
        }
        String text = ((Literal<?>) parts[1]).value().toString();
        return subject(parts[0]).like(before + text.replaceAll("[%_\\\\]", "\\\\$0") + after);
    }
}
