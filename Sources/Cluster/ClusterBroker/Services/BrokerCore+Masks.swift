import ClusterMetadata
import Configuration

extension BrokerCore {
    /// Returns the paths that `strom.api.masked.fields` names for a topic; a merged table and its input have the same.
    package func masks(of topic: String) -> [[String]] {
        let all: [FieldMask] = configuration.admin.masks
        guard !all.isEmpty else { return [] }
        let other: String? = image.mergedTable(of: topic) ?? image.input(of: topic)?.name
        var names: [String] = [topic] + [other].compactMap { $0 }
        if image.overrides(of: .topic(topic))[TopicSettings.replacementName] != nil {
            // The temporary topic of a replacement has the rows of its table, whose name precedes a number.
            let own: String = image.mergedTable(of: topic) ?? topic
            let digits: Int = own.reversed().prefix(while: \.isHexDigit).count
            names.append(String(own.dropLast(digits + TopicSettings.replacementInfix.count)))
        }
        let paths: [[String]] = all.filter { names.contains(where: $0.applies) }.map(\.path)
        // The tombstone of a versioned row repeats a field of its value in a header.
        guard case .merged(.versioned?) = image.topics[topic]?.definition.role,
            paths.contains(where: { $0.first == "value" })
        else { return paths }
        return paths + [["headers", "strom", "version"]]
    }
}
