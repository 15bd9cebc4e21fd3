import Administration
import Commands
import Encoding
import KafkaClient
import TableFiles

/// Shows the new offsets of groups: as a table, as CSV or as JSON.
struct ResetReport {
    let isExecuted: Bool
    /// Whether one group was named: then its name is not part of each line of CSV, as for Kafka's tool.
    let isSingle: Bool

    func json(_ steps: [ResetStep], of group: String) -> JSON {
        .object([
            ("group", .string(group)), ("executed", .bool(isExecuted)),
            ("partitions", .array(steps.map(\.json))),
        ])
    }

    /// Lines that `--from-file` reads.
    func csv(_ steps: [ResetStep], of group: String) -> [String] {
        steps.map { step in
            CSV.line(
                (isSingle ? [] : [group]) + [
                    step.partition.topic, "\(step.partition.index)", "\(step.to)",
                ])
        }
    }

    /// For people.
    func lines(_ steps: [ResetStep], of group: String) -> [String] {
        var table = Table("TOPIC", "PARTITION", "FROM", "TO")
        for step in steps {
            table.add(
                step.partition.topic, "\(step.partition.index)",
                step.from.map(String.init) ?? "-", "\(step.to)")
        }
        let result = isExecuted ? "offsets reset" : "nothing was changed; use --execute to reset"
        return table.lines + ["\(group): \(result)"]
    }
}
