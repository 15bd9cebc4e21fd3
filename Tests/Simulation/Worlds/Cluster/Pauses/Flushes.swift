internal import ClusterPeers
internal import Configuration
internal import SimulationCore

/// Two producers of librdkafka that flush just after a broker has fallen silent, and then send nothing more.
///
/// They wait for that broker, so only a hint in the survivors' answers to this one batch can release them. The
/// idempotent one, which stands for a producer that commits too, must get it. The other must not, because the silent
/// broker keeps a partition with one replica.
struct Flushes {
    private let idempotent: [DirectClient]
    private let plain: [DirectClient]

    /// Beyond the ids of the trial's own clients.
    private static let firstID: Int = 100

    init(in trial: Trial, on stage: ClusterStage) {
        func flush(isIdempotent: Bool) -> [DirectClient] {
            [trial.leader, trial.third].enumerated().map { index, node in
                let client: DirectClient = DirectClient(
                    Self.firstID + (isIdempotent ? 0 : 1),
                    .writes(acks: -1, isIdempotent: isIdempotent), of: trial.usual,
                    Int32(index + 1),
                    software: "librdkafka 2.16.0",
                    at: PeerAddress(host: node.address.host, port: node.address.port), on: stage)
                client.proceed()
                client.stop()
                return client
            }
        }
        idempotent = flush(isIdempotent: true)
        plain = flush(isIdempotent: false)
    }

    /// PA8, PA9: checks the answers, once the silent broker is withdrawn.
    func check(in world: ClusterWorld) throws {
        let all: [DirectClient] = idempotent + plain
        defer { for client in all { client.close() } }
        try world.wait("a flush gets no answer", breaking: "PA9", seconds: 1) {
            all.allSatisfy(\.isDone)
        }
        try hold(
            "PA9", idempotent.contains { $0.nudgeCount > 0 }, "a producer that flushes gets no hint"
        )
        try hold(
            "PA8", plain.allSatisfy { $0.nudgeCount == 0 },
            "a producer without idempotence gets a hint, although the silent broker keeps a partition"
        )
    }
}
