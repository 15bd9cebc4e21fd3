import Syscalls

/// A problem that only the node itself knows of, and that an operator should look after.
package struct NodeAlert: Sendable, Equatable {
    /// What an alert is about; the raw values are in the JSON of `strom cluster status`.
    package enum Kind: String, Sendable, CaseIterable {
        /// A data directory is full, has failed or hangs.
        case disk
        /// This node has refused another one, or was refused.
        case refusedNode
        /// A changed setting or a new certificate cannot be used, or a stored ACL denies less than it says.
        case unusedSetting
        /// A follower keeps committed records that its leader lacks.
        case refusedTruncation
        /// A partition has no leader until more of its replicas have answered.
        case awaitedElection
        /// The cluster uses another value than this node's settings have.
        case overruledSetting
        /// A follower catches up under the throttle of a move that has ended.
        case forgottenThrottle
        /// A data directory is cordoned, or `cordoned.log.dirs` cannot be followed.
        case cordonedDirectory
        /// A follower had stopped asking for a partition, and has begun again.
        case neglectedReplica
        /// A silent or slow broker is kept out of in-sync sets, or out of the lead.
        case heldOutBroker
        /// The object store lacks objects of a partition, or has damaged them.
        case lostObjects
        /// The settings of a node in a cluster have no login for the other nodes.
        case missingLogin
        /// A copy or backup of this cluster has used the same name in the object store, or this cluster is the copy.
        case otherHistory
        /// The object store has uploads with records that the cluster has lost.
        case unknownUploads
        /// A listener's certificate has expired, or it has no key of its identity provider.
        case refusedClients
        /// The certificate of a listener, or that of its authority, expires soon.
        case expiringCertificate
        /// The listener for controllers is protected less than those for clients.
        case openControllers
        /// A masked topic has records with a schema id that a registration could still get.
        case maskedTables
        /// A trust store has certificates that Java would not trust.
        case looseTrust
        /// An ACL matches no client, or not on every broker.
        case ineffectiveAcl
        /// Calls to the object store keep failing, or this node has none or another one than the cluster.
        case failingStore
        /// The object store lists keys out of order.
        case unsortedLists
        /// The schema registry fails requests, its topic is unfit, or the catalog lacks it.
        case failingRegistry
        /// Logs are out of service in a directory that works, and no other broker leads their partitions.
        case offlineLogs
        /// A start has found damage in the journal of a data directory.
        case damagedJournal
        /// The table of a topic with `strom.lake` cannot be written.
        case failingLake
        /// The log of a topic with `strom.lake` has lost records, so its table may differ from it.
        case divergedTable
        /// The index of a topic with `strom.index` cannot be written.
        case failingIndex
        /// A partition of a merged table has stopped, or an aggregate names a field that its rows lack.
        case failingMerge
        /// A merged table has skipped changes that it could not merge, or its schemas will make it skip some.
        case skippedChanges
        /// A new partition of a rescaling cannot copy its keys.
        case failingRescaling
        /// A job of a table has crashed twice in a row, and is paused.
        case pausedJob
        /// The checkpoint of a copied topic is old, or a topic of the other cluster is not copied.
        case staleCopy
        /// The original of a copy is gone, or a mirror cannot copy the position of a group, a setting or a quota.
        case differingCopy
        /// A running `strom mirror` reports that its copies are less protected than their originals, or lack records.
        case unsafeCopy
        /// The cluster refuses writes, because a switch to its standby or its reuse as a standby has not ended.
        case closedCluster
        /// A share group cannot write its dead letters or its state.
        case failingQueue
        /// The state of a share group with members is lost, or cannot be initialized.
        case missingShareState
        /// A prepared transaction has been waiting for its commit for a long time.
        case forgottenTransaction
        /// A diskless partition refuses records, because an open transaction keeps too many in the cache.
        case fullCache
        /// This broker has `strom.relay.ports`, and cannot relay for all other brokers.
        case unfitRelay
        /// This broker relays clients, and gets no answer from another broker that takes part.
        case brokenLink
        /// An open transaction keeps the write-ahead log of this broker in the object store.
        case retainedWal
        /// The records of a client of diskless topics cross zones.
        case crossingZones
        /// A producer writes to a merged table instead of its input, or with another partitioner than the topic has.
        case refusedProducer
        /// The node runs with `--testing`.
        case testing
    }

    package let kind: Kind
    /// What distinguishes alerts of a kind, such as a path or a partition.
    package let subject: String
    /// A sentence that names the subject, without a capital and a period.
    package let problem: String
    /// What to do, in whole sentences.
    package let advice: String
    /// Whether producers are refused because of it.
    package let stopsWrites: Bool

    package init(
        _ kind: Kind, subject: String, problem: String, advice: String, stopsWrites: Bool = false
    ) {
        self.kind = kind
        self.subject = subject
        self.problem = problem
        self.advice = advice
        self.stopsWrites = stopsWrites
    }

    fileprivate var line: String { "\(problem). \(advice)" }
}

