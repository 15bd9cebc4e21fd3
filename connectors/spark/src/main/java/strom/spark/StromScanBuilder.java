package strom.spark;

import org.apache.spark.sql.connector.expressions.Expression;
import org.apache.spark.sql.connector.expressions.Literal;
import org.apache.spark.sql.connector.expressions.NamedReference;
import org.apache.spark.sql.connector.expressions.filter.Predicate;
import org.apache.spark.sql.connector.read.Scan;
import org.apache.spark.sql.connector.read.SupportsPushDownLimit;
import org.apache.spark.sql.connector.read.SupportsPushDownRequiredColumns;
import org.apache.spark.sql.connector.read.SupportsPushDownV2Filters;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

import strom.client.Condition;
import strom.client.RowScan;
import strom.client.ScanOptions;
import strom.client.StromException;
import strom.client.TableField;
import strom.client.TopicTable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Collects what Spark pushes down. Spark checks all filters and the limit again. */
final class StromScanBuilder
        implements SupportsPushDownRequiredColumns,
                SupportsPushDownV2Filters,
                SupportsPushDownLimit {
    private static final List<String> OPTIONS =
            List.of(
                    "scan.start",
                    "scan.bad-records",
                    "scan.lost-offsets",
                    "scan.max-offsets-per-trigger");

    /**
     * Users know these options from Kafka's source, and would not notice that they have no effect.
     */
    private static final String OTHERS =
            "scan\\..*|(starting|ending)(offsets|timestamp).*|(max|min)offsetspertrigger|failondataloss";

    private final TopicTable table;
    private final CaseInsensitiveStringMap options;
    private final Map<String, TableField> named = new HashMap<>();
    private final List<Predicate> pushed = new ArrayList<>();
    private List<TableField> fields;
    private Condition condition = Condition.ALWAYS;
    private long limit = Long.MAX_VALUE;

    StromScanBuilder(TopicTable table, List<TableField> fields, CaseInsensitiveStringMap options) {
        this.table = table;
        this.options = options;
        this.fields = fields;
        Stream.concat(StromTable.metadata(table), fields.stream())
                .forEach(field -> named.put(field.name(), field));
        for (String name : options.keySet()) {
            if (name.matches(OTHERS) && !OPTIONS.contains(name)) {
                throw new StromException(
                        "The option '" + name + "' is not known. These are: " + OPTIONS);
            }
        }
    }

    @Override
    public void pruneColumns(StructType required) {
        fields = Arrays.stream(required.fieldNames()).map(named::get).collect(Collectors.toList());
    }

    @Override
    public Predicate[] pushPredicates(Predicate[] predicates) {
        for (Predicate predicate : predicates) {
            Condition translated = translate(predicate);
            if (!translated.equals(Condition.ALWAYS)) {
                pushed.add(predicate);
                condition = condition.and(translated);
            }
        }
        return predicates;
    }

    private Condition translate(Expression expression) {
        if (!(expression instanceof Predicate)) {
            return Condition.ALWAYS;
        }
        Expression[] parts = expression.children();
        String sign = ((Predicate) expression).name();
        switch (sign) {
            case "AND":
                return translate(parts[0]).and(translate(parts[1]));
            case "OR":
                return translate(parts[0]).or(translate(parts[1]));
            case "IS_NULL":
            case "IS_NOT_NULL":
                return field(parts[0])
                        .map(field -> Condition.isNull(field, sign.equals("IS_NULL")))
                        .orElse(Condition.ALWAYS);
            case "=":
            case "<>":
            case "<":
            case "<=":
            case ">":
            case ">=":
                return compare(parts[0], sign, parts[1])
                        .and(compare(parts[1], Condition.swapped(sign), parts[0]));
            case "IN":
                return Arrays.stream(parts)
                        .skip(1)
                        .map(each -> compare(parts[0], "=", each))
                        .reduce(Condition::or)
                        .orElse(Condition.ALWAYS);
            default:
                return Condition.ALWAYS;
        }
    }

    private Optional<TableField> field(Expression expression) {
        boolean isColumn =
                expression instanceof NamedReference
                        && ((NamedReference) expression).fieldNames().length == 1;
        return Optional.ofNullable(
                isColumn ? named.get(((NamedReference) expression).fieldNames()[0]) : null);
    }

    private Condition compare(Expression reference, String sign, Expression other) {
        if (!(other instanceof Literal)) {
            return Condition.ALWAYS;
        }
        Literal<?> literal = (Literal<?>) other;
        return field(reference)
                .filter(field -> SparkTypes.of(field.column).equals(literal.dataType()))
                .map(
                        field ->
                                Condition.compare(
                                        field,
                                        sign,
                                        SparkTypes.toStrom(literal.dataType(), literal.value())))
                .orElse(Condition.ALWAYS);
    }

    @Override
    public Predicate[] pushedPredicates() {
        return pushed.toArray(Predicate[]::new);
    }

    @Override
    public boolean pushLimit(int count) {
        limit = count;
        return true;
    }

    private boolean skips(String option) {
        String reaction = options.getOrDefault(option, "fail").toLowerCase(Locale.ROOT);
        if (!reaction.matches("fail|skip")) {
            throw new StromException("The option " + option + " must be fail or skip.");
        }
        return reaction.equals("skip");
    }

    @Override
    public Scan build() {
        String most = options.getOrDefault("scan.max-offsets-per-trigger", "1000000");
        if (!most.matches("[1-9]\\d{0,17}")) {
            throw new StromException(
                    "The option scan.max-offsets-per-trigger must be a positive number.");
        }
        String group = options.getOrDefault("group.id", "");
        RowScan scan =
                new RowScan(
                        table,
                        table.isKeyed() ? RowScan.Mode.CURRENT : RowScan.Mode.RECORDS,
                        fields,
                        condition,
                        limit,
                        new ScanOptions(
                                skips("scan.bad-records"),
                                skips("scan.lost-offsets"),
                                group,
                                false));
        return new StromScan(
                scan,
                RowScan.start(options.getOrDefault("scan.start", "earliest"), group),
                Long.parseLong(most));
    }
}
