import Scheduling
import Syscalls

/// Requests of one kind that wait for their answers: how many there may be, and which thread works for them.
final class RouteLane: Sendable {
    private let freePlaces: Lock<Int>
    /// Nil if the work begins on the thread of the socket.
    private let queue: WorkQueue?

    /// The place of one request, until this is dropped.
    final class Place: Sendable {
        private let lane: RouteLane

        fileprivate init(in lane: RouteLane) { self.lane = lane }

        deinit { lane.freePlaces.withLock { $0 += 1 } }
    }

    init(places: Int, _ queue: WorkQueue?) {
        freePlaces = Lock(places)
        self.queue = queue
    }

    /// Starts work, which keeps its place for as long as its request waits.
    ///
    /// - Returns: false if all places are taken.
    func start(_ work: @escaping @Sendable (Place) -> Void) -> Bool {
        let isFree = freePlaces.withLock { free in
            guard free > 0 else { return false }
            free -= 1
            return true
        }
        guard isFree else { return false }
        let place = Place(in: self)
        if let queue { queue.add { work(place) } } else { work(place) }
        return true
    }

    func stop() { queue?.stop() }
}
