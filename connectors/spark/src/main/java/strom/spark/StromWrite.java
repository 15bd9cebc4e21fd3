package strom.spark;

import org.apache.spark.sql.connector.distributions.Distribution;
import org.apache.spark.sql.connector.distributions.Distributions;
import org.apache.spark.sql.connector.expressions.Expression;
import org.apache.spark.sql.connector.expressions.Expressions;
import org.apache.spark.sql.connector.expressions.SortOrder;
import org.apache.spark.sql.connector.write.BatchWrite;
import org.apache.spark.sql.connector.write.LogicalWriteInfo;
import org.apache.spark.sql.connector.write.PhysicalWriteInfo;
import org.apache.spark.sql.connector.write.RequiresDistributionAndOrdering;
import org.apache.spark.sql.connector.write.WriterCommitMessage;
import org.apache.spark.sql.connector.write.streaming.StreamingWrite;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

import strom.client.Nulls;
import strom.client.OneTransaction;
import strom.client.Overwrite;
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
 * it ends, and stay if the job fails. Sums would then count rows twice, so by default a table with
 * sums takes only a batch, as {@link OneTransaction}. An overwrite is always one.
 */
final class StromWrite implements RequiresDistributionAndOrdering, BatchWrite, StreamingWrite {
    /** The transaction that a task has prepared, or null. */
    static final class Done implements WriterCommitMessage {
        private static final long serialVersionUID = 1L;

        final Transactions.Transaction transaction;

        Done(Transactions.Transaction transaction) {
            this.transaction = transaction;
        }
    }

    private static final String GUARANTEE = "sink.delivery-guarantee";
    private static final String AT_LEAST_ONCE = "at-least-once";
    private static final String PREFIX = "sink.transactional-id-prefix";

    private final RecordEncoder encoder;
    private final StructType type;
    private final int change;

    /** Whether the table has sums, and the user has not accepted that rows may count twice. */
    private final boolean guardsSums;

    private final boolean overwrites;

    /** Null unless it overwrites, or guards sums without a prefix. */
    private final OneTransaction whole;

    /** Both are null unless it commits in two phases. */
    private final String prefix;

    private final TwoPhaseCommit commits;

    /** `change` is that of {@link TaskWriter.Factory}, and `overwrite` may be null. */
    StromWrite(RecordEncoder encoder, LogicalWriteInfo info, int change, Overwrite overwrite) {
        this.encoder = encoder;
        this.change = change;
        type = info.schema();
        overwrites = overwrite != null;
        String given = prefix(info.options());
        prefix = overwrites ? null : given;
        commits =
                prefix == null ? null : new TwoPhaseCommit(encoder.table(), prefix, info.queryId());
        guardsSums =
                encoder.table().hasSums()
                        && !AT_LEAST_ONCE.equalsIgnoreCase(info.options().get(GUARANTEE));
        whole = overwrites || guardsSums && prefix == null ? new OneTransaction(overwrite) : null;
        RowProducer.check(
                encoder.table(),
                prefix != null || whole != null,
                Thread.currentThread().getContextClassLoader());
    }

    private static String prefix(CaseInsensitiveStringMap options) {
        List<String> known = List.of(GUARANTEE, PREFIX, Nulls.OPTION);
        for (String name : options.keySet()) {
            if (name.startsWith("sink.") && !known.contains(name)) {
                throw new StromException(
                        "The option '" + name + "' is not known. These are: " + known);
            }
        }
        String guarantee = options.getOrDefault(GUARANTEE, AT_LEAST_ONCE);
        if (guarantee.equalsIgnoreCase(AT_LEAST_ONCE)) {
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

    /** Spark takes a number of tasks only together with a distribution. */
    @Override
    public Distribution requiredDistribution() {
        return whole == null
                ? Distributions.unspecified()
                : Distributions.clustered(
                        new Expression[] {
                            Expressions.column("`" + type.fieldNames()[0].replace("`", "``") + "`")
                        });
    }

    @Override
    public int requiredNumPartitions() {
        return whole == null ? 0 : 1;
    }

    @Override
    public SortOrder[] requiredOrdering() {
        return new SortOrder[0];
    }

    @Override
    public BatchWrite toBatch() {
        if (guardsSums && RunningStream.exists()) {
            throw countingTwice(
                    "foreachBatch runs again after a failure. Let the stream write to the table"
                            + " itself.");
        }
        return this;
    }

    @Override
    public StreamingWrite toStreaming() {
        if (overwrites) {
            throw new StromException(
                    "A stream cannot overwrite "
                            + encoder.table()
                            + ". Use the output mode append, or update with a table that has a"
                            + " primary key.");
        }
        if (guardsSums && RunningStream.repeatsTotals()) {
            throw countingTwice(
                    "this stream has a row for each version of a total. Write the changes in the"
                            + " mode append, or copy the current rows in a batch.");
        }
        if (whole != null) {
            throw countingTwice(
                    String.format(
                            "a stream writes rows again after a failure. Set '%s' to exactly-once,"
                                    + " and '%s' to a name that no other job has.",
                            GUARANTEE, PREFIX));
        }
        return this;
    }

    private StromException countingTwice(String reason) {
        return new StromException(
                String.format(
                        "The sums of %s would count rows twice, because %s To accept that, set"
                                + " '%s' to %s.",
                        encoder.table(), reason, GUARANTEE, AT_LEAST_ONCE));
    }

    /** Only one attempt of a task may end its transaction. */
    @Override
    public boolean useCommitCoordinator() {
        return commits != null || whole != null;
    }

    @Override
    public TaskWriter.Factory createBatchWriterFactory(PhysicalWriteInfo info) {
        long written = commits == null ? TwoPhaseCommit.NO_EPOCH : commits.settle();
        return new TaskWriter.Factory(encoder, type, change, whole, prefix, written);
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
