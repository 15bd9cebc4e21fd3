package strom.spark;

import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.distributions.Distribution;
import org.apache.spark.sql.connector.distributions.Distributions;
import org.apache.spark.sql.connector.expressions.Expression;
import org.apache.spark.sql.connector.expressions.Expressions;
import org.apache.spark.sql.connector.expressions.SortOrder;
import org.apache.spark.sql.connector.write.DeltaBatchWrite;
import org.apache.spark.sql.connector.write.DeltaWrite;
import org.apache.spark.sql.connector.write.DeltaWriteBuilder;
import org.apache.spark.sql.connector.write.DeltaWriter;
import org.apache.spark.sql.connector.write.DeltaWriterFactory;
import org.apache.spark.sql.connector.write.PhysicalWriteInfo;
import org.apache.spark.sql.connector.write.RequiresDistributionAndOrdering;
import org.apache.spark.sql.connector.write.WriterCommitMessage;
import org.apache.spark.sql.types.StructType;

import strom.client.RowChanges;
import strom.client.Statement;
import strom.client.TableField;
import strom.client.TopicTable;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Writes the rows of a {@link RowChange} in one task, whose transaction the driver commits. */
final class ChangeWrite
        implements DeltaWriteBuilder,
                DeltaWrite,
                RequiresDistributionAndOrdering,
                DeltaBatchWrite,
                DeltaWriterFactory {
    private static final long serialVersionUID = 1L;

    private static final class Written implements WriterCommitMessage {
        private static final long serialVersionUID = 1L;

        /** Null if there is nothing to commit. */
        private final String transaction;

        Written(String transaction) {
            this.transaction = transaction;
        }
    }

    private final class Task implements DeltaWriter<InternalRow> {
        private final RowChanges changes = new RowChanges(table, statement);
        private final List<TableField> fields = table.fields(List.of(type.fieldNames()));
        private final List<TableField> key = table.key();

        @Override
        public void delete(InternalRow metadata, InternalRow id) {
            changes.add(id.getInt(0), id.getLong(1), Map.of());
        }

        /** The metadata are the old values of the same columns. */
        @Override
        public void update(InternalRow metadata, InternalRow id, InternalRow row) {
            Object[] values = (Object[]) SparkTypes.toStrom(type, row);
            Object[] old = (Object[]) SparkTypes.toStrom(type, metadata);
            Map<String, Object> changed = new LinkedHashMap<>();
            for (int index = 0; index < values.length; index++) {
                TableField field = fields.get(index);
                if (Objects.deepEquals(values[index], old[index])) {
                    continue;
                }
                if (key.contains(field)) {
                    throw Statement.changedKey(table, field.name());
                }
                changed.put(field.path, field.column.change(values[index], old[index]));
            }
            if (!changed.isEmpty()) {
                changes.add(id.getInt(0), id.getLong(1), changed);
            }
        }

        @Override
        public void insert(InternalRow row) {
            throw new UnsupportedOperationException("Only MERGE INTO inserts rows.");
        }

        @Override
        public WriterCommitMessage commit() {
            return new Written(changes.write());
        }

        @Override
        public void abort() {}

        @Override
        public void close() throws IOException {
            changes.close();
        }
    }

    final TopicTable table;
    final Statement statement;
    final StructType type;

    ChangeWrite(TopicTable table, Statement statement, StructType type) {
        this.table = table;
        this.statement = statement;
        this.type = type;
    }

    @Override
    public DeltaWrite build() {
        return this;
    }

    /** Spark takes a number of tasks only together with a distribution. */
    @Override
    public Distribution requiredDistribution() {
        return Distributions.clustered(
                new Expression[] {Expressions.column(TableField.PARTITION.name())});
    }

    @Override
    public int requiredNumPartitions() {
        return 1;
    }

    @Override
    public SortOrder[] requiredOrdering() {
        return new SortOrder[0];
    }

    @Override
    public DeltaBatchWrite toBatch() {
        return this;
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
    public void commit(WriterCommitMessage[] messages) {
        end(messages, true);
    }

    @Override
    public void abort(WriterCommitMessage[] messages) {
        end(messages, false);
    }

    private void end(WriterCommitMessage[] messages, boolean commits) {
        for (WriterCommitMessage message : messages) {
            if (message != null) {
                RowChanges.end(table, ((Written) message).transaction, commits);
            }
        }
    }
}
