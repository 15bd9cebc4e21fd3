package strom.spark;

import org.apache.spark.sql.connector.expressions.filter.Predicate;
import org.apache.spark.sql.connector.write.LogicalWriteInfo;
import org.apache.spark.sql.connector.write.SupportsDynamicOverwrite;
import org.apache.spark.sql.connector.write.SupportsOverwriteV2;
import org.apache.spark.sql.connector.write.Write;
import org.apache.spark.sql.connector.write.WriteBuilder;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.internal.connector.SupportsStreamingUpdateAsAppend;

import strom.client.ExactFilter;
import strom.client.Overwrite;
import strom.client.RecordEncoder;
import strom.client.TableField;
import strom.client.TopicTable;

import java.util.List;

/** Decides which old rows a write replaces. */
final class StromWriteBuilder
        implements SupportsStreamingUpdateAsAppend, SupportsOverwriteV2, SupportsDynamicOverwrite {
    private static final String MODE = "partitionOverwriteMode";

    private final RecordEncoder encoder;
    private final TopicTable table;
    private final List<TableField> fields;
    private final LogicalWriteInfo info;

    /**
     * Whether the statement has just created the topic, as REPLACE TABLE does before it overwrites.
     */
    private final boolean isNew;

    private Overwrite overwrite;

    StromWriteBuilder(
            RecordEncoder encoder, List<TableField> fields, LogicalWriteInfo info, boolean isNew) {
        this.encoder = encoder;
        this.fields = fields;
        this.info = info;
        this.isNew = isNew;
        table = encoder.table();
    }

    /**
     * Spark applies its dynamic mode only to partitions that are plain columns, and would overwrite
     * all of a table that is partitioned by the day of a timestamp.
     */
    @Override
    public WriteBuilder truncate() {
        if (isNew) {
            return this;
        }
        String mode =
                info.options()
                        .getOrDefault(
                                MODE, SQLConf.get().getConfString("spark.sql.sources." + MODE));
        if (mode.equalsIgnoreCase("dynamic")) {
            return overwriteDynamicPartitions();
        }
        overwrite = Overwrite.where(table, ExactFilter.ALL);
        return this;
    }

    @Override
    public WriteBuilder overwrite(Predicate[] predicates) {
        overwrite =
                Overwrite.where(
                        table, new DeleteFilters(table, table.fields()).translate(predicates));
        return this;
    }

    @Override
    public WriteBuilder overwriteDynamicPartitions() {
        overwrite = isNew ? null : Overwrite.partitions(table, List.of(), fields);
        return this;
    }

    @Override
    public Write build() {
        return new StromWrite(encoder, info, fields.indexOf(TableField.CHANGE), overwrite);
    }
}
