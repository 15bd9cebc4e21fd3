internal import KafkaProtocol

extension Range<Offset> {
    /// The first and the last offset, for a table.
    package var text: String { isEmpty ? "none" : "\(lowerBound) to \(upperBound.rawValue - 1)" }
}
