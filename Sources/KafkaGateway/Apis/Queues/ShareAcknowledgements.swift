import ClusterShares
import KafkaMessages
import KafkaProtocol
import Queues

/// Acknowledgements as ShareFetch and ShareAcknowledge carry them.
protocol AcknowledgementBatch {
    var firstOffset: Int64 { get }
    var lastOffset: Int64 { get }
    /// One for all offsets, or one for each.
    var acknowledgeTypes: [Int8] { get }
}

extension ShareFetchRequest.Topics.Partitions.AcknowledgementBatches: AcknowledgementBatch {}
extension ShareAcknowledgeRequest.Topics.Partitions.AcknowledgementBatches: AcknowledgementBatch {}

extension Array where Element: AcknowledgementBatch {
    /// The memory of a partition entry with these acknowledgements, in units of an entry without any.
    var weight: Int { 1 + reduce(0) { $0 + $1.acknowledgeTypes.count } / 16 }
}

/// Applies the acknowledgements of one request, and waits until the share coordinators have stored them.
///
/// `add` changes the share partition in memory, and remembers the resulting revision of its state. `settle` completes a
/// partition when that revision is stored, or with an error.
struct ShareAcknowledgements {
    struct Part {
        let target: ShareTarget
        var failure: ShareFailure?
        /// Nil once the part has its answer.
        fileprivate var awaited: (partition: SharePartition, revision: Int)?
    }

    private(set) var parts: [Part] = []

    /// How long a request waits for a coordinator; clients wait 30 s for the request.
    static let timeoutMs: Int64 = 10_000

    var watched: [ObjectIdentifier] { parts.compactMap { $0.awaited?.partition.callWatch } }

    /// Applies the acknowledgements of one partition; the next ``settle(isLast:in:)`` starts writing them.
    mutating func add(
        _ batches: [some AcknowledgementBatch], of target: ShareTarget, mayRenew: Bool,
        by owner: LockOwner, _ call: ShareCall
    ) {
        var part = Part(target: target)
        defer { parts.append(part) }
        do throws(ShareFailure) {
            _ = try call.replica(of: target)
            let verdicts = try Self.verdicts(of: batches, mayRenew: mayRenew)
            let now = call.context.loop.now
            guard !verdicts.isEmpty else { return }
            guard
                let partition = call.queues.partition(
                    SharePartitionKey(call.consumer, target), call.rules, now: now)
            else { throw ShareFailure(.unknownTopicOrPartition) }
            part.awaited = (partition, try partition.acknowledge(verdicts, by: owner, now: now))
        } catch {
            part.failure = error
        }
    }

    /// Checks that the batches ascend without overlap, and merges adjacent offsets of the same type into ranges.
    private static func verdicts(of batches: [some AcknowledgementBatch], mayRenew: Bool)
        throws(ShareFailure) -> [RecordVerdict]
    {
        var verdicts: [RecordVerdict] = []
        for batch in batches {
            let first = batch.firstOffset
            let last = batch.lastOffset
            let types = batch.acknowledgeTypes
            guard first >= verdicts.last?.offsets.upperBound ?? 0, first <= last, last < .max,
                types.count == 1 || types.count == last - first + 1
            else { throw ShareFailure(.invalidRequest) }
            for (offset, type) in zip(first...last, types) {
                guard let kind = RecordVerdict.Kind(rawValue: type), mayRenew || kind != .renew
                else { throw ShareFailure(.invalidRequest) }
                let end = (types.count == 1 ? last : offset) + 1
                if let before = verdicts.last, before.kind == kind,
                    before.offsets.upperBound == offset
                {
                    verdicts[verdicts.count - 1].offsets = before.offsets.lowerBound..<end
                } else {
                    verdicts.append(RecordVerdict(kind, offset..<end))
                }
            }
        }
        return verdicts
    }

    /// Returns whether every partition has its result.
    ///
    /// With `isLast`, partitions that are still waiting fail with REQUEST_TIMED_OUT, though their write may yet
    /// succeed.
    mutating func settle(isLast: Bool, in loop: LoopContext) -> Bool {
        for index in parts.indices {
            guard let (partition, revision) = parts[index].awaited else { continue }
            do throws(ShareFailure) {
                partition.proceed(now: loop.now)
                if try !partition.hasStored(revision, tell: loop.mailbox) {
                    guard isLast else { continue }
                    throw ShareFailure(.requestTimedOut)
                }
            } catch {
                parts[index].failure = error
            }
            parts[index].awaited = nil
        }
        return parts.allSatisfy { $0.awaited == nil }
    }
}
