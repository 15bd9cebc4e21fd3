import Bytes
import KafkaClient
import KafkaProtocol
import UserInput

/// The offsets of a dead-letter topic that a ``Redrive`` has yet to read.
///
/// Their ends are fixed at the start, so a record that is given up again meanwhile does not go round for ever.
struct RedriveCursor {
    private let topic: Uuid
    /// By partition.
    var left: [Range<Offset>] = []

    /// Covers all committed records.
    init(_ leaders: TopicLeaders) throws {
        topic = leaders.id
        let ranges = leaders.ranges(of: Array(leaders.partitions), .readCommitted)
        left = try ranges.sorted { $0.key < $1.key }.map { try $0.value.get() }
    }

    /// Reads ``text``.
    init(_ text: String, _ leaders: TopicLeaders) throws {
        topic = leaders.id
        let numbers = text.split(separator: ".").dropLast().compactMap { Int64($0) }.map {
            Offset(rawValue: max(0, $0))
        }
        left = (0..<min(numbers.count / 2, leaders.partitions.count)).map {
            numbers[2 * $0]..<max(numbers[2 * $0], numbers[2 * $0 + 1])
        }
        guard self.text == text else {
            throw InputError("the cursor is not one of a redrive of \(leaders.name)")
        }
    }

    var text: String {
        left.map { "\($0.lowerBound.rawValue).\($0.upperBound.rawValue)." }.joined()
            + topic.description
    }

    /// The first partition that has offsets left.
    var partition: Int? { left.firstIndex { !$0.isEmpty } }

    mutating func advance(_ partition: Int, to offset: Offset) {
        left[partition] = (offset..<Offset(rawValue: .max)).clamped(to: left[partition])
    }
}
