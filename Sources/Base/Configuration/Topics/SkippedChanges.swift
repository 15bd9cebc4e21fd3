/// The changes that a partition of a merged table has skipped, and that no operator has acknowledged yet.
package struct SkippedChanges: Sendable, Equatable {
    /// The offsets of the first and the last of them.
    package let first: Int64
    package private(set) var last: Int64
    package private(set) var count: Int64
    /// Why the first was skipped; it has nothing of the change's content.
    package let reason: String

    private static let maxReasonCharacters: Int = 300

    /// Notes one change.
    package init(at offset: Int64, reason: String) {
        (first, last, count) = (offset, offset, 1)
        self.reason = String(reason.prefix(Self.maxReasonCharacters))
    }

    /// Reads ``text``.
    package init?(_ text: String) {
        let words: [Substring] = text.split(separator: " ", maxSplits: 3)
        let numbers: [Int64] = words.prefix(3).compactMap { Int64($0) }
        guard words.count == 4, numbers.count == 3 else { return nil }
        (first, last, count) = (numbers[0], numbers[1], numbers[2])
        reason = String(words[3].prefix(Self.maxReasonCharacters))
    }

    /// The value of its override.
    package var text: String { "\(first) \(last) \(count) \(reason)" }

    /// Returns these changes behind earlier ones.
    ///
    /// A new leader may merge a page again, so changes that overlap the earlier ones are not counted twice.
    package func following(_ earlier: SkippedChanges?) -> SkippedChanges {
        guard var sum = earlier else { return self }
        sum.count = first > sum.last ? sum.count + count : max(sum.count, count)
        sum.last = max(sum.last, last)
        return sum
    }
}
