package strom.flink;

import org.apache.flink.metrics.Counter;
import org.apache.flink.streaming.api.operators.AbstractStreamOperator;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;
import org.apache.flink.streaming.runtime.tasks.ProcessingTimeService;
import org.apache.flink.table.data.RowData;
import org.apache.flink.types.RowKind;

import strom.client.PartialRows;
import strom.client.StromException;

/**
 * Writes the rows of an INSERT whose table keeps the values of its other columns, at least once.
 */
final class PartialInsertOperator extends AbstractStreamOperator<Void>
        implements OneInputStreamOperator<RowData, Void> {
    private static final long serialVersionUID = 1L;

    /** A row waits so long for others to share its call. */
    private static final int LINGER_MS = 20;

    private final PartialRows rows;
    private final Converter converter;
    private transient Counter records;

    PartialInsertOperator(PartialRows rows, Converter converter) {
        this.rows = rows;
        this.converter = converter;
    }

    @Override
    public void open() {
        records = getMetricGroup().counter("numRecordsSend");
    }

    /** Timers run on the task's own thread. */
    @Override
    public void processElement(StreamRecord<RowData> element) {
        RowKind kind = element.getValue().getRowKind();
        // The planner turns an update into a delete if it changes the table's key.
        if (kind == RowKind.DELETE || kind == RowKind.UPDATE_BEFORE) {
            throw new StromException(
                    "An INSERT that lacks columns cannot delete a row. Write all columns, or use a"
                            + " table with 'strom.merge' = 'partial'.");
        }
        if (rows.isEmpty()) {
            ProcessingTimeService clock = getProcessingTimeService();
            clock.registerTimer(clock.getCurrentProcessingTime() + LINGER_MS, time -> rows.flush());
        }
        rows.add(converter.values(element.getValue()));
        records.inc();
    }

    @Override
    public void prepareSnapshotPreBarrier(long checkpoint) {
        rows.flush();
    }

    @Override
    public void finish() {
        rows.flush();
    }
}
