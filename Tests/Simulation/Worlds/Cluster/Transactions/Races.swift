internal import ClusterPeers
internal import SimulationCore

/// How likely it is that the work of a transaction between two brokers is overtaken.
struct Races: Sendable {
    /// A request with markers, or one that verifies a batch, takes seconds to arrive.
    var slowRequests: Double = 0
    /// Its answer does.
    var slowAnswers: Double = 0
    /// Its connection breaks, and it arrives all the same, after its sender has given it up.
    var strayRequests: Double = 0
    /// The thread that drives the markers is not scheduled for a while.
    var slowRounds: Double = 0
}

extension ClusterStage {
    /// Lets such a request or its answer be late; `send` takes the connection to use, if not the usual one.
    func race<Answer: Sendable>(
        _ races: Races, from origin: ConnectionEnd, to address: PeerAddress,
        _ completion: @escaping @Sendable (Result<Answer, PeerFailure>) -> Void,
        send:
            @escaping @Sendable (
                SimulatedConnection?, @escaping @Sendable (Result<Answer, PeerFailure>) -> Void
            ) -> Void
    ) {
        @Sendable func delay(_ chance: Double) -> Int64 {
            draw { $0.happens(chance) ? Int64($0.number(in: 50_000..<1_500_000)) : 10 }
        }
        guard !draw({ $0.happens(races.strayRequests) }) else {
            later(delay(1)) { [self] in
                let connection = SimulatedConnection(to: address, on: self)
                send(connection) { _ in connection.close() }
            }
            return add(origin.event { _ in completion(.failure(.disconnected)) }, after: 10)
        }
        let departure = origin.event { [self] _ in
            send(nil) { [self] result in
                add(origin.event { _ in completion(result) }, after: delay(races.slowAnswers))
            }
        }
        add(departure, after: delay(races.slowRequests))
    }
}
