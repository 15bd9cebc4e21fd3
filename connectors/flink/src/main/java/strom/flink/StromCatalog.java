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
import org.apache.flink.table.catalog.stats.CatalogTableStatistics;
import org.apache.flink.table.factories.Factory;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.table.types.logical.RowType;

import strom.client.Api;
import strom.client.Column;
import strom.client.Connection;
import strom.client.TableField;
import strom.client.Tables;
import strom.client.TopicTable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The topics of a cluster as the tables of one database. All that it knows is stored in the
 * cluster.
 */
final class StromCatalog extends TablesOnlyCatalog {
    private final Connection connection;
    private final Tables tables;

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
        return Optional.of(new StromTableFactory(connection.options()));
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
                .toList();
    }

    @Override
    public boolean tableExists(ObjectPath path) {
        return find(path).isPresent();
    }

    @Override
    public CatalogBaseTable getTable(ObjectPath path) throws TableNotExistException {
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

    /** The checked options of a table, with its definition and the number of its buckets. */
    private static Map<String, String> options(ResolvedCatalogBaseTable<?> table) {
        Map<String, String> options = new HashMap<>(table.getOptions());
        if (!options.getOrDefault(FactoryUtil.CONNECTOR.key(), StromTableFactory.IDENTIFIER)
                .equals(StromTableFactory.IDENTIFIER)) {
            throw new ValidationException(
                    "A Strom catalog has only topics. Use CREATE TEMPORARY TABLE for another"
                            + " connector.");
        }
        StromOptions.checked(options);
        if (table instanceof ResolvedCatalogTable plain && plain.getDistribution().isPresent()) {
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
        return options;
    }

    @Override
    public void createTable(ObjectPath path, CatalogBaseTable table, boolean ifAbsent)
            throws TableAlreadyExistException, DatabaseNotExistException {
        getDatabase(path.getDatabaseName());
        ResolvedCatalogBaseTable<?> resolved = (ResolvedCatalogBaseTable<?>) table;
        ResolvedSchema schema = resolved.getResolvedSchema();
        if (!tables.create(
                        path.getObjectName(),
                        FlinkTypes.columns(Definitions.physicalType(schema)),
                        Definitions.key(schema),
                        options(resolved))
                && !ifAbsent) {
            throw new TableAlreadyExistException(getName(), path);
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
        TopicTable table = load(path);
        ResolvedCatalogBaseTable<?> resolved = (ResolvedCatalogBaseTable<?>) changed;
        ResolvedSchema schema = resolved.getResolvedSchema();
        RowType type = Definitions.physicalType(schema);
        Definitions.checkKey(schema, table);
        List<Column> stored = table.fields().stream().map(TableField::column).toList();
        for (RowType.RowField field : type.getFields()) {
            int position = Column.find(stored, field.getName());
            if (position >= 0) {
                // It throws unless the stored values can be read with the new type.
                new Converter(field.getType(), stored.get(position));
            } else if (!field.getType().isNullable()) {
                throw new ValidationException(
                        "The new column "
                                + field.getName()
                                + " is null in older rows, so it cannot be NOT NULL.");
            }
        }
        tables.alter(
                table,
                FlinkTypes.columns(type),
                Definitions.key(schema),
                Definitions.read(table).getOptions(),
                options(resolved));
    }

    @Override
    public void dropTable(ObjectPath path, boolean ifPresent) throws TableNotExistException {
        if (!(databaseExists(path.getDatabaseName()) && tables.drop(path.getObjectName()))
                && !ifPresent) {
            throw new TableNotExistException(getName(), path);
        }
    }
}
