package strom.client;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A term of PARTITIONED BY, and of the setting that partitions a topic's lake table.
 *
 * <p>The brokers accept a term that fits no column, because a topic can get its columns later. A
 * statement declares its columns, so its terms are checked here, by the rules of Transform.swift.
 */
public final class PartitionTerm {
    public static final String SETTING = "strom.lake.partition.by";

    /** The lake table renames a column that has other characters. Dots lead into structs. */
    private static final String COLUMN = "([a-z_]\\w*(?:\\.[a-z_]\\w*)*)";

    private static final Pattern CALL =
            Pattern.compile(
                    "(?:(identity|year|month|day|hour)s?\\(|(bucket|truncate)\\(([1-9]\\d{0,8}), ?)"
                            + COLUMN
                            + "\\)",
                    Pattern.CASE_INSENSITIVE);

    private static final Set<String> PERIODS = Set.of("year", "month", "day", "hour");

    public final String transform;

    /** The number of buckets or the width to truncate to; 0 for the other transforms. */
    public final int number;

    public final String column;

    private PartitionTerm(Matcher call) {
        boolean hasNumber = call.group(1) == null;
        transform = call.group(hasNumber ? 2 : 1).toLowerCase(Locale.ROOT);
        number = hasNumber ? Integer.parseInt(call.group(3)) : 0;
        column = call.group(4);
    }

    private static Optional<PartitionTerm> parse(String text) {
        Matcher call = CALL.matcher(text.contains("(") ? text : "identity(" + text + ")");
        return call.matches() ? Optional.of(new PartitionTerm(call)) : Optional.empty();
    }

    /** The terms of the setting; none unless PARTITIONED BY can say them all of these columns. */
    public static List<PartitionTerm> list(String setting, List<Column> columns) {
        List<PartitionTerm> terms = new ArrayList<>();
        for (String text : setting.split(",(?![^(]*\\))")) {
            Optional<PartitionTerm> term = parse(text.strip()).filter(each -> each.fits(columns));
            if (term.isEmpty()) {
                return List.of();
            }
            terms.add(term.get());
        }
        return terms;
    }

    /**
     * Returns a table with the setting for the terms of its PARTITIONED BY. `given` has the options
     * of the statement, without those that the table has inherited.
     */
    public static NewTable apply(List<String> texts, NewTable table, Map<String, String> given) {
        if (texts.isEmpty()) {
            return table;
        }
        require(
                !isSet(given),
                "and the option '" + SETTING + "' does the same. Remove one of the two.");
        require(
                !Tables.settings(table.options).getOrDefault(Tables.LAKE, "").isBlank(),
                "so it needs the option '" + Tables.LAKE + "' = 'iceberg'.");
        List<PartitionTerm> terms = new ArrayList<>();
        for (String text : texts) {
            PartitionTerm term = parse(text).orElse(null);
            require(
                    term != null,
                    "which cannot be partitioned by "
                            + text
                            + ". It takes COLUMN, years(COLUMN), months(COLUMN), days(COLUMN),"
                            + " hours(COLUMN), bucket(N, COLUMN) and truncate(N, COLUMN), for names"
                            + " of ASCII letters, digits and underscores.");
            require(
                    term.fits(table.columns),
                    "which has no column of a fitting type for " + text + ".");
            require(
                    terms.stream().noneMatch(term::clashesWith),
                    "which takes only one unit of time for " + term.column + ".");
            terms.add(term);
        }
        Map<String, String> options = new HashMap<>(table.options);
        options.put(
                SETTING,
                terms.stream().map(PartitionTerm::toString).collect(Collectors.joining(",")));
        return table.with(options);
    }

    /** Whether the options of a table have the setting. */
    public static boolean isSet(Map<String, String> options) {
        return Tables.settings(options).containsKey(SETTING);
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new StromException("PARTITIONED BY divides the topic's lake table, " + problem);
        }
    }

    private boolean clashesWith(PartitionTerm other) {
        return column.equals(other.column)
                && PERIODS.contains(transform)
                && PERIODS.contains(other.transform);
    }

    private boolean fits(List<Column> columns) {
        Column found = Column.of("", Column.Kind.STRUCT, columns.toArray(Column[]::new));
        for (String name : column.split("\\.")) {
            List<Column> fields = found.kind == Column.Kind.STRUCT ? found.fields : List.of();
            found = fields.stream().filter(each -> each.name.equals(name)).findAny().orElse(null);
            if (found == null) {
                return false;
            }
        }
        switch (found.kind.stored()) {
            case BOOLEAN:
                return transform.equals("identity");
            case INT:
            case LONG:
            case DECIMAL:
            case STRING:
            case BINARY:
                return !PERIODS.contains(transform);
            case DATE:
                return !transform.matches("truncate|hour");
            case TIMESTAMP:
            case TIMESTAMPTZ:
                return !transform.equals("truncate");
            default:
                return false;
        }
    }

    /** As the setting has it, in which the bare word `none` means no partitions. */
    @Override
    public String toString() {
        return transform.equals("identity") && !column.equalsIgnoreCase("none")
                ? column
                : transform + "(" + (number > 0 ? number + "," : "") + column + ")";
    }
}
