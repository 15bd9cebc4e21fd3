import Administration
internal import ArgumentParser
import KafkaClient

/// The partitions of a group that a command works on.
struct GroupTopicOptions: ParsableArguments {
    @Option(
        name: [.short, .long],
        help: ArgumentHelp(
            "A topic, or some of its partitions as TOPIC:0,1; can be repeated.",
            valueName: "topic"))
    var topic: [TopicSelection] = []

    @Flag(help: "All topics for which the group has committed offsets.")
    var allTopics = false

    func validate() throws {
        guard topic.isEmpty || !allTopics else {
            throw ValidationError("--topic and --all-topics cannot be used together.")
        }
    }

    /// Whether one of the two is given.
    var isGiven: Bool { allTopics || !topic.isEmpty }

    /// The committed offsets of these partitions; all if none is given.
    func of(_ offsets: [CommittedOffset]) -> [CommittedOffset] {
        topic.isEmpty
            ? offsets
            : offsets.filter { offset in
                topic.contains { $0.contains(offset.topic, offset.partition) }
            }
    }

    /// The first topic or partition for which there is no offset.
    func missing(in offsets: [CommittedOffset]) -> String? {
        for selection in topic {
            let known = offsets.filter { $0.topic == selection.topic }.map(\.partition)
            guard !known.isEmpty else { return selection.topic }
            if let index = selection.partitions?.first(where: { !known.contains($0) }) {
                return "\(selection.topic):\(index)"
            }
        }
        return nil
    }
}
