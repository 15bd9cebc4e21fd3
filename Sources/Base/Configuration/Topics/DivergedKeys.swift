/// How many keys of a topic have an old record that neither compaction nor a reader of one partition takes for replaced.
package struct DivergedKeys: Equatable, Sendable {
    /// Keys with such a record in another partition than that of their newest one.
    package var splitCount: Int64 = 0
    /// Keys with such a record in the same partition, but in another encoding.
    package var reencodedCount: Int64 = 0

    /// Reads what ``text`` gives.
    package init(_ text: String? = nil) {
        let counts: [Int64] = text?.split(separator: ",").compactMap { Int64($0) } ?? []
        guard counts.count == 2 else { return }
        splitCount = counts[0]
        reencodedCount = counts[1]
    }

    package var isEmpty: Bool { splitCount <= 0 && reencodedCount <= 0 }

    /// The value of the override; nil if there are no such keys.
    package var text: String? { isEmpty ? nil : "\(splitCount),\(reencodedCount)" }

    /// Says what is wrong with a topic, without a capital and a period.
    package func problem(of topic: String) -> String {
        let kinds: [String] = [
            (splitCount, "in more than one partition"),
            (reencodedCount, "in more than one encoding"),
        ].filter { $0.0 > 0 }.map { "\($0) \($0 == 1 ? "key" : "keys") \($1)" }
        return "topic \(topic) has \(kinds.joined(separator: " and "))"
    }
}
