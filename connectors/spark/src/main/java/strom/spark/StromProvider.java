package strom.spark;

import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.connector.catalog.TableProvider;
import org.apache.spark.sql.connector.expressions.Transform;
import org.apache.spark.sql.sources.DataSourceRegister;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

import strom.client.Connection;
import strom.client.StromException;
import strom.client.TopicTable;

import java.util.HashMap;
import java.util.Map;

/**
 * A topic by {@code format("strom")} with the options url and topic. Unlike the catalog, it takes
 * the user's columns, which JSON without a schema needs.
 */
public final class StromProvider implements TableProvider, DataSourceRegister {
    @Override
    public String shortName() {
        return "strom";
    }

    @Override
    public boolean supportsExternalMetadata() {
        return true;
    }

    private static TopicTable open(Map<String, String> options) {
        Map<String, String> access = new HashMap<>(new CaseInsensitiveStringMap(options));
        String topic = access.get("topic");
        if (topic == null) {
            throw new StromException("The format strom needs the options 'url' and 'topic'.");
        }
        access.keySet().removeIf(name -> !Connection.isOption(name));
        return TopicTable.find(new Connection(access), topic)
                .orElseThrow(() -> new StromException("There is no topic " + topic + "."));
    }

    @Override
    public StructType inferSchema(CaseInsensitiveStringMap options) {
        return new StromTable(open(options)).schema();
    }

    @Override
    public Table getTable(
            StructType schema, Transform[] partitioning, Map<String, String> options) {
        return new StromTable(open(options), schema);
    }
}
