internal import ArgumentParser
import KafkaClient

/// The resource whose settings a command works on.
struct ResourceOptions: ParsableArguments {
    @Option(help: ArgumentHelp("The settings of this topic.", valueName: "name"))
    var topic: String?

    @Option(
        help: ArgumentHelp(
            "The settings of this broker, or with `all` the defaults of all brokers.",
            valueName: "id"))
    var broker: String?

    @Option(help: ArgumentHelp("The log levels of this broker.", valueName: "id"))
    var brokerLogger: Int32?

    @Option(help: ArgumentHelp("The settings of this group.", valueName: "name"))
    var group: String?

    @Option(
        help: ArgumentHelp(
            "The settings of this subscription to client metrics.", valueName: "name"))
    var clientMetrics: String?

    func validate() throws {
        let given = [topic, broker, brokerLogger.map(String.init), group, clientMetrics]
        guard given.count(where: { $0 != nil }) == 1 else {
            throw ValidationError(
                "Use one of --topic NAME, --broker ID, --broker all, --broker-logger ID, --group NAME and --client-metrics NAME."
            )
        }
        if let broker, broker != "all", Int32(broker) == nil {
            throw ValidationError("--broker takes the ID of a broker, or `all`.")
        }
    }

    var resource: ConfigResource {
        if let topic { return .topic(topic) }
        if let group { return .group(group) }
        if let clientMetrics { return .clientMetrics(clientMetrics) }
        if let brokerLogger { return .brokerLogger(brokerLogger) }
        return broker.flatMap { Int32($0) }.map { .broker($0) } ?? .allBrokers
    }
}
