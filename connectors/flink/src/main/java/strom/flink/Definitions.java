package strom.flink;

import org.apache.flink.table.api.Schema;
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
import org.apache.flink.table.catalog.exceptions.CatalogException;
import org.apache.flink.table.expressions.DefaultSqlFactory;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.RowType;

import strom.client.Column;
import strom.client.Json;
import strom.client.TableField;
import strom.client.Tables;
import strom.client.TopicTable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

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
        Map<String, String> text = new TreeMap<>();
        if (table instanceof ResolvedCatalogMaterializedTable materialized) {
            if (materialized.getRefreshMode() != CatalogMaterializedTable.RefreshMode.CONTINUOUS) {
                throw new ValidationException(
                        "A topic cannot be overwritten, so a materialized table needs REFRESH_MODE"
                                + " = CONTINUOUS.");
            }
            text.putAll(
                    CatalogPropertiesUtil.serializeCatalogMaterializedTable(
                            materialized, DefaultSqlFactory.INSTANCE));
            text.put(MATERIALIZED, "true");
        } else if (table instanceof ResolvedCatalogTable plain) {
            text.putAll(
                    CatalogPropertiesUtil.serializeCatalogTable(plain, DefaultSqlFactory.INSTANCE));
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
        return new Json(text).toString();
    }

    static CatalogBaseTable read(TopicTable table) {
        if (table.definition().isEmpty()) {
            Schema.Builder schema = Schema.newBuilder();
            List<TableField> key = table.key();
            for (TableField field : table.fields()) {
                DataType type = FlinkTypes.of(field.column());
                schema.column(field.name(), key.contains(field) ? type.notNull() : type);
            }
            if (table.isKeyed()) {
                schema.primaryKey(key.stream().map(TableField::name).toList());
            }
            return withIndexes(CatalogTable.newBuilder().schema(schema.build()).build(), table);
        }
        Map<String, String> text = Json.parse(table.definition()).textMembers();
        if (text.remove(MATERIALIZED) != null) {
            return CatalogPropertiesUtil.deserializeCatalogMaterializedTable(text);
        }
        return withIndexes(CatalogPropertiesUtil.deserializeCatalogTable(text), table);
    }

    /** Declares what the planner needs to know for a delta join. */
    private static CatalogTable withIndexes(CatalogTable plain, TopicTable table) {
        Schema.Builder schema = Schema.newBuilder().fromSchema(plain.getUnresolvedSchema());
        List<Column> columns = table.fields().stream().map(TableField::column).toList();
        Map<Column, String> names = new HashMap<>();
        for (Schema.UnresolvedColumn each : plain.getUnresolvedSchema().getColumns()) {
            int position = Column.find(columns, each.getName());
            if (position >= 0 && each instanceof Schema.UnresolvedPhysicalColumn) {
                names.put(columns.get(position), each.getName());
            }
        }
        for (List<TableField> index : table.indexes().values()) {
            if (index.stream().map(TableField::column).allMatch(names::containsKey)) {
                schema.index(index.stream().map(TableField::column).map(names::get).toList());
            }
        }
        List<String> immutable = Tables.names(plain.getOptions().get(StromOptions.IMMUTABLE.key()));
        try {
            if (!immutable.isEmpty()) {
                Schema.Builder.class
                        .getMethod("immutableColumns", List.class)
                        .invoke(schema, immutable);
            }
        } catch (NoSuchMethodException beforeFlink23) {
            // The planner then keeps the regular join, which is right too.
        } catch (ReflectiveOperationException error) {
            throw new CatalogException(
                    "Cannot declare the immutable columns of " + table + ".", error);
        }
        return CatalogTable.newBuilder()
                .schema(schema.build())
                .comment(plain.getComment())
                .options(plain.getOptions())
                .distribution(plain.getDistribution().orElse(null))
                .build();
    }
}
