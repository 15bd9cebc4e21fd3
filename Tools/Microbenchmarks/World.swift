import Bytes
import ClusterBroker
import ClusterController
import ClusterMetadata
import ClusterReplication
import Configuration
import EventLoop
import KafkaGateway
import KafkaProtocol
import LogEngine
import Security
import Syscalls
import Telemetry

/// A broker without threads or sockets: requests go straight into the table of the APIs.
final class World {
    let broker: LocalBroker
    let context: LoopContext
    private let mailbox: Mailbox<LoopEvent>
    private let connection: ConnectionInfo

    /// With an authorizer, requests come from the user `alice`.
    init(in directory: String, authorization: AuthorizationConfiguration? = nil) throws {
        var configuration = BrokerConfiguration()
        configuration.authorization = authorization
        broker = try Self.startBroker(in: directory, &configuration)
        mailbox = try Mailbox()
        context = LoopContext(
            broker: broker,
            sessions: FetchSessions(
                configuration, memory: broker.memory, random: SystemRandomNumberGenerator()),
            quotas: QuotaLedger(configuration), levels: Logs().levels, mailbox: mailbox,
            image: broker.enlist(mailbox))
        let address = SocketAddress(ip: .loopback4, port: 9092)
        connection = ConnectionInfo(
            listener: "PLAINTEXT", localAddress: address, peerAddress: address)
        if authorization != nil { connection.principal = Principal(name: "alice") }
    }

    /// Creates ACLs, and has this loop know them.
    func create(_ acls: [Acl]) throws {
        _ = try broker.controller.createAcls(acls, now: .now())
        syncAll()
    }

    /// Starts a broker without threads.
    static func startBroker(
        in directory: String, _ configuration: inout BrokerConfiguration
    ) throws -> LocalBroker {
        configuration.dataDirectories = [directory]
        // As on a machine with 8 GiB. This broker knows of no memory, and would refuse thousands of groups.
        configuration.memory.maxStateBytes = 1 << 30
        return try LocalBroker.start(
            BrokerEnvironment(
                disk: PosixDisk(root: directory), clusterID: "4L6g3nShT-eMCtK--X86sw",
                directoryID: Uuid(high: 7, low: 7), wasStoppedClean: false,
                endpoints: [
                    Endpoint(name: "PLAINTEXT", host: "", port: 9092, securityProtocol: 0)
                ]),
            configuration: configuration, random: SystemRandomNumberGenerator(), now: .now(),
            threads: false)
    }

    /// The configs of a topic that does not wait for the disk.
    static let async: [(name: String, value: String?)] = [("strom.durability", "async")]

    /// Makes a topic, and has this loop know it.
    func create(_ name: String, partitions: Int32, durability: String) throws {
        _ = try broker.controller.createTopics(
            [
                NewTopic(
                    name: name, partitionCount: partitions,
                    configs: [("strom.durability", durability)])
            ], now: .now())
        syncAll()
    }

    /// Registers broker 2, which never runs, and returns its epoch.
    func addBroker() throws -> Int64 {
        let endpoint: Endpoint = Endpoint(name: "PLAINTEXT", host: "", port: 1, securityProtocol: 0)
        let other: Registration = Registration(
            id: 2, incarnation: Uuid(high: 2, low: 2), endpoints: [endpoint], rack: nil,
            directories: [])
        let epoch: Int64 = try broker.controller.register(other, now: .now()).value
        _ = try broker.controller.unfence(2, epoch: epoch, now: .now())
        return epoch
    }

    /// Makes a topic whose partitions all have these replicas, and returns its id.
    func create(_ name: String, partitions: Int32, on brokers: [Int32]) throws -> Uuid {
        _ = try broker.controller.createTopics(
            [NewTopic(name: name, assignments: (0..<partitions).map { ($0, brokers) })], now: .now()
        )
        syncAll()
        guard let id = context.image.topics[name]?.id else { preconditionFailure("it was refused") }
        return id
    }

    /// Makes the topic of the groups, which are coordinated here then.
    func createCoordinators() throws {
        _ = try broker.topicCreator.createAutomatically(TopicName.consumerOffsets, now: .now())
        syncAll()
    }

    /// How many records were written to the first partition of a topic.
    func end(of topic: String) -> Int64 {
        guard let id = context.image.topics[topic]?.id,
            let replica = broker.replica(of: id, 0)
        else { preconditionFailure("no such topic") }
        return replica.status.endOffset.rawValue
    }

    /// Serves a request to its answer, in a turn of its own.
    func answer(_ frame: inout ByteBuffer) -> Reply {
        var bytes = frame.mutableBytes
        switch ApiTable.answered.begin(&bytes, in: context, on: connection) {
        case .reply(let reply):
            _ = context.writeAppends()
            return reply
        case .wait(var waiting):
            syncAll()
            guard let reply = waiting.finish(in: context) else {
                preconditionFailure("all is synced, and the request waits on")
            }
            return reply
        case .silence, .silenceAndPause, .close, .later, .forward: preconditionFailure("no answer")
        }
    }

    /// Begins a request that must wait.
    func wait(_ frame: inout ByteBuffer) -> any Waiting {
        var bytes: MutableRawSpan = frame.mutableBytes
        guard case .wait(let waiting) = ApiTable.answered.begin(&bytes, in: context, on: connection)
        else { preconditionFailure("it does not wait") }
        return waiting
    }

    /// Syncs all that is dirty, and reads what came of it.
    func syncAll() {
        _ = context.writeAppends()
        while broker.syncs.runRound() {}
        for event in mailbox.drain() {
            if case .image(let image) = event { _ = context.take(image) }
        }
    }
}
