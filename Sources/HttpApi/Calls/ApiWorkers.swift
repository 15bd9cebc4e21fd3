import Scheduling
import Security
import Syscalls

/// The threads of the API; they start when there is work, and make way for the event loops.
final class ApiWorkers: Sendable {
    private struct State {
        /// How many calls of each lane run or wait.
        var calls: [Int] = Endpoint.Lane.allCases.map { _ in 0 }
        var isStopping: Bool = false
    }

    /// By lane.
    private let queues: [WorkQueue] = [
        queue("strom-api", threads: 16), queue("strom-scan", threads: 4),
        queue("strom-produce", threads: 16), queue("strom-keys", threads: 16),
    ]
    /// Has a thread for each stream.
    let streams: WorkQueue
    private let mostStreams: Int
    private let mostInLane: Int
    /// The principal of each stream.
    private let followers: Lock<[Principal]> = Lock([])
    private let state: Monitor<State> = Monitor(State())

    /// The streams and one lane together cannot take all the `places` that the listener has for the API.
    init(places: Int) {
        (mostStreams, mostInLane) = (min(64, places / 3), places / 2)
        streams = Self.queue("strom-follow", threads: mostStreams)
    }

    private static func queue(_ name: String, threads: Int) -> WorkQueue {
        WorkQueue(name: name, .background(threads: threads), execution: .threads)
    }

    var isStopping: Bool { state.withLock { $0.isStopping } }

    func start(in lane: Endpoint.Lane, _ work: @escaping @Sendable () -> Void) throws(ApiError) {
        let hasPlace = state.withLock { state in
            guard state.calls[lane.rawValue] < mostInLane, !state.isStopping else { return false }
            state.calls[lane.rawValue] += 1
            return true
        }
        guard hasPlace else {
            throw isStopping
                ? .stopping : ApiError(503, "too many such calls wait", advice: "Try again.")
        }
        queues[lane.rawValue].add { [self] in
            work()
            state.withLock { $0.calls[lane.rawValue] -= 1 }
            state.wakeAll()
        }
    }

    /// A principal gets no more streams than stay free, so that it cannot keep the others out.
    func beginStream(of principal: Principal) throws(ApiError) {
        let hasPlace = followers.withLock { all in
            guard all.count(where: { $0 == principal }) < mostStreams - all.count else {
                return false
            }
            all.append(principal)
            return true
        }
        guard !hasPlace else { return }
        throw ApiError(
            429, "too many clients follow topics at this broker",
            advice: "Close a live view, or read pages with a cursor.")
    }

    func endStream(of principal: Principal) {
        followers.withLock { all in
            if let index = all.firstIndex(of: principal) { all.remove(at: index) }
        }
    }

    /// Gives the calls two seconds to tell how far they have come.
    func stop() {
        state.withLock { $0.isStopping = true }
        let _: Void? = state.wait(milliseconds: 2000) { $0.calls.max() == 0 ? () : nil }
        for queue in queues + [streams] { queue.stop(waitingMs: 250) }
    }
}
