package strom.client;

import static org.junit.Assert.assertEquals;

import org.junit.Rule;
import org.junit.Test;

import java.util.List;
import java.util.stream.Collectors;

public class RowLookupTest {
    @Rule public final Broker broker = new Broker();

    /** Counts the rows for pairs of id and n. Only id has an index. */
    private List<Integer> counts(Object[]... wanted) {
        TopicTable table = broker.table("id");
        List<TableField> fields =
                List.of(table.key().get(0), new TableField("n", Column.of("n", Column.Kind.LONG)));
        var options = new ScanOptions(false, false, "", false);
        var scan =
                new RowScan(
                        table,
                        RowScan.Mode.CURRENT,
                        fields,
                        Condition.ALWAYS,
                        Long.MAX_VALUE,
                        options);
        return new RowLookup(scan, fields)
                .find(List.of(wanted), skipped -> {}).stream()
                        .map(List::size)
                        .collect(Collectors.toList());
    }

    private static Object[] pair(Long id, Long n) {
        return new Object[] {id, n};
    }

    @Test
    public void equalKeysAreAskedOnceAndEachGetsTheRowsThatMatchIt() {
        assertEquals(
                List.of(0, 1, 0, 1, 0),
                counts(pair(1L, 11L), pair(1L, 10L), pair(2L, 10L), pair(1L, 10L), pair(1L, null)));
        assertEquals(List.of("[[1], [2]]"), broker.lookups);
    }

    @Test
    public void aCallThatIsTooLargeIsHalved() {
        broker.maxKeys = 1;
        assertEquals(List.of(0, 0, 1), counts(pair(2L, 10L), pair(2L, 10L), pair(1L, 10L)));
        assertEquals(List.of("[[2]]", "[[1]]"), broker.lookups);
    }

    @Test
    public void aCallWhoseAnswerIsCutOffIsRepeated() {
        broker.cutsNextLookup = true;
        assertEquals(List.of(1), counts(pair(1L, 10L)));
        assertEquals(List.of("[[1]]", "[[1]]"), broker.lookups);
    }
}
