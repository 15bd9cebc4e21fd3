package import Bytes
import KafkaMessages
import KafkaProtocol

/// A copy of the metadata log: a node with one of its data directories (KIP-853).
package struct MetadataReplica: Equatable, Sendable {
    package let node: Int32
    package let directory: Uuid

    /// Whether the directory id is known; the leader may not know it for a statically configured voter.
    package var hasDirectory: Bool { !directory.isZero }

    package init(node: Int32, directory: Uuid) {
        self.node = node
        self.directory = directory
    }
}

extension KafkaClient {
    /// Lets a node vote in the quorum of the metadata; on return the change is committed.
    ///
    /// `listener` is the name of the listener at the address.
    package func addVoter(
        _ voter: MetadataReplica, listener: String, at address: BootstrapAddress, cluster: String
    ) throws(ClientError) {
        let endpoint: AddRaftVoterRequest.Listeners = .init(
            name: listener, host: address.host, port: address.port)
        let request: AddRaftVoterRequest = .init(
            clusterId: cluster, timeoutMs: answerTimeoutMs, voterId: voter.node,
            voterDirectoryId: voter.directory, listeners: [endpoint])
        try retrying { () throws(ClientError) in
            let response = try change(request)
            if response.errorCode == ErrorCode.duplicateVoter.rawValue, mayBeDone { return }
            try check(response.errorCode, "node \(voter.node)", response.errorMessage)
        }
    }

    /// Lets a node vote no more; on return the change is committed.
    package func removeVoter(
        _ voter: MetadataReplica, cluster: String
    ) throws(ClientError) {
        let request: RemoveRaftVoterRequest = .init(
            clusterId: cluster, voterId: voter.node, voterDirectoryId: voter.directory)
        try retrying { () throws(ClientError) in
            let response = try change(request)
            if response.errorCode == ErrorCode.voterNotFound.rawValue, mayBeDone { return }
            try check(response.errorCode, "node \(voter.node)", response.errorMessage)
        }
    }
}
