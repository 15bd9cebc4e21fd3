import ClusterReplication
import KafkaProtocol
import LogEngine
import Syscalls

/// Notices a producer that its own limits hold back, because each of its requests waits for an object store.
///
/// Java's producer has five batches of a partition in flight, which is about 300 kB/s with its default size. With
/// idempotence, librdkafka has one batch of a partition in flight, and five requests for the whole broker.
struct ProducerLimits {
    private let library: ClientLibrary?
    /// The sizes of a batch that has reached the default `batch.size`, with or without compression.
    private let fullBytes: ClosedRange<Int>
    /// The full batches since the last look; nil once the producer has got its advice, or needs none.
    private var count: Int? = 0

    /// A look takes the replica's lock, and a short burst needs no advice.
    private static var lookInterval: Int { 100 }

    init(of library: ClientLibrary? = nil) {
        self.library = library
        switch library {
        case .java: fullBytes = 12_000...17_000
        case .librdkafka: fullBytes = 900_000...1_010_000
        case .kafkaPython, nil: fullBytes = Int.max...Int.max
        }
    }

    fileprivate func mayHoldBack(_ byteCount: Int, behind waitCount: Int) -> Bool {
        isLastRequest(behind: waitCount) || byteCount >= fullBytes.lowerBound && count != nil
    }

    /// Whether an idempotent producer can send nothing more until a request is answered.
    func isLastRequest(behind waitCount: Int) -> Bool {
        library == .librdkafka && waitCount == 4
    }

    /// Counts a batch if it is full, and returns the settings that help when it is time to advise them.
    fileprivate mutating func advice(after byteCount: Int, in replica: Replica, isIdempotent: Bool)
        -> String?
    {
        guard let before = count, byteCount >= fullBytes.lowerBound else { return nil }
        let isLimited: Bool = fullBytes ~= byteCount && (library == .java || isIdempotent)
        count = isLimited ? (before + 1) % Self.lookInterval : nil
        guard count == 0, replica.commitsSlowly else { return nil }
        count = nil
        return library == .java
            ? "batch.size=1000000 and linger.ms=100"
            : "batch.size=4000000, message.max.bytes=4000000 and linger.ms=100, and the topic's max.message.bytes=5000000"
    }
}

extension ConnectionInfo {
    /// Whether an appended batch needs a closer look; this is on the way of each batch, so it only compares numbers.
    func mayBeHeldBack(afterBatchOf byteCount: Int) -> Bool {
        producerLimits.mayHoldBack(byteCount, behind: waitCount)
    }
}

extension RequestContext {
    /// Takes that look: it hurries the upload, or advises the producer's owner once.
    func noteLimits(ofBatch byteCount: Int, in replica: Replica, isIdempotent: Bool) {
        if isIdempotent, connection.producerLimits.isLastRequest(behind: connection.waitCount) {
            replica.hurryUpload()
        }
        guard
            let advice = connection.producerLimits.advice(
                after: byteCount, in: replica, isIdempotent: isIdempotent)
        else { return }
        let client: String = header.clientID ?? ""
        loop.warnings.warn(
            about: "batches of \(client) at \(connection.peerAddress.ip)", now: loop.now,
            "a producer's batches are too small for a diskless topic; set \(advice)",
            [
                "client": client, "peer": "\(connection.peerAddress)",
                "topic": replica.partition.topic,
            ])
    }
}
