package strom.flink;

import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.types.logical.LogicalType;

import strom.client.TableField;
import strom.client.TopicTable;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The columns that a sink gets from an INSERT, and their fields. */
final class SinkColumns {
    final List<Column> columns;
    final List<TableField> fields;

    SinkColumns(List<Column> columns, List<TableField> fields) {
        this.columns = columns;
        this.fields = fields;
    }

    static SinkColumns of(TopicTable table, ResolvedSchema schema) {
        List<Column> physical =
                schema.getColumns().stream()
                        .filter(Column::isPhysical)
                        .collect(Collectors.toList());
        return new SinkColumns(
                physical,
                table.fields(physical.stream().map(Column::getName).collect(Collectors.toList())));
    }

    /** The same with the metadata columns that an INSERT writes, behind the others. */
    SinkColumns writing(List<String> keys, MetadataColumns metadata) {
        List<Column> all = new ArrayList<>(columns);
        List<TableField> parts = new ArrayList<>(fields);
        for (String key : keys) {
            all.add(Column.metadata(key, metadata.type(key), key, false));
            parts.add(metadata.field(key));
        }
        return new SinkColumns(all, parts);
    }

    List<LogicalType> types() {
        return columns.stream()
                .map(each -> each.getDataType().getLogicalType())
                .collect(Collectors.toList());
    }

    Converter converter() {
        return Converter.ofRows(types(), fields);
    }
}
