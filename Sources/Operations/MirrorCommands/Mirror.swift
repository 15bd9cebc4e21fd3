internal import ArgumentParser

/// `strom mirror`.
struct Mirror: ParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Copy the topics of another Kafka cluster, to move here or as a standby.",
        discussion: """
            EXAMPLES
              strom mirror --from kafka.example.org:9092
              strom mirror --from kafka:9092 orders payments --rate 50MB
              strom mirror finish --from kafka:9092
              strom mirror switch --from primary:9092 -b standby:9092
            """,
        subcommands: [MirrorRun.self, MirrorFinish.self, MirrorSwitch.self, MirrorReuse.self],
        defaultSubcommand: MirrorRun.self)
}
