import ClusterBroker
import ClusterController
import ClusterMetadata
import KafkaProtocol
import LogEngine
import LogTier
import ObjectStorage
import ServiceToolkit
import Syscalls
import Telemetry

/// The controller's care for the partitions whose leaders have resigned over a lost object.
///
/// It lists each such object, and elects the partitions' leaders again whenever it finds something new. So they return
/// when an operator puts the object back, and when the store had only given wrong answers. An object that stays damaged
/// costs one more replay, and then one every ten minutes.
///
/// It is not Sendable by itself: only the service's serial queue uses it.
final class LostObjectWatch: @unchecked Sendable {
    private struct Loss {
        /// The object, in the words of an alert.
        let name: String
        var partitions: [TopicPartition] = []
    }

    private let context: WalContext
    /// What a list had at the last election, and when that was, by the beginning of the keys.
    private var tried: [String: (objects: [StoredObject], time: Instant)] = [:]
    /// The names of the losses that have an alert.
    private var reported: Set<String> = []
    private var nextLook: Instant?

    private static let retryMs: Int64 = 10 * 60_000

    init(_ context: WalContext) {
        self.context = context
        nextLook = context.runner.now
    }

    /// Looks for the lost objects of this image, unless that is under way or was done just now.
    func review(_ image: MetadataImage) {
        context.runner.preconditionOnQueue()
        let losses: [String: Loss] = losses(in: image)
        let now: Instant = context.runner.now
        for name in reported.subtracting(losses.values.map(\.name)) {
            context.alerts.clear(.lostObjects, subject: name)
            reported.remove(name)
        }
        tried = tried.filter { now.milliseconds(since: $1.time) < Self.retryMs }
        guard !losses.isEmpty, let due = nextLook, due <= now else { return }
        nextLook = nil
        context.runner.start { [self] in
            for (prefix, loss) in losses.sorted(by: { $0.key < $1.key }) {
                let found = try await context.call { try $0.list(prefix, after: nil) }
                judge(loss, at: prefix, found: (try? found.get()) ?? [])
            }
            nextLook = context.runner.next(context.limits.outageMs / 2).upperBound
        }
    }

    private func losses(in image: MetadataImage) -> [String: Loss] {
        var losses: [String: Loss] = [:]
        for topic in image.disklessTopics {
            for (index, partition) in topic.allPartitions.enumerated() {
                guard let object = partition.diskless?.lostObject,
                    let span = partition.diskless?.spans.first(where: { $0.epoch == object.epoch })
                else { continue }
                let isInTier: Bool = object.number == DisklessImage.LostObject.inTier
                let prefix: String =
                    isInTier
                    ? context.tierFolder(of: PartitionKey(topic: topic.id, partition: Int32(index)))
                        .path
                    : context.folder.key(object.number, of: span.wal)
                losses[prefix, default: Loss(name: isInTier ? "of the tier in \(prefix)" : prefix)]
                    .partitions.append(
                        TopicPartition(
                            topic: topic.name, partition: PartitionIndex(rawValue: Int32(index))))
            }
        }
        return losses
    }

    /// Elects the leaders if the store has something new, and otherwise raises the alert.
    private func judge(_ loss: Loss, at prefix: String, found: [StoredObject]) {
        let broker: BrokerCore = context.runner.broker
        if !found.isEmpty, tried[prefix]?.objects != found,
            (try? broker.controller.elect(.preferred, in: loss.partitions, now: broker.wallTime))
                != nil
        {
            tried[prefix] = (found, context.runner.now)
            return context.log.info(
                "a lost object may be back, so it is read again", ["object": prefix])
        }
        let (first, count) = (loss.partitions[0], loss.partitions.count)
        context.alerts.set(
            .lostObjects, subject: loss.name,
            problem:
                "the object \(loss.name) is missing or damaged, so \(first.topic):\(first.partition)"
                + (count > 1 ? " and \(count - 1) more have" : " has") + " no leader",
            advice:
                "Put it back; the partitions then return by themselves. `strom topic elect TOPIC --unclean` gives up its records and others, as the manual explains.",
            stopsWrites: true, log: context.log, isError: true)
        reported.insert(loss.name)
    }
}
