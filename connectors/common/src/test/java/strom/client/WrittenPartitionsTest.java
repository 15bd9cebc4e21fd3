package strom.client;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertThrows;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.Rule;
import org.junit.Test;

import java.time.Instant;

public class WrittenPartitionsTest {
    @Rule public final Broker broker = new Broker();

    private WrittenPartitions partitions(String terms) {
        String columns =
                "{'name': 'dt', 'type': 'date', 'part': 'value'},"
                        + " {'name': 'land', 'type': 'string', 'part': 'value'},"
                        + " {'name': 'seen', 'type': 'timestamptz', 'part': 'value'}";
        String json = "{'topic': 't', 'topicId': 'x', 'columns': [" + columns + "]}";
        TopicTable table = broker.described(json.replace('\'', '"'));
        return new WrittenPartitions(table, terms, table.fields());
    }

    private static String text(WrittenPartitions partitions) {
        return partitions.filter().text.replace("\"", "");
    }

    @Test
    public void daysThatFollowEachOtherAreOneRange() {
        WrittenPartitions partitions = partitions("dt");
        for (Long day : new Long[] {9L, 3L, 1L, null, 0L, 2L, 7L, 2L}) {
            partitions.add(new Object[] {day, null, null});
        }
        assertEquals(
                "dt is null or dt >= '1970-01-01' and dt <= '1970-01-04' or dt in"
                        + " ('1970-01-08','1970-01-10')",
                text(partitions));
    }

    @Test
    public void onlyTheCombinationsThatHaveRowsAreReplaced() {
        WrittenPartitions partitions = partitions("dt,land");
        for (String each : new String[] {"0no", "0se", "1se", "2se", "2no"}) {
            partitions.add(
                    new Object[] {each.charAt(0) - 48L, each.substring(1).getBytes(UTF_8), null});
        }
        assertEquals(
                "dt in ('1970-01-01','1970-01-03') and land in ('no','se') or dt in ('1970-01-02')"
                        + " and land in ('se')",
                text(partitions));
    }

    @Test
    public void aTimeBefore1970BelongsToTheMonthThatBeginsBeforeIt() {
        WrittenPartitions partitions = partitions("month(seen)");
        for (String time : new String[] {"1969-12-31T23:59:59Z", "1969-11-01T00:00:00Z"}) {
            partitions.add(new Object[] {null, null, Instant.parse(time).toEpochMilli() * 1000});
        }
        assertEquals(
                "seen >= '1969-11-01T00:00:00Z' and seen < '1970-01-01T00:00:00Z'",
                text(partitions));
    }

    @Test
    public void partitionsThatNoFilterTellsAreRefused() {
        for (String terms :
                new String[] {"dt,bucket(4,land)", "truncate(2,land)", "day(__timestamp)"}) {
            assertThrows(StromException.class, () -> partitions(terms));
        }
    }
}
