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
            peers.note(fetchWith: 2, at: now)
        }

        mutating func register(epoch: Int64) {
            var record = RegisterBrokerRecord()
            record.brokerId = 2
            record.brokerEpoch = epoch
            image.apply(.registerBroker(record))
        }

        mutating func pass(_ time: Int64, inStepsOf step: Int64 = 100) {
            for _ in 0..<time / step {
                milliseconds += step
                probes += peers.beginRounds(in: image, at: now).count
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
            witness.peers.note(fetchWith: 2, at: witness.now)
        }
        #expect(witness.probes == 0)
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
