package import KafkaMessages
package import KafkaProtocol
import Security

/// A response with a top-level error code.
package protocol CodedResponse: ResponseMessage {
    var errorCode: Int16 { get set }
    /// A message that has no such field ignores what is set.
    var errorMessage: String? { get set }
}

extension CodedResponse {
    package var errorMessage: String? {
        get { nil }
        set { _ = newValue }
    }

    /// An answer that only refuses.
    package init(_ code: ErrorCode) {
        self.init()
        errorCode = code.rawValue
        errorMessage = nil
    }
}

extension Refusal where Response: CodedResponse {
    /// Refuses the request if there is a code.
    package init?(_ code: ErrorCode?) {
        guard let code else { return nil }
        self = .whole(Response(code))
    }
}

/// An API that requires one right on the cluster and is refused as a whole.
package protocol ClusterApi: Api where Request.Response: CodedResponse {}

extension ClusterApi {
    package static func authorize(
        _ request: inout Request, _ access: Access
    ) -> Refusal<Request.Response>? {
        Refusal(access.refusal(.cluster))
    }
}

extension ActForClient: ClusterApi {}
extension AddRaftVoter: ClusterApi {}
extension AllocateProducerIds: ClusterApi {}
extension AlterLakeTable: ClusterApi {}
extension AlterPartition: ClusterApi {}
extension AlterPartitionReassignments: ClusterApi {}
extension AlterWal: ClusterApi {}
extension AssignReplicasToDirs: ClusterApi {}
extension BeginQuorumEpoch: ClusterApi {}
extension BrokerHeartbeat: ClusterApi {}
extension BrokerRegistration: ClusterApi {}
extension ControllerRegistration: ClusterApi {}
extension DescribeAcls: ClusterApi {}
extension DescribeClientQuotas: ClusterApi {}
extension DescribeDiagnostics: ClusterApi {}
extension DescribeHistory: ClusterApi {}
extension DescribeLogDirs: ClusterApi {}
extension DescribeNode: ClusterApi {}
extension DescribeQuorum: ClusterApi {}
extension DescribeUserScramCredentials: ClusterApi {}
extension ElectLeaders: ClusterApi {}
extension EndQuorumEpoch: ClusterApi {}
extension Envelope: ClusterApi {}
extension FetchSnapshot: ClusterApi {}
extension ListConfigResources: ClusterApi {}
extension ListPartitionReassignments: ClusterApi {}
extension RemoveRaftVoter: ClusterApi {}
extension UnregisterBroker: ClusterApi {}
extension UnregisterController: ClusterApi {}
extension LocateNodes: ClusterApi {}
extension UpdateFeatures: ClusterApi {}
extension UpdateRaftVoter: ClusterApi {}
extension Vote: ClusterApi {}

extension ActForClientResponse: CodedResponse {}
extension AddRaftVoterResponse: CodedResponse {}
extension AllocateProducerIdsResponse: CodedResponse {}
extension AlterLakeTableResponse: CodedResponse {}
extension AlterPartitionReassignmentsResponse: CodedResponse {}
extension AlterPartitionResponse: CodedResponse {}
extension AlterWalResponse: CodedResponse {}
extension AskRegistryResponse: CodedResponse {}
extension AssignReplicasToDirsResponse: CodedResponse {}
extension BeginQuorumEpochResponse: CodedResponse {}
extension BrokerHeartbeatResponse: CodedResponse {}
extension BrokerRegistrationResponse: CodedResponse {}
extension ControllerRegistrationResponse: CodedResponse {}
extension DescribeAclsResponse: CodedResponse {}
extension DescribeBalanceResponse: CodedResponse {}
extension DescribeClientQuotasResponse: CodedResponse {}
extension DescribeClientsResponse: CodedResponse {}
extension DescribeDiagnosticsResponse: CodedResponse {}
extension DescribeHistoryResponse: CodedResponse {}
extension DescribeLogDirsResponse: CodedResponse {}
extension DescribeNodeResponse: CodedResponse {}
extension DescribeQuorumResponse: CodedResponse {}
extension DescribeUserScramCredentialsResponse: CodedResponse {}
extension ElectLeadersResponse: CodedResponse {}
extension EndQuorumEpochResponse: CodedResponse {}
extension EnvelopeResponse: CodedResponse {}
extension FetchSnapshotResponse: CodedResponse {}
extension ListConfigResourcesResponse: CodedResponse {}
extension ListPartitionReassignmentsResponse: CodedResponse {}
extension RemoveRaftVoterResponse: CodedResponse {}
extension ReportLoadResponse: CodedResponse {}
extension UnregisterBrokerResponse: CodedResponse {}
extension UnregisterControllerResponse: CodedResponse {}
extension LocateNodesResponse: CodedResponse {}
extension UpdateFeaturesResponse: CodedResponse {}
extension UpdateRaftVoterResponse: CodedResponse {}
extension VoteResponse: CodedResponse {}
