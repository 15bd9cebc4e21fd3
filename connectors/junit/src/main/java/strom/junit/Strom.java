package strom.junit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The brokers of {@link EmbeddedStrom}. Each event returns when it has taken effect. */
public final class Strom {
    /** The first broker votes alone, unless there are so many. */
    private static final int VOTERS = 3;

    private static final Pattern CURRENT_VOTER =
            Pattern.compile("\"role\":\"voter\",\"end\":\\d+,\"lag\":0");
    private static final Pattern UNKNOWN_SETTING =
            Pattern.compile("\\S+ is not a setting and has no effect[^\n\"]*");

    /** Without it, {@code strom consume} would wait for the end of an open transaction. */
    private static final String COMMITTED = "--isolation-level=read_committed";

    /** The faults whose blocks are open. */
    final Set<Fault> faults = new CopyOnWriteArraySet<>();

    final Logins logins;
    final boolean hasHttp;

    private final List<Broker> brokers = new ArrayList<>();

    private Strom(EmbeddedStrom annotation) {
        logins = new Logins(annotation);
        hasHttp = annotation.http();
    }

    /** The value for {@code bootstrap.servers}. */
    public String bootstrap() {
        return brokers.stream().map(Broker::bootstrap).collect(Collectors.joining(","));
    }

    /** The brokers, which a test can kill, stop, start and pause. */
    public List<Broker> brokers() {
        return Collections.unmodifiableList(brokers);
    }

    /** The URL of the schema registry and the HTTP API at a broker that runs. */
    public String url() {
        return answering().url();
    }

    /** Writes a record for each text, such as JSON. */
    public void produce(String topic, String... values) {
        to(topic).produce(values);
    }

    /** Begins records that have a key or headers, or are no text. */
    public NewRecords to(String topic) {
        return new NewRecords(this, topic);
    }

    /** The committed records that a topic has now, partition by partition. */
    public List<TopicRecord> consume(String topic) {
        return TopicRecord.in(run(List.of("consume", COMMITTED), topic));
    }

    /** Those that match a filter, such as {@code "amount > 100"}. */
    public List<TopicRecord> consume(String topic, String where) {
        return TopicRecord.in(run(List.of("consume", COMMITTED, "--where=" + where), topic));
    }

    /** Begins a wait of up to 30 seconds: {@code strom.await().commits("billing")}. */
    public Waits await() {
        return await(Duration.ofSeconds(30));
    }

    /** Begins a wait that fails the test after the timeout. */
    public Waits await(Duration timeout) {
        return new Waits(this, timeout);
    }

    /** Adds a permission, such as {@code "ann write topic=orders"}. */
    public void grant(String acl) {
        run(Logins.aclCommand("add", acl));
    }

    /** Takes away a permission that was granted, or one operation of "producer" or "consumer". */
    public void revoke(String acl) {
        if (Json.parse(run(Logins.aclCommand("delete", acl))).equals(List.of())) {
            throw new StromException(
                    "`" + acl + "` cannot be revoked, because no such permission was granted.");
        }
    }

    /** Deletes a topic. Clients create it again unless {@code auto.create.topics.enable=false}. */
    public void deleteTopic(String topic) {
        run(List.of("topic", "delete"), topic);
    }

    /** Compacts a topic now, so that only the newest record of each key is left. */
    public void compact(String topic) {
        run(List.of("topic", "compact"), topic);
    }

    /** Aborts all open transactions, as their timeouts would. */
    public void abortTransactions() {
        run(List.of("txn", "abort", "--all", "--yes"));
    }

    /** Begins a fault: {@code try (var fault = strom.fault("Produce").loseResponse())}. */
    public Requests fault(String api) {
        return new Requests(this, api);
    }

    /** Removes all members from a group, as if their sessions had timed out. */
    public void evict(String group) {
        run(List.of("group", "evict", "--yes"), group);
    }

    /** Removes one member from its group. */
    public void evict(String group, String memberId) {
        run(List.of("group", "evict", "--yes", "--member=" + memberId), group);
    }

    /** Fences a producer and aborts its open transaction, as the start of its successor would. */
    public void fence(String transactionalId) {
        run(List.of("txn", "abort", "--fence", "--yes"), transactionalId);
    }

    /** Deletes all records of a topic, as retention would. */
    public void expire(String topic) {
        run(List.of("topic", "delete-records", "--before=end"), topic);
    }

