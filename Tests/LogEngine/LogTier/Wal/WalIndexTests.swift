import Bytes
import KafkaProtocol
import ObjectStorage
import StorageSimulation
import Testing

@testable import LogTier

@Suite struct WalIndexTests {
    private let wal = Uuid(high: 1, low: 2)

    private func index(entries: Int32) -> WalIndex {
        var index = WalIndex(confirmedEnd: 3)
        for partition in 0..<entries {
            index.add(
                Array("123456789".utf8), at: Offset(rawValue: 8)..<Offset(rawValue: 10),
                of: Uuid(high: 4, low: 5), partition, in: LeaderEpoch(rawValue: 6),
                logStart: Offset(rawValue: 7))
        }
        return index
    }

    @Test func `the bytes are those of the format's page`() {
        let bytes = index(entries: 1).bytes(as: 11, of: wal)
        let words = stride(from: 0, to: bytes.count, by: 4).map {
            bytes[$0..<$0 + 4].reduce(0) { $0 << 8 | Int($1) }
        }
        #expect(words[0] == 0x5357_0001)
        #expect(
            words[2...] == [
                0, 1, 0, 2, 0, 11, 0, 3, 1, 0, 4, 0, 5, 0, 6, 0, 7, 0, 8, 0, 10, 9, 0xE306_9283,
            ])
    }

    @Test func `a changed, cut or misplaced index is refused`() {
        let bytes = index(entries: 2).bytes(as: 11, of: wal)
        #expect(WalIndex(bytes, as: 12, of: wal) == nil)
        for place in bytes.indices {
            var changed = bytes
            changed[place] ^= 0x81
            #expect(WalIndex(changed, as: 11, of: wal) == nil)
            #expect(WalIndex(Array(bytes[..<place]), as: 11, of: wal) == nil)
        }
    }

    @Test(arguments: [(Int32(500), 1), (1000, 2)])
    func `only a long index takes a second read`(entries: Int32, reads: Int) throws {
        let (store, folder, index) = (SimulatedStore(), WalFolder(of: "c"), index(entries: entries))
        let bytes = index.bytes(as: 0, of: wal) + [UInt8](repeating: 0, count: index.batchByteCount)
        store.objects[folder.key(0, of: wal)] = bytes
        #expect(try WalIndex.read(0, of: wal, size: bytes.count, in: folder, store).index == index)
        #expect(store.calls == reads)
    }
}
