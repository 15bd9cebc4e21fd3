package strom.flink;

import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.connector.sink.abilities.SupportsRowLevelDelete.RowLevelDeleteInfo;
import org.apache.flink.table.connector.sink.abilities.SupportsRowLevelUpdate.RowLevelUpdateInfo;
import org.apache.flink.table.types.logical.LogicalType;

import strom.client.RowChanges;
import strom.client.RowFinder;
import strom.client.Statement;
import strom.client.TableField;
import strom.client.TopicTable;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The columns that a sink gets from an UPDATE or a DELETE: those that it sets, and those that
 * identify each row.
 *
 * <p>A row is identified by its partition and offset, as metadata columns that the planner adds to
 * the statement's scan. It puts the bare scan in the place of all that lies below the condition,
 * which loses computed and metadata columns. So in a table with those, a row is identified by its
 * key, which the topic's index finds.
 */
final class ChangedColumns implements RowLevelUpdateInfo, RowLevelDeleteInfo {
    private final TopicTable table;
    private final Statement statement;
    private final boolean hasPositions;
    private final int setCount;
    private final List<Column> columns = new ArrayList<>();
    private final List<TableField> fields = new ArrayList<>();

    ChangedColumns(
            TopicTable table, Statement statement, ResolvedSchema schema, List<Column> updated) {
        statement.check(table);
        this.table = table;
        this.statement = statement;
        hasPositions = schema.getColumns().stream().allMatch(Column::isPhysical);
        if (!hasPositions && table.indexes().isEmpty()) {
            throw new ValidationException(
                    statement
                            + " needs an index in a table with computed or metadata columns. Give"
                            + " the topic "
                            + table
                            + " the setting strom.index=key.");
        }
        List<String> key = Definitions.key(schema);
        List<String> names = updated.stream().map(Column::getName).collect(Collectors.toList());
        for (Column column : schema.getColumns()) {
            boolean isSet = names.contains(column.getName());
            boolean isOfKey = key.contains(column.getName());
            if (isSet && isOfKey) {
                throw Statement.changedKey(table, column.getName());
            }
            if (isSet) {
                columns.add(column);
            }
        }
        setCount = columns.size();
        if (!hasPositions) {
            key.forEach(name -> columns.add(schema.getColumn(name).orElseThrow()));
        }
        fields.addAll(
                table.fields(columns.stream().map(Column::getName).collect(Collectors.toList())));
        if (hasPositions) {
            RowChanges.POSITION.forEach(field -> columns.add(metadata(field)));
            fields.addAll(RowChanges.POSITION);
        }
    }

    private static Column metadata(TableField field) {
        String key = field.name().substring("__".length());
        return Column.metadata("__place_" + key, FlinkTypes.of(field.column), key, true);
    }

    /**
     * Whether the planner has added the positions to a schema, which loses its primary key by that.
     */
    static boolean hasPositions(ResolvedSchema schema) {
        return schema.getColumns().contains(metadata(TableField.PARTITION));
    }

    @Override
    public Optional<List<Column>> requiredColumns() {
        return Optional.of(columns);
    }

    /** Waits for the table's earlier writes, and returns the operator that writes the changes. */
    ChangeOperator prepare() {
        long[] ends = statement.awaitEarlierWrites(table);
        List<LogicalType> types =
                columns.stream()
                        .map(each -> each.getDataType().getLogicalType())
                        .collect(Collectors.toList());
        // The fields of a struct that the table does not declare keep their values.
        List<TableField> declared = Converter.declared(types, fields);
        RowFinder finder =
                hasPositions
                        ? null
                        : new RowFinder(table, fields.subList(setCount, fields.size()), ends);
        return new ChangeOperator(
                table, statement, declared, setCount, Converter.ofRows(types, declared), finder);
    }
}
