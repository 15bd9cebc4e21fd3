package strom.flink;

import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.MapType;

import strom.client.TableField;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The parts of a record that a table with this schema can have as metadata columns. */
final class MetadataColumns {
    static final List<String> READABLE =
            List.of("headers", "key", "offset", "partition", "timestamp");
    static final List<String> WRITABLE = List.of("headers", "key", "timestamp");

    final ResolvedSchema schema;

    MetadataColumns(ResolvedSchema schema) {
        this.schema = schema;
    }

    static String key(Column.MetadataColumn column) {
        return column.getMetadataKey().orElse(column.getName());
    }

    /** Returns null for an unknown key, which the planner then refuses. */
    TableField field(String key) {
        switch (key) {
            case "headers":
                return hasHeaderMap() ? TableField.HEADER_MAP : TableField.HEADERS;
            case "key":
                return TableField.KEY;
            case "offset":
                return TableField.OFFSET;
            case "partition":
                return TableField.PARTITION;
            case "timestamp":
                return TableField.TIMESTAMP;
            default:
                return null;
        }
    }

    private boolean hasHeaderMap() {
        return schema.getColumns().stream()
                .anyMatch(
                        each ->
                                each instanceof Column.MetadataColumn
                                        && key((Column.MetadataColumn) each).equals("headers")
                                        && each.getDataType().getLogicalType() instanceof MapType);
    }

    DataType type(String key) {
        return key.equals("timestamp")
                ? DataTypes.TIMESTAMP_LTZ(3)
                : FlinkTypes.of(field(key).column);
    }

    Map<String, DataType> types(List<String> keys) {
        Map<String, DataType> types = new TreeMap<>();
        keys.forEach(key -> types.put(key, type(key)));
        return types;
    }
}
