import Configuration
import KafkaProtocol
import Raft
package import Syscalls

/// The way of a broker into a cluster of several nodes, and out of it.
extension LocalBroker {
    /// Takes part in the cluster.
    ///
    /// On return clients can use the broker.
    ///
    /// It waits as long as it takes: until a majority of the voters runs, until this node has the
    /// metadata, and until the controller has registered the broker.
    ///
    /// With `isNew` the broker has never taken part. Then another broker with its id is an error, and not
    /// an earlier life of this one. So is a cluster with tiered records, if this broker has no object store.
    ///
    /// A broker may wait for the wrong cluster: `isElsewhere` is asked now and then
    /// whether the other nodes belong to another one. That ends the wait only if the broker has no metadata yet.
    ///
    /// - Throws: ``ClusterError/duplicateBroker``, ``ClusterError/inconsistentClusterID``,
    ///   ``ClusterError/invalidConfig(_:)`` for the missing store, and errors of the disk.
    package func join(
        isNew: Bool, now: Timestamp, isElsewhere: () -> Bool = { false }
    ) throws(ClusterError) {
        seekQuorum()
        while !quorum.isCaughtUp(within: 10_000) {
            if let failure { throw failure }
            if isElsewhere(), image.offset < .zero { throw .inconsistentClusterID }
            notices.waits(for: "a majority of the voters of the metadata quorum")
        }
        // A voter that the settings name may have replaced its disk.
        let isStranger = isNew && configuration.quorum.voters[nodeID] == nil
        storeClusterNodes()
        try takeUpLife(isStranger: isStranger)
        while configuration.roles.isBroker, !member.wait(for: .active, milliseconds: 10_000) {
            if let failure { throw failure }
            if member.isDuplicate {
                guard !isStranger else { throw .duplicateBroker }
                Thread.sleep(milliseconds: 100)
                continue
            }
            notices.waits(for: "the controller to register this broker")
        }
        serveClients(now: now)
    }

    // MARK: The steps of a join, none of which waits

    /// Looks for the other voters.
    package func seekQuorum() { quorum.tick(mayWait: true) }

    /// Whether this node has the metadata, so that ``takeUpLife(isStranger:)`` can follow.
    package var hasMetadata: Bool { quorum.isCaughtUp(within: 0) }

    /// Opens the replicas of a broker, and asks the controller to register it.
    ///
    /// A stranger needs the cluster's object store: it could never catch up with a tiered partition otherwise.
    package func takeUpLife(isStranger: Bool = false) throws(ClusterError) {
        try publisher.begin(threads: configuration.logs.recoveryThreads)
        member.note(metadataOffset: image.offset)
        guard configuration.roles.isBroker else { return }
        if isStranger, hosting.tier == nil, !image.someTieredPartitions(atMost: 1).isEmpty {
            throw .invalidConfig(
                "the cluster keeps records in an object store, and this broker has none")
        }
        member.change { life, now in life.begin(at: now) }
    }

    /// Whether the controller lets this broker take part, so that ``serveClients(now:)`` can follow.
    package var isAccepted: Bool {
        !configuration.roles.isBroker || member.wait(for: .active, milliseconds: 0)
    }

    /// Lets clients use the broker.
    package func serveClients(now: Timestamp) {
        if configuration.roles.isBroker { askForProducerIDs(now: now) }
        serving.withLock { $0 = true }
        post(.image(image))
    }

    /// Hands over what this broker does for the cluster, as far as others can take it, within some
    /// seconds.
    package func leave() {
        serving.withLock { $0 = false }
        guard isClustered else { return }
        member.change { life, now in life.leave(at: now) }
        let end = clock().advanced(byMilliseconds: Self.longestLeaveMs)
        // Without a majority nobody can take over, as when all nodes are stopped at the same time.
        while clock() < end, quorum.canHaveMajority {
            if member.wait(for: .ended, milliseconds: 20) { break }
        }
        quorum.retire(within: Self.longestHandoverMs)
    }

    private static let longestLeaveMs: Int64 = 3_000
    private static let longestHandoverMs: Int64 = 500

    /// Whether there are other nodes.
    var isClustered: Bool {
        quorum.hasOtherVoters || image.brokers.keys.contains { $0 != nodeID }
            || image.controllers.keys.contains { $0 != nodeID }
    }
}
