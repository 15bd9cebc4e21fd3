package strom.client;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** Lists, creates, changes and drops the topics of tables, together with their subjects. */
public final class Tables {
    /** The topic's setting in which Flink's catalog keeps the definition of a table. */
    public static final String DEFINITION = "strom.table.definition";

    /** The topic's setting that gives it a lake table. */
    public static final String LAKE = "strom.lake";

    /**
     * The options of a table that concern its topic, besides the settings with {@link
     * #SETTING_PREFIXES}.
     */
    public static final List<String> OPTIONS = List.of("partitions", "replicas", "format", "index");

    public static final List<String> SETTING_PREFIXES = List.of("strom.", "topic.");

    /**
     * The settings that describe a table's old records and columns, which its replacement does not
     * inherit.
     */
    private static final String OF_RECORDS =
            "strom\\.(table\\..*|key\\.format|lake\\.(key|value|unwrap.*|mapping)|mirror.*|keys\\.diverged|rescal.*|merge\\..*|erased|closing)";

    /** The settings that only a replacement with the same key inherits. */
    private static final String OF_KEY =
            "cleanup\\.policy|strom\\.(index|changes|deletes|merge|keys\\..*|lake\\.(mode|history))";

    private static final int MAX_REPLACEMENTS = 50;

    private final Connection connection;
    private final Api api;

    public Tables(Connection connection) {
        this.connection = connection;
        api = Api.of(connection);
    }

    /** The names in a list with commas or semicolons; none for null. */
    public static List<String> names(String list) {
        return Arrays.stream(Objects.requireNonNullElse(list, "").split("[,;]"))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .collect(Collectors.toList());
    }

    static String subjectPath(String topic, String part) {
        return "/subjects/" + Api.escape(topic + "-" + part);
    }

    public List<String> list() {
        return api.call("GET", "/api/v1/topics", null).get("topics").items().stream()
                .map(each -> each.get("topic").text())
                .filter(name -> !name.equals("_schemas"))
                .collect(Collectors.toList());
    }

    /** Returns false if the topic exists already. */
    public boolean create(String topic, NewTable table) {
        return TopicTable.find(connection, topic).isEmpty() && put(topic, table, false);
    }

    /**
     * Drops a table if there is one, and creates it. A client that uses it can have a broker create
     * it in between, without any columns, so that is dropped again.
     */
    public TopicTable replace(String topic, NewTable table, boolean withLake) {
        TopicTable.find(connection, topic).ifPresent(TopicTable::checkReplaceable);
        put(topic, table, true);
        for (int attempt = 0; attempt < MAX_REPLACEMENTS; attempt++) {
            api.find("DELETE", dropPath(topic, withLake));
            if (put(topic, table, false)) {
                return TopicTable.find(connection, topic).orElseThrow();
            }
        }
        throw new StromException(
                "The clients of "
                        + topic
                        + " keep creating it. Stop them, or set auto.create.topics.enable=false.");
    }

    private boolean put(String topic, NewTable table, boolean isDryRun) {
        Map<String, String> options = table.options;
        Map<String, Object> body =
                new HashMap<>(
                        Map.of(
                                "columns",
                                table.declarations(table.columns),
                                "key",
                                table.key,
                                "index",
                                names(options.get("index")),
                                "format",
                                options.getOrDefault("format", "avro"),
                                "configs",
                                settings(options),
                                "dryRun",
                                isDryRun));
        for (String name : List.of("partitions", "replicas")) {
            String text = options.get(name);
            if (text != null) {
                body.put(name, text.matches("\\d{1,9}") ? (Object) Long.valueOf(text) : text);
            }
        }
        try {
            String warning =
                    api.call("PUT", Api.topicPath(topic) + "/table", body).get("warning").text();
            if (!warning.isEmpty()) {
                Warnings.show("Topic " + topic + ": " + warning);
            }
            return true;
        } catch (StromException error) {
            if (error.status() != 409) {
                throw error;
            }
            return false;
        }
    }

    /** The settings of the topic that a table's options ask for. */
    static Map<String, String> settings(Map<String, String> options) {
        Map<String, String> settings = new HashMap<>();
        options.forEach(
                (name, value) -> {
                    if (SETTING_PREFIXES.stream().anyMatch(name::startsWith)) {
                        settings.put(name.replaceFirst("^topic\\.", ""), value);
                    }
                });
        return settings;
    }

