package strom.flink;

import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.connector.source.LookupTableSource;
import org.apache.flink.table.connector.source.abilities.SupportsFilterPushDown;
import org.apache.flink.table.connector.source.abilities.SupportsProjectionPushDown;
import org.apache.flink.table.connector.source.abilities.SupportsReadingMetadata;
import org.apache.flink.table.connector.source.lookup.AsyncLookupFunctionProvider;
import org.apache.flink.table.expressions.ResolvedExpression;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.RowKind;

import strom.client.Condition;
import strom.client.RowLookup;
import strom.client.TableField;
import strom.client.TopicTable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The rows of a topic, for scans with columns and filters, and for look-up joins and delta joins.
 */
final class StromTableSource extends StromScanSource
        implements LookupTableSource,
                SupportsProjectionPushDown,
                SupportsFilterPushDown,
                SupportsReadingMetadata {
    private static final Map<String, TableField> METADATA =
            new TreeMap<>(
                    Map.of(
                            "partition",
                            TableField.PARTITION,
                            "offset",
                            TableField.OFFSET,
                            "timestamp",
                            TableField.TIMESTAMP,
                            "key",
                            TableField.KEY,
                            "headers",
                            TableField.HEADERS));

    /** The physical and the metadata columns by their names. */
    private final Map<String, TableField> named = new HashMap<>();

    /** So many of the fields are physical, and those behind them are metadata. */
    private int physicalCount;

    /** Rows that fail a filter must still advance the watermark. */
    private final boolean needsAllRows;

    StromTableSource(TopicTable table, ResolvedSchema schema, Configuration options) {
        super(table, TableView.ROWS, Definitions.physicalType(schema), options);
        Iterator<TableField> physical = fields.iterator();
        for (var column : schema.getColumns()) {
            if (column instanceof org.apache.flink.table.catalog.Column.MetadataColumn metadata) {
                named.put(
                        column.getName(),
                        METADATA.get(metadata.getMetadataKey().orElse(column.getName())));
            } else if (column.isPhysical()) {
                named.put(column.getName(), physical.next());
            }
        }
        physicalCount = fields.size();
        needsAllRows = !schema.getWatermarkSpecs().isEmpty() && !options.get(StromOptions.BOUNDED);
    }

    @Override
    public boolean supportsNestedProjection() {
        return false;
    }

    @Override
    public void applyProjection(int[][] projection, DataType produced) {
        RowType row = (RowType) produced.getLogicalType();
        physicalCount = projection.length;
        fields = row.getFieldNames().stream().limit(physicalCount).map(named::get).toList();
        types = row.getChildren().subList(0, physicalCount);
    }

    @Override
    public Map<String, DataType> listReadableMetadata() {
        Map<String, DataType> all = new LinkedHashMap<>();
        METADATA.forEach(
                (key, field) ->
                        all.put(
                                key,
                                field == TableField.TIMESTAMP
                                        ? DataTypes.TIMESTAMP_LTZ(3)
                                        : FlinkTypes.of(field.column())));
        return all;
    }

    @Override
    public void applyReadableMetadata(List<String> keys, DataType produced) {
        fields =
                Stream.concat(
                                fields.stream().limit(physicalCount),
                                keys.stream().map(METADATA::get))
                        .toList();
        types =
                Stream.concat(
                                types.stream().limit(physicalCount),
                                keys.stream()
                                        .map(
                                                key ->
                                                        listReadableMetadata()
                                                                .get(key)
                                                                .getLogicalType()))
                        .toList();
    }

    /**
     * Flink checks all filters again. Among updates only those on the key are safe, since a row may
     * cease to meet others.
     */
    @Override
    public Result applyFilters(List<ResolvedExpression> filters) {
        Map<String, TableField> allowed = new HashMap<>(named);
        if (needsAllRows) {
            allowed.clear();
        } else if (!getChangelogMode().containsOnly(RowKind.INSERT)) {
            allowed.values().retainAll(new HashSet<>(table.key()));
        }
        List<ResolvedExpression> accepted = new ArrayList<>();
        condition = Condition.ALWAYS;
        for (ResolvedExpression filter : filters) {
            Condition translated = new FlinkFilters(allowed).translate(filter);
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
                Arrays.stream(context.getKeys()).map(path -> fields.get(path[0])).toList();
        Converter keys =
                Converter.ofRows(
                        Arrays.stream(context.getKeys()).map(path -> types.get(path[0])).toList(),
                        compared);
        return AsyncLookupFunctionProvider.of(
                new StromLookupFunction(
                        new RowLookup(scan(List.of()), compared), keys, converter()));
    }
}
