import Administration
import ClusterBroker
import ClusterMetadata
import Configuration
import Encoding
import KafkaClient
import KafkaMessages
import Security
import Syscalls

/// Finds the records that a change of settings would delete.
///
/// Each broker applies its own defaults to its replicas, so the settings of each replica are resolved before and after
/// the change.
struct SettingPreview {
    let call: ApiCall
    let changes: [(key: String, value: String?)]
    /// The topic or the broker whose settings change; with neither, those for all brokers do.
    var topic: String?
    var broker: Int32?

    /// A row for each topic and cause that may delete records.
    func rows() throws -> [JSON] {
        let poll = try BrokerPoll(call.client, topics: topic.map { [$0] })
        let visible = Set(poll.topics.compactMap(\.name))
        let now = Timestamp.now().rawValue
        var rows: [JSON] = []
        for (loss, all) in losses(by: poll).sorted(by: { $0.key < $1.key }) {
            try call.hold(rows: all.count)
            if case .table(let age) = loss, let topic {
                let found = try? StorageCalls.withLake(call) {
                    try $0.rows(of: topic, beforeMs: max(0, now - age))
                }
                if found?.old != 0 {
                    rows.append(loss.json(topic: topic, records: found?.old, of: found?.all))
                }
                continue
            }
            let shown = Array(all.filter { visible.contains($0.topic) })
            if shown.count < all.count { rows.append(loss.json(topic: nil, records: nil, of: nil)) }
            let ranges = try poll.ranges(of: shown)
            var sizes: [PartitionName: Int64] = [:]
            if case .size = loss, call.showsSizes { sizes = poll.directories(holding: shown).sizes }
            let counts = try loss.counts(in: ranges, sizes: sizes, by: poll, nowMs: now)
            for (name, partitions) in Dictionary(grouping: shown, by: \.topic).sorted(by: {
                $0.key < $1.key
            }) {
                let records = partitions.map { counts[$0] }.total
                let total = partitions.map { ranges[$0].map { Int64($0.count) } }.total
                if records != 0 { rows.append(loss.json(topic: name, records: records, of: total)) }
            }
        }
        return rows
    }

    private func losses(by poll: BrokerPoll) -> [RecordLoss: Set<PartitionName>] {
        let image = call.broker.image
        let topics = image.topics.all.filter { topic == nil || $0.name == topic }
        let holders = Set(topics.flatMap { $0.allPartitions.flatMap(\.replicas) })
        var found: [RecordLoss: Set<PartitionName>] = [:]
        for id in holders where broker == nil || id == broker {
            let old = image.layers(ofBroker: id, given: fileSettings(of: id, by: poll))
            var new = old
            if broker != nil { new.broker = changed(old.broker) }
            if broker == nil, topic == nil { new.cluster = changed(old.cluster) }
            // Most topics have the same settings.
            var known: [[String: String]: [RecordLoss]] = [:]
            for each in topics {
                let own = image.storedOverrides(of: .topic(each.name))
                let losses =
                    known[own]
                    ?? RecordLoss.all(
                        from: TopicConfiguration(
                            overrides: image.overrides(of: .topic(each.name)), broker: old),
                        to: TopicConfiguration(
                            overrides: ImpliedValues.applied(
                                to: topic == nil ? own : changed(ofTopic: own)), broker: new))
                known[own] = losses
                for index in each.allPartitions.indices
                where each.allPartitions[index].replicas.contains(id) {
                    for loss in losses {
                        found[loss, default: []].insert(PartitionName(each.name, Int32(index)))
                    }
                }
            }
        }
        return found
    }

    /// The settings that a broker has started with; this broker's own if that one cannot be asked.
    private func fileSettings(of id: Int32, by poll: BrokerPoll) -> [String: String] {
        var given = call.broker.configuration.layers.given
        guard id != call.broker.nodeID, poll.brokers.contains(id),
            call.request.permissions.showsOnCluster(.describeConfigs)
        else { return given }
        poll.visit([id]) { id in
            let synonyms = try call.client.configs(of: .broker(id)).flatMap(\.synonyms)
            given = [:]
            // 4 is STATIC_BROKER_CONFIG.
            for synonym in synonyms where synonym.source == 4 {
                given[synonym.name] = synonym.value
            }
        }
        return given
    }

    /// Changes that the controller would refuse change nothing.
    private func changed(ofTopic stored: [String: String]) -> [String: String] {
        let all: [ConfigChange] = changes.map { ConfigChange($0, $1 == nil ? .delete : .set, $1) }
        return (try? TopicSettings.apply(all, to: stored)) ?? stored
    }

    private func changed(_ settings: [String: String]) -> [String: String] {
        changes.reduce(into: settings) { $0[$1.key] = $1.value?.filter { !$0.isWhitespace } }
    }
}
