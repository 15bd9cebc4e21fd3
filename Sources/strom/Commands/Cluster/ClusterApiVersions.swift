internal import ArgumentParser
internal import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol

/// `strom cluster api-versions`.
struct ClusterApiVersions: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "api-versions",
        abstract: "Show the versions of each API that the brokers support.",
        discussion: """
            EXAMPLES
              strom cluster api-versions
              strom cluster api-versions --broker 2 --json
            """)

    @Option(help: ArgumentHelp("Only this broker; can be repeated.", valueName: "id"))
    var broker: [BrokerList] = []

    @OptionGroup var options: ClientOptions

    func run() throws {
        let client = try options.client()
        let known = try client.metadata(of: []).brokers.map(\.nodeId).sorted()
        var table = Table("BROKER", "API", "KEY", "MIN", "MAX")
        var json: [JSON] = []
        for broker in broker.isEmpty ? known : broker.flatMap(\.ids) {
            let offered = try client.retrying { () throws(ClientError) in
                try client.connection(to: .broker(broker)).offered
            }
            for (key, versions) in offered.sorted(by: { $0.key < $1.key }) {
                let name = "\(ApiKey(rawValue: key))"
                table.add(
                    "\(broker)", name, "\(key)", "\(versions.lowerBound)", "\(versions.upperBound)")
                json.append(
                    .object([
                        ("broker", JSON(broker)), ("api", .string(name)), ("key", JSON(key)),
                        ("min", JSON(versions.lowerBound)), ("max", JSON(versions.upperBound)),
                    ]))
            }
        }
        try options.json ? Output.print(.array(json)) : Output.print(table.lines)
    }
}
