import ClusterBroker
import ClusterReplication
import KafkaProtocol
import LogEngine
import Scheduling
import Syscalls
import Telemetry

/// Removes the moved keys of a rescaling from what a consumer's fetch has read, and adds a ``GapBatch`` where one is needed.
///
/// That decompresses and rewrites batches, so it runs beside the event loop. The result is in memory, so one response has
/// only ``maxBytes`` of such batches, and the consumer fetches the rest next.
final class FetchFilter {
    private typealias Results = [Int: Result<FilteredBatches, LogError>]

    /// What was read; once ``isDone(in:)`` is true, it has only the batches that the response stands for.
    private(set) var reading: FetchReading
    /// The records that take the place of a partition's slice, by the partition's place in the fetch.
    private(set) var records: [Int: [UInt8]] = [:]
    private(set) var deadline: Instant
    private let end: Instant
    private let answer: Answer<Results>
    private var hasBegun: Bool = false

    private static let maxBytes: Int = 2 << 20
    /// After this time the fetch is answered without those batches; clients wait for 30 seconds by default.
    private static let maxWaitMs: Int64 = 10_000

    init(_ reading: FetchReading, in loop: LoopContext) {
        self.reading = reading
        answer = Answer(to: loop)
        end = loop.now.advanced(byMilliseconds: Self.maxWaitMs)
        deadline = end
    }

    var watched: [ObjectIdentifier] { [ObjectIdentifier(answer)] }

    /// Begins the work when there is memory for it, and returns whether the fetch can be answered.
    func isDone(in loop: LoopContext) -> Bool {
        if !hasBegun {
            let retry: Instant? = loop.retryTime(forMemoryOf: Self.maxBytes)
            deadline = min(retry ?? end, end)
            if retry == nil { begin(on: loop.broker.core) }
        }
        guard let results = answer.current ?? (loop.isDue(end) ? [:] : nil) else { return false }
        for (place, _, _, _) in slices {
            switch results[place] {
            case .success(let filtered):
                reading.shorten(place, to: filtered.source)
                records[place] = filtered.bytes
            case .failure(let error):
                reading.shorten(place, to: nil, error: ReplicaError.log(error).code)
            case nil: reading.shorten(place, to: nil)
            }
        }
        return true
    }

    private var slices: [(place: Int, slice: FileSlice, PartitionKeyFilter?, GapBatch?)] {
        reading.parts.enumerated().compactMap { place, part in
            guard part.needsFiltering, let slice = part.result.slice else { return nil }
            return (place, slice, part.result.keyFilter, part.gap)
        }
    }

    private func begin(on broker: BrokerCore) {
        hasBegun = true
        // Nothing is done for a fetch that has ended meanwhile.
        broker.filteringQueue.add { [weak answer, slices, ledger = broker.memory] in
            var results: Results = [:]
            var room: Int = Self.maxBytes
            for (place, slice, keyFilter, gap) in slices where room > 0 && answer != nil {
                let result = Result { [room] () throws(LogError) in
                    try FilteredBatches(
                        slice, keeping: keyFilter, gap: gap, maxBytes: room, ledger: ledger)
                }
                room -= min(slice.count, room)
                results[place] = result
            }
            answer?.give(results)
        }
    }
}
