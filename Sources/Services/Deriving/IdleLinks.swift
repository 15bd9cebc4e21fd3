import ClusterBroker
import ClusterMetadata
import KafkaProtocol
import SchemaService
import ServiceToolkit
import Syscalls

/// Wakes the followers of idle merged tables for the changes that no replica tells of: metadata, schemas and clocks.
///
/// A follower enters itself before it compares what it has seen with the present. So it either finds a change itself, or
/// the review after that change finds the follower.
final class IdleLinks: Sendable {
    /// A follower that sleeps.
    final class Sleeper: Sendable {
        let derivation: Derivation
        /// Whether a source on another broker has answered, or has failed to.
        let isAnswered: Lock<Bool> = Lock(false)

        init(_ derivation: Derivation) { self.derivation = derivation }

        func isOutdated(by image: MetadataImage) -> Bool {
            Derivation(derivation.topic.id, in: image) != derivation
        }
    }

    /// The numbers that change with the things which concern all tables.
    struct Marks: Equatable {
        /// The revision of the registry; nil while the cluster has none.
        let revision: Int?
        /// How often a clock has jumped.
        let jumpCount: Int
    }

    private struct State {
        var sleepers: [SourceLink: Sleeper] = [:]
        var jumpCount: Int = 0
        /// The round of the last jump, from which the clocks are expected to go on evenly.
        var base: SchedulerRound?
        var reviewed: Marks?
    }

    let waits: ReplicaWaits
    private let state: Lock<State> = Lock(State())

    /// A clock has jumped when it is this far from its expected time; rows may expire later by as much.
    private static let maxDriftMs: Int64 = 250

    init(_ waits: ReplicaWaits) { self.waits = waits }

    func marks(on broker: BrokerCore) -> Marks {
        Marks(
            revision: broker.image.topics[SchemasTopic.name] == nil
                ? nil : broker.service(RegistryService.self)?.revision,
            jumpCount: state.withLock { $0.jumpCount })
    }

    /// Enters the follower of a link; nil when it is awake again.
    func enter(_ sleeper: Sleeper?, of link: SourceLink) {
        state.withLock { $0.sleepers[link] = sleeper }
    }

    /// Wakes the followers whose tables or inputs differ in a new image.
    func review(_ image: MetadataImage) { wake { $0.isOutdated(by: image) } }

    /// Wakes all followers if the registry has changed or a clock has jumped, and those whose time is up.
    func review(_ round: SchedulerRound, on broker: BrokerCore) {
        state.withLock { state in
            guard state.base.map({ Self.hasJumped(from: $0, to: round) }) ?? true else { return }
            state.base = round
            state.jumpCount += 1
        }
        let present: Marks = marks(on: broker)
        if state.withLock({ exchange(&$0.reviewed, with: present) }) != present {
            wake { _ in true }
        }
        waits.endOverdue()
    }

    private static func hasJumped(from base: SchedulerRound, to round: SchedulerRound) -> Bool {
        let passedMs: Int64 = round.now.milliseconds(since: base.now)
        return round.trustsStamps != base.trustsStamps
            || abs(round.wallTime.rawValue - base.wallTime.rawValue - passedMs) > maxDriftMs
            || abs(round.trustedTime.rawValue - base.trustedTime.rawValue - passedMs) > maxDriftMs
    }

    private func wake(where isConcerned: (Sleeper) -> Bool) {
        let sleepers: [Sleeper] = state.withLock { Array($0.sleepers.values) }
        waits.wake(sleepers.filter(isConcerned).map { ObjectIdentifier($0) })
    }
}
