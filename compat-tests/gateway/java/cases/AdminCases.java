import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;

/** The admin client. */
final class AdminCases {
    static void testACordonedBrokerGetsNoReplicas(Brokers brokers) throws Exception {
        var features = brokers.admin.describeFeatures().featureMetadata().get();
        var level = features.finalizedFeatures().get("metadata.version");
        Expect.equal((short) 30, level.maxVersionLevel(), "the level of Kafka 4.3");
        cordon(brokers, AlterConfigOp.OpType.SET);
        Expect.eventually("three replicas are refused", () -> refusesThreeReplicas(brokers));
        Expect.equal(List.of(false, false, true), cordons(brokers), "the cordons");
        cordon(brokers, AlterConfigOp.OpType.DELETE);
        Expect.eventually("three replicas are allowed", () -> !refusesThreeReplicas(brokers));
        Expect.equal(List.of(false, false, false), cordons(brokers), "the cordons");
    }

    private static void cordon(Brokers brokers, AlterConfigOp.OpType how) throws Exception {
        var third = new ConfigResource(ConfigResource.Type.BROKER, "3");
        var change = new AlterConfigOp(new ConfigEntry("cordoned.log.dirs", "*"), how);
        brokers.admin.incrementalAlterConfigs(Map.of(third, List.of(change))).all().get();
    }

    private static List<Boolean> cordons(Brokers brokers) throws Exception {
        List<Integer> ids = Expect.numbers(1, 4);
        var directories = brokers.admin.describeLogDirs(ids).allDescriptions().get();
        return ids.stream()
                .flatMap(id -> directories.get(id).values().stream())
                .map(LogDirDescription::isCordoned)
                .toList();
    }

    private static boolean refusesThreeReplicas(Brokers brokers) throws Exception {
        var topics = List.of(new NewTopic("trial", 1, (short) 3));
        var options = new CreateTopicsOptions().validateOnly(true);
        try {
            brokers.admin.createTopics(topics, options).all().get();
            return false;
        } catch (ExecutionException failure) {
            Class<?> cause = failure.getCause().getClass();
            Expect.equal(InvalidReplicationFactorException.class, cause, "the refusal");
            return true;
        }
    }
}
