package strom.flink;

import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.table.catalog.Catalog;
import org.apache.flink.table.factories.CatalogFactory;
import org.apache.flink.table.factories.DynamicTableFactory;
import org.apache.flink.table.factories.FactoryUtil;

import strom.client.Connection;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.stream.Collectors;

/** Makes the catalog for {@code CREATE CATALOG strom WITH ('type' = 'strom', 'url' = ...)}. */
public final class StromCatalogFactory implements CatalogFactory {
    /** The catalogs of each session, which has a class loader of its own, by their names. */
    private static final Map<ClassLoader, Map<String, Connection>> SESSIONS = new WeakHashMap<>();

    /**
     * The connection of the catalog that has a table, or null if the table is temporary or in no
     * catalog of Strom. EXECUTE PLAN does not ask a catalog for the factory of a sink.
     */
    static synchronized Connection of(DynamicTableFactory.Context table) {
        return table.isTemporary()
                ? null
                : SESSIONS.getOrDefault(table.getClassLoader(), Map.of())
                        .get(table.getObjectIdentifier().getCatalogName());
    }

    private static synchronized void keep(Context catalog, Connection connection) {
        SESSIONS.computeIfAbsent(catalog.getClassLoader(), session -> new HashMap<>())
                .put(catalog.getName(), connection);
    }

    @Override
    public String factoryIdentifier() {
        return StromTableFactory.IDENTIFIER;
    }

    @Override
    public Set<ConfigOption<?>> requiredOptions() {
        return Set.of(StromOptions.text("url"));
    }

    @Override
    public Set<ConfigOption<?>> optionalOptions() {
        return Connection.OPTIONS.stream()
                .skip(1)
                .map(StromOptions::text)
                .collect(Collectors.toSet());
    }

    @Override
    public Catalog createCatalog(Context context) {
        Map<String, String> options = new HashMap<>(context.getOptions());
        options.remove(FactoryUtil.PROPERTY_VERSION.key());
        Connection connection = new Connection(options);
        keep(context, connection);
        return new StromCatalog(context.getName(), connection);
    }
}
