import ClusterBroker
import ClusterMetadata
import Configuration
import KafkaMessages
import KafkaProtocol
import ServiceMessages
import Syscalls
import Telemetry

/// Brings the changes that a merged table skips into the metadata, where they stay until an operator acknowledges them.
///
/// A partition without a note appends no page that skips a change, so no crash can hide that changes were skipped. Later
/// skips only raise the count, and are sent every few seconds.
struct SkipNotes {
    private struct Unsaved {
        /// These are sent again until the metadata has them.
        var sent: SkippedChanges?
        var later: SkippedChanges?
    }

    private var partitions: [Int32: Unsaved] = [:]
    private var sentAt: Instant?
    private var isUrgent: Bool = false

    /// The pause between two requests, while a partition waits for its note and otherwise.
    private static let pauseMs: (urgent: Int64, usual: Int64) = (100, 2000)

    /// Whether the metadata has all skips.
    var isEmpty: Bool { partitions.isEmpty }

    /// Returns whether a page that skips these changes may be appended.
    mutating func admit(_ skipped: SkippedChanges, in partition: Int32, _ input: MergeInput) -> Bool
    {
        guard input.skipped[partition] == nil else { return true }
        var unsaved: Unsaved = partitions[partition] ?? Unsaved()
        unsaved.sent = unsaved.sent ?? unsaved.later.take() ?? skipped
        partitions[partition] = unsaved
        isUrgent = true
        return false
    }

    /// Counts the changes of a page that was appended.
    mutating func add(_ skipped: SkippedChanges, in partition: Int32, _ input: MergeInput) {
        guard skipped.last > input.skipped[partition]?.last ?? -1 else { return }
        partitions[partition, default: Unsaved()].later = skipped.following(
            partitions[partition]?.later)
    }

    /// Returns the request for the controller if one is due.
    mutating func request(
        about table: TopicImage, _ input: MergeInput, now: Instant
    ) -> ControlTableRequest? {
        guard !partitions.isEmpty else { return nil }
        for (index, var unsaved) in partitions {
            if let sent = unsaved.sent, sent.last <= input.skipped[index]?.last ?? -1 {
                unsaved.sent = nil
            }
            unsaved.sent = unsaved.sent ?? unsaved.later.take()
            partitions[index] = unsaved.sent == nil ? nil : unsaved
        }
        let pauseMs: Int64 = isUrgent ? Self.pauseMs.urgent : Self.pauseMs.usual
        guard !partitions.isEmpty, sentAt.map({ now.milliseconds(since: $0) >= pauseMs }) ?? true
        else { return nil }
        (sentAt, isUrgent) = (now, false)
        var request: ControlTableRequest = ControlTableRequest(.report, topic: table.name)
        request.topicId = table.id
        request.skipped = partitions.sorted { $0.key < $1.key }.map { index, unsaved in
            ControlTableRequest.Skipped(index: index, changes: unsaved.sent?.text ?? "")
        }
        return request
    }

    /// Returns the alert of a partition; nil if it has skipped nothing since the last acknowledgement.
    func alert(of partition: Int32, _ input: MergeInput) -> NodeAlert? {
        guard let all = input.skipped[partition] else { return nil }
        let name: String = "\(input.table)-\(partition)"
        let others: String =
            all.count > 1 ? "; so were \(all.count - 1) more, the last at offset \(all.last)" : ""
        return NodeAlert(
            .skippedChanges, subject: "changes of \(name)",
            problem:
                "the change at offset \(all.first) of \(name) was skipped: \(all.reason)\(others)",
            advice:
                "`strom consume \(input.table)\(MergeInput.suffix) --partition \(partition) --offset \(all.first)` shows it. "
                + "Correct its producer, and send the changes again. `strom topic resume \(input.table)` then ends this alert."
        )
    }
}
