internal import KafkaProtocol
internal import LogEngine
internal import Queues
internal import SimulationCore

/// What must hold for the records of a share group; all of it runs in the world's one thread.
final class QueueChecker: @unchecked Sendable {
    struct RecordID: Hashable, CustomStringConvertible {
        let partition: TopicPartition
        let offset: Int64

        var description: String { "offset \(offset) of \(partition)" }
    }

    /// Who has given a record to whom.
    struct Lock {
        let connection: SimulatedConnection
        /// The machine, its process and the leader epoch; nil if a relay has hidden them.
        let leader: [Int]?
        let askedAt: Int64
    }

    private struct History {
        var lock: Lock?
        var verdicts: Set<RecordVerdict.Kind> = []
        /// When a consumer was first told that it has accepted or rejected the record.
        var finishedAt = Int64.max
    }

    static let lockMs: Int64 = 1000
    private static let deliveryLimit: Int16 = 5

    private var histories: [RecordID: History] = [:]
    private let checkers: RecordCheckers
    private(set) var deliveries = 0

    init(reportingTo checkers: RecordCheckers) { self.checkers = checkers }

    /// A finished record is not delivered again (SH1), nor is a locked one by the same leader (SH2).
    func delivered(_ place: RecordID, count: Int16, isSent: Bool, _ lock: Lock, now: Int64) {
        let history = histories[place] ?? History()
        if history.finishedAt < lock.askedAt {
            checkers.report("SH1", "\(place) was finished, and is delivered again")
        }
        // The clocks of the machines drift.
        if let held = history.lock, held.leader != nil, held.leader == lock.leader,
            held.connection.isOpen,
            now < min(held.askedAt, lock.askedAt) + Self.lockMs * 800
        {
            checkers.report("SH2", "\(place) is locked, and is delivered again")
        }
        if !isSent { checkers.report("SH3", "\(place) is acquired, and is not in the answer") }
        if count > Self.deliveryLimit {
            checkers.report("SH2", "\(place) is delivered \(count) times")
        }
        histories[place, default: History()].lock = lock
        deliveries += 1
    }

    func sent(_ verdict: RecordVerdict.Kind, on place: RecordID) {
        histories[place]?.verdicts.insert(verdict)
        if verdict != .renew { histories[place]?.lock = nil }
    }

    func confirmed(_ verdict: RecordVerdict.Kind, on place: RecordID, now: Int64) {
        guard verdict == .accept || verdict == .reject, histories[place]?.finishedAt == .max else {
            return
        }
        histories[place]?.finishedAt = now
    }

    /// Each committed record is accepted or has a dead letter (SH3), and no other is delivered or has one (SH4).
    func check(committed: [RecordID], letters: [RecordID: Int16]) throws {
        for place in committed where letters[place] == nil {
            try hold(
                "SH3", histories[place]?.verdicts.contains(.accept) == true, "\(place) is skipped")
        }
        let strays = Set(histories.keys).union(letters.keys).subtracting(committed)
        try hold("SH4", strays.isEmpty, "\(strays) are not committed")
        for (place, count) in letters where count < Self.deliveryLimit {
            try hold(
                "SH4", histories[place]?.verdicts.contains(.reject) == true,
                "\(place) is given up after \(count) deliveries")
        }
    }
}
