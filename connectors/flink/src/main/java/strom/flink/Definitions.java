package strom.flink;

import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.catalog.CatalogBaseTable;
import org.apache.flink.table.catalog.CatalogMaterializedTable;
import org.apache.flink.table.catalog.CatalogPropertiesUtil;
import org.apache.flink.table.catalog.CatalogTable;
import org.apache.flink.table.catalog.ResolvedCatalogBaseTable;
import org.apache.flink.table.catalog.ResolvedCatalogMaterializedTable;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.catalog.UniqueConstraint;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeParser;

import strom.client.Column;
import strom.client.PartitionTerm;
import strom.client.TableField;
import strom.client.Tables;
import strom.client.TopicTable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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

    /** The columns of PARTITIONED BY. */
    static List<String> partitionKeys(CatalogBaseTable table) {
        return table instanceof CatalogMaterializedTable
                ? ((CatalogMaterializedTable) table).getPartitionKeys()
                : ((CatalogTable) table).getPartitionKeys();
    }

    /** Refuses a primary key that is not the topic's, since the planner relies on it. */
    static void checkKey(ResolvedSchema schema, TopicTable table) {
        if (!Set.copyOf(table.fields(key(schema))).equals(Set.copyOf(table.key()))) {
            String own =
                    table.isKeyed()
                            ? "has the key "
                                    + table.key().stream()
                                            .map(TableField::name)
                                            .collect(Collectors.toList())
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
        if (table instanceof ResolvedCatalogMaterializedTable) {
            ResolvedCatalogMaterializedTable materialized =
                    (ResolvedCatalogMaterializedTable) table;
            if (materialized.getRefreshMode() != CatalogMaterializedTable.RefreshMode.CONTINUOUS) {
                throw new ValidationException(
                        "A topic cannot be overwritten, so a materialized table needs REFRESH_MODE"
                                + " = CONTINUOUS.");
            }
            text.putAll(FlinkLine.RUNNING.serialize(materialized));
            text.put(MATERIALIZED, "true");
        } else if (table instanceof ResolvedCatalogTable) {
            text.putAll(FlinkLine.RUNNING.serialize((ResolvedCatalogTable) table));
        } else {
            throw new ValidationException(
                    "A Strom catalog has only topics. Use CREATE TEMPORARY VIEW.");
        }
        // ALTER TABLE cannot change PARTITIONED BY, so the option that it sets takes its place.
        if (PartitionTerm.isSet(table.getOptions())) {
            text.keySet().removeIf(name -> name.startsWith("partition.keys."));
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
        if (table.definition().isEmpty()) {
            return derive(table);
        }
        Map<String, String> text = DefinitionText.read(table.definition());
        followSchema(text, table);
        return text;
    }

    /** The types of the physical columns that Flink has for a table, by their names. */
    static Map<String, LogicalType> physicalColumns(TopicTable table) {
        Map<String, LogicalType> types = new LinkedHashMap<>();
        for (Map<String, String> column : takeColumns(properties(table))) {
            if (isPhysical(column)) {
                types.put(column.get("name"), type(column));
            }
        }
        return types;
    }

    /** Removes the properties of the columns, and returns those of each. */
    private static List<Map<String, String>> takeColumns(Map<String, String> text) {
        List<Map<String, String>> columns = new ArrayList<>();
        while (text.containsKey("schema." + columns.size() + ".name")) {
            Map<String, String> column = new HashMap<>();
            for (String property :
                    List.of("name", "data-type", "expr", "metadata", "virtual", "comment")) {
                column.put(property, text.remove("schema." + columns.size() + "." + property));
            }
            column.values().removeIf(Objects::isNull);
            columns.add(column);
        }
        return columns;
    }

    private static void putColumns(List<Map<String, String>> columns, Map<String, String> text) {
        for (int position = 0; position < columns.size(); position++) {
            String prefix = "schema." + position + ".";
            columns.get(position).forEach((property, value) -> text.put(prefix + property, value));
        }
    }

    private static boolean isPhysical(Map<String, String> column) {
        return !column.containsKey("expr") && !column.containsKey("virtual");
    }

    private static LogicalType type(Map<String, String> column) {
        return LogicalTypeParser.parse(column.get("data-type"), Definitions.class.getClassLoader());
    }

    private static Map<String, String> column(String name, LogicalType type, boolean isRequired) {
        return new HashMap<>(
                Map.of("name", name, "data-type", type.copy(!isRequired).asSerializableString()));
    }

    /** The names of the columns that cannot be null. */
    private static Set<String> required(TopicTable table) {
        Set<String> required = new HashSet<>(table.required());
        table.key().forEach(field -> required.add(field.name()));
        return required;
    }

    /** Gives a definition the changes that other engines and producers have made to the columns. */
    private static void followSchema(Map<String, String> text, TopicTable table) {
        if (!table.hasSchema()) {
            return;
        }
        List<Column> stored =
                table.fields().stream().map(field -> field.column).collect(Collectors.toList());
        List<Column> dropped = table.dropped();
        List<Column> missing = new ArrayList<>(stored);
        Set<String> required = required(table);
        boolean isStrict = !table.format().isEmpty() && table.hasLaterSchema();
        List<Map<String, String>> columns = new ArrayList<>();
        for (Map<String, String> column : takeColumns(text)) {
            String name = column.get("name");
            int position = isPhysical(column) ? Column.find(stored, name) : -1;
            if (position >= 0) {
                Column own = stored.get(position);
                LogicalType type = type(column);
                // Flink may narrow a producer's types, and tables of old jars have wider schemas.
                boolean suits =
                        isStrict
                                ? FlinkTypes.column(name, type).hasTypeOf(own)
                                : Converter.canConvert(type, own);
                column.putAll(
                        column(
                                name,
                                suits ? type : FlinkTypes.of(own).getLogicalType(),
                                isStrict ? required.contains(own.name) : !type.isNullable()));
                missing.remove(own);
            } else if (isPhysical(column)
                    && (!table.format().isEmpty() || Column.find(dropped, name) >= 0)) {
                forget(name, text);
                continue;
            }
            // A computed column hides a new field of its name.
            missing.removeIf(own -> own.name.equals(name));
            columns.add(column);
        }
        missing.forEach(
                own -> columns.add(column(own.name, FlinkTypes.of(own).getLogicalType(), false)));
        putColumns(columns, text);
    }

    /** Removes what names a column that the table has lost, since Flink would refuse that. */
    private static void forget(String column, Map<String, String> text) {
        List<String> keys =
                text.keySet().stream()
                        .filter(name -> name.startsWith("partition.keys."))
                        .collect(Collectors.toList());
        if (keys.stream().map(text::get).anyMatch(column::equals)) {
            keys.forEach(text::remove);
        }
        text.computeIfPresent(
                StromOptions.IMMUTABLE.key(),
                (option, names) ->
                        Tables.names(names).stream()
                                .filter(name -> !name.equals(column))
                                .collect(Collectors.joining(",")));
    }

    /** The properties of a topic without a definition. */
    private static Map<String, String> derive(TopicTable table) {
        Map<String, String> text = new HashMap<>(table.options());
        Set<String> required = required(table);
        putColumns(
                table.fields().stream()
                        .map(
                                field ->
                                        column(
                                                field.name(),
                                                FlinkTypes.of(field.column).getLogicalType(),
                                                required.contains(field.name())))
                        .collect(Collectors.toList()),
                text);
        if (table.isKeyed()) {
            declare(
                    text,
                    "primary-key",
                    "PK",
                    table.key().stream().map(TableField::name).collect(Collectors.toList()));
        }
        return text;
    }

    /** Declares what the planner needs for a delta join; older lines ignore what they lack. */
    private static void declareIndexes(Map<String, String> text, TopicTable table) {
        List<Column> columns =
                table.fields().stream().map(each -> each.column).collect(Collectors.toList());
        Map<Column, String> names = new HashMap<>();
        for (Map<String, String> column : takeColumns(new HashMap<>(text))) {
            String name = column.get("name");
            int found = isPhysical(column) && !name.contains(",") ? Column.find(columns, name) : -1;
            if (found >= 0) {
                names.put(columns.get(found), name);
            }
        }
        int count = 0;
        for (List<TableField> index : table.indexes().values()) {
            List<String> own =
                    index.stream()
                            .map(each -> each.column)
                            .map(names::get)
                            .collect(Collectors.toList());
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
