package strom.spark;

import org.apache.spark.sql.connector.catalog.MetadataColumn;
import org.apache.spark.sql.connector.catalog.SupportsDeleteV2;
import org.apache.spark.sql.connector.catalog.SupportsMetadataColumns;
import org.apache.spark.sql.connector.catalog.SupportsRead;
import org.apache.spark.sql.connector.catalog.SupportsRowLevelOperations;
import org.apache.spark.sql.connector.catalog.SupportsWrite;
import org.apache.spark.sql.connector.catalog.TableCapability;
import org.apache.spark.sql.connector.expressions.Expressions;
import org.apache.spark.sql.connector.expressions.Transform;
import org.apache.spark.sql.connector.expressions.filter.Predicate;
import org.apache.spark.sql.connector.read.ScanBuilder;
import org.apache.spark.sql.connector.write.LogicalWriteInfo;
import org.apache.spark.sql.connector.write.RowLevelOperationBuilder;
import org.apache.spark.sql.connector.write.RowLevelOperationInfo;
import org.apache.spark.sql.connector.write.WriteBuilder;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.IntegerType;
import org.apache.spark.sql.types.LongType;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

import strom.client.Deletion;
import strom.client.ExactFilter;
import strom.client.Nulls;
import strom.client.PartitionTerm;
import strom.client.RecordEncoder;
import strom.client.StromException;
import strom.client.TableField;
import strom.client.Tables;
import strom.client.TopicTable;

