import Bytes
import Syscalls
import Testing

@testable import Mirroring

/// The entries of a standby, as runs of the mirror change them.
struct StoredEntries {
    var entries: [String: String] = [:]

    static let copy = MirrorCheckpoints.Copy(id: Uuid(high: 1, low: 2), lossCounts: [0])

    var checkpoints: MirrorCheckpoints { MirrorCheckpoints(entries) }

    func seconds(of topic: String) -> Int64? {
        checkpoints.topic(topic, Self.copy)?.time.map { $0.rawValue / 1000 }
    }

    static func findings(
        _ run: String, _ states: [String: MirrorCheckpoints.State], from source: String = "a",
        lacking: [String] = []
    ) -> MirrorCheckpoints.Findings {
        var findings = MirrorCheckpoints.Findings(
            run: run, source: .init(id: source, address: "\(source):9092")
        ) { states[$0] != nil || lacking.contains($0) }
        for (name, state) in states { findings.topics[name] = (state, copy, "\(name) is \(state)") }
        for name in lacking { findings.topics[name] = (.stopped, nil, "\(name) is left out") }
        return findings
    }

    /// Returns how many entries it has changed.
    @discardableResult
    mutating func store(
        _ findings: MirrorCheckpoints.Findings, at second: Int64? = nil, only: Set<String>? = nil,
        steps: Int = 2
    ) -> Int {
        let completed = second.map {
            (time: Timestamp(rawValue: $0 * 1000), topics: only ?? Set(findings.topics.keys))
        }
        let changes = checkpoints.changes(for: findings, completed: completed).prefix(steps)
            .joined()
        for (key, value) in changes { entries[key] = value }
        return changes.count
    }
}

@Suite struct MirrorCheckpointsTests {
    private typealias Stored = StoredEntries

    @Test func `a checkpoint of many topics changes one entry`() {
        var stored = Stored()
        let findings = Stored.findings("r", ["t": .waiting, "u": .waiting])
        stored.store(findings)
        #expect(stored.seconds(of: "t") == nil)
        stored.store(findings, at: 5)
        #expect(stored.store(findings) == 0)
        #expect(stored.store(findings, at: 10) == 1)
        #expect(["t", "u"].map(stored.seconds) == [10, 10])
    }

    @Test func `a topic that a checkpoint does not include keeps its time`() {
        var stored = Stored()
        stored.store(Stored.findings("r", ["t": .waiting, "u": .waiting, "v": .waiting]), at: 5)
        let findings = Stored.findings("r", ["t": .waiting, "u": .stopped, "v": .waiting])
        var interrupted = stored
        interrupted.store(findings, at: 10, only: ["t"], steps: 1)
        #expect(["t", "u", "v"].map(interrupted.seconds) == [5, 5, 5])
        stored.store(findings, at: 10, only: ["t"])
        #expect(["t", "u", "v"].map(stored.seconds) == [10, 5, 5])
    }

    @Test func `each run advances only its own topics`() {
        var stored = Stored()
        stored.store(Stored.findings("all", ["t": .waiting, "u": .waiting]), at: 5)
        stored.store(Stored.findings("other", ["v": .waiting], from: "b"), at: 7)
        stored.store(Stored.findings("some", ["t": .waiting]))
        #expect(["t", "u", "v"].map(stored.seconds) == [5, 5, 7])
        stored.store(Stored.findings("some", ["t": .waiting]), at: 9)
        stored.store(Stored.findings("all", ["t": .waiting, "u": .waiting]), at: 8)
        #expect(["t", "u", "v"].map(stored.seconds) == [9, 8, 7])
    }

    @Test func `a restarted mirror leaves nothing of the earlier run`() {
        var stored = Stored()
        var first = Stored.findings("first", ["t": .waiting], lacking: ["u"])
        first.gaps[.offsets] = ["g is missing"]
        stored.store(first, at: 5)
        #expect(stored.checkpoints.gaps(.offsets, of: "first") == ["g is missing"])
        #expect(stored.checkpoints.topics(leftOutBy: "first").map(\.name) == ["u"])
        stored.store(Stored.findings("second", ["t": .waiting]), at: 9)
        #expect(stored.entries.keys.sorted() == ["time/second", "topic/t"])
    }

    @Test func `a copy that is new or has lost records has no checkpoint`() {
        var stored = Stored()
        stored.store(Stored.findings("r", ["t": .waiting]), at: 5)
        let checkpoints = stored.checkpoints
        #expect(checkpoints.topic("t", .init(id: Uuid(high: 1, low: 3), lossCounts: [0])) == nil)
        #expect(
            checkpoints.topic("t", .init(id: Uuid(high: 1, low: 2), lossCounts: [1]))?.time == nil)
    }

    @Test func `only a topic that did not exist begins with the previous checkpoint`() {
        var stored = Stored()
        var findings = Stored.findings("r", ["new": .waiting, "refused": .waiting])
        findings.previous = (Timestamp(rawValue: 5000), ["refused"])
        stored.store(findings)
        #expect(["new", "refused"].map(stored.seconds) == [5, nil])
    }
}
