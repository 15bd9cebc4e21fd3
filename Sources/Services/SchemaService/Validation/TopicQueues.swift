import Bytes
import Scheduling
import Syscalls

/// Runs work on a queue, one piece of a topic at a time; topics take turns.
///
/// So a topic whose pieces take long keeps one thread at most.
final class TopicQueues: Sendable {
    typealias Work = @Sendable () -> Void

    private let queue: WorkQueue
    /// For each topic with a piece that is queued or running, the pieces that wait for that one.
    private let lanes = Lock<[Uuid: ArraySlice<Work>]>([:])

    init(_ kind: WorkQueue.Kind, _ execution: Execution) {
        queue = WorkQueue(name: "strom-validate", kind, execution: execution)
    }

    /// Any thread may add work; `atFront` makes it the topic's next piece.
    func add(for topic: Uuid, atFront: Bool, _ work: @escaping Work) {
        let isFirst = lanes.withLock { lanes in
            guard let place = atFront ? lanes[topic]?.startIndex : lanes[topic]?.endIndex else {
                lanes[topic] = []
                return true
            }
            lanes[topic]?.insert(work, at: place)
            return false
        }
        if isFirst { start(work, for: topic) }
    }

    private func start(_ work: @escaping Work, for topic: Uuid) {
        queue.add { [self] in
            work()
            let next: Work? = lanes.withLock { lanes in
                precondition(lanes[topic] != nil, "a topic's work has run outside its lane")
                if let next = lanes[topic]?.popFirst() { return next }
                lanes[topic] = nil
                return nil
            }
            if let next { start(next, for: topic) }
        }
    }

    /// Drops the work that has not begun, and waits for the rest.
    func stop() { queue.stop() }
}
