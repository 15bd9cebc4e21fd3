import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaProtocol
import LogEngine
import SchemaFormats
import ServiceMessages
import Testing

@testable import KeyIndex
@testable import ClusterFixtures

@Suite struct IndexCheckpointTests {
    @Test func `marks keep the count of losses, and their size`() throws {
        var checkpoint = IndexCheckpoint(IndexDefinition([], keepsChanges: false))
        let sizes: [Int] = [Int32(0), 3].map { count in
            checkpoint.partitions[7] = PartitionCheckpoint(
                partition: 7, run: 1, start: .zero, next: Offset(rawValue: 4),
                anchor: ReaderPosition(
                    Offset(rawValue: 5), in: LeaderEpoch(rawValue: 2), lossCount: count),
                purge: .none)
            #expect(IndexCheckpoint(checkpoint.bytes) == checkpoint)
            return checkpoint.bytes.count
        }
        #expect(sizes[0] == sizes[1])
    }

    @Test func `marks of the first layout keep their progress, and get a review`() throws {
        var bytes: [UInt8] = [1, 0, 3] + Array("key".utf8)
        for number: Int64 in [1, 0, 0, 7, 1, 2, 9, 0, 9, 0, 0] { bytes.append(number: number) }
        var checkpoint = try #require(IndexCheckpoint(bytes))
        #expect(checkpoint.partitions[7]?.next.rawValue == 9)
        #expect(checkpoint.partitions[7]?.toReindexCount == 7)
        checkpoint.beginReindexing(ofKeys: false)
        #expect(checkpoint.reindexesKeys)
        for identifier: SchemaIdentifier? in [.id(3), .guid(4), nil] {
            checkpoint.schemas.note(
                5, of: .init(part: .key, identifier: identifier, mustBelong: true))
        }
        #expect(IndexCheckpoint(checkpoint.bytes) == checkpoint)
    }

    @Test func `marks know what the keys have in common, unless an older release has written them`()
        throws
    {
        let key: [UInt8] = [0, 0, 0, 0, 3, 2]
        let frame: KeyLayout.KeyEncoding = .framed(Array(key.prefix(5)))
        var checkpoint = IndexCheckpoint(IndexDefinition([], keepsChanges: false))
        checkpoint.schemas.note(5, of: .init(part: .key, identifier: .id(3), mustBelong: false))
        unsafe checkpoint.note(
            key.span.bytes, frame, in: KeyPartitioner.crc32.partition(of: key, count: 1000),
            of: 1000)
        let stored = try #require(IndexCheckpoint(checkpoint.bytes))
        #expect(stored.layout(inPartitions: 1000).encoding == frame)
        #expect(stored.layout(inPartitions: 1000).partitioners == [.crc32])
        #expect(stored.layout(inPartitions: 2000).partitioners == [])
        #expect(
            IndexCheckpoint(checkpoint.bytes.dropLast(6))?.layout(inPartitions: 1000) == .unknown)
        unsafe checkpoint.note(key.span.bytes, .plain, in: 0, of: 1000)
        checkpoint.note([.keyless, .spelledNumber])
        #expect(checkpoint.layout(inPartitions: 1000) == .unknown)
    }

    @Test(arguments: [[], .keyless, .spelledNumber] as [KeyLayout.Gaps])
    func `the gaps of an index are stored, and one of Strom 0.5 may have any`(gaps: KeyLayout.Gaps)
    {
        var checkpoint = IndexCheckpoint(IndexDefinition([], keepsChanges: false))
        checkpoint.note(gaps)
        var bytes = checkpoint.bytes
        #expect(IndexCheckpoint(bytes)?.layout(inPartitions: 1).gaps == gaps)
        // That release has used five bits of the layout's byte.
        bytes[bytes.count - 5] &= 0x1f
        #expect(IndexCheckpoint(bytes)?.layout(inPartitions: 1).gaps == [.keyless, .spelledNumber])
    }

    @Test(arguments: [.loose, .framed([0, 0, 0, 0, 4])] as [KeyLayout.KeyEncoding])
    func `omitted postings are restored once, when a key has another encoding`(
        other: KeyLayout.KeyEncoding
    ) throws {
        let usual: KeyLayout.KeyEncoding = .framed([0, 0, 0, 0, 3])
        var checkpoint = IndexCheckpoint(IndexDefinition([], keepsChanges: false))
        let steps = try [usual, usual, other, usual].map { encoding in
            checkpoint.identityPostings = try #require(IndexCheckpoint(checkpoint.bytes))
                .identityPostings
            return [
                checkpoint.identityPostings.omits(encoding),
                checkpoint.identityPostings.beginRestoring(),
            ]
        }
        #expect(steps == [[true, false], [true, false], [false, true], [false, false]])
    }

    @Test func `an index outlasts a loss behind it, and no epoch that was given again`() throws {
        let world = try BrokerWorld()
        try world.create("t")
        let replica = try world.replica("t")
        func has(_ anchor: ReaderPosition) -> Bool? {
            replica.stableRecords(since: anchor)?.hasAnchor
        }
        try world.append(["a", "b"], to: replica)
        world.settle()
        let before = try #require(replica.stableRecords(since: PartitionCheckpoint.noAnchor)).anchor
        try world.countLoss(of: "t")
        try world.append(["c"], to: replica)
        world.settle()
        let after = try #require(replica.stableRecords(since: before)).anchor
        #expect(has(before) == true)
        #expect(has(after) == true)
        #expect(after.lossCount == 1)
        #expect(has(ReaderPosition(after.nextOffset, in: after.lastEpoch, lossCount: 0)) == false)
    }
}
