package strom.spark;

import org.apache.spark.sql.connector.catalog.TableChange;

import strom.client.Column;
import strom.client.NewTable;
import strom.client.StromException;
import strom.client.Tables;
import strom.client.TopicTable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Collects the changes of one ALTER TABLE, which the broker makes together. */
final class Alteration {
    private final TopicTable table;
    private final Map<String, Column> columns = new LinkedHashMap<>();
    private final Set<String> required;
    private final List<String> dropped = new ArrayList<>();

    /** The options that are removed, and those that are set. */
    private final Map<String, String> before = new HashMap<>();

    private final Map<String, String> after = new HashMap<>();

    Alteration(TopicTable table) {
        this.table = table;
        required = new HashSet<>(table.required());
    }

    void take(TableChange change) {
        if (change instanceof TableChange.SetProperty) {
            TableChange.SetProperty set = (TableChange.SetProperty) change;
            after.put(checked(set.property()), set.value());
        } else if (change instanceof TableChange.RemoveProperty) {
            before.put(checked(((TableChange.RemoveProperty) change).property()), "");
        } else if (!(change instanceof TableChange.ColumnChange)
                || !take((TableChange.ColumnChange) change)) {
            throw new StromException(
                    "ALTER TABLE can add a column at the end, widen a column, let it be null, drop"
                        + " it, and change properties. It cannot rename or move a column, or keep a"
                        + " comment. To add a field to a struct, use Flink.");
        }
    }

    private static String checked(String property) {
        StromCatalog.checkProperty(property);
        if (property.equals(StromCatalog.KEY)) {
            throw new StromException("The primary key of a table cannot be changed.");
        }
        return property;
    }

    /** Returns false for a change that Strom cannot make. */
    private boolean take(TableChange.ColumnChange change) {
        String name = change.fieldNames()[0];
        if (change.fieldNames().length > 1) {
            return false;
        }
        if (change instanceof TableChange.AddColumn) {
            TableChange.AddColumn added = (TableChange.AddColumn) change;
            columns.put(name, SparkTypes.column(name, added.dataType()));
            StromCatalog.checkNames(
                    columns.get(name), table.format().isEmpty() ? "plain-json" : table.format());
            require(name, !added.isNullable());
            return added.position() == null && added.comment() == null;
        }
        if (change instanceof TableChange.UpdateColumnType) {
            columns.put(
                    name,
                    SparkTypes.column(name, ((TableChange.UpdateColumnType) change).newDataType()));
        } else if (change instanceof TableChange.UpdateColumnNullability) {
            columns.putIfAbsent(name, table.fields(List.of(name)).get(0).column);
            require(name, !((TableChange.UpdateColumnNullability) change).nullable());
        } else if (change instanceof TableChange.DeleteColumn) {
            dropped.add(name);
        } else {
            return false;
        }
        return true;
    }

    private void require(String name, boolean isRequired) {
        if (isRequired) {
            required.add(name);
        } else {
            required.remove(name);
        }
    }

    void apply(Tables tables) {
        tables.alter(
                table,
                new NewTable(List.copyOf(columns.values()), required, List.of(), after),
                dropped,
                before);
    }
}
