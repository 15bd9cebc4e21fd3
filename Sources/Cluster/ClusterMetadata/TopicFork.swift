package import Bytes
import KafkaMessages

/// Where the partitions of a copy ended when it was opened; from there on, its original may have other records.
///
/// It is stored among the topic's overrides, under names that are no settings.
package struct TopicFork: Sendable, Equatable {
    /// The id of the original.
    package let original: Uuid
    /// The end of each partition.
    package let ends: [Int64]
    /// The last stable offset of each; the opening has aborted the transactions that were open after it.
    package let stableEnds: [Int64]
    /// When the copy was opened; of two clusters that both have a fork, it tells which has taken over last.
    package let timeMs: Int64

    private static let name: String = "strom.fork"
    /// The offsets of so many partitions fit into one override.
    private static let partitionsPerOverride: Int = 500

    /// Nil unless there are as many ends of each kind.
    package init?(original: Uuid, ends: [Int64], stableEnds: [Int64], timeMs: Int64) {
        guard ends.count == stableEnds.count else { return nil }
        self.original = original
        self.ends = ends
        self.stableEnds = stableEnds
        self.timeMs = timeMs
    }

    /// Nil if the topic has none.
    package init?(of topic: String, in image: MetadataImage) {
        let overrides: [String: String] = image.storedOverrides(of: .topic(topic))
        let words: [Substring] = overrides[Self.name]?.split(separator: " ") ?? []
        guard words.count == 2, let original = Uuid(String(words[0])), let timeMs = Int64(words[1])
        else { return nil }
        var numbers: [Int64] = []
        for part in 0... {
            guard let text = overrides["\(Self.name).\(part)"] else { break }
            numbers += text.split(separator: " ").compactMap { Int64($0) }
        }
        self.init(
            original: original, ends: stride(from: 0, to: numbers.count, by: 2).map { numbers[$0] },
            stableEnds: stride(from: 1, to: numbers.count, by: 2).map { numbers[$0] },
            timeMs: timeMs)
    }

    /// Returns the records that give a topic a fork, or remove the one that it has.
    package static func records(_ fork: TopicFork?, of topic: String, in image: MetadataImage)
        -> [MetadataRecord]
    {
        let present: [String: String] = image.storedOverrides(of: .topic(topic)).filter {
            $0.key.hasPrefix(name)
        }
        let wanted: [String: String] = fork?.overrides ?? [:]
        return Set(present.keys).union(wanted.keys).sorted().filter { present[$0] != wanted[$0] }
            .map { .config(ConfigRecord(.topic(topic), name: $0, value: wanted[$0])) }
    }

    private var overrides: [String: String] {
        var values: [String: String] = [Self.name: "\(original) \(timeMs)"]
        for first in stride(from: 0, to: ends.count, by: Self.partitionsPerOverride) {
            values["\(Self.name).\(first / Self.partitionsPerOverride)"] =
                ends.indices[first...].prefix(Self.partitionsPerOverride)
                .map { "\(ends[$0]) \(stableEnds[$0])" }.joined(separator: " ")
        }
        return values
    }
}
