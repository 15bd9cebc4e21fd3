package strom.client;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import org.junit.Rule;
import org.junit.Test;

import java.util.List;
import java.util.stream.Collectors;

public class TopicTableTest {
    @Rule public final Broker broker = new Broker();

    private static List<String> fields(TopicTable table) {
        return table.fields().stream()
                .map(each -> each.name() + "=" + each.path)
                .collect(Collectors.toList());
    }

    private static RowScan scan(TopicTable table) {
        return new RowScan(
                table,
                RowScan.Mode.CURRENT,
                table.fields(),
                Condition.ALWAYS,
                Long.MAX_VALUE,
                ScanOptions.STRICT);
    }

    private static boolean asksForTwins(TopicTable table, List<TableField> fields) {
        return scan(table).query(fields).contains("twins=id");
    }

    @Test
    public void twinsAreOneFieldWhichTheBrokerIsAskedToCheck() {
        TopicTable table = broker.table("id");
        assertEquals(List.of("id=__key_decoded.id"), fields(table));
        assertTrue(asksForTwins(table, table.fields()));
        assertFalse(asksForTwins(table, List.of(TableField.KEY)));
    }

    @Test
    public void otherFieldsOfOneNameStayApart() {
        TopicTable table = broker.table(null);
        assertEquals(List.of("__key_id=__key_decoded.id", "id=id"), fields(table));
        assertFalse(asksForTwins(table, table.fields()));
    }
}
