import Administration
internal import ArgumentParser
import ClusterMetadata
import Commands
internal import Encoding
import KafkaClient
import Security
import Syscalls

/// `strom quota set`.
struct QuotaSet: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "set",
        abstract: "Set quotas.",
        discussion: """
            EXAMPLES
              strom quota set --client billing producer_byte_rate=1MiB
              strom quota set --user alice --default-client consumer_byte_rate=5MB/s
              strom quota set --default-ip connection_creation_rate=20
            """)

    @OptionGroup var target: QuotaTarget

    @Argument(
        help: ArgumentHelp(
            "The quotas and their values. A rate of bytes can have a unit, such as 500KB or 10MiB/s.",
            valueName: "key=number"))
    var quotas: [QuotaValue] = []

    @Option(
        help: ArgumentHelp(
            "Delete a quota; can be repeated.", valueName: "key", visibility: .hidden))
    var unset: [String] = []

    /// kafka-configs sets passwords with the same options as quotas.
    @Option(help: .hidden) var scram: [KeyValue] = []

    @OptionGroup var dryRun: DryRun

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
        // Brokers report success for deleting an unknown quota, so the names are checked here.
        for key in deleted where QuotaKey(rawValue: key) == nil {
            let known = QuotaKey.allCases.map(\.rawValue) + SaslMechanism.allValueStrings
            throw Failure(
                "\(key) is no quota",
                advice: "These can be deleted: \(known.joined(separator: ", ")).")
        }
        let client = try options.client()
        let changes = quotas.map { ($0.key, $0.value as Double?) } + deleted.map { ($0, nil) }
        if !changes.isEmpty {
            try StepSender(client: client, onlyValidates: dryRun.isOn).send([
                Step(.limit(target.parts, changes))
            ])
        }
        try dryRun.perform { try passwords.apply(by: client) }
        if !quotas.isEmpty { for part in target.parts { part.warnOfName() } }
        try Self.report(
            quotas.map(\.key) + scram.map(\.key) + unset, dryRun.words("changed"),
            asJSON: options.json)
    }

    /// Prints the quotas that were changed.
    static func report(
        _ keys: [String], _ result: String, asJSON: Bool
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
        guard let pair = KeyValue(argument: argument),
            let value = Double(pair.value) ?? Self.read(withUnit: pair.value, of: pair.key)
        else { return nil }
        key = pair.key
        self.value = value
    }

    /// Reads `10MiB` or `10MiB/s` for bytes, `50%` for time, and `20/s` for the other rates.
    private static func read(withUnit text: String, of key: String) -> Double? {
        let amount: String = text.lowercased().hasSuffix("/s") ? String(text.dropLast(2)) : text
        switch QuotaKey(rawValue: key) {
        // The broker refuses an unknown quota by its name, which is clearer than a complaint about its unit.
        case .producerByteRate?, .consumerByteRate?, nil:
            // These usually mean bits.
            guard !["Kb", "Mb", "Gb"].contains(where: { amount.hasSuffix($0) }) else { return nil }
            return ByteCount.read(amount).map { Double($0) }
        case .requestPercentage?: return text.hasSuffix("%") ? Double(text.dropLast()) : nil
        case .connectionCreationRate?, .controllerMutationRate?: return Double(amount)
        }
    }
}
