import ClusterMetadata
import KafkaMessages
import Syscalls

/// The requests that wait for other brokers.
///
/// A write may take minutes, and a machine that loses its power closes no connection. So a request also ends when its
/// broker is fenced or has started again.
final class AwaitedBrokers: Sendable {
    private struct Request {
        let node: Int32
        let epoch: Int64?
        let done: Reply
    }

    private let state = Lock<(count: Int, requests: [Int: Request])>((0, [:]))

    /// Makes the callback for a broker's answer; `done` gets that answer or an error, once.
    func expect(_ node: Int32, in image: MetadataImage, _ done: @escaping Reply) -> Reply {
        let request = Request(node: node, epoch: image.brokers[node]?.epoch, done: done)
        let number = state.withLock { state in
            state.count += 1
            state.requests[state.count] = request
            return state.count
        }
        return { [weak self] in self?.end(number, with: $0) }
    }

    /// Ends the requests for the brokers that are gone.
    func review(against image: MetadataImage) {
        for (number, request) in state.withLock({ $0.requests }).sorted(by: { $0.key < $1.key }) {
            let broker = image.brokers[request.node]
            guard broker?.isFenced != false || broker?.epoch != request.epoch else { continue }
            end(number, with: AskLakeResponse(.transient("broker \(request.node) is gone")))
        }
    }

    private func end(_ number: Int, with response: AskLakeResponse) {
        state.withLock { $0.requests.removeValue(forKey: number) }?.done(response)
    }
}
