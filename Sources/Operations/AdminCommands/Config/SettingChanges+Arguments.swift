import Administration
import Commands
import KafkaClient

extension SettingChanges {
    /// The changes as people type them, with durations, sizes and log levels in any spelling.
    init(
        set: [KeyValue], reset: [String], of resource: ConfigResource, checkedBy client: KafkaClient
    ) throws {
        let set = set.map { setting in
            if case .brokerLogger = resource { return setting.withLogLevel }
            return setting.withoutUnit
        }
        try self.init(
            set.map { ($0.key, $0.value) } + reset.map { ($0, nil) }, of: resource,
            checkedBy: client)
        if !KafkaTool.isCalled { try requireEffect() }
    }
}
