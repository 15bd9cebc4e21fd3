internal import ArgumentParser
internal import Encoding
import KafkaClient

/// `strom quota set`.
struct QuotaSet: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "set",
        abstract: "Set quotas.",
        discussion: """
            EXAMPLES
              strom quota set --client billing producer_byte_rate=1048576
              strom quota set --user alice --default-client consumer_byte_rate=5e6
              strom quota set --default-ip connection_creation_rate=20
            """)

    @OptionGroup var target: QuotaTarget

    @Argument(help: ArgumentHelp("The quotas and their values.", valueName: "key=number"))
    var quotas: [QuotaValue] = []

    @Option(
        help: ArgumentHelp(
            "Delete a quota; can be repeated.", valueName: "key", visibility: .hidden))
    var unset: [String] = []

    @OptionGroup var options: ClientOptions

    func validate() throws {
        try target.requireAny()
        guard !quotas.isEmpty || !unset.isEmpty else {
            throw ValidationError("Missing expected argument '<key=number> ...'")
        }
    }

    func run() throws {
        let changes = quotas.map { ($0.key, $0.value as Double?) } + unset.map { ($0, nil) }
        try options.client().changeQuotas(of: target.parts, changes)
        try Self.report(changes.map(\.0), asJSON: options.json)
    }

    /// Prints the quotas that were changed.
    static func report(
        _ keys: [String], _ result: String = "changed", asJSON: Bool
    ) throws {
        guard !asJSON else { return try Output.print(.array(keys.map(JSON.string))) }
        try Output.print(
            [
                keys.isEmpty
                    ? "nothing to do: no quota is set" : "\(keys.joined(separator: ", ")) \(result)"
            ])
    }
}

/// A quota and its value, as `key=number`.
struct QuotaValue: ExpressibleByArgument, Equatable {
    let key: String
    let value: Double

    init?(argument: String) {
        guard let pair = KeyValue(argument: argument), let value = Double(pair.value) else {
            return nil
        }
        (key, self.value) = (pair.key, value)
    }
}
