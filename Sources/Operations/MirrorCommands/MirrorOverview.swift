import Administration
import Bytes
import Commands
import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Syscalls
import UserInput

/// The state that the two threads of `strom mirror` share.
///
/// The main thread sets the topics to copy and reads the progress. The thread of ``MirrorLeaders`` reads the topics and
/// records the brokers' reports.
final class MirrorOverview: Sendable {
    typealias Topic = DescribeProducersRequest.Mirror.Topics
    typealias Report = DescribeProducersResponse.Mirror

    /// How much later than their originals the copies delete records.
    let deletionDelayMs: Int64
    private let state = Lock(State())

    init(deletionDelayMs: Int64 = 0) {
        self.deletionDelayMs = deletionDelayMs
    }

    private struct State {
        var topics: [Topic] = []
        /// By the id of the copy and the partition; they stay while no leader reports.
        var places: [Uuid: [Int32: CopyProgress]] = [:]
        var ids: [String: Uuid] = [:]
        /// The partitions whose copying has failed in a way that does not pass, by the id of the copy, with their errors.
        var halted: [Uuid: [Int32: String]] = [:]
        var checkpoint: Timestamp?
        var leftOutCount: Int = 0
        var gap: String = ""
        var byteCount: Int64 = 0
        var isStopped = false
        var failure: Failure?
        var lastReport: (byteCount: Int64, left: Int64, time: Instant) = (0, 0, .now())

        var partitionCount: Int { topics.reduce(0) { $0 + Int($1.partitionCount) } }
        var current: [CopyProgress] { places.values.flatMap(\.values).filter(\.isCurrent) }
    }

    /// How far a partition is copied.
    struct CopyProgress: Equatable {
        /// The offset after the committed records of the copy.
        var next: Offset
        /// The end of the partition in the old cluster, as the copying broker last saw it.
        var end: Offset
        /// Whether the last reports had it.
        var isCurrent = true
    }

    // MARK: Partitions

    var topics: [Topic] { state.withLock { $0.topics } }

    /// Says what is copied from now on, and how many topics should be but are not.
    func copy(_ topics: [Topic], leavingOut count: Int = 0) {
        state.withLock { state in
            state.leftOutCount = count
            state.topics = topics
            state.ids = Dictionary(topics.map { ($0.name, $0.topicId) }) { $1 }
            state.places = Dictionary(topics.map { ($0.topicId, state.places[$0.topicId] ?? [:]) })
            {
                $1
            }
        }
    }

    /// What the brokers are to raise an alert for; empty if there is nothing.
    var gap: String {
        get { state.withLock { $0.gap } }
        set { state.withLock { $0.gap = newValue } }
    }

    subscript(partition: PartitionName) -> CopyProgress? {
        state.withLock { state in
            state.ids[partition.topic].flatMap { state.places[$0]?[partition.index] }
        }
    }

    /// Whether the copying of a partition cannot go on without an operator.
    func hasStopped(_ partition: PartitionName) -> Bool {
        state.withLock { state in
            state.ids[partition.topic].flatMap { state.halted[$0]?[partition.index] } != nil
        }
    }

    /// The topics that have such a partition, each with an error.
    var stopped: [String: String] {
        state.withLock { state in state.ids.compactMapValues { state.halted[$0]?.values.min() } }
    }

    /// The latest checkpoint of this run.
    var checkpoint: Timestamp? {
        get { state.withLock { $0.checkpoint } }
        set { state.withLock { $0.checkpoint = newValue } }
    }

    /// A report has only the text of an error, which ends with its code.
    private static let lastingErrors: [String] = [
        ErrorCode.offsetOutOfRange, .topicAuthorizationFailed, .unsupportedForMessageFormat,
        .corruptMessage,
    ].map { "(\($0))" }

    /// Takes the reports of all brokers that have answered.
    func note(_ reports: [Report]) {
        state.withLock { state in
            state.byteCount += reports.reduce(0) { $0 + $1.byteCount }
            state.places = state.places.mapValues { places in
                places.mapValues { CopyProgress(next: $0.next, end: $0.end, isCurrent: false) }
            }
            state.halted = [:]
            for entry in reports.flatMap(\.partitions)
            where Self.lastingErrors.contains(where: (entry.errorMessage ?? "").hasSuffix) {
                state.halted[entry.topicId, default: [:]][entry.partitionIndex] = entry.errorMessage
            }
            for entry in reports.flatMap(\.partitions) where entry.sourceEndOffset >= 0 {
                state.places[entry.topicId]?[entry.partitionIndex] = CopyProgress(
                    next: Offset(rawValue: entry.copiedOffset),
                    end: Offset(rawValue: entry.sourceEndOffset))
            }
        }
    }

