import Administration
internal import ArgumentParser
import ClusterMetadata
import Commands

/// `strom cluster rebalance`.
struct ClusterRebalance: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "rebalance",
        abstract: "Spread partitions and their leaders evenly over the brokers.",
        discussion: """
            Without --execute it only shows the plan. It evens out how full the disks are,
            and the numbers of partitions and of leaders on each broker. If strom.balance
            is plan or on, this is the balancer's plan, which also evens out the traffic.
            Topics with strom.pinned stay where they are.

            EXAMPLES
              strom cluster rebalance
              strom cluster rebalance --execute --at-once 10
              strom cluster rebalance --export > moves.json
            """)

    @OptionGroup var plan: PlanOptions

    @OptionGroup var options: ClientOptions

    func run() throws {
        let client = try options.client()
        let moves = try MovePlan.balancing(
            by: client, notify: { Notice.print($0) }, or: { try ClusterLayout.present(by: client) })
        try plan.run(moves, by: client, asJSON: options.json)
    }
}
