package import KafkaClient
package import KafkaProtocol
package import UserInput

/// A position in a partition, as people type it.
package enum OffsetSpecifier: Equatable, Sendable {
    case beginning
    case end
    case offset(Int64)
    case beforeEnd(Int64)
    case time(PointInTime)

    /// Reads a word, an offset, or a point in time.
    package init(_ text: String) throws(InputError) {
        switch text {
        case "beginning", "earliest", "start", "oldest", "smallest", "first": self = .beginning
        case "end", "latest", "newest", "largest", "last": self = .end
        default:
            if let number = Int64(text) {
                self = number < 0 ? .beforeEnd(number == .min ? .max : -number) : .offset(number)
            } else {
                do throws(InputError) {
                    self = .time(try PointInTime(text))
                } catch {
                    guard error == .notDate else { throw error }
                    throw InputError("write beginning, end, an offset or a time; see --help")
                }
            }
        }
    }

    /// The offset in a partition.
    package func offset(
        in partition: PartitionName, _ isolation: IsolationLevel, by client: KafkaClient
    ) throws(ClientError) -> Offset {
        func ask(_ query: OffsetQuery) throws(ClientError) -> Offset {
            try client.offset(
                query, topic: partition.topic, partition: partition.index, isolation: isolation)
        }
        switch self {
        case .beginning: return try ask(.beginning)
        case .end: return try ask(.end)
        case .offset(let number): return Offset(rawValue: number)
        case .time(let time): return try ask(.atOrAfter(time.milliseconds))
        case .beforeEnd(let count):
            let end = try ask(.end)
            return max(try ask(.beginning), Offset(rawValue: end.rawValue - count))
        }
    }
}
