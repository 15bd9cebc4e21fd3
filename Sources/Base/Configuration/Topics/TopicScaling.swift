/// How a keyed topic has gained partitions by rescaling, and the rescaling that is under way.
///
/// A rescaling multiplies the number of partitions. Each new partition, a *child*, gets its keys from one *parent*.
package final class TopicScaling: Sendable, Equatable {
    /// What a rescaling does before its switch.
    package enum Phase: String, Sendable {
        /// The children copy their keys, and clients notice nothing.
        case copying
        /// No transaction may begin to write to the topic.
        case draining
        /// The parents take no records.
        case closed
    }

    /// A rescaling whose children are still hidden.
    package struct Attempt: Sendable, Equatable {
        package let children: Range<Int32>
        package var phase: Phase
        /// Differs for each phase that was ever begun, so that a late report about another one does not count.
        package var round: Int64
        /// The sum of the parents' counts of losses when it began.
        package let lossCount: Int64
        /// See ``Step/hidesMovedKeys``.
        package var hidesMovedKeys: Bool

        package init(
            children: Range<Int32>, phase: Phase, round: Int64, lossCount: Int64,
            hidesMovedKeys: Bool
        ) {
            self.hidesMovedKeys = hidesMovedKeys
            self.children = children
            self.phase = phase
            self.round = round
            self.lossCount = lossCount
        }

        /// The value of its override.
        package var text: String {
            "\(children.lowerBound) \(children.upperBound) \(phase) \(round) \(lossCount)"
                + (hidesMovedKeys ? " \(hidingWord)" : "")
        }
    }

    /// A rescaling that has switched.
    package struct Step: Sendable, Equatable {
        package let children: Range<Int32>
        /// The first leader epoch of its children.
        package let firstEpoch: Int32
        package let timeMs: Int64
        /// Where each parent ended at the switch; below that offset, its children have copies.
        package let ends: [Int64]
        /// Whether consumers get a moved key only from its child; it needs cluster version 4.
        package let hidesMovedKeys: Bool

        package init(
            children: Range<Int32>, firstEpoch: Int32, timeMs: Int64, ends: [Int64],
            hidesMovedKeys: Bool = false
        ) {
            self.hidesMovedKeys = hidesMovedKeys
            self.children = children
            self.firstEpoch = firstEpoch
            self.timeMs = timeMs
            self.ends = ends
        }

        /// The value of its override.
        package var text: String {
            ([Int64(firstEpoch), timeMs] + ends).map(String.init).joined(separator: " ")
                + (hidesMovedKeys ? " \(hidingWord)" : "")
        }
    }

    /// Ends the override of an attempt or a step that hides its moved keys.
    private static let hidingWord: Substring = "hiding"

    /// The oldest first.
    package let steps: [Step]
    package let attempt: Attempt?
    /// The leader epoch with which new partitions begin; it is above those of all children that were given up.
    package let firstEpoch: Int32
    /// The word of `strom.keys.partitioner`.
    package let partitioner: String

    /// Reads a topic's overrides; nil unless a rescaling was ever begun.
    package init?(overrides: [String: String]) {
        guard let epoch = overrides[TopicState.epochName].flatMap({ Int32($0) }) else { return nil }
        firstEpoch = epoch
        partitioner = overrides[TopicSettings.partitionerName] ?? ""
        steps = overrides.compactMap(Self.step).sorted {
            $0.children.lowerBound < $1.children.lowerBound
        }
        let words: [Substring] = overrides[TopicState.attemptName]?.split(separator: " ") ?? []
        guard words.count >= 5, let from = Int32(words[0]), let to = Int32(words[1]),
            let phase = Phase(rawValue: String(words[2])), let round = Int64(words[3]),
            let lossCount = Int64(words[4]), 0 < from, from < to,
            to > steps.last?.children.upperBound ?? 0
        else {
            attempt = nil
            return
        }
        attempt = Attempt(
            children: from..<to, phase: phase, round: round, lossCount: lossCount,
            hidesMovedKeys: words.last == Self.hidingWord)
    }

    private static func step(named name: String, _ text: String) -> Step? {
        guard name.hasPrefix(TopicState.stepPrefix),
            let to = Int32(name.dropFirst(TopicState.stepPrefix.count)),
            case let numbers = text.split(separator: " ").compactMap({ Int64($0) }),
            numbers.count > 2, numbers.count - 2 < to
        else { return nil }
        return Step(
            children: Int32(numbers.count - 2)..<to, firstEpoch: Int32(clamping: numbers[0]),
            timeMs: numbers[1], ends: Array(numbers[2...]),
            hidesMovedKeys: text.hasSuffix(hidingWord))
    }

    /// How many partitions clients see; nil if those are all.
    package var visibleCount: Int32? {
        attempt?.children.lowerBound ?? steps.last?.children.upperBound
    }

    /// Returns the parent of a child that has switched, and the offset below which the child has copies.
    package func origin(of partition: Int32) -> (parent: Int32, copiedEnd: Int64)? {
        guard let step = steps.first(where: { $0.children ~= partition }) else { return nil }
        let parent: Int32 = partition % step.children.lowerBound
        return (parent, step.ends[Int(parent)])
    }

    /// Returns the children that a partition has got in all steps.
    package func children(of partition: Int32) -> [Int32] {
        steps.filter { partition < $0.children.lowerBound }.flatMap { step in
            let count: Int32 = step.children.lowerBound
            return stride(from: partition + count, to: step.children.upperBound, by: Int(count))
        }
    }

    /// Returns the first leader epoch of a child, which tells it from an earlier child with the same number.
    package func firstEpoch(of partition: Int32) -> Int32? {
        guard attempt?.children.contains(partition) != true else { return firstEpoch }
        return steps.first { $0.children ~= partition }?.firstEpoch
    }

    package static func == (left: TopicScaling, right: TopicScaling) -> Bool {
        left.steps == right.steps && left.attempt == right.attempt
            && left.firstEpoch == right.firstEpoch && left.partitioner == right.partitioner
    }
}
