package strom.flink;

import org.apache.flink.table.connector.sink.abilities.SupportsDeletePushDown;
import org.apache.flink.table.expressions.ResolvedExpression;

import strom.client.Deletion;
import strom.client.ExactFilter;

import java.util.List;
import java.util.Optional;

/**
 * The sink of a table without a primary key, whose DELETE the brokers carry out. If it declines a
 * condition, the planner asks for a DELETE of single rows, which is refused with the reason.
 */
final class AppendTableSink extends StromTableSink implements SupportsDeletePushDown {
    private final OpenedTable opened;
    private ExactFilter deleted = ExactFilter.UNKNOWN;

    AppendTableSink(OpenedTable opened) {
        super(opened);
        this.opened = opened;
    }

    @Override
    public boolean applyDeleteFilters(List<ResolvedExpression> filters) {
        deleted =
                filters.stream()
                        .map(new DeleteFilters(opened)::translate)
                        .reduce(ExactFilter.ALL, ExactFilter::and);
        return deleted.isKnown();
    }

    @Override
    public Optional<Long> executeDeletion() {
        return new Deletion(opened.table).delete(deleted);
    }
}
