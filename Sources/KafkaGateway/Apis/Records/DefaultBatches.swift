import ClusterReplication
import KafkaProtocol
import LogEngine
import Syscalls

/// Notices a Java producer that its default batch size holds back, and tells the log once.
///
/// The producer has five batches of a partition in flight. Where each waits for an object store, that is about 300 kB/s.
/// Batches that are full show that it has more to send.
struct DefaultBatches {
    /// The full batches since the last look; nil after the warning.
    private var count: Int? = 0

    /// The sizes of a batch that has reached `batch.size=16384`, with or without compression.
    static var fullBytes: ClosedRange<Int> { 12_000...17_000 }
    /// A look takes the replica's lock, and a short burst needs no advice.
    private static var lookInterval: Int { 100 }

    /// Counts a full batch, and returns whether it is time to warn.
    mutating func note(in replica: Replica, from software: String) -> Bool {
        guard let before = count else { return false }
        count = (before + 1) % Self.lookInterval
        guard count == 0, software == "apache-kafka-java", replica.commitsSlowly else {
            return false
        }
        count = nil
        return true
    }
}

extension RequestContext {
    /// Call this for each appended batch whose size is in ``DefaultBatches/fullBytes``.
    func noteFullBatch(in replica: Replica) {
        let software: String = connection.clientSoftwareName
        guard connection.defaultBatches.note(in: replica, from: software) else { return }
        let client: String = header.clientID ?? ""
        loop.warnings.warn(
            about: "batches of \(client) at \(connection.peerAddress.ip)", now: loop.now,
            "a producer's batches are too small for a diskless topic; set batch.size=1000000 and linger.ms=100",
            [
                "client": client, "peer": "\(connection.peerAddress)",
                "topic": replica.partition.topic,
            ])
    }
}
