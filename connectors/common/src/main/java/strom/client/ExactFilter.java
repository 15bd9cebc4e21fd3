package strom.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.Serializable;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A condition for which the broker finds the very rows that the engine would, with SQL's nulls.
 *
 * <p>The broker deletes by it, so no engine checks it again, as it does a {@link Condition}. A
 * filter with a part that cannot be translated is therefore {@link #UNKNOWN} as a whole.
 */
public final class ExactFilter implements Serializable {
    private static final long serialVersionUID = 1L;

    public static final ExactFilter UNKNOWN = new ExactFilter(null, false);
    public static final ExactFilter ALL = new ExactFilter("", false);
    public static final ExactFilter NONE = new ExactFilter("__offset < 0", false);

    /** Null if it is unknown, and empty for all rows. */
    final String text;

    private final boolean isAlternative;

    private ExactFilter(String text, boolean isAlternative) {
        this.text = text;
        this.isAlternative = isAlternative;
    }

    /** Tests one field; all its filters are unknown unless the broker reads it as engines do. */
    public static final class Subject {
        public static final Subject UNKNOWN = new Subject(null);

        /** Null if it is unknown. */
        private final TableField field;

        private Subject(TableField field) {
            this.field = field;
        }

        /** The field may be null. */
        public static Subject of(TopicTable table, TableField field) {
            return field == null
                            || field.isDeclared()
                            || field.column.isJsonText
                            || table.isSplit(field)
                    ? UNKNOWN
                    : new Subject(field);
        }

        private ExactFilter test(String words) {
            return field == null || words == null
                    ? ExactFilter.UNKNOWN
                    : new ExactFilter(Condition.name(field) + " " + words, false);
        }

        private String literal(Object value) {
            return field == null || value == null ? null : Condition.literal(field.column, value);
        }

        public ExactFilter isNull() {
            return test("is null");
        }

        /** Compares with a value of its column, by one of SQL's signs. NaN is the greatest. */
        public ExactFilter compare(String sign, Object value) {
            String literal = literal(value);
            return test(literal == null ? null : sign + " " + literal);
        }

        /** Whether it is a number other than NaN, which is greater even than infinity. */
        public ExactFilter isNumber() {
            return test("<= 1e999");
        }

        public ExactFilter in(List<?> values) {
            List<String> literals = values.stream().map(this::literal).collect(Collectors.toList());
            return test(literals.contains(null) ? null : "in (" + String.join(",", literals) + ")");
        }

        /** A backslash in the pattern escapes the next character. */
        public ExactFilter like(String pattern) {
            return field != null && field.column.kind == Column.Kind.STRING
                    ? compare("like", pattern.getBytes(UTF_8))
                    : ExactFilter.UNKNOWN;
        }

        /** Compares with a period, such as a day, that has the values from `first` up to `end`. */
        public ExactFilter comparePeriod(String sign, long first, long end) {
            switch (sign) {
                case "=":
                    return compare(">=", first).and(compare("<", end));
                case "<>":
                    return comparePeriod("=", first, end).not();
                case "<":
                case ">=":
                    return compare(sign, first);
                default:
                    return compare(sign.equals(">") ? ">=" : "<", end);
            }
        }
    }

    public boolean isKnown() {
        return text != null;
    }

    public boolean isAll() {
        return "".equals(text);
    }

    public ExactFilter and(ExactFilter other) {
        if (!isKnown() || !other.isKnown()) {
            return UNKNOWN;
        }
        if (isAll() || other.isAll()) {
            return isAll() ? other : this;
        }
        return new ExactFilter(grouped() + " and " + other.grouped(), false);
    }

    public ExactFilter or(ExactFilter other) {
        if (!isKnown() || !other.isKnown()) {
            return UNKNOWN;
        }
        return isAll() || other.isAll() ? ALL : new ExactFilter(text + " or " + other.text, true);
    }

    public ExactFilter not() {
        if (!isKnown()) {
            return UNKNOWN;
        }
        return isAll() ? NONE : new ExactFilter("not (" + text + ")", false);
    }

    private String grouped() {
        return isAlternative ? "(" + text + ")" : text;
    }

    /** The error for a statement whose condition is unknown. */
    public static StromException refusal(String statement, TopicTable table) {
        return new StromException(
                String.format(
                        "The brokers cannot apply the condition of this %s exactly, which they must"
                            + " because %s has no primary key. It may compare stored columns with"
                            + " constants of their types, by =, <>, <, <=, >, >=, IN, BETWEEN and"
                            + " IS NULL, and join these by AND, OR and NOT.",
                        statement, table));
    }
}
