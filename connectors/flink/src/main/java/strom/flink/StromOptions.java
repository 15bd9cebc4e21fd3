package strom.flink;

import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.table.factories.FactoryUtil;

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
    /** What a scan or a look-up does with a record that cannot be decoded. */
    enum BadRecords {
        FAIL,
        SKIP
    }

    static final ConfigOption<String> TOPIC = text("topic");
    static final ConfigOption<String> IMMUTABLE = text("immutable");
    static final ConfigOption<String> START =
            ConfigOptions.key("scan.start").stringType().defaultValue("earliest");
    static final ConfigOption<Boolean> BOUNDED =
            ConfigOptions.key("scan.bounded").booleanType().defaultValue(false);
    static final ConfigOption<BadRecords> BAD_RECORDS =
            ConfigOptions.key("scan.bad-records")
                    .enumType(BadRecords.class)
                    .defaultValue(BadRecords.FAIL);
    static final ConfigOption<Duration> DISCOVERY =
            ConfigOptions.key("scan.partition-discovery.interval")
                    .durationType()
                    .defaultValue(Duration.ofMinutes(1));
    static final ConfigOption<DeliveryGuarantee> GUARANTEE =
            ConfigOptions.key("sink.delivery-guarantee")
                    .enumType(DeliveryGuarantee.class)
                    .defaultValue(DeliveryGuarantee.AT_LEAST_ONCE);
    static final ConfigOption<String> PREFIX = text("sink.transactional-id-prefix");
    static final ConfigOption<Boolean> IGNORES_LOST =
            ConfigOptions.key("sink.ignore-lost-transactions").booleanType().defaultValue(false);

    private StromOptions() {}

    static ConfigOption<String> text(String name) {
        return ConfigOptions.key(name).stringType().noDefaultValue();
    }

    static Set<ConfigOption<?>> all() {
        Set<ConfigOption<?>> all =
                new HashSet<>(
                        List.of(
                                IMMUTABLE,
                                START,
                                BOUNDED,
                                BAD_RECORDS,
                                DISCOVERY,
                                GUARANTEE,
                                PREFIX,
                                IGNORES_LOST,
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
        RowScan.start(parsed.get(START));
        return parsed;
    }
}
