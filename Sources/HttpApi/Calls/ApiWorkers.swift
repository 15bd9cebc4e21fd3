import Scheduling
import Security
import Syscalls

/// The threads of the API; they start when there is work, and make way for the event loops.
final class ApiWorkers: Sendable {
    private let calls: WorkQueue = queue("strom-api", threads: 16)
    private let scans: WorkQueue = queue("strom-scan", threads: 4)
    /// Has a thread for each stream.
    let streams: WorkQueue = queue("strom-follow", threads: mostStreams)
    /// The principal of each stream.
    private let followers: Lock<[Principal]> = Lock([])
    private let stopping: Lock<Bool> = Lock(false)

    private static let mostStreams: Int = 64

    private static func queue(_ name: String, threads: Int) -> WorkQueue {
        WorkQueue(name: name, .background(threads: threads), execution: .threads)
    }

    var isStopping: Bool { stopping.withLock { $0 } }

    func start(in lane: Endpoint.Lane, _ work: @escaping @Sendable () -> Void) {
        (lane == .scans ? scans : calls).add(work)
    }

    /// A principal gets no more streams than stay free, so that it cannot keep the others out.
    func beginStream(of principal: Principal) throws(ApiError) {
        let hasPlace = followers.withLock { all in
            guard all.count(where: { $0 == principal }) < Self.mostStreams - all.count else {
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

    /// Does not wait for a call that waits for another node.
    func stop() {
        stopping.withLock { $0 = true }
        for queue in [calls, scans, streams] { queue.stop(waitingMs: 300) }
    }
}
