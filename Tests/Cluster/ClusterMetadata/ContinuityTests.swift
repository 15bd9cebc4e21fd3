import ClusterMetadata
import KafkaProtocol
import LogEngine
import Testing

@Suite struct ContinuityTests {
    private func history(_ starts: [Int32: Int64]) -> EpochHistory {
        var epochs = EpochHistory()
        for (epoch, start) in starts.sorted(by: { $0.key < $1.key }) {
            epochs.assign(LeaderEpoch(rawValue: epoch), at: Offset(rawValue: start))
        }
        return epochs
    }

    /// The verdict, the next offset and the restart of a reader at offset 100, in a log that ends at 500.
    private func found(
        noted: [Int32: Int64] = [:], orIn epoch: Int32 = -1, log: [Int32: Int64],
        lossIn lossEpoch: Int32? = nil, start: Int64 = 0, end: Int64 = 500
    ) -> String {
        let position = ReaderPosition(
            Offset(rawValue: 100), in: history(noted), orIn: LeaderEpoch(rawValue: epoch),
            lossCount: 0)
        let lineage = LogLineage(
            history(log).entries, from: Offset(rawValue: start), to: Offset(rawValue: end),
            lossCount: lossEpoch == nil ? 0 : 1, lossEpoch: LeaderEpoch(rawValue: lossEpoch ?? -1))
        let found = Continuity(of: position, in: lineage)
        return "\(found.verdict) \(found.next) \(found.restart)"
            + (found.needsOlderEpochs ? " unless older epochs tell" : "")
    }

    @Test func `a position holds in a log that has gone on, also through a loss behind it`() {
        #expect(found(noted: [0: 0, 1: 30], log: [0: 0, 1: 30]) == "holds 100 100")
        #expect(
            found(noted: [0: 0, 1: 30], log: [0: 0, 1: 30, 4: 100], lossIn: 4) == "holds 100 100")
        #expect(found(noted: [0: 0, 1: 100], log: [0: 0, 4: 100], lossIn: 4) == "holds 100 100")
    }

    @Test func `two branches part where the first of them has left their common epoch`() {
        #expect(found(noted: [0: 0, 1: 30], log: [0: 0, 2: 80]) == "parted 30 30")
        #expect(found(noted: [0: 0, 1: 30], log: [0: 0, 2: 20], lossIn: 2) == "parted 20 20")
        #expect(
            found(noted: [0: 0, 1: 30, 3: 45, 5: 60], log: [0: 0, 2: 40, 4: 50, 6: 90])
                == "parted 30 30")
        #expect(found(orIn: 0, log: [0: 0], end: 70) == "parted 70 70")
    }

    @Test func `epochs that retention has removed matter only after a loss`() {
        #expect(found(noted: [1: 30], log: [7: 200], start: 200) == "holds 100 100")
        #expect(
            found(noted: [1: 30], log: [7: 200], lossIn: 7, start: 200)
                == "unknown 100 100 unless older epochs tell")
    }

    @Test func `a reader that has forgotten the log's epochs restarts at its start`() {
        #expect(
            found(noted: [5: 40, 6: 50], log: [0: 10, 9: 60], lossIn: 9, start: 10)
                == "unknown 60 10")
    }

    @Test func `a reader that was put at its place restarts at the newer records`() {
        #expect(found(orIn: 5, log: [0: 0, 7: 60, 9: 80], lossIn: 9) == "unknown 60 60")
        #expect(found(orIn: 5, log: [0: 0, 9: 300], lossIn: 9) == "unknown 300 100")
    }

    @Test func `an epoch that a restored backup has given again proves nothing`() {
        #expect(found(noted: [0: 0, 2: 50], log: [0: 0, 2: 50]) == "holds 100 100")
        #expect(found(noted: [0: 0, 2: 50], log: [0: 0, 2: 50], lossIn: 2) == "unknown 50 50")
        #expect(found(orIn: 3, log: [0: 0, 2: 50, 3: 70], lossIn: 2) == "unknown 50 50")
    }
}
