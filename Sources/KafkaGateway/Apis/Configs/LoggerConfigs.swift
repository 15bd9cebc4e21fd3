import ClusterBroker
import ClusterMetadata
import Configuration
import KafkaMessages
import Telemetry

/// A broker's logger levels as configs: the resource BROKER_LOGGER (KIP-412).
///
/// They belong to the broker that is asked, and last until it reads its configuration again: see ``LogLevels``.
enum LoggerConfigs {
    /// Returns the levels of the named loggers, or of all loggers if `names` is nil.
    static func describe(
        _ names: [String]?, of broker: String, in context: RequestContext
    ) throws(ClusterError) -> [DescribeConfigsResponse.Results.Configs] {
        try check(broker, in: context)
        return context.loop.levels.all.filter { names?.contains($0.part) ?? true }.map {
            part, level in
            DescribeConfigsResponse.Results.Configs(
                name: part, value: level, configSource: ConfigSource.brokerLogger.rawValue,
                configType: Setting.Kind.string.rawValue)
        }
    }

    /// Changes levels: all of them, or none.
    static func alter(
        _ changes: [ConfigChange], of broker: String, validateOnly: Bool,
        in context: RequestContext
    ) throws(ClusterError) {
        try check(broker, in: context)
        var seen: Set<String> = []
        for change in changes {
            guard seen.insert(change.name).inserted else {
                throw .invalidRequest(SettingError.twice(change.name).message)
            }
            try set(change, isTrial: true, in: context)
        }
        guard !validateOnly else { return }
        for change in changes { try set(change, isTrial: false, in: context) }
    }

    private static func set(
        _ change: ConfigChange, isTrial: Bool, in context: RequestContext
    ) throws(ClusterError) {
        let level: String?
        switch change.operation {
        case .set:
            guard let value = change.value else {
                throw .invalidRequest(SettingError.missingValue(change.name).message)
            }
            level = value
        case .delete: level = nil
        case .append, .subtract:
            let name = change.operation == .append ? "APPEND" : "SUBTRACT"
            throw .invalidRequest(
                "\(name) operation is not allowed for the BROKER_LOGGER resource")
        }
        do throws(LogLevels.Refusal) {
            try context.loop.levels.set(level, of: change.name, isTrial: isTrial)
        } catch {
            switch error {
            case .unknownPart: throw .invalidConfig("Logger \(change.name) does not exist!")
            case .unknownLevel:
                throw .invalidConfig(
                    "Cannot set the log level of \(change.name) to \(level ?? "") as it is not a "
                        + "supported log level. Valid log levels are DEBUG, ERROR, FATAL, INFO, TRACE, WARN"
                )
            }
        }
    }

    private static func check(
        _ broker: String, in context: RequestContext
    ) throws(ClusterError) {
        guard broker == String(context.broker.nodeID) else {
            throw .invalidRequest(
                "Unexpected broker id, expected \(context.broker.nodeID) but received \(broker)")
        }
    }
}
