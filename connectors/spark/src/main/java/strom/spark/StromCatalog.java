package strom.spark;

import org.apache.spark.sql.catalyst.analysis.NoSuchNamespaceException;
import org.apache.spark.sql.catalyst.analysis.NoSuchTableException;
import org.apache.spark.sql.catalyst.analysis.TableAlreadyExistsException;
import org.apache.spark.sql.connector.catalog.Column;
import org.apache.spark.sql.connector.catalog.Identifier;
import org.apache.spark.sql.connector.catalog.StagedTable;
import org.apache.spark.sql.connector.catalog.StagingTableCatalog;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.connector.catalog.TableChange;
import org.apache.spark.sql.connector.catalog.TableWritePrivilege;
import org.apache.spark.sql.connector.expressions.Transform;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.slf4j.LoggerFactory;

import strom.client.Api;
import strom.client.Connection;
import strom.client.NewTable;
import strom.client.PartitionTerm;
import strom.client.Replacement;
import strom.client.StromException;
import strom.client.Tables;
import strom.client.TopicTable;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The topics of a cluster as tables: {@code spark.sql.catalog.NAME=strom.spark.StromCatalog}. */
public final class StromCatalog implements StagingTableCatalog {
    static final String KEY = "primary.key";

    private String name;
    private Connection connection;
    private Tables tables;

