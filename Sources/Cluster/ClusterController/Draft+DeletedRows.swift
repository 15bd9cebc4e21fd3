package import ClusterMetadata
package import Configuration
import KafkaMessages

extension Draft {
    /// Stores the deleted rows of a table, unless another statement has come between, the metadata is full, or the cluster is closed.
    package mutating func store(_ rows: DeletedRows, of topic: TopicImage) {
        let stamped: DeletedRows = topic.stamping(rows)
        // The end of a replacement is never refused, because readers wait for it.
        let settles: Bool = topic.deletedRows.pending != nil && rows.pending == nil
        guard image.clusterVersion >= DeletedRows.clusterLevel,
            rows.revision == topic.deletedRows.revision + 1, stamped.isStorable
        else { return }
        let resource: ConfigResource = .topic(topic.name)
        let values: [(String, String?)] = stamped.overrides.map { ($0.name, $0.value) }
        let present: [String: String] = image.storedOverrides(of: resource)
        let new: [String: String] = values.reduce(into: present) { $0[$1.0] = $1.1 }
        if !settles {
            guard (try? checkClosure(against: .settings)) != nil,
                (try? checkRoom(for: new, of: resource)) != nil
            else { return }
        }
        for (name, value) in values where present[name] != value {
            add(.config(ConfigRecord(resource, name: name, value: value)))
        }
    }
}
