import SchemaRegistry
import ServiceToolkit
import Syscalls
import Telemetry

/// Raises alerts for the errors that this broker's clients get from the registry.
///
/// Any thread may call it.
final class RegistryAlerts: Sendable {
    private let alerts: NodeAlerts
    private let log: Log
    private let failures = Lock<(count: Int64, last: Instant?)>((0, nil))

    private let otherWrite: Lock<Instant?> = Lock(nil)
    private let warnedTopics: Lock<Set<String>> = Lock([])

    /// Bounds the memory of those names.
    private static let maxWarnedTopics: Int = 1000
    /// How long the alert stays after this registry and another writer have taken turns.
    private static let otherWriterMs: Int64 = 3_600_000
    /// How long the alert stays after a failed request; its text says "the last minute".
    private static let reportedMs: Int64 = 60_000

    init(_ alerts: NodeAlerts, _ log: Log) {
        self.alerts = alerts
        self.log = log
    }

    var failedRequests: Int64 { failures.withLock { $0.count } }

    /// Notes an answer that a client gets.
    func note(_ answer: RegistryResponse, at now: Instant) {
        guard answer.status >= 500 else { return }
        failures.withLock { $0 = ($0.count + 1, now) }
        set(
            "requests", "the schema registry has failed a request within the last minute",
            because: answer)
    }

    /// Notes that another program has written a schema to the topic between two changes of this registry.
    func noteOtherWriter(at now: Instant) {
        otherWrite.withLock { $0 = now }
        set(
            "writer",
            "another program has written schemas to _schemas within the last hour, between changes of this registry",
            because: .storeFailed(
                "Two registries can give one id twice. Stop the other, or send all changes to it"))
    }

    /// Warns once for each topic that validates payloads by a schema with a pattern that is not checked.
    func noteUnchecked(_ pattern: String, in topic: String) {
        guard
            warnedTopics.withLock({ $0.count < Self.maxWarnedTopics && $0.insert(topic).inserted })
        else { return }
        log.warning(
            "a topic validates by a pattern that Strom cannot check, so it refuses no value",
            ["topic": topic, "pattern": pattern])
    }

    /// Ends the alerts whose cause is gone; `topicProblem` says why `_schemas` cannot take changes.
    func review(at now: Instant, topicProblem: RegistryFailure?) {
        set("topic", "the schema registry takes no changes", because: topicProblem?.cause)
        if let last = otherWrite.withLock({ $0 }),
            now.milliseconds(since: last) >= Self.otherWriterMs
        {
            alerts.clear(.failingRegistry, subject: "writer")
        }
        if let last = failures.withLock({ $0.last }),
            now.milliseconds(since: last) >= Self.reportedMs
        {
            alerts.clear(.failingRegistry, subject: "requests")
        }
    }

    /// Ends the alert if there is no `answer`.
    private func set(_ subject: String, _ problem: String, because answer: RegistryResponse?) {
        alerts.set(
            .failingRegistry, subject: subject, problem: answer == nil ? nil : problem,
            advice: (answer?.message ?? "") + ".", log: log)
    }
}
