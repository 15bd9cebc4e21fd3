import Bytes
import ClusterMetadata
import Commands
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Mirroring
import ServiceMessages
import Syscalls
import UserInput

/// The steps of a planned switch from a primary to its standby (decision 38).
///
/// The primary is drained and closed, the standby gets the rest and opens, and the primary becomes its standby. The two
/// clusters store how far that has come, so a second run goes on where the first one ended.
///
/// The switch is made when the standby records that it opens. Before that it can be cancelled: the standby then records
/// that it never will, and only afterwards does the primary open again. So both never accept writes.
final class Switchover {
    /// How far a switch had come when this run began.
    enum Stage {
        case notBegun
        /// The primary is draining or closed, and the standby has decided nothing.
        case undecided
        /// The standby will never open for the primary's closure.
        case cancelled
        case opening
        case done
    }

    let stage: Stage
    private var mirror: MirrorOptions
    private let access: ClusterAccess
    private let options: ClientOptions
    private let primary: SwitchedCluster
    private let standby: SwitchedCluster
    private let id: Uuid
    private let phase: ClusterClosure.Phase?
    /// The closure that the standby had last answered before the primary's was read.
    private let previous: Uuid
    private let signals: Signals
    private var interruption: Failure?
    /// For how long neither cluster has taken all writes in this run.
    private(set) var pausedMs: Int64 = 0
    /// The gaps that `--accept-gaps` has accepted.
    private(set) var accepted: [String] = []

    /// The pause between two looks at a cluster, while writes wait.
    private static let pollMs: Int = 10

    /// Reads the state of both clusters, and changes nothing.
    init(_ mirror: MirrorOptions, _ options: ClientOptions) throws {
        self.mirror = mirror
        self.mirror.strict = !mirror.acceptGaps
        self.options = options
        signals = try Signals()
        access = try mirror.source(timeoutMs: Int32(options.timeout.milliseconds))
        (primary, standby) = try SwitchedCluster.pair(
            (try access.connected(), "the primary"), (try options.client(), "the standby"))
        let decision: ControlSwitchResponse = try standby.take(.confirm)
        let closure: ClusterClosure? = try primary.closure()
        var random: SystemRandomNumberGenerator = SystemRandomNumberGenerator()
        id = closure?.id ?? .random(using: &random)
        phase = closure?.phase
        previous = decision.decidedId
        switch closure?.phase {
        case nil: stage = .notBegun
        case .standby?: stage = .done
        case .replaced?:
            throw Failure(
                "the cluster of --from was closed after a failover, so it is no primary",
                advice: "Make it the standby with strom mirror reuse.")
        case _? where decision.decidedId != id: stage = .undecided
        case _?: stage = decision.isOpening ? .opening : .cancelled
        }
    }

    /// Makes the checks of a switch as far as they need no closed primary, and returns the topics that would switch.
    func preview() throws -> [String] {
        guard stage == .opening else {
            try checkRoles()
            return try checkCopies()
        }
        return try primary.topics().keys.filter(mirror.includes).sorted()
    }

    /// Throws unless `--from` names a primary that can be closed, and `--bootstrap` its standby.
    private func checkRoles() throws {
        if let copy = try StandbyState(primary.client).copies.keys.filter(mirror.includes).min() {
            throw Failure(
                "topic \(copy) is itself a copy in the cluster of --from",
                advice: "--from names the primary, and --bootstrap the standby.")
        }
        let state: StandbyState = try StandbyState(standby.client)
        guard state.copies.keys.contains(where: mirror.includes) else {
            throw Failure(
                "the standby has no copied topic",
                advice: "Run strom mirror with the same options first.")
        }
        let source: String = try primary.client.clusterID()
        let others: [MirrorCheckpoints.Topic] = state.copies.keys.sorted().compactMap(state.entry)
            .filter { $0.isCopied && $0.source.id == source && !mirror.includes($0.name) }
        if let name = others.first?.name {
            throw Failure(
                "topic \(name) is left out although it is copied, and no mirror would copy it after the switch",
                advice: "Switch all copied topics at once, or delete its copy in the standby.")
        }
        if stage == .notBegun { try primary.take(.drain, id, onlyValidating: true) }
    }

