import Configuration
import KafkaMessages
import Syscalls

/// Holds back the changes by which a copy would lose records, so that a mistake in the other cluster can be undone.
///
/// The brokers delay the deletion of records themselves. The times are kept in memory only, so a new command waits the
/// whole delay again, and never less.
struct DeletionDelay {
    typealias Change = (key: String, value: String?)

    /// The level from which all brokers know the delay.
    static let clusterLevel: Int16 = 5

    private let milliseconds: Int64
    /// Since when each change has been wanted, by its topic.
    private var wanted: [String: [String: Instant]] = [:]

    init(milliseconds: Int64) {
        self.milliseconds = milliseconds
    }

    /// Returns those of a copy's changes that are due; it must be told also if there are none.
    mutating func due(
        _ changes: [Change], of topic: String, with configs: [MirroredSettings.Config],
        at time: Instant = .now(), _ notify: (String) -> Void
    ) -> [Change] {
        var harmful: [String: String] = [:]
        for config in configs {
            let new: String? = changes.first {
                ImpliedValues.setting(of: $0.key) == config.name && $0.value != nil
            }?.value
            guard let new, Self.shortens(config.name, from: config.value ?? "", to: new) else {
                continue
            }
            harmful[config.name] = "\(config.name)=\(new)"
        }
        let held: [String] = hold(harmful.values.sorted(), of: topic, at: time)
        for change in held {
            notify("the copy of topic \(topic) gets \(change) only after --delay-deletions")
        }
        return changes.filter { !held.contains(harmful[ImpliedValues.setting(of: $0.key)] ?? "") }
    }

    /// Notes which changes of a topic are wanted now, forgets the others, and returns those that have to wait.
    mutating func hold(_ changes: [String], of topic: String, at time: Instant = .now()) -> [String]
    {
        let since: [String: Instant] = Dictionary(changes.map { ($0, wanted[topic]?[$0] ?? time) })
        {
            $1
        }
        wanted[topic] = since.isEmpty ? nil : since
        return changes.filter { time.milliseconds(since: since[$0] ?? time) < milliseconds }
    }

    /// Whether a change of this topic was wanted at the last call.
    func knows(_ topic: String) -> Bool { wanted[topic] != nil }

    private static func shortens(_ setting: String, from old: String, to new: String) -> Bool {
        func limit(_ text: String) -> Int64 { Int64(text).flatMap { $0 < 0 ? nil : $0 } ?? .max }
        func deletes(_ policy: String) -> Bool {
            policy.split { $0 == "," || $0 == " " }.contains("delete")
        }
        switch setting {
        case "retention.ms", "retention.bytes": return limit(new) < limit(old)
        case "cleanup.policy": return deletes(new) && !deletes(old)
        default: return false
        }
    }
}
