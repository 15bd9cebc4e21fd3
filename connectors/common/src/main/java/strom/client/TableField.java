package strom.client;

import java.io.Serializable;
import java.util.Arrays;
import java.util.List;

/**
 * A column as engines see it. A field of a keyed topic's key is read from the key, since a delete
 * has nothing else.
 */
public final class TableField extends Value implements Serializable {
    private static final long serialVersionUID = 1L;

    public static final TableField PARTITION = own("__partition", Column.Kind.INT);
    public static final TableField OFFSET = own("__offset", Column.Kind.LONG);
    public static final TableField TIMESTAMP = own("__timestamp", Column.Kind.TIMESTAMPTZ);
    public static final TableField KEY = own("__key", Column.Kind.BINARY);
    public static final TableField VALUE = own("__value", Column.Kind.BINARY);
    public static final TableField HEADERS =
            own(
                    "__headers",
                    Column.Kind.LIST,
                    Column.of(
                            "element",
                            Column.Kind.STRUCT,
                            Column.of("key", Column.Kind.STRING),
                            Column.of("value", Column.Kind.BINARY)));

    /** The headers for those who declare them as a map, as Flink's Kafka connector has them. */
    public static final TableField HEADER_MAP =
            own(
                    "__headers",
                    Column.Kind.MAP,
                    Column.of("key", Column.Kind.STRING),
                    Column.of("value", Column.Kind.BINARY));

    public static final TableField CHANGE = own("__change", Column.Kind.STRING);
    public static final TableField CHANGE_OFFSET = own("__change_offset", Column.Kind.LONG);
    public static final TableField CHANGE_TIMESTAMP =
            own("__change_timestamp", Column.Kind.TIMESTAMPTZ);
    static final TableField LOOKUP = own("__lookup", Column.Kind.INT);

    /** Its name in the API, such as {@code __key_decoded.id}. */
    public final String path;

    public final Column column;

    public TableField(String path, Column column) {
        this.path = path;
        this.column = column;
    }

    @Override
    protected List<?> parts() {
        return Arrays.asList(path, column);
    }

    private static TableField own(String name, Column.Kind kind, Column... parts) {
        return new TableField(name, Column.of(name, kind, parts));
    }

    /** Whether a name is that of a column which every table has, or of a decoded key. */
    static boolean isOfRecord(String name) {
        return name.matches("__(partition|offset|timestamp|key|key_.*|value|headers|change)");
    }

    /** Whether a value of {@link #CHANGE} is that of a delete. */
    public static boolean isDelete(Object change) {
        return Arrays.equals((byte[]) change, new byte[] {'-', 'D'});
    }

    /** Whether it is a declared member of a value in JSON, which the broker knows only as bytes. */
    boolean isDeclared() {
        return path.equals(VALUE.path) && !name().equals(path);
    }

    public String name() {
        return column.name;
    }
}
