import KafkaProtocol
import LogEngine
import Testing

@testable import Queues

extension EpochHistory {
    init(starts: [Int32: Int64]) {
        self.init()
        for (epoch, start) in starts.sorted(by: { $0.key < $1.key }) {
            assign(LeaderEpoch(rawValue: epoch), at: Offset(rawValue: start))
        }
    }
}

@Suite struct EpochDivergenceTests {
    private func divergence(of log: [Int32: Int64], from earlier: [Int32: Int64]) -> Int64? {
        EpochHistory(starts: log).divergence(from: EpochHistory(starts: earlier))?.rawValue
    }

    @Test func `a log that has gone on agrees up to its next epoch`() {
        #expect(divergence(of: [0: 0, 1: 30], from: [0: 0, 1: 30]) == .max)
        #expect(divergence(of: [0: 0, 1: 30, 4: 70], from: [0: 0, 1: 30]) == 70)
    }

    @Test func `two branches part where the first of them has left their common epoch`() {
        #expect(divergence(of: [0: 0, 2: 80], from: [0: 0, 1: 30]) == 30)
        #expect(divergence(of: [0: 0, 2: 20], from: [0: 0, 1: 30]) == 20)
        #expect(
            divergence(of: [0: 0, 2: 40, 4: 50, 6: 90], from: [0: 0, 1: 30, 3: 45, 5: 60]) == 30)
    }

    @Test func `forgotten epochs count as equal`() {
        #expect(divergence(of: [7: 200], from: [0: 0, 1: 30]) == 200)
        #expect(divergence(of: [0: 0, 9: 60], from: [5: 40, 6: 50]) == 40)
    }

    @Test func `without epochs nothing is known`() {
        #expect(divergence(of: [0: 0], from: [:]) == nil)
        #expect(divergence(of: [:], from: [0: 0]) == nil)
    }
}
