import Filtering

/// Why a ``TableReader`` refuses a request, with a message and advice for its user.
package struct TableReadError: Error {
    /// The reasons, which tell a caller what it can do next.
    package enum Kind: Equatable, Sendable {
        case invalidRequest
        /// The filter has a syntax error at this position.
        case invalidFilter(position: Int)
        /// The answer would reveal a field that `strom.api.masked.fields` hides.
        case masked
        /// The topic's settings or records do not allow such a request.
        case conflict
        /// The topic was created again or rescaled since the caller planned its read.
        case topicChanged
        /// Retention, compaction or a lost log has removed something that the caller needs at its offset.
        case offsetsLost
        case tooLarge
        /// A record or a given key does not fit the columns.
        case badData
        case damagedIndex
        /// The same request can succeed later.
        case unavailable
        /// The request has done a part of a long job, and its repetition continues that job.
        case unfinished
        /// The disk has no room for temporary files.
        case noRoom
    }

    package let kind: Kind
    package let message: String
    package let advice: String?

    init(_ kind: Kind, _ message: String, advice: String? = nil) {
        self.kind = kind
        self.message = message
        self.advice = advice
    }

    init(inFilter mistake: FilterError) {
        self.init(.invalidFilter(position: mistake.position), "the filter has a mistake \(mistake)")
    }
}
