package strom.flink;

import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.datastream.DataStreamSource;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.ProviderContext;
import org.apache.flink.table.connector.source.DataStreamScanProvider;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.connector.source.ScanTableSource;
import org.apache.flink.table.connector.source.abilities.SupportsLimitPushDown;
import org.apache.flink.table.connector.source.abilities.SupportsWatermarkPushDown;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.RowKind;

import strom.client.Condition;
import strom.client.RowScan;
import strom.client.ScanOptions;
import strom.client.TableField;
import strom.client.Tables;
import strom.client.TopicTable;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A topic, or one of its histories, as the planner scans it. {@link StromTableSource} adds what
 * only the rows allow.
 */
class StromScanSource
        implements ScanTableSource, SupportsLimitPushDown, SupportsWatermarkPushDown, Cloneable {
    protected final TopicTable table;
    protected final RowScan.Mode mode;
    protected final Configuration options;

    /**
     * The fields that are read, and their types in Flink. The lists are replaced and never changed,
     * so copies share them.
     */
    protected List<TableField> fields;

    protected List<LogicalType> types;
    protected Condition condition = Condition.ALWAYS;
    private final TableView view;
    private final RowType physical;
    private final boolean hasWatermark;
    private long limit = Long.MAX_VALUE;
    private WatermarkStrategy<RowData> watermarks = WatermarkStrategy.noWatermarks();

    StromScanSource(
            TopicTable table, TableView view, ResolvedSchema schema, Configuration options) {
        this.table = table;
        this.view = view;
        physical = Definitions.physicalType(schema);
        hasWatermark = !schema.getWatermarkSpecs().isEmpty();
        this.options = options;
        fields = table.fields(view.rowType(physical).getFieldNames());
        types = view.rowType(physical).getChildren();
        if (view != TableView.ROWS) {
            mode = RowScan.Mode.HISTORY;
        } else if (table.isKeyed() && options.get(StromOptions.BOUNDED)) {
            mode = RowScan.Mode.CURRENT;
        } else {
            mode = table.keepsChanges() ? RowScan.Mode.CHANGES : RowScan.Mode.RECORDS;
        }
        if (options.get(StromOptions.INSERT_ONLY) && mayChangeRows()) {
            checkOnlyInserts();
        }
    }

    /** The old rows reveal an update that comes all the same, after a change of the settings. */
    private void checkOnlyInserts() {
        if (!table.mergeEngine().equals("first") || table.hasDeletes() || !table.keepsChanges()) {
            throw new ValidationException(
                    "The option scan.insert-only needs a topic with strom.merge=first,"
                            + " strom.changes=true, and strom.deletes=refuse or ignore, and "
                            + table
                            + " is none.");
        }
    }

    /** Whether a row that was read can be updated or deleted later in the scan. */
    protected final boolean mayChangeRows() {
        return table.isKeyed() && mode != RowScan.Mode.CURRENT && mode != RowScan.Mode.HISTORY;
    }

    /** Old rows are declared only if they are sent, or sums would be wrong. */
    @Override
    public ChangelogMode getChangelogMode() {
        if (!mayChangeRows() || options.get(StromOptions.INSERT_ONLY)) {
            return ChangelogMode.insertOnly();
        }
        ChangelogMode.Builder kinds =
                ChangelogMode.newBuilder()
                        .addContainedKind(RowKind.INSERT)
                        .addContainedKind(RowKind.UPDATE_AFTER);
        if (mode == RowScan.Mode.CHANGES) {
            kinds.addContainedKind(RowKind.UPDATE_BEFORE);
        }
        if (table.hasDeletes()) {
            kinds.addContainedKind(RowKind.DELETE);
        }
        return FlinkLine.RUNNING.withBareDeletes(
                kinds, table.hasDeletes() && mode == RowScan.Mode.RECORDS);
    }

    /** The converter for the rows of {@link #scan}. */
    protected Converter converter() {
        return Converter.ofRows(types, Converter.declared(types, fields));
    }

    /** The scan of the fields, and of some more behind them. */
    protected RowScan scan(List<TableField> more) {
        return new RowScan(
                table,
                mode,
                Stream.concat(Converter.declared(types, fields).stream(), more.stream())
                        .collect(Collectors.toList()),
                condition,
                limit,
                new ScanOptions(
                        options.get(StromOptions.BAD_RECORDS) == StromOptions.Reaction.SKIP,
                        options.get(StromOptions.LOST_OFFSETS) == StromOptions.Reaction.SKIP,
                        options.get(StromOptions.GROUP),
                        // A temporal join needs the row that a key had at each time.
                        hasWatermark));
    }

    /** Rows that fail a filter must still advance the watermark. */
    protected boolean needsAllRows() {
        return hasWatermark && !options.get(StromOptions.BOUNDED);
    }

    private RowEmitter emitter() {
        List<TableField> immutable =
                table.fields(Tables.names(options.get(StromOptions.IMMUTABLE)));
        return new RowEmitter(
                scan(RowEmitter.FIELDS),
                view,
                converter(),
                Set.copyOf(getChangelogMode().getContainedKinds()),
                immutable.stream()
                        .map(fields::indexOf)
                        .filter(index -> index >= 0)
                        .collect(Collectors.toList()));
    }

    @Override
    public ScanRuntimeProvider getScanRuntimeProvider(ScanContext context) {
        RowEmitter emitter = emitter();
        RowType produced =
                view == TableView.ROWS ? RowType.of(types.toArray(LogicalType[]::new)) : physical;
        return new DataStreamScanProvider() {
            @Override
            public DataStream<RowData> produceDataStream(
                    ProviderContext ids, StreamExecutionEnvironment environment) {
                StromSource source =
                        new StromSource(
                                emitter,
                                StromOptions.start(options),
                                isBounded(),
                                options.get(StromOptions.DISCOVERY),
                                // A batch may still fail after it has read all, so it commits none.
                                isBounded()
                                        || environment
                                                .getCheckpointConfig()
                                                .isCheckpointingEnabled());
                DataStreamSource<RowData> stream =
                        environment.fromSource(
                                source,
                                watermarks,
                                table.topic(),
                                context.createTypeInformation(DataTypes.of(produced)));
                ids.generateUid("strom-source").ifPresent(stream::uid);
                return stream;
            }

            @Override
            public Optional<Integer> getParallelism() {
                return options.getOptional(FactoryUtil.SOURCE_PARALLELISM);
            }

            @Override
            public boolean isBounded() {
                return options.get(StromOptions.BOUNDED);
            }
        };
    }

    @Override
    public void applyLimit(long count) {
        if (!mayChangeRows()) {
            limit = count;
        }
    }

    @Override
    public void applyWatermark(WatermarkStrategy<RowData> strategy) {
        watermarks = strategy;
    }

    @Override
    public DynamicTableSource copy() {
        try {
            return (DynamicTableSource) clone();
        } catch (CloneNotSupportedException error) {
            throw new AssertionError(error);
        }
    }

    @Override
    public String asSummaryString() {
        return "Strom";
    }
}
