import Syscalls
import Telemetry

/// Passes clients' metrics, and the request to stop, from the event loops to the thread that pushes.
final class Outbox: Sendable {
    private struct State {
        var queue: PushQueue
        var isClosed: Bool = false
        /// Until when a stop may wait for the last push; nil if the collector is slow, or nothing more is sent.
        var quickUntil: Instant?
    }

    let counts: OtlpCounts = OtlpCounts()
    let account: ServiceAccount
    private let state: Monitor<State>

    /// A stop waits so long for the last push, and only for a collector that has answered within this time.
    static let quickMs: Int64 = 250

    init(limit: Int, _ account: ServiceAccount) {
        self.account = account
        state = Monitor(State(queue: PushQueue(limit: limit)))
    }

    func add(_ metrics: [UInt8], from sender: Int) {
        state.withLock { state in
            let before = state.queue.byteCount
            counts.dropped.add(state.queue.add(metrics, from: sender))
            account.enter(state.queue.byteCount - before)
        }
        state.wakeAll()
    }

    /// Takes the oldest pushes, for one request.
    func take() -> [[UInt8]] {
        state.withLock { state in
            let before = state.queue.byteCount
            let pushes = state.queue.take(upTo: Collector.requestByteCount)
            account.enter(state.queue.byteCount - before)
            return pushes
        }
    }

    /// Waits until a time, or until there are pushes if `orPushes`; returns false once the service ends.
    func wait(until time: Instant, orPushes: Bool) -> Bool {
        let isOpen: Bool? = state.wait(milliseconds: max(time.milliseconds(since: .now()) + 1, 0)) {
            state in
            state.isClosed ? false : orPushes && state.queue.byteCount > 0 ? true : nil
        }
        return isOpen ?? true
    }

    func noteQuick(until time: Instant?) {
        state.withLock { $0.quickUntil = time }
        state.wakeAll()
    }

    /// Ends the service.
    func close() {
        state.withLock { $0.isClosed = true }
        state.wakeAll()
        let _: Bool? = state.wait(milliseconds: Self.quickMs) { state in
            guard let end = state.quickUntil, Instant.now() < end else { return true }
            return nil
        }
    }
}
