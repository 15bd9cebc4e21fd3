/// The topic to which producers write the changes of a merged table.
package final class MergeInput: Sendable, Equatable {
    /// A loss of a partition's records that an operator has accepted.
    package struct Resumption: Sendable, Equatable {
        /// The partition's count of losses at that time.
        package var lossCount: Int32 = 0
        /// The table was merged up to here, so the partition takes new records only from this offset on.
        package var offset: Int64 = 0

        package init(lossCount: Int32 = 0, offset: Int64 = 0) {
            self.lossCount = lossCount
            self.offset = offset
        }

        /// The value of its override.
        package var text: String { "\(lossCount) \(offset)" }
    }

    /// The name of the merged table.
    package let table: String
    private let resumptions: [Int32: Resumption]

    /// What follows the table's name in that of its input.
    package static let suffix: String = "__in"

    /// Reads a topic's overrides; nil unless it is an input.
    package init?(overrides: [String: String]) {
        guard let table = overrides[TopicState.mergedTableName] else { return nil }
        self.table = table
        var found: [Int32: Resumption] = [:]
        for (name, text) in overrides where name.hasPrefix(TopicState.resumptionPrefix) {
            let numbers: [Int64] = text.split(separator: " ").compactMap { Int64($0) }
            guard numbers.count == 2,
                let partition = Int32(name.dropFirst(TopicState.resumptionPrefix.count))
            else { continue }
            found[partition] = Resumption(
                lossCount: Int32(clamping: numbers[0]), offset: numbers[1])
        }
        resumptions = found
    }

    /// The last resumption of a partition; one without any has accepted no loss.
    package func resumption(of partition: Int32) -> Resumption {
        resumptions[partition] ?? Resumption()
    }

    package static func == (left: MergeInput, right: MergeInput) -> Bool {
        left.table == right.table && left.resumptions == right.resumptions
    }
}
