@testable import HttpApi

/// Returns the result of `body` as text, or the status and the message that a client would get for its error.
func outcome(_ body: () throws -> Any?) -> String {
    do {
        return try body().map { "\($0)" } ?? "nil"
    } catch {
        return "\(ApiError(error).status) \(ApiError(error).message)"
    }
}
