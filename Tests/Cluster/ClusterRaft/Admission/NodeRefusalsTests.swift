import KafkaProtocol
import Raft
import Syscalls
import Testing

@testable import ClusterPeers
@testable import ClusterRaft
@testable import Telemetry

@Suite struct NodeRefusalsTests {
    private final class Clock: Sendable {
        let milliseconds = Lock<Int64>(0)

        var now: Instant { Instant(nanoseconds: milliseconds.withLock { $0 } * 1_000_000) }

        func pass(_ time: Int64) { milliseconds.withLock { $0 += time } }
    }

    private let clock = Clock()
    private let brokerLog = BrokerLog(to: Logs.silent)
    private let refusals: NodeRefusals

    init() {
        refusals = NodeRefusals(brokerLog: brokerLog) { [clock] in clock.now }
    }

    private var subjects: [String] { brokerLog.alerts.all(of: .refusedNode).map(\.subject) }

    @Test func `a refusal is an alert from its second second until it ends`() {
        refusals.noteRefusal(of: 3, .duplicate)
        #expect(subjects == [])
        clock.pass(NodeRefusals.reportedAfterMs)
        refusals.noteRefusal(of: 3, .duplicate)
        #expect(subjects == ["node 3"])
        clock.pass(NodeRefusals.forgottenAfterMs + 1)
        refusals.expire(at: clock.now)
        #expect(subjects == [])
    }

    @Test func `a controller with other metadata is foreign until it takes a request`() {
        for _ in 1...2 {
            refusals.noteAnswer(of: .node(1), to: .versions, NodeRefusal.diverged.code)
            #expect(refusals.isForeign(to: 1))
            #expect(!refusals.isForeign(to: 2))
            clock.pass(NodeRefusals.reportedAfterMs)
        }
        #expect(subjects == ["by node 1"])
        refusals.noteAnswer(of: .node(1), to: .versions, .none)
        #expect(subjects == [])
        #expect(!refusals.isForeign(to: 1))
    }

    @Test func `a process is a duplicate only while no node takes its requests`() {
        for _ in 1...3 {
            refusals.noteAnswer(of: .node(1), to: .versions, NodeRefusal.duplicate.code)
            clock.pass(1_000)
        }
        #expect(refusals.duplicateMs == 2_000)
        clock.pass(NodeRefusals.forgottenAfterMs)
        refusals.noteAnswer(of: .node(1), to: .versions, NodeRefusal.duplicate.code)
        #expect(refusals.duplicateMs == 0)
        refusals.noteAnswer(of: .node(2), to: .versions, .none)
        #expect(refusals.duplicateMs == nil)
    }

    @Test func `a copy that answers itself as a bootstrap server stays a duplicate`() {
        let own = ConnectionKey.End.server(PeerAddress(host: "copy", port: 9093))
        for _ in 0...2 {
            refusals.noteAnswer(of: .node(1), to: .versions, NodeRefusal.duplicate.code)
            refusals.noteAnswer(of: own, to: .versions, .none)
            clock.pass(1_000)
        }
        #expect(refusals.duplicateMs == 2_000)
    }

    @Test func `senders cannot make the table grow`() {
        for _ in 1...2 {
            for id in 1...1_000 as ClosedRange<Int32> {
                refusals.noteRefusal(of: id, .otherCluster)
            }
            clock.pass(NodeRefusals.reportedAfterMs)
        }
        #expect(subjects.count == 16)
    }
}
