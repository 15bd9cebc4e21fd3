import Administration
internal import ArgumentParser
import ClusterMetadata
import Commands

/// `strom cluster drain`.
struct ClusterDrain: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "drain",
        abstract: "Move all partitions from brokers to the others.",
        discussion: """
            Without --execute it only shows the plan. A broker can be stopped and
            unregistered when its partitions have moved. New topics and later drains can
            still use it; `strom cluster decommission` removes brokers for good.

            EXAMPLES
              strom cluster drain 3
              strom cluster drain 4 5 --execute --wait
            """)

    @Argument(help: "The IDs of the brokers.")
    var brokers: [Int32]

    @OptionGroup var plan: PlanOptions

    @OptionGroup var options: ClientOptions

    func run() throws {
        let client = try options.client()
        var layout = try ClusterLayout.present(by: client, needsAll: true)
        try layout.drain(brokers, by: client)
        if try BalanceReport(by: client) != nil {
            Notice.print(
                "strom.balance=on fills a drained broker again; `strom cluster decommission` keeps it empty"
            )
        }
        if try !client.disklessPartitions(on: brokers).isEmpty {
            Notice.print(
                "diskless partitions stay until the broker stops; `strom cluster maintenance` moves them now"
            )
        }
        try plan.run(MovePlan(layout), by: client, asJSON: options.json)
    }
}
