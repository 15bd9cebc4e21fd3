import ClusterMetadata
import ClusterPeers
import Configuration
import Scheduling
package import Syscalls

/// What all fetchers of a broker share.
package final class FetcherContext: Sendable {
    let node: Int32
    let settings: ReplicationConfiguration
    let network: any PeerNetwork
    let clock: @Sendable () -> Instant
    package let faults: ReplicaFaultLog
    /// Limits the rate at which this broker fetches for its throttled replicas.
    let throttle = Throttler()
    let balancerThrottle: BalancerThrottle = BalancerThrottle()
    private let state = Lock(State())

    private struct State {
        var addresses: [Int32: [PeerAddress]] = [:]
        var brokerEpoch: Int64 = -1
        var throttledRate = Int64.max
        var fetcherCount: Int?
        var wallTime = Timestamp(rawValue: 0)
        /// The newest one of each partition.
        var truncations: [PartitionKey: Truncation] = [:]
        var whenTruncating: @Sendable () -> Void = {}
        var whenAnswered: @Sendable (Int32, Instant) -> Void = { _, _ in }
    }

    init(
        node: Int32, _ settings: ReplicationConfiguration, network: any PeerNetwork,
        clock: @escaping @Sendable () -> Instant, faults: ReplicaFaultLog
    ) {
        self.node = node
        self.settings = settings
        self.network = network
        self.clock = clock
        self.faults = faults
    }

    // MARK: The cluster

    /// Which of this broker's incarnations the controller has registered.
    var brokerEpoch: Int64 { state.withLock { $0.brokerEpoch } }

    /// How many connections lead to each leader.
    var fetcherCount: Int { state.withLock { $0.fetcherCount } ?? settings.fetchers }

    /// Where to reach a broker; nil if it is not known.
    func addresses(of broker: Int32) -> [PeerAddress]? { state.withLock { $0.addresses[broker] } }

    /// Takes over where brokers can be reached, this broker's epoch, and changed settings.
    func follow(_ image: MetadataImage, listener: String?) {
        balancerThrottle.follow(image, as: node)
        var addresses: [Int32: [PeerAddress]] = [:]
        for broker in image.brokers.values {
            let endpoint = listener.map(broker.endpoint(named:)) ?? broker.endpoints.first
            addresses[broker.id] = endpoint.map { [PeerAddress(host: $0.host, port: $0.port)] }
        }
        let known = addresses
        let epoch = image.brokers[node]?.epoch ?? -1
        func changed(_ name: String) -> Int64? {
            (image.overrides(of: .broker(node))[name] ?? image.overrides(of: .allBrokers)[name])
                .flatMap { Int64($0) }
        }
        let rate = changed("follower.replication.throttled.rate") ?? settings.followerThrottledRate
        let count = changed("num.replica.fetchers").map { Int($0) }
        state.withLock { state in
            state.fetcherCount = count
            state.throttledRate = rate
            state.addresses = known
            state.brokerEpoch = epoch
        }
    }

    /// What the wall clock said last.
    package var wallTime: Timestamp { state.withLock { $0.wallTime } }

    /// Notes the time of the wall clock.
    package func tell(_ wallTime: Timestamp) { state.withLock { $0.wallTime = wallTime } }

    /// Whether more may come to throttled replicas now.
    func allowsThrottled(at now: Instant) -> Bool {
        throttle.allows(rate: state.withLock { $0.throttledRate }, at: now)
    }

    // MARK: Work for others

    /// Calls `body` with each leader that answers a fetch, and the time.
    package func whenAnswered(_ body: @escaping @Sendable (Int32, Instant) -> Void) {
        state.withLock { $0.whenAnswered = body }
    }

    func noteAnswer(of leader: Int32) { state.withLock { $0.whenAnswered }(leader, clock()) }

    /// Calls `body` when there is something to truncate.
    package func whenTruncating(_ body: @escaping @Sendable () -> Void) {
        state.withLock { $0.whenTruncating = body }
    }

    /// Queues a truncation for a thread that may wait.
    package func truncate(_ truncation: Truncation) {
        postpone(truncation)
        state.withLock { $0.whenTruncating }()
    }

    /// Leaves a truncation to the next round of periodic tasks, unless one of a later epoch waits.
    package func postpone(_ truncation: Truncation) {
        let key = PartitionKey(truncation.replica)
        let epoch = truncation.position.leaderEpoch
        state.withLock { state in
            guard state.truncations[key]?.position.leaderEpoch ?? epoch <= epoch else { return }
            state.truncations[key] = truncation
        }
    }

    /// Takes the truncations that are to be done.
    package func takeTruncations() -> [Truncation] {
        state.withLock { state in
            guard !state.truncations.isEmpty else { return [] }
            defer { state.truncations = [:] }
            return state.truncations.sorted { $0.key < $1.key }.map(\.value)
        }
    }
}
