import Administration
import Commands
import Configuration
import KafkaClient
import KafkaMessages
import KafkaProtocol
import KeyedTables

extension KafkaClient {
    /// Warns of what the settings that were just given do to a topic's table and its rows, if a user may not expect it.
    func warnOfTable(of resource: ConfigResource, after given: [KeyValue]) {
        warnOfAppendMode(of: resource, after: given)
        guard case .topic(let topic) = resource,
            given.contains(where: { ["strom.lake", "strom.lake.partition.by"].contains($0.key) }),
            let report = try? LakeClient(beside: self)?.status(of: topic)
        else { return }
        for remark in report.remarks { Notice.print("warning: \(topic): \(remark)") }
    }

    /// Warns if settings that were just given have left a compacted topic in the mode `append`, which also changes its rows.
    private func warnOfAppendMode(of resource: ConfigResource, after given: [KeyValue]) {
        let names: [String] = ["strom.lake.mode", "cleanup.policy"]
        guard case .topic(let topic) = resource, given.contains(where: { names.contains($0.key) }),
            let configs = try? configs(of: resource, keys: names + [TopicSettings.changesName])
        else { return }
        var settings: [String: String] = [:]
        for config in configs { settings[config.name] = config.value }
        let own: TopicConfiguration = TopicConfiguration(overrides: settings)
        guard own.isCompacted, !own.isKeyed
        else { return }
        Notice.print(
            "\(topic) is compacted, but with strom.lake.mode=append each of its records is a row, also for Flink, Spark and strom.read"
        )
    }
}
