package strom.spark;

import org.apache.spark.sql.connector.catalog.StagedTable;
import org.apache.spark.sql.connector.metric.CustomTaskMetric;

import strom.client.TopicTable;

/** The topic that the query of CREATE TABLE or REPLACE TABLE fills, and what follows that query. */
final class StagedTopic extends StromTable implements StagedTable {
    private final Runnable commit;
    private final Runnable abort;
    private boolean isCommitting;

    StagedTopic(TopicTable table, Runnable commit, Runnable abort) {
        super(table);
        this.commit = commit;
        this.abort = abort;
    }

    /** Two of its interfaces have a default for this. */
    @Override
    public CustomTaskMetric[] reportDriverMetrics() {
        return new CustomTaskMetric[0];
    }

    @Override
    public void commitStagedChanges() {
        isCommitting = true;
        commit.run();
    }

    /**
     * Spark also calls it after a commit that has failed, when this topic may have the only rows.
     */
    @Override
    public void abortStagedChanges() {
        if (!isCommitting) {
            abort.run();
        }
    }
}
