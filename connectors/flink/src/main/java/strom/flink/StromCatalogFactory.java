package strom.flink;

import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.table.catalog.Catalog;
import org.apache.flink.table.factories.CatalogFactory;
import org.apache.flink.table.factories.FactoryUtil;

import strom.client.Connection;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Makes the catalog for {@code CREATE CATALOG strom WITH ('type' = 'strom', 'url' = ...)}. */
public final class StromCatalogFactory implements CatalogFactory {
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
        return new StromCatalog(context.getName(), new Connection(options));
    }
}
