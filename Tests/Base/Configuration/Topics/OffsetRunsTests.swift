import Configuration
import Testing

struct OffsetRunsTests {
    private func layer(epoch: Int32, losses: Int32, _ runs: Range<Int64>...) -> OffsetRuns.Layer {
        OffsetRuns.Layer(partition: 1, epoch: epoch, lossCount: losses, RangeSet(runs))
    }

    @Test func `runs merge across a change of leaders`() {
        let runs = OffsetRuns([
            layer(epoch: 0, losses: 0, 0..<5), layer(epoch: 3, losses: 0, 5..<9),
        ])
        #expect(runs.layers == [layer(epoch: 3, losses: 0, 0..<9)])
    }

    @Test func `a run from before a loss names no later record`() {
        let runs = OffsetRuns([
            layer(epoch: 2, losses: 0, 0..<5), layer(epoch: 4, losses: 1, 4..<9),
        ])
        #expect((0..<10).filter { runs.contains($0, of: 1, epoch: 3) } == [4, 5, 6, 7, 8])
        #expect((0..<10).filter { runs.contains($0, of: 1, epoch: 2) } == Array(0..<9))
        #expect(runs.offsets(of: 1, lossCount: 1) == RangeSet(4..<9))
    }

    @Test func `only whole bytes are read`() {
        let runs = OffsetRuns([layer(epoch: -1, losses: 0, 3..<4, 1 << 40..<Int64.max)])
        let read = (0...runs.bytes.count).compactMap { count in
            var bytes = runs.bytes.prefix(count)
            return OffsetRuns(reading: &bytes)
        }
        #expect(read == [runs])
    }
}
