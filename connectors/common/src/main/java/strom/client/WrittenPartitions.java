package strom.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.Serializable;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Collects the partitions of the lake table that get new rows, and gives the filter of all their
 * rows. A filter has limited room, so neighbouring periods and numbers become one range.
 */
final class WrittenPartitions implements Serializable {
    private static final long serialVersionUID = 1L;

    private static final LocalDateTime EPOCH = LocalDate.EPOCH.atStartOfDay();

    /** A term of the partitioning. Its values are those of its column, or count periods. */
    private static final class Term implements Serializable {
        private static final long serialVersionUID = 1L;

        final TableField field;
        final int position;

        /** Null if each value of the column is a partition. */
        final ChronoUnit period;

        Term(TableField field, int position, ChronoUnit period) {
            this.field = field;
            this.position = position;
            this.period = period;
        }

        Object partitionOf(Object[] row) {
            Object value = position < 0 ? null : row[position];
            if (value == null || period == null) {
                return value instanceof byte[] ? new String((byte[]) value, UTF_8) : value;
            }
            LocalDateTime time = EPOCH.plus((Long) value, unit());
            long count = period.between(EPOCH, time);
            return EPOCH.plus(count, period).isAfter(time) ? count - 1 : count;
        }

        private ChronoUnit unit() {
            return field.column.kind == Column.Kind.DATE ? ChronoUnit.DAYS : ChronoUnit.MICROS;
        }

        private long firstValue(long partition) {
            if (period == null) {
                return partition;
            }
            Instant start = EPOCH.plus(partition, period).toInstant(ZoneOffset.UTC);
            return unit().between(Instant.EPOCH, start);
        }

        ExactFilter filter(TopicTable table, List<Object> partitions) {
            ExactFilter.Subject subject = ExactFilter.Subject.of(table, field);
            List<ExactFilter> parts = new ArrayList<>();
            if (partitions.removeIf(Objects::isNull)) {
                parts.add(subject.isNull());
            }
            partitions.sort(
                    Comparator.comparingLong(
                                    (Object each) -> each instanceof Long ? (Long) each : 0)
                            .thenComparing(Object::toString));
            List<Object> singles = new ArrayList<>();
            for (int start = 0, end; start < partitions.size(); start = end) {
                Object first = partitions.get(start);
                end = start + 1;
                while (end < partitions.size()
                        && first instanceof Long
                        && (Long) partitions.get(end) - (Long) first == end - start) {
                    end++;
                }
                if (period == null && end - start < 4) {
                    singles.addAll(partitions.subList(start, end));
                } else if (period == null) {
                    parts.add(
                            subject.compare(">=", first)
                                    .and(subject.compare("<=", partitions.get(end - 1))));
                } else {
                    long from = (Long) first;
                    parts.add(
                            subject.comparePeriod(
                                    "=", firstValue(from), firstValue(from + end - start)));
                }
            }
            singles.replaceAll(
                    each -> each instanceof String ? ((String) each).getBytes(UTF_8) : each);
            if (!singles.isEmpty()) {
                parts.add(subject.in(singles));
            }
            return parts.stream().reduce(ExactFilter::or).orElseThrow();
        }
    }

    private final TopicTable table;
    private final ArrayList<Term> terms = new ArrayList<>();
    private final HashSet<List<Object>> partitions = new HashSet<>();

    /** The rows have these fields. It throws for a term whose partitions no filter can tell. */
    WrittenPartitions(TopicTable table, String partitioning, List<TableField> fields) {
        this.table = table;
        List<TableField> all = table.fields();
        List<Column> columns = all.stream().map(each -> each.column).collect(Collectors.toList());
        for (PartitionTerm term : PartitionTerm.list(partitioning, columns)) {
            int index = Column.find(columns, term.column);
            TableField field = index < 0 ? null : all.get(index);
            if (term.number > 0
                    || !ExactFilter.Subject.of(table, field).isNull().isKnown()
                    || field.column.kind == Column.Kind.BINARY) {
                throw refusal(term.toString());
            }
            ChronoUnit period =
                    term.transform.equals("identity")
                            ? null
                            : ChronoUnit.valueOf(term.transform.toUpperCase(Locale.ROOT) + "S");
            terms.add(new Term(field, fields.indexOf(field), period));
        }
        if (terms.isEmpty()) {
            throw refusal(partitioning);
        }
    }

    private StromException refusal(String term) {
        return new StromException(
                String.format(
                        "The partitions of %s cannot be overwritten, because no filter tells the"
                                + " rows of a partition by %s. Replace the rows that meet a"
                                + " condition, or use DELETE and INSERT.",
                        table, term));
    }

    void add(Object[] row) {
        partitions.add(Arrays.asList(terms.stream().map(term -> term.partitionOf(row)).toArray()));
    }

    /** Forgets the rows of an attempt that has failed. */
    void clear() {
        partitions.clear();
    }

    ExactFilter filter() {
        return partitions.isEmpty() ? ExactFilter.NONE : filter(0, partitions);
    }

    /** The values of a term that have the same partitions of the later terms share their filter. */
    private ExactFilter filter(int level, Set<List<Object>> chosen) {
        if (level == terms.size()) {
            return ExactFilter.ALL;
        }
        Map<Object, Set<List<Object>>> byValue = new HashMap<>();
        chosen.forEach(
                each ->
                        byValue.computeIfAbsent(each.get(level), value -> new HashSet<>())
                                .add(each));
        Map<ExactFilter, List<Object>> byRest =
                new TreeMap<>(
                        Comparator.comparing((ExactFilter rest) -> String.valueOf(rest.text)));
        byValue.forEach(
                (value, own) ->
                        byRest.computeIfAbsent(filter(level + 1, own), rest -> new ArrayList<>())
                                .add(value));
        return byRest.entrySet().stream()
                .map(each -> terms.get(level).filter(table, each.getValue()).and(each.getKey()))
                .reduce(ExactFilter::or)
                .orElseThrow();
    }
}
