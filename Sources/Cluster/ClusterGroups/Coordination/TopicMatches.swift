package import ClusterMetadata
import Syscalls

/// What regular expressions match, remembered until the topics change: each is matched once for all groups.
package final class TopicMatches: Sendable {
    private let state = Lock(State())

    private struct State {
        /// The ``MetadataImage/topicsVersion`` that the matches are of.
        var version: Int64 = -1
        /// nil: not a regular expression.
        var found: [String: Set<String>?] = [:]
        /// About what they take.
        var byteCount = 0
    }

    /// The limit on the memory of the cache, since clients choose the expressions.
    private static let maxBytes = 4 << 20

    /// Returns the topics whose whole name matches; nil if `regex` is not a valid regular expression.
    ///
    /// Internal topics are matched like any other, as in Kafka. The lock is free while the names are looked through.
    package func topics(matching regex: String, in image: MetadataImage) -> Set<String>? {
        let known = state.withLock { state in
            state.version == image.topicsVersion ? state.found[regex] : nil
        }
        if let known { return known }
        let found = Self.search(regex, image)
        state.withLock { state in
            if state.version != image.topicsVersion || state.byteCount >= Self.maxBytes {
                state = State(version: image.topicsVersion)
            }
            state.found[regex] = .some(found)
            state.byteCount += 128 + regex.utf8.count + 32 * (found?.count ?? 0)
        }
        return found
    }

    private static func search(_ regex: String, _ image: MetadataImage) -> Set<String>? {
        guard let expression = RegularExpression(regex) else { return nil }
        var names: Set<String> = []
        for topic in image.topics.all where expression.matches(topic.name) {
            names.insert(topic.name)
        }
        return names
    }
}
