/// Why a login is refused.
package struct SaslRefusal: Error, Equatable, Sendable {
    /// What the client is told.
    package let message: String
    /// What the broker's log says.
    package let reason: String

    /// Without a reason, the log says the same as the client is told.
    package init(_ message: String, reason: String? = nil) {
        self.message = message
        self.reason = reason ?? message
    }
}
