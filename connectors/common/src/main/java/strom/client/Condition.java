package strom.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.Serializable;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A condition that the broker applies, and the partitions, offsets and times to which it limits a
 * scan.
 *
 * <p>It only has to let all wanted rows pass, because the engines check their filters again. So
 * what cannot be translated becomes {@link #ALWAYS}, and there is no negation.
 */
public final class Condition extends Value implements Serializable {
    private static final long serialVersionUID = 1L;

    public static final Condition ALWAYS = of("");

    /** The broker takes no longer text, and no more than 32 levels. */
    private static final int MAX_LENGTH = 1 << 20;

    private static final int MAX_DEPTH = 30;

    /** A longer text goes into the body of a call. */
    private static final int MAX_BYTES_IN_URL = 3000;

    public final String text;

    /** Null for all. */
    public final Set<Long> partitions;

    public final long minOffset;
    public final long maxOffset;

    /** In milliseconds; no upper bound helps, since a record of any time may come later. */
    public final long minTime;

    /** The name of the field if the text is only {@code =} or {@code in} for it, and else null. */
    private final String listed;

    /** How deeply its groups are nested. */
    private final int depth;

    private Condition(
            String text,
            String listed,
            int depth,
            Set<Long> partitions,
            long minOffset,
            long maxOffset,
            long minTime) {
        this.text = text;
        this.listed = listed;
        this.depth = depth;
        this.partitions = partitions;
        this.minOffset = minOffset;
        this.maxOffset = maxOffset;
        this.minTime = minTime;
    }

    @Override
    protected List<?> parts() {
        return Arrays.asList(text, partitions, minOffset, maxOffset, minTime);
    }

    private static Condition of(String text) {
        return of(text, null);
    }

    private static Condition of(String text, String listed) {
        return text.length() <= MAX_LENGTH
                ? new Condition(text, listed, 0, null, 0, Long.MAX_VALUE, 0)
                : ALWAYS;
    }

    boolean fitsIntoUrl() {
        return text.length() <= MAX_BYTES_IN_URL && text.getBytes(UTF_8).length <= MAX_BYTES_IN_URL;
    }

    static String name(TableField field) {
        return '"' + field.path.replace(".", "\".\"") + '"';
    }

    public static Condition isNull(TableField field, boolean wanted) {
        return field.isDeclared()
                ? ALWAYS
                : of(name(field) + (wanted ? " is null" : " is not null"));
    }

    /** The sign that a comparison has after its sides were swapped. */
    public static String swapped(String sign) {
        return Map.of("<", ">", "<=", ">=", ">", "<", ">=", "<=").getOrDefault(sign, sign);
    }

    /** Compares a field with a value of its column, by one of SQL's signs. */
    public static Condition compare(TableField field, String sign, Object value) {
        String literal = value == null || field.isDeclared() ? null : literal(field.column, value);
        if (literal == null) {
            return ALWAYS;
        }
        String text = name(field) + " " + sign + " " + literal;
        String listed = sign.equals("=") ? name(field) : null;
        if (sign.equals("<>") || !(value instanceof Long)) {
            return of(text, listed);
        }
        long number = (Long) value;
        long least = sign.contains("<") ? 0 : Math.max(0, number + (sign.equals(">") ? 1 : 0));
        long most =
                sign.contains(">")
                        ? Long.MAX_VALUE
                        : Math.max(0, number) - (sign.equals("<") ? 1 : 0);
        boolean isOffset = field.equals(TableField.OFFSET);
        return new Condition(
                text,
                listed,
                0,
                field.equals(TableField.PARTITION) && sign.equals("=") ? Set.of(number) : null,
                isOffset ? least : 0,
                isOffset ? most : Long.MAX_VALUE,
                field.equals(TableField.TIMESTAMP) ? least / 1000 : 0);
    }

    /** Returns null for a value that a filter cannot spell. */
    static String literal(Column column, Object value) {
        if (value instanceof Object[] || column.kind == Column.Kind.BINARY) {
            return null;
        }
        // The column may become a double, in which a float has these digits.
        Object json =
                column.json(
                        value instanceof Float ? (Object) ((Float) value).doubleValue() : value);
        if (!(json instanceof String)) {
            return new Json(json).toString();
        }
        String text = (String) json;
        boolean isPlain =
                column.kind == Column.Kind.STRING
                        ? text.chars().allMatch(letter -> letter >= ' ' && letter != 0xfffd)
                        : text.matches("(?!0000)\\d{4}-.*");
        return isPlain ? "'" + text.replace("'", "''") + "'" : null;
    }

    public Condition and(Condition other) {
        String both =
                text.isEmpty() || other.text.isEmpty()
                        ? text + other.text
                        : grouped() + " and " + other.grouped();
        Set<Long> shared =
                partitions == null
                        ? other.partitions
                        : partitions.stream().filter(other::admits).collect(Collectors.toSet());
        int levels =
                text.isEmpty() || other.text.isEmpty()
                        ? depth + other.depth
                        : Math.max(depthInGroup(), other.depthInGroup());
        boolean fits = both.length() <= MAX_LENGTH && levels <= MAX_DEPTH;
        return new Condition(
                fits ? both : text,
                text.isEmpty() ? other.listed : other.text.isEmpty() || !fits ? listed : null,
                fits ? levels : depth,
                shared,
                Math.max(minOffset, other.minOffset),
                Math.min(maxOffset, other.maxOffset),
                Math.max(minTime, other.minTime));
    }

    public Condition or(Condition other) {
        // The broker tests a list at once, and each other alternative by itself.
        boolean isList = listed != null && listed.equals(other.listed);
        String either =
                isList
                        ? listed + " in (" + constants() + "," + other.constants() + ")"
                        : text + " or " + other.text;
        boolean isKept = !text.isEmpty() && !other.text.isEmpty() && either.length() <= MAX_LENGTH;
        Set<Long> all =
                partitions == null || other.partitions == null
                        ? null
                        : Stream.concat(partitions.stream(), other.partitions.stream())
                                .collect(Collectors.toSet());
        return new Condition(
                isKept ? either : "",
                isKept && isList ? listed : null,
                isKept ? Math.max(depth, other.depth) : 0,
                all,
                Math.min(minOffset, other.minOffset),
                Math.max(maxOffset, other.maxOffset),
                Math.min(minTime, other.minTime));
    }

    private String constants() {
        return text.startsWith(" = ", listed.length())
                ? text.substring(listed.length() + " = ".length())
                : text.substring(listed.length() + " in (".length(), text.length() - 1);
    }

    private boolean needsGroup() {
        return listed == null && text.contains(" or ");
    }

    private String grouped() {
        return needsGroup() ? "(" + text + ")" : text;
    }

    private int depthInGroup() {
        return depth + (needsGroup() ? 1 : 0);
    }

    boolean admits(long partition) {
        return partitions == null || partitions.contains(partition);
    }
}
