import Configuration
import KafkaMessages

/// The settings of one resource that a new image changes, in words for the log.
package struct ChangedSettings: Equatable, Sendable {
    /// Such as `broker 1` or `topic orders`.
    package let resource: String
    /// The new values as `key=value`, or `key` alone if it has its default again.
    package let values: [String]

    /// Nil if nothing changed, or if the resource is a mirror's entry, or a topic that was created or deleted.
    package init?(
        _ resource: ConfigResource, from old: MetadataImage, to new: MetadataImage
    ) {
        guard resource.kind != .mirror else { return nil }
        if resource.kind == .topic {
            guard old.topics[resource.name] != nil, new.topics[resource.name] != nil else {
                return nil
            }
        }
        let before = old.overrides(of: resource)
        let after = new.overrides(of: resource)
        values = Set(before.keys).union(after.keys).sorted()
            .filter { before[$0] != after[$0] }
            .map { key in
                after[key].map { "\(key)=\(Self.visible($0, of: key, resource.kind))" } ?? key
            }
        guard !values.isEmpty else { return nil }
        self.resource = resource.words
    }

    /// Hides secrets, and cuts long values.
    private static func visible(
        _ value: String, of key: String, _ kind: ConfigResource.Kind
    ) -> String {
        guard kind != .broker || BrokerSettings.row(key)?.isSensitive == false else {
            return "[hidden]"
        }
        let scalars = value.unicodeScalars
        return scalars.count > 200 ? "\(String(scalars.prefix(200)))…" : value
    }
}

extension ConfigResource {
    fileprivate var words: String {
        switch kind {
        case .topic: "topic \(name)"
        case .broker: name.isEmpty ? "all brokers" : "broker \(name)"
        case .brokerLogger: "logs of broker \(name)"
        case .clientMetrics: "client metrics \(name)"
        case .group: "group \(name)"
        case .mirror: "mirror entry \(name)"
        }
    }
}

extension ClientQuotaRecord {
    /// Why the quota that it sets probably applies to nobody.
    package var doubts: [String] {
        guard !remove else { return [] }
        return entity.compactMap { part in
            part.entityName.flatMap { QuotaName.doubt(about: $0, ofType: part.entityType) }
        }
    }

    /// The entity and the new value, in words for the log.
    package var words: (entity: String, quota: String) {
        let parts = entity.map { "\($0.entityType) \($0.entityName ?? "(default)")" }
        return (parts.joined(separator: ", "), remove ? key : "\(key)=\(value)")
    }
}
