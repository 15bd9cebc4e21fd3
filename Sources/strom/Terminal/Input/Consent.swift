import Text

/// The answer to the question before a change that cannot be undone.
enum Consent {
    /// Throws unless the next line of standard input is `yes`.
    static func read() throws(Failure) {
        guard readLine() == "yes" else {
            throw Failure("nothing was changed", advice: "--yes continues without a question.")
        }
    }
}
