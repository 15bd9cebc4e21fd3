package import Encoding

/// The one thing that an operator does next in a migration.
package struct MigrationStep {
    /// The kind of step, for scripts.
    package enum Action: String {
        case wait
        /// Something must be changed first.
        case blocked
        case replace
        /// Run the command that lets a node vote.
        case vote
        case finish
        case done
    }

    package let action: Action
    var node: Int32?
    package let sentence: String
    package var advice: String?
    var command: String?

    static let reachingControllers: String =
        "Run it where their listener is reached; --controller-config takes the credentials and the certificates for it."

    package var lines: [String] {
        ["\(action.rawValue): \(sentence)", advice.map { "  \($0)" }, command.map { "    \($0)" }]
            .compactMap(\.self)
    }

    package var json: JSON {
        .object([
            ("action", .string(action.rawValue)), ("node", node.map { JSON($0) } ?? .null),
            ("step", .string(sentence)), ("advice", JSON(advice)), ("command", JSON(command)),
        ])
    }
}
