package strom.flink;

import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.streaming.api.datastream.DataStreamSink;
import org.apache.flink.streaming.api.datastream.SingleOutputStreamOperator;
import org.apache.flink.streaming.api.environment.CheckpointConfig;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.RowLevelModificationScanContext;
import org.apache.flink.table.connector.sink.DataStreamSinkProvider;
import org.apache.flink.table.connector.sink.DynamicTableSink;
import org.apache.flink.table.connector.sink.abilities.SupportsRowLevelDelete;
import org.apache.flink.table.connector.sink.abilities.SupportsRowLevelUpdate;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.RowType;

import strom.client.RecordEncoder;
import strom.client.Statement;
import strom.client.TableField;
import strom.client.TopicTable;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Writes rows to a topic: inserts, and for a keyed topic upserts and deletes. */
final class StromTableSink
        implements DynamicTableSink, SupportsRowLevelUpdate, SupportsRowLevelDelete {
    private final TopicTable table;
    private final ResolvedSchema schema;
    private final Configuration options;
    private SinkColumns columns;

    StromTableSink(TopicTable table, ResolvedSchema schema, Configuration options) {
        this.table = table;
        this.schema = schema;
        this.options = options;
        columns = SinkColumns.of(Statement.INSERT, table, schema);
    }

    @Override
    public RowLevelUpdateInfo applyRowLevelUpdate(
            List<Column> updated, RowLevelModificationScanContext scan) {
        columns = SinkColumns.of(Statement.UPDATE, table, schema);
        for (Column column : updated) {
            if (Definitions.key(schema).contains(column.getName())) {
                throw Statement.changedKey(table, column.getName());
            }
        }
        columns.requireAllFields(table);
        return columns;
    }

    @Override
    public RowLevelDeleteInfo applyRowLevelDelete(RowLevelModificationScanContext scan) {
        columns = SinkColumns.of(Statement.DELETE, table, schema);
        return columns;
    }

    @Override
    public ChangelogMode getChangelogMode(ChangelogMode requested) {
        // A topic that refuses deletes still takes a query that might make some, and fails it if it
        // does.
        return table.isKeyed() ? ChangelogMode.upsert(takesBareKeys()) : ChangelogMode.insertOnly();
    }

    /**
     * Flink checks NOT NULL and reads the event time also in a delete, so those need the whole old
     * row.
     */
    private boolean takesBareKeys() {
        RowType type = Definitions.physicalType(schema);
        List<TableField> fields = table.fields(type.getFieldNames());
        List<TableField> key = table.key();
        return IntStream.range(0, fields.size())
                .filter(index -> !key.contains(fields.get(index)))
                .mapToObj(type::getTypeAt)
                .allMatch(each -> each.isNullable() && !each.is(LogicalTypeFamily.TIMESTAMP));
    }

    @Override
    public DataStreamSinkProvider getSinkRuntimeProvider(Context context) {
        boolean isExact = options.get(StromOptions.GUARANTEE) == DeliveryGuarantee.EXACTLY_ONCE;
        String prefix = isExact ? options.getOptional(StromOptions.PREFIX).orElse("") : null;
        if (isExact && prefix.isBlank()) {
            throw new ValidationException(
                    "Writing exactly once needs the option '"
                            + StromOptions.PREFIX.key()
                            + "', with a name that no other sink has.");
        }
        SinkOperator writer =
                new SinkOperator(
                        new RecordEncoder(table, columns.fields(), columns.statement()),
                        columns.converter(),
                        prefix,
                        options.get(StromOptions.IGNORES_LOST));
        return (ids, input) -> {
            CheckpointConfig checkpoints = input.getExecutionEnvironment().getCheckpointConfig();
            if (isExact && (context.isBounded() || !checkpoints.isCheckpointingEnabled())) {
                throw new ValidationException(
                        "Writing exactly once needs streaming mode and"
                                + " execution.checkpointing.interval.");
            }
            SingleOutputStreamOperator<Void> written =
                    input.transform("Write " + table, Types.VOID, writer);
            DataStreamSink<Void> end = written.sinkTo(new DiscardingSink<>()).name(table.topic());
            // Another parallelism would shuffle the changes of a key out of their order.
            written.getTransformation().setParallelism(input.getParallelism(), false);
            end.getTransformation().setParallelism(input.getParallelism(), false);
            // With this id the prepared transactions are found again, also after the query has
            // changed.
            (isExact ? Optional.of("strom-sink-" + prefix) : ids.generateUid("strom-sink"))
                    .ifPresent(written::uid);
            ids.generateUid("strom-end").ifPresent(end::uid);
            return end;
        };
    }

    @Override
    public DynamicTableSink copy() {
        StromTableSink copy = new StromTableSink(table, schema, options);
        copy.columns = columns;
        return copy;
    }

    @Override
    public String asSummaryString() {
        return "Strom";
    }
}
