import ClusterPeers
package import Iceberg
import KafkaMessages
package import KafkaProtocol
package import ObjectStorage
package import ServiceToolkit

/// Why work on a table has failed.
package typealias LakeError = ServiceError<LakeCause>

/// The details of a ``LakeError``, of which the code and the reason travel between brokers.
package struct LakeCause: Sendable, Equatable {
    let code: ErrorCode
    let reason: String
    /// Whether an external catalog may have taken the commit all the same.
    var mayHaveCommitted: Bool = false
}

extension LakeError {
    package var code: ErrorCode { cause.code }
    /// The error message, which begins in lower case and has no final period.
    package var reason: String { cause.reason }

    /// The wire has no flag for transient errors, so one code stands for all of them.
    init(_ code: ErrorCode, _ reason: String) {
        self.init(LakeCause(code: code, reason: reason), isRetriable: code == .leaderNotAvailable)
    }

    /// Creates an error that ends by itself within seconds, such as a change of leaders.
    static func transient(_ reason: String) -> LakeError { LakeError(.leaderNotAvailable, reason) }

    /// Creates an error of the store, a disk or a setting.
    static func permanent(_ reason: String) -> LakeError { LakeError(.kafkaStorageError, reason) }

    /// Creates the error for a table that has gone on without this cluster; `sign` says what shows that.
    static func otherHistory(_ sign: String) -> LakeError {
        .permanent(
            "\(sign): the cluster or a copy of it runs from a backup; "
                + "see \"Backups and copies\" in docs/how-to/lake-failures.md")
    }

    /// Creates the error for a file of another writer that may be sound, but that Strom cannot read.
    static func foreignForm(_ name: String, _ reason: String) -> LakeError {
        LakeError(
            .unsupportedForMessageFormat,
            "Strom cannot read \(name): \(reason); rewrite the table's files with the catalog's tools"
        )
    }

    var isForeignForm: Bool { code == .unsupportedForMessageFormat }

    init(_ error: ReadError) {
        self = error.isRetriable ? .transient(error.cause) : .permanent(error.cause)
    }

    /// Converts the error of a call to the store.
    package init(_ error: ObjectStoreError, at key: String) {
        self.init(.store(error, key: key))
    }

    /// Converts an error in reading or changing a table's metadata.
    package init(_ error: TableError) { self = .permanent(error.reason) }
}

extension AskLakeResponse {
    init(_ fault: LakeError) {
        self.init()
        errorCode = fault.code.rawValue
        errorMessage = fault.reason
    }

    /// Takes a broker's response, or makes one that says why there is none.
    init(_ result: Result<AskLakeResponse, PeerFailure>, from node: Int32) {
        switch result {
        case .success(let response): self = response
        case .failure(.unsupported):
            self.init(.permanent("broker \(node) knows no tables; upgrade it to this version"))
        case .failure(let failure):
            self.init(.transient("broker \(node) does not answer (\(failure))"))
        }
    }

    /// The error that the response reports; nil after a success.
    var fault: LakeError? {
        let code = ErrorCode(rawValue: errorCode)
        return code == .none ? nil : LakeError(code, errorMessage ?? "a broker answers \(code)")
    }
}
