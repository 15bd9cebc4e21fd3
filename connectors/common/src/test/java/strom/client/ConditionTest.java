package strom.client;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNull;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.Test;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

public class ConditionTest {
    private static Condition name(String value) {
        TableField field = new TableField("to.name", Column.of("name", Column.Kind.STRING));
        return Condition.compare(field, "=", value.getBytes(UTF_8));
    }

    private static Condition offset(String sign, long value) {
        return Condition.compare(TableField.OFFSET, sign, value);
    }

    private static Condition partition(long value) {
        return Condition.compare(TableField.PARTITION, "=", value);
    }

    private static List<Long> offsets(Condition condition) {
        return List.of(condition.minOffset, condition.maxOffset);
    }

    @Test
    public void namesAndTextsAreQuoted() {
        assertEquals("\"to\".\"name\" = 'it''s'", name("it's").text);
    }

    @Test
    public void anAlternativeIsGroupedInsideAConjunction() {
        assertEquals(
                "(\"__partition\" = 1 or \"__offset\" = 9) and \"__offset\" > 3",
                partition(1).or(offset("=", 9)).and(offset(">", 3)).text);
    }

    @Test
    public void alternativeValuesOfAFieldBecomeAList() {
        Condition list = name("a").or(name("b or c")).or(name("(d)").or(name("e")));
        assertEquals(
                "\"to\".\"name\" in ('a','b or c','(d)','e') and \"__offset\" > 3",
                list.and(offset(">", 3)).text);
        assertEquals(list.text + " or \"__offset\" = 1", list.or(offset("=", 1)).text);
        assertEquals(
                "\"__offset\" = 1 and \"__offset\" = 2 or \"__offset\" = 3",
                offset("=", 1).and(offset("=", 2)).or(offset("=", 3)).text);
    }

    @Test
    public void aListOfTenThousandValuesIsKeptAndGoesIntoTheBody() {
        Condition list =
                IntStream.range(0, 10_000)
                        .mapToObj(number -> name("t" + number))
                        .reduce(Condition::or)
                        .orElseThrow();
        assertEquals(10_000, list.text.split(",").length);
        assertFalse(list.fitsIntoUrl());
    }

    @Test
    public void aConditionThatIsNestedTooDeeplyIsWeakened() {
        Condition deep = offset(">", 0);
        for (int level = 0; level < 100; level++) {
            deep = deep.or(partition(level)).and(offset("<", level));
        }
        assertEquals(30, deep.text.indexOf('"'));
    }

    @Test
    public void whatAFilterCannotSpellLetsAllRowsPass() {
        assertEquals(Condition.ALWAYS, partition(1).or(name("two\nlines")));
        assertEquals(partition(1), partition(1).and(name("two\nlines")));
    }

    @Test
    public void aTextWithTooManyBytesIsWeakened() {
        Condition large = name("é".repeat(600_000));
        assertEquals(large, large.and(name("ü".repeat(600_000))));
        assertEquals(Condition.ALWAYS, large.or(name("ü".repeat(600_000))));
    }

    @Test
    public void comparisonsOfOffsetsLimitTheScan() {
        assertEquals(List.of(4L, 8L), offsets(offset(">", 3).and(offset("<", 9))));
        assertEquals(List.of(3L, 9L), offsets(offset(">=", 3).and(offset("<=", 9))));
        assertEquals(List.of(3L, 9L), offsets(offset("=", 3).or(offset("=", 9))));
        assertEquals(List.of(0L, Long.MAX_VALUE), offsets(offset("<>", 3)));
    }

    @Test
    public void partitionsAreUnitedAndIntersected() {
        Condition either = partition(1).or(partition(2));
        assertEquals(Set.of(1L, 2L), either.partitions);
        assertEquals(Set.of(2L), either.and(partition(2).or(partition(3))).partitions);
        assertNull(either.or(offset("=", 3)).partitions);
    }

    @Test
    public void onlyALowerBoundOfTheTimeLimitsTheScan() {
        assertEquals(5, Condition.compare(TableField.TIMESTAMP, ">=", 5000L).minTime);
        assertEquals(0, Condition.compare(TableField.TIMESTAMP, "<=", 5000L).minTime);
    }
}
