package strom.flink;

import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.catalog.ResolvedSchema;

import strom.client.Replacement;
import strom.client.TopicTable;

import java.time.ZoneId;
import java.util.List;

/** A table of a query, with its checked options. */
final class OpenedTable {
    final TopicTable table;
    final TableView view;
    final ResolvedSchema schema;
    final Configuration options;

    /** It has the job's jars. */
    final ClassLoader loader;

    /** Null unless the table is the stage of REPLACE TABLE. */
    final Replacement replacement;

    /** The columns of its PARTITIONED BY. */
    final List<String> partitionKeys;

    /** That of the session. */
    final ZoneId zone;

    OpenedTable(
            TopicTable table,
            TableView view,
            ResolvedSchema schema,
            Configuration options,
            ClassLoader loader,
            Replacement replacement,
            List<String> partitionKeys,
            ZoneId zone) {
        this.table = table;
        this.view = view;
        this.schema = schema;
        this.options = options;
        this.loader = loader;
        this.replacement = replacement;
        this.partitionKeys = partitionKeys;
        this.zone = zone;
    }
}
