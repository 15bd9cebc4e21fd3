import Administration
import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Syscalls
import UserInput

/// The loop of `strom consume --share`, which accepts each record only after it is written out.
///
/// Each round fetches from every leader, prints the records, accepts those that were printed and releases the rest.
/// Delivery is therefore at least once. While the output blocks, the run renews its locks and sends heartbeats.
final class QueueRun {
    private let command: Consume
    private let member: QueueMember
    private let printer: RecordPrinter
    private let decoder: RecordDecoder?
    private let signals: Signals
    /// An ordinary pipe would take hundreds of records that its reader, such as `head`, never sees.
    private let pipe: NarrowPipe? = NarrowPipe()
    private var signal: Int32?
    private var sessions: [QueueSession] = []
    /// How many records may still be printed.
    private var left: Int
    /// How many rounds in a row have brought nothing.
    private var emptyRounds: Int = 0
    /// Nil before the first round.
    private var lastRecord: Instant?
    private var nextRefresh: Instant = .now()

    /// How long a round waits for new records, at all leaders together.
    private static let roundMs: Int32 = 500
    /// The pause before a retry, which is the default of Kafka's `retry.backoff.ms`.
    private static let pauseMs: Int = 100
    /// The records acquired by one fetch, which is the default of Kafka's `max.poll.records`.
    private static let recordsInFetch: Int = 500
    /// After so many empty rounds, the rest of the lag is left to the other members.
    private static let maxEmptyRounds: Int = 8

    init(_ command: Consume, as member: QueueMember, decoder: RecordDecoder?) throws {
        self.command = command
        self.member = member
        self.decoder = decoder
        printer = try command.printer()
        left = command.count ?? .max
        signals = try Signals()
        Signals.ignoreBrokenPipes()
    }

    private var client: KafkaClient { member.client }

    /// Reads until it is done, a signal comes or the output is closed, and leaves the group.
    func read(_ source: PartitionSource) throws {
        let outcome = Result { try readRounds(source) }
        Signals.endAtNext()
        for session in sessions { session.close() }
        // A failure is harmless: the coordinator removes a member whose heartbeats stop.
        try? client.retrying(atMostMs: ConsumeRun.refreshMs) { () throws(ClientError) in
            try member.leave()
        }
        try outcome.get()
        if let signal { Process.end(128 + signal) }
    }

    private func shouldContinue() -> Bool {
        signal = signal ?? signals.next()
        return signal == nil && left > 0
    }

    private func readRounds(_ source: PartitionSource) throws {
        var retryWait: Wait?
        while shouldContinue() {
            let before = left
            do {
                try plan(source)
                try readRound()
                retryWait = nil
                if try isOver() { return }
            } catch let error as ClientError where client.canRetry(error) {
                let wait =
                    retryWait
                    ?? Wait(
                        limitMs: command.options.timeout.milliseconds, tell: client.whileWaiting)
                guard wait.remainingMs > 0 else { throw error }
                wait.note("\(error.message); trying again")
                retryWait = left == before ? wait : nil
                nextRefresh = .now()
                Thread.sleep(milliseconds: Self.pauseMs)
            }
        }
    }

    /// Waits for an assignment, and gives each of its partitions to the session with its leader.
    private func plan(_ source: PartitionSource) throws {
        let wait = client.wait()
        // Without --follow it must not end before it has the partitions of a member that has left.
        var isUrgent = !command.follow && emptyRounds > 0
        while shouldContinue() {
            let isStale = Instant.now() >= nextRefresh
            if isStale {
                member.topics = try source.topics(by: client)
                nextRefresh = Instant.now().advanced(byMilliseconds: ConsumeRun.refreshMs)
            }
            try member.keepAlive(early: isUrgent)
            for session in sessions { session.wanted = [] }
            for name in member.topics {
                let topic = try client.topic(name, fresh: isStale)
                for part in topic.partitions
                where member.reads(part.partitionIndex, of: topic.topicId) {
                    session(with: part.leaderId).wanted.append(
                        .init(
                            PartitionName(name, part.partitionIndex), topicID: topic.topicId,
                            offset: .zero))
                }
            }
            for session in sessions where session.wanted.isEmpty { session.close() }
            sessions.removeAll { $0.wanted.isEmpty }
            guard sessions.isEmpty else { return }
            Thread.sleep(milliseconds: Self.pauseMs)
            guard !member.topics.isEmpty else { return }
            try wait.check(
                for: "partitions from group \(member.group)",
                advice: "`\(commandLine("group describe", member.group))` shows its members.")
            isUrgent = true
        }
    }

