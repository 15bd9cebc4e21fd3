import ClusterController
import ClusterMetadata
import ClusterRaft
import KafkaProtocol
import Syscalls
import Telemetry

/// Lets a decision wait until this node's image has every change that was acknowledged before.
///
/// A client hears that a setting is changed when the controller and one broker have it. Any other broker can be late, by
/// milliseconds or for as long as its disk hangs. That does no harm to a decision that the next image corrects. But a
/// deleted segment or the start of a share group stays, so such a decision passes this barrier first, and reads its
/// settings afterwards. The barrier asks the controller how far the metadata is committed, and waits for that image, as
/// a read does in Raft (§8).
///
/// One round runs at a time, and serves all who asked before it began. The only voter needs none.
///
/// Without a quorum no round succeeds. Reads, writes and deliveries must outlast that, so what they depend on goes on
/// once the broker has lost its controller (``BrokerCore/hasLostController``).
final class MetadataBarrier: Sendable {
    typealias Waiter = @Sendable (Bool) -> Void

    private struct State {
        var waiting: [Waiter] = []
        var isRunning: Bool = false
        var hasFailed: Bool = false
    }

    private let state: Lock<State> = Lock(State())

    /// A round outlasts the election of a controller.
    private static let roundMs: Int64 = 5000

    fileprivate func add(_ waiter: @escaping Waiter, on core: BrokerCore) {
        let wasRunning: Bool = state.withLock { state in
            state.waiting.append(waiter)
            return exchange(&state.isRunning, with: true)
        }
        if !wasRunning { runRound(on: core) }
    }

    private func runRound(on core: BrokerCore) {
        let waiters: [Waiter] = state.withLock { exchange(&$0.waiting, with: []) }
        let now: Instant = core.clock()
        let time: Range<Instant> = now..<now.advanced(byMilliseconds: Self.roundMs)
        core.readMetadataEnd(during: time) { [self, weak core] end in
            guard let core else { return }
            wait(for: end, during: time, waiters, on: core)
        }
    }

    private func wait(
        for end: Offset?, during time: Range<Instant>, _ waiters: [Waiter], on core: BrokerCore
    ) {
        let isCurrent: Bool = end.map { core.image.end >= $0 } ?? false
        guard isCurrent || core.clock() >= time.upperBound else {
            return core.retry(since: time.lowerBound) { [self] core in
                wait(for: end, during: time, waiters, on: core)
            }
        }
        let (hadFailed, hasMore) = state.withLock { state in
            state.isRunning = !state.waiting.isEmpty
            return (exchange(&state.hasFailed, with: !isCurrent), state.isRunning)
        }
        if hadFailed == isCurrent { report(isCurrent: isCurrent, to: core.brokerLog.log) }
        for waiter in waiters { waiter(isCurrent) }
        if hasMore { runRound(on: core) }
    }

    private func report(isCurrent: Bool, to log: Log) {
        guard !isCurrent else { return log.info("this node knows the latest settings again") }
        log.warning(
            "this node may lack the latest settings; uploads wait, and so do retention and compaction while there is room"
        )
    }
}

extension BrokerCore {
    /// Whether no change can be acknowledged before this node's image has it.
    package var decidesAlone: Bool {
        !isClustered || controller.isActive && !quorum.hasOtherVoters
    }

    /// Waits until ``image`` and the replicas have every change that was acknowledged before this call.
    ///
    /// `done` is called once, on any thread, and must not wait. It gets false if that takes some seconds, because no
    /// controller answers or this node cannot follow it.
    package func catchUpMetadata(_ done: @escaping @Sendable (Bool) -> Void) {
        decidesAlone ? done(true) : barrier.add(done, on: self)
    }

    /// Whether no controller has answered this broker for a whole session.
    ///
    /// Either there is no quorum, and no setting can change. Or the controller has fenced this broker, and has given its
    /// partitions to other replicas, which acknowledge nothing that it decides.
    package var hasLostController: Bool {
        !decidesAlone && storage.disks.metadataFault != .hanging
            && doubt.hasLostController(at: clock())
    }

    /// As ``catchUpMetadata(_:)``, but a broker that has lost its controller goes on with the image that it has.
    package func catchUpMetadataUnlessLost(_ done: @escaping @Sendable (Bool) -> Void) {
        guard !hasLostController else { return done(true) }
        catchUpMetadata { [weak self] isCurrent in
            done(isCurrent || self?.hasLostController == true)
        }
    }
}
