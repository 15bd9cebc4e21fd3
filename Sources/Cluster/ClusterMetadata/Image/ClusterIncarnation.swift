package import Bytes
import KafkaMessages
package import KafkaProtocol

/// The random mark that tells clusters with the same id apart.
///
/// It is a tag of the record that finalizes ``SupportedFeature/clusterVersion``: one of the first records of a new
/// cluster, or that of the upgrade of an older one. It never changes.
package struct ClusterIncarnation: Equatable, Sendable {
    package let id: Uuid
    /// The offset of that record.
    package let offset: Offset

    package init(id: Uuid, offset: Offset) {
        self.id = id
        self.offset = offset
    }
}

extension ClusterIncarnation {
    /// Reads the fields of a message; nil if they have no mark.
    package init?(id: Uuid, offset: Int64) {
        guard !id.isZero else { return nil }
        self.init(id: id, offset: Offset(rawValue: offset))
    }

    init?(_ fields: FeatureLevelRecord.Birth) { self.init(id: fields.id, offset: fields.offset) }
}

extension FeatureLevelRecord {
    /// The level of a feature, with the mark if the feature is the one that bears it.
    package init(name: String, level: Int16, birth mark: ClusterIncarnation?) {
        self.init(name: name, level: level)
        guard let mark, name == SupportedFeature.clusterVersion else { return }
        birth.id = mark.id
        birth.offset = mark.offset.rawValue
    }
}
