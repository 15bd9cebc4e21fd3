package import Bytes
package import LogEngine

/// The name that a partition's directory gets when no topic uses it any more.
///
/// As in Kafka it is `<topic>-<partition>.<topic id>` with a suffix.
package struct RetiredName: CustomStringConvertible {
    /// The suffix tells what happens to the directory.
    package enum Kind: String {
        /// The topic was deleted, and the directory will be removed.
        case deleted = "-delete"
        /// No topic is known for it. It stays until somebody removes it.
        case stray = "-stray"
        /// The partition's directory beside it is a copy that is not complete (KIP-113).
        case future = "-future"
        /// The partition's directory beside it is a complete copy of one on another disk.
        case moved = "-moved"
    }

    package let partition: TopicPartition
    package let topicID: Uuid
    package let kind: Kind

    package init(partition: TopicPartition, topicID: Uuid, kind: Kind) {
        self.partition = partition
        self.topicID = topicID
        self.kind = kind
    }

    package var description: String {
        "\(Self.stem(of: partition)).\(topicID)\(kind.rawValue)"
    }

    /// The beginning of the name, which identifies the partition.
    ///
    /// A file system takes 255 bytes, of which 30 are for the rest. A longer one is cut, and ends in the
    /// checksum of the whole: two topics whose names begin alike must not be taken for each other.
    package static func stem(of partition: TopicPartition) -> String {
        let whole = partition.description
        guard whole.utf8.count > maxStemBytes else { return whole }
        let bytes = Array(whole.utf8)
        let checksum = CRC32C.checksum(unsafe bytes.span.bytes)
        let end = "~\(String(checksum, radix: 16))-\(partition.partition)"
        return partition.topic.prefix(maxStemBytes - end.utf8.count) + end
    }

    /// The 255 bytes of a file name, less 30 for the topic id and the suffix.
    private static let maxStemBytes = 225

    /// The ``stem(of:)`` in the name of a deleted partition's directory; nil for any other directory.
    package static func stem(ofDeleted directory: String) -> String? {
        stem(in: directory, .deleted)
    }

    /// The ``stem(of:)`` in the name of a directory; nil if its name is of another kind.
    package static func stem(in directory: String, _ kind: Kind) -> String? {
        guard directory.hasSuffix(kind.rawValue), let dot = directory.lastIndex(of: ".")
        else { return nil }
        return String(directory[..<dot])
    }
}
