package strom.flink;

import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.catalog.CatalogBaseTable;
import org.apache.flink.table.catalog.CatalogMaterializedTable;
import org.apache.flink.table.catalog.CatalogTable;
import org.apache.flink.table.catalog.ObjectPath;
import org.apache.flink.table.catalog.ResolvedCatalogBaseTable;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.catalog.TableChange;
import org.apache.flink.table.catalog.exceptions.DatabaseNotExistException;
import org.apache.flink.table.catalog.exceptions.TableAlreadyExistException;
import org.apache.flink.table.catalog.exceptions.TableNotExistException;
import org.apache.flink.table.catalog.stats.CatalogColumnStatistics;
import org.apache.flink.table.catalog.stats.CatalogTableStatistics;
import org.apache.flink.table.factories.Factory;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import strom.client.Api;
import strom.client.Column;
import strom.client.Connection;
import strom.client.NewTable;
import strom.client.PartitionTerm;
import strom.client.Replacement;
import strom.client.Tables;
import strom.client.TopicTable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The topics of a cluster as the tables of one database. All that it knows is stored in the
 * cluster.
 */
final class StromCatalog extends TablesOnlyCatalog {
    private static final Logger LOG = LoggerFactory.getLogger(StromCatalog.class);

    private final Connection connection;
    private final Tables tables;
    private final ColumnStatistics statistics = new ColumnStatistics();

    /** The replacements that are being planned, by the names of their stages. */
    private final Map<String, Replacement> replacements = new ConcurrentHashMap<>();

    /** The replacement that this thread has just begun; it asks for the new table next. */
    private final ThreadLocal<Replacement> begun = new ThreadLocal<>();

    StromCatalog(String name, Connection connection) {
        super(name, "strom");
        this.connection = connection;
        tables = new Tables(connection);
    }

    @Override
    public void open() {
        Api.of(connection).check();
    }

    @Override
    public Optional<Factory> getFactory() {
        return Optional.of(new StromTableFactory(this));
    }

    Connection connection() {
        return connection;
    }

    /** The replacement whose stage a table with these options is, or null. */
    Replacement replacement(Map<String, String> options) {
        return replacements.get(options.getOrDefault(StromOptions.TOPIC.key(), ""));
    }

    /**
     * Flink carries out REPLACE TABLE as a drop, a creation and an INSERT, and tells a catalog
     * nothing of it. Only the calls that are under way show the difference.
     */
    private static boolean isReplacing() {
        return isCalledBy(frame -> frame.getDescriptor().contains("/ReplaceTableAsOperation;"));
    }

    private static boolean isCalledBy(Predicate<StackWalker.StackFrame> caller) {
        return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                .walk(frames -> frames.anyMatch(caller));
    }

    private Optional<TopicTable> find(ObjectPath path) {
        String name = path.getObjectName();
        return databaseExists(path.getDatabaseName())
                ? TopicTable.find(connection, TableView.of(name).topic(name))
                : Optional.empty();
    }

    private TopicTable load(ObjectPath path) throws TableNotExistException {
        return find(path).orElseThrow(() -> new TableNotExistException(getName(), path));
    }

    @Override
    public List<String> listTables(String database) throws DatabaseNotExistException {
        getDatabase(database);
        return tables.list();
    }

    /** This is a method of Catalog from Flink 2.2 on. */
    public List<String> listMaterializedTables(String database) throws DatabaseNotExistException {
        return listTables(database).stream()
                .flatMap(name -> TopicTable.find(connection, name).stream())
                .filter(table -> Definitions.read(table) instanceof CatalogMaterializedTable)
                .map(TopicTable::topic)
                .collect(Collectors.toList());
    }

    @Override
    public boolean tableExists(ObjectPath path) {
        return find(path).isPresent();
    }

    @Override
    public CatalogBaseTable getTable(ObjectPath path) throws TableNotExistException {
        Replacement replacement = begun.get();
        begun.remove();
        if (replacement != null && replacement.old.topic().equals(path.getObjectName())) {
            TopicTable stage = replacement.stage;
            return Definitions.read(stage, Map.of(StromOptions.TOPIC.key(), stage.topic()));
        }
        CatalogBaseTable table = Definitions.read(load(path));
        TableView view = TableView.of(path.getObjectName());
        return view == TableView.ROWS
                ? table
                : CatalogTable.newBuilder()
                        .schema(view.schema(table.getUnresolvedSchema()))
                        .options(table.getOptions())
                        .build();
    }

    @Override
    public CatalogTableStatistics getTableStatistics(ObjectPath path)
            throws TableNotExistException {
        TopicTable table = load(path);
        return new CatalogTableStatistics(
                Math.max(1, table.estimatedRows()),
                -1,
                table.estimatedBytes(),
                table.estimatedBytes());
    }

    @Override
    public CatalogColumnStatistics getTableColumnStatistics(ObjectPath path)
            throws TableNotExistException {
        return statistics.of(load(path));
    }

