internal import Bytes
package import ClusterBroker
import ClusterMetadata
import ClusterPeers
internal import KafkaMessages
package import LogEngine
package import StorageSimulation
internal import Syscalls

extension BrokerEnvironment {
    /// What a single broker on a simulated disk finds.
    ///
    /// It has no network and no timer: on their thread a broker that has crashed could write to the disk of the next one.
    package static func alone(
        on disk: SimulatedDisk, wasStoppedClean: Bool, smallTail: Int = 64 << 10,
        journal: Journal.Limits? = nil
    ) -> BrokerEnvironment {
        var environment = BrokerEnvironment(
            disk: disk, clusterID: "4L6g3nShT-eMCtK--X86sw", directoryID: Uuid(high: 7, low: 7),
            wasStoppedClean: wasStoppedClean,
            endpoints: [Endpoint(name: "PLAINTEXT", host: "", port: 9092, securityProtocol: 0)],
            smallTail: smallTail)
        if let journal { environment.journalLimits = journal }
        environment.network = { _, _ in NoNetwork() }
        return environment
    }
}

/// Requests get no answer, and the timer is never called.
private struct NoNetwork: PeerNetwork {
    func send<Request: RequestMessage>(
        _ request: Request, over line: ConnectionKey, to addresses: [PeerAddress], timeoutMs: Int64,
        minimumVersion: Int16,
        _ completion: @escaping @Sendable (Result<PeerReply<Request.Response>, PeerFailure>) -> Void
    ) {}

    func wake(at time: Instant?) {}

    func close(_ key: ConnectionKey) {}

    func stop() {}
}
