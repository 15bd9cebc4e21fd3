package strom.spark;

import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.write.DeltaBatchWrite;
import org.apache.spark.sql.connector.write.DeltaWrite;
import org.apache.spark.sql.connector.write.DeltaWriteBuilder;
import org.apache.spark.sql.connector.write.DeltaWriter;
import org.apache.spark.sql.connector.write.DeltaWriterFactory;
import org.apache.spark.sql.connector.write.PhysicalWriteInfo;
import org.apache.spark.sql.connector.write.WriterCommitMessage;
import org.apache.spark.sql.types.StructType;

import strom.client.RecordEncoder;
import strom.client.RowProducer;
import strom.client.Statement;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * Writes the rows of a {@link RowChange}, at least once.
 *
 * @param metadataType the headers, the key's bytes, and for an UPDATE the old values of the key
 * @param key the names of the key's columns
 */
record ChangeWrite(
        RecordEncoder encoder, StructType type, StructType metadataType, List<String> key)
        implements DeltaWriteBuilder, DeltaWrite, DeltaBatchWrite, DeltaWriterFactory {
    private final class Task implements DeltaWriter<InternalRow> {
        private final RowProducer producer = new RowProducer(encoder);

        @Override
        public void delete(InternalRow metadata, InternalRow id) {
            producer.send(
                    placed(
                            new Object[0],
                            (Object[]) SparkTypes.toStrom(metadataType, metadata),
                            id),
                    true);
        }

        @Override
        public void update(InternalRow metadata, InternalRow id, InternalRow row) {
            Object[] values = (Object[]) SparkTypes.toStrom(type, row);
            Object[] old = (Object[]) SparkTypes.toStrom(metadataType, metadata);
            for (int index = 0; index < key.size(); index++) {
                if (!Objects.deepEquals(values[type.fieldIndex(key.get(index))], old[2 + index])) {
                    throw Statement.changedKey(encoder.table(), key.get(index));
                }
            }
            producer.send(placed(values, old, id), false);
        }

        @Override
        public void insert(InternalRow row) {
            throw new UnsupportedOperationException("Only MERGE INTO inserts rows.");
        }

        @Override
        public WriterCommitMessage commit() {
            producer.flush();
            return new StromWrite.Done(null);
        }

        @Override
        public void abort() {}

        @Override
        public void close() {
            producer.close();
        }
    }

    /** The values, followed by those of {@link RecordEncoder#PLACE}. */
    private static Object[] placed(Object[] values, Object[] metadata, InternalRow id) {
        Object[] place = {metadata[0], metadata[1], (long) id.getInt(0)};
        Object[] row = Arrays.copyOf(values, values.length + place.length);
        System.arraycopy(place, 0, row, values.length, place.length);
        return row;
    }

    @Override
    public DeltaWrite build() {
        return this;
    }

    @Override
    public DeltaBatchWrite toBatch() {
        return this;
    }

    @Override
    public boolean useCommitCoordinator() {
        return false;
    }

    @Override
    public DeltaWriterFactory createBatchWriterFactory(PhysicalWriteInfo info) {
        return this;
    }

    @Override
    public DeltaWriter<InternalRow> createWriter(int partition, long task) {
        return new Task();
    }

    @Override
    public void commit(WriterCommitMessage[] messages) {}

    @Override
    public void abort(WriterCommitMessage[] messages) {}
}
