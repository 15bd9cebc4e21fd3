import Configuration
import KafkaProtocol
import Raft
package import Syscalls

/// The way of a broker into a cluster of several nodes.
///
/// It takes until a majority of the voters runs, this node has the metadata, and the controller has registered the
/// broker. No step waits for that, so one thread can drive many brokers.
package struct Joining {
    private enum Stage {
        case seeking, registering, done
    }

    private let broker: LocalBroker
    /// Whether the cluster has never had a broker with this id; a voter that the settings name may have replaced its disk.
    private let isStranger: Bool
    private var stage = Stage.seeking
    /// When the log says next what the broker waits for.
    private var nextNotice: Instant

    private static let noticeMs: Int64 = 10_000

    /// Begins to look for the other voters.
    ///
    /// With `isNew` the broker has never taken part. Then another broker with its id is an error, and not
    /// an earlier life of this one. So is a cluster with tiered records, if this broker has no object store.
    package init(_ broker: LocalBroker, isNew: Bool) {
        self.broker = broker
        isStranger = isNew && broker.configuration.quorum.voters[broker.nodeID] == nil
        nextNotice = broker.clock().advanced(byMilliseconds: Self.noticeMs)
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
        if stage == .registering { try awaitRegistration(now: now) }
        return stage == .done
    }

    /// Rests until it is worth calling ``advance(now:isElsewhere:)`` again.
    package func rest() {
        if stage == .seeking {
            _ = broker.quorum.isCaughtUp(within: 100)
        } else if !broker.member.wait(for: .active, milliseconds: 100), broker.member.isDuplicate {
            Thread.sleep(milliseconds: 20)
        }
    }

    private mutating func seek(_ isElsewhere: () -> Bool) throws(ClusterError) {
        guard broker.quorum.isCaughtUp(within: 0) else {
            guard takeNotice() else { return }
            if isElsewhere(), broker.image.offset < .zero { throw .inconsistentClusterID }
            return broker.notices.waits(for: "a majority of the voters of the metadata quorum")
        }
        broker.storeClusterNodes()
        try broker.takeUpLife(isStranger: isStranger)
        stage = .registering
        nextNotice = broker.clock().advanced(byMilliseconds: Self.noticeMs)
    }

    private mutating func awaitRegistration(now: Timestamp) throws(ClusterError) {
        if broker.isAccepted {
            stage = .done
            return broker.serveClients(now: now)
        }
        if broker.member.isDuplicate {
            if isStranger { throw .duplicateBroker }
        } else if takeNotice() {
            broker.notices.waits(for: "the controller to register this broker")
        }
    }

    /// Whether a line of the log is due.
    private mutating func takeNotice() -> Bool {
        let now = broker.clock()
        guard now >= nextNotice else { return false }
        nextNotice = now.advanced(byMilliseconds: Self.noticeMs)
        return true
    }
}
