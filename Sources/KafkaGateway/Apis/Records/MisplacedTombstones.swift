import Bytes
import ClusterBroker
import ClusterReplication
import KafkaProtocol

/// Admits a tombstone outside the partition of its key only if the key has a row there, as a repair needs it.
///
/// Any other would delete nothing, while its producer takes the row for deleted.
enum MisplacedTombstones {
    /// Throws unless all misplaced records of a batch are such tombstones; `refusal` has named some of them.
    static func check(
        _ bytes: RawSpan, for replica: Replica, _ keyFilter: PartitionKeyFilter,
        after refusal: ProduceRefusal, _ context: RequestContext
    ) throws(ProduceRefusal) {
        // The log may have the batch already, whose tombstones have then deleted their rows.
        if let header = RecordBatchHeader(bytes, at: 0), replica.has(header) { return }
        var keys: [Int] = []
        var areTombstones: Bool = true
        try forEachMisplaced(in: bytes, keyFilter, context) { _, key, isTombstone in
            keys.append(key.array.hashValue)
            areTombstones = isTombstone
            return isTombstone
        }
        guard areTombstones, let finder = context.broker.core.misplacedRows else { throw refusal }
        guard let found = finder.haveRows(keys, in: replica, keyFilter, on: context.broker.core)
        else {
            // All producers send a batch again after this error.
            var later: ProduceRefusal = ProduceRefusal(.notLeaderOrFollower)
            later.message =
                "The leader is looking for the row that a tombstone outside its key's partition would delete."
            throw later
        }
        guard var skippedCount = found.firstIndex(of: false) else { return }
        var problems: [RecordProblem] = []
        try forEachMisplaced(in: bytes, keyFilter, context) { index, key, _ in
            if skippedCount == 0 {
                problems = [
                    RecordProblem(index: index, reason: keyFilter.problem(ofMisplaced: key))
                ]
            }
            skippedCount -= 1
            return problems.isEmpty
        }
        throw ProduceRefusal(RecordBatchError.records(problems))
    }

    private static func forEachMisplaced(
        in bytes: RawSpan, _ keyFilter: PartitionKeyFilter, _ context: RequestContext,
        _ take: (_ index: Int32, _ key: RawSpan, _ isTombstone: Bool) -> Bool
    ) throws(ProduceRefusal) {
        var index: Int32 = -1
        do throws(RecordBatchError) {
            try RecordBatch(atFrontOf: bytes).forEachRecord(taking: {
                context.loop.memory.expand(to: $0)
            }) { record in
                index += 1
                guard let key = record.key, !keyFilter.has(key) else { return true }
                return take(index, key, record.value == nil)
            }
        } catch {
            throw ProduceRefusal(error)
        }
    }
}
