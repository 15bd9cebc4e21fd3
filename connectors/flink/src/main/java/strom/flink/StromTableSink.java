package strom.flink;

import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.java.functions.KeySelector;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.datastream.DataStreamSink;
import org.apache.flink.streaming.api.datastream.SingleOutputStreamOperator;
import org.apache.flink.streaming.api.environment.CheckpointConfig;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import org.apache.flink.streaming.api.operators.ChainingStrategy;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.streaming.api.transformations.PhysicalTransformation;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.ProviderContext;
import org.apache.flink.table.connector.RowLevelModificationScanContext;
import org.apache.flink.table.connector.sink.DataStreamSinkProvider;
import org.apache.flink.table.connector.sink.DynamicTableSink;
import org.apache.flink.table.connector.sink.abilities.SupportsOverwrite;
import org.apache.flink.table.connector.sink.abilities.SupportsPartitioning;
import org.apache.flink.table.connector.sink.abilities.SupportsRowLevelDelete;
import org.apache.flink.table.connector.sink.abilities.SupportsRowLevelUpdate;
import org.apache.flink.table.connector.sink.abilities.SupportsTruncate;
import org.apache.flink.table.connector.sink.abilities.SupportsWritingMetadata;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.RowKind;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import strom.client.Deletion;
import strom.client.OneTransaction;
import strom.client.Overwrite;
import strom.client.PartialRows;
import strom.client.RecordEncoder;
import strom.client.Replacement;
import strom.client.RowProducer;
import strom.client.Statement;
import strom.client.TableField;
import strom.client.TopicTable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Writes rows to a topic: inserts and overwrites, and for a keyed topic upserts and deletes. */
class StromTableSink
        implements DynamicTableSink,
                SupportsOverwrite,
                SupportsPartitioning,
                SupportsTruncate,
                SupportsRowLevelUpdate,
                SupportsRowLevelDelete,
                SupportsWritingMetadata {
    private static final Logger LOG = LoggerFactory.getLogger(StromTableSink.class);

    private final OpenedTable opened;
    private final TopicTable table;
    private final ResolvedSchema schema;
    private final Configuration options;
    private SinkColumns columns;

    /** Null unless the statement is an UPDATE or a DELETE. */
    private ChangedColumns changed;

    /** The columns that the statement names; null if it writes whole rows. */
    private List<String> named;

    /** Whether the query may take back rows that it has inserted. */
    private boolean mayDelete = true;

    private boolean overwrites;

    /** The values that the statement's PARTITION names, by their columns. */
    private Map<String, String> partition = Map.of();

    StromTableSink(OpenedTable opened) {
        this.opened = opened;
        table = opened.table;
        schema = opened.schema;
        options = opened.options;
        columns = SinkColumns.of(table, schema);
    }

    /** The key of a keyed topic is its primary key, and its headers may name a schema. */
    @Override
    public Map<String, DataType> listWritableMetadata() {
        return new MetadataColumns(schema)
                .types(table.isKeyed() ? List.of() : MetadataColumns.WRITABLE);
    }

    @Override
    public void applyWritableMetadata(List<String> keys, DataType consumed) {
        columns = SinkColumns.of(table, schema).writing(keys, new MetadataColumns(schema));
    }

    /** The planner puts these values into the rows, and the brokers partition the lake table. */
    @Override
    public void applyStaticPartition(Map<String, String> values) {
        partition = values;
    }

    @Override
    public void applyOverwrite(boolean overwrites) {
        this.overwrites = overwrites;
    }

    /** A partition that the statement names in full is replaced even if it gets no rows. */
    private Overwrite overwrite(boolean isBatch) {
        if (!isBatch) {
            throw new ValidationException(
                    "INSERT OVERWRITE needs batch mode: SET 'execution.runtime-mode' = 'batch'.");
        }
        List<String> keys = opened.partitionKeys;
        return keys.isEmpty() || !partition.keySet().containsAll(keys)
                ? Overwrite.partitions(table, keys, columns.fields)
                : Overwrite.where(table, new DeleteFilters(opened).ofPartition(partition));
    }

    @Override
    public void executeTruncation() {
        new Deletion(table).truncate();
    }

    @Override
    public RowLevelUpdateInfo applyRowLevelUpdate(
            List<Column> updated, RowLevelModificationScanContext scan) {
        changed = new ChangedColumns(table, Statement.UPDATE, schema, updated);
        return changed;
    }

    @Override
    public RowLevelDeleteInfo applyRowLevelDelete(RowLevelModificationScanContext scan) {
        changed = new ChangedColumns(table, Statement.DELETE, schema, List.of());
        return changed;
    }

    @Override
    public ChangelogMode getChangelogMode(ChangelogMode requested) {
        // The planner asks with the query's changes, and since Flink 2.1 also with all kinds.
        mayDelete &= requested.contains(RowKind.DELETE);
        // A topic that refuses deletes still takes a query that might make some, and fails it if it
        // does.
        ChangelogMode.Builder upserts = ChangelogMode.newBuilder();
        ChangelogMode.upsert().getContainedKinds().forEach(upserts::addContainedKind);
        // An aggregate would count the new row of an update on top of the old one.
        return table.isKeyed() && !table.mergeEngine().equals("aggregate")
                ? FlinkLine.RUNNING.withBareDeletes(upserts, takesBareKeys())
                : ChangelogMode.insertOnly();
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

    /**
     * Sums would count the rows twice that a job writes again, and an overwrite needs one commit.
     */
    private boolean writesOnce() {
        return overwrites
                || options.getOptional(StromOptions.GUARANTEE)
                        .map(DeliveryGuarantee.EXACTLY_ONCE::equals)
                        .orElse(table.hasSums());
    }

    /** The prefix of the transactional ids, for a stream that is written exactly once. */
    private String prefix(DataStream<?> input) {
        String prefix = options.getOptional(StromOptions.PREFIX).orElse("");
        CheckpointConfig checkpoints = input.getExecutionEnvironment().getCheckpointConfig();
        if (prefix.isBlank() || !checkpoints.isCheckpointingEnabled()) {
            throw new ValidationException(
                    String.format(
                            "Writing exactly once to %s needs batch mode, or"
                                    + " execution.checkpointing.interval and the option '%s' with a"
                                    + " name that no other job has. With '%s' = 'at-least-once', a"
                                    + " failure can write rows twice%s.",
                            table,
                            StromOptions.PREFIX.key(),
                            StromOptions.GUARANTEE.key(),
                            table.hasSums() ? ", which makes the table's sums wrong" : ""));
        }
        return prefix;
    }

    @Override
    public DataStreamSinkProvider getSinkRuntimeProvider(Context context) {
        if (changed != null) {
            return new DataStreamSinkProvider() {
                @Override
                public DataStreamSink<?> consumeDataStream(
                        ProviderContext ids, DataStream<RowData> input) {
                    return input.transform("Change " + table, Types.VOID, changed.prepare())
                            .forceNonParallel()
                            .sinkTo(new DiscardingSink<>())
                            .name(table.topic())
                            .setParallelism(1);
                }
            };
        }
        Overwrite overwrite = overwrites ? overwrite(context.isBounded()) : null;
        RowProducer.check(table, writesOnce(), opened.loader);
        // In batch mode the planner does not ask for the changes.
        mayDelete &= !context.isBounded();
        context.getTargetColumns().ifPresent(this::noteNamedColumns);
        return new DataStreamSinkProvider() {
            @Override
            public DataStreamSink<?> consumeDataStream(
                    ProviderContext ids, DataStream<RowData> input) {
                return write(input, ids, context.isBounded(), overwrite);
            }

            @Override
            public Optional<Integer> getParallelism() {
                return options.getOptional(FactoryUtil.SINK_PARALLELISM);
            }
        };
    }

    /**
     * A topic that a Kafka client has created takes only whole rows, as it does from a producer.
     */
    private void noteNamedColumns(int[][] paths) {
        List<String> physical = Definitions.physicalType(schema).getFieldNames();
        List<String> given =
                Arrays.stream(paths)
                        .map(path -> schema.getColumnNames().get(path[0]))
                        .collect(Collectors.toList());
        List<String> others =
                physical.stream()
                        .filter(name -> !given.contains(name))
                        .collect(Collectors.toList());
        if (given.isEmpty() || others.isEmpty()) {
            return;
        }
        named = physical.stream().filter(given::contains).collect(Collectors.toList());
        if (table.isKeyed()
                && !table.mergesColumns()
                && table.keptColumns(table.fields(named)).isEmpty()) {
            LOG.warn(
                    "The INSERT into {} names only some columns. It replaces whole rows, so {}"
                            + " become null. UPDATE keeps them, and so does a table with"
                            + " 'strom.merge' = 'partial'.",
                    table,
                    others);
        }
        if (mayDelete && table.mergesColumns()) {
            refuseRequiredColumns();
        }
    }

    /**
     * A delete of a partial stream clears its columns, and the brokers cannot merge a row that
     * lacks a required one.
     */
    private void refuseRequiredColumns() {
        List<String> required = new ArrayList<>(named);
        required.retainAll(table.required());
        table.key().forEach(field -> required.remove(field.name()));
        if (!required.isEmpty() && table.hasDeletes()) {
            throw new ValidationException(
                    String.format(
                            "When the query of the INSERT into %s deletes a row, that clears %s,"
                                    + " which cannot be null, so the table would stop merging. Let"
                                    + " these columns be null.",
                            table, required));
        }
    }

    /**
     * Counts the job's earlier sinks with this prefix, since the statements of a set may write to
     * one table. Any sink can restore the state of a number, which has only the transactions to
     * commit.
     */
    private static int sinkNumber(String prefix, DataStream<?> input) {
        Set<String> taken = new HashSet<>();
        input.getExecutionEnvironment()
                .getTransformations()
                .forEach(each -> taken.add(each.getUid()));
        int sink = 0;
        while (taken.contains(uid(prefix, sink))) {
            sink++;
        }
        return sink;
    }

    /** With this id the prepared transactions are found again, also after the query has changed. */
    private static String uid(String prefix, int sink) {
        return "strom-sink" + (sink == 0 ? "" : sink) + "-" + prefix;
    }

    private DataStreamSink<Void> write(
            DataStream<RowData> input, ProviderContext ids, boolean isBatch, Overwrite overwrite) {
        Replacement replacement = opened.replacement;
        boolean isStaged = replacement != null;
        boolean commitsAtCheckpoints = writesOnce() && !isBatch;
        if (isStaged) {
            ReplacingOperator.check(replacement, input, commitsAtCheckpoints);
        }
        String prefix = commitsAtCheckpoints ? prefix(input) : null;
        int sink = prefix == null ? 0 : sinkNumber(prefix, input);
        OneTransaction whole = writesOnce() && isBatch ? new OneTransaction(overwrite) : null;
        List<TableField> given = named == null ? columns.fields : table.fields(named);
        RecordEncoder encoder =
                new RecordEncoder(table, columns.fields)
                        .changing(given, named != null, options.get(StromOptions.NULLS));
        OneInputStreamOperator<RowData, Void> writer =
                table.keptColumns(given).isEmpty()
                        ? new SinkOperator(
                                encoder,
                                columns.converter(),
                                whole,
                                prefix,
                                sink,
                                options.get(StromOptions.IGNORES_LOST))
                        : partialWriter(given);
        Optional<Integer> chosen =
                whole == null ? options.getOptional(FactoryUtil.SINK_PARALLELISM) : Optional.of(1);
        int parallelism = chosen.orElse(input.getParallelism());
        SingleOutputStreamOperator<Void> written =
                (parallelism == input.getParallelism() ? input : inOrder(input))
                        .transform("Write " + table, Types.VOID, writer);
        written.getTransformation().setParallelism(parallelism, chosen.isPresent());
        ((PhysicalTransformation<?>) written.getTransformation())
                .setChainingStrategy(ChainingStrategy.ALWAYS);
        (prefix == null ? ids.generateUid("strom-sink") : Optional.of(uid(prefix, sink)))
                .ifPresent(written::uid);
        DataStream<Void> last = isStaged ? ReplacingOperator.behind(written, replacement) : written;
        DataStreamSink<Void> end = last.sinkTo(new DiscardingSink<>()).name(table.topic());
        end.getTransformation()
                .setParallelism(last.getParallelism(), isStaged || chosen.isPresent());
        ids.generateUid("strom-end").ifPresent(end::uid);
        return end;
    }

    private PartialInsertOperator partialWriter(List<TableField> given) {
        if (mayDelete || writesOnce()) {
            throw new ValidationException(
                    String.format(
                            "The INSERT into %s lacks the columns %s, which keep their values only"
                                    + " if its query deletes no rows, and is written at least once."
                                    + " Write all columns, or use a table with 'strom.merge' ="
                                    + " 'partial'.",
                            table, table.keptColumns(given)));
        }
        List<TableField> declared = Converter.declared(columns.types(), columns.fields);
        return new PartialInsertOperator(
                new PartialRows(table, declared, given),
                Converter.ofRows(columns.types(), declared));
    }

    /**
     * The planner keeps the order of a key's updates, but not that of rows that it only inserts.
     */
    private DataStream<RowData> inOrder(DataStream<RowData> input) {
        Converter converter = columns.converter();
        int[] key = table.key().stream().mapToInt(columns.fields::indexOf).toArray();
        if (key.length == 0) {
            return input;
        }
        KeySelector<RowData, Integer> hash =
                row -> {
                    Object[] values = converter.values(row);
                    return Arrays.deepHashCode(
                            Arrays.stream(key).mapToObj(at -> values[at]).toArray());
                };
        return input.partitionCustom((code, count) -> Math.floorMod(code, count), hash);
    }

    @Override
    public DynamicTableSink copy() {
        StromTableSink copy = new StromTableSink(opened);
        copy.columns = columns;
        copy.changed = changed;
        copy.named = named;
        copy.mayDelete = mayDelete;
        copy.overwrites = overwrites;
        copy.partition = partition;
        return copy;
    }

    @Override
    public String asSummaryString() {
        return "Strom";
    }
}
