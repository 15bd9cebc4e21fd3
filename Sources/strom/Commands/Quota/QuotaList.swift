internal import ArgumentParser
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

    @OptionGroup var options: ClientOptions

    func run() throws {
        let found = try options.client().quotas(of: target.parts)
        guard !options.json else { return try Output.print(.array(found.map(json(of:)))) }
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

    private func json(of quotas: EntityQuotas) -> JSON {
        .object([
            (
                "entity",
                .object(quotas.entity.map { ($0.kind.rawValue, JSON($0.name)) })
            ),
            (
                "quotas",
                .object(
                    quotas.values.sorted { $0.key < $1.key }.map { key, value in
                        (key, Int64(exactly: value).map(JSON.int) ?? .double(value))
                    })
            ),
        ])
    }
}
