import Bytes
import KafkaProtocol
import ObjectStorage
import Syscalls
import Testing

@testable import LogEngine
@testable import LogTier

/// The bytes follow `docs/internals/tier-format.md`; stores hold such objects, so they must never change.
struct TierManifest_BytesTests {
    private let folder = TierFolder(
        cluster: "c", topicID: Uuid(high: 1, low: 2), partition: PartitionIndex(rawValue: 0))

    private static let version1 = """
        534d00011dc389550000000000000001000000000000000200000000000000000000001e0000000000000000
        0000000100000007000000000000000000000003000000000000000300000000000000000000000000000000
        000000000000000a00000000001000000000003c00000000000003e800000000000007d000000000000007d0
        0000000000000000030000000000000001000000000000000a00000000000000140000000000100000000000
        3c00000000000003e900000000000007d100000000000007d100000000000000000300000000000000020000
        000000000014000000000000001e00000000001000000000003c00000000000003ea00000000000007d20000
        0000000007d200
        """

    private static let version2 = """
        534d000246172a350000000000000001000000000000000200000000000000000000001e0000000000000000
        0000000100000007000000000000001400000002000000000000000400000000000000000000007900000000
        00000000000000000000000a000000000010000000000000000007d000000000000007d000000000000003e8
        00000000000007d000036f6c640000000000000004000000000000000100000079000000000000000a000000
        0000000014000000000010000000000000000007d100000000000007d100000000000003e900000000000007
        d1ffff00000001000000000000000300000000000000020000000000000014000000000000001e0000000000
        1000000000003c00000000000003ea00000000000007d200000000000007d2036f6c64
        """

    private func bytes(_ hex: String) -> [UInt8] {
        let digits = hex.compactMap(\.hexDigitValue)
        return stride(from: 0, to: digits.count, by: 2).map {
            UInt8(digits[$0] * 16 + digits[$0 + 1])
        }
    }

    @Test func `a manifest without pages has version 1`() {
        let manifest = TierManifest.invented(segments: 3)
        #expect(manifest.bytes(for: folder) == bytes(Self.version1))
        #expect(TierManifest(bytes(Self.version1), of: folder) == manifest)
    }

    @Test func `a manifest that has lost moved keys has version 4`() {
        var manifest = TierManifest.invented(segments: 3)
        manifest.sweptCount = 12
        let bytes: [UInt8] = manifest.bytes(for: folder)
        #expect(bytes[2..<4] == [0, 4])
        #expect(bytes[44..<48] == [0, 0, 0, 12])
        #expect(TierManifest(bytes, of: folder) == manifest)
    }

    @Test func `a manifest with pages has version 2, and names an origin once`() throws {
        var manifest = TierManifest.invented(segments: 3)
        var count: UInt64 = 0
        try manifest.fillPages(of: 1) { _ in
            defer { count += 1 }
            return (Uuid(high: 4, low: count), 121)
        }
        manifest.inherit(from: "old")
        #expect(manifest.bytes(for: folder) == bytes(Self.version2))
        #expect(TierManifest(bytes(Self.version2), of: folder) == manifest)
    }

    @Test
    func `no cut or changed object is read, also with a right checksum if a count is too large`() {
        for whole in [bytes(Self.version1), bytes(Self.version2)] {
            for index in whole.indices {
                var changed = whole
                changed[index] ^= 0x10
                #expect(TierManifest(changed, of: folder) == nil)
                #expect(TierManifest(Array(whole[..<index]), of: folder) == nil)
            }
            for count in [44, 60] {
                var writer = ChecksummedFrame.writer(
                    .manifest, version: UInt16(whole[3]), capacity: 0)
                writer.write(Array(whole[8..<count] + [0x7F] + whole[(count + 1)...]))
                #expect(TierManifest(ChecksummedFrame.seal(writer), of: folder) == nil)
            }
        }
    }
}

extension TierManifest {
    /// Segments of ten records and 1 MiB in epoch 7, which no store has.
    static func invented(segments count: Int64) -> TierManifest {
        var epochs = EpochHistory()
        epochs.assign(LeaderEpoch(rawValue: 7), at: .zero)
        let segments = (0..<count).map { number in
            TieredSegment(
                id: Uuid(high: 3, low: UInt64(number)), baseOffset: Offset(rawValue: number * 10),
                endOffset: Offset(rawValue: number * 10 + 10), byteCount: 1 << 20,
                detailsByteCount: 60, firstTimestamp: 1000 + number,
                largestTimestamp: 2000 + number,
                latestTime: Timestamp(rawValue: 2000 + number))
        }
        return TierManifest(
            segments: segments, epochs: epochs, endOffset: Offset(rawValue: count * 10))
    }
}
