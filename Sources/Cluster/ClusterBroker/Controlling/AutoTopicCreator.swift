import Bytes
package import ClusterController
package import ClusterMetadata
import ClusterPeers
import ClusterRaft
import Configuration
package import KafkaMessages
import KafkaProtocol
package import Syscalls

/// Creates topics on first use: those that clients name, and internal ones such as `__consumer_offsets`.
///
/// On the active controller, the topic is created directly. Any other node sends CreateTopics without waiting for the
/// result, with at most one request per topic in flight.
package final class AutoTopicCreator: Sendable {
    package typealias Envelope = (CreateTopicsRequest) -> RequestForwarder.ForwardedRequest

    private let core: BrokerCore
    private let forwarder: RequestForwarder
    /// Topics that the controller of another node was asked to create.
    private let requestedTopics = Lock<Set<String>>([])

    /// Bounds the requests for clients' topics that wait for a controller; a client asks again later.
    private static let maxRequested: Int = 1000

    init(_ core: BrokerCore, _ forwarder: RequestForwarder) {
        self.core = core
        self.forwarder = forwarder
    }

    /// Creates a topic that a client wants to use, with the broker's defaults (M-2, M-3).
    ///
    /// If another node is the active controller, this only sends the request, so returning does not imply success.
    /// `envelope` adds the client's identity, so that the controller applies its permissions and its quota to an
    /// ordinary topic.
    ///
    /// - Throws: why the topic cannot be created; an existing topic is no error.
    package func createAutomatically(
        _ name: String, within allowance: MutationAllowance = .unbounded, now: Timestamp,
        envelope: Envelope? = nil
    ) throws(ClusterError) -> Controller.Decision<Void> {
        guard core.image.deletion(ofInput: name) == nil else {
            throw .policyViolation(
                "The topic was the input of a merged table. Create that table again, or stop its producers."
            )
        }
        // The schema registry's topic needs its own partition count and settings, not the broker's defaults.
        let isOfRegistry =
            name == SchemasTopic.name && core.configuration.admin.services.contains(.registry)
            && !core.image.isMigrating
        let topic =
            NewTopic.internalTopic(name, core.configuration, core.image, onlyVoter: core.onlyVoter)
            ?? (isOfRegistry ? core.schemasTopic : NewTopic(name: name, core.configuration.topics))
        guard core.controller.isActive else {
            requestTopic(topic, topic.isOwn ? nil : envelope)
            return .init(value: (), offset: core.image.offset.advanced(by: 1), allowance: allowance)
        }
        let decision = try core.controller.createTopics([topic], within: allowance, now: now)
        switch decision.value[0].result {
        case .success, .failure(.topicExists):
            return .init(value: (), offset: decision.offset, allowance: decision.allowance)
        case .failure(let error): throw error
        }
    }

    /// Asks the controller to create a topic, unless it is asked already.
    ///
    /// Clients see the topic when it is there, and ask again until then.
    private func requestTopic(_ topic: NewTopic, _ envelope: Envelope?) {
        guard
            requestedTopics.withLock({
                (topic.isOwn || $0.count < Self.maxRequested) && $0.insert(topic.name).inserted
            })
        else { return }
        let request: CreateTopicsRequest = CreateTopicsRequest([topic])
        let end: @Sendable (CreateTopicsResponse?) -> Void = { [weak self] response in
            guard let self else { return }
            requestedTopics.withLock { names in _ = names.remove(topic.name) }
            guard let answer = response?.topics.first else { return }
            let error = ErrorCode(rawValue: answer.errorCode)
            guard error != .none, error != .topicAlreadyExists, error != .notController else {
                return
            }
            core.brokerLog.cannotCreate(topic.name, because: error, answer.errorMessage)
        }
        guard let envelope else {
            return core.member.ask(request, of: core.quorum) { end(try? $0.get()) }
        }
        let deadline: Instant = core.clock().advanced(
            byMilliseconds: core.configuration.requests.timeoutMs)
        forwarder.forward(envelope(request), until: deadline) {
            end(CreateTopicsResponse(forwarded: $0))
        }
    }
}

extension BrokerCore {
    /// The leader of a quorum that has no other voter.
    fileprivate var onlyVoter: Int32? {
        let view = quorum.view
        return view.voterCount > 1 ? nil : view.leaderID
    }

    /// The schema registry's topic, with as many replicas as `__consumer_offsets` gets.
    fileprivate var schemasTopic: NewTopic {
        var topic = NewTopic(name: SchemasTopic.name, partitionCount: 1, replicationFactor: -1)
        topic.configs = SchemasTopic.storedConfigs(at: image.clusterVersion).sorted {
            $0.key < $1.key
        }.map { ($0, $1) }
        topic.placeAsOwn(
            replicas: configuration.offsets.replicationFactor, minInSync: nil, configuration,
            image, onlyVoter: onlyVoter)
        return topic
    }

    /// Has the controller create the ``SchemasTopic``.
    ///
    /// `done` is called once, on any thread, with the reason if the topic may not be there.
    package func createSchemasTopic(_ done: @escaping @Sendable (String?) -> Void) {
        if let validationError = image.migrationError(about: "The schema registry") {
            return done(validationError)
        }
        create(schemasTopic, done)
    }

