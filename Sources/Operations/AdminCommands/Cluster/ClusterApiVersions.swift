internal import ArgumentParser
import Commands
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
        let known = try client.metadata(of: []).brokers
        var table = Table("BROKER", "API", "KEY", "MIN", "MAX")
        var json: [JSON] = []
        var rows: [[String]] = []
        for broker in broker.isEmpty ? known.map(\.nodeId).sorted() : broker.flatMap(\.ids) {
            let offered = try client.retrying { () throws(ClientError) in
                try client.connection(to: .broker(broker)).offered
            }.sorted { $0.key < $1.key }
            if let node = known.first(where: { $0.nodeId == broker }) {
                rows += KafkaOutput.rows(of: offered, at: node)
            }
            for (key, versions) in offered {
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
        guard !options.json else { return try Output.print(.array(json)) }
        try KafkaOutput.isWanted ? KafkaOutput.print(rows: rows) : Output.print(table.lines)
    }
}
