import Administration
import Commands
import KafkaClient

extension MovePlan {
    /// For people.
    var lines: [String] {
        guard !steps.isEmpty else { return ["nothing to do"] }
        var table = Table("TOPIC", "PARTITION", "REPLICAS", "NEW REPLICAS", "TO COPY")
        for step in steps {
            table.add(
                step.partition.topic, "\(step.partition.index)", step.from.commaSeparated,
                step.to.commaSeparated,
                step.copies == 0 ? "-" : ByteCount.text(step.bytes * Int64(step.copies)))
        }
        let copied = steps.reduce(0) { $0 + $1.bytes * Int64($1.copies) }
        let count = Count.of(steps.count, "partition")
        let directories: [String] = steps.flatMap { step in
            step.directories.sorted { $0.key < $1.key }.map {
                "\(step.partition) moves to \($1) on broker \($0)"
            }
        }
        return table.lines + directories + ["\(count) changed, \(ByteCount.text(copied)) to copy"]
    }
}
