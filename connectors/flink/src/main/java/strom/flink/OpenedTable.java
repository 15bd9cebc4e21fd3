package strom.flink;

import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.catalog.ResolvedSchema;

import strom.client.Replacement;
import strom.client.TopicTable;

/**
 * A table of a query, with its checked options.
 *
 * @param loader it has the job's jars
 * @param replacement null unless the table is the stage of REPLACE TABLE
 */
record OpenedTable(
        TopicTable table,
        TableView view,
        ResolvedSchema schema,
        Configuration options,
        ClassLoader loader,
        Replacement replacement) {}
