import ClusterBroker
import ClusterController
import ClusterMetadata
import Configuration
import KafkaMessages
import Syscalls
import Testing

@testable import Deriving
@testable import ClusterFixtures

/// The simulation `derived` checks whole rescalings.
@Suite struct TableProgressTests {
    @Test(arguments: [nil, 0, 1] as [Int32?])
    func `a rescaling begins again if its parent or its hidden child has lost records`(
        partition: Int32?
    ) throws {
        let world = try BrokerWorld()
        let topic = try world.create(
            "t", configs: [("cleanup.policy", "compact"), ("strom.keys.partitioner", "murmur2")])
        let now = world.now
        try world.broker.controller.decide(now: now) { draft in
            Result { try draft.rescale("t", to: 2) }
        }.value.get()
        world.settle()
        if let partition { try world.countLoss(of: "t", partition: partition) }
        let before = try #require(Derivation(topic.id, in: world.broker.image))
        _ = try world.broker.controller.decide(now: now) { draft in
            var progress = TableProgress()
            return progress.proceed(before, in: &draft, now: Instant(nanoseconds: 0), now)
        }
        world.settle()
        let after = try #require(Derivation(topic.id, in: world.broker.image))
        #expect((after.firstEpoch > before.firstEpoch) == (partition != nil))
        #expect(after.partitions.map(\.own.lossCount) == [0])
    }

    @Test(arguments: [-1, 0] as [Int64])
    func `a rescaling does not go on before all brokers know of it`(distance: Int64) throws {
        let world = try BrokerWorld()
        let topic = try world.create(
            "t", configs: [("cleanup.policy", "compact"), ("strom.keys.partitioner", "murmur2")])
        let (now, instant) = (world.now, Instant(nanoseconds: 0))
        let phase = try world.broker.controller.decide(now: now) {
            original -> TopicScaling.Phase? in
            var draft: Draft = original
            try? draft.rescale("t", to: 2)
            guard let derivation = Derivation(topic.id, in: draft.image),
                let round = derivation.attempt?.round
            else { return nil }
            var (progress, report) = (TableProgress(), TableProgress.Report())
            (report.index, report.round, report.isReady) = (1, round, true)
            progress.note([report], at: instant)
            _ = progress.proceed(derivation, in: &draft, known: round + distance, now: instant, now)
            return draft.image.topics["t"]?.scaling?.attempt?.phase
        }.value
        #expect(phase == (distance < 0 ? .copying : .draining))
    }

    @Test(arguments: [TopicScaling.Phase.draining, .closed], [-1, 0] as [Int64])
    func `a rescaling does not switch while a coordinator may have lost its controller`(
        phase: TopicScaling.Phase, known: Int64
    ) throws {
        let world = try BrokerWorld()
        let topic = try world.create(
            "t", configs: [("cleanup.policy", "compact"), ("strom.keys.partitioner", "murmur2")])
        let (now, instant) = (world.now, Instant(nanoseconds: 0))
        let next = try world.broker.controller.decide(now: now) {
            original -> TopicScaling.Phase? in
            var draft: Draft = original
            try? draft.rescale("t", to: 2)
            if let rescaled = draft.image.topics["t"] { draft.begin(phase, of: rescaled) }
            guard let derivation = Derivation(topic.id, in: draft.image),
                let round = derivation.attempt?.round
            else { return nil }
            var (progress, report) = (TableProgress(), TableProgress.Report())
            (report.index, report.round, report.isReady) = (1, round, true)
            (report.isQuiet, report.isSettled) = (true, true)
            progress.note([report], at: instant)
            _ = progress.proceed(derivation, in: &draft, known: known, now: instant, now)
            return draft.image.topics["t"]?.scaling?.attempt?.phase
        }.value
        #expect((next == phase) == (known < 0))
    }

    /// A transaction is always open: each `checkpointMs` one ends, and the next begins unless it is held back.
    @Test(arguments: [(checkpointMs: 91_000, switches: true), (601_000, true), (9_000_000, false)])
    func `overlapping transactions are held back for longer, and one that is stuck is not`(
        checkpointMs: Int64, switches: Bool
    ) throws {
        let world = try BrokerWorld()
        let topic = try world.create(
            "t", configs: [("cleanup.policy", "compact"), ("strom.keys.partitioner", "murmur2")])
        let now = world.now
        let (phase, longestMs) = try world.broker.controller.decide(now: now) { original in
            var draft: Draft = original
            try? draft.rescale("t", to: 2)
            var progress = TableProgress()
            var heldMs: (present: Int64, longest: Int64) = (0, 0)
            for time in stride(
                from: Int64(1000), to: 4 * min(checkpointMs, 601_000) + 9000, by: 1000)
            {
                guard let derivation = Derivation(topic.id, in: draft.image),
                    let attempt = derivation.attempt, attempt.phase != .closed
                else { break }
                heldMs.present = attempt.phase == .draining ? heldMs.present + 1000 : 0
                heldMs.longest = max(heldMs.longest, heldMs.present)
                var report = TableProgress.Report()
                (report.index, report.round, report.isReady) = (1, attempt.round, true)
                report.sourceEnd = time / checkpointMs
                report.committedEnd = report.sourceEnd
                report.isQuiet = attempt.phase == .draining && time.isMultiple(of: checkpointMs)
                let instant = Instant(nanoseconds: time * 1_000_000)
                progress.note([report], at: instant)
                _ = progress.proceed(derivation, in: &draft, now: instant, now)
            }
            return (draft.image.topics["t"]?.scaling?.attempt?.phase, heldMs.longest)
        }.value
        #expect((phase == .closed) == switches)
        #expect((longestMs > 11_000) == switches)
    }
}
