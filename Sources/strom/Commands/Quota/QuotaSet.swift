internal import ArgumentParser
import ClusterMetadata
internal import Encoding
import KafkaClient
import Security
import Text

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

    /// kafka-configs sets passwords with the same options as quotas.
    @Option(help: .hidden) var scram: [KeyValue] = []

    @OptionGroup var options: ClientOptions

    func validate() throws {
        try target.requireAny()
        guard !quotas.isEmpty || !unset.isEmpty || !scram.isEmpty else {
            throw ValidationError("Missing expected argument '<key=number> ...'")
        }
    }

    func run() throws {
        let passwords = try PasswordChanges(set: scram, deleted: unset, of: target)
        let deleted = unset.filter { SaslMechanism(argument: $0) == nil }
        // Brokers take the deletion of any name for a success.
        for key in deleted where QuotaKey(rawValue: key) == nil {
            let known = QuotaKey.allCases.map(\.rawValue) + SaslMechanism.allValueStrings
            throw Failure(
                "\(key) is no quota",
                advice: "These can be deleted: \(known.joined(separator: ", ")).")
        }
        let client = try options.client()
        let changes = quotas.map { ($0.key, $0.value as Double?) } + deleted.map { ($0, nil) }
        if !changes.isEmpty { try client.changeQuotas(of: target.parts, changes) }
        try passwords.apply(by: client)
        try Self.report(quotas.map(\.key) + scram.map(\.key) + unset, asJSON: options.json)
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