    /**
     * Returns a table that is to replace another one, with the key, the format, the size and the
     * settings of that one, unless it names its own. `keepsKey` says that the statement has not
     * named a key.
     */
    public NewTable inheriting(TopicTable old, NewTable table, boolean keepsKey) {
        List<String> oldKey = old.key().stream().map(TableField::name).collect(Collectors.toList());
        List<String> names =
                table.columns.stream().map(each -> each.name).collect(Collectors.toList());
        if (keepsKey && !names.containsAll(oldKey)) {
            throw new StromException(
                    String.format(
                            "The new columns of %s lack its primary key %s. Name another one in"
                                    + " 'primary.key', or none with 'primary.key' = ''.",
                            old, oldKey));
        }
        List<String> key = keepsKey ? oldKey : table.key;
        Json described = api.call("GET", Api.topicPath(old.topic()), null);
        if (described.get("configs").value == null) {
            throw new StromException(
                    String.format(
                            "%s would lose its settings, because the user lacks DESCRIBE_CONFIGS on"
                                    + " it. To do without them, use DROP TABLE and CREATE TABLE.",
                            old));
        }
        Map<String, String> options = new HashMap<>(old.options());
        options.put("partitions", String.valueOf(old.partitions().size()));
        options.put(
                "replicas",
                String.valueOf(
                        described.get("partitions").items().get(0).get("replicas").items().size()));
        Map<String, String> own = settings(table.options);
        described
                .get("configs")
                .textMembers()
                .forEach(
                        (name, value) -> {
                            boolean isOfKey = name.matches(OF_KEY) && !key.equals(oldKey);
                            boolean isOfIndex =
                                    name.equals("strom.index")
                                            && table.options.containsKey("index");
                            if (!name.matches(OF_RECORDS)
                                    && !isOfKey
                                    && !isOfIndex
                                    && !own.containsKey(name)) {
                                options.put(
                                        name.startsWith("strom.") ? name : "topic." + name, value);
                            }
                        });
        options.putAll(table.options);
        return new NewTable(table.columns, table.required, key, options);
    }

    /**
     * Adds or modifies the columns that `changed` has, drops others, and changes the settings in
     * which its options differ from those before. If a part of that is refused, nothing happens.
     */
    public void alter(
            TopicTable table, NewTable changed, List<String> dropped, Map<String, String> before) {
        Map<String, String> after = changed.options;
        for (String name : List.of("partitions", "replicas", "format")) {
            if (!Objects.equals(before.get(name), after.get(name))) {
                throw new StromException(
                        "The option '" + name + "' applies only when a table is created.");
            }
        }
        Map<String, String> old = settings(before);
        Map<String, String> configs = settings(after);
        old.keySet()
                .forEach(
                        name ->
                                configs.putIfAbsent(
                                        name, name.equals("strom.index") ? "key" : null));
        configs.entrySet()
                .removeIf(
                        each ->
                                each.getValue() != null
                                        && each.getValue().equals(old.get(each.getKey())));
        List<Column> known =
                table.fields().stream().map(field -> field.column).collect(Collectors.toList());
        Map<Boolean, List<Column>> columns =
                changed.columns.stream()
                        .collect(
                                Collectors.partitioningBy(
                                        each -> Column.find(known, each.name) < 0));
        Map<String, Object> body =
                new HashMap<>(
                        Map.of(
                                "add",
                                changed.declarations(columns.get(true)),
                                "modify",
                                changed.declarations(columns.get(false)),
                                "drop",
                                dropped,
                                "configs",
                                configs));
        if (!Objects.equals(before.get("index"), after.get("index"))) {
            body.put("index", names(after.get("index")));
        }
        api.call("PATCH", Api.topicPath(table.topic()) + "/table?topicId=" + table.id(), body);
    }

    /** Drops a table; returns false if there is no such topic, whose subjects then stay. */
    public boolean drop(String topic, boolean withLake) {
        return api.find("GET", Api.topicPath(topic)).isPresent()
                && api.find("DELETE", dropPath(topic, withLake)).isPresent();
    }

    /** Drops a table that a statement has created, but no later one of its name. */
    public void discard(TopicTable table) {
        api.find("DELETE", dropPath(table.topic(), true) + "&topicId=" + table.id());
    }

    private static String dropPath(String topic, boolean withLake) {
        return Api.topicPath(topic) + "/table?lake=" + (withLake ? "drop" : "keep");
    }
}
