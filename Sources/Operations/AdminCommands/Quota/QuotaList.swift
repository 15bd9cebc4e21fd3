import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient

/// `strom quota list`.
struct QuotaList: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list",
        abstract: "List quotas.",
        discussion: """
            EXAMPLES
              strom quota list
              strom quota list --client billing
              strom quota list --default-user --json
            """)

    @OptionGroup var target: QuotaTarget

    /// The `--entity-type` that kafka-configs was given without a name.
    @Option(help: .hidden) var entityType: String?

    @OptionGroup var options: ClientOptions

    func run() throws {
        let client = try options.client()
        let found = try client.quotas(of: target.parts)
        guard !options.json else { return try Output.print(.array(found.map(\.json))) }
        guard !KafkaOutput.isWanted else { return try printAsKafka(found, by: client) }
        guard !found.isEmpty else { return }
        var table = Table("USER", "CLIENT", "ADDRESS", "QUOTA", "VALUE")
        for quotas in found {
            for (key, value) in quotas.values.sorted(by: { $0.key < $1.key }) {
                table.add(
                    Self.cell(.user, of: quotas), Self.cell(.client, of: quotas),
                    Self.cell(.ip, of: quotas), key, Self.number(value))
            }
        }
        try Output.print(table.lines)
        for part in found.flatMap(\.entity) { part.warnOfName() }
    }

    /// Prints quotas as kafka-configs does: only for exactly the given entity types, and with users' SCRAM credentials.
    private func printAsKafka(_ found: [EntityQuotas], by client: KafkaClient) throws {
        let types: [String: QuotaPart.Kind] = ["users": .user, "clients": .client, "ips": .ip]
        let kinds = types[entityType ?? ""].map { [$0] } ?? target.parts.map(\.kind)
        var lines = found.filter { quotas in
            quotas.entity.count == kinds.count
                && quotas.entity.allSatisfy { kinds.contains($0.kind) }
        }.map(KafkaOutput.line(of:))
        if kinds == [.user], !target.defaultUser {
            lines += try client.users(target.user.map { [$0] } ?? []).map(KafkaOutput.line(of:))
        }
        try Output.print(lines)
    }

    /// One part of the entity: its name, `(default)`, or a dash.
    static func cell(_ kind: QuotaPart.Kind, of quotas: EntityQuotas) -> String {
        guard let part = quotas.entity.first(where: { $0.kind == kind }) else { return "-" }
        return part.name ?? "(default)"
    }

    /// The number, without a fraction if it is whole.
    static func number(_ value: Double) -> String {
        Int64(exactly: value).map(String.init) ?? String(value)
    }

}
