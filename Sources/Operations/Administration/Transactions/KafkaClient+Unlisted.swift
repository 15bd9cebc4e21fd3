import ClusterMetadata
package import KafkaClient
import KafkaMessages
import KafkaProtocol
import Security
import Syscalls

/// A list of transactions is silent about the IDs that its client may not describe, and about those of a coordinator that is
/// offline. Whoever concludes something from the absence of a transaction must rule both out.
extension KafkaClient {
    /// Throws if a partition of the coordinators has no leader; `consequence` says what that prevents.
    ///
    /// - Returns: false if the client may not see those partitions.
    @discardableResult
    package func requireCoordinators(
        in topic: String = TopicName.transactionState, or consequence: String
    ) throws -> Bool {
        let states = try metadata(of: [topic]).topics
        guard states.flatMap(\.partitions).allSatisfy({ $0.leaderId >= 0 }) else {
            throw Failure(
                "\(consequence) while a coordinator is offline",
                advice: "`strom cluster status` shows which node to start.")
        }
        return !states.contains { $0.errorCode == ErrorCode.topicAuthorizationFailed.rawValue }
    }

    /// Throws `refused` unless the client may describe the transactional IDs that begin with `prefix`.
    ///
    /// Permissions can change only at a name that an ACL has. So a broker is asked about those names that are `relevant`, and
    /// about one that no ACL has.
    ///
    /// - Returns: false if the client may not list the ACLs, so that it could ask only about the latter.
    @discardableResult
    package func requireDescribe(
        ofTransactions subject: String, prefix: String = "",
        relevant: (String) -> Bool = { _ in true }
    ) throws(ClientError) -> Bool {
        var filter: AclFilter = AclFilter()
        filter.type = .transactionalID
        var names: Set<String>?
        do throws(ClientError) {
            names = Set(try acls(matching: filter).map(\.pattern.name))
        } catch .refused(.clusterAuthorizationFailed, _, _) {
        } catch .refused(.securityDisabled, _, _) {
            return true
        }
        let request: DescribeTransactionsRequest = .init(
            transactionalIds: (names ?? []).filter { $0.hasPrefix(prefix) && relevant($0) }.sorted()
                + ["\(prefix)\(UInt32.max)-\(UInt32.max)"])
        // Any broker checks the permissions before it says that it is not the coordinator.
        let denied: Int16 = ErrorCode.transactionalIdAuthorizationFailed.rawValue
        let response: DescribeTransactionsResponse = try retrying { () throws(ClientError) in
            try ask(request)
        }
        if response.transactionStates.contains(where: { $0.errorCode == denied }) {
            try check(denied, subject, nil)
        }
        return names != nil
    }
}
