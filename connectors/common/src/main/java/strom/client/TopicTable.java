package strom.client;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** A topic as a table, as a broker has described it at one moment. */
public final class TopicTable implements Serializable {
    private static final long serialVersionUID = 1L;

    /**
     * The offsets of a partition's rows; compaction has removed none from `compacted` on, and
     * `atTime` is the first that may have the time which was asked for, or 0. A reader that begins
     * now may keep `origin` in the place of a log version.
     */
    public static final class Partition {
        public final int index;
        public final long start;
        public final long end;
        public final long compacted;
        public final long atTime;
        public final String origin;

        /** Lets a read up to `end` pass over the open transactions; empty if there are none. */
        public final String logVersion;

        public Partition(
                int index,
                long start,
                long end,
                long compacted,
                long atTime,
                String origin,
                String logVersion) {
            this.index = index;
            this.start = start;
            this.end = end;
            this.compacted = compacted;
            this.atTime = atTime;
            this.origin = origin;
            this.logVersion = logVersion;
        }
    }

    /** Estimates of how many values of a column are null and differ, and of their sizes. */
    public static final class Statistics {
        public final long nulls;
        public final long distinct;
        public final long averageBytes;
        public final long maxBytes;

        public Statistics(long nulls, long distinct, long averageBytes, long maxBytes) {
            this.nulls = nulls;
            this.distinct = distinct;
            this.averageBytes = averageBytes;
            this.maxBytes = maxBytes;
        }
    }

    /** The setting that protects a topic against deletion. */
    static final String PROTECTION = "strom.deletion.protection";

    private final Connection connection;

    /** The parsed JSON, which consists of serializable collections. */
    private final Serializable description;

    private final ArrayList<Column> declared = new ArrayList<>();

    /** It keeps the shared client alive. */
    private transient volatile Api api;

    private TopicTable(Connection connection, Json description) {
        this.connection = connection;
        this.description = (Serializable) description.value;
        description.get("warnings").texts().forEach(this::warn);
        api();
    }

    public static Optional<TopicTable> find(Connection connection, String topic) {
        if (!topic.matches("[\\w.-]{1,249}")) {
            return Optional.empty();
        }
        return Api.of(connection)
                .find("GET", Api.topicPath(topic) + "/table")
                .map(json -> new TopicTable(connection, json));
    }

    /**
     * Describes the topic again, and refuses another one of its name. A positive time, in
     * milliseconds, is looked up.
     */
    public TopicTable reload(long time) {
        String query = "/table?topicId=" + id() + (time > 0 ? "&time=" + time : "");
        return new TopicTable(connection, api().call("GET", Api.topicPath(topic()) + query, null));
    }

    /**
     * The same for a bounded read: the partitions end behind all acknowledged writes, and not at
     * their first open transaction.
     */
    TopicTable reloadWithAllWrites(long time) {
        String query = "/table" + (time > 0 ? "?time=" + time : "");
        TopicTable now =
                new TopicTable(connection, api().call("GET", Api.topicPath(topic()) + query, null));
        // The broker words the refusal of another topic.
        return now.id().equals(id()) ? now : reload(time);
    }

    /**
     * Returns the table with the columns that a user has declared. If its values have no schema,
     * these are members of their JSON; otherwise it has its columns already.
     */
    public TopicTable declaring(Supplier<List<Column>> columns) {
        if (!columns("value").isEmpty()) {
            return this;
        }
        TopicTable table = new TopicTable(connection, new Json(description));
        List<Column> key = key().stream().map(field -> field.column).collect(Collectors.toList());
        List<Column> members =
                columns.get().stream()
                        .filter(each -> !TableField.isOfRecord(each.name))
                        .collect(Collectors.toList());
        if (members.stream().anyMatch(each -> Column.find(key, each.name) < 0) && !hasSubject()) {
            table.declared.addAll(members);
        }
        return table;
    }

    /** Such a topic may lack columns for another reason, and must not get JSON. */
    private boolean hasSubject() {
        try {
            return api().find("GET", Tables.subjectPath(topic(), "value") + "/versions")
                    .isPresent();
        } catch (StromException error) {
            if (error.status() != 403) {
                throw error;
            }
            return false;
        }
    }

