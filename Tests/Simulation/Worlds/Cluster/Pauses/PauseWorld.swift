internal import Bytes
internal import ClusterBroker
internal import ClusterController
internal import ClusterMetadata
internal import KafkaProtocol
internal import QuorumSimulation
internal import SimulationCore
internal import StorageSimulation
internal import Syscalls

/// A cluster with the default timeouts that meets one silent or slow machine at a time, and recovers in between.
///
/// With one fault at a time it is known what must not change before a session ends (``EarlyChanges``), and what must.
/// Each fault gets its own topics and clients (``Trial``), beside those of every ``ClusterWorld``. Every fourth cluster
/// begins at the level of version 0.5.0. Its faults meet nodes of that version, or the new level on its way. Another
/// fourth has a separate controller.
package final class PauseWorld: SeededWorld {
    /// What befalls a node.
    package enum Fault: CaseIterable, Sendable {
        case pause
        case isolation
        case cutLink
        /// No node can call the victim, which can call them all.
        case noWayIn
        /// The victim can call no node, though all can call it.
        case noWayOut
        case hangingLoop
        case pauseOfAll
        /// All sessions could have ended, but no controller has run to end them.
        case longPauseOfAll
        /// The victim loses its links to the controllers, and keeps those to the other brokers.
        case lostController
        case pauseOfOthers
        case stutter
        /// A member of the in-sync set stops while a follower is held out.
        case secondLoss

        var allowance: EarlyChanges.Allowance {
            switch self {
            case .pauseOfAll, .longPauseOfAll: .nothing
            case .cutLink, .noWayOut, .lostController: .drops
            case .pause, .isolation, .noWayIn, .hangingLoop, .pauseOfOthers, .stutter, .secondLoss:
                .withdrawals
            }
        }
    }

    private let world: ClusterWorld
    private let seed: UInt64
    private let faults: [Fault]
    private var random: SeededGenerator
    private var trialCount: Int = 0
    /// From when on a silent broker must be withdrawn; nil at the level of version 0.5.0.
    private var withdrawsFrom: Int64?
    package private(set) var eventCounts: [String: Int] = [:]

    package var trace: [String] { world.trace }

    package init(seed: UInt64, faults: [Fault] = Fault.allCases) throws {
        self.seed = seed
        self.faults = faults
        random = SeededGenerator(seed: ~seed)
        withdrawsFrom = seed % 4 == 3 ? nil : 0
        world = try ClusterWorld(
            seed: seed, hasPauses: true, isHeldBack: withdrawsFrom == nil,
            hasSeparateController: seed % 4 == 2)
    }

    package func run(steps: Int) throws {
        try world.awaitClients()
        // Most of the time between two faults is spent waiting, so a new cluster is the cheaper way to the next one.
        let count: Int = random.happens(0.08) ? steps : 1
        let raisedFrom: Int = count > 1 ? count - 2 : random.pick([0, 1])
        for step in 0..<count {
            let raisesLevel: Bool = withdrawsFrom == nil && step >= raisedFrom
            if raisesLevel { try replaceLastRelease() }
            let fault: Fault = random.pick(raisesLevel ? [.pause, .isolation] : faults)
            try run(fault, raisingLevel: raisesLevel)
        }
        try world.settleClients()
        world.clients?.end()
        if seed % 100 == 5 { try stutterForTenMinutes() }
    }

    // MARK: Trials

    private func run(_ fault: Fault, raisingLevel raisesLevel: Bool) throws {
        // After an earlier fault, a leader excuses late followers for up to half a minute.
        if trialCount > 0, fault == .cutLink || fault == .stutter { try world.pass(30_000) }
        let trial: Trial = try beginTrial(allowing: fault.allowance)
        let durationMs: Int = random.pick([400, 900, 1_500, 3_000, 4_500, 4_500, 16_000])
        trial.beginClients(lateMs: random.number(in: 1_000..<3_000))
        try world.pass(random.number(in: 1_000..<1_600))
        if raisesLevel { try raiseLevel() }
        world.note("\(fault) of \(trial.victim.name), for \(durationMs) ms")
        world.hadFaults = true
        switch fault {
        case .pause:
            world.pause(trial.victim)
            try awaitWithdrawal(in: trial, durationMs: durationMs)
        case .isolation:
            world.silence(trial.victim)
            try awaitWithdrawal(in: trial, durationMs: durationMs)
        case .cutLink: try cutLink(in: trial, durationMs: durationMs)
        case .noWayIn:
            blockCalls(from: world.nodes, to: [trial.victim])
            try awaitReplacement(in: trial)
        case .noWayOut:
            blockCalls(from: [trial.victim], to: world.nodes)
            try world.pass(durationMs)
        case .hangingLoop:
            world.hangLoop(of: trial.victim)
            try awaitReplacement(in: trial)
        case .pauseOfAll: try pauseAll(durationMs: min(durationMs, 6_000))
        case .longPauseOfAll:
            try pauseAll(durationMs: random.number(in: 7_000..<20_000))
            count("long pauses")
        case .lostController: try cutFromController(in: trial)
        case .pauseOfOthers: try pauseOthers(in: trial)
        case .stutter:
            try stutter(trial.victim, pauseMs: 300, periodMs: 1_000, times: 8)
            try checkDropped(in: trial)
        case .secondLoss: try loseAnother(in: trial)
        }
        try end(trial)
    }

    private func beginTrial(allowing allowance: EarlyChanges.Allowance) throws -> Trial {
        try recover()
        trialCount += 1
        let trial: Trial = try Trial(trialCount, in: world, &random)
        world.earlyChanges = world.newestImage.map {
            EarlyChanges(allowing: allowance, after: $0, at: world.stage.now)
        }
        return trial
    }

    private func end(_ trial: Trial) throws {
        world.endFaults()
        try world.pass(1_000)
        try trial.stopClients()
        try recover()
        eventCounts.merge(try trial.check(), uniquingKeysWith: +)
    }

    private func recover() throws {
        try world.recover()
        try world.wait("a broker stays held out", breaking: "OP1", seconds: 400) {
            world.newestImage?.brokers.values.allSatisfy { $0.heldOut == nil } == true
        }
    }

    private func count(_ event: String) { eventCounts[event, default: 0] += 1 }

    // MARK: Faults

    private func awaitWithdrawal(in trial: Trial, durationMs: Int) throws {
        let limitMs: Int = world.activeController === trial.victim ? 4_500 : 2_500
        let mustWithdraw: Bool = withdrawsFrom.map { $0 <= world.stage.now } ?? false
        guard durationMs >= limitMs else { return try world.pass(durationMs) }
        let flushes: Flushes? = mustWithdraw ? Flushes(in: trial, on: world.stage) : nil
        try world.pass(limitMs)
        if let flushes {
            let sets: [[Int32]] = trial.states(of: trial.usual).map(\.isr)
            try hold(
                "PA9", !sets.joined().contains(trial.victim.id),
                "after \(limitMs) ms the sets of \(trial.usual.name) are \(sets)")
            try flushes.check(in: world)
            count("withdrawals")
        }
        try registerCopy(of: trial.victim)
        try world.pass(durationMs - limitMs)
    }

    private func blockCalls(from callers: [ClusterNode], to targets: [ClusterNode]) {
        world.note("calls of \(callers.map(\.id)) to \(targets.map(\.id)) are lost")
        let pairs: [[Int]] = callers.flatMap { caller in
            targets.filter { $0 !== caller }.map { [caller.index, $0.index] }
        }
        world.stage.state.withLock { $0.blockedCalls = Set(pairs) }
    }

    /// PA3, PA9: a broker that answers nobody, but sends its own requests, is borne with for two seconds.
    ///
    /// Then it is withdrawn, and after a session it leads nothing that another broker could lead.
    private func awaitReplacement(in trial: Trial) throws {
        let victim: ClusterNode = trial.victim
        let isController: Bool = world.activeController === victim
        try world.pass(1_800)
        try hold(
            "PA3", isController || trial.states(of: trial.usual)[0].leader == victim.id,
            "\(victim.name) is withdrawn although it may only be busy")
        guard let withdrawsFrom, withdrawsFrom <= world.stage.now, random.happens(0.8) else {
            return
        }
        try world.wait(
            "\(victim.name) stays in sync", breaking: "PA9", seconds: isController ? 7 : 4
        ) {
            !trial.states(of: trial.usual).flatMap(\.isr).contains(victim.id)
        }
        count("unreachable brokers")
        guard random.happens(0.5) else { return }
        try world.pass(5_000)
        world.earlyChanges?.hasSessionEnded = true
        try world.wait("\(victim.name) keeps leading", breaking: "PA9", seconds: 5) {
            !trial.leaders.contains(victim.id)
        }
    }

    /// PA4: a copy of a broker does not take its place during its session.
    private func registerCopy(of victim: ClusterNode) throws {
        for node in world.nodes where node !== victim {
            guard let life = node.life, life.broker.controller.isActive,
                let known = life.broker.image.brokers[victim.id]
            else { continue }
            let copy: Registration = Registration(
                id: known.id, incarnation: Uuid(high: 1, low: 1),
                endpoints: [
                    Endpoint(name: "PLAINTEXT", host: "copy", port: 1, securityProtocol: 0)
                ],
                rack: nil, directories: known.directories, features: known.features)
            do throws(ClusterError) {
                _ = try life.broker.controller.register(copy, at: life.now, now: life.wallTime)
            } catch .duplicateBroker {
                return count("refused copies")
            }
            throw Breach("PA4", "a copy of \(victim.name) has registered")
        }
    }

    private func cutLink(in trial: Trial, durationMs: Int) throws {
        let ends: [ClusterNode] = [trial.victim, trial.leader]
        let isOneWay: Bool = random.happens(0.3)
        let reachesController: Bool = !ends.contains { $0 === world.activeController }
        world.note("the link to \(trial.leader.name) is cut\(isOneWay ? " in one direction" : "")")
        world.stage.state.withLock { [from = ends[0].index, to = ends[1].index] state in
            state.network.cut(from: from, to: to)
            if !isOneWay { state.network.cut(from: to, to: from) }
        }
        try world.pass(min(durationMs, 2_000))
        guard durationMs >= 2_000 else { return }
        if reachesController { try checkDropped(in: trial) }
        try world.pass(durationMs - 2_000)
    }

    /// PA10: a leader that can ask another broker learns of its successor, refuses its clients, and names the successor.
    private func cutFromController(in trial: Trial) throws {
        let victim: ClusterNode = trial.victim
        guard let controller = world.activeController, controller !== victim else { return }
        let writer: DirectClient = trial.beginWriterAtVictim()
        let ends: [Int] = world.nodes.filter { $0 === controller || !world.settings.isBroker($0) }
            .map(\.index)
        world.stage.state.withLock { [cut = victim.index] state in
            for end in ends {
                state.network.cut(from: cut, to: end)
                state.network.cut(from: end, to: cut)
            }
        }
        try world.wait("\(victim.name) is not replaced", breaking: "OP1", seconds: 20) {
            !trial.leaders.contains(victim.id)
        }
        try world.pass(1_500)
        let before: [Int] = trial.leaderAckCounts
        try world.pass(1_500)
        try hold(
            "PA10", trial.leaderAckCounts == before,
            "\(victim.name) is replaced, and its acknowledgements go from \(before) to \(trial.leaderAckCounts)"
        )
        let successor: Int32 = trial.states(of: trial.usual)[0].leader
        try hold(
            "PA10", writer.namedLeader == successor,
            "\(writer.name) is not sent to broker \(successor): \(writer.failure ?? "it waits")")
        count("replaced leaders")
    }

    private func checkDropped(in trial: Trial) throws {
        guard !trial.leader.hasLastRelease else { return }
        try hold(
            "PA9", !trial.states(of: trial.usual)[1].isr.contains(trial.victim.id),
            "\(trial.leader.name) keeps \(trial.victim.name) in \(trial.usual.name)-1")
        count("dropped followers")
    }

    private func pauseAll(durationMs: Int) throws {
        for node in world.nodes { world.pause(node) }
        try world.pass(durationMs)
        for node in world.nodes.shuffled(using: &random) {
            world.resume(node)
            try world.pass(random.number(in: 0..<10))
        }
    }

    /// PA2: a write with acks=1 is answered without a quorum and without followers.
    private func pauseOthers(in trial: Trial) throws {
        for node in world.nodes where node !== trial.victim { world.pause(node) }
        world.earlyChanges?.allowance = .everything
        try world.pass(14_000)
        let before: [Int] = trial.leaderAckCounts
        try world.pass(1_000)
        try hold(
            "PA2", zip(before, trial.leaderAckCounts).allSatisfy { $0 < $1 },
            "without a quorum, writes with acks=1 stay at \(before)")
    }

    private func stutter(_ node: ClusterNode, pauseMs: Int, periodMs: Int, times: Int) throws {
        for _ in 0..<times {
            world.pause(node)
            try world.pass(pauseMs)
            world.resume(node)
            try world.pass(periodMs - pauseMs)
        }
    }

    /// PA7: a follower that is held out returns when a partition needs it.
    private func loseAnother(in trial: Trial) throws {
        try stutter(trial.victim, pauseMs: 3_000, periodMs: 6_000, times: 1)
        if trial.states(of: trial.usual)[1].isr.count < 3 { count("needed followers") }
        world.earlyChanges?.allowance = .everything
        trial.third.isKeptOff = true
        random.happens(0.5) ? world.terminate(trial.third) : world.crash(trial.third, .kill)
        var shortMs: Int = 0
        for _ in 0..<50 {
            try world.pass(100)
            let isr: [Int32] = trial.states(of: trial.usual)[1].isr
            shortMs += isr.count < 2 ? 100 : 0
            try hold("PA7", shortMs <= 1_000, "\(trial.usual.name)-1 has only \(isr) in sync")
        }
        let failure: String? = trial.writer?.failure
        try hold("PA7", failure == nil, "\(trial.usual.name)-1 answers \(failure ?? "")")
        trial.third.isKeptOff = false
    }

    /// PA6, which ``EarlyChanges`` checks; meanwhile the marks of the earlier trials end.
    private func stutterForTenMinutes() throws {
        let trial: Trial = try beginTrial(allowing: .withdrawals)
        trial.beginWriter()
        let patterns: [(pauseMs: Int, periodMs: Int, times: Int, restMs: Int)] = [
            (300, 1_000, 10, 0), (300, 1_000, 5, 12_000), (1_300, 14_000, 1, 0),
        ]
        let (pauseMs, periodMs, times, restMs) = random.pick(patterns)
        let end: Int64 = world.stage.now + 600_000_000
        while world.stage.now < end {
            try stutter(trial.victim, pauseMs: pauseMs, periodMs: periodMs, times: times)
            try world.pass(restMs)
        }
        let marked: [ClusterWorld.Partition] = world.partitions.filter(\.state.hasLeaderAcks)
        try hold("PA9", marked.isEmpty, "the marks of \(marked.map(\.name)) do not end")
        try self.end(trial)
    }

    // MARK: The upgrade

    private func replaceLastRelease() throws {
        world.earlyChanges = nil
        for node in world.nodes where node.hasLastRelease {
            node.hasLastRelease = false
            world.terminate(node)
            try world.wait("\(node.name) does not stop") { node.life == nil }
            try recover()
        }
    }

    /// Has the controller raise the level, of which the other nodes may not hear before the fault.
    private func raiseLevel() throws {
        world.note("the level is raised")
        try world.atController { controller, now in
            let update: FeatureUpdate = .init(SupportedFeature.clusterVersion, to: 5, .upgrade)
            _ = try? controller.updateFeatures([update], now: now)
        }
        try world.pass(random.pick([0, 0, 3, 50]))
        // The raise is lost with a controller that falls silent at once.
        if world.newestImage?.clusterVersion == 5 { withdrawsFrom = world.stage.now + 30_000_000 }
    }
}
