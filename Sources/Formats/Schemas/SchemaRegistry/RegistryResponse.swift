import Encoding

/// An HTTP response of the registry, which is also thrown as its error type.
package struct RegistryResponse: Error, Equatable, Sendable {
    /// The `Content-Type` of a body, unless the client asks for another ``MediaType``.
    package static let type = "application/vnd.schemaregistry.v1+json"

    package let status: Int
    package let body: [UInt8]
    /// Whether something was not found that newer records may bring, so that a broker should catch up and ask again.
    package let isMiss: Bool

    package init(status: Int, body: [UInt8], isMiss: Bool = false) {
        self.status = status
        self.body = body
        self.isMiss = isMiss
    }

    /// An error, whose code is its status or begins with it.
    package init(error code: Int, _ message: String) {
        let json = JSON.object([("error_code", JSON(code)), ("message", .string(message))])
        self.init(
            status: code < 1000 ? code : code / 100, body: Array(json.text.utf8),
            isMiss: code / 100 == 404)
    }

    /// What the listener refuses, before the registry sees the request.
    package static func refusal(status: Int, _ reason: String) -> Self {
        // Confluent's wording is kept, because a web search for it finds the header that curl needs.
        Self(error: status, status == 415 ? "HTTP 415 Unsupported Media Type" : reason)
    }

    /// 406: the client accepts no ``MediaType``.
    package static let notAcceptable = Self(error: 406, "HTTP 406 Not Acceptable")

    /// 40301: the principal lacks a permission.
    package static func forbidden(_ permission: RegistryPermission) -> Self {
        let resource = permission.topic.map { "topic \($0)" } ?? "the cluster"
        return Self(error: 40301, "User is denied operation \(permission.operation) on \(resource)")
    }

    /// 50001: `_schemas` cannot be read or written.
    package static func storeFailed(_ reason: String) -> Self { Self(error: 50001, reason) }

    /// 40950, a code of Strom's own: a merged table or a lake table could not follow the version.
    package static func refusedByTable(_ reason: String) -> Self { Self(error: 40950, reason) }

    /// 50002: the outcome of a change is not known.
    package static func timedOut(_ reason: String) -> Self { Self(error: 50002, reason) }

    /// 50002: the request is to be decided again after ``Registry/prepare()``.
    package static let unprepared = timedOut("The schemas of another registry are still being read")

    /// 50003: the leader of `_schemas` cannot be reached.
    package static func forwardingFailed(_ reason: String) -> Self { Self(error: 50003, reason) }

    /// 50004: `_schemas` has no leader.
    package static func noLeader(_ reason: String) -> Self { Self(error: 50004, reason) }
}
