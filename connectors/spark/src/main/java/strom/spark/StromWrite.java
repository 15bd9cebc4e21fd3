package strom.spark;

import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.write.BatchWrite;
import org.apache.spark.sql.connector.write.DataWriter;
import org.apache.spark.sql.connector.write.DataWriterFactory;
import org.apache.spark.sql.connector.write.PhysicalWriteInfo;
import org.apache.spark.sql.connector.write.SupportsTruncate;
import org.apache.spark.sql.connector.write.Write;
import org.apache.spark.sql.connector.write.WriteBuilder;
import org.apache.spark.sql.connector.write.WriterCommitMessage;
import org.apache.spark.sql.connector.write.streaming.StreamingDataWriterFactory;
import org.apache.spark.sql.connector.write.streaming.StreamingWrite;
import org.apache.spark.sql.internal.connector.SupportsStreamingUpdateAsAppend;
import org.apache.spark.sql.types.StructType;

import strom.client.RecordEncoder;
import strom.client.RowProducer;
import strom.client.StromException;
import strom.client.TableField;

/**
 * Writes batches and streams at least once: a task's rows are in the topic when it ends, and stay
 * if the job fails.
 *
 * @param change the position of __change in rows for a keyed topic, or -1
 */
record StromWrite(RecordEncoder encoder, StructType type, int change)
        implements SupportsStreamingUpdateAsAppend,
                SupportsTruncate,
                Write,
                BatchWrite,
                StreamingWrite,
                DataWriterFactory,
                StreamingDataWriterFactory {
    record Done() implements WriterCommitMessage {}

    private record Task(RowProducer producer, StructType type, int change)
            implements DataWriter<InternalRow> {
        @Override
        public void write(InternalRow row) {
            Object[] values = (Object[]) SparkTypes.toStrom(type, row);
            producer.send(values, change >= 0 && TableField.isDelete(values[change]));
        }

        @Override
        public WriterCommitMessage commit() {
            producer.flush();
            return new Done();
        }

        @Override
        public void abort() {}

        @Override
        public void close() {
            producer.close();
        }
    }

    /** REPLACE TABLE overwrites the topic that it has just made. */
    @Override
    public WriteBuilder truncate() {
        if (encoder.table().reload(0).partitions().stream().anyMatch(each -> each.end() > 0)) {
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

    @Override
    public boolean useCommitCoordinator() {
        return false;
    }

    @Override
    public DataWriterFactory createBatchWriterFactory(PhysicalWriteInfo info) {
        return this;
    }

    @Override
    public StreamingDataWriterFactory createStreamingWriterFactory(PhysicalWriteInfo info) {
        return this;
    }

    @Override
    public DataWriter<InternalRow> createWriter(int partition, long task) {
        return new Task(new RowProducer(encoder, null), type, change);
    }

    @Override
    public DataWriter<InternalRow> createWriter(int partition, long task, long epoch) {
        return createWriter(partition, task);
    }

    @Override
    public void commit(WriterCommitMessage[] messages) {}

    @Override
    public void abort(WriterCommitMessage[] messages) {}

    @Override
    public void commit(long epoch, WriterCommitMessage[] messages) {}

    @Override
    public void abort(long epoch, WriterCommitMessage[] messages) {}
}
