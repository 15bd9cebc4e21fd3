import Administration
internal import Encoding

/// One way in which a cluster is not as a file says, and what ends it.
struct Difference {
    /// What the cluster needs.
    enum Action: String {
        case add, change, remove
        /// Only another command can do it.
        case manual
    }

    let action: Action
    /// `topic`, `acl`, `quota`, `user`, `group`, `brokers` or `schema`.
    let type: String
    let name: String
    var details: [String] = []
    var steps: [Step] = []
    /// What the steps destroy or open, so that they need a confirmation.
    var losses: [Loss] = []
    /// Why the plan is refused, although brokers would take the steps.
    var objection: String?

    var lines: [String] {
        let sign: String =
            switch action {
            case .add: "+"
            case .change: "~"
            case .remove: "-"
            case .manual: "!"
            }
        return ["\(sign) \(type) \(name)"]
            + (details + losses.map { "this \($0.text)" }).map { "    " + $0 }
    }

    var json: JSON {
        .object([
            ("action", .string(action.rawValue)), ("type", .string(type)), ("name", .string(name)),
            ("details", JSON(names: details)),
            ("loss", JSON(losses.isEmpty ? nil : losses.map(\.text).joined(separator: "; "))),
        ])
    }
}

extension [Difference] {
    /// Such as `2 to add, 1 to remove`.
    var summary: String {
        guard !isEmpty else { return "the cluster has all that the file says" }
        let words: [(Difference.Action, String)] = [
            (.add, "to add"), (.change, "to change"), (.remove, "to remove"),
            (.manual, "for other commands"),
        ]
        return words.compactMap { action, words in
            let count: Int = count { $0.action == action }
            return count == 0 ? nil : "\(count) \(words)"
        }.joined(separator: ", ")
    }
}
