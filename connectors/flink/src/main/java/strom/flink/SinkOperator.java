package strom.flink;

import org.apache.flink.api.common.TaskInfo;
import org.apache.flink.api.common.state.ListState;
import org.apache.flink.api.common.state.ListStateDescriptor;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.metrics.Counter;
import org.apache.flink.metrics.MetricGroup;
import org.apache.flink.metrics.ThreadSafeSimpleCounter;
import org.apache.flink.runtime.state.StateInitializationContext;
import org.apache.flink.runtime.state.StateSnapshotContext;
import org.apache.flink.streaming.api.operators.AbstractStreamOperator;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;
import org.apache.flink.table.data.RowData;
import org.apache.flink.types.RowKind;

import strom.client.OneTransaction;
import strom.client.RecordEncoder;
import strom.client.RowProducer;
import strom.client.StromException;
import strom.client.Transactions;

import java.util.Optional;

/**
 * Writes the rows of one subtask, and flushes them at each checkpoint. With a prefix, each
 * checkpoint has a transaction.
 *
 * <p>It is an operator and no Sink, whose writers neither learn of completed checkpoints nor see
 * each other's state. {@link TransactionPool} needs both.
 */
final class SinkOperator extends AbstractStreamOperator<Void>
        implements OneInputStreamOperator<RowData, Void>, RowProducer.Listener {
    private static final long serialVersionUID = 1L;

    private final RecordEncoder encoder;
    private final Converter converter;

    /** Null unless it writes a batch exactly once. */
    private final OneTransaction whole;

    private final String prefix;
    private final int sink;
    private final boolean ignoresLost;
    private transient volatile RowProducer producer;
    private transient Counter records;
    private transient Counter bytes;
    private transient Counter errors;

    /** Null unless it writes a stream exactly once. */
    private transient TransactionPool pool;

    private transient ListState<String> prepared;

    SinkOperator(
            RecordEncoder encoder,
            Converter converter,
            OneTransaction whole,
            String prefix,
            int sink,
            boolean ignoresLost) {
        this.encoder = encoder;
        this.converter = converter;
        this.whole = whole;
        this.prefix = prefix;
        this.sink = sink;
        this.ignoresLost = ignoresLost;
    }

    @Override
    public void initializeState(StateInitializationContext context) throws Exception {
        super.initializeState(context);
        if (prefix != null) {
            TaskInfo task = getRuntimeContext().getTaskInfo();
            prepared =
                    context.getOperatorStateStore()
                            .getUnionListState(new ListStateDescriptor<>("prepared", Types.STRING));
            pool =
                    new TransactionPool(
                            new Transactions(encoder.table().api()),
                            prefix,
                            sink,
                            task.getIndexOfThisSubtask(),
                            task.getNumberOfParallelSubtasks());
            pool.restore(prepared.get(), ignoresLost);
        }
    }

    /** The metrics have the names that Flink gives those of a Sink (FLIP-33). */
    @Override
    public void open() {
        MetricGroup group = getMetricGroup();
        records = group.counter("numRecordsSend");
        bytes = group.counter("numBytesSend", new ThreadSafeSimpleCounter());
        errors = group.counter("numRecordsSendErrors", new ThreadSafeSimpleCounter());
        group.counter("numRecordsOutErrors", errors);
        group.gauge(
                "currentSendTime",
                () -> Optional.ofNullable(producer).map(RowProducer::sendTime).orElse(0L));
        if (whole != null) {
            producer = whole.begin(encoder, this).orElse(null);
        }
    }

    @Override
    public void sent(int byteCount) {
        bytes.inc(byteCount);
    }

    /** No further row or checkpoint may come, so the task must fail now. */
    @Override
    public void failed(StromException error) {
        errors.inc();
        getContainingTask().getEnvironment().failExternally(error);
    }

    @Override
    public void processElement(StreamRecord<RowData> element) {
        RowKind kind = element.getValue().getRowKind();
        if (producer == null) {
            if (whole != null) {
                // An earlier attempt has committed these rows.
                return;
            }
            producer =
                    pool == null
                            ? new RowProducer(encoder, null, this)
                            : pool.begin(id -> new RowProducer(encoder, id, this));
        }
        Object[] row = converter.values(element.getValue());
        producer.send(row, kind == RowKind.DELETE || kind == RowKind.UPDATE_BEFORE);
        if (whole != null) {
            whole.add(row);
        }
        records.inc();
    }

    @Override
    public void finish() {
        flush();
        if (whole != null && producer != null) {
            whole.commit(producer);
        }
    }

    private void flush() {
        if (producer == null) {
            return;
        }
        producer.flush();
        if (pool != null) {
            pool.prepare(producer.witness());
            producer.detach();
            producer = null;
        }
    }

    @Override
    public void prepareSnapshotPreBarrier(long checkpoint) {
        flush();
    }

    @Override
    public void snapshotState(StateSnapshotContext context) throws Exception {
        super.snapshotState(context);
        if (pool != null) {
            prepared.update(pool.snapshot(context.getCheckpointId()));
        }
    }

    @Override
    public void notifyCheckpointComplete(long checkpoint) throws Exception {
        super.notifyCheckpointComplete(checkpoint);
        if (pool != null) {
            pool.complete(checkpoint);
        }
    }

    @Override
    public void close() throws Exception {
        if (producer != null) {
            producer.close();
        }
        super.close();
    }
}
