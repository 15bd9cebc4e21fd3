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
    /// What each partition of the table has skipped since an operator last acknowledged that.
    package let skipped: [Int32: SkippedChanges]
    /// For each partition, the offset of the change that it may skip although the table has `strom.merge.errors=stop`.
    package let passes: [Int32: Int64]
    private let resumptions: [Int32: Resumption]

    /// What follows the table's name in that of its input.
    package static let suffix: String = "__in"

    /// Reads a topic's overrides; nil unless it is an input.
    package init?(overrides: [String: String]) {
        guard let table = overrides[TopicState.mergedTableName] else { return nil }
        self.table = table
        func byPartition<Value>(_ prefix: String, _ read: (String) -> Value?) -> [Int32: Value] {
            var found: [Int32: Value] = [:]
            for (name, text) in overrides where name.hasPrefix(prefix) {
                if let partition = Int32(name.dropFirst(prefix.count)) {
                    found[partition] = read(text)
                }
            }
            return found
        }
        skipped = byPartition(TopicState.skippedPrefix, SkippedChanges.init)
        passes = byPartition(TopicState.passPrefix) { Int64($0) }
        resumptions = byPartition(TopicState.resumptionPrefix) { text in
            let numbers: [Int64] = text.split(separator: " ").compactMap { Int64($0) }
            return numbers.count == 2
                ? Resumption(lossCount: Int32(clamping: numbers[0]), offset: numbers[1]) : nil
        }
    }

    /// The last resumption of a partition; one without any has accepted no loss.
    package func resumption(of partition: Int32) -> Resumption {
        resumptions[partition] ?? Resumption()
    }

    package static func == (left: MergeInput, right: MergeInput) -> Bool {
        left.table == right.table && left.resumptions == right.resumptions
            && left.skipped == right.skipped && left.passes == right.passes
    }
}

extension MergeInput {
    /// What a reader can do whose merged table lacks acknowledged changes.
    package static func adviceOnLag(of input: String) -> String {
        "`strom cluster status` shows whether its merging has stopped, and `strom txn producers \(input)` whether a transaction holds it up. With strom.merge.stale.reads=true, reads do not wait."
    }
}
