import ClusterMetadata
import ClusterReplication
import KafkaProtocol
import Syscalls
import Telemetry

/// What other threads tell the service's serial queue: new replicas, and new batches.
///
/// An append wakes the writer only if it has asked for that, so most appends cost one lock.
final class WalInbox: WalObserver {
    /// A new replica, with its partition as the image at `offset` has it.
    typealias Arrival = (replica: Replica, partition: PartitionImage, offset: Offset)

    private struct State {
        var arrivals: [Arrival] = []
        var growth: [PartitionKey: Int] = [:]
        var byteCount: Int = 0
        /// Whether a producer can send nothing more before the next upload.
        var isAwaited: Bool = false
        var alarm: (byteCount: Int, wake: @Sendable () -> Void)?
        var isRoundQueued: Bool = false
    }

    /// The bytes that are appended and not confirmed; it changes only under the lock of ``state``.
    private let backlog: Tally = Tally()
    private let room: CacheRoom
    private let state: Lock<State> = Lock(State())

    init(_ room: CacheRoom) { self.room = room }

    /// The backlog lies in the cache, which must not fill the disk while the store is away, or the writer lags.
    var isFull: Bool { backlog.value > room.forBacklog }

    /// Takes the writer's count of what it has not confirmed.
    func setBacklog(_ byteCount: Int) {
        state.withLock { backlog.set(byteCount + $0.byteCount) }
    }

    /// The batch is reported at the end of the loop's turn, which then wakes the writer.
    func producerWaits() { state.withLock { $0.isAwaited = true } }

    func replicaChanged(_ replica: Replica, byteCount: Int) {
        let key = PartitionKey(replica)
        wakeIfDue { state in
            state.growth[key, default: 0] += byteCount
            state.byteCount += byteCount
            backlog.add(byteCount)
        }
    }

    /// Calls `wake` once, when replicas have changed by at least so many bytes since ``takeGrowth()``.
    func setAlarm(atByteCount count: Int, _ wake: @escaping @Sendable () -> Void) {
        wakeIfDue { $0.alarm = (count, wake) }
    }

    private func wakeIfDue(after change: (inout State) -> Void) {
        let wake: (@Sendable () -> Void)? = state.withLock { state in
            change(&state)
            let isDue: Bool =
                !state.growth.isEmpty
                && (state.isAwaited || state.byteCount >= state.alarm?.byteCount ?? .max)
            return isDue ? state.alarm.take()?.wake : nil
        }
        wake?()
    }

    /// Returns the new bytes of each replica that has changed, and whether a producer waits for their upload.
    func takeGrowth() -> (growth: [PartitionKey: Int], isAwaited: Bool) {
        state.withLock { state in
            state.byteCount = 0
            return (
                exchange(&state.growth, with: Dictionary(minimumCapacity: state.growth.count)),
                exchange(&state.isAwaited, with: false)
            )
        }
    }

    func add(_ replica: Replica, of partition: PartitionImage, at offset: Offset) {
        state.withLock { $0.arrivals.append((replica, partition, offset)) }
    }

    /// Returns the replicas of the images up to this one, all of which have taken their roles.
    func takeArrivals(upTo offset: Offset) -> [Arrival] {
        state.withLock { state in
            defer { state.arrivals.removeAll { $0.offset <= offset } }
            return state.arrivals.filter { $0.offset <= offset }
        }
    }

    /// Returns whether the caller must queue a round of the service, because none is waiting.
    func requestRound() -> Bool { state.withLock { !exchange(&$0.isRoundQueued, with: true) } }

    func beginRound() { state.withLock { $0.isRoundQueued = false } }
}
