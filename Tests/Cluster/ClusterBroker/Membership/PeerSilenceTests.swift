import Bytes
import ClusterRaft
import KafkaMessages
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterMetadata

@Suite struct PeerSilenceTests {
    /// A node that has had a fetch of broker 2 at the time 0.
    private struct Witness {
        var peers = PeerSilence(timeoutMs: 1000)
        var image = MetadataImage(clusterID: "")
        var milliseconds: Int64 = 0
        var probes = 0
        var now: Instant { Instant(nanoseconds: milliseconds * 1_000_000) }

        init() {
            register(epoch: 1)
            peers.note(fetchBy: 2, at: now)
        }

        mutating func register(epoch: Int64, isFenced: Bool = false) {
            var record = RegisterBrokerRecord()
            record.brokerId = 2
            record.brokerEpoch = epoch
            record.fenced = isFenced
            image.apply(.registerBroker(record))
        }

        mutating func pass(_ time: Int64, inStepsOf step: Int64 = 100) {
            for _ in 0..<time / step {
                milliseconds += step
                probes += peers.beginRounds(in: image, at: now).count
            }
        }

        /// Lets broker 2 fetch twice a second, while this node copies from `leaders`.
        mutating func passWithFetches(
            _ time: Int64, following leaders: Set<Int32>, accused: Set<Int32> = []
        ) {
            for _ in 0..<time / 500 {
                peers.expectAnswers(of: leaders, accused: accused, at: now)
                pass(500)
                peers.note(fetchBy: 2, at: now)
            }
        }

        mutating func hear(_ answer: ProbeAnswer) throws {
            peers.note(answer, of: try #require(image.brokers[2]), at: now)
        }
    }

    @Test func `a broker that fetches is never probed`() {
        var witness = Witness()
        for _ in 0..<100 {
            witness.pass(500)
            witness.peers.note(fetchBy: 2, at: witness.now)
        }
        #expect(witness.probes == 0)
    }

    @Test func `a leader that answers is never probed, nor is a former one`() {
        var witness = Witness()
        for _ in 0..<100 {
            witness.passWithFetches(500, following: [2])
            witness.peers.note(answerOf: 2, at: witness.now)
        }
        witness.passWithFetches(500, following: [2])
        witness.passWithFetches(60_000, following: [])
        #expect(witness.probes == 0)
    }

    @Test func `its own fetches excuse a leader only for a while, and end no silence`() throws {
        var witness = Witness()
        witness.passWithFetches(2500, following: [2])
        #expect(witness.peers.silent.isEmpty)
        witness.passWithFetches(500, following: [2])
        #expect(witness.peers.silent == [2])
        witness.passWithFetches(60_000, following: [])
        #expect(witness.peers.silent == [2])
        #expect(witness.peers.lastFetch(with: 2) == witness.now)
        try witness.hear(.runs(.zero))
        #expect(witness.peers.silent.isEmpty)
    }

    @Test func `an accused broker owes the controller an answer until the accusation ends`() {
        var witness = Witness()
        witness.passWithFetches(2500, following: [], accused: [2])
        #expect(witness.peers.silent.isEmpty)
        witness.passWithFetches(500, following: [], accused: [2])
        #expect(witness.peers.silent == [2])
        witness.passWithFetches(500, following: [])
        #expect(witness.peers.unanswering.isEmpty)
    }

    @Test func `a silent broker that is accused does not clear itself by beginning to fetch`() {
        var witness = Witness()
        witness.pass(1200)
        witness.passWithFetches(500, following: [], accused: [2])
        #expect(witness.peers.silent == [2])
    }

    @Test func `a broker that was fenced owes no answer`() {
        var witness = Witness()
        witness.passWithFetches(5000, following: [2])
        witness.register(epoch: 1, isFenced: true)
        witness.passWithFetches(500, following: [])
        #expect(witness.peers.unanswering.isEmpty)
    }

    @Test func `a leader that has never answered is silent too`() {
        var witness = Witness()
        witness.peers = PeerSilence(timeoutMs: 1000)
        witness.peers.expectAnswers(of: [2], accused: [], at: witness.now)
        witness.pass(1200)
        #expect(witness.peers.silent == [2])
        #expect(witness.peers.lastFetch(with: 2) == nil)
    }

    @Test func `a leader that refuses connections has not ended while it fetches`() throws {
        var witness = Witness()
        witness.passWithFetches(3000, following: [2])
        try witness.hear(.absent)
        #expect(witness.peers.silent == [2])
    }

    @Test func `a broker is silent from the timeout until it answers`() throws {
        var witness = Witness()
        witness.pass(1100)
        #expect(witness.peers.unanswering == [2])
        #expect(witness.peers.silent.isEmpty)
        witness.pass(100)
        #expect(witness.peers.silent == [2])
        try witness.hear(.silent)
        witness.pass(60_000)
        #expect(witness.probes == 2)
        #expect(witness.peers.silent == [2])
        try witness.hear(.runs(.zero))
        #expect(witness.peers.unanswering.isEmpty)
        #expect(witness.peers.deadline == nil)
    }

    @Test func `the witness's own pauses count as one round each`() {
        var witness = Witness()
        witness.pass(10_000, inStepsOf: 5000)
        #expect(witness.probes == 1)
        #expect(witness.peers.unanswering.isEmpty)
    }

    @Test func `a broker that has ended or registered anew is not silent`() throws {
        var (ended, renewed) = (Witness(), Witness())
        ended.pass(2000)
        try ended.hear(.absent)
        #expect(ended.peers.silent.isEmpty)
        renewed.pass(2000)
        renewed.register(epoch: 2)
        renewed.pass(500)
        #expect(renewed.peers.silent.isEmpty)
    }
}
