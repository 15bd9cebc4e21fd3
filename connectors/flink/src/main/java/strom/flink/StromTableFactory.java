package strom.flink;

import org.apache.flink.api.common.RuntimeExecutionMode;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.ExecutionOptions;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.api.config.TableConfigOptions;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.connector.sink.DynamicTableSink;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.factories.DynamicTableSinkFactory;
import org.apache.flink.table.factories.DynamicTableSourceFactory;

import strom.client.Connection;
import strom.client.Replacement;
import strom.client.TopicTable;

import java.time.ZoneId;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Makes the sources and sinks for the tables of a Strom catalog, and for temporary tables with
 * 'connector' = 'strom'.
 */
public final class StromTableFactory implements DynamicTableSourceFactory, DynamicTableSinkFactory {
    static final String IDENTIFIER = "strom";

    /** Null in the factory that Flink finds by the name of the connector. */
    private final StromCatalog catalog;

    public StromTableFactory() {
        this(null);
    }

    StromTableFactory(StromCatalog catalog) {
        this.catalog = catalog;
    }

    @Override
    public String factoryIdentifier() {
        return IDENTIFIER;
    }

    @Override
    public Set<ConfigOption<?>> requiredOptions() {
        return Set.of();
    }

    @Override
    public Set<ConfigOption<?>> optionalOptions() {
        return StromOptions.all();
    }

    private OpenedTable open(Context context) {
        Map<String, String> options = new HashMap<>(context.getCatalogTable().getOptions());
        String name = context.getObjectIdentifier().getObjectName();
        Replacement replacement = catalog == null ? null : catalog.replacement(options);
        // Whoever can change a topic's definition must not be able to send the catalog's login
        // elsewhere.
        Connection connection =
                catalog == null ? StromCatalogFactory.of(context) : catalog.connection();
        if (connection == null || replacement != null) {
            name = Objects.requireNonNullElse(options.remove(StromOptions.TOPIC.key()), name);
        }
        if (connection == null) {
            Map<String, String> access = new HashMap<>(options);
            access.keySet().removeIf(key -> !Connection.isOption(key) || key.endsWith(".group.id"));
            options.keySet().removeAll(access.keySet());
            connection = new Connection(access);
        }
        Configuration checked = StromOptions.checked(options);
        TableView view = TableView.of(name);
        String topic = view.topic(name);
        ResolvedSchema schema = context.getCatalogTable().getResolvedSchema();
        TopicTable table =
                TopicTable.find(connection, topic)
                        .orElseThrow(
                                () -> new ValidationException("There is no topic " + topic + "."))
                        .declaring(
                                () ->
                                        FlinkTypes.columns(
                                                view.rowType(Definitions.physicalType(schema))));
        if (view == TableView.ROWS && !ChangedColumns.hasPositions(schema)) {
            Definitions.checkKey(schema, table);
        }
        if (view != TableView.ROWS && table.isKeyed() && !table.keepsChanges()) {
            throw new ValidationException(
                    name + " needs old rows. Give the topic the setting strom.changes=true.");
        }
        String zone = context.getConfiguration().get(TableConfigOptions.LOCAL_TIME_ZONE);
        return new OpenedTable(
                table,
                view,
                schema,
                checked,
                context.getClassLoader(),
                replacement,
                context.getCatalogTable().getPartitionKeys(),
                zone.equals(TableConfigOptions.LOCAL_TIME_ZONE.defaultValue())
                        ? ZoneId.systemDefault()
                        : ZoneId.of(zone, ZoneId.SHORT_IDS));
    }

    @Override
    public DynamicTableSource createDynamicTableSource(Context context) {
        OpenedTable opened = open(context);
        if (context.getConfiguration().get(ExecutionOptions.RUNTIME_MODE)
                == RuntimeExecutionMode.BATCH) {
            opened.options.set(StromOptions.BOUNDED, true);
        }
        if (opened.view == TableView.ROWS) {
            return new StromTableSource(opened.table, opened.schema, opened.options);
        }
        return new StromScanSource(opened.table, opened.view, opened.schema, opened.options);
    }

    @Override
    public DynamicTableSink createDynamicTableSink(Context context) {
        OpenedTable opened = open(context);
        if (opened.view != TableView.ROWS) {
            throw new ValidationException("The history of " + opened.table + " can only be read.");
        }
        if (context.getCatalogTable().isPartitioned()
                && catalog == null
                && StromCatalogFactory.of(context) == null) {
            throw new ValidationException(
                    "PARTITIONED BY has an effect only when a Strom catalog creates the topic."
                            + " Declare this table without it.");
        }
        return opened.table.isKeyed() ? new StromTableSink(opened) : new AppendTableSink(opened);
    }
}
