import Bytes
import KafkaMessages
import LogTier
import ObjectStorage
import StorageSimulation
import Testing

@testable import ClusterMetadata
@testable import Diskless

@Suite struct WalSealerTests {
    /// The listed numbers, what the last object knows to be confirmed, and the seal above the floor 3.
    static let cases: [([Int64], Int64, Int64)] = [
        ([], 0, 3), ([1], 0, 3), ([3, 4, 5], 3, 6), ([4], 3, 3), ([3, 5, 6], 4, 4),
        ([3, 5, 7], 5, 6), ([3] + Array(5...12), 5, 13),
    ]

    @Test(arguments: cases)
    func `a log ends at its first gap, unless that object was confirmed`(
        numbers: [Int64], confirmedEnd: Int64, seal: Int64
    ) throws {
        let (store, folder) = (SimulatedStore(), WalFolder(of: "c"))
        store.faults.shortPages = 1
        var wal = WalImage(WalRecord())
        wal.floor = 3
        store.objects[folder.fence(of: wal.id)] = [1]
        for number in numbers {
            store.objects[folder.key(number, of: wal.id)] = WalIndex(confirmedEnd: confirmedEnd)
                .bytes(as: number, of: wal.id)
        }
        #expect(try WalSealer.end(of: wal, in: folder, store) == seal)
    }
}
