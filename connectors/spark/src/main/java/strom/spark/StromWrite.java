package strom.spark;

import org.apache.spark.sql.connector.write.BatchWrite;
import org.apache.spark.sql.connector.write.LogicalWriteInfo;
import org.apache.spark.sql.connector.write.PhysicalWriteInfo;
import org.apache.spark.sql.connector.write.SupportsTruncate;
import org.apache.spark.sql.connector.write.Write;
import org.apache.spark.sql.connector.write.WriteBuilder;
import org.apache.spark.sql.connector.write.WriterCommitMessage;
import org.apache.spark.sql.connector.write.streaming.StreamingWrite;
import org.apache.spark.sql.internal.connector.SupportsStreamingUpdateAsAppend;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.slf4j.LoggerFactory;

import strom.client.Nulls;
import strom.client.RecordEncoder;
import strom.client.RowProducer;
import strom.client.StromException;
import strom.client.Transactions;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Writes batches and streams. By default that is at least once: a task's rows are in the topic when
 * it ends, and stay if the job fails.
 */
final class StromWrite
        implements SupportsStreamingUpdateAsAppend,
                SupportsTruncate,
                Write,
                BatchWrite,
                StreamingWrite {
    /** The transaction that a task has prepared, or null. */
    static final class Done implements WriterCommitMessage {
        private static final long serialVersionUID = 1L;

        final Transactions.Transaction transaction;

        Done(Transactions.Transaction transaction) {
            this.transaction = transaction;
        }
    }

    private static final String GUARANTEE = "sink.delivery-guarantee";
    private static final String PREFIX = "sink.transactional-id-prefix";

    private final RecordEncoder encoder;
    private final StructType type;
    private final int change;

    /** Both are null unless it writes exactly once. */
    private final String prefix;

    private final TwoPhaseCommit commits;

    /** `change` is that of {@link TaskWriter.Factory}. */
    StromWrite(RecordEncoder encoder, LogicalWriteInfo info, int change) {
        this.encoder = encoder;
        this.change = change;
        type = info.schema();
        prefix = prefix(info.options());
        commits =
                prefix == null ? null : new TwoPhaseCommit(encoder.table(), prefix, info.queryId());
        RowProducer.check(
                encoder.table(), prefix != null, Thread.currentThread().getContextClassLoader());
    }

    private static String prefix(CaseInsensitiveStringMap options) {
        for (String name : options.keySet()) {
            if (name.startsWith("sink.")
                    && !List.of(GUARANTEE, PREFIX, Nulls.OPTION).contains(name)) {
                LoggerFactory.getLogger(StromWrite.class)
                        .warn("The option '{}' is not known.", name);
            }
        }
        String guarantee = options.getOrDefault(GUARANTEE, "at-least-once");
        if (guarantee.equalsIgnoreCase("at-least-once")) {
            return null;
        }
        if (!guarantee.equalsIgnoreCase("exactly-once")
                || options.getOrDefault(PREFIX, "").isBlank()) {
            throw new StromException(
                    String.format(
                            "The option '%s' must be at-least-once, or exactly-once together with a"
                                    + " '%s' that no other job has.",
                            GUARANTEE, PREFIX));
        }
        return options.get(PREFIX);
    }

    /** REPLACE TABLE overwrites the topic that it has just made. */
    @Override
    public WriteBuilder truncate() {
        if (encoder.table().reload(0).partitions().stream().anyMatch(each -> each.end > 0)) {
            throw new StromException(
                    "The topic " + encoder.table() + " has records, and cannot be overwritten.");
        }
        return this;
    }

    @Override
    public Write build() {
        return this;
    }

    @Override
    public BatchWrite toBatch() {
        return this;
    }

    @Override
    public StreamingWrite toStreaming() {
        return this;
    }

    /** Only one attempt of a task may prepare its transaction. */
    @Override
    public boolean useCommitCoordinator() {
        return commits != null;
    }

    @Override
    public TaskWriter.Factory createBatchWriterFactory(PhysicalWriteInfo info) {
        long written = commits == null ? TwoPhaseCommit.NO_EPOCH : commits.settle();
        return new TaskWriter.Factory(encoder, type, change, prefix, written);
    }

    @Override
    public TaskWriter.Factory createStreamingWriterFactory(PhysicalWriteInfo info) {
        return createBatchWriterFactory(info);
    }

    @Override
    public void commit(WriterCommitMessage[] messages) {
        commit(TwoPhaseCommit.NO_EPOCH, messages);
    }

    @Override
    public void commit(long epoch, WriterCommitMessage[] messages) {
        if (commits != null) {
            commits.commit(
                    epoch,
                    Arrays.stream(messages)
                            .map(message -> ((Done) message).transaction)
                            .filter(Objects::nonNull)
                            .collect(Collectors.toList()));
        }
    }

    @Override
    public void abort(WriterCommitMessage[] messages) {
        if (commits != null) {
            commits.settle();
        }
    }

    @Override
    public void abort(long epoch, WriterCommitMessage[] messages) {
        abort(messages);
    }
}
