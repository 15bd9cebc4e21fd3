import ClusterBroker
import ClusterReplication
import KafkaMessages
import KafkaProtocol
import KeyIndex
import MergeEngines
import ServiceMessages
import ServiceToolkit
import Spooling

/// The rows that the index of a merged table has for the keys of a round's changes.
///
/// A lookup waits until the index has all that is committed, and each ``DerivedLog`` knows the rest. When the rows are
/// large, only those of the first keys are fetched, and the other changes wait for the next round.
struct OldRows {
    private(set) var rows: [KeyHash: MergedRow] = [:]
    /// Why the index gives no more rows; it is transient unless an operator must act.
    private(set) var failure: ReadError?
    /// The partitions whose index is behind.
    private(set) var lagging: [Int32] = []

    private static let maxBytes: Int = 16 << 20

    init() {}

    /// Looks the keys up in these partitions, which this broker leads.
    ///
    /// The index does not have the headers of tombstones, so with `readsTombstones` those are read from the logs.
    init(
        of keys: [[UInt8]], in logs: [Int32: DerivedLog], of topic: String, readsTombstones: Bool,
        _ runner: ServiceRunner
    )
        async throws
    {
        var request: LookUpKeysRequest = .init(
            topic: topic, partitions: logs.keys.sorted(), timeoutMs: 1000)
        var rest: ArraySlice<[UInt8]> = keys[...]
        var byteCount: Int = 0
        rows.reserveCapacity(keys.count)
        while !rest.isEmpty, byteCount < Self.maxBytes,
            let index = runner.broker.service(IndexService.self)
        {
            request.keys = rest.prefix(LookUpKeysRequest.maxKeys).map {
                WantedKey(shortened: WantedKey.shortened($0))
            }
            let response: LookUpKeysResponse =
                if let found = index.answerAtOnce(request, on: runner.broker, mayBlock: true) {
                    found
                } else {
                    try await runner.result { index.answer(request, on: runner.broker, $0) }
                }
            guard response.errorCode == 0, response.answeredKeys > 0 else {
                let reason: String = "its index gives no old rows: \(response.errorMessage ?? "")"
                let isLasting: Bool = response.errorCode == ErrorCode.kafkaStorageError.rawValue
                failure = isLasting ? .permanent(reason) : .transient(reason)
                lagging = response.partitions.filter { $0.nextOffset < $0.endOffset }.map(\.index)
                return
            }
            var hits: ArraySlice<LookUpKeysResponse.Hits> = response.hits[...]
            for (number, key) in rest.prefix(Int(response.answeredKeys)).enumerated() {
                var row: MergedRow = MergedRow()
                if let hit = hits.first, hit.keyIndex == number {
                    _ = Record.show(key: nil, body: hit.body) { row = MergedRow($0) }
                    if readsTombstones, hit.body.isEmpty, let log = logs[hit.partition] {
                        do throws(ReadError) {
                            row = try log.row(at: Offset(rawValue: hit.offset))
                        } catch {
                            failure = error
                            return
                        }
                    }
                    row.offset = Offset(rawValue: hit.offset)
                }
                hits = hits.drop { $0.keyIndex == number }
                byteCount += row.byteCount
                rows[KeyHash(inProcessOf: key)] = row
            }
            rest = rest.dropFirst(Int(response.answeredKeys))
        }
    }
}
