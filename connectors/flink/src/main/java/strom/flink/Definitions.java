package strom.flink;

import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.catalog.CatalogBaseTable;
import org.apache.flink.table.catalog.CatalogMaterializedTable;
import org.apache.flink.table.catalog.CatalogPropertiesUtil;
import org.apache.flink.table.catalog.ResolvedCatalogBaseTable;
import org.apache.flink.table.catalog.ResolvedCatalogMaterializedTable;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.catalog.UniqueConstraint;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;

import strom.client.Column;
import strom.client.TableField;
import strom.client.Tables;
import strom.client.TopicTable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Turns Flink's tables into the text of strom.table.definition, and topics with or without that
 * text into tables.
 */
final class Definitions {
    /** This entry of the text marks a materialized table. */
    private static final String MATERIALIZED = "materialized";

    private Definitions() {}

    static RowType physicalType(ResolvedSchema schema) {
        return (RowType) schema.toPhysicalRowDataType().getLogicalType();
    }

    static List<String> key(ResolvedSchema schema) {
        return schema.getPrimaryKey().map(UniqueConstraint::getColumns).orElse(List.of());
    }

    /** Refuses a primary key that is not the topic's, since the planner relies on it. */
    static void checkKey(ResolvedSchema schema, TopicTable table) {
        if (!Set.copyOf(table.fields(key(schema))).equals(Set.copyOf(table.key()))) {
            String own =
                    table.isKeyed()
                            ? "has the key " + table.key().stream().map(TableField::name).toList()
                            : "is not compacted";
            throw new ValidationException(
                    "The table's primary key is "
                            + key(schema)
                            + ", but the topic "
                            + table
                            + " "
                            + own
                            + ".");
        }
    }

    static String write(ResolvedCatalogBaseTable<?> table) {
        Map<String, String> text = new HashMap<>();
        if (table instanceof ResolvedCatalogMaterializedTable materialized) {
            if (materialized.getRefreshMode() != CatalogMaterializedTable.RefreshMode.CONTINUOUS) {
                throw new ValidationException(
                        "A topic cannot be overwritten, so a materialized table needs REFRESH_MODE"
                                + " = CONTINUOUS.");
            }
            text.putAll(FlinkLine.RUNNING.serialize(materialized));
            text.put(MATERIALIZED, "true");
        } else if (table instanceof ResolvedCatalogTable plain) {
            text.putAll(FlinkLine.RUNNING.serialize(plain));
        } else {
            throw new ValidationException(
                    "A Strom catalog has only topics. Use CREATE TEMPORARY VIEW.");
        }
        if (text.containsKey("partition.keys.0.name")) {
            throw new ValidationException(
                    "A topic has no PARTITIONED BY. The option 'strom.lake.partition.by' partitions"
                            + " its lake table.");
        }
        // These follow from the topic's settings and from an option, whenever the table is read.
        text.keySet()
                .removeIf(
                        name ->
                                name.startsWith("schema.index")
                                        || name.startsWith("schema.immutable"));
        text.remove(FactoryUtil.CONNECTOR.key());
        return DefinitionText.write(text);
    }

    static CatalogBaseTable read(TopicTable table) {
        return read(table, Map.of());
    }

    /** Returns the table with some more options. */
    static CatalogBaseTable read(TopicTable table, Map<String, String> more) {
        Map<String, String> text = properties(table);
        text.putAll(more);
        // A compiled plan finds the factory of its sink by this.
        text.put(FactoryUtil.CONNECTOR.key(), StromTableFactory.IDENTIFIER);
        declareIndexes(text, table);
        return text.remove(MATERIALIZED) != null
                ? CatalogPropertiesUtil.deserializeCatalogMaterializedTable(text)
                : CatalogPropertiesUtil.deserializeCatalogTable(text);
    }

    private static Map<String, String> properties(TopicTable table) {
        return table.definition().isEmpty()
                ? derive(table)
                : DefinitionText.read(table.definition());
    }

    /** The names of the columns that a table declares as NOT NULL. */
    static Set<String> required(TopicTable table) {
        Map<String, String> text = properties(table);
        return text.keySet().stream()
                .filter(name -> name.endsWith(".data-type") && text.get(name).endsWith(" NOT NULL"))
                .map(name -> text.get(name.replace(".data-type", ".name")))
                .collect(Collectors.toSet());
    }

    /** The properties of a topic without a definition. */
    private static Map<String, String> derive(TopicTable table) {
        Map<String, String> text = new HashMap<>();
        List<TableField> key = table.key();
        List<TableField> fields = table.fields();
        for (int position = 0; position < fields.size(); position++) {
            TableField field = fields.get(position);
            LogicalType type = FlinkTypes.of(field.column()).getLogicalType();
            text.put("schema." + position + ".name", field.name());
            text.put(
                    "schema." + position + ".data-type",
                    type.copy(!key.contains(field)).asSerializableString());
        }
        if (table.isKeyed()) {
            declare(text, "primary-key", "PK", key.stream().map(TableField::name).toList());
        }
        return text;
    }

    /** Declares what the planner needs for a delta join; older lines ignore what they lack. */
    private static void declareIndexes(Map<String, String> text, TopicTable table) {
        List<Column> columns = table.fields().stream().map(TableField::column).toList();
        Map<Column, String> names = new HashMap<>();
        for (int position = 0; text.containsKey("schema." + position + ".name"); position++) {
            String prefix = "schema." + position + ".";
            String name = text.get(prefix + "name");
            boolean isPhysical =
                    !text.containsKey(prefix + "expr") && !text.containsKey(prefix + "virtual");
            int found = isPhysical && !name.contains(",") ? Column.find(columns, name) : -1;
            if (found >= 0) {
                names.put(columns.get(found), name);
            }
        }
        int count = 0;
        for (List<TableField> index : table.indexes().values()) {
            List<String> own = index.stream().map(TableField::column).map(names::get).toList();
            if (!own.contains(null)) {
                declare(text, "index." + count++, "INDEX", own);
            }
        }
        List<String> immutable = Tables.names(text.get(StromOptions.IMMUTABLE.key()));
        if (!immutable.isEmpty()) {
            declare(text, "immutable", "IMMUTABLE_COLUMNS", immutable);
        }
    }

    private static void declare(
            Map<String, String> text, String property, String kind, List<String> columns) {
        text.put("schema." + property + ".name", kind + "_" + String.join("_", columns));
        text.put("schema." + property + ".columns", String.join(",", columns));
    }
}
