import Bytes
import KafkaClient
import KafkaProtocol

/// The dead letters of a topic that were sent back.
///
/// Filters choose letters here and there, so one offset would not do. The ranges of each partition are the metadata of a
/// commit of the group `strom.redrive.TOPIC`. The offset itself is -1, so the group has no lag.
///
/// After a loss, new letters get the offsets of old ones. So a letter counts by its topic's id, its leader epoch and its offset.
struct SentLetters {
    /// Why a later run may send letters again.
    private(set) var warning: String?
    private let client: KafkaClient
    private let topic: String
    private let topicID: Uuid
    /// By partition, in order and without overlaps.
    private var ranges: [Int32: [Range<Int128>]] = [:]
    private var changed: Set<Int32> = []

    /// The default of `offset.metadata.max.bytes`.
    private static let maxBytes: Int = 4096

    /// A hundred years: the commits must outlast the letters, and are deleted with their topic.
    private static let retentionMs: Int64 = 100 * 365 * 86_400_000

    private var group: String { "strom.redrive.\(topic)" }

    init(of leaders: TopicLeaders) throws {
        client = leaders.client
        topic = leaders.name
        topicID = leaders.id
        do {
            for stored in try client.committedOffsets(of: group, withUnset: true)
            where stored.topic == topic {
                ranges[stored.partition] = ranges(in: stored.metadata)
            }
            // The commits of 0.6.0 expire, so all are made again.
            changed = Set(ranges.keys)
        } catch {
            guard case .refused(.groupAuthorizationFailed, _, _) = error else { throw error }
            warning = "what was sent is not remembered without READ on the group \(group)"
        }
    }

    func contains(_ place: RecordPosition, in partition: Int32) -> Bool {
        ranges[partition]?.contains { $0.contains(place.number) } ?? false
    }

    mutating func insert(_ place: RecordPosition, in partition: Int32) {
        let (first, end): (Int128, Int128) = (place.number, place.number + 1)
        let own: [Range<Int128>] = ranges[partition] ?? []
        let touching: [Range<Int128>] = own.filter {
            $0.lowerBound <= end && first <= $0.upperBound
        }
        let joined: Range<Int128> =
            min(
                first, touching.first?.lowerBound ?? first)..<max(
                end, touching.last?.upperBound ?? end)
        ranges[partition] =
            own.filter { $0.upperBound < first } + [joined] + own.filter { $0.lowerBound > end }
        changed.insert(partition)
    }

    /// Commits what has changed; a failure becomes the ``warning``, because the letters are sent in any case.
    mutating func store() {
        var offsets: [CommittedOffset] = []
        for partition in exchange(&changed, with: []) {
            while text(of: ranges[partition] ?? []).utf8.count > Self.maxBytes {
                ranges[partition]?.removeFirst()
                warning =
                    warning
                    ?? "the sent letters are so scattered that the oldest are not remembered"
            }
            let metadata: String = text(of: ranges[partition] ?? [])
            offsets.append(
                CommittedOffset(
                    topic: topic, partition: partition, offset: Offset(rawValue: -1),
                    metadata: metadata))
        }
        do {
            guard !offsets.isEmpty else { return }
            try client.commit(offsets, for: group, retentionMs: Self.retentionMs)
        } catch {
            warning =
                warning
                ?? "what was sent cannot be remembered in the group \(group): \(error.message)"
        }
    }

    /// The topic's id, and the distances from each end of a range to the next, in base 36.
    private func text(of ranges: [Range<Int128>]) -> String {
        let ends: [Int128] = ranges.flatMap { [$0.lowerBound, $0.upperBound] }
        return (["\(topicID)"] + zip([0] + ends, ends).map { String($1 - $0, radix: 36) }).joined(
            separator: " ")
    }

    private func ranges(in text: String) -> [Range<Int128>] {
        var ends: [Int128] = []
        let words: [Substring] = text.split(separator: " ")
        guard words.first == "\(topicID)" else { return [] }
        for word in words.dropFirst() {
            guard let step = Int128(word, radix: 36), 0..<1 << 100 ~= step else { return [] }
            ends.append((ends.last ?? 0) + step)
        }
        return stride(from: 1, to: ends.count, by: 2).map { ends[$0 - 1]..<ends[$0] }
    }
}

extension RecordPosition {
    /// No other record of its partition has ever had this one.
    fileprivate var number: Int128 {
        Int128(max(leaderEpoch.rawValue, 0)) << 64 + Int128(offset.rawValue)
    }
}
