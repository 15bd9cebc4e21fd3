package strom.flink;

import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.connector.sink.abilities.SupportsRowLevelDelete.RowLevelDeleteInfo;
import org.apache.flink.table.connector.sink.abilities.SupportsRowLevelUpdate.RowLevelUpdateInfo;

import strom.client.RecordEncoder;
import strom.client.Statement;
import strom.client.TableField;
import strom.client.TopicTable;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The columns that a sink gets from a statement, and their fields.
 *
 * <p>UPDATE and DELETE also get the place of each row, as metadata columns that the planner adds to
 * their scan. It puts the bare scan in the place of all that lies below the condition, which loses
 * computed and metadata columns. So in a table with those, the topic's index finds the places.
 */
record SinkColumns(Statement statement, List<Column> columns, List<TableField> fields)
        implements RowLevelUpdateInfo, RowLevelDeleteInfo {
    static SinkColumns of(Statement statement, TopicTable table, ResolvedSchema schema) {
        statement.check(table);
        List<Column> physical = schema.getColumns().stream().filter(Column::isPhysical).toList();
        boolean readsPlaces =
                statement != Statement.INSERT && physical.size() == schema.getColumnCount();
        if (statement != Statement.INSERT && !readsPlaces && table.indexes().isEmpty()) {
            throw new ValidationException(
                    statement
                            + " needs an index in a table with computed or metadata columns. Give"
                            + " the topic "
                            + table
                            + " the setting strom.index=key.");
        }
        List<Column> columns = new ArrayList<>(physical);
        if (statement == Statement.DELETE) {
            columns.removeIf(
                    each -> readsPlaces || !Definitions.key(schema).contains(each.getName()));
        }
        List<TableField> fields =
                new ArrayList<>(table.fields(columns.stream().map(Column::getName).toList()));
        if (readsPlaces) {
            // They must be in the order in which the source lists its metadata.
            RecordEncoder.PLACE.forEach(field -> columns.add(metadata(field)));
            fields.addAll(RecordEncoder.PLACE);
        }
        return new SinkColumns(statement, columns, fields);
    }

    /** The same with the metadata columns that an INSERT writes, behind the others. */
    SinkColumns writing(List<String> keys, MetadataColumns metadata) {
        List<Column> all = new ArrayList<>(columns);
        List<TableField> parts = new ArrayList<>(fields);
        for (String key : keys) {
            all.add(Column.metadata(key, metadata.type(key), key, false));
            parts.add(metadata.field(key));
        }
        return new SinkColumns(statement, all, parts);
    }

    private static Column metadata(TableField field) {
        String key = field.name().substring("__".length());
        return Column.metadata("__place_" + key, FlinkTypes.of(field.column()), key, true);
    }

    /**
     * Whether the planner has added the places to a schema, which loses its primary key by that.
     */
    static boolean hasPlaces(ResolvedSchema schema) {
        return schema.getColumns().contains(metadata(TableField.PARTITION));
    }

    Converter converter() {
        return Converter.ofRows(
                columns.stream().map(each -> each.getDataType().getLogicalType()).toList(), fields);
    }

    /**
     * An update writes the whole record, so a field that the table does not declare would be lost.
     */
    void requireAllFields(TopicTable table) {
        List<strom.client.Column> declared = converter().declared().fields();
        for (TableField field : table.fields()) {
            int position = fields.indexOf(field);
            if (position < 0 || declared.get(position).leafCount() < field.column().leafCount()) {
                throw new ValidationException(
                        "UPDATE would lose values of "
                                + field.name()
                                + ", which the table "
                                + table
                                + " does not declare in full. Declare it with ALTER TABLE.");
            }
        }
    }

    @Override
    public Optional<List<Column>> requiredColumns() {
        return Optional.of(columns);
    }
}