    /** Checks a table, and adds its definition to its options. */
    private static NewTable checked(ResolvedCatalogBaseTable<?> table) {
        Map<String, String> options = new HashMap<>(table.getOptions());
        if (!options.getOrDefault(FactoryUtil.CONNECTOR.key(), StromTableFactory.IDENTIFIER)
                .equals(StromTableFactory.IDENTIFIER)) {
            throw new ValidationException(
                    "A Strom catalog has only topics. Use CREATE TEMPORARY TABLE for another"
                            + " connector.");
        }
        StromOptions.checked(options);
        if (table instanceof ResolvedCatalogTable
                && ((ResolvedCatalogTable) table).getDistribution().isPresent()) {
            throw new ValidationException(
                    "A topic is distributed by its key. Give it the option 'partitions' in the"
                            + " place of DISTRIBUTED.");
        }
        List<String> immutable = Tables.names(options.get(StromOptions.IMMUTABLE.key()));
        ResolvedSchema schema = table.getResolvedSchema();
        if (!immutable.isEmpty()
                && (Definitions.key(schema).isEmpty()
                        || !Definitions.physicalType(schema)
                                .getFieldNames()
                                .containsAll(immutable))) {
            throw new ValidationException(
                    "The option 'immutable' takes columns of a table with a primary key.");
        }
        options.put(Tables.DEFINITION, Definitions.write(table));
        RowType type = Definitions.physicalType(schema);
        Set<String> required =
                type.getFields().stream()
                        .filter(field -> !field.getType().isNullable())
                        .map(RowType.RowField::getName)
                        .collect(Collectors.toSet());
        return new NewTable(FlinkTypes.columns(type), required, Definitions.key(schema), options);
    }

    @Override
    public void createTable(ObjectPath path, CatalogBaseTable table, boolean ifAbsent)
            throws TableAlreadyExistException, DatabaseNotExistException {
        getDatabase(path.getDatabaseName());
        String topic = path.getObjectName();
        NewTable declared = checked((ResolvedCatalogBaseTable<?>) table);
        NewTable wanted =
                PartitionTerm.apply(Definitions.partitionKeys(table), declared, declared.options);
        Optional<TopicTable> old = isReplacing() ? find(path) : Optional.empty();
        if (old.isPresent()) {
            Replacement replacement = Replacement.begin(old.get(), wanted);
            replacements.put(replacement.stage.topic(), replacement);
            begun.set(replacement);
        } else if (!tables.create(topic, wanted)) {
            if (!ifAbsent) {
                throw new TableAlreadyExistException(getName(), path);
            }
        } else if (table instanceof CatalogMaterializedTable
                && !isCalledBy(frame -> frame.getClassName().contains(".table.gateway."))) {
            LOG.warn(
                    "No job fills the materialized table {}, since only Flink's SQL gateway starts"
                            + " one. Submit its query with INSERT INTO.",
                    topic);
        }
    }

    @Override
    public void alterTable(
            ObjectPath path, CatalogBaseTable table, List<TableChange> changes, boolean ifPresent)
            throws TableNotExistException {
        if (changes.stream().anyMatch(TableChange.ModifyColumnName.class::isInstance)) {
            throw unsupported("renames of columns");
        }
        alterTable(path, table, ifPresent);
    }

    @Override
    public void alterTable(ObjectPath path, CatalogBaseTable changed, boolean ifPresent)
            throws TableNotExistException {
        if (TableView.of(path.getObjectName()) != TableView.ROWS) {
            throw unsupported("changes of histories");
        }
        if (ifPresent && !tableExists(path)) {
            return;
        }
        ResolvedCatalogBaseTable<?> resolved = (ResolvedCatalogBaseTable<?>) changed;
        NewTable wanted = checked(resolved);
        TopicTable described = load(path);
        TopicTable table = described.declaring(() -> wanted.columns);
        ResolvedSchema schema = resolved.getResolvedSchema();
        Definitions.checkKey(schema, table);
        List<Column> stored =
                table.fields().stream().map(each -> each.column).collect(Collectors.toList());
        Map<String, LogicalType> before = Definitions.physicalColumns(described);
        List<Column> columns = new ArrayList<>();
        for (RowType.RowField field : Definitions.physicalType(schema).getFields()) {
            int position = Column.find(stored, field.getName());
            if (position < 0
                    || changesSchema(
                            table, field, before.get(field.getName()), stored.get(position))) {
                columns.add(FlinkTypes.column(field.getName(), field.getType()));
            }
            before.remove(field.getName());
        }
        // The columns of the record, and those declared for JSON without a schema, are only
        // Flink's.
        List<String> dropped =
                before.keySet().stream()
                        .filter(described::hasValueColumn)
                        .collect(Collectors.toList());
        tables.alter(
                table,
                new NewTable(columns, wanted.required, wanted.key, wanted.options),
                dropped,
                Definitions.read(described).getOptions());
    }

    /**
     * Whether the new type of a column needs a new schema. Flink may read the columns of other
     * producers' schemas with any type that {@link Converter} can make of them.
     */
    private static boolean changesSchema(
            TopicTable table, RowType.RowField field, LogicalType old, Column stored) {
        if (field.getType().equals(old)) {
            return false;
        }
        if (!table.format().isEmpty()) {
            boolean isRequired =
                    table.required().contains(stored.name)
                            || table.key().stream().anyMatch(each -> each.column.equals(stored));
            return !FlinkTypes.column(field.getName(), field.getType()).hasTypeOf(stored)
                    || field.getType().isNullable() == isRequired;
        }
        try {
            new Converter(field.getType(), stored);
            return false;
        } catch (ValidationException misfit) {
            if (!table.isPlainJson()) {
                throw misfit;
            }
            return true;
        }
    }

    @Override
    public void dropTable(ObjectPath path, boolean ifPresent) throws TableNotExistException {
        if (isReplacing()) {
            return;
        }
        if (!(databaseExists(path.getDatabaseName()) && tables.drop(path.getObjectName(), false))
                && !ifPresent) {
            throw new TableNotExistException(getName(), path);
        }
    }
}
