import ClusterPeers
package import Iceberg
import KafkaMessages
package import KafkaProtocol
package import ObjectStorage

/// Why work on a table has failed.
package struct LakeFault: Error, Sendable, Equatable {
    package let code: ErrorCode
    /// A sentence without a capital and a period.
    package let reason: String
    /// Whether an outside catalog may have taken the commit all the same.
    var mayHaveCommitted: Bool = false

    init(_ code: ErrorCode, _ reason: String) {
        self.code = code
        self.reason = reason
    }

    /// What ends by itself within seconds, such as a change of leaders.
    static func passing(_ reason: String) -> LakeFault { LakeFault(.leaderNotAvailable, reason) }

    /// What the store, a disk or a setting is to blame for.
    static func lasting(_ reason: String) -> LakeFault { LakeFault(.kafkaStorageError, reason) }

    /// The table has gone on without this cluster, as `sign` shows.
    static func otherHistory(_ sign: String) -> LakeFault {
        .lasting(
            "\(sign): the cluster or a copy of it runs from a backup; "
                + "see \"Backups and copies\" in the manual's page on tables")
    }

    var mayPass: Bool { code == .leaderNotAvailable }

    /// The fault of a call to the store.
    package init(_ error: ObjectStoreError, at key: String) {
        self.init(.store(error, key: key))
    }

    /// The fault of reading or changing a table's metadata.
    package init(_ error: TableError) { self = .lasting(error.reason) }
}

extension AskLakeResponse {
    init(_ fault: LakeFault) {
        self.init()
        (errorCode, errorMessage) = (fault.code.rawValue, fault.reason)
    }

    /// What a broker has answered, or why it has not.
    init(_ result: Result<AskLakeResponse, PeerFailure>, from node: Int32) {
        switch result {
        case .success(let response): self = response
        case .failure(.unsupported):
            self.init(.lasting("broker \(node) knows no tables; upgrade it to this version"))
        case .failure(let failure):
            self.init(.passing("broker \(node) does not answer (\(failure))"))
        }
    }

    /// Nil if it has done what was asked.
    var fault: LakeFault? {
        let code = ErrorCode(rawValue: errorCode)
        return code == .none ? nil : LakeFault(code, errorMessage ?? "a broker answers \(code)")
    }
}
