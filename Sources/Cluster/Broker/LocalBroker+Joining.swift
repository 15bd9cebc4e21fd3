import ClusterAlerts
package import ClusterMetadata
import ClusterRaft
import Configuration
import KafkaProtocol
import Syscalls

/// What ``Joining`` does to the broker.
extension LocalBroker {
    /// Opens the replicas of a broker, and asks the controller to register it.
    ///
    /// A stranger needs the cluster's object store: it could never catch up with a tiered partition otherwise.
    func register(isStranger: Bool) throws(ClusterError) {
        try reconciler.abandonedHistory.judge(by: quorum.admission.history, brokerLog.log)
        if reconciler.abandonedHistory.isPending { member.noteAbandonedHistory() }
        try publisher.begin(threads: configuration.logs.recoveryThreads)
        noteHistory()
        quorum.admission.history.storeBirth()
        member.note(metadataOffset: image.offset)
        guard configuration.roles.isBroker else { return }
        if isStranger, configuration.tier == nil, image.hasTieredPartitions {
            throw .invalidConfig(
                "the cluster keeps records in an object store, and this broker has none")
        }
        member.change { lifecycle, now in lifecycle.begin(at: now) }
    }

    /// Whether the controller lets this broker take part, so that ``serveClients(now:)`` can follow.
    var isAccepted: Bool {
        !configuration.roles.isBroker || member.wait(for: .active, milliseconds: 0)
    }

    /// Lets clients use the broker.
    func serveClients(now: Timestamp) {
        if configuration.roles.isBroker { askForProducerIDs(now: now) }
        serving.withLock { $0 = true }
        post(.image(image))
    }

    /// Whether an image of this broker has the users and ACLs that were committed when the node started.
    ///
    /// The first users of a new cluster come together with its feature levels.
    package func isCaughtUp(in image: MetadataImage) -> Bool {
        !publisher.isHeld && !image.features.isEmpty
    }

    /// Whether there are other nodes.
    var isClustered: Bool {
        quorum.hasOtherVoters || image.brokers.keys.contains { $0 != nodeID }
            || image.controllers.keys.contains { $0 != nodeID }
    }
}
