package import ObjectStorage

/// Why a table could not be read or changed.
package enum TableError: Error, Equatable {
    /// A call to the store failed.
    case store(ObjectStoreError, key: String)
    /// An object is not what Iceberg's specification describes, or uses what Strom does not know.
    case unreadable(String)
    /// A change does not fit the table, as when it removes a file that is gone.
    case conflict(String)

    /// The error in words.
    package var reason: String {
        switch self {
        case .store(let error, let key): "\(key): \(error.reason)"
        case .unreadable(let reason), .conflict(let reason): reason
        }
    }
}
