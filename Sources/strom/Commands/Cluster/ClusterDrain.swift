internal import ArgumentParser
import Cluster
import KafkaClient
import KafkaMessages
import LogEngine
import Server

/// `strom cluster drain`.
struct ClusterDrain: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "drain",
        abstract: "Move all partitions from a broker to the others.",
        discussion: """
            Without --execute it only shows the plan. The broker can be stopped and
            unregistered when its partitions have moved. New topics can still use it.

            EXAMPLES
              strom cluster drain 3
              strom cluster drain 3 --execute --wait
            """)

    @Argument(help: "The ID of the broker.")
    var broker: Int32

    @OptionGroup var plan: PlanOptions

    @OptionGroup var options: ClientOptions

    func run() throws {
        let client = try options.client()
        var layout = try ClusterLayout.present(by: client)
        // A broker that was unregistered too early can still be named by partitions.
        guard
            try client.cluster().brokers.contains(where: { $0.brokerId == broker })
                || layout.partitions.contains(where: { $0.replicas.contains(broker) })
        else {
            throw Failure(
                "there is no broker \(broker)", advice: "`strom cluster status` shows the brokers.")
        }
        let stuck = layout.vacate(broker)
        if let first = stuck.first {
            throw Failure(
                "\(Count.of(stuck.count, "partition")) cannot leave broker \(broker), because every other "
                    + "broker has a replica already; the first is \(first.topic):\(first.partition)",
                advice:
                    "Add a broker, or use `strom topic reassign TOPIC --replicas COUNT` to have fewer "
                    + "replicas.")
        }
        try plan.run(MovePlan(layout), by: client, asJSON: options.json)
    }
}
