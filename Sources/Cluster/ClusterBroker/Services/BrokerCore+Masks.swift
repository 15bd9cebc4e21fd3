import ClusterMetadata
import Configuration

extension BrokerCore {
    /// Returns the paths that `strom.api.masked.fields` names for a topic; a merged table and its input have the same.
    package func masks(of topic: String) -> [[String]] {
        let all: [FieldMask] = configuration.admin.masks
        guard !all.isEmpty else { return [] }
        let other: String? = image.mergedTable(of: topic) ?? image.input(of: topic)?.name
        let paths: [[String]] = all.filter {
            $0.applies(to: topic) || other.map($0.applies) == true
        }.map(\.path)
        // The tombstone of a versioned row repeats a field of its value in a header.
        guard case .merged(.versioned?) = image.topics[topic]?.definition.role,
            paths.contains(where: { $0.first == "value" })
        else { return paths }
        return paths + [["headers", "strom", "version"]]
    }
}
