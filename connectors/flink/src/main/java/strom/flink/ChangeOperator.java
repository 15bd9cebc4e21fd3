package strom.flink;

import org.apache.flink.streaming.api.operators.AbstractStreamOperator;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;
import org.apache.flink.table.data.RowData;

import strom.client.RowChanges;
import strom.client.Statement;
import strom.client.TableField;
import strom.client.TopicTable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Takes all rows of an UPDATE or a DELETE, and commits their changes at the end of its input. */
final class ChangeOperator extends AbstractStreamOperator<Void>
        implements OneInputStreamOperator<RowData, Void> {
    private static final long serialVersionUID = 1L;

    private final TopicTable table;
    private final Statement statement;
    private final ArrayList<TableField> fields;
    private final Converter converter;
    private transient RowChanges changes;

    ChangeOperator(
            TopicTable table, Statement statement, List<TableField> fields, Converter converter) {
        this.table = table;
        this.statement = statement;
        this.fields = new ArrayList<>(fields);
        this.converter = converter;
    }

    @Override
    public void open() {
        changes = new RowChanges(table, statement);
    }

    @Override
    public void processElement(StreamRecord<RowData> element) {
        Object[] row = converter.values(element.getValue());
        Map<String, Object> values = new LinkedHashMap<>();
        for (int index = 0; index < row.length; index++) {
            values.put(fields.get(index).path, fields.get(index).column.change(row[index], null));
        }
        Long offset = (Long) values.remove(TableField.OFFSET.path);
        Long partition = (Long) values.remove(TableField.PARTITION.path);
        if (offset == null) {
            changes.add(values);
        } else {
            changes.add(partition, offset, values);
        }
    }

    @Override
    public void finish() {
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
