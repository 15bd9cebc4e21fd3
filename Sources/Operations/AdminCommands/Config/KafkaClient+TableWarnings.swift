import Administration
import Commands
import Configuration
internal import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol

extension KafkaClient {
    /// Warns of what the settings that were just given do to a topic's table and its rows, if a user may not expect it.
    func warnOfTable(of resource: ConfigResource, after given: [KeyValue]) {
        warnOfCombination(of: resource, after: given)
        let names: [String] = given.map(\.key)
        let changesTable: Bool = names.contains {
            ["strom.lake", "strom.lake.partition.by"].contains($0)
        }
        let addsColumns: Bool = given.contains {
            ["strom.lake.key", "strom.lake.value"].contains($0.key) && $0.value == "latest"
        }
        guard case .topic(let topic) = resource, changesTable || addsColumns,
            let report = try? LakeClient(beside: self)?.status(of: topic)
        else { return }
        for remark in report.remarks where changesTable {
            Notice.print("warning: \(topic): \(remark)")
        }
        guard addsColumns, report.rows > 0 else { return }
        Notice.print(
            "warning: \(topic): the rows that its lake table has already are null in the new columns until they are rewritten; "
                + "`\(commandLine("lake flush", topic))` begins that, and `\(commandLine("lake status", topic))` counts the files that are left"
        )
    }

    /// Warns if settings that were just given combine in a way that is probably not meant.
    private func warnOfCombination(of resource: ConfigResource, after given: [KeyValue]) {
        let names: [String] = ["strom.lake.mode", "cleanup.policy"]
        guard case .topic(let topic) = resource, given.contains(where: { names.contains($0.key) }),
            let configs = try? configs(
                of: resource, keys: names + [TopicSettings.changesName, TopicSettings.mergeName])
        else { return }
        var settings: [String: String] = [:]
        for config in configs { settings[config.name] = config.value }
        let isRescaled: Bool = (try? self.topic(topic).isRescaled) ?? false
        TopicConfiguration(overrides: settings).warning(about: topic, isRescaled: isRescaled).map {
            Notice.print($0)
        }
    }
}
