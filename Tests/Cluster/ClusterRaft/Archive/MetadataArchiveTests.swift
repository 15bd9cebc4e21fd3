import Bytes
import KafkaMessages
import KafkaProtocol
import ObjectStorage
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterMetadata
@testable import ClusterRaft

@Suite struct MetadataArchiveTests {
    private let store = SimulatedStore()
    private var archive: MetadataArchive { MetadataArchive(of: "c", in: store) }

    private func start() throws -> LeaderEpoch {
        let claim = try #require(try archive.claim(as: Uuid(high: 1, low: 1), at: "a:1"))
        try #require(
            try archive.add(snapshot: archive.load() ?? MetadataImage(clusterID: "c"), under: claim)
        )
        return claim
    }

    /// Stores records that each create the topic with the name of their offset.
    private func add(_ offsets: Range<Int64>, under claim: LeaderEpoch) throws {
        let range = Offset(rawValue: offsets.lowerBound)..<Offset(rawValue: offsets.upperBound)
        var batches = MetadataBatches(
            epoch: claim, now: Timestamp(rawValue: 0), nextOffset: range.lowerBound)
        for offset in offsets {
            batches.add(
                .topic(TopicRecord(name: "\(offset)", id: Uuid(high: 1, low: UInt64(offset)))))
        }
        let buffer = batches.finish()
        try archive.add(
            unsafe buffer.bytes.withUnsafeBytes { unsafe Array($0) }, at: range, under: claim)
    }

    @Test func `a deposed controller's late batches and snapshots do not count`() throws {
        let old = try start()
        try add(0..<1, under: old)
        try add(0..<2, under: old)
        let new = try start()
        try add(2..<3, under: old)
        #expect(try !archive.add(snapshot: MetadataImage(clusterID: "c"), under: old))
        try archive.prune(before: Offset(rawValue: 2), under: new)
        #expect(try archive.load()?.topics.sortedNames == ["0", "1"])
        #expect(store.objects.count == 2)
    }

    @Test func `a list that lags neither commits a batch nor starts a controller`() throws {
        let old = try start()
        store.faults.listsLag = true
        let key = try archive.add([1], at: .zero..<Offset(rawValue: 1), under: old)
        #expect(throws: ObjectStoreError.self) { try archive.isNewest(old, afterStoring: key) }
        #expect(try archive.claim(as: .zero, at: "a:1") == nil)
        #expect(throws: ObjectStoreError.self) { try archive.load(after: LeaderEpoch(rawValue: 2)) }
        store.faults.listsLag = false
        #expect(try !archive.isNewest(old, afterStoring: key))
    }

    @Test func `a snapshot in the middle of an object keeps the rest of it`() throws {
        let claim = try start()
        try add(0..<2, under: claim)
        let image = try #require(try archive.load())
        try add(0..<3, under: claim)
        #expect(try archive.add(snapshot: image, under: claim))
        try archive.prune(before: Offset(rawValue: 2), under: claim)
        #expect(try archive.load()?.topics.count == 3)
    }

    @Test(arguments: 0..<4) func `a controller notices each deleted object`(number: Int) throws {
        let claim = try start()
        try add(0..<1, under: claim)
        try add(1..<2, under: claim)
        #expect(try archive.isWhole(before: Offset(rawValue: 2), under: claim))
        store.objects[store.objects.keys.sorted()[number]] = nil
        #expect(try !archive.isWhole(before: Offset(rawValue: 2), under: claim))
        #expect(try archive.claim(as: .zero, at: "a:1")?.rawValue == 2)
    }

    @Test(arguments: [0, 1], [nil, [], [1, 2, 3]] as [[UInt8]?])
    func `a missing or damaged object stops the load`(number: Int, bytes: [UInt8]?) throws {
        let claim = try start()
        try add(0..<1, under: claim)
        try add(1..<2, under: claim)
        store.objects[store.objects.keys.sorted()[1 + number]] = bytes
        #expect(throws: ObjectStoreError.self) { try archive.load() }
    }
}
