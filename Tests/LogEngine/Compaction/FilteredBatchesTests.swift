import Bytes
import KafkaProtocol
import LogEngine
import StorageSimulation
import Syscalls
import Testing

@Suite struct FilteredBatchesTests {
    /// Under murmur2, "a" and "b" stay in the first of two partitions, and "d" leaves it.
    private let keyFilter = PartitionKeyFilter(.murmur2, partition: 0, of: 2)

    private func bytes(_ batches: [[String]]) -> [UInt8] {
        var buffer = ByteBuffer()
        for (index, keys) in batches.enumerated() {
            var batch = RecordBatchBuilder(compression: Compression(index == 0 ? .gzip : .none))
            batch.header.baseOffset = Offset(rawValue: 10 * Int64(index))
            for key in keys { batch.append(timestamp: 1, key: Array(key.utf8), value: [1]) }
            _ = batch.finish(into: &buffer)
        }
        let all = buffer.bytes
        return unsafe all.withUnsafeBytes { unsafe Array($0) }
    }

    private func filter(_ bytes: [UInt8], gap: GapBatch? = nil, maxBytes: Int = .max) throws
        -> FilteredBatches
    {
        let file = try SimulatedDisk(seed: 1).open("log", .create)
        try file.write(unsafe bytes.span.bytes, at: 0)
        return try FilteredBatches(
            FileSlice(file: file, offset: 0, count: bytes.count), keeping: keyFilter, gap: gap,
            maxBytes: maxBytes)
    }

    @Test func `every batch keeps its offsets, even without a record`() throws {
        let bytes = try #require(try filter(bytes([["a", "d", "b"], ["d"], ["a"]])).bytes)
        var found: [String] = []
        var position = 0
        while position < bytes.count {
            let batch = try RecordBatch(atFrontOf: unsafe bytes.span.bytes.extracting(position...))
            try batch.validate()
            found.append("\(batch.header.recordCount) before \(batch.header.nextOffset)")
            position += batch.header.byteCount
        }
        #expect(found == ["2 before 3", "0 before 11", "1 before 21"])
    }

    @Test func `batches without a moved key stay in their file, up to the limit`() throws {
        let first: Int = bytes([["a"]]).count
        for limit in [1, first + 5, first + 65] {
            let filtered = try filter(bytes([["a"], ["b"]]), maxBytes: limit)
            #expect(filtered.bytes == nil)
            #expect(filtered.source.count == first)
        }
    }

    /// The number of records and the offsets of each batch that a consumer gets.
    private func given(_ batches: [[String]], from offset: Int64, to consumer: GapBatch.Consumer)
        throws -> [String]
    {
        let gap = GapBatch(from: Offset(rawValue: offset), for: consumer)
        var rest = try #require(try filter(bytes(batches), gap: gap).bytes)
        var found: [String] = []
        while let header = RecordBatchHeader(unsafe rest.span.bytes) {
            let content = header.isControl ? "marker" : "\(header.recordCount)"
            found.append("\(content) in \(header.baseOffset)...\(header.lastOffset)")
            rest.removeFirst(header.byteCount)
        }
        return found
    }

    @Test(arguments: [GapBatch.Consumer.current, .old])
    func `a response without a record for its consumer has only a control batch`(
        consumer: GapBatch.Consumer
    ) throws {
        #expect(try given([["d"], ["d", "d"]], from: 0, to: consumer) == ["marker in 0...11"])
        #expect(try given([["a", "d", "d"]], from: 1, to: consumer) == ["marker in 1...2"])
    }

    @Test func `behind its last record, only a consumer that knows markers gets one`() throws {
        let batches = [["a", "d"], ["d"]]
        #expect(try given(batches, from: 0, to: .current) == ["1 in 0...1", "marker in 1...10"])
        #expect(try given(batches, from: 0, to: .old) == ["1 in 0...1"])
    }

    @Test func `a consumer gets no batch without a record from its offset on`() throws {
        let batches = [["a", "d"], ["d"], ["d", "a"]]
        #expect(try given(batches, from: 0, to: .old) == ["1 in 0...1", "1 in 20...21"])
        #expect(try given(batches, from: 1, to: .current) == ["1 in 20...21"])
    }

    @Test func `a damaged batch gets no new checksum`() throws {
        var two: [UInt8] = bytes([["d"], ["a", "d"]])
        two[two.count - 2] ^= 1
        let first: Int = bytes([["d"]]).count
        #expect(try filter(two).source.count == first)
        #expect(throws: LogError.corruptBatch(at: Offset(rawValue: 10))) {
            try filter(Array(two[first...]))
        }
    }
}