    List<Column> declared() {
        return declared;
    }

    /**
     * Asks for estimates of the plain fields, by their paths. A query works without them, so a
     * broker that is too busy gives none.
     */
    public Map<String, Statistics> statistics() {
        Map<String, Statistics> found = new HashMap<>();
        try {
            String path = Api.topicPath(topic()) + "/table?statistics=true";
            for (Json each : api().getOnce(path).get("statistics").items()) {
                found.put(
                        each.get("column").text(),
                        new Statistics(
                                each.get("nulls").number(),
                                each.get("distinct").number(),
                                each.get("averageBytes").number(),
                                each.get("maxBytes").number()));
            }
        } catch (StromException error) {
            warn("the optimizer gets no statistics of its columns. " + error.getMessage());
        }
        return found;
    }

    /** Refuses the state of a reader that has read an earlier topic of this name. */
    public void requireId(String id) {
        if (!topicIdOf(id).equals(id())) {
            throw new StromException(
                    "The topic "
                            + topic()
                            + " was deleted and created again, so the offsets of the checkpoint"
                            + " mean nothing in it.");
        }
    }

    /** The option `format` of a table that a statement has created; empty for any other topic. */
    public String format() {
        return get("format").text();
    }

    /**
     * The options that a statement needs to create such a table, apart from its key and its
     * settings.
     */
    public Map<String, String> options() {
        return format().isEmpty()
                ? Map.of()
                : Map.of("format", format(), "partitions", String.valueOf(partitions().size()));
    }

    /**
     * Asks for the settings that give it a lake table and partition that, as far as the topic has
     * them. A user who may not describe settings gets none.
     */
    public Map<String, String> lakeSettings() {
        try {
            return requireLakeSettings();
        } catch (StromException error) {
            if (error.status() != 403) {
                throw error;
            }
            return Map.of();
        }
    }

