import Bytes
import ClusterController
import ClusterMetadata
import Syscalls

/// The balancer's recent moves, which later plans must not undo, and since when brokers are down.
///
/// A broker gets back neither a replica nor a leadership that it has lost within the averaging window. This keeps
/// partitions from moving back and forth. Both are notes in the metadata, from which the
/// next controller begins.
struct MoveHistory {
    /// When something has happened, by this process's clock and as it is stored.
    private struct Moment {
        let instant: Instant
        let wallMs: Int64
    }

    private struct Move {
        let key: PartitionKey
        let formerReplicas: [Int32]
        /// -1 if the leader has stayed.
        let formerLeader: Int32
        let time: Moment
    }

    private var moves: [PartitionKey: [Move]] = [:]
    private var downSince: [Int32: Moment] = [:]
    private var hasNewMoves: Bool = false
    private(set) var count: Int = 0

    private static let movesName: String = "history"
    private static let downName: String = "down"
    /// A note is a setting, of which the protocol allows 32 KiB.
    private static let maxStoredBytes: Int = 32_000

    init() {}

    /// Reads the notes of the last controller; a broker counts as down for at most `maxDownMs`.
    init(in image: MetadataImage, maxDownMs: Int64, at now: Instant, wallTime: Timestamp) {
        func entries(_ name: String) -> [(words: [Substring], time: Moment)] {
            (image.overrides(of: BalancerMoves.resource)[name] ?? "").split(separator: " ")
                .compactMap { entry in
                    let words: [Substring] = entry.split(
                        separator: ":", omittingEmptySubsequences: false)
                    guard let time = Int64(words[0]), time >= 0 else { return nil }
                    let instant: Instant = now.advanced(
                        byMilliseconds: -max(wallTime.rawValue - time, 0))
                    return (Array(words.dropFirst()), Moment(instant: instant, wallMs: time))
                }
        }
        for (words, time) in entries(Self.downName) {
            guard let broker = words.first.flatMap({ Int32($0) }) else { continue }
            downSince[broker] = Moment(
                instant: max(time.instant, now.advanced(byMilliseconds: -maxDownMs)),
                wallMs: time.wallMs)
        }
        for (words, time) in entries(Self.movesName) where words.count == 4 {
            guard let topic = Uuid(String(words[0])), let index = Int32(words[1]) else { continue }
            add(
                Move(
                    key: PartitionKey(topic: topic, partition: index),
                    formerReplicas: words[3].split(separator: ",").compactMap { Int32($0) },
                    formerLeader: Int32(words[2]) ?? -1, time: time))
        }
    }

    mutating func note(_ move: PlannedMove, at now: Instant, wallTime: Timestamp) {
        add(
            Move(
                key: move.key, formerReplicas: move.from.filter { !move.to.contains($0) },
                formerLeader: move.from[0] == move.to[0] ? -1 : move.from[0],
                time: Moment(instant: now, wallMs: wallTime.rawValue)))
        hasNewMoves = true
    }

    private mutating func add(_ move: Move) {
        moves[move.key, default: []].append(move)
        count += 1
    }

    /// Notes which brokers are down, and returns for how long each has been.
    mutating func note(down: [Int32], at now: Instant, wallTime: Timestamp) -> [Int32: Int64] {
        var since: [Int32: Moment] = [:]
        for broker in down {
            since[broker] = downSince[broker] ?? Moment(instant: now, wallMs: wallTime.rawValue)
        }
        downSince = since
        return since.mapValues { now.milliseconds(since: $0.instant) }
    }

    mutating func forget(olderThanMs age: Int64, at now: Instant) {
        moves = moves.mapValues { $0.filter { now.milliseconds(since: $0.time.instant) < age } }
            .filter { !$0.value.isEmpty }
        count = moves.values.reduce(0) { $0 + $1.count }
    }

    func restrict(_ partition: inout ClusterLayout.Partition, of key: PartitionKey) {
        for move in moves[key] ?? [] {
            partition.formerReplicas += move.formerReplicas
            if move.formerLeader >= 0 { partition.formerLeaders.append(move.formerLeader) }
        }
    }

    /// Writes what has changed; of the moves, only the newest that fit.
    mutating func store(in draft: inout Draft) {
        func note(_ entries: [String], as name: String) {
            draft.note(entries.isEmpty ? nil : entries.joined(separator: " "), ofBalancer: name)
        }
        note(
            downSince.sorted { $0.key < $1.key }.map { "\($0.value.wallMs):\($0.key)" },
            as: Self.downName)
        guard exchange(&hasNewMoves, with: false) || moves.isEmpty else { return }
        var room: Int = Self.maxStoredBytes
        let entries: [String] = moves.values.joined().sorted {
            ($1.time.wallMs, $0.key) < ($0.time.wallMs, $1.key)
        }.map { move in
            let replicas: String = move.formerReplicas.map(String.init).joined(separator: ",")
            return
                "\(move.time.wallMs):\(move.key.topic):\(move.key.partition):\(move.formerLeader):\(replicas)"
        }
        note(
            entries.prefix {
                room -= $0.utf8.count + 1
                return room >= 0
            }, as: Self.movesName)
    }
}
