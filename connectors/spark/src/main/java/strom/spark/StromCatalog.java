package strom.spark;

import org.apache.spark.sql.catalyst.analysis.NoSuchNamespaceException;
import org.apache.spark.sql.catalyst.analysis.NoSuchTableException;
import org.apache.spark.sql.catalyst.analysis.TableAlreadyExistsException;
import org.apache.spark.sql.connector.catalog.Identifier;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.connector.catalog.TableCatalog;
import org.apache.spark.sql.connector.catalog.TableChange;
import org.apache.spark.sql.connector.expressions.Transform;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

import strom.client.Api;
import strom.client.Column;
import strom.client.Connection;
import strom.client.StromException;
import strom.client.Tables;
import strom.client.TopicTable;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The topics of a cluster as tables: {@code spark.sql.catalog.NAME=strom.spark.StromCatalog}. */
public final class StromCatalog implements TableCatalog {
    private static final String KEY = "primary.key";

    private String name;
    private Connection connection;

    @Override
    public void initialize(String name, CaseInsensitiveStringMap options) {
        this.name = name;
        connection = new Connection(options);
        Api.of(connection).check();
    }

    @Override
    public String name() {
        return name;
    }

    /** Tables need no namespace, and are also found in the one that Flink and the lake have. */
    private static boolean exists(String[] namespace) {
        return namespace.length == 0 || List.of(namespace).equals(List.of("strom"));
    }

    @Override
    public Identifier[] listTables(String[] namespace) throws NoSuchNamespaceException {
        if (!exists(namespace)) {
            throw new NoSuchNamespaceException(namespace);
        }
        return new Tables(connection)
                .list().stream()
                        .map(topic -> Identifier.of(namespace, topic))
                        .toArray(Identifier[]::new);
    }

    private Optional<TopicTable> find(Identifier identifier) {
        return exists(identifier.namespace())
                ? TopicTable.find(connection, identifier.name())
                : Optional.empty();
    }

    @Override
    public Table loadTable(Identifier identifier) throws NoSuchTableException {
        return new StromTable(
                find(identifier).orElseThrow(() -> new NoSuchTableException(identifier)));
    }

    /** Spark 4.1 has a newer form of this method, which calls this one. */
    @Override
    @SuppressWarnings("deprecation")
    public Table createTable(
            Identifier identifier,
            org.apache.spark.sql.connector.catalog.Column[] columns,
            Transform[] partitioning,
            Map<String, String> properties)
            throws TableAlreadyExistsException, NoSuchNamespaceException {
        if (!exists(identifier.namespace())) {
            throw new NoSuchNamespaceException(identifier.namespace());
        }
        if (partitioning.length > 0) {
            throw new StromException(
                    "A topic has no PARTITIONED BY. The property 'strom.lake.partition.by'"
                            + " partitions its lake table.");
        }
        for (String property : properties.keySet()) {
            boolean isKnown =
                    List.of(KEY, PROP_OWNER, PROP_PROVIDER, PROP_COMMENT).contains(property)
                            || Tables.OPTIONS.contains(property);
            if (!isKnown
                    && !property.startsWith(OPTION_PREFIX)
                    && Tables.SETTING_PREFIXES.stream().noneMatch(property::startsWith)) {
                throw new StromException(
                        "The property '"
                                + property
                                + "' is not known. These are: "
                                + KEY
                                + ", "
                                + Tables.OPTIONS
                                + ", and settings that begin with "
                                + Tables.SETTING_PREFIXES
                                + ".");
            }
        }
        List<Column> mapped =
                Arrays.stream(columns)
                        .map(column -> SparkTypes.column(column.name(), column.dataType()))
                        .toList();
        if (!new Tables(connection)
                .create(identifier.name(), mapped, Tables.names(properties.get(KEY)), properties)) {
            throw new TableAlreadyExistsException(identifier);
        }
        // Spark loads the table itself then.
        return null;
    }

    @Override
    public boolean dropTable(Identifier identifier) {
        return exists(identifier.namespace()) && new Tables(connection).drop(identifier.name());
    }

    @Override
    public Table alterTable(Identifier identifier, TableChange... changes) {
        throw new UnsupportedOperationException(
                "A topic gets columns from its schemas, and settings from `strom config set`.");
    }

    @Override
    public void renameTable(Identifier from, Identifier to) {
        throw new UnsupportedOperationException("A topic cannot be renamed.");
    }
}
