package strom.spark;

import org.apache.spark.TaskContext;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.write.DataWriter;
import org.apache.spark.sql.connector.write.DataWriterFactory;
import org.apache.spark.sql.connector.write.WriterCommitMessage;
import org.apache.spark.sql.connector.write.streaming.StreamingDataWriterFactory;
import org.apache.spark.sql.types.StructType;

import strom.client.OneTransaction;
import strom.client.RecordEncoder;
import strom.client.RowProducer;
import strom.client.TableField;
import strom.client.Transactions;

/** Writes the rows of one task; with a prefix, in a transaction that it leaves prepared. */
final class TaskWriter implements DataWriter<InternalRow> {
    static final class Factory implements DataWriterFactory, StreamingDataWriterFactory {
        private static final long serialVersionUID = 1L;

        final RecordEncoder encoder;
        final StructType type;

        /** The position of __change in rows for a keyed topic, or -1. */
        final int change;

        /** Null unless this is the only task, and commits its rows itself. */
        final OneTransaction whole;

        /** That of the transactional ids, or null. */
        final String prefix;

        /** A micro-batch whose rows are in the topic already. */
        final long writtenEpoch;

        Factory(
                RecordEncoder encoder,
                StructType type,
                int change,
                OneTransaction whole,
                String prefix,
                long writtenEpoch) {
            this.encoder = encoder;
            this.type = type;
            this.change = change;
            this.whole = whole;
            this.prefix = prefix;
            this.writtenEpoch = writtenEpoch;
        }

        @Override
        public DataWriter<InternalRow> createWriter(int partition, long task) {
            return new TaskWriter(this, partition, false);
        }

        @Override
        public DataWriter<InternalRow> createWriter(int partition, long task, long epoch) {
            return new TaskWriter(this, partition, epoch == writtenEpoch);
        }
    }

    private final Factory job;
    private final Transactions transactions;
    private final String id;
    private final boolean discards;

    /** Both may be null until the first row. */
    private RowProducer producer;

    private Transactions.Transaction transaction;

    private TaskWriter(Factory job, int partition, boolean discards) {
        this.job = job;
        if (job.whole != null) {
            producer = job.whole.begin(job.encoder, new RowProducer.Listener() {}).orElse(null);
        }
        this.discards = discards || job.whole != null && producer == null;
        transactions = new Transactions(job.encoder.table().api());
        // Attempts may run side by side, and one with the same id would fence the other.
        id =
                job.prefix == null
                        ? null
                        : Transactions.id(job.prefix, partition, TaskContext.get().attemptNumber());
    }

    @Override
    public void write(InternalRow row) {
        if (discards) {
            return;
        }
        if (producer == null) {
            producer = new RowProducer(job.encoder, id, new RowProducer.Listener() {});
            transaction = id == null ? null : transactions.identify(id);
        }
        Object[] values = (Object[]) SparkTypes.toStrom(job.type, row);
        producer.send(values, job.change >= 0 && TableField.isDelete(values[job.change]));
        if (job.whole != null) {
            job.whole.add(values);
        }
    }

    @Override
    public WriterCommitMessage commit() {
        if (producer != null) {
            producer.flush();
        }
        if (job.whole != null && !discards) {
            job.whole.commit(producer);
        }
        if (transaction != null) {
            transactions.prepare(transaction, null);
            producer.detach();
        }
        return new StromWrite.Done(transaction);
    }

    @Override
    public void abort() {}

    @Override
    public void close() {
        if (producer != null) {
            producer.close();
        }
    }
}
