package strom.flink;

import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.connector.source.LookupTableSource;
import org.apache.flink.table.connector.source.abilities.SupportsFilterPushDown;
import org.apache.flink.table.connector.source.abilities.SupportsProjectionPushDown;
import org.apache.flink.table.connector.source.abilities.SupportsReadingMetadata;
import org.apache.flink.table.connector.source.lookup.AsyncLookupFunctionProvider;
import org.apache.flink.table.connector.source.lookup.PartialCachingAsyncLookupProvider;
import org.apache.flink.table.connector.source.lookup.cache.DefaultLookupCache;
import org.apache.flink.table.expressions.ResolvedExpression;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.RowType;

import strom.client.Condition;
import strom.client.RowLookup;
import strom.client.TableField;
import strom.client.TopicTable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The rows of a topic, for scans with columns and filters, and for look-up joins and delta joins.
 */
final class StromTableSource extends StromScanSource
        implements LookupTableSource,
                SupportsProjectionPushDown,
                SupportsFilterPushDown,
                SupportsReadingMetadata {
    private final MetadataColumns metadata;

    /** The physical and the metadata columns by their names. */
    private final Map<String, TableField> named = new HashMap<>();

    /** So many of the fields are physical, and those behind them are metadata. */
    private int physicalCount;

    StromTableSource(TopicTable table, ResolvedSchema schema, Configuration options) {
        super(table, TableView.ROWS, schema, options);
        metadata = new MetadataColumns(schema);
        Iterator<TableField> physical = fields.iterator();
        for (Column column : schema.getColumns()) {
            if (column instanceof Column.MetadataColumn) {
                named.put(
                        column.getName(),
                        metadata.field(MetadataColumns.key((Column.MetadataColumn) column)));
            } else if (column.isPhysical()) {
                named.put(column.getName(), physical.next());
            }
        }
        physicalCount = fields.size();
    }

    @Override
    public boolean supportsNestedProjection() {
        return false;
    }

    @Override
    public void applyProjection(int[][] projection, DataType produced) {
        RowType row = (RowType) produced.getLogicalType();
        physicalCount = projection.length;
        fields =
                row.getFieldNames().stream()
                        .limit(physicalCount)
                        .map(named::get)
                        .collect(Collectors.toList());
        types = row.getChildren().subList(0, physicalCount);
    }

    @Override
    public Map<String, DataType> listReadableMetadata() {
        return metadata.types(MetadataColumns.READABLE);
    }

    @Override
    public void applyReadableMetadata(List<String> keys, DataType produced) {
        fields =
                Stream.concat(
                                fields.stream().limit(physicalCount),
                                keys.stream().map(metadata::field))
                        .collect(Collectors.toList());
        types =
                Stream.concat(
                                types.stream().limit(physicalCount),
                                keys.stream().map(key -> metadata.type(key).getLogicalType()))
                        .collect(Collectors.toList());
    }

    /**
     * Flink checks all filters again. Among updates only those on the key are safe, since a row may
     * cease to meet others.
     */
    @Override
    public Result applyFilters(List<ResolvedExpression> filters) {
        Map<String, TableField> allowed = new HashMap<>(named);
        if (needsAllRows()) {
            allowed.clear();
        } else if (mayChangeRows()) {
            allowed.values().retainAll(new HashSet<>(table.key()));
        }
        List<ResolvedExpression> accepted = new ArrayList<>();
        FlinkFilters translator = new FlinkFilters(allowed, options.get(StromOptions.BOUNDED));
        condition = Condition.ALWAYS;
        for (ResolvedExpression filter : filters) {
            Condition translated = translator.translate(filter);
            if (!translated.equals(Condition.ALWAYS)) {
                accepted.add(filter);
                condition = condition.and(translated);
            }
        }
        return Result.of(accepted, filters);
    }

    @Override
    public LookupRuntimeProvider getLookupRuntimeProvider(LookupContext context) {
        if (Arrays.stream(context.getKeys()).anyMatch(path -> path.length > 1)) {
            throw new ValidationException(
                    "A look-up in " + table + " cannot use a field inside a row.");
        }
        List<TableField> compared =
                Arrays.stream(context.getKeys())
                        .map(path -> fields.get(path[0]))
                        .collect(Collectors.toList());
        Converter keys =
                Converter.ofRows(
                        Arrays.stream(context.getKeys())
                                .map(path -> types.get(path[0]))
                                .collect(Collectors.toList()),
                        compared);
        var function =
                new StromLookupFunction(
                        new RowLookup(scan(List.of()), compared), keys, converter());
        // For a delta join, Flink's planner takes the function out of the cache again.
        return StromOptions.hasCache(options)
                ? PartialCachingAsyncLookupProvider.of(
                        function, DefaultLookupCache.fromConfig(options))
                : AsyncLookupFunctionProvider.of(function);
    }
}
