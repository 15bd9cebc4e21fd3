import ClusterController
package import ClusterMetadata
import ClusterRaft
import Configuration
import KafkaProtocol
package import Syscalls
import Telemetry

/// The way of a broker into a cluster of several nodes.
///
/// It takes until a majority of the voters runs, this node has the metadata, and the controller has registered the
/// broker. No step waits for that, so one thread can drive many brokers.
package struct Joining {
    private enum Stage {
        case seeking, succeeding, registering, done
    }

    private let broker: LocalBroker
    private var core: BrokerCore { broker.core }
    /// Whether the cluster has never had a broker with this id; a voter that the settings name may have replaced its disk.
    private var isStranger: Bool
    private var stage = Stage.seeking
    /// Whether a refusal has made the broker ask for the id of the others' cluster.
    private var hasComparedIDs = false
    private var waits: WaitLog
    /// When the other nodes are asked next for the id of their cluster.
    private var nextCheck: Instant

    private static let checkMs: Int64 = 10_000

    /// Begins to look for the other voters.
    ///
    /// With `isNew` the broker has never taken part. Then another broker with its id is an error, and not
    /// an earlier incarnation of this one. So is a cluster that one of its services refuses.
    package init(_ broker: LocalBroker, isNew: Bool) {
        self.broker = broker
        isStranger = isNew && broker.configuration.quorum.voters[broker.nodeID] == nil
        waits = WaitLog(of: broker.core, firstMs: 2_000)
        nextCheck = broker.core.clock().advanced(byMilliseconds: Self.checkMs)
        MissingCredentials.report(broker.core)
        broker.quorum.tick(mayWait: true)
    }

    /// Takes the steps that are possible now.
    ///
    /// A broker may wait for the wrong cluster: `isElsewhere` is asked now and then
    /// whether the other nodes belong to another one. That ends the wait only if the broker has no metadata yet.
    ///
    /// - Returns: whether clients can use the broker.
    /// - Throws: ``ClusterError/duplicateBroker``, ``ClusterError/inconsistentClusterID``,
    ///   ``ClusterError/invalidConfig(_:)`` for the missing store, and errors of the disk.
    package mutating func advance(
        now: Timestamp, isElsewhere: () -> Bool
    ) throws(ClusterError) -> Bool {
        if let failure = broker.failure { throw failure }
        if stage == .seeking { try seek(isElsewhere) }
        if stage == .succeeding { try register() }
        if stage == .registering { try awaitRegistration(now: now) }
        return stage == .done
    }

    /// Waits until it is worth calling ``advance(now:isElsewhere:)`` again.
    package func wait() {
        if stage == .seeking {
            _ = broker.quorum.isCaughtUp(within: 100)
        } else if !core.member.wait(for: .active, milliseconds: 100), core.member.isDuplicate {
            Thread.sleep(milliseconds: 20)
        }
    }

    private mutating func seek(_ isElsewhere: () -> Bool) throws(ClusterError) {
        guard broker.quorum.isCaughtUp(within: 0) else {
            try heedRefusals(isElsewhere)
            if takeCheck(), isElsewhere(), broker.image.offset < .zero {
                throw .inconsistentClusterID
            }
            return waits.note(.metadata)
        }
        broker.nodesWriter.storeClusterNodes()
        try openReplicas()
        stage = .succeeding
    }

    /// Ends the wait of a new node whose ids the others refuse.
    private mutating func heedRefusals(_ isElsewhere: () -> Bool) throws(ClusterError) {
        let refusals = broker.quorum.admission.refusals
        if isStranger, refusals.duplicateMs != nil { throw .duplicateBroker }
        guard !hasComparedIDs, refusals.hasMetOtherCluster, broker.image.offset < .zero else {
            return
        }
        hasComparedIDs = true
        if isElsewhere() { throw .inconsistentClusterID }
    }

    private mutating func awaitRegistration(now: Timestamp) throws(ClusterError) {
        if isAccepted {
            stage = .done
            return serveClients(now: now)
        }
        if core.member.isDuplicate, isStranger { throw .duplicateBroker }
        waits.note(.registration)
    }

    /// Opens the replicas of a broker, and checks that it fits into the cluster.
    private mutating func openReplicas() throws(ClusterError) {
        try core.storage.abandonedHistory.judge(
            by: core.quorum.admission.history, core.brokerLog.log)
        if core.storage.abandonedHistory.isPending { core.member.noteAbandonedHistory() }
        try core.publisher.begin(threads: core.configuration.logs.recoveryThreads)
        core.member.note(core.storage.losses.report)
        broker.admission.noteHistory()
        core.quorum.admission.history.storeBirth()
        core.member.note(metadataOffset: core.image.offset)
        if core.image.isMigrating { try joinMigration() }
        guard core.configuration.roles.isBroker else { return }
        CordonReporter.report(for: core, now: core.wallTime)
        if isStranger {
            for service in broker.services { try service.checkFirstJoin(of: core.image) }
        }
    }

    private mutating func joinMigration() throws(ClusterError) {
        try core.image.refuseUnknownLevels()
        guard core.image.metadataVersion >= SupportedFeature.metadataVersionWithDirectories else {
            throw .unsupported("A cluster of Apache Kafka needs metadata.version 3.7-IV2 or later")
        }
        let succeedsKafka = KafkaSuccession(of: core.nodeID, in: core.image) != nil
        core.member.noteMigration(succeedingKafka: succeedsKafka)
        // After a restart Kafka's controller calls any broker a duplicate, until the old session is over.
        if core.image.brokers[core.nodeID]?.isFenced == true || succeedsKafka { isStranger = false }
        core.brokerLog.log.info(
            "the cluster can go back to Apache Kafka until `strom migrate finish`")
    }

    /// Asks the controller to register a broker, once a predecessor of Kafka's is out of the way.
    private mutating func register() throws(ClusterError) {
        guard core.configuration.roles.isBroker else { return stage = .registering }
        if let succession = KafkaSuccession(of: core.nodeID, in: core.image) {
            // A controller does not fence the broker with its own id.
            guard succession.hasEnded || core.controller.isActive else {
                return waits.note(.predecessor)
            }
            try succession.check(beside: core.member.registration.directories)
        }
        stage = .registering
        core.member.change { lifecycle, now in lifecycle.begin(at: now) }
    }

    /// Whether the controller lets this broker take part.
    private var isAccepted: Bool {
        !core.configuration.roles.isBroker || core.member.wait(for: .active, milliseconds: 0)
    }

    /// Lets clients use the broker.
    private func serveClients(now: Timestamp) {
        if core.configuration.roles.isBroker { broker.producerIDs.askForProducerIDs(now: now) }
        core.storage.losses.endReport(core.replicas)
        core.member.note(LossReport())
        core.hasJoined = true
        broker.post(.image(core.image))
    }

    /// Whether it is time to ask the other nodes for the id of their cluster.
    private mutating func takeCheck() -> Bool {
        let now = core.clock()
        guard now >= nextCheck else { return false }
        nextCheck = now.advanced(byMilliseconds: Self.checkMs)
        return true
    }
}
