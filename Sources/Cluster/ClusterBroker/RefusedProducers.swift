import Bytes
package import ClusterMetadata
import Configuration
import Encoding
package import KafkaProtocol
package import Syscalls
package import Telemetry

/// Names the producers that write to a merged table instead of its input, with another hash than their topic has, or what
/// their table cannot take.
///
/// librdkafka shows its users only the name of an error, and not the broker's text. So the node's status has the reason
/// until the client has not been refused for a while, or the topic has changed.
package final class RefusedProducers: Sendable {
    /// What a producer does wrong.
    package enum Mistake: Sendable, Equatable {
        case writesToMergedTable
        /// These partitioners would have sent all its refused keys where it did.
        case usesOtherHash(fitting: [KeyPartitioner])
        /// The reason has whole sentences, and nothing of the records.
        case doesNotFitTable(reason: String)
    }

    private struct Entry {
        let topic: TopicImage
        let mistake: Mistake
        let time: Instant
    }

    private let core: BrokerCore
    /// The entries by the subjects of their alerts.
    private let entries: Lock<[String: Entry]> = Lock([:])

    /// An operator who hears of a failed producer still finds it after this time.
    private static let keptMs: Int64 = 600_000
    /// Clients choose their ids, so only the latest are kept, and only the beginning of an id.
    private static let maxEntries: Int = 20
    private static let maxIDLength: Int = 64

    init(_ core: BrokerCore) {
        self.core = core
    }

    var tasks: [PeriodicTask] {
        [PeriodicTask(everyMs: 1000) { [self] round in forget(at: round.now) }]
    }

    /// Notes a refusal, and returns the alert about its client, which has nothing of the records.
    package func note(
        _ mistake: Mistake, at topic: TopicImage, clientID: String, host: String, now: Instant
    ) -> NodeAlert {
        let id: String = clientID.unicodeScalars.prefix(Self.maxIDLength)
            .map { $0.escaped(asASCII: true) }.joined()
        let client: String = "the client \"\(id)\" at \(host)"
        let subject: String = "\(topic.name) \(client)"
        return entries.withLock { entries in
            var mistake: Mistake = mistake
            // One key can fit a hash by chance, so each refusal narrows the choice.
            if case .usesOtherHash(let new) = mistake,
                case .usesOtherHash(let old)? = entries[subject]?.mistake
            {
                mistake = .usesOtherHash(fitting: new.filter(old.contains))
            }
            let (problem, advice) = Self.explain(mistake, at: topic)
            let alert: NodeAlert = NodeAlert(
                .refusedProducer, subject: subject,
                problem: "\(topic.name) refuses the records of \(client), \(problem)",
                advice: advice)
            entries[subject] = Entry(topic: topic, mistake: mistake, time: now)
            if entries.count > Self.maxEntries,
                let oldest = entries.filter({ $0.key != subject })
                    .min(by: { $0.value.time < $1.value.time })?.key
            {
                entries[oldest] = nil
                core.alerts.clear(.refusedProducer, subject: oldest)
            }
            core.alerts.raise(alert)
            return alert
        }
    }

    private func forget(at now: Instant) {
        let image: MetadataImage = core.image
        entries.withLock { entries in
            for (subject, entry) in entries
            where now.milliseconds(since: entry.time) > Self.keptMs
                || image.topics[entry.topic.id]?.definition.partitioning
                    != entry.topic.definition.partitioning
            {
                entries[subject] = nil
                core.alerts.clear(.refusedProducer, subject: subject)
            }
        }
    }

    private static func explain(_ mistake: Mistake, at topic: TopicImage) -> (String, String) {
        if case .doesNotFitTable(let reason) = mistake {
            return ("because they do not fit the table", reason)
        }
        let setting: String = TopicSettings.partitionerName
        let hash: KeyPartitioner =
            KeyPartitioner(rawValue: topic.definition.partitioning.rawValue) ?? .murmur2
        let partitioner: String = "the partitioner \(hash), which is \(hash.choiceInClients)"
        guard case .usesOtherHash(let fitting) = mistake else {
            return (
                "because only the brokers write to a merged table",
                "Send its changes to \(topic.name)\(MergeInput.suffix), with \(partitioner)."
            )
        }
        var advice: String = "Give the producer \(partitioner)."
        if topic.isRescaled {
            advice +=
                " If it has that, restart it, so that it learns the new number of partitions."
        } else if let other = fitting.first, let table = topic.definition.mergeInput?.table {
            advice +=
                " Or, if all producers use \(other), create the table \(table) again with \(setting)=\(other); "
                + "docs/how-to/merging.md shows how to keep its rows."
        } else if let other = fitting.first {
            advice +=
                " Or, if all producers use \(other), run `strom config set --topic=\(topic.name) \(setting)=\(other)`, "
                + "and for a compacted topic `\(commandLine("topic repair-keys", topic.name))`."
        }
        let fit: String =
            fitting.isEmpty ? "no known hash" : fitting.map(\.rawValue).joined(separator: " or ")
        return ("whose keys fit \(fit), while the topic has \(setting)=\(hash)", advice)
    }
}
