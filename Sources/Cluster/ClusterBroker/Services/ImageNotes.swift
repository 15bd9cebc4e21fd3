package import ClusterMetadata
import KafkaProtocol
import Syscalls

/// The topics or partitions that a service has noted in ``Service/follow(_:_:_:in:)``, for one of its tasks.
///
/// The service gets an image before it is published, so the task may still have an older one, in which the note seems
/// needless. Each note therefore keeps the end of its image, and no older image shows or removes it.
package final class ImageNotes<Key: Hashable & Sendable>: Sendable {
    private let ends: Lock<[Key: Offset]> = Lock([:])

    package init() {}

    package var isEmpty: Bool { ends.withLock { $0.isEmpty } }

    /// Notes a key because of what `image` says.
    package func add(_ key: Key, in image: MetadataImage) {
        ends.withLock { $0[key] = max($0[key] ?? image.end, image.end) }
    }

    /// The keys for which `image` is new enough, in no order.
    package func keys(in image: MetadataImage) -> [Key] {
        ends.withLock { $0.compactMap { key, end in end <= image.end ? key : nil } }
    }

    /// Removes a key, unless a newer image has noted it meanwhile.
    package func remove(_ key: Key, in image: MetadataImage) {
        ends.withLock { if $0[key] ?? image.end <= image.end { $0[key] = nil } }
    }
}
