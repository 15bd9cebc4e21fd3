import Syscalls

/// Brings work that a thread tries again and again through the ``MetadataBarrier``, without blocking that thread.
package final class MetadataGate: Sendable {
    private enum Phase {
        case closed, asking
        case open(since: Timestamp)
    }

    private let phase: Lock<Phase> = Lock(.closed)

    package init() {}

    /// Whether the next attempt passes.
    var isOpen: Bool { phase.withLock { if case .open = $0 { true } else { false } } }

    /// Lets one attempt pass for each answer of the barrier; `wake` says that a refused one should be repeated.
    ///
    /// - Returns: the `time` of the attempt that has asked. The settings are known up to then, so ages are measured by it.
    func pass(at time: Timestamp, on core: BrokerCore, wake: @escaping @Sendable () -> Void)
        -> Timestamp?
    {
        guard !core.decidesAlone else {
            phase.withLock { $0 = .closed }
            return time
        }
        let before: Phase = phase.withLock { phase in
            if case .open = phase { return exchange(&phase, with: .closed) }
            return exchange(&phase, with: .asking)
        }
        switch before {
        case .open(let since): return since
        case .asking: return nil
        case .closed:
            core.catchUpMetadata { [self] isCurrent in
                phase.withLock { $0 = isCurrent ? .open(since: time) : .closed }
                if isCurrent { wake() }
            }
            return nil
        }
    }

    /// Lets a periodic task of the queue for files pass the barrier, after which it goes on with the returned round.
    package func pass(_ round: SchedulerRound, on core: BrokerCore) -> SchedulerRound? {
        pass(at: round.trustedTime, on: core, wake: core.signal.wake).map { time in
            var round: SchedulerRound = round
            round.trustedTime = time
            return round
        }
    }
}

extension PeriodicTask {
    /// Work of the queue for files that makes lasting decisions by settings; a run that is due waits at a ``MetadataGate``.
    ///
    /// While `isWanted` is false, no run becomes due, and the controller is not asked.
    package static func withLatestSettings(
        of core: BrokerCore, everyMs interval: Int64,
        if isWanted: @escaping @Sendable () -> Bool = { true },
        _ run: @escaping @Sendable (SchedulerRound) -> Void
    ) -> [PeriodicTask] {
        let gate: MetadataGate = MetadataGate()
        let isDue: Lock<Bool> = Lock(false)
        return [
            PeriodicTask(everyMs: interval) { _ in if isWanted() { isDue.withLock { $0 = true } } },
            PeriodicTask { round in
                guard isDue.withLock({ $0 }), let round = gate.pass(round, on: core) else { return }
                isDue.withLock { $0 = false }
                run(round)
            },
        ]
    }
}