    private func session(with leader: Int32) -> QueueSession {
        if let known = sessions.first(where: { $0.leader == leader }) { return known }
        sessions.append(QueueSession(of: member, leader: leader))
        return sessions[sessions.count - 1]
    }

    /// Fetches once from each leader; one that fails does not hold up the others.
    private func readRound() throws {
        let waitMs = emptyRounds == 0 ? 1 : Self.roundMs / Int32(max(1, sessions.count))
        var failure: ClientError?
        var isEmpty = true
        for session in sessions where shouldContinue() {
            do throws(ClientError) {
                try session.fetch(atMost: Int32(min(left, Self.recordsInFetch)), waitMs: waitMs)
            } catch {
                failure = error
                if case .refused(.brokerNotAvailable, _, _) = error {
                    let first = session.wanted[0].partition
                    failure = .noLeader(topic: first.topic, partition: first.index)
                }
            }
            isEmpty = isEmpty && !session.holdsRecords
            let outcome = Result { try print(session) }
            try session.settle(rest: .release)
            try outcome.get()
        }
        // A quota is no sign that the queue is empty.
        if sessions.contains(where: { $0.isThrottled }) {
            emptyRounds = 0
            lastRecord = .now()
        }
        emptyRounds = isEmpty && failure == nil ? emptyRounds + 1 : 0
        if emptyRounds == 0 || lastRecord == nil { lastRecord = .now() }
        if let failure { throw failure }
    }

    private func print(_ session: QueueSession) throws {
        decoder?.beginFetch()
        while shouldContinue(), var record = session.next {
            guard try decoder?.decode(&record) ?? true else { return left = 0 }
            guard try deliver(printer.bytes(of: record), session) else { return left = 0 }
            session.advance()
            left -= 1
        }
    }

    /// Writes bytes, and waits until the reader of a pipe has taken them; false if they have not arrived.
    private func deliver(_ bytes: [UInt8], _ session: QueueSession) throws -> Bool {
        func goesOn(isBlocked: Bool) throws -> Bool {
            try session.keepLocks()
            // A failure must not cut the record short; a later round meets it again.
            try? member.keepAlive()
            return !isBlocked || shouldContinue()
        }
        guard try ByteOutput.write(bytes, shouldContinue: goesOn) else { return false }
        while true {
            let state: NarrowPipe.State = pipe?.state(withinMs: 200) ?? .read
            // After a signal, a reader that is still there gets the rest.
            guard state == .unread, try goesOn(isBlocked: true) else { return state != .abandoned }
        }
    }

    private func isOver() throws(ClientError) -> Bool {
        guard emptyRounds > 0, let lastRecord else { return false }
        guard !command.follow else {
            return Instant.now().milliseconds(since: lastRecord) >= command.idleTimeout?
                .milliseconds ?? .max
        }
        var lag = Int64(0)
        var isKnown = true
        for start in try client.startOffsets(of: member.group)
        where member.topics.contains(start.topic) {
            lag &+= start.lag ?? 0
            isKnown = isKnown && start.lag != nil
        }
        guard emptyRounds >= Self.maxEmptyRounds else { return isKnown && lag == 0 }
        if lag > 0 {
            Notice.print(
                "group \(member.group) has \(Count.of(Int(lag), "record")) left, for other members or for later"
            )
        }
        return true
    }
}
