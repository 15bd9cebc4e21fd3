import Foundation
import KeyValueStores
import LogEngine
import Testing

@Suite final class RocksStoreTests {
    private let root = FileManager.default.temporaryDirectory.appending(path: "keys-\(UUID())")

    init() throws {
        try FileManager.default.createDirectory(at: root, withIntermediateDirectories: true)
    }

    deinit { try? FileManager.default.removeItem(at: root) }

    private func open() throws(KeyValueStoreError) -> RocksStore {
        try RocksStore(in: "store", on: PosixDisk(root: root.path), memoryBytes: 4 << 20)
    }

    private func write(to store: RocksStore, _ fill: (inout KeyBatch) -> Void) throws {
        var batch = KeyBatch()
        fill(&batch)
        try store.write(batch)
    }

    @Test func `a scan shows what is left of its range, in order`() throws {
        let store = try open()
        try write(to: store) { batch in
            for key: UInt8 in [9, 3, 7, 1, 5, 2, 4, 6] { batch.put([key], [key, key]) }
            batch.remove([3])
            batch.remove(from: [5], below: [7])
        }
        var seen: [[UInt8]] = []
        try store.scan(from: [2], below: [9]) { key, value in
            seen.append(key + value)
            return true
        }
        #expect(seen == [[2, 2, 2], [4, 4, 4], [7, 7, 7]])
    }

    @Test func `the changes of a batch take effect in their order`() throws {
        let store = try open()
        try write(to: store) { batch in
            batch.put([8], [0])
            batch.remove(from: [1], below: [9])
            for value: UInt8 in 0..<200 { batch.put([3 - value % 3], [value]) }
            batch.remove([2])
        }
        #expect(try [1, 2, 3, 8].map { try store.get([$0]) } == [[197], nil, [198], nil])
    }

    @Test func `sorting a batch keeps the order of each key's changes`() throws {
        let store = try open()
        try write(to: store) { batch in
            for value: UInt8 in 0..<200 { batch.put([[1, 0], [1], [2]][Int(value % 3)], [value]) }
            batch.remove([2])
        }
        #expect(try [[1, 0], [1], [2]].map { try store.get($0) } == [[198], [199], nil])
    }

    @Test func `a merge replaces the slot of its number, also in older files`() throws {
        func slot(_ number: UInt8, _ byte: UInt8) -> [UInt8] {
            [0, 0, 0, number, 0, 0, 0, 1, byte]
        }
        let store = try open()
        try write(to: store) { $0.put([1], slot(1, 0) + slot(2, 0)) }
        for byte: UInt8 in 1...250 {
            if byte % 100 == 1 { try store.sync() }
            try write(to: store) { $0.merge([1], slot: slot(2, byte)) }
        }
        #expect(try store.get([1]) == slot(2, 250) + slot(1, 0))
    }

    @Test func `what was synced is there after a close, and damage to it is an error`() throws {
        var store = try open()
        try write(to: store) { $0.put([1], [2]) }
        try store.sync()
        store.close()
        #expect(throws: KeyValueStoreError.unavailable("the store is closed")) {
            try store.get([1])
        }
        store = try open()
        #expect(try store.get([1]) == [2])
        store.close()
        let disk = PosixDisk(root: root.path)
        let table = try #require(try disk.list("store").first { $0.name.hasSuffix(".sst") })
        try disk.open("store/\(table.name)", .write).write([0xff], at: 12)
        let error = #expect(throws: KeyValueStoreError.self) { try self.open().get([1]) }
        #expect(error == .damaged(error?.description ?? ""))
    }
}
