internal import ArgumentParser
import Commands
import KafkaClient
import Syscalls

/// `strom quota delete`.
struct QuotaDelete: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "delete",
        abstract: "Delete quotas.",
        discussion: """
            EXAMPLES
              strom quota delete --client billing producer_byte_rate
              strom quota delete --user alice --default-client
            """)

    @OptionGroup var target: QuotaTarget

    @Argument(help: "The quotas. (default: all of the user, client or address)")
    var keys: [String] = []

    @Flag(help: "If a quota is not set, succeed.")
    var ifExists: Bool = false

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    func validate() throws { try target.requireAny() }

    func run() throws {
        let client = try options.client()
        let present = try client.quotas(of: target.parts, isExact: true).first?.values ?? [:]
        let deleted =
            keys.isEmpty ? present.keys.sorted() : keys.filter { present[$0] != nil || !ifExists }
        for key in deleted where present[key] == nil {
            throw Failure("quota \(key) is not set", advice: "`strom quota list` shows all quotas.")
        }
        if !deleted.isEmpty {
            try StepSender(client: client, onlyValidates: dryRun.isOn).send([
                Step(.limit(target.parts, deleted.map { ($0, nil) }))
            ])
        }
        try QuotaSet.report(deleted, dryRun.words("deleted"), asJSON: options.json)
    }
}