extension NodeAlert.Kind {
    /// Whether the node works as it is, so that the alert is a suggestion and fails no check of health.
    package var isSuggestion: Bool {
        [
            .skippedChanges, .openControllers, .maskedTables, .looseTrust,
            .ineffectiveAcl, .heldOutBroker,
            .cordonedDirectory, .unsortedLists, .crossingZones,
            .refusedProducer, .testing, .differingCopy,
        ].contains(self)
    }
}

/// The alerts of a node; `strom cluster status` asks each node for them.
///
/// An owner states its current alerts with `set`, as often as it likes, and need not remember the earlier ones. An owner
/// has one subject, a whole kind, or whatever it has stated. `raise` and `clear` are for alerts that one event begins and
/// another ends. With a `log`, an alert is logged when it begins, as a warning unless `isError`.
///
/// Any thread may call it, also with other locks held.
package final class NodeAlerts: Sendable {
    private typealias Entry = (alert: NodeAlert, owner: ObjectIdentifier?)

    private let alerts = Lock<[NodeAlert.Kind: [String: Entry]]>([:])

    package init() {}

    /// States the problem of one subject; nil for none.
    ///
    /// - Returns: whether the alert has begun or ended.
    @discardableResult
    package func set(
        _ kind: NodeAlert.Kind, subject: String, problem: String?,
        advice: @autoclosure () -> String,
        stopsWrites: Bool = false, log: Log? = nil, isError: Bool = false
    ) -> Bool {
        guard let problem else { return clear(kind, subject: subject) }
        let alert: NodeAlert = NodeAlert(
            kind, subject: subject, problem: problem, advice: advice(), stopsWrites: stopsWrites)
        return raise(alert, log: log, isError: isError)
    }

    /// States all alerts of a kind.
    package func set(_ current: [NodeAlert], of kind: NodeAlert.Kind, log: Log? = nil) {
        assert(current.allSatisfy { $0.kind == kind })
        replace(by: current, of: nil, log) { $0.alert.kind == kind }
    }

    /// States all alerts of an object that shares their kinds with others; its `deinit` states an empty list.
    package func set(_ current: [NodeAlert], owner: AnyObject, log: Log? = nil) {
        let id: ObjectIdentifier = ObjectIdentifier(owner)
        replace(by: current, of: id, log) { $0.owner == id }
    }

    private func replace(
        by current: [NodeAlert], of owner: ObjectIdentifier?, _ log: Log?,
        where isOwned: (Entry) -> Bool
    ) {
        let begun: [NodeAlert] = alerts.withLock { alerts in
            let before: [NodeAlert.Kind: [String: Entry]] = alerts
            for entry in before.values.lazy.flatMap(\.values) where isOwned(entry) {
                alerts[entry.alert.kind]?[entry.alert.subject] = nil
            }
            for alert in current {
                alerts[alert.kind, default: [:]][alert.subject] = (alert, owner)
            }
            return current.filter { before[$0.kind]?[$0.subject] == nil }
        }
        for alert in begun { log?.warning(alert.line) }
    }

    /// Adds an alert, or replaces the one of its kind and subject.
    ///
    /// - Returns: whether there was none.
    @discardableResult
    package func raise(_ alert: NodeAlert, log: Log? = nil, isError: Bool = false) -> Bool {
        let hasBegun: Bool = alerts.withLock {
            $0[alert.kind, default: [:]].updateValue((alert, nil), forKey: alert.subject) == nil
        }
        guard hasBegun else { return false }
        if isError { log?.error(alert.line) } else { log?.warning(alert.line) }
        return true
    }

    /// Removes an alert.
    ///
    /// - Returns: whether there was one.
    @discardableResult
    package func clear(_ kind: NodeAlert.Kind, subject: String) -> Bool {
        alerts.withLock { $0[kind]?.removeValue(forKey: subject) != nil }
    }

    /// The problem of a subject, if it has an alert.
    package func problem(_ kind: NodeAlert.Kind, subject: String) -> String? {
        alerts.withLock { $0[kind]?[subject]?.alert.problem }
    }

    /// The alerts of a kind, by subject.
    package func all(of kind: NodeAlert.Kind) -> [NodeAlert] {
        alerts.withLock { $0[kind] ?? [:] }.values.map(\.alert).sorted { $0.subject < $1.subject }
    }
}
