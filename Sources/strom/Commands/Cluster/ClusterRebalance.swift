import Administration
internal import ArgumentParser
import ClusterMetadata

/// `strom cluster rebalance`.
struct ClusterRebalance: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "rebalance",
        abstract: "Spread partitions and their leaders evenly over the brokers.",
        discussion: """
            Without --execute it only shows the plan. It evens out how full the disks are,
            then the number of partitions, then the number of leaders on each broker.

            EXAMPLES
              strom cluster rebalance
              strom cluster rebalance --execute --at-once 10
              strom cluster rebalance --export > moves.json
            """)

    @OptionGroup var plan: PlanOptions

    @OptionGroup var options: ClientOptions

    func run() throws {
        let client = try options.client()
        var layout = try ClusterLayout.present(by: client)
        layout.balance()
        try plan.run(MovePlan(layout), by: client, asJSON: options.json)
    }
}
