import ClusterBroker
import Configuration
import KafkaClient
import KafkaMessages
import KafkaProtocol
import LogEngine
import Syscalls
import Telemetry

/// What `strom serve --testing` changes, apart from the faults: short timers, and a notice.
///
/// A test that passes without the flag must pass with it. So no timeout gets shorter, and nothing is deleted sooner
/// unless a topic asks for that.
enum TestingMode {
    /// Any other source of settings replaces these.
    static let defaults: [(key: String, value: String)] =
        [
            ("group.min.session.timeout.ms", "100"),
            ("group.initial.rebalance.delay.ms", "0"),
            ("group.streams.initial.rebalance.delay.ms", "0"),
            ("group.share.min.record.lock.duration.ms", "1000"),
            ("transaction.abort.timed.out.transaction.cleanup.interval.ms", "200"),
        ]
        + ["consumer", "share", "streams"].flatMap { kind in
            [
                ("group.\(kind).heartbeat.interval.ms", "100"),
                ("group.\(kind).min.heartbeat.interval.ms", "10"),
                ("group.\(kind).min.session.timeout.ms", "100"),
            ]
        }

    /// The interval of the quick checks of logs; nil if the user has timed retention or compaction.
    static func quickCheckIntervalMs(beside given: GivenSettings) -> Int64? {
        let timers: [String] = [
            "log.retention.check.interval.ms", "log.initial.task.delay.ms",
            "log.cleaner.backoff.ms",
        ]
        return timers.contains { given.values[$0] != nil } ? nil : 200
    }

    /// Returns the check that lets a job trap while the data directory has a file such as `trap.merging.orders`.
    ///
    /// A fault of `strom fault` would not do: a broker forgets it at the first crash.
    static func plantedTraps(in directory: String) -> @Sendable (TableJob) -> Void {
        { job in
            let path: String = "\(directory)/trap.\(job.kind.rawValue).\(job.topicName)"
            precondition(!FileSystem.exists(path), "a test has planted this trap")
        }
    }

    static let alert: NodeAlert = NodeAlert(
        .testing, subject: "", problem: "this node runs with --testing, and is not for production",
        advice: "Its timers are short, and `strom fault` can make it fail requests.")
}

// The data and the nodes of tests stay apart from all others, in both directions. So a directory that may have real
// data never gets faults, and a cluster has one mode.
extension TestingMode {
    /// Refuses a data directory that was made in the other mode; it opens and changes nothing.
    static func check(_ location: MetadataLocation, isTesting: Bool) throws(Failure) {
        for directory in location.all where directory.properties?.isForTesting == !isTesting {
            throw refusal(
                of: "the data directory \(directory.path)", isTesting: isTesting,
                or: "choose another directory with --data-dir")
        }
    }

    fileprivate static func refusal(of subject: String, isTesting: Bool, or remedy: String)
        -> Failure
    {
        Failure(
            "\(subject) was made \(isTesting ? "without" : "with") --testing",
            advice: "\(isTesting ? "Leave out" : "Add") --testing, or \(remedy).")
    }
}

extension Startup {
    /// Refuses a node of the other mode, given its ApiVersions.
    func checkMode(of node: ApiVersionsResponse, at address: QuorumConfiguration.Address)
        throws(Failure)
    {
        let hasFaults: Bool = node.apiKeys.contains { $0.apiKey == ApiKey.controlFaults.rawValue }
        guard node.errorCode == 0, hasFaults != isTesting else { return }
        throw TestingMode.refusal(
            of: "the cluster at \(address)", isTesting: isTesting, or: "choose another cluster")
    }

    /// Asks the other controllers for their mode; nodes that start together get no answer before they serve.
    func checkModeOfCluster() throws(Failure) {
        for address in QuorumDiscovery(configuration).informants(configuration) {
            if let node = versions(at: address) { try checkMode(of: node, at: address) }
        }
    }
}
