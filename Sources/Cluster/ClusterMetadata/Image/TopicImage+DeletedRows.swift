package import Bytes
package import Configuration
package import KafkaMessages
import KafkaProtocol

extension TopicImage {
    /// The records that are no longer rows of the topic's table.
    package var deletedRows: DeletedRows { definition.state.deletedRows ?? DeletedRows() }

    /// Says why no statement may delete rows of the topic by their offsets; an erasure does not heed `strom.deletes`.
    package func objectionToDeletions(
        under configuration: TopicConfiguration, isErasure: Bool = false
    ) -> (reason: String, advice: String?)? {
        if isInternal || name == SchemasTopic.name {
            ("topic \(name) belongs to the brokers", nil)
        } else if configuration.isKeyed {
            (
                "\(name) has a primary key, so its rows are deleted by their keys",
                "Use DELETE in Flink or Spark, or the deletes of strom.write or of POST /rows. "
                    + "`strom table load \(name) FILE --replace` replaces all its rows."
            )
        } else if let input = definition.mergeInput {
            ("\(name) has the changes of the merged table \(input.table)", nil)
        } else if definition.isMirror {
            ("\(name) is a mirror's copy", "Delete the rows in its original; the copy follows.")
        } else if definition.deletes != .allow, !isErasure {
            ("topic \(name) has \(TopicSettings.deletesName)=\(definition.deletes.rawValue)", nil)
        } else {
            nil
        }
    }

    /// Gives the runs the present leader epochs of the partitions that have lost nothing since the runs were made.
    ///
    /// The controller does that, because a broker may have read records of an epoch that its metadata lacks.
    package func stamping(_ rows: DeletedRows) -> DeletedRows {
        rows.withEpochs { layer in
            guard let known = partition(layer.partition), known.lossCount == layer.lossCount else {
                return layer.epoch
            }
            return known.leaderEpoch.rawValue
        }
    }

    /// Whether the controller has stored this revision of the deleted rows, and no later one.
    package func hasStored(_ rows: DeletedRows) -> Bool { stamping(deletedRows) == stamping(rows) }
}

/// The report by which a broker or a mirror has the controller store deleted rows; it needs CLUSTER_ACTION.
extension IncrementalAlterConfigsRequest {
    private static let deletionsName: String = "strom.report.deleted"

    /// Creates that report.
    package init(storing rows: DeletedRows, of topic: String, id: Uuid) {
        let pieces: [Resources.Configs] = rows.overrides.compactMap { name, value in
            value.map { Resources.Configs(name: name, value: $0) }
        }
        let resource: Resources = .init(
            resourceType: ConfigResource.topic(topic).kind.rawValue, resourceName: topic,
            configs: [Resources.Configs(name: Self.deletionsName, value: "\(id)")] + pieces)
        self.init(resources: [resource])
    }

    /// Nil unless it is such a report.
    package var deletedRows: (rows: DeletedRows, topicID: Uuid)? {
        guard let configs = resources.first?.configs, configs.first?.name == Self.deletionsName,
            let id = configs[0].value.flatMap({ Uuid($0) }),
            let rows = DeletedRows(overrides: configs.reduce(into: [:]) { $0[$1.name] = $1.value })
        else { return nil }
        return (rows, id)
    }
}
