import Bytes
import KafkaMessages
import KafkaProtocol
import Testing

@testable import Deriving

struct PlacementCheckTests {
    private static let keyFilter = PartitionKeyFilter(.murmur2, partition: 0, of: 2)
    private static let keys = (0..<20).map { Array("key \($0)".utf8) }
    private let own = keys.filter { keyFilter.has($0) }
    private let others = keys.filter { !keyFilter.has($0) }

    private func page(_ keys: [[UInt8]], deletes: Bool = false, at offset: Int64, of end: Int64)
        -> ReadSourceResponse.Partitions
    {
        var builder = RecordBatchBuilder(compression: Compression(.none))
        builder.header.baseOffset = Offset(rawValue: offset)
        for key in keys {
            builder.append(timestamp: 1, key: key, value: deletes ? nil : [1], headers: [])
        }
        let batch = builder.finish()
        var page = ReadSourceResponse.Partitions()
        page.batches = batch.bytes.array
        page.nextOffset = offset + Int64(keys.count)
        page.stableEnd = end
        return page
    }

    @Test func `a misplaced key stops the switch until its tombstone comes`() {
        var check = PlacementCheck(Self.keyFilter)
        let first = page([own[0], others[0]], at: 0, of: 2)
        var results = [check.read(first)]
        #expect(check.problem(of: "t")?.contains("has 1 key(s) that murmur2 puts") == true)
        results.append(check.read(page([others[0]], deletes: true, at: 2, of: 3)))
        // A page can come twice.
        results.append(check.read(first))
        #expect(results == [false, true, true])
        #expect(check.problem(of: "t") == nil)
    }

    @Test func `a key is not reported while a tombstone may still follow`() {
        var check = PlacementCheck(Self.keyFilter)
        let isPlaced = check.read(page([others[0]], at: 0, of: 9))
        #expect(!isPlaced)
        #expect(check.problem(of: "t") == nil)
    }

    @Test func `more keys than it can remember stop the switch for good`() {
        var check = PlacementCheck(Self.keyFilter, maxKeys: 4)
        _ = check.read(page(Array(others[..<3]), at: 0, of: 6))
        let isPlaced = check.read(page(Array(others[..<3]), deletes: true, at: 3, of: 6))
        #expect(!isPlaced)
        #expect(check.problem(of: "t")?.contains("too many keys") == true)
    }
}
