package strom.client;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Lists, creates, changes and drops the topics of tables, together with their subjects. */
public final class Tables {
    /** The topic's setting in which Flink's catalog keeps the definition of a table. */
    public static final String DEFINITION = "strom.table.definition";

    /**
     * The options of a table that concern its topic, besides the settings with {@link
     * #SETTING_PREFIXES}.
     */
    public static final List<String> OPTIONS = List.of("partitions", "replicas", "format", "index");

    public static final List<String> SETTING_PREFIXES = List.of("strom.", "topic.");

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
                .toList();
    }

    static String subjectPath(String topic, String part) {
        return "/subjects/" + Api.escape(topic + "-" + part);
    }

    public List<String> list() {
        return api.call("GET", "/api/v1/topics", null).get("topics").items().stream()
                .map(each -> each.get("topic").text())
                .filter(name -> !name.equals("_schemas"))
                .toList();
    }

    /** Returns false if the topic exists already. */
    public boolean create(String topic, NewTable table) {
        if (TopicTable.find(connection, topic).isPresent()) {
            return false;
        }
        for (String part : List.of("key", "value")) {
            if (api.find("GET", subjectPath(topic, part) + "/versions").isPresent()) {
                throw new StromException(
                        "The subject "
                                + topic
                                + "-"
                                + part
                                + " exists without its topic. Delete it, or create the topic with"
                                + " `strom topic create`.");
            }
        }
        return create(topic, table, () -> {});
    }

    /**
     * Deletes a topic with its subjects if there is one, and creates it. A client that uses it can
     * have a broker create it in between, without any columns, so that is deleted again.
     */
    public TopicTable replace(String topic, NewTable table) {
        TopicTable.find(connection, topic).ifPresent(TopicTable::checkReplaceable);
        Runnable deletion =
                () -> {
                    dropSubjects(topic);
                    api.find("DELETE", Api.topicPath(topic));
                };
        for (int attempt = 0; attempt < MAX_REPLACEMENTS; attempt++) {
            if (create(topic, table, deletion)) {
                return TopicTable.find(connection, topic).orElseThrow();
            }
        }
        throw new StromException(
                "The clients of "
                        + topic
                        + " keep creating it. Stop them, or set auto.create.topics.enable=false.");
    }

    /** Runs `first` once the table has proved to have schemas, right before it makes the topic. */
    private boolean create(String topic, NewTable table, Runnable first) {
        Map<String, String> options = table.options();
        String format = options.getOrDefault("format", "avro").toLowerCase(Locale.ROOT);
        if (!format.matches("avro|json|plain-json")) {
            throw new StromException("The option 'format' must be avro, json or plain-json.");
        }
        boolean isJson = !format.equals("avro");
        Map<String, Object> schemas = new TreeMap<>();
        schemas.put(
                "value",
                NewSchema.ofValue(table, each -> table.required().contains(each.name()), isJson));
        Map<String, String> settings = new HashMap<>();
        if (!table.key().isEmpty()) {
            schemas.put("key", NewSchema.ofKey(table, isJson));
            settings.put("strom.index", "key");
        }
        if (format.equals("plain-json")) {
            settings.put("strom.lake.value", "latest");
        }
        settings.put("cleanup.policy", table.key().isEmpty() ? "delete" : "compact");
        settings.putAll(settings(table));
        Map<String, Object> body = new HashMap<>(Map.of("topic", topic, "configs", settings));
        for (String name : List.of("partitions", "replicas")) {
            Optional.ofNullable(options.get(name))
                    .ifPresent(
                            text ->
                                    body.put(
                                            name,
                                            text.matches("\\d{1,9}")
                                                    ? (Object) Long.valueOf(text)
                                                    : text));
        }
        first.run();
        try {
            api.call("POST", "/api/v1/topics", body);
        } catch (StromException error) {
            if (error.status() != 409) {
                throw error;
            }
            return false;
        }
        try {
            schemas.forEach(
                    (part, schema) ->
                            api.call("POST", subjectPath(topic, part) + "/versions", schema));
        } catch (StromException error) {
            StromException failure =
                    new StromException(
                            error.status(),
                            "Cannot register the schemas of "
                                    + topic
                                    + ", for which strom.admin.services must have registry: "
                                    + error.getMessage());
            try {
                drop(topic);
            } catch (StromException other) {
                failure.addSuppressed(other);
            }
            throw failure;
        }
        return true;
    }

    /** The settings of the topic that a table's options ask for. */
    private static Map<String, String> settings(NewTable table) {
        Map<String, String> options = table.options();
        List<String> key = table.key();
        Map<String, String> settings = new HashMap<>();
        for (String name : names(options.get("index"))) {
            if (key.isEmpty()) {
                throw new StromException("The option 'index' needs a primary key.");
            }
            String field =
                    (key.contains(name) ? ",key." : ",value.")
                            + Column.avroName(table.column(name).name());
            settings.put("strom.index", settings.getOrDefault("strom.index", "key") + field);
        }
        options.forEach(
                (name, value) -> {
                    if (SETTING_PREFIXES.stream().anyMatch(name::startsWith)) {
                        settings.put(name.replaceFirst("^topic\\.", ""), value);
                    }
                });
        return settings;
    }

    /**
     * Adds the columns that a table lacks, and changes the settings in which its options differ
     * from those before. If one of the two is refused, neither happens.
     */
    public void alter(
            TopicTable table,
            NewTable changed,
            Map<String, String> before,
            Set<String> wereRequired) {
        Map<String, String> after = changed.options();
        for (String name : List.of("partitions", "replicas", "format")) {
            if (!Objects.equals(before.get(name), after.get(name))) {
                throw new StromException(
                        "The option '" + name + "' applies only when a table is created.");
            }
        }
        Map<String, String> old = settings(changed.with(before));
        Map<String, String> changes = settings(changed);
        old.keySet()
                .forEach(
                        name ->
                                changes.putIfAbsent(
                                        name, name.equals("strom.index") ? "key" : null));
        changes.entrySet().removeAll(old.entrySet());
        String configs = Api.topicPath(table.topic()) + "/configs";
        Optional<Object> schema = nextSchema(table, changed, wereRequired);
        if (schema.isPresent()) {
            // A version of a schema cannot be taken back, since a producer may use it at once.
            if (!changes.isEmpty()) {
                api.call("POST", configs + "/preview", Map.of("configs", changes));
            }
            api.call("POST", subjectPath(table.topic(), "value") + "/versions", schema.get());
        }
        if (!changes.isEmpty()) {
            api.call("PATCH", configs, Map.of("configs", changes));
        }
    }

    /**
     * The schema that a changed table needs for new columns, or for nulls in old ones. No field
     * becomes required, because older records may lack it.
     */
    private Optional<Object> nextSchema(
            TopicTable table, NewTable changed, Set<String> wereRequired) {
        List<Column> known = table.fields().stream().map(TableField::column).toList();
        boolean grows =
                changed.columns().stream().anyMatch(each -> Column.find(known, each.name()) < 0);
        Json latest = new Json(null);
        try {
            latest =
                    api.call("GET", subjectPath(table.topic(), "value") + "/versions/latest", null);
        } catch (StromException error) {
            // Settings can be changed without a subject, and without the right to read it.
            if (error.status() != 404 && (grows || error.status() != 403)) {
                throw error;
            }
        }
        if (!latest.get("schema").text().contains(NewSchema.NAMESPACE)) {
            if (grows) {
                throw new StromException(
                        "The columns of "
                                + table
                                + " come from its producers. Register a schema with the new field"
                                + " first.");
            }
            return Optional.empty();
        }
        Set<String> required = NewSchema.requiredFields(Json.parse(latest.get("schema").text()));
        // An engine may show a column as nullable only because it does not know better.
        boolean relaxes =
                required.retainAll(
                        changed.columns().stream()
                                .map(Column::name)
                                .filter(
                                        name ->
                                                changed.required().contains(name)
                                                        || !wereRequired.contains(name))
                                .map(Column::avroName)
                                .toList());
        return grows || relaxes
                ? Optional.of(
                        NewSchema.ofValue(
                                changed,
                                each -> required.contains(Column.avroName(each.name())),
                                latest.get("schemaType").text().equals("JSON")))
                : Optional.empty();
    }

    /** Deletes a topic, and its subjects softly; returns false if there is no such topic. */
    public boolean drop(String topic) {
        if (api.find("DELETE", Api.topicPath(topic)).isEmpty()) {
            return false;
        }
        dropSubjects(topic);
        return true;
    }

    private void dropSubjects(String topic) {
        api.find("DELETE", subjectPath(topic, "key"));
        api.find("DELETE", subjectPath(topic, "value"));
    }
}
