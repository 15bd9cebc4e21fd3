import Bytes
import KafkaClient
import KafkaProtocol
import Syscalls

/// The hashes that the keys of topics were found to have, so that not every write has to read records.
final class HashCache: Sendable {
    private struct Found {
        let hash: KeyPartitioner
        let time: Instant = .now()

        /// Producers rarely change their hash.
        var isCurrent: Bool { Instant.now().milliseconds(since: time) < 60_000 }
    }

    private let found: Lock<[Uuid: Found]> = Lock([:])

    /// The hash of a topic; `find` is called unless it has recently returned one.
    func hash(of topic: Uuid, find: () -> KeyPartitioner?) -> KeyPartitioner? {
        if let known = found.withLock({ $0[topic] }), known.isCurrent { return known.hash }
        guard let hash = find() else { return nil }
        found.withLock { found in
            found = found.filter(\.value.isCurrent)
            found[topic] = Found(hash: hash)
        }
        return hash
    }
}