    /** The same, but it throws for such a user. */
    Map<String, String> requireLakeSettings() {
        return api().call("GET", Api.topicPath(topic()) + "/configs", null).items().stream()
                .filter(each -> each.get("source").text().equals("topic"))
                .map(each -> Map.entry(each.get("key").text(), each.get("value").text()))
                .filter(each -> Set.of(Tables.LAKE, PartitionTerm.SETTING).contains(each.getKey()))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /** The names of the columns that a statement has declared as NOT NULL. */
    public Set<String> required() {
        return get("columns").items().stream()
                .filter(each -> each.get("required").isTrue())
                .map(each -> shown(Column.of(each)).name)
                .collect(Collectors.toSet());
    }

    /** Whether its values have no schema id, and are read by a version of their subject. */
    public boolean isPlainJson() {
        return get("valueMode").text().equals("latest");
    }

    /** Whether a field of the value's schema has this name. */
    public boolean hasValueColumn(String name) {
        return !name.equals("__extra") && Column.find(columns("value"), name) >= 0;
    }

    /** Whether a statement or a producer has changed the schema that it was created with. */
    public boolean hasLaterSchema() {
        return get("droppedColumns").value != null
                || get("schemaVersion").number() > 1
                || get("needsSchema").isTrue();
    }

    /** Whether its values have columns, and are not only bytes. */
    public boolean hasSchema() {
        return !columns("value").isEmpty();
    }

    /**
     * The version of its value subject that writers use, as the registry's path names it. If no
     * version has all columns, the broker first registers one.
     */
    String schemaVersion() {
        String path = Api.topicPath(topic()) + "/table?topicId=" + id();
        Json known =
                get("needsSchema").isTrue()
                        ? api().call("PATCH", path, Map.of())
                        : new Json(description);
        Json version = known.get("schemaVersion");
        return version.value == null ? "latest" : String.valueOf(version.number());
    }

    /** The columns that were dropped, whose fields the schema still has. */
    public List<Column> dropped() {
        return Column.all(get("droppedColumns").items(), true);
    }

    /**
     * The broker gives plain names to columns, but a table in plain JSON keeps those that it was
     * declared with. The second column of a field keeps its suffix.
     */
    Column shown(Column column) {
        List<String> names = column.sourceNames;
        return format().equals("plain-json") && !isSecond(column)
                ? column.named(names.get(names.size() - 1))
                : column;
    }

    private boolean isSecond(Column column) {
        return column.name.contains("__")
                && get("columns").items().stream()
                        .filter(each -> each.get("name").text().equals(column.name))
                        .anyMatch(each -> each.get("splitFrom").value != null);
    }

    /** Whether a field has several columns, all of which a filter on it compares. */
    boolean isSplit(TableField field) {
        return isSecond(field.column)
                || get("columns").items().stream()
                        .anyMatch(each -> each.get("splitFrom").text().equals(field.path));
    }

    /** Shows a warning about this topic, once in each process. */
    public void warn(String text) {
        Warnings.show("Topic " + topic() + ": " + text);
    }

    public Api api() {
        if (api == null) {
            api = Api.of(connection);
            api.learn(get("urls").textMembers());
        }
        return api;
    }

    Connection connection() {
        return connection;
    }

    Json get(String name) {
        return new Json(description).get(name);
    }

    public String topic() {
        return get("topic").text();
    }

    public String id() {
        return topicIdOf(planId());
    }

    /** The topic's id, followed by the number of its partitions once it has been rescaled. */
    public String planId() {
        return get("topicId").text();
    }

    static String topicIdOf(String planId) {
        return planId.replaceFirst("\\..*", "");
    }

    /** The rescalings that a reader with this plan has not followed, the oldest first. */
    public List<Rescaling> rescalingsSince(String planId) {
        int count = planId.contains(".") ? Integer.parseInt(planId.replaceFirst(".*\\.", "")) : 0;
        return get("rescalings").items().stream()
                .map(
                        each ->
                                new Rescaling(
                                        (int) each.get("from").number(),
                                        (int) each.get("to").number(),
                                        each.get("endOffsets").items().stream()
                                                .map(Json::number)
                                                .collect(Collectors.toList()),
                                        id() + "." + each.get("to").number()))
                .filter(step -> step.to > count)
                .collect(Collectors.toList());
    }

    /** The engine of strom.merge without its arguments; empty unless it is a merged table. */
    public String mergeEngine() {
        return get("merge").text().replaceFirst(":.*", "").strip().toLowerCase(Locale.ROOT);
    }

    /** Whether a record changes only some columns of its row. */
    public boolean mergesColumns() {
        return mergeEngine().matches("partial|aggregate");
    }

    /** Whether a row that is written twice counts twice. */
    public boolean hasSums() {
        return !get("sums").items().isEmpty();
    }

    /** The names of the columns that must keep their values in a write of these fields. */
    public List<String> keptColumns(List<TableField> written) {
        if (!get("keepsColumns").isTrue()) {
            return List.of();
        }
        // A field whose type has changed has several columns.
        Set<String> names = new HashSet<>();
        written.forEach(field -> names.addAll(field.column.sourceNames));
        return fields().stream()
                .filter(field -> !written.contains(field))
                .filter(field -> Collections.disjoint(names, field.column.sourceNames))
                .map(TableField::name)
                .collect(Collectors.toList());
    }

    /** The topic to which its rows are written. */
    TopicTable written() {
        String input = get("writeTo").text();
        return input.isEmpty()
                ? this
                : find(connection, input)
                        .orElseThrow(() -> new StromException("There is no topic " + input + "."));
    }

    /** Whether a record replaces the row of its key. */
    public boolean isKeyed() {
        return !get("key").items().isEmpty();
    }

    public boolean keepsChanges() {
        return get("changes").isTrue();
    }

    public boolean hasDeletes() {
        return get("deletes").isTrue();
    }

    /** It rises whenever rows are deleted by their offsets; -1 if the broker does not tell it. */
    long deletionsRevision() {
        return get("deletions").value == null ? -1 : get("deletions").get("revision").number();
    }

    /** Throws if the broker would refuse to delete the topic, so that nothing else is changed. */
    void checkReplaceable() {
        if (get("protected").isTrue()) {
            throw new StromException(
                    String.format(
                            "%s cannot be replaced, because its topic has %s=true.",
                            this, PROTECTION));
        }
    }

    /** The value of strom.table.definition; empty if there is none. */
    public String definition() {
        return get("definition").text();
    }

    public long estimatedRows() {
        return get("estimatedRows").number();
    }

    public long estimatedBytes() {
        return get("estimatedBytes").number();
    }

    public List<Partition> partitions() {
        return get("partitions").items().stream()
                .map(
                        each ->
                                new Partition(
                                        (int) each.get("partition").number(),
                                        each.get("startOffset").number(),
                                        each.get("endOffset").number(),
                                        each.get("compactedOffset").number(),
                                        each.get("offsetAtTime").number(),
                                        each.get("origin").text(),
                                        each.get("logVersion").text()))
                .collect(Collectors.toList());
    }

    /** The columns that are decoded from the "key" or the "value". */
    List<Column> columns(String part) {
        return Column.all(
                get("columns").items().stream()
                        .filter(each -> each.get("part").text().equals(part))
                        .collect(Collectors.toList()),
                !format().isEmpty());
    }

    /** The primary key; empty unless the topic is keyed. */
    public List<TableField> key() {
        return new TableKey(this).fields();
    }

    /** The descriptions of the parts of the column at a path; none if there is no such column. */
    List<Json> members(String path) {
        List<Json> level = get("columns").items();
        for (String step : path.split("\\.")) {
            level =
                    level.stream()
                            .filter(each -> each.get("name").text().equals(step))
                            .flatMap(each -> each.get("fields").items().stream())
                            .collect(Collectors.toList());
        }
        return level;
    }

    /** The fields of the key and of the value; twins are one field. */
    public List<TableField> fields() {
        List<Column> decoded = columns("value");
        List<Column> values = decoded.isEmpty() ? declared : decoded;
        List<TableField> fields = new ArrayList<>();
        for (Column each : values) {
            fields.add(
                    new TableField(
                            decoded.isEmpty() ? TableField.VALUE.path : each.name, shown(each)));
        }
        List<TableField> front = new ArrayList<>();
        for (TableField part : key()) {
            int twin = Column.find(values, part.name());
            if (twin < 0) {
                front.add(part);
            } else {
                fields.set(twin, part);
            }
        }
        if (decoded.isEmpty()) {
            fields.addAll(
                    isKeyed()
                            ? List.of(TableField.VALUE)
                            : List.of(TableField.KEY, TableField.VALUE));
        }
        fields.addAll(0, front);
        return fields;
    }

    /** The fields that an engine calls by these names. */
    public List<TableField> fields(List<String> names) {
        List<TableField> all = fields();
        List<Column> columns = all.stream().map(each -> each.column).collect(Collectors.toList());
        List<TableField> found = new ArrayList<>();
        for (String name : names) {
            int position = Column.find(columns, name);
            if (position < 0) {
                throw new StromException(
                        "The topic "
                                + topic()
                                + " has no column "
                                + name
                                + ". It has "
                                + columns.stream()
                                        .map(each -> each.name)
                                        .collect(Collectors.toList())
                                + (definition().isEmpty()
                                        ? "."
                                        : ". Its table gets these when you delete the topic's"
                                                + " setting "
                                                + Tables.DEFINITION
                                                + "."));
            }
            found.add(all.get(position));
        }
        return found;
    }

    /** For each index, the key's first, the names of its columns in the API and their fields. */
    public Map<List<String>, List<TableField>> indexes() {
        Map<List<String>, List<TableField>> indexes = new LinkedHashMap<>();
        List<TableField> all = isKeyed() ? fields() : List.of();
        for (Json index : get("indexes").items()) {
            List<TableField> found =
                    index.texts().stream()
                            .flatMap(
                                    path ->
                                            all.stream()
                                                    .filter(
                                                            each ->
                                                                    each.path.equals(path)
                                                                            || each.name()
                                                                                    .equals(path)))
                            .collect(Collectors.toList());
            if (found.size() == index.items().size() && !indexes.containsValue(found)) {
                indexes.put(index.texts(), found);
            }
        }
        return indexes;
    }

    @Override
    public String toString() {
        return topic();
    }
}
