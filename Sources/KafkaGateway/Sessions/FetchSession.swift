import KafkaProtocol
import Syscalls

/// What the broker remembers between a client's fetches: its partitions, its offsets, and what it was sent last
/// (KIP-227).
///
/// With it, requests and responses need to name only the partitions that have changed. Any connection may use a
/// session, so its state is behind a lock.
final class FetchSession: Sendable {
    let id: Int32
    /// Whether its requests name topics by identifier; it stays so.
    let namesTopicsByID: Bool
    private let state: Lock<State>

    /// A session that has just answered its first fetch: the next has the epoch 1.
    init(
        id: Int32, namesTopicsByID: Bool, targets: [FetchTarget], outcomes: [FetchOutcome]
    ) {
        self.id = id
        self.namesTopicsByID = namesTopicsByID
        var first = State()
        for (target, outcome) in zip(targets, outcomes) {
            first.set(target)
            first.tell(outcome, at: target)
        }
        state = Lock(first)
    }

    /// What it remembers.
    var size: Size { state.withLock { $0.size } }

    /// Its partitions.
    var targets: [FetchTarget] {
        var targets: [FetchTarget] = []
        state.withLock { $0.list(into: &targets) }
        return targets
    }

    /// What a request of the session is about.
    enum Step {
        case refused(ErrorCode)
        /// No partition is left: the session is over.
        case emptied
        case advanced(Size)
    }

    /// Takes the next request, whose changes `targets` has.
    ///
    /// If the session advances, `targets` has all its partitions afterwards, in the order of service.
    func advance(
        epoch: Int32, namesTopicsByID: Bool, targets: inout [FetchTarget],
        forgotten: [(topic: RequestedTopic, partition: Int32)]
    ) -> Step {
        state.withLock { state in
            guard epoch == state.epoch else { return .refused(.invalidFetchSessionEpoch) }
            guard namesTopicsByID == self.namesTopicsByID else {
                return .refused(.fetchSessionTopicIdError)
            }
            for target in targets { state.set(target) }
            for (topic, partition) in forgotten { state.remove(topic, partition) }
            guard !state.places.isEmpty else { return .emptied }
            state.epoch = Self.epoch(after: epoch)
            state.list(into: &targets)
            return .advanced(state.size)
        }
    }

    /// Notes what the request of `epoch` is answered, and marks the partitions that have news.
    ///
    /// A partition that gave records goes to the end of the line, so that all take turns.
    ///
    /// - Returns: false where another request has come since.
    func conclude(epoch: Int32, _ targets: [FetchTarget], _ outcomes: inout [FetchOutcome]) -> Bool
    {
        state.withLock { state in
            guard state.epoch == Self.epoch(after: epoch) else { return false }
            for position in targets.indices {
                outcomes[position].isNews = state.tell(outcomes[position], at: targets[position])
                if outcomes[position].byteCount > 0 { state.moveToEnd(targets[position]) }
            }
            return true
        }
    }

    /// Whether no request has come since that of `epoch`.
    func isLast(epoch: Int32) -> Bool {
        state.withLock { $0.epoch == Self.epoch(after: epoch) }
    }

    /// After 2147483647 comes 1: 0 begins a session.
    private static func epoch(after epoch: Int32) -> Int32 {
        epoch == .max ? 1 : epoch + 1
    }
}

extension FetchSession {
    /// How much a session remembers.
    struct Size {
        var partitions = 0
        /// About what they take in memory.
        var byteCount = 0

        /// About what a partition takes, with its place in the table of them, beside its topic's name.
        static let partitionByteCount = 192

        init() {}

        /// The most that a session of these partitions remembers.
        init(_ targets: [FetchTarget]) {
            for target in targets { add(target.topic) }
        }

        mutating func add(_ topic: RequestedTopic) {
            partitions += 1
            byteCount += Self.partitionByteCount + topic.keptByteCount
        }

        mutating func remove(_ topic: RequestedTopic) {
            partitions -= 1
            byteCount -= Self.partitionByteCount + topic.keptByteCount
        }
    }

    /// The partitions in the order of service, as a ring of entries that point to each other.
    fileprivate struct State {
        var epoch: Int32 = 1
        var size = FetchSession.Size()
        /// The first entry is the ring's seam and holds no partition.
        var entries = [Entry()]
        var places: [Key: Int] = [:]
        var free: [Int] = []
    }

    /// A partition, as requests name it.
    struct Key: Hashable {
        let topic: RequestedTopic
        let partition: Int32
    }

    fileprivate struct Entry {
        var target: FetchTarget?
        var highWatermark = Offset(rawValue: -1)
        var logStartOffset = Offset(rawValue: -1)
        var next = 0
        var previous = 0
    }
}

extension FetchSession.State {
    /// Adds a partition at the end, or updates an existing one in place.
    mutating func set(_ target: FetchTarget) {
        let key = FetchSession.Key(topic: target.topic, partition: target.partition)
        if let place = places[key], let known = entries[place].target {
            entries[place].target = target
            // Of the name one copy is kept.
            entries[place].target?.topic = known.topic
            return
        }
        let place = free.popLast() ?? entries.count
        if place == entries.count { entries.append(.init()) }
        entries[place] = .init(target: target)
        places[key] = place
        size.add(target.topic)
        link(place)
    }

    mutating func remove(_ topic: RequestedTopic, _ partition: Int32) {
        guard let place = places.removeValue(forKey: .init(topic: topic, partition: partition))
        else { return }
        // By the name that was counted: an equal one may have more bytes, since é is written in two ways.
        if let known = entries[place].target { size.remove(known.topic) }
        unlink(place)
        entries[place].target = nil
        free.append(place)
    }

    /// Replaces `targets` with all partitions, each with its place.
    func list(into targets: inout [FetchTarget]) {
        targets.removeAll(keepingCapacity: true)
        targets.reserveCapacity(places.count)
        var place = entries[0].next
        while place != 0 {
            if var target = entries[place].target {
                target.place = place
                targets.append(target)
            }
            place = entries[place].next
        }
    }

    /// Records a partition's outcome, and returns whether the response must include it.
    ///
    /// After an outcome that needs the client's action, the next response includes the partition again.
    @discardableResult
    mutating func tell(_ outcome: FetchOutcome, at target: FetchTarget) -> Bool {
        guard let place = place(of: target) else { return true }
        let isNews =
            outcome.needsAction || outcome.byteCount > 0
            || outcome.highWatermark != entries[place].highWatermark
            || outcome.logStartOffset != entries[place].logStartOffset
        entries[place].highWatermark =
            outcome.needsAction ? Offset(rawValue: -1) : outcome.highWatermark
        entries[place].logStartOffset = outcome.logStartOffset
        return isNews
    }

    mutating func moveToEnd(_ target: FetchTarget) {
        guard let place = place(of: target) else { return }
        unlink(place)
        link(place)
    }

    private func place(of target: FetchTarget) -> Int? {
        target.place > 0
            ? target.place : places[.init(topic: target.topic, partition: target.partition)]
    }

    /// Puts an entry before the seam: at the end.
    private mutating func link(_ place: Int) {
        let last = entries[0].previous
        entries[place].previous = last
        entries[place].next = 0
        entries[last].next = place
        entries[0].previous = place
    }

    private mutating func unlink(_ place: Int) {
        let previous = entries[place].previous
        let next = entries[place].next
        entries[previous].next = next
        entries[next].previous = previous
    }
}
