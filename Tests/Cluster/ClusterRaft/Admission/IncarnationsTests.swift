import Bytes
import Syscalls
import Testing

@testable import ClusterMetadata
@testable import ClusterRaft

@Suite struct IncarnationsTests {
    private static let (first, second) = (Uuid(high: 1, low: 1), Uuid(high: 1, low: 2))

    private func at(_ milliseconds: Int64) -> Instant {
        Instant(nanoseconds: milliseconds * 1_000_000)
    }

    /// A table that has heard the first incarnation of node 3 at the time 0.
    private func running() -> Incarnations {
        var table = Incarnations(silenceMs: 2_000)
        _ = table.screen(Self.first, of: 3, registered: [Self.first], at: at(0))
        return table
    }

    /// The verdict on the second incarnation.
    private func verdict(
        _ table: inout Incarnations, _ answer: ProbeAnswer,
        session: SessionState = .ended, at time: Int64
    ) -> Incarnations.Verdict {
        table.screen(Self.second, of: 3, registered: [Self.first], at: at(time))
            ?? table.judge(Self.second, of: 3, after: answer, session: session, at: at(time))
    }

    @Test func `a copy is refused while the node answers at its address`() {
        var table = running()
        let verdict = verdict(&table, .runs(Self.first), at: 60_000)
        let original = table.screen(Self.first, of: 3, registered: [], at: at(60_001))
        #expect(verdict == .refuse)
        #expect(original == .accept)
    }

    @Test(arguments: [ProbeAnswer.absent, .runs(Uuid(high: 1, low: 2))])
    func `the next process after a kill is accepted at once`(answer: ProbeAnswer) {
        var table = running()
        let verdict = verdict(&table, answer, session: .disconnected, at: 1)
        #expect(verdict == .accept)
        #expect(table.isSuccessor(Self.second, of: 3))
        #expect(!table.isSuccessor(Self.first, of: 3))
    }

    @Test func `silence counts as alive until the session ends`() {
        var table = running()
        let verdicts = [
            verdict(&table, .silent, at: 1_000),
            verdict(&table, .silent, session: .disconnected, at: 8_000),
            verdict(&table, .silent, at: 9_001),
        ]
        #expect(verdicts == [.wait, .wait, .accept])
        #expect(!table.isSuccessor(Self.second, of: 3))
    }

    @Test func `a node that goes on keeps its place although its name leads to the copy`() {
        var table = running()
        let early = verdict(&table, .runs(Self.second), session: .connected, at: 100)
        _ = table.screen(Self.first, of: 3, registered: [], at: at(2_500))
        let late = verdict(&table, .runs(Self.second), session: .connected, at: 2_600)
        #expect(early == .wait)
        #expect(late == .refuse)
    }

    @Test func `a request need not wait for the probe of another, unless there are too many`() {
        var table = running()
        let verdicts = (0...Incarnations.maxProbes).map { _ in
            table.screen(Self.second, of: 3, registered: [], at: at(1))
        }
        let results = [ProbeAnswer.runs(Self.second), .silent].map {
            table.judge(Self.second, of: 3, after: $0, session: .ended, at: at(2))
        }
        #expect(verdicts.compactMap(\.self) == [.wait])
        #expect(results == [.accept, .accept])
    }
}
