package strom.junit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The requests that are to meet a fault: by default the next one of an API. The methods that return
 * a {@link Fault} add it, and the others are the options of {@code strom fault add}.
 */
public final class Requests {
    private final Strom cluster;
    private final String api;
    private final List<String> options = new ArrayList<>();
    private List<Broker> brokers;

    Requests(Strom cluster, String api) {
        this.cluster = cluster;
        this.api = api;
        brokers = cluster.brokers();
    }

    /** Only requests for this topic. */
    public Requests topic(String name) {
        return with("--topic=" + name);
    }

    /** Only requests for this partition of the topic. */
    public Requests partition(int partition) {
        return with("--partition=" + partition);
    }

    /** Only requests for this group. */
    public Requests group(String name) {
        return with("--group=" + name);
    }

    /** Only requests with this {@code client.id}. */
    public Requests client(String id) {
        return with("--client=" + id);
    }

    /** Only requests to this broker. Otherwise all brokers count together. */
    public Requests broker(Broker broker) {
        brokers = List.of(broker);
        return with("--broker=" + broker.id());
    }

    /** Lets so many requests pass first. */
    public Requests skip(int count) {
        return with("--skip=" + count);
    }

    /** Takes so many requests. */
    public Requests times(int count) {
        return with("--times=" + count);
    }

    /** Takes requests until the block ends. */
    public Requests always() {
        return with("--times=all");
    }

    /** Takes only every nth request. */
    public Requests every(int n) {
        return with("--every=" + n);
    }

    /** Lets a request take effect although it gets an error. */
    public Requests applied() {
        return with("--applied");
    }

    /** Closes the connection before the request has an effect. */
    public Fault loseRequest() {
        return add("lose-request");
    }

    /** Closes the connection after the effect, in the place of the response. */
    public Fault loseResponse() {
        return add("lose-response");
    }

    /** Keeps the response until the block ends. */
    public Fault hold() {
        return add("hold");
    }

    /** Keeps the response for so long. */
    public Fault delay(Duration duration) {
        return add("delay=" + duration.toMillis() + "ms");
    }

    /** Answers with an error, such as {@code "NOT_COORDINATOR"}, or {@code "503"} for Registry. */
    public Fault error(String name) {
        return add("error=" + name);
    }

    private Requests with(String option) {
        options.add(option);
        return this;
    }

    private Fault add(String kind) {
        Fault fault = new Fault(cluster, brokers, api, kind, options);
        cluster.faults.add(fault);
        StromExtension.closeAfterTest(fault);
        return fault;
    }
}
