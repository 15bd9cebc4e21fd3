package strom.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Takes rows apart for a topic's records. It encodes their values, but only finds their keys: the
 * broker knows how a keyed topic's producers spell and hash those.
 */
public final class RecordEncoder implements Serializable {
    private static final long serialVersionUID = 1L;

    /** A row for a table without a primary key may have these fields too. */
    public static final List<TableField> OWN =
            List.of(TableField.KEY, TableField.HEADERS, TableField.TIMESTAMP);

    private final TopicTable table;
    private final ArrayList<TableField> fields;

    /** The name and the id of the topic that takes the records. */
    private final String topic;

    private final String topicId;

    /** The values of the header strom.columns for a row and for a delete; null for none. */
    private byte[] setColumns;

    private byte[] clearedColumns;

    /** The positions of the key's fields in a row of a keyed topic. */
    private final int[] keyPositions;

    /** The positions of a record's key, headers and timestamp in a row of another topic, or -1. */
    private final int[] ownPositions;

    private final ValueEncoder values;

    /** Prepares for rows that have these fields, and throws if they cannot be written. */
    public RecordEncoder(TopicTable table, List<TableField> fields) {
        this.table = table;
        TopicTable written = table.written();
        topic = written.topic();
        topicId = written.id();
        this.fields = new ArrayList<>(fields);
        List<TableField> key = table.key();
        List<String> paths = fields.stream().map(each -> each.path).collect(Collectors.toList());
        ownPositions = OWN.stream().map(each -> each.path).mapToInt(paths::lastIndexOf).toArray();
        keyPositions = key.stream().mapToInt(fields::indexOf).toArray();
        if (table.isKeyed()) {
            if (!fields.containsAll(key)) {
                throw new StromException(
                        "Rows for "
                                + table
                                + " need its whole key, "
                                + key.stream().map(TableField::name).collect(Collectors.toList())
                                + ".");
            }
        }
        values = new ValueEncoder(table, fields);
    }

    /**
     * Lets each row change only these columns, if the table merges columns. Without this call it
     * changes those that are not null. In any other table, the other columns get their defaults.
     *
     * @param isPartial whether a delete only clears them, so that other writers keep their columns
     */
    public RecordEncoder changing(List<TableField> columns, boolean isPartial, Nulls nulls) {
        values.keepOnly(at -> columns.contains(fields.get(at)));
        if (table.mergesColumns()) {
            setColumns = nulls == Nulls.CLEAR ? header(columns.stream()) : null;
            clearedColumns =
                    isPartial
                            ? header(columns.stream().filter(each -> !table.key().contains(each)))
                            : null;
        } else if (nulls == Nulls.KEEP) {
            throw new StromException(
                    "'"
                            + Nulls.OPTION
                            + "' = 'keep' needs a table with strom.merge=partial or aggregate, and "
                            + table
                            + " is none.");
        }
        return this;
    }

    /** The defaults in JSON, other than null, that a new row gets for the columns that it lacks. */
    public static Map<String, Json> defaults(TopicTable table) {
        return new ValueEncoder(table, List.of())
                .defaults().entrySet().stream()
                        .collect(Collectors.toMap(each -> each.getKey().name, Map.Entry::getValue));
    }

    private byte[] header(Stream<TableField> columns) {
        List<Column> known =
                table.columns("value").isEmpty() ? table.declared() : table.columns("value");
        return columns.mapToInt(each -> Column.find(known, each.name()))
                .filter(position -> position >= 0)
                .mapToObj(known::get)
                .map(each -> each.sourceNames.stream().reduce(each.name, (old, name) -> name))
                .collect(Collectors.joining(","))
                .getBytes(UTF_8);
    }

    /** Returns a record with the header that names its columns, if it needs one. */
    RecordWriter.Outgoing namingColumns(RecordWriter.Outgoing record) {
        byte[] names = record.value == null ? clearedColumns : setColumns;
        if (names == null) {
            return record;
        }
        List<Map.Entry<String, byte[]>> headers = new ArrayList<>(record.headers);
        headers.add(Map.entry("strom.columns", names));
        return new RecordWriter.Outgoing(
                record.partition, record.timestamp, record.key, record.value, headers);
    }

    String topic() {
        return topic;
    }

    String topicId() {
        return topicId;
    }

    public TopicTable table() {
        return table;
    }

    /** The values of a row's key, as the broker takes them in JSON. */
    List<Object> key(Object[] row) {
        return IntStream.of(keyPositions)
                .mapToObj(at -> fields.get(at).column.json(row[at]))
                .collect(Collectors.toList());
    }

    /** The record of a row for a table without a primary key. */
    RecordWriter.Outgoing record(Object[] row, byte[] value) {
        Long micros = (Long) own(row, 2);
        return new RecordWriter.Outgoing(
                null,
                micros == null ? null : Math.floorDiv(micros, 1000),
                (byte[]) own(row, 0),
                value,
                Place.headers(own(row, 1)));
    }

    private Object own(Object[] row, int index) {
        return ownPositions[index] < 0 ? null : row[ownPositions[index]];
    }

    Function<Object[], byte[]> values() {
        return values.compile();
    }
}
