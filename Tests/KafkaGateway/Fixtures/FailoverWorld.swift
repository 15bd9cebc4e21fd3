import Bytes
import ClusterBroker
import ClusterController
import ClusterMetadata
import ClusterPeers
import Configuration
import KafkaMessages
import Syscalls
import Testing

@testable import KafkaGateway

/// Broker 1, and a broker 2 whose probes the test answers.
///
/// Broker 2 leads the topic `there`, which both hold. Only broker 1 has the topic `here`.
final class FailoverWorld {
    static let librdkafka = "librdkafka"
    static let java = "apache-kafka-java"
    static let incarnation = Uuid(high: 2, low: 2)

    let api: ApiWorld
    private let network = ProbeNetwork()
    private let epoch: Int64

    init(_ configure: (inout BrokerConfiguration) -> Void = { _ in }) throws {
        api = try ApiWorld(network: network, configure)
        let controller = api.broker.controller
        let now = api.context.wallTime
        let endpoint = Endpoint(name: "PLAINTEXT", host: "two", port: 1, securityProtocol: 0)
        let registration = Registration(
            id: 2, incarnation: Self.incarnation, endpoints: [endpoint], rack: nil, directories: [])
        epoch = try controller.register(registration, now: now).value
        _ = try controller.unfence(2, epoch: epoch, now: now)
        _ = try controller.createTopics(
            [
                NewTopic(name: "there", assignments: [(partition: 0, brokers: [2, 1])]),
                NewTopic(name: "here", assignments: [(partition: 0, brokers: [1])]),
            ], now: now)
        api.settle()
    }

    /// Sends Metadata as a client with this software; nil asks for all topics.
    func ask(
        _ topics: [String]? = ["there"], as software: String = librdkafka, version: Int16 = 13
    ) throws -> ApiWorld.Held<MetadataResponse> {
        api.connection.clientSoftwareName = software
        return try api.begin(Metadata.self, version: version) { request in
            request.allowAutoTopicCreation = false
            request.topics = topics?.map { name in
                var topic = MetadataRequest.Topics()
                topic.name = name
                return topic
            }
        }
    }

    /// How many probes have no answer yet.
    var probeCount: Int { network.probes.withLock { $0.count } }

    /// Answers the oldest probe with an incarnation, or fails it.
    func answerProbe(_ result: Result<Uuid, PeerFailure>) throws {
        try #require(probeCount > 0)
        let answer = network.probes.withLock { $0.removeFirst() }
        answer(result)
    }

    func fence() throws {
        _ = try api.broker.controller.fenceEnded(2, epoch: epoch, now: api.context.wallTime)
        api.settle()
    }
}

/// Keeps the probes of ``BrokerLiveness``; other requests get no answer.
private final class ProbeNetwork: PeerNetwork {
    let probes = Lock<[@Sendable (Result<Uuid, PeerFailure>) -> Void]>([])

    func send<Request: RequestMessage>(
        _ request: Request, over line: ConnectionKey, to addresses: [PeerAddress], timeoutMs: Int64,
        minimumVersion: Int16,
        _ completion: @escaping @Sendable (Result<PeerReply<Request.Response>, PeerFailure>) -> Void
    ) {
        guard line.purpose == .liveness else { return }
        let answer: @Sendable (Result<Uuid, PeerFailure>) -> Void = { result in
            completion(
                result.flatMap { incarnation in
                    var response = ApiVersionsResponse()
                    response.incarnation = incarnation
                    return (response as? Request.Response).map { .success(PeerReply($0)) }
                        ?? .failure(.malformed)
                })
        }
        probes.withLock { $0.append(answer) }
    }

    func wake(at time: Instant?) {}

    func close(_ key: ConnectionKey) {}

    func stop() {}
}
