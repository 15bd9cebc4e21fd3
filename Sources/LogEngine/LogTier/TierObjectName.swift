package import Bytes
package import KafkaProtocol

/// What the key of an object tells, as ``TierFolder`` writes it.
package struct TierObjectName {
    /// What an object holds.
    package enum Kind: Equatable {
        case manifest, page
        /// A segment that begins at this offset.
        case segment(Offset)
    }

    package let topicID: Uuid
    package let partition: PartitionIndex
    package let kind: Kind

    /// Parses an object key; nil unless it has the form of a segment's, a page's or a manifest's key.
    package init?(_ key: String) {
        let parts = Array(key.split(separator: "/").suffix(3))
        guard parts.count == 3, let topicID = Uuid(String(parts[0])), let index = Int32(parts[1]),
            index >= 0, let dash = parts[2].firstIndex(of: "-")
        else { return nil }
        var id = parts[2][dash...].dropFirst()
        switch parts[2][..<dash] {
        case "manifest": kind = .manifest
        case "page": kind = .page
        case let digits:
            guard let offset = Int64(digits), id.hasSuffix(".segment") else { return nil }
            kind = .segment(Offset(rawValue: offset))
            id.removeLast(".segment".count)
        }
        guard Uuid(String(id)) != nil else { return nil }
        self.topicID = topicID
        partition = PartitionIndex(rawValue: index)
    }
}