    /// Throws if the switch that has ended has left out a topic that this one is to move.
    func checkIsWhole() throws { try primary.checkHasOnlyCopies(mirror) }

    /// Throws for what closing the primary would not mend, and returns the copies.
    private func checkCopies() throws -> [String] {
        try mirror.checkOriginals(in: try StandbyState(standby.client), standby.name)
        let copies: [MirrorOpener.Copy] = try mirror.copies(in: standby.client)
        let readiness: MirrorReadiness = try MirrorReadiness(
            of: copies, mirror, source: primary.client, target: standby.client, isForced: false,
            isMoving: true)
        guard readiness.losses.records.isEmpty else {
            throw Failure(readiness.losses.records.joined(separator: "; "))
        }
        let open: SwitchedCluster.Obstacles = try primary.obstacles(
            to: phase == nil ? .zero : id, in: phase)
        for transaction in open.transactions where transaction.isPrepared {
            Notice.print(
                "the transaction of \(transaction.id) is prepared, and must end for the switch")
        }
        if let old = try? primary.client.users(), let new = try? standby.client.users(),
            case let names = Set(old.map(\.name)).subtracting(new.map(\.name)), !names.isEmpty
        {
            Notice.print(
                "warning: the standby lacks these users, so add them with `strom user add`: "
                    + names.sorted().joined(separator: ", "))
        }
        return copies.map(\.name)
    }

    /// Makes the switch, and returns the topics of the old primary that have become copies.
    ///
    /// If it fails before the standby has decided, the switch is cancelled.
    func run(drainMs: Int64) throws -> [String] {
        if stage == .opening {
            // The checks have passed once, and the standby's clients may have moved on since.
            (mirror.strict, mirror.acceptGaps) = (false, true)
            try open()
        } else {
            do { try handOver(drainMs: drainMs) } catch { throw giveUp(after: error) }
        }
        let originals: [MetadataResponse.Topics] = try openedOriginals()
        try primary.follow(originals, closure: id)
        try primary.standBy(for: standby.client, closure: id)
        return originals.compactMap(\.name)
    }

    private func handOver(drainMs: Int64) throws {
        try checkRoles()
        let session: MirrorSession = try MirrorSession(mirror, from: access, to: options)
        // Most is copied while the primary still takes writes.
        if stage == .notBegun {
            try catchUp(session)
            _ = try checkCopies()
        }
        let start: Instant = .now()
        if phase != .closed {
            try primary.take(.drain, id)
            try wait(in: .draining, forMs: drainMs, "--drain-timeout")
        }
        try primary.take(.close, id)
        try wait(in: .closed, forMs: Int64(options.timeout.milliseconds), "--timeout")
        try catchUp(session)
        try open()
        pausedMs = Instant.now().milliseconds(since: start)
    }

    private func catchUp(_ session: MirrorSession) throws {
        _ = try session.run(connections: 4, rate: nil, untilCaughtUp: true) { [self] in
            try pause(milliseconds: min($0, Self.pollMs))
        }
        if let interruption { throw interruption }
    }

    /// Waits until no transaction is open, and in a closed primary until no log can change.
    private func wait(in phase: ClusterClosure.Phase, forMs limitMs: Int64, _ option: String) throws
    {
        let deadline: Instant = Instant.now().advanced(byMilliseconds: limitMs)
        while true {
            let found: SwitchedCluster.Obstacles = try primary.obstacles(to: id, in: phase)
            if found.isKnown, found.transactions.isEmpty, found.partitions.isEmpty { return }
            guard Instant.now() < deadline else {
                throw Failure(
                    "\(option) has passed while the primary waited for \(found.words)",
                    advice: found.transactions.isEmpty
                        ? "Each of its partitions needs a leader."
                        : "Let the transaction end, or wait longer with \(option).")
            }
            if try !pause(milliseconds: Self.pollMs), let interruption { throw interruption }
        }
    }

