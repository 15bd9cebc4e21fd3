package strom.flink;

import org.apache.flink.table.catalog.AbstractCatalog;
import org.apache.flink.table.catalog.CatalogDatabase;
import org.apache.flink.table.catalog.CatalogDatabaseImpl;
import org.apache.flink.table.catalog.CatalogFunction;
import org.apache.flink.table.catalog.CatalogPartition;
import org.apache.flink.table.catalog.CatalogPartitionSpec;
import org.apache.flink.table.catalog.ObjectPath;
import org.apache.flink.table.catalog.exceptions.DatabaseNotExistException;
import org.apache.flink.table.catalog.exceptions.FunctionNotExistException;
import org.apache.flink.table.catalog.exceptions.TableNotExistException;
import org.apache.flink.table.catalog.stats.CatalogColumnStatistics;
import org.apache.flink.table.catalog.stats.CatalogTableStatistics;
import org.apache.flink.table.expressions.Expression;

import java.util.List;
import java.util.Map;

/**
 * The parts of Flink's catalog that Strom lacks: more databases, views, partitions, functions and
 * stored statistics.
 */
abstract class TablesOnlyCatalog extends AbstractCatalog {
    private static final String PARTITIONS =
            "statements for partitions, because only lake tables have those";

    TablesOnlyCatalog(String name, String database) {
        super(name, database);
    }

    static UnsupportedOperationException unsupported(String things) {
        return new UnsupportedOperationException("A Strom catalog has no " + things + ".");
    }

    @Override
    public void close() {}

    @Override
    public List<String> listDatabases() {
        return List.of(getDefaultDatabase());
    }

    @Override
    public boolean databaseExists(String name) {
        return name.equals(getDefaultDatabase());
    }

    @Override
    public CatalogDatabase getDatabase(String name) throws DatabaseNotExistException {
        if (!databaseExists(name)) {
            throw new DatabaseNotExistException(getName(), name);
        }
        return new CatalogDatabaseImpl(Map.of(), "The topics of the cluster");
    }

    @Override
    public void createDatabase(String name, CatalogDatabase database, boolean ifAbsent) {
        throw unsupported("other databases");
    }

    @Override
    public void dropDatabase(String name, boolean ifPresent, boolean cascade) {
        throw unsupported("changes of its database");
    }

    @Override
    public void alterDatabase(String name, CatalogDatabase database, boolean ifPresent) {
        throw unsupported("changes of its database");
    }

    @Override
    public List<String> listViews(String database) {
        return List.of();
    }

    @Override
    public void renameTable(ObjectPath path, String name, boolean ifPresent) {
        throw unsupported("renames of topics");
    }

    /** Only a table without PARTITIONED BY has an answer. */
    @Override
    public List<CatalogPartitionSpec> listPartitions(ObjectPath path)
            throws TableNotExistException {
        if (!Definitions.partitionKeys(getTable(path)).isEmpty()) {
            throw unsupported(PARTITIONS);
        }
        return List.of();
    }

    @Override
    public List<CatalogPartitionSpec> listPartitions(ObjectPath path, CatalogPartitionSpec spec)
            throws TableNotExistException {
        return listPartitions(path);
    }

    @Override
    public List<CatalogPartitionSpec> listPartitionsByFilter(
            ObjectPath path, List<Expression> filters) throws TableNotExistException {
        return listPartitions(path);
    }

    @Override
    public CatalogPartition getPartition(ObjectPath path, CatalogPartitionSpec spec) {
        throw unsupported(PARTITIONS);
    }

    @Override
    public boolean partitionExists(ObjectPath path, CatalogPartitionSpec spec) {
        return false;
    }

    @Override
    public void createPartition(
            ObjectPath path,
            CatalogPartitionSpec spec,
            CatalogPartition partition,
            boolean ifAbsent) {
        throw unsupported(PARTITIONS);
    }

    @Override
    public void dropPartition(ObjectPath path, CatalogPartitionSpec spec, boolean ifPresent) {
        throw unsupported(PARTITIONS);
    }

    @Override
    public void alterPartition(
            ObjectPath path,
            CatalogPartitionSpec spec,
            CatalogPartition partition,
            boolean ifPresent) {
        throw unsupported(PARTITIONS);
    }

    @Override
    public List<String> listFunctions(String database) {
        return List.of();
    }

    @Override
    public CatalogFunction getFunction(ObjectPath path) throws FunctionNotExistException {
        throw new FunctionNotExistException(getName(), path);
    }

    @Override
    public boolean functionExists(ObjectPath path) {
        return false;
    }

    @Override
    public void createFunction(ObjectPath path, CatalogFunction function, boolean ifAbsent) {
        throw unsupported("permanent functions");
    }

    @Override
    public void alterFunction(ObjectPath path, CatalogFunction function, boolean ifPresent) {
        throw unsupported("permanent functions");
    }

    @Override
    public void dropFunction(ObjectPath path, boolean ifPresent) {
        throw unsupported("permanent functions");
    }

    @Override
    public CatalogTableStatistics getPartitionStatistics(
            ObjectPath path, CatalogPartitionSpec spec) {
        return CatalogTableStatistics.UNKNOWN;
    }

    @Override
    public CatalogColumnStatistics getPartitionColumnStatistics(
            ObjectPath path, CatalogPartitionSpec spec) {
        return CatalogColumnStatistics.UNKNOWN;
    }

    @Override
    public void alterTableStatistics(
            ObjectPath path, CatalogTableStatistics statistics, boolean ifPresent) {
        throw unsupported("stored statistics");
    }

    @Override
    public void alterTableColumnStatistics(
            ObjectPath path, CatalogColumnStatistics statistics, boolean ifPresent) {
        throw unsupported("stored statistics");
    }

    @Override
    public void alterPartitionStatistics(
            ObjectPath path,
            CatalogPartitionSpec spec,
            CatalogTableStatistics statistics,
            boolean ifPresent) {
        throw unsupported("stored statistics");
    }

    @Override
    public void alterPartitionColumnStatistics(
            ObjectPath path,
            CatalogPartitionSpec spec,
            CatalogColumnStatistics statistics,
            boolean ifPresent) {
        throw unsupported("stored statistics");
    }
}
