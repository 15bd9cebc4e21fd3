internal import ArgumentParser

/// `strom txn`.
struct Txn: ParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "List and describe transactions, find hanging ones, and abort them.",
        subcommands: [
            TxnList.self, TxnDescribe.self, TxnProducers.self, TxnFindHanging.self, TxnAbort.self,
        ])

    /// The state of a transaction for people; to Kafka's protocol a prepared one is only Ongoing.
    static func state(_ name: String, _ preparedTimeMs: Int64?) -> String {
        preparedTimeMs == nil ? name : "\(name) (prepared)"
    }
}