    /// Returns false once a signal has come.
    private func pause(milliseconds: Int) throws -> Bool {
        if interruption == nil, let signal = try signals.wait(milliseconds: Int32(milliseconds)) {
            Signals.endAtNext()
            interruption = Failure("the switch was interrupted", exitCode: 128 + signal)
        }
        return interruption == nil
    }

    /// Checks that nothing is missing, has the standby decide, and opens it.
    private func open() throws {
        let copies: [MirrorOpener.Copy] = try mirror.copies(in: standby.client)
        var readiness: MirrorReadiness = try MirrorReadiness(
            of: copies, mirror, source: primary.client, target: standby.client, isForced: false)
        _ = try MirrorOpener(
            standby.client, timeoutMs: Int64(options.timeout.milliseconds), isForced: false
        ).open(copies, with: readiness.settings, onlyChecking: false) { producers in
            guard stage != .opening else { return }
            try readiness.confirm(producers)
            try readiness.checkNothingIsLost()
            try mirror.checkOriginals(in: try StandbyState(standby.client), standby.name)
            accepted = readiness.gaps.flatMap(\.sentences)
            try standby.take(.decideToOpen, id, after: previous)
        }
    }

    /// Returns the standby's topics that were opened with all records of the primary's, whichever run has opened them.
    private func openedOriginals() throws -> [MetadataResponse.Topics] {
        let old: [String: MetadataResponse.Topics] = try primary.topics()
        let new: [String: MetadataResponse.Topics] = try standby.topics()
        let forks: [SwitchedCluster.Fork] = Array(try standby.forks(of: old).values)
        let ends: [PartitionName: Offset] = try primary.client.allOffsets(
            .end, of: forks.flatMap { old[$0.name]?.partitionNames ?? [] })
        return forks.filter { fork in
            old[fork.name]?.partitionNames.allSatisfy {
                ends[$0] ?? .zero <= fork.end(of: $0.index)
            } == true
        }.map(\.name).sorted().compactMap { new[$0] }
    }

    // MARK: Cancelling

    /// Throws unless the switch can still be cancelled.
    func checkCancelling() throws {
        guard stage != .opening, stage != .done else {
            throw Failure(
                "the standby has taken over, so the switch cannot be cancelled",
                advice: (stage == .opening ? "Run it again without --cancel. " : "")
                    + "To go back, switch with the two clusters exchanged.")
        }
        if stage != .notBegun { try checkNoTopicIsOpen() }
    }

    /// Throws if `strom mirror finish`, which asks no closure, has opened a topic.
    private func checkNoTopicIsOpen() throws {
        let forks = try standby.forks(of: try primary.topics().filter { mirror.includes($0.key) })
        let copies = try StandbyState(standby.client).copies
        guard let name = forks.keys.filter({ copies[$0] == nil }).min() else { return }
        throw Failure(
            "topic \(name) is open in the standby, so the primary stays closed",
            advice: "After a failover, make it the standby with strom mirror reuse.")
    }

    /// Has the standby record that it stays one, and then opens the primary again.
    func cancel() throws {
        try standby.take(.decideToStay, id, after: previous)
        try primary.take(.reopen, id)
    }

    /// Cancels the switch if it has begun, and returns the error to report.
    private func giveUp(after error: any Error) -> any Error {
        do {
            guard try primary.closure()?.id == id else { return error }
            try checkNoTopicIsOpen()
            try cancel()
            Notice.print("the switch is cancelled, and the primary takes writes again")
        } catch {
            Notice.print(
                "the switch has not ended, and the primary may stay closed: run this command again, or with --cancel"
            )
        }
        return error
    }
}