    /** Deletes the records of a partition before an offset. */
    public void expire(String topic, int partition, long before) {
        run(List.of("topic", "delete-records", "--before=" + before), topic + ":" + partition);
    }

    /** The broker that leads a partition. */
    public Broker leader(String topic, int partition) {
        return leaderIn(run(List.of("topic", "describe"), topic), topic, partition);
    }

    /** Makes the next replica that is in sync the leader of a partition, and returns it. */
    public Broker moveLeader(String topic, int partition) {
        return elect(topic, partition, "next");
    }

    /** Makes a replica the leader of a partition, and returns it. */
    public Broker moveLeader(String topic, int partition, Broker to) {
        return elect(topic, partition, "" + to.id());
    }

    static Strom start(EmbeddedStrom annotation) {
        if (annotation.brokers() < 1) {
            throw new StromException("@EmbeddedStrom needs at least one broker.");
        }
        Strom strom = new Strom(annotation);
        try {
            strom.startBrokers(annotation);
            if (annotation.topics().length > 0) {
                strom.run(List.of("topic", "create"), annotation.topics());
            }
            strom.logins.create(strom);
            return strom;
        } catch (RuntimeException error) {
            strom.delete();
            throw error;
        }
    }

    /** Ends the brokers, and deletes their data. */
    void delete() {
        brokers.forEach(Broker::delete);
    }

    /** Runs a command at a broker that answers, and returns its JSON. */
    String run(List<String> words, String... arguments) {
        return answering().run(words, arguments);
    }

    Broker answering() {
        return brokers.stream()
                .filter(Broker::answers)
                .findFirst()
                .orElseThrow(() -> new StromException("All brokers are stopped or paused."));
    }

    /** The number that follows a pattern in the JSON of a command, which has no spaces. */
    static Optional<Integer> number(String pattern, String json) {
        Matcher found = Pattern.compile(pattern + "(\\d+)").matcher(json);
        return found.find() ? Optional.of(Integer.valueOf(found.group(1))) : Optional.empty();
    }

    /** No broker becomes ready before most of the voters run. */
    void awaitRunningBrokers() {
        List<Broker> voters = brokers.subList(0, brokers.size() < VOTERS ? 1 : VOTERS);
        if (2 * voters.stream().filter(Broker::isRunning).count() > voters.size()) {
            brokers.stream().filter(Broker::isRunning).forEach(Broker::awaitReady);
        }
    }

    /** Call it before a broker stops answering, because its hits go with it. */
    void keepHits() {
        faults.forEach(Fault::keepHits);
    }

    void forgetFaultsOf(Broker broker) {
        faults.forEach(fault -> fault.forget(broker));
    }

    private void startBrokers(EmbeddedStrom annotation) {
        List<String> options = new ArrayList<>();
        options.add("--default=strom.durability=async");
        options.add("--default=num.partitions=" + annotation.partitions());
        for (String setting : annotation.settings()) {
            options.add("--override=" + setting);
        }
        Broker first = add(options);
        Matcher unknown = UNKNOWN_SETTING.matcher(first.log());
        if (unknown.find()) {
            throw new StromException("In @EmbeddedStrom, " + unknown.group());
        }
        options.add("--join=" + first.bootstrap());
        while (brokers.size() < annotation.brokers()) {
            add(options);
            if (brokers.size() == VOTERS) {
                Processes.await("three brokers to vote", this::hasAllVoters);
            }
        }
    }

    private Broker add(List<String> options) {
        Broker broker = new Broker(this, options);
        brokers.add(broker);
        broker.launch();
        broker.awaitReady();
        return broker;
    }

    /** A voter without lag knows that it votes, so any one of them can fail. */
    private boolean hasAllVoters() {
        return CURRENT_VOTER.matcher(run(List.of("cluster", "quorum"))).results().count() == VOTERS;
    }

    private Broker elect(String topic, int partition, String leader) {
        String json = run(List.of("topic", "elect", "--leader=" + leader), topic + ":" + partition);
        return leaderIn(json, topic, partition);
    }

    private Broker leaderIn(String json, String topic, int partition) {
        int id = number("\"partition\":" + partition + ",[^}]*?\"leader\":", json).orElse(-1);
        return brokers.stream()
                .filter(broker -> broker.id() == id)
                .findFirst()
                .orElseThrow(
                        () ->
                                new StromException(
                                        "No broker leads " + topic + ":" + partition + "."));
    }
}
