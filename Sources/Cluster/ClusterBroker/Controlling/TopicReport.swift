package import Bytes
package import ClusterController
package import ClusterMetadata
package import Configuration
package import KafkaMessages
package import KafkaProtocol
package import Syscalls

/// What a broker has found out about a topic, and the controller cannot see.
///
/// It travels as an IncrementalAlterConfigs for a name that is no setting, and needs CLUSTER_ACTION. It has the
/// topic's id, so that it never reaches a later topic of the same name.
package enum TopicReport: Sendable {
    /// The result of a key audit, so that every broker warns readers and every replica holds tombstones.
    case divergedKeys(DivergedKeys)
    /// A statement has registered the table's columns.
    case declaredVersion(DeclaredVersion)
    /// A statement has deleted rows, or a replacement has ended.
    case deletedRows(DeletedRows)
    /// A hash that fits all keys of a created table.
    case hash(KeyPartitioner)
    /// The form that a table's first key has, or that all its keys have.
    case keyForm(String)
    /// A table is about to take a record whose key this broker cannot check.
    case uncheckedKeys
    /// The topic's subject shows that it is a created table, although it lacks the mark.
    case unmarkedTable(keepsRetention: Bool)
    /// No created table lacks its mark.
    case allTablesMarked

    private static let versionName: String = "strom.report.version"
    private static let hashName: String = "strom.report.hash"
    private static let keyFormName: String = "strom.report.key.form"
    private static let tableName: String = "strom.report.table"

    /// Sets `topicID` if the value has it.
    fileprivate init?(name: String, value: String?, topicID: inout Uuid) {
        switch name {
        case TopicState.divergedKeysName: self = .divergedKeys(DivergedKeys(value))
        case Self.versionName:
            guard let halves = value?.split(separator: " ").map(String.init), halves.count == 2,
                let id = Uuid(halves[0]), let version = DeclaredVersion(halves[1])
            else { return nil }
            self = .declaredVersion(version)
            topicID = id
        case Self.hashName:
            guard let hash = value.flatMap(KeyPartitioner.init) else { return nil }
            self = .hash(hash)
        case Self.keyFormName:
            guard let value else { return nil }
            self = .keyForm(value)
        case UncheckedKeys.name: self = .uncheckedKeys
        case Self.tableName where value == "false": self = .allTablesMarked
        case Self.tableName: self = .unmarkedTable(keepsRetention: value == "retention")
        default: return nil
        }
    }

    func request(about topic: String, id: Uuid) -> IncrementalAlterConfigsRequest {
        let config: (name: String, value: String)
        switch self {
        case .deletedRows(let rows): return .init(storing: rows, of: topic, id: id)
        case .divergedKeys(let keys): config = (TopicState.divergedKeysName, keys.text ?? "0,0")
        case .declaredVersion(let version):
            config = (Self.versionName, "\(id) \(version.text)")
        case .hash(let hash): config = (Self.hashName, hash.rawValue)
        case .keyForm(let text): config = (Self.keyFormName, text)
        case .uncheckedKeys: config = (UncheckedKeys.name, "true")
        case .unmarkedTable(let keepsRetention):
            config = (Self.tableName, keepsRetention ? "retention" : "true")
        case .allTablesMarked: config = (Self.tableName, "false")
        }
        let resource: IncrementalAlterConfigsRequest.Resources = .init(
            resourceType: ConfigResource.topic(topic).kind.rawValue, resourceName: topic,
            configs: [.init(name: config.name, value: config.value)], topicId: id)
        return .init(resources: [resource])
    }
}

extension BrokerCore {
    /// Whether somebody has given this broker a default for the retention of topics.
    package var namesRetention: Bool {
        let layers: BrokerLayers = image.layers(ofBroker: nodeID, given: configuration.layers.given)
        return ["ms", "minutes", "hours", "bytes"].contains { unit in
            [layers.given, layers.cluster, layers.broker].contains {
                $0["log.retention.\(unit)"] != nil
            }
        }
    }

    /// Asks the controller, once, to record a report; only the images tell whether it has.
    ///
    /// Nothing is reported of a topic that has been deleted.
    package func report(_ report: TopicReport, of id: Uuid) {
        guard let topic = image.topics[id]?.name else { return }
        guard !controller.isActive else {
            _ = try? controller.record(report, of: topic, id: id, now: wallTime)
            return
        }
        askController(report.request(about: topic, id: id)) { _ in }
    }
}

extension IncrementalAlterConfigsRequest {
    /// Nil unless it is a broker's report about a topic; the id is zero if an older broker has left it out.
    package var topicReport: (topic: String, id: Uuid, report: TopicReport)? {
        guard !validateOnly, resources.count == 1,
            resources[0].resourceType == ConfigResource.topic("").kind.rawValue
        else { return nil }
        if let (rows, id) = deletedRows {
            return (resources[0].resourceName, id, .deletedRows(rows))
        }
        var id: Uuid = resources[0].topicId
        guard resources[0].configs.count == 1,
            let report = TopicReport(
                name: resources[0].configs[0].name, value: resources[0].configs[0].value,
                topicID: &id)
        else { return nil }
        return (resources[0].resourceName, id, report)
    }
}

extension Controller {
    /// Keeps what a broker has reported, unless the metadata has changed so that it does not apply.
    package func record(_ report: TopicReport, of topic: String, id: Uuid, now: Timestamp)
        throws(ClusterError)
        -> Decision<ConfigResults>
    {
        try decide(now: now) { draft in
            if draft.image.usesOwnRecords, let known = draft.image.topics[topic],
                id.isZero || id == known.id
            {
                switch report {
                case .divergedKeys(let keys)
                where known.definition.state.divergedKeys.text != keys.text:
                    draft.set(.divergedKeys(keys), of: known)
                case .divergedKeys: break
                case .declaredVersion(let version): draft.declare(version, of: known)
                case .deletedRows(let rows): draft.store(rows, of: known)
                case .hash(let hash): draft.imply(hash: hash.rawValue, for: known)
                case .keyForm(let text): draft.note(keyForm: text, of: known)
                case .uncheckedKeys: draft.noteUncheckedKeys(of: topic)
                case .unmarkedTable(let keeps): draft.markTable(known, keepsRetention: keeps)
                case .allTablesMarked: draft.setHasUnmarkedTables(false)
                }
            }
            return [(resource: .topic(topic), error: nil)]
        }
    }
}
