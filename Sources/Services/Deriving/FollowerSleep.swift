import ClusterBroker
import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaMessages
import ServiceToolkit
import Syscalls

/// Decides when the follower of a merged table makes no rounds, and waits for what gives it work again.
///
/// An idle table sleeps until something changes. One that is stuck sleeps too, but briefly: no event tells of a disk or a
/// broker that works again, and the controller forgets a problem that is not reported. Its other partitions end that sleep
/// as those of an idle table do, so their changes do not wait.
final class FollowerSleep {
    /// What stays the same while a table is stuck.
    private struct Stall: Equatable {
        let derivation: Derivation
        let caughtUp: Set<Int32>
    }

    private let source: SourceConnection
    private let idle: IdleLinks
    private let context: DerivingContext
    private var runner: ServiceRunner { idle.waits.runner }
    private var stall: (Stall, since: Instant)?

    /// The longest sleep beside the sources; one that needs a connection ends sooner, to find out whether that still works.
    private static let maxMs: Int64 = 600_000
    /// A table is stuck after so long without progress; a change of leaders is usually over sooner.
    private static let stuckAfterMs: Int64 = 2000
    /// The sleep of a stuck table, which is well below the time for which ``TableProgress`` keeps a report.
    private static let stuckMs: Int64 = 750

    init(_ source: SourceConnection, _ idle: IdleLinks, _ context: DerivingContext) {
        self.source = source
        self.idle = idle
        self.context = context
    }

    /// Notes how a round has ended, and returns how long to sleep at most; nil if the next round is due.
    func lengthMs(
        after turns: [Turn], among partitions: [Derivation.Partition], of derivation: Derivation,
        hasAdvanced: Bool, hasTimedWork: Bool
    ) -> Int64? {
        let before: (Stall, since: Instant)? = stall.take()
        guard derivation.attempt == nil, !hasAdvanced else { return nil }
        let caughtUp: [Turn] = turns.filter(\.isCaughtUp)
        var lengthMs: Int64 = source.isLocal ? Self.maxMs : Int64(SourceReader.waitMs.idle)
        if hasTimedWork || turns.count(where: \.isSettled) < partitions.count {
            let present: Stall = Stall(
                derivation: derivation, caughtUp: Set(caughtUp.map(\.partition.index)))
            let since: Instant = before.flatMap { $0 == present ? $1 : nil } ?? runner.now
            stall = (present, since)
            guard runner.now.milliseconds(since: since) >= Self.stuckAfterMs else { return nil }
            lengthMs = Self.stuckMs
        }
        guard turns.allSatisfy({ $0.expired == nil }) else { return nil }
        let now: Instant = runner.now
        for log in caughtUp.map(\.log) {
            let due: Instant =
                log.expiry?.nextStep(in: log, of: derivation.topic, by: context, now: now)
                ?? .distantFuture
            lengthMs = min(lengthMs, due.milliseconds(since: now))
        }
        return lengthMs > SourceReader.waitMs.usual ? lengthMs : nil
    }

    /// Waits until a source has news, a replica or the metadata of the table has changed, or the time is up.
    ///
    /// A source on another broker gets a read that waits as long. Its answer only ends the sleep, and the next round reads again.
    /// New schemas only lead to `renewAlerts`, because a round would cost the connection of that read.
    func wait(
        forMs lengthMs: Int64, after turns: [Turn], of derivation: Derivation,
        seeing marks: IdleLinks.Marks, renewAlerts: () async throws -> Void
    ) async throws {
        let sleeper: IdleLinks.Sleeper = IdleLinks.Sleeper(derivation)
        idle.enter(sleeper, of: source.link)
        defer { idle.enter(nil, of: source.link) }
        let request: ReadSourceRequest = ReadSourceRequest(
            for: turns.filter(\.isCaughtUp), of: derivation, maxWaitMs: Int32(lengthMs))
        let reader: SourceReader? = source.isLocal ? SourceReader(request, idle.waits) : nil
        let asks: Bool = reader == nil && !request.partitions.isEmpty
        if asks {
            source.ask(request) { [weak waits = idle.waits] _ in
                sleeper.isAnswered.withLock { $0 = true }
                waits?.wake([ObjectIdentifier(sleeper)])
            }
        }
        let end: Instant = runner.next(lengthMs + (asks ? SourceConnection.timeoutMs : 0))
            .upperBound
        let replicas: [Replica] =
            turns.map(\.log.replica) + (reader?.replicas.compactMap(\.self) ?? [])
        func isOver() -> Bool {
            reader?.hasNews == true || sleeper.isAnswered.withLock { $0 }
                || !turns.allSatisfy(\.log.isCurrent) || sleeper.isOutdated(by: runner.broker.image)
                || derivation.topic.definition.expiresRows
                    && idle.marks(on: runner.broker).jumpCount != marks.jumpCount
        }
        var revision: Int? = marks.revision
        while true {
            try await idle.waits.wait(for: replicas, or: ObjectIdentifier(sleeper), before: end) {
                isOver() || idle.marks(on: runner.broker).revision != revision
            }
            guard runner.now < end, !isOver() else { return }
            revision = idle.marks(on: runner.broker).revision
            try await renewAlerts()
        }
    }
}
