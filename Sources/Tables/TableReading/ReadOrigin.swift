import KafkaProtocol

/// The offsets of a partition at the time when a reader of its records began.
///
/// The reader brings them back with each call. They tell whether it has seen a row whose delete it can no longer get, and
/// whether a gap in the lake table is a loss that has happened since.
package struct ReadOrigin {
    /// The tombstones below this offset had no older records left, so the reader loses nothing when they are purged.
    let compactedEnd: Offset
    /// Below its start, the reader gets the rows of the lake table; of an upsert table, in a version that does not go beyond its end.
    let log: Range<Offset>

    package var text: String {
        "\(compactedEnd.rawValue).\(log.lowerBound.rawValue).\(log.upperBound.rawValue)"
    }
}

extension ReadOrigin {
    /// Reads ``text``; nil if it is not valid.
    package init?(_ text: some StringProtocol) {
        let numbers: [Offset] = text.split(separator: ".").map { Offset(rawValue: Int64($0) ?? -1) }
        guard numbers.count == 3, numbers.allSatisfy({ $0 >= .zero }), numbers[1] <= numbers[2]
        else { return nil }
        self.init(compactedEnd: numbers[0], log: numbers[1]..<numbers[2])
    }
}

extension OpenTable {
    /// Whether its readers get a ``ReadOrigin``.
    var hasOrigins: Bool { isKeyed || lakeTable != nil }
}