import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A topic as a table of Spark. */
class StromTable
        implements SupportsRead,
                SupportsWrite,
                SupportsDeleteV2,
                SupportsMetadataColumns,
                SupportsRowLevelOperations {
    private static final List<TableField> METADATA =
            List.of(
                    TableField.PARTITION,
                    TableField.OFFSET,
                    TableField.TIMESTAMP,
                    TableField.KEY,
                    TableField.HEADERS,
                    TableField.CHANGE);

    private static final class Metadata implements MetadataColumn {
        private final String name;
        private final DataType dataType;
        private final boolean isNullable;

        Metadata(String name, DataType dataType, boolean isNullable) {
            this.name = name;
            this.dataType = dataType;
            this.isNullable = isNullable;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public DataType dataType() {
            return dataType;
        }

        @Override
        public boolean isNullable() {
            return isNullable;
        }
    }

    private final TopicTable table;

    private final List<TableField> fields;

    /** Null until Spark asks for the properties or the partitioning. */
    private Map<String, String> lakeSettings;

    StromTable(TopicTable table) {
        this.table = table;
        fields = table.fields();
    }

    /** A table with the columns that a user has declared, or that the rows to be written have. */
    StromTable(TopicTable topic, StructType declared) {
        table = topic.declaring(() -> SparkTypes.columns(declared));
        fields = fields(declared, METADATA);
    }

    /** The fields of a row, which may have these metadata columns too. */
    private List<TableField> fields(StructType row, List<TableField> metadata) {
        List<String> names = List.of(row.fieldNames());
        Map<String, TableField> found = new HashMap<>();
        metadata.forEach(field -> found.put(field.name(), field));
        List<String> others =
                names.stream()
                        .filter(name -> !found.containsKey(name))
                        .collect(Collectors.toList());
        Iterator<TableField> physical = table.fields(others).iterator();
        others.forEach(name -> found.put(name, physical.next()));
        return names.stream().map(found::get).collect(Collectors.toList());
    }

    /** The columns that a query gets only by their names. */
    static Stream<TableField> metadata(TopicTable table) {
        return Stream.concat(METADATA.stream(), RowChange.oldRow(table).stream());
    }

    @Override
    public String name() {
        return table.topic();
    }

    /** Spark 4.0 requires this method, and later versions derive their columns from it. */
    @Override
    @SuppressWarnings("deprecation")
    public StructType schema() {
        return (StructType) SparkTypes.of(SparkTypes.row(fields));
    }

    /** What SHOW CREATE TABLE shows beside the columns. */
    @Override
    public Map<String, String> properties() {
        Map<String, String> properties = new HashMap<>(table.options());
        properties.putAll(lakeSettings());
        if (partitioning().length > 0) {
            properties.remove(PartitionTerm.SETTING);
        }
        if (table.isKeyed()) {
            properties.put(
                    StromCatalog.KEY,
                    table.key().stream().map(TableField::name).collect(Collectors.joining(",")));
        }
        return properties;
    }

    private synchronized Map<String, String> lakeSettings() {
        if (lakeSettings == null) {
            lakeSettings = table.lakeSettings();
        }
        return lakeSettings;
    }

    /** A partitioning that Spark cannot show in full stays among the properties. */
    @Override
    public Transform[] partitioning() {
        List<PartitionTerm> terms =
                PartitionTerm.list(
                        lakeSettings().getOrDefault(PartitionTerm.SETTING, ""),
                        fields.stream().map(each -> each.column).collect(Collectors.toList()));
        // SHOW CREATE TABLE has room for only one term with buckets.
        if (lakeSettings().getOrDefault(Tables.LAKE, "").isBlank()
                || terms.stream().filter(each -> each.transform.equals("bucket")).count() > 1) {
            return new Transform[0];
        }
        return terms.stream().map(StromTable::transform).toArray(Transform[]::new);
    }

    private static Transform transform(PartitionTerm term) {
        String column = "`" + term.column.replace(".", "`.`") + "`";
        switch (term.transform) {
            case "identity":
                return Expressions.identity(column);
            case "bucket":
                return Expressions.bucket(term.number, column);
            case "truncate":
                return Expressions.apply(
                        "truncate", Expressions.literal(term.number), Expressions.column(column));
            default:
                return Expressions.apply(term.transform + "s", Expressions.column(column));
        }
    }

    /**
     * Spark gives the options of `saveAsTable` and `writeTo` to the write, and not to the table
     * that it creates.
     */
    private void refuseIgnored(CaseInsensitiveStringMap options) {
        Map<String, String> properties = properties();
        options.forEach(
                (name, value) -> {
                    if (StromCatalog.isProperty(name) && !value.equals(properties.get(name))) {
                        throw new StromException(
                                "The option '"
                                        + name
                                        + "' of a write would have no effect. Give it to the table,"
                                        + " in TBLPROPERTIES or with tableProperty.");
                    }
                });
    }

    boolean hasSums() {
        return table.hasSums();
    }

    /** A column that the user has not declared gets no copy, since Spark may lack its type. */
    @Override
    public MetadataColumn[] metadataColumns() {
        Set<String> paths =
                Stream.concat(METADATA.stream(), fields.stream())
                        .map(each -> each.path)
                        .collect(Collectors.toSet());
        return metadata(table)
                .filter(field -> paths.contains(field.path))
                .map(
                        field ->
                                new Metadata(
                                        field.name(),
                                        SparkTypes.of(field.column),
                                        !RowChange.ROW_ID.contains(field)))
                .toArray(MetadataColumn[]::new);
    }

    @Override
    public Set<TableCapability> capabilities() {
        return Set.of(
                TableCapability.BATCH_READ,
                TableCapability.MICRO_BATCH_READ,
                TableCapability.BATCH_WRITE,
                TableCapability.TRUNCATE,
                TableCapability.OVERWRITE_BY_FILTER,
                TableCapability.OVERWRITE_DYNAMIC,
                TableCapability.STREAMING_WRITE);
    }

    @Override
    public ScanBuilder newScanBuilder(CaseInsensitiveStringMap options) {
        return new StromScanBuilder(table, fields, options);
    }

    @Override
    public RowLevelOperationBuilder newRowLevelOperationBuilder(RowLevelOperationInfo info) {
        return () -> new RowChange(table, info.command());
    }

    /** Spark leaves a DELETE without a condition to this method, also in a keyed table. */
    @Override
    public boolean canDeleteWhere(Predicate[] predicates) {
        ExactFilter filter = new DeleteFilters(table, fields).translate(predicates);
        return table.isKeyed() ? filter.isAll() : filter.isKnown();
    }

    @Override
    public void deleteWhere(Predicate[] predicates) {
        new Deletion(table).delete(new DeleteFilters(table, fields).translate(predicates));
    }

    @Override
    public boolean truncateTable() {
        new Deletion(table).truncate();
        return true;
    }

    /** The columns whose stored values a write of only these fields could erase. */
    final List<String> erasedColumns(List<TableField> written) {
        boolean isEmpty = table.partitions().stream().allMatch(each -> each.end == 0);
        return isEmpty ? List.of() : table.keptColumns(written);
    }

    final String refusal(List<String> lacking) {
        return String.format(
                "The rows for %s lack %s, and would erase the stored values there. Write all"
                        + " columns, with NULL where you mean it, or use UPDATE.",
                table, String.join(", ", lacking));
    }

    @Override
    public WriteBuilder newWriteBuilder(LogicalWriteInfo info) {
        refuseIgnored(info.options());
        List<TableField> fields =
                fields(
                        info.schema(),
                        table.isKeyed() ? List.of(TableField.CHANGE) : RecordEncoder.OWN);
        for (int index = 0; index < fields.size(); index++) {
            // Spark casts the rows of a batch to the table's types, but not those of a stream.
            DataType given = info.schema().fields()[index].dataType();
            DataType own = SparkTypes.of(fields.get(index).column);
            if (!DataType.equalsIgnoreNullability(given, own)
                    && !(given instanceof IntegerType && own instanceof LongType)) {
                throw new StromException(
                        "The column "
                                + fields.get(index).name()
                                + " of "
                                + table
                                + " is "
                                + own.sql()
                                + ". Cast the "
                                + given.sql()
                                + " to that.");
            }
        }
        RecordEncoder encoder = new RecordEncoder(table, fields);
        if (!erasedColumns(fields).isEmpty()) {
            throw new StromException(refusal(erasedColumns(fields)));
        }
        if (info.options().containsKey(Nulls.OPTION)) {
            encoder.changing(fields, false, Nulls.of(info.options().get(Nulls.OPTION)));
        }
        return new StromWriteBuilder(encoder, fields, info, this instanceof StagedTopic);
    }
}
