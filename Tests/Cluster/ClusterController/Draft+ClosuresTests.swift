import Bytes
import ClusterMetadata
import Configuration
import Testing

@testable import ClusterController
@testable import ClusterFixtures

@Suite struct DraftClosuresTests {
    private let world: MemberWorld
    private let first = Uuid(high: 1, low: 1)
    private let second = Uuid(high: 2, low: 2)

    init() throws {
        world = try MemberWorld(brokers: 1...1)
        try world.create("t", on: [[1]])
    }

    private func isTaken(_ step: (inout Draft) throws -> Void) throws -> Bool {
        try world.controller.decide(now: world.now) { draft in (try? step(&draft)) != nil }.value
    }

    private func advance(_ id: Uuid, to phase: ClusterClosure.Phase) throws -> Bool {
        try isTaken { try $0.advance(to: ClusterClosure(id: id, phase: phase, peer: "a peer")) }
    }

    private func decide(_ id: Uuid, opens: Bool, after previous: Uuid) throws -> Bool {
        try isTaken {
            try $0.decide(SwitchDecision(id: id, isOpening: opens), about: "p", after: previous)
        }
    }

    @Test func `a closure goes only forward, and only by its own id`() throws {
        #expect(try !advance(first, to: .closed))
        #expect(try advance(first, to: .draining))
        #expect(try !advance(second, to: .draining))
        #expect(try !advance(second, to: .closed))
        #expect(try !advance(first, to: .standby))
        #expect(try advance(first, to: .closed))
        #expect(try advance(first, to: .closed))
        #expect(try !advance(first, to: .draining))
        #expect(try isTaken { try $0.reopen(closure: second) })
        #expect(world.image.closure == ClusterClosure(id: first, phase: .closed, peer: "a peer"))
        #expect(try advance(first, to: .standby))
        #expect(try !isTaken { try $0.reopen(closure: first) })
    }

    @Test(arguments: [true, false])
    func `a standby answers a closure once`(opens: Bool) throws {
        #expect(try decide(first, opens: opens, after: .zero))
        #expect(try decide(first, opens: opens, after: .zero))
        #expect(try !decide(first, opens: !opens, after: .zero))
        #expect(try !decide(first, opens: !opens, after: first))
    }

    @Test func `a paused command cannot open for a closure that was cancelled before a later one`()
        throws
    {
        #expect(try decide(first, opens: false, after: .zero))
        #expect(try decide(second, opens: false, after: first))
        #expect(try !decide(first, opens: true, after: .zero))
    }

    @Test func `a topic becomes a copy only while the cluster is closed, and loses its fork`()
        throws
    {
        func follow() throws -> Bool {
            try isTaken { try $0.follow(second, with: "t", closure: first, now: world.now) }
        }
        #expect(try advance(first, to: .draining))
        #expect(try !follow())
        #expect(try advance(first, to: .closed))
        #expect(try follow())
        let fork = try #require(
            TopicFork(
                original: second, ends: Array(0..<1200), stableEnds: Array(1..<1201), timeMs: 5))
        #expect(try isTaken { $0.note(fork, of: "t") })
        #expect(TopicFork(of: "t", in: world.image) == fork)
        #expect(try follow())
        #expect(TopicFork(of: "t", in: world.image) == nil)
    }
}
