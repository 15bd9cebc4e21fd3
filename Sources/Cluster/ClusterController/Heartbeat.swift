package import Bytes
import ClusterMetadata
package import KafkaProtocol

/// The message by which a broker keeps its session alive and reports its progress to the controller (KIP-631).
package struct Heartbeat: Sendable {
    package let broker: Int32
    package let epoch: Int64
    /// The last record of the metadata log that the broker has replayed.
    package let metadataOffset: Offset
    package let wantsFence: Bool
    package let wantsShutdown: Bool
    /// Data directories that have failed since the broker was started.
    package let offlineDirectories: [Uuid]
    /// Data directories that are cordoned; nil if the broker does not say.
    package let cordonedDirectories: [Uuid]?
    package let disks: DiskReport
    package let peers: PeerReport

    package init(
        broker: Int32, epoch: Int64, metadataOffset: Offset, wantsFence: Bool = false,
        wantsShutdown: Bool = false, offlineDirectories: [Uuid] = [],
        cordonedDirectories: [Uuid]? = nil, disks: DiskReport = .sound,
        peers: PeerReport = PeerReport()
    ) {
        self.broker = broker
        self.epoch = epoch
        self.metadataOffset = metadataOffset
        self.wantsFence = wantsFence
        self.wantsShutdown = wantsShutdown
        self.offlineDirectories = offlineDirectories
        self.cordonedDirectories = cordonedDirectories
        self.disks = disks
        self.peers = peers
    }

    /// What the broker is told.
    package struct Answer: Sendable, Equatable {
        /// Whether it has replayed its own registration.
        package let isCaughtUp: Bool
        package let isFenced: Bool
        /// Whether it may end now: nobody needs it.
        package let mayEnd: Bool
    }
}

/// How a broker takes part.
enum BrokerState {
    case fenced
    case serving
    /// The broker waits until other brokers lead its partitions and have learned of the change.
    case shuttingDown
    /// It may end.
    case ended
}

extension Heartbeat {
    /// Returns the state to which the caller must move the broker; `others` are the other active brokers.
    ///
    /// `leadsSomething` can be slow, so it is called only when the result depends on it.
    func nextState(
        of before: BrokerImage, beside others: some Sequence<Int32>, sessions: BrokerSessions,
        leadsSomething: () -> Bool
    ) -> BrokerState {
        guard !before.isFenced else {
            if wantsShutdown { return .ended }
            return wantsFence || !isCaughtUp(with: before) ? .fenced : .serving
        }
        guard !sessions.isShuttingDown(broker) else {
            return !leadsSomething() && sessions.mayEnd(broker, others: others)
                ? .ended : .shuttingDown
        }
        guard !wantsFence else { return wantsShutdown ? .ended : .fenced }
        guard wantsShutdown else { return .serving }
        return leadsSomething() ? .shuttingDown : .ended
    }

    /// A broker's epoch is the offset of its registration.
    func isCaughtUp(with registration: BrokerImage) -> Bool {
        metadataOffset.rawValue >= registration.epoch
    }
}
