/// Why a service of a cloud has given no answer, or there are no credentials for it.
package enum CloudError: Error, Equatable {
    /// The call may succeed later.
    case unavailable(String)
    /// The call cannot succeed before somebody acts, for example on files, variables or permissions.
    case refused(String)

    /// The error in words.
    package var reason: String {
        switch self {
        case .unavailable(let reason), .refused(let reason): reason
        }
    }
}