    @Override
    public void initialize(String name, CaseInsensitiveStringMap options) {
        this.name = name;
        connection = new Connection(options);
        tables = new Tables(connection);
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
        return tables.list().stream()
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

    @Override
    public Table loadTable(Identifier identifier, Set<TableWritePrivilege> privileges)
            throws NoSuchTableException {
        return privileges.contains(TableWritePrivilege.INSERT)
                ? new InsertedTable(
                        find(identifier).orElseThrow(() -> new NoSuchTableException(identifier)))
                : loadTable(identifier);
    }

    /** Spark 4.1 has newer forms of this method and the next three, which call these. */
    @Override
    @SuppressWarnings("deprecation")
    public Table createTable(
            Identifier identifier,
            Column[] columns,
            Transform[] partitioning,
            Map<String, String> properties)
            throws TableAlreadyExistsException, NoSuchNamespaceException {
        return stageCreate(identifier, columns, partitioning, properties);
    }

    @Override
    @SuppressWarnings("deprecation")
    public StagedTable stageCreate(
            Identifier identifier,
            Column[] columns,
            Transform[] partitioning,
            Map<String, String> properties)
            throws TableAlreadyExistsException, NoSuchNamespaceException {
        NewTable declared = checked(identifier, columns, properties);
        if (!tables.create(identifier.name(), partitioned(declared, partitioning, properties))) {
            throw new TableAlreadyExistsException(identifier);
        }
        return created(identifier);
    }

    @Override
    @SuppressWarnings("deprecation")
    public StagedTable stageReplace(
            Identifier identifier,
            Column[] columns,
            Transform[] partitioning,
            Map<String, String> properties)
            throws NoSuchTableException, NoSuchNamespaceException {
        loadTable(identifier);
        return stageCreateOrReplace(identifier, columns, partitioning, properties);
    }

    @Override
    @SuppressWarnings("deprecation")
    public StagedTable stageCreateOrReplace(
            Identifier identifier,
            Column[] columns,
            Transform[] partitioning,
            Map<String, String> properties)
            throws NoSuchNamespaceException {
        NewTable declared = checked(identifier, columns, properties);
        Optional<TopicTable> old = find(identifier);
        if (old.isEmpty()) {
            tables.replace(
                    identifier.name(), partitioned(declared, partitioning, properties), false);
            return created(identifier);
        }
        // The mode `overwrite` of a data frame replaces the table, and has no way to name its
        // properties.
        NewTable whole = tables.inheriting(old.get(), declared, !properties.containsKey(KEY));
        Replacement replacement =
                Replacement.begin(old.get(), partitioned(whole, partitioning, properties));
        return new StagedTopic(replacement.stage, replacement::commit, replacement::dropStage);
    }

    private StagedTable created(Identifier identifier) {
        TopicTable table = find(identifier).orElseThrow();
        return new StagedTopic(table, () -> {}, () -> tables.discard(table));
    }

    private static NewTable partitioned(
            NewTable table, Transform[] partitioning, Map<String, String> properties) {
        List<String> terms =
                Arrays.stream(partitioning).map(Transform::describe).collect(Collectors.toList());
        return PartitionTerm.apply(terms, table, properties);
    }

    private static NewTable checked(
            Identifier identifier, Column[] columns, Map<String, String> properties)
            throws NoSuchNamespaceException {
        if (!exists(identifier.namespace())) {
            throw new NoSuchNamespaceException(identifier.namespace());
        }
        properties.keySet().stream()
                .filter(
                        each ->
                                !List.of(PROP_OWNER, PROP_PROVIDER, PROP_COMMENT).contains(each)
                                        && !each.startsWith(OPTION_PREFIX))
                .forEach(StromCatalog::checkProperty);
        if (properties.containsKey(PROP_COMMENT)
                || Arrays.stream(columns).anyMatch(each -> each.comment() != null)) {
            LoggerFactory.getLogger(StromCatalog.class)
                    .warn("The comments of {} are not kept.", identifier.name());
        }
        var mapped =
                Arrays.stream(columns)
                        .map(column -> SparkTypes.column(column.name(), column.dataType()))
                        .collect(Collectors.toList());
        mapped.forEach(each -> checkNames(each, properties.getOrDefault("format", "")));
        Set<String> required =
                Arrays.stream(columns)
                        .filter(column -> !column.nullable())
                        .map(Column::name)
                        .collect(Collectors.toSet());
        return new NewTable(mapped, required, Tables.names(properties.get(KEY)), properties);
    }

    static boolean isProperty(String name) {
        return name.equals(KEY)
                || Tables.OPTIONS.contains(name)
                || Tables.SETTING_PREFIXES.stream().anyMatch(name::startsWith);
    }

    static void checkProperty(String name) {
        if (!isProperty(name)) {
            throw new StromException(
                    "The property '"
                            + name
                            + "' is not known. These are: "
                            + KEY
                            + ", "
                            + Tables.OPTIONS
                            + ", and settings that begin with "
                            + Tables.SETTING_PREFIXES
                            + ".");
        }
    }

    /**
     * Refuses a name that the table would not show again; in plain JSON, only the fields of structs
     * need plain ones.
     */
    static void checkNames(strom.client.Column column, String format) {
        if (!format.equalsIgnoreCase("plain-json")) {
            checkNames(column);
        } else if (column.kind == strom.client.Column.Kind.STRUCT) {
            column.fields.forEach(StromCatalog::checkNames);
        } else {
            column.fields.forEach(part -> checkNames(part, format));
        }
    }

    private static void checkNames(strom.client.Column column) {
        if (!column.name.matches("[A-Za-z_]\\w*")) {
            throw new StromException(
                    "The column "
                            + column.name
                            + " needs a name of ASCII letters, digits and underscores, as fields of"
                            + " Avro have.");
        }
        column.fields.forEach(StromCatalog::checkNames);
    }

    @Override
    public boolean dropTable(Identifier identifier) {
        return exists(identifier.namespace()) && tables.drop(identifier.name(), false);
    }

    @Override
    public boolean purgeTable(Identifier identifier) {
        return exists(identifier.namespace()) && tables.drop(identifier.name(), true);
    }

    @Override
    public Table alterTable(Identifier identifier, TableChange... changes)
            throws NoSuchTableException {
        TopicTable table = find(identifier).orElseThrow(() -> new NoSuchTableException(identifier));
        Alteration alteration = new Alteration(table);
        for (TableChange change : changes) {
            alteration.take(change);
        }
        alteration.apply(tables);
        return loadTable(identifier);
    }

    @Override
    public void renameTable(Identifier from, Identifier to) {
        throw new UnsupportedOperationException("A topic cannot be renamed.");
    }
}