    /// Has the controller create a topic for dead letters, and calls `done` as ``createSchemasTopic(_:)`` does.
    package func createDeadLetterTopic(
        _ name: String, _ done: @escaping @Sendable (String?) -> Void
    ) {
        var topic: NewTopic = NewTopic(name: name)
        topic.configs = [
            ("errors.deadletterqueue.group.enable", "true"),
            ("message.timestamp.type", "CreateTime"),
        ]
        create(topic, done)
    }

    private func create(_ topic: NewTopic, _ done: @escaping @Sendable (String?) -> Void) {
        guard controller.isActive else {
            return member.ask(CreateTopicsRequest([topic]), of: quorum) { result in
                guard let answer = (try? result.get())?.topics.first else {
                    return done("the controller does not answer")
                }
                let error = ErrorCode(rawValue: answer.errorCode)
                let exists = error == .none || error == .topicAlreadyExists
                done(exists ? nil : answer.errorMessage ?? "\(error)")
            }
        }
        do throws(ClusterError) {
            _ = try controller.createTopics([topic], within: .unbounded, now: wallTime)
                .value[0].result.get()
            done(nil)
        } catch .topicExists {
            done(nil)
        } catch {
            done("\(error)")
        }
    }
}

extension NewTopic {
    /// A topic with this broker's defaults where they are set, and otherwise with the controller's.
    fileprivate init(name: String, _ defaults: TopicCreationConfiguration) {
        self.init(
            name: name,
            partitionCount: defaults.defaultPartitionCount.map(Int32.init(clamping:)) ?? -1,
            replicationFactor: defaults.defaultReplicationFactor.map(Int16.init(clamping:)) ?? -1)
    }

    /// A topic of the brokers' own, as the settings say; nil for other names.
    static func internalTopic(
        _ name: String, _ configuration: BrokerConfiguration, _ image: MetadataImage,
        onlyVoter: Int32? = nil
    ) -> NewTopic? {
        guard let wanted = InternalTopic.all(configuration).first(where: { $0.name == name }) else {
            return nil
        }
        var topic = NewTopic(
            name: name, partitionCount: Int32(wanted.partitionCount.value),
            replicationFactor: -1,
            configs: wanted.values.map {
                (ImpliedValues.name(for: $0, at: image.clusterVersion), $1)
            })
        topic.placeAsOwn(
            replicas: wanted.replicationFactor.value,
            minInSync: wanted.configs.first { $0.name == ClusterMinInSync.name }?.setting.value,
            configuration, image, onlyVoter: onlyVoter)
        return topic
    }

    /// Marks the topic as internal, and chooses its replication.
    ///
    /// The replication factor is capped at the number of brokers, so that a single broker has coordinators too. If
    /// there are so few brokers that every write would need all of them (``InternalReplication``), the only replica is
    /// placed on `onlyVoter`, because the cluster cannot work without that broker anyway.
    fileprivate mutating func placeAsOwn(
        replicas wanted: Int, minInSync: Int?, _ configuration: BrokerConfiguration,
        _ image: MetadataImage, onlyVoter: Int32?
    ) {
        let brokers = image.stayingBrokerCount
        replicationFactor = Int16(max(1, min(wanted, brokers)))
        isOwn = true
        let minInSync =
            minInSync
            ?? TopicConfigurations(image, on: configuration.nodeID, given: configuration)
            .common.minInsyncReplicas
        let replication = InternalReplication(wanted: wanted, minInSync: minInSync)
        if let onlyVoter, image.takesReplicas(onlyVoter), brokers > 1,
            replication.factor(brokers: brokers) == nil
        {
            assignments = (0..<partitionCount).map { ($0, [onlyVoter]) }
            partitionCount = -1
            replicationFactor = -1
        }
    }
}

extension CreateTopicsResponse {
    /// Reads the answer to ``CreateTopicsRequest/frame(clientID:)``.
    init?(forwarded result: RequestForwarder.ForwardingResult) {
        guard case .answered(let bytes, _) = result,
            let response: Self = try? PeerFrame(bytes: bytes[...]).response(
                version: CreateTopicsRequest.forwardedVersion)
        else { return nil }
        self = response
    }
}

extension CreateTopicsRequest {
    fileprivate static let forwardedVersion: Int16 = 7

    /// Header and body, as a client would have sent them.
    package func frame(clientID: String) -> [UInt8] {
        // Repairing invalid UTF-8 may have made the id longer than a header allows.
        let frame: ByteBuffer = PeerFrame.request(
            self, version: Self.forwardedVersion, correlationID: 0,
            clientID: clientID.utf8.count <= Int16.max ? clientID : "")
        return frame.bytes.extracting(droppingFirst: 4).array
    }

    init(_ topics: [NewTopic]) {
        self.init()
        self.topics = topics.map(Self.entry)
        timeoutMs = 30_000
    }

    private static func entry(_ topic: NewTopic) -> Topics {
        var entry: Topics = .init(
            name: topic.name, numPartitions: topic.partitionCount,
            replicationFactor: topic.replicationFactor)
        entry.assignments = topic.assignments.map { partition, brokers in
            Topics.Assignments(partitionIndex: partition, brokerIds: brokers)
        }
        entry.configs = topic.configs.map { name, value in
            Topics.Configs(name: name, value: value)
        }
        return entry
    }
}
