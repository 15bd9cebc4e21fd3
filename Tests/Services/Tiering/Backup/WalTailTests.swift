import Bytes
import ClusterMetadata
import KafkaProtocol
import LogTier
import Testing

@testable import Tiering

@Suite struct WalTailTests {
    /// Each entry is an epoch, which also names its WAL, the number of its object, and its offsets.
    private func tail(_ entries: (Int32, Int64, Range<Int64>)..., seal: Int64 = .max) -> WalTail {
        let links = entries.map { epoch, number, offsets in
            var index = WalIndex(confirmedEnd: 0)
            index.add(
                [], at: Offset(rawValue: offsets.lowerBound)..<Offset(rawValue: offsets.upperBound),
                of: .zero, 0,
                in: LeaderEpoch(rawValue: epoch), logStart: .zero)
            return WalTail.Link(
                wal: Uuid(high: 1, low: UInt64(epoch)), number: number, size: 0, position: 0,
                entry: index.entries[0])
        }
        return WalTail(links.reversed(), behind: nil, seals: [Uuid(high: 1, low: 0): seal])
    }

    @Test func `the next epoch shows where the seal was`() {
        let found = tail(
            (0, 0, 0..<2), (0, 1, 2..<4), (0, 2, 4..<9), (2, 7, 4..<5), (4, 3, 4..<6), (4, 5, 6..<8)
        )
        #expect(
            found.spans.map { [Int64($0.epoch.rawValue), $0.first, $0.end] } == [
                [0, 0, 2], [4, 3, 6],
            ])
        #expect(found.end.rawValue == 8)
    }

    @Test func `an upload behind the seal shows no loss, and counts if it continues the tail`() {
        #expect(tail((0, 0, 0..<2), (0, 2, 4..<6), seal: 1).behindGap.isEmpty)
        #expect(tail((0, 0, 0..<2), (0, 2, 2..<6), seal: 1).end.rawValue == 6)
    }

    @Test func `a tail ends before a lost object`() {
        let found = tail((0, 0, 0..<2), (0, 2, 4..<6), (1, 0, 6..<7))
        #expect(found.end.rawValue == 2)
        #expect(found.behindGap.map(\.entry.offsets.upperBound.rawValue) == [6, 7])
    }
}
