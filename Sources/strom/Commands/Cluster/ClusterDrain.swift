internal import ArgumentParser
import ClusterMetadata
import KafkaClient
import KafkaMessages
import LogEngine
import Server

/// `strom cluster drain`.
struct ClusterDrain: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "drain",
        abstract: "Move all partitions from brokers to the others.",
        discussion: """
            Without --execute it only shows the plan. A broker can be stopped and
            unregistered when its partitions have moved. New topics and later drains can
            still use it, so name all brokers that are to leave.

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
        var layout = try ClusterLayout.present(by: client)
        // A broker that was unregistered too early can still be named by partitions.
        let known = Set(try client.cluster().brokers.map(\.brokerId))
            .union(layout.partitions.flatMap(\.replicas))
        if let broker = brokers.first(where: { !known.contains($0) }) {
            throw Failure(
                "there is no broker \(broker)", advice: "`strom cluster status` shows the brokers.")
        }
        let stuck = layout.vacate(brokers)
        if let first = stuck.first {
            let names = brokers.map { "\($0)" }.joined(separator: " and ")
            throw Failure(
                "\(Count.of(stuck.count, "partition")) cannot leave broker \(names), because every other "
                    + "broker has a replica already; the first is \(first.topic):\(first.partition)",
                advice:
                    "Add a broker, or use `strom topic reassign TOPIC --replicas COUNT` to have fewer "
                    + "replicas.")
        }
        try plan.run(MovePlan(layout), by: client, asJSON: options.json)
    }
}
