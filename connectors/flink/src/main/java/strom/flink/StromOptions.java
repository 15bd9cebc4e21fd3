package strom.flink;

import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.table.connector.source.lookup.LookupOptions;
import org.apache.flink.table.connector.source.lookup.cache.DefaultLookupCache;
import org.apache.flink.table.factories.FactoryUtil;

import strom.client.Nulls;
import strom.client.RowScan;
import strom.client.Tables;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The options of a table, and of hints. */
final class StromOptions {
    /** What a reader does at a record that it cannot decode, or at offsets that are gone. */
    enum Reaction {
        FAIL,
        SKIP
    }

    static final ConfigOption<String> TOPIC = text("topic");
    static final ConfigOption<String> IMMUTABLE = text("immutable");
    static final ConfigOption<String> START =
            ConfigOptions.key("scan.start").stringType().defaultValue("earliest");
    static final ConfigOption<Boolean> BOUNDED =
            ConfigOptions.key("scan.bounded").booleanType().defaultValue(false);

    /** It is off by default because it changes a job's plan, to which its savepoints belong. */
    static final ConfigOption<Boolean> INSERT_ONLY =
            ConfigOptions.key("scan.insert-only").booleanType().defaultValue(false);

    static final ConfigOption<Reaction> BAD_RECORDS = reaction("scan.bad-records");
    static final ConfigOption<Reaction> LOST_OFFSETS = reaction("scan.lost-offsets");

    /** Flink's Kafka connector has the second name. */
    static final ConfigOption<String> GROUP =
            ConfigOptions.key("group.id")
                    .stringType()
                    .defaultValue("")
                    .withFallbackKeys("properties.group.id");

    static final ConfigOption<Duration> DISCOVERY =
            ConfigOptions.key("scan.partition-discovery.interval")
                    .durationType()
                    .defaultValue(Duration.ofMinutes(1));
    static final ConfigOption<DeliveryGuarantee> GUARANTEE =
            ConfigOptions.key("sink.delivery-guarantee")
                    .enumType(DeliveryGuarantee.class)
                    .noDefaultValue();
    static final ConfigOption<String> PREFIX = text("sink.transactional-id-prefix");
    static final ConfigOption<Boolean> IGNORES_LOST =
            ConfigOptions.key("sink.ignore-lost-transactions").booleanType().defaultValue(false);
    static final ConfigOption<Nulls> NULLS =
            ConfigOptions.key(Nulls.OPTION).enumType(Nulls.class).defaultValue(Nulls.CLEAR);

    private StromOptions() {}

    static ConfigOption<String> text(String name) {
        return ConfigOptions.key(name).stringType().noDefaultValue();
    }

    private static ConfigOption<Reaction> reaction(String name) {
        return ConfigOptions.key(name).enumType(Reaction.class).defaultValue(Reaction.FAIL);
    }

    static long start(Configuration options) {
        return RowScan.start(options.get(START), options.get(GROUP));
    }

    static boolean hasCache(Configuration options) {
        return options.get(LookupOptions.CACHE_TYPE) != LookupOptions.LookupCacheType.NONE;
    }

    static Set<ConfigOption<?>> all() {
        Set<ConfigOption<?>> all =
                new HashSet<>(
                        List.of(
                                IMMUTABLE,
                                START,
                                BOUNDED,
                                INSERT_ONLY,
                                BAD_RECORDS,
                                LOST_OFFSETS,
                                GROUP,
                                text("properties.group.id"),
                                DISCOVERY,
                                GUARANTEE,
                                PREFIX,
                                IGNORES_LOST,
                                NULLS,
                                LookupOptions.CACHE_TYPE,
                                LookupOptions.PARTIAL_CACHE_MAX_ROWS,
                                LookupOptions.PARTIAL_CACHE_EXPIRE_AFTER_WRITE,
                                LookupOptions.PARTIAL_CACHE_EXPIRE_AFTER_ACCESS,
                                LookupOptions.PARTIAL_CACHE_CACHE_MISSING_KEY,
                                FactoryUtil.SOURCE_PARALLELISM,
                                FactoryUtil.SINK_PARALLELISM,
                                FactoryUtil.CONNECTOR));
        Tables.OPTIONS.forEach(name -> all.add(text(name)));
        return all;
    }

    /**
     * Refuses unknown names and bad values. The broker checks the topic's settings, and Flink those
     * of watermarks.
     */
    static Configuration checked(Map<String, String> options) {
        Configuration parsed = Configuration.fromMap(options);
        FactoryUtil.validateFactoryOptions(Set.of(), all(), parsed);
        Set<String> names = new HashSet<>(options.keySet());
        names.removeIf(
                name ->
                        name.startsWith("scan.watermark.")
                                || Tables.SETTING_PREFIXES.stream().anyMatch(name::startsWith));
        FactoryUtil.validateUnconsumedKeys(
                StromTableFactory.IDENTIFIER,
                names,
                all().stream().map(ConfigOption::key).collect(Collectors.toSet()));
        start(parsed);
        if (hasCache(parsed)) {
            // It refuses a full cache, and one without limits.
            DefaultLookupCache.fromConfig(parsed);
        }
        return parsed;
    }
}
