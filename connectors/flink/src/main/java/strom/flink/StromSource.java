package strom.flink;

import org.apache.flink.api.connector.source.Boundedness;
import org.apache.flink.api.connector.source.Source;
import org.apache.flink.api.connector.source.SourceReader;
import org.apache.flink.api.connector.source.SourceReaderContext;
import org.apache.flink.api.connector.source.SplitEnumeratorContext;
import org.apache.flink.core.io.SimpleVersionedSerializer;
import org.apache.flink.table.data.RowData;

import strom.client.RowScan;

import java.time.Duration;
import java.util.List;

/** Reads a scan, with one split for each partition; `start` is that of {@link RowScan#plan}. */
final class StromSource implements Source<RowData, PartitionSplit, PartitionEnumerator.State> {
    private static final long serialVersionUID = 1L;

    final RowEmitter emitter;
    final long start;
    final boolean isBounded;
    final Duration discovery;
    final boolean hasCheckpoints;

    StromSource(
            RowEmitter emitter,
            long start,
            boolean isBounded,
            Duration discovery,
            boolean hasCheckpoints) {
        this.emitter = emitter;
        this.start = start;
        this.isBounded = isBounded;
        this.discovery = discovery;
        this.hasCheckpoints = hasCheckpoints;
    }

    RowScan scan() {
        return emitter.scan;
    }

    @Override
    public Boundedness getBoundedness() {
        return isBounded ? Boundedness.BOUNDED : Boundedness.CONTINUOUS_UNBOUNDED;
    }

    @Override
    public SourceReader<RowData, PartitionSplit> createReader(SourceReaderContext context) {
        return new StromSourceReader(this, context);
    }

    @Override
    public PartitionEnumerator createEnumerator(SplitEnumeratorContext<PartitionSplit> context) {
        return restoreEnumerator(context, new PartitionEnumerator.State(0, List.of()));
    }

    @Override
    public PartitionEnumerator restoreEnumerator(
            SplitEnumeratorContext<PartitionSplit> context, PartitionEnumerator.State state) {
        return new PartitionEnumerator(this, context, state);
    }

    @Override
    public SimpleVersionedSerializer<PartitionSplit> getSplitSerializer() {
        return new JsonSerializer<>(PartitionSplit::json, PartitionSplit::of);
    }

    @Override
    public SimpleVersionedSerializer<PartitionEnumerator.State>
            getEnumeratorCheckpointSerializer() {
        return new JsonSerializer<>(PartitionEnumerator.State::json, PartitionEnumerator.State::of);
    }
}
