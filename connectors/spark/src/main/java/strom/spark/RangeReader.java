package strom.spark;

import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.metric.CustomTaskMetric;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.connector.read.PartitionReader;
import org.apache.spark.sql.connector.read.PartitionReaderFactory;

import strom.client.Column;
import strom.client.PageReader;
import strom.client.RowRange;
import strom.client.RowScan;
import strom.client.StromException;
import strom.client.TableField;
import strom.client.TopicTable;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.stream.Stream;

/** Reads one range of a partition in a task. */
final class RangeReader implements PartitionReader<InternalRow> {
    /** The origin is empty in a batch. */
    static final class Input implements InputPartition {
        private static final long serialVersionUID = 1L;

        final RowRange range;
        final String origin;

        Input(RowRange range, String origin) {
            this.range = range;
            this.origin = origin;
        }
    }

    static final class Factory implements PartitionReaderFactory {
        private static final long serialVersionUID = 1L;

        final RowScan scan;

        /** Whether a stream would take a delete for a row of nulls, since it ignores __change. */
        final boolean failsAtDelete;

        Factory(RowScan scan, boolean failsAtDelete) {
            this.scan = scan;
            this.failsAtDelete = failsAtDelete;
        }

        @Override
        public PartitionReader<InternalRow> createReader(InputPartition partition) {
            return new RangeReader(scan, failsAtDelete, (Input) partition);
        }
    }

    private static final class Count implements CustomTaskMetric {
        private final String name;
        private final long value;

        Count(String name, long value) {
            this.name = name;
            this.value = value;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public long value() {
            return value;
        }
    }

    private final RowScan scan;

    /** The range, and behind it those to which its keys have moved in a rescaling. */
    private final Deque<PageReader> readers = new ArrayDeque<>();

    private final boolean skipsBadRecords;
    private final TopicTable table;
    private final Column type;

    /** The position of __change in a row if a delete must fail the stream, and otherwise -1. */
    private final int change;

    private Iterator<Object[]> rows = Collections.emptyIterator();
    private InternalRow current;
    private long skippedRows;
    private long missedOffsets;

    private RangeReader(RowScan scan, boolean failsAtDelete, Input input) {
        table = scan.table;
        skipsBadRecords = scan.options.skipsBadRecords;
        boolean lacksChange = failsAtDelete && !scan.fields.contains(TableField.CHANGE);
        this.scan = lacksChange ? scan.and(TableField.CHANGE) : scan;
        change = failsAtDelete ? this.scan.fields.indexOf(TableField.CHANGE) : -1;
        readers.add(new PageReader(this.scan, input.range, input.origin));
        type = SparkTypes.row(scan.fields);
    }

    static InputPartition[] partitions(Stream<Input> inputs) {
        return inputs.filter(input -> !input.range.isDone()).toArray(InputPartition[]::new);
    }

    @Override
    public boolean next() {
        current = null;
        while (current == null && (rows.hasNext() || !readers.isEmpty())) {
            if (rows.hasNext()) {
                current = convert(checked(rows.next()));
                continue;
            }
            PageReader.Page page = readers.getFirst().next(500);
            rows = page.rows.iterator();
            if (page.rest.isDone()) {
                readers.removeFirst();
            }
            page.children.stream()
                    .filter(child -> !child.isDone())
                    .forEach(child -> readers.add(new PageReader(scan, child)));
            skippedRows += page.skippedRows;
            missedOffsets += page.missedOffsets;
        }
        return current != null;
    }

    /** Returns null for a row that is skipped. */
    private InternalRow convert(Object[] row) {
        try {
            return (InternalRow) SparkTypes.toSpark(type, row);
        } catch (StromException error) {
            if (!error.isBadRow() || !skipsBadRecords) {
                throw error;
            }
            skippedRows++;
            return null;
        }
    }

    private Object[] checked(Object[] row) {
        if (change >= 0 && TableField.isDelete(row[change])) {
            throw new StromException(
                    "A row of "
                            + table
                            + " was deleted, which a stream can tell only by the column __change."
                            + " Select it, as in select(\"*\", \"__change\"): a table with a"
                            + " primary key then deletes the row too. To ignore deletes, add"
                            + " where(\"__change <> '-D'\").");
        }
        return row;
    }

    @Override
    public InternalRow get() {
        return current;
    }

    @Override
    public CustomTaskMetric[] currentMetricsValues() {
        return new CustomTaskMetric[] {
            new Count(SkippedRows.NAME, skippedRows), new Count(MissedOffsets.NAME, missedOffsets)
        };
    }

    @Override
    public void close() {}
}