    /// Whether every partition is copied to its end.
    var isCaughtUp: Bool {
        state.withLock { $0.current.count { $0.next >= $0.end } == $0.partitionCount }
    }

    /// The first partition that the last reports did not have.
    var firstWaiting: PartitionName? {
        state.withLock { state in
            for topic in state.topics {
                let places = state.places[topic.topicId] ?? [:]
                let index = (0..<topic.partitionCount).first { places[$0]?.isCurrent != true }
                if let index { return PartitionName(topic.name, index) }
            }
            return nil
        }
    }

    // MARK: The end

    /// Forgets how an earlier run has ended, and that its reports were current.
    func start() {
        note([])
        state.withLock { ($0.isStopped, $0.failure) = (false, nil) }
    }

    func stop() { state.withLock { $0.isStopped = true } }

    /// Why the command has to end; nil while it can go on.
    var failure: Failure? { state.withLock { $0.failure } }

    func fail(_ failure: Failure) { state.withLock { $0.failure = $0.failure ?? failure } }

    var isStopped: Bool { state.withLock { $0.isStopped } }

    // MARK: Progress

    /// The progress since the last call.
    func progress() -> MirrorProgress {
        state.withLock { state in
            let now = Instant.now()
            let left = state.places.values.flatMap(\.values).reduce(Int64(0)) {
                $0 + max(0, $1.end.rawValue - $1.next.rawValue)
            }
            let last = state.lastReport
            state.lastReport = (state.byteCount, left, now)
            return MirrorProgress(
                partitions: state.partitionCount, byteCount: state.byteCount, recordsLeft: left,
                newBytes: state.byteCount - last.byteCount, fewerLeft: last.left - left,
                milliseconds: max(1, now.milliseconds(since: last.time)),
                waiting: state.partitionCount - state.current.count,
                topicsLeftOut: state.leftOutCount,
                checkpointAgeMs: state.checkpoint.map {
                    max(0, Timestamp.now().milliseconds(since: $0))
                })
        }
    }
}

/// How far `strom mirror` has come.
struct MirrorProgress: Equatable {
    let partitions: Int
    let byteCount: Int64
    /// How many records the other cluster has that are not copied.
    let recordsLeft: Int64
    let newBytes: Int64
    /// By how many records fewer are left than at the last report.
    let fewerLeft: Int64
    let milliseconds: Int64
    /// How many partitions have not begun, or have failed; their records count as they were last known.
    var waiting = 0
    /// How many topics should be copied, and are not.
    var topicsLeftOut: Int = 0
    /// Nil before the first checkpoint.
    var checkpointAgeMs: Int64?

    private var bytesPerSecond: Int64 { newBytes * 1000 / milliseconds }

    /// Nil if the other cluster grows as fast as it is copied.
    var secondsLeft: Int64? {
        guard recordsLeft > 0 else { return 0 }
        return fewerLeft > 0 ? recordsLeft * milliseconds / fewerLeft / 1000 : nil
    }

    /// For people.
    var line: String {
        let copied =
            "\(Count.of(partitions, "partition")), \(ByteCount.text(byteCount)) copied, "
            + "\(ByteCount.text(bytesPerSecond))/s"
            + (waiting > 0 ? ", \(Count.of(waiting, "partition")) waiting" : "")
            + (topicsLeftOut > 0 ? ", \(Count.of(topicsLeftOut, "topic")) left out" : "")
            + (checkpointAgeMs.map { ", checkpoint \(LengthOfTime(seconds: $0 / 1000).words) old" }
                ?? "")
        let rest: String = topicsLeftOut > 0 ? "the rest " : ""
        guard recordsLeft > 0 else { return waiting > 0 ? copied : "\(copied), \(rest)up to date" }
        let time = secondsLeft.map { ", about \(LengthOfTime(seconds: $0).words) left" } ?? ""
        return "\(copied), \(Count.of(Int(recordsLeft), "record")) behind\(time)"
    }

    var json: JSON {
        .object([
            ("partitions", .int(Int64(partitions))), ("copiedBytes", JSON(byteCount)),
            ("bytesPerSecond", JSON(bytesPerSecond)), ("recordsBehind", JSON(recordsLeft)),
            ("secondsLeft", secondsLeft.map { JSON($0) } ?? .null),
            ("partitionsWaiting", JSON(waiting)), ("topicsLeftOut", JSON(topicsLeftOut)),
            ("checkpointAgeMs", checkpointAgeMs.map { JSON($0) } ?? .null),
        ])
    }
}
