import KafkaClient
import KafkaProtocol

/// The dead letters of a topic that were sent back.
///
/// Filters choose letters here and there, so one offset would not do. The ranges of each partition are the metadata of a
/// commit of the group `strom.redrive.TOPIC`. The offset itself is -1, so the group has no lag.
struct SentLetters {
    /// Why a later run may send letters again.
    private(set) var warning: String?
    private let client: KafkaClient
    private let topic: String
    /// By partition, in order and without overlaps.
    private var ranges: [Int32: [Range<Int64>]] = [:]
    private var changed: Set<Int32> = []

    /// The default of `offset.metadata.max.bytes`.
    private static let maxBytes: Int = 4096

    private var group: String { "strom.redrive.\(topic)" }

    init(of topic: String, by client: KafkaClient) throws {
        self.client = client
        self.topic = topic
        do {
            for stored in try client.committedOffsets(of: group, withUnset: true) where stored.topic == topic {
                ranges[stored.partition] = Self.ranges(in: stored.metadata)
            }
        } catch {
            guard case .refused(.groupAuthorizationFailed, _, _) = error else { throw error }
            warning = "what was sent is not remembered without READ on the group \(group)"
        }
    }

    func contains(_ offset: Offset, in partition: Int32) -> Bool {
        ranges[partition]?.contains { $0.contains(offset.rawValue) } ?? false
    }

    mutating func insert(_ offset: Offset, in partition: Int32) {
        let (first, end): (Int64, Int64) = (offset.rawValue, offset.rawValue + 1)
        let own: [Range<Int64>] = ranges[partition] ?? []
        let touching: [Range<Int64>] = own.filter { $0.lowerBound <= end && first <= $0.upperBound }
        let joined: Range<Int64> =
            min(first, touching.first?.lowerBound ?? first)..<max(end, touching.last?.upperBound ?? end)
        ranges[partition] = own.filter { $0.upperBound < first } + [joined] + own.filter { $0.lowerBound > end }
        changed.insert(partition)
    }

    /// Commits what has changed; a failure becomes the ``warning``, because the letters are sent in any case.
    mutating func store() {
        var offsets: [CommittedOffset] = []
        for partition in exchange(&changed, with: []) {
            while Self.text(of: ranges[partition] ?? []).utf8.count > Self.maxBytes {
                ranges[partition]?.removeFirst()
                warning = warning ?? "the sent letters are so scattered that the oldest are not remembered"
            }
            let text: String = Self.text(of: ranges[partition] ?? [])
            offsets.append(CommittedOffset(topic: topic, partition: partition, offset: Offset(rawValue: -1), metadata: text))
        }
        do {
            if !offsets.isEmpty { try client.commit(offsets, for: group) }
        } catch {
            warning = warning ?? "what was sent cannot be remembered in the group \(group): \(error.message)"
        }
    }

    /// The distances from each end of a range to the next, in base 36.
    private static func text(of ranges: [Range<Int64>]) -> String {
        let ends: [Int64] = ranges.flatMap { [$0.lowerBound, $0.upperBound] }
        return zip([0] + ends, ends).map { String($1 - $0, radix: 36) }.joined(separator: " ")
    }

    private static func ranges(in text: String) -> [Range<Int64>] {
        var ends: [Int64] = []
        for word in text.split(separator: " ") {
            guard let step = Int64(word, radix: 36), 0..<1 << 50 ~= step else { return [] }
            ends.append((ends.last ?? 0) + step)
        }
        return stride(from: 1, to: ends.count, by: 2).map { ends[$0 - 1]..<ends[$0] }
    }
}
