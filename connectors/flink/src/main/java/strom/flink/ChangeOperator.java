package strom.flink;

import org.apache.flink.streaming.api.operators.AbstractStreamOperator;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;
import org.apache.flink.table.data.RowData;

import strom.client.RowChanges;
import strom.client.RowFinder;
import strom.client.RowLookup;
import strom.client.Statement;
import strom.client.TableField;
import strom.client.TopicTable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Takes all rows of an UPDATE or a DELETE, and commits their changes at the end of its input. */
final class ChangeOperator extends AbstractStreamOperator<Void>
        implements OneInputStreamOperator<RowData, Void> {
    private static final long serialVersionUID = 1L;

    private final TopicTable table;
    private final Statement statement;
    private final ArrayList<TableField> fields;
    private final Converter converter;

    /** Null if the last fields are a row's position; otherwise they are its key. */
    private final RowFinder finder;

    /** How many of the fields the statement sets. */
    private final int setCount;

    /** The rows whose positions are still to be found. */
    private transient List<Object[]> waiting;

    private transient RowChanges changes;

    ChangeOperator(
            TopicTable table,
            Statement statement,
            List<TableField> fields,
            int setCount,
            Converter converter,
            RowFinder finder) {
        this.table = table;
        this.statement = statement;
        this.fields = new ArrayList<>(fields);
        this.setCount = setCount;
        this.converter = converter;
        this.finder = finder;
    }

    @Override
    public void open() {
        changes = new RowChanges(table, statement);
        waiting = new ArrayList<>();
    }

    @Override
    public void processElement(StreamRecord<RowData> element) {
        Object[] row = converter.values(element.getValue());
        if (finder == null) {
            add(row, identity(row));
            return;
        }
        waiting.add(row);
        if (waiting.size() == RowLookup.MAX_BATCH) {
            addWaiting();
        }
    }

    private Object[] identity(Object[] row) {
        return Arrays.copyOfRange(row, setCount, row.length);
    }

    private void addWaiting() {
        List<List<Object[]>> positions =
                finder.find(waiting.stream().map(this::identity).collect(Collectors.toList()));
        for (int index = 0; index < waiting.size(); index++) {
            for (Object[] position : positions.get(index)) {
                add(waiting.get(index), position);
            }
        }
        waiting.clear();
    }

    private void add(Object[] row, Object[] position) {
        Map<String, Object> values = new LinkedHashMap<>();
        for (int index = 0; index < setCount; index++) {
            values.put(fields.get(index).path, fields.get(index).column.change(row[index], null));
        }
        changes.add((Long) position[1], (Long) position[0], values);
    }

    @Override
    public void finish() {
        if (!waiting.isEmpty()) {
            addWaiting();
        }
        RowChanges.end(table, changes.write(), true);
    }

    @Override
    public void close() throws Exception {
        if (changes != null) {
            changes.close();
        }
        super.close();
    }
}
