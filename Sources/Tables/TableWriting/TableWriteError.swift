/// Why a change of a table's rows or of its definition is refused.
package struct TableWriteError: Error {
    /// The reasons, which tell a caller what it can do next.
    package enum Kind {
        case invalidRequest
        /// The topic's settings, schemas or records do not allow the change.
        case conflict
        /// A value does not fit its column.
        case badData
    }

    package let kind: Kind
    package var message: String
    package let advice: String?

    package init(_ kind: Kind, _ message: String, advice: String? = nil) {
        self.kind = kind
        self.message = message
        self.advice = advice
    }
}
