package strom.flink;

import org.apache.flink.api.common.RuntimeExecutionMode;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.ExecutionOptions;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.connector.sink.DynamicTableSink;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.factories.DynamicTableSinkFactory;
import org.apache.flink.table.factories.DynamicTableSourceFactory;

import strom.client.Connection;
import strom.client.TopicTable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Makes the sources and sinks for the tables of a Strom catalog, and for temporary tables with
 * 'connector' = 'strom'.
 */
public final class StromTableFactory implements DynamicTableSourceFactory, DynamicTableSinkFactory {
    static final String IDENTIFIER = "strom";

    private final Map<String, String> catalogOptions;

    /** A table with its checked options. */
    private record Opened(
            TopicTable table, TableView view, ResolvedSchema schema, Configuration options) {}

    public StromTableFactory() {
        this(Map.of());
    }

    StromTableFactory(Map<String, String> catalogOptions) {
        this.catalogOptions = catalogOptions;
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

    private Opened open(Context context) {
        Map<String, String> options = new HashMap<>(context.getCatalogTable().getOptions());
        Map<String, String> access = new HashMap<>(catalogOptions);
        String name = context.getObjectIdentifier().getObjectName();
        // Whoever can change a topic's definition must not be able to send the catalog's login
        // elsewhere.
        if (catalogOptions.isEmpty()) {
            name = Objects.requireNonNullElse(options.remove(StromOptions.TOPIC.key()), name);
            List.copyOf(options.keySet()).stream()
                    .filter(Connection::isOption)
                    .forEach(key -> access.put(key, options.remove(key)));
        }
        Configuration checked = StromOptions.checked(options);
        TableView view = TableView.of(name);
        String topic = view.topic(name);
        TopicTable table =
                TopicTable.find(new Connection(access), topic)
                        .orElseThrow(
                                () -> new ValidationException("There is no topic " + topic + "."));
        ResolvedSchema schema = context.getCatalogTable().getResolvedSchema();
        if (view == TableView.ROWS && !SinkColumns.hasPlaces(schema)) {
            Definitions.checkKey(schema, table);
        }
        if (view != TableView.ROWS && table.isKeyed() && !table.keepsChanges()) {
            throw new ValidationException(
                    name + " needs old rows. Give the topic the setting strom.changes=true.");
        }
        return new Opened(table, view, schema, checked);
    }

    @Override
    public DynamicTableSource createDynamicTableSource(Context context) {
        Opened opened = open(context);
        if (context.getConfiguration().get(ExecutionOptions.RUNTIME_MODE)
                == RuntimeExecutionMode.BATCH) {
            opened.options.set(StromOptions.BOUNDED, true);
        }
        if (opened.view == TableView.ROWS) {
            return new StromTableSource(opened.table, opened.schema, opened.options);
        }
        return new StromScanSource(
                opened.table, opened.view, Definitions.physicalType(opened.schema), opened.options);
    }

    @Override
    public DynamicTableSink createDynamicTableSink(Context context) {
        Opened opened = open(context);
        if (opened.view != TableView.ROWS) {
            throw new ValidationException("The history of " + opened.table + " can only be read.");
        }
        return new StromTableSink(opened.table, opened.schema, opened.options);
    }
}
