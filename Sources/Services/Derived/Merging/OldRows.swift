import ClusterBroker
import Encoding
import KafkaMessages
import KafkaProtocol
import KeyIndex
import SchemaFormats
import ServiceMessages
import ServiceToolkit

/// A row of a merged table.
struct MergedRow {
    /// Nil if the key has no row.
    var value: [UInt8]?
    /// The header that names the value's schema, if it has one.
    var schemaHeader: [UInt8]?
    var offset: Offset = .none

    /// The approximate size of the row in memory.
    var byteCount: Int { 128 + (value?.count ?? 0) }
}

extension Record {
    /// The value of the last header with this name.
    func header(named name: [UInt8]) -> [UInt8]? {
        var last: [UInt8]?
        forEachHeader { if $0.name.equals(name) { last = $0.value?.array ?? [] } }
        return last
    }
}

/// The rows that the index of a merged table has for the keys of a round's changes.
///
/// A lookup waits until the index has all that is committed, and each ``DerivedLog`` knows the rest. When the rows are
/// large, only those of the first keys are fetched, and the other changes wait for the next round.
struct OldRows {
    private(set) var rows: [[UInt8]: MergedRow] = [:]
    /// Why the index gives no more rows; it is transient unless an operator must act.
    private(set) var failure: ReadError?
    /// The partitions whose index is behind.
    private(set) var lagging: [Int32] = []

    private static let maxBytes: Int = 16 << 20
    static let schemaHeader: [UInt8] = Array(RecordPart.value.header.utf8)

    init() {}

    /// Looks the keys up in these partitions, which this broker leads.
    init(of keys: [[UInt8]], in partitions: [Int32], of topic: String, _ runner: ServiceRunner)
        async throws
    {
        var request: LookUpKeysRequest = LookUpKeysRequest()
        request.topic = topic
        request.partitions = partitions
        request.timeoutMs = 1000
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
                    _ = Record.show(key: nil, body: hit.body) { record in
                        row.value = record.value?.array
                        row.schemaHeader = record.header(named: Self.schemaHeader)
                    }
                }
                hits = hits.drop { $0.keyIndex == number }
                byteCount += row.byteCount
                rows[key] = row
            }
            rest = rest.dropFirst(Int(response.answeredKeys))
        }
    }
}
