import Bytes
import ClusterBroker
import ClusterController
import ClusterMetadata
import Configuration
package import KafkaMessages
package import KafkaProtocol

/// CreateTopics (key 19): makes topics.
///
/// - v4: -1 for the broker's defaults (KIP-464)
/// - v5: returns how each topic was created, with all its configs (KIP-525)
/// - v6: refuses what goes beyond a quota (KIP-599)
/// - v7: returns the topic's id (KIP-516)
package enum CreateTopics: Api {
    package static let key = ApiKey.createTopics
    package static let versions: ClosedRange<Int16> = 2...7

    package static func isForController(_ request: CreateTopicsRequest) -> Bool { true }

    /// A controller of Kafka would not say why it refuses Strom's configs.
    package static func isRefusedByBroker(
        _ request: CreateTopicsRequest, in context: RequestContext
    ) -> Bool {
        !request.topics.isEmpty
            && request.topics.allSatisfy { $0.migrationRefusal(in: context.image) != nil }
    }

    typealias Entry = CreateTopicsResponse.Topics

    package static func begin(
        _ request: CreateTopicsRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        let returnsConfigs =
            context.version >= 5
            && request.topics.count <= context.maxParts(each: configsByteCount)
        guard
            !returnsConfigs
                || context.hasRoom(for: request.topics.count, each: configsByteCount, unsent: 4096)
        else { return .close(.responseSize) }
        var context = context
        do throws(ClusterError) {
            let decision = try context.broker.controller.createTopics(
                request.topics.map(NewTopic.init), validateOnly: request.validateOnly,
                within: context.allowance(strictFrom: 6), now: context.loop.wallTime)
            context.charge(decision.allowance)
            var response = CreateTopicsResponse()
            response.topics = decision.value.map { name, result in
                switch result {
                case .success(let topic):
                    entry(
                        name, topic, request, returnsConfigs: returnsConfigs, in: context)
                case .failure(let error): refusal(name, error.code, error.message)
                }
            }
            return AwaitedImage.outcome(
                response, at: decision.offset, late: late(response), in: context)
        } catch {
            var response = CreateTopicsResponse()
            response.topics = request.topics.map { topic in
                let reason = topic.migrationRefusal(in: context.image) ?? error
                return refusal(topic.name, reason.code, reason.message)
            }
            return .reply(context.reply(response))
        }
    }

    private static func refusal(_ name: String, _ error: ErrorCode, _ message: String?) -> Entry {
        Entry(name: name, errorCode: error.rawValue, errorMessage: message, configs: [])
    }

    /// The response if the image does not arrive in time; the topics may still be created.
    private static func late(_ response: CreateTopicsResponse) -> CreateTopicsResponse {
        var late = response
        late.topics = response.topics.map { entry in
            entry.errorCode == 0 ? refusal(entry.name, .requestTimedOut, nil) : entry
        }
        return late
    }

    /// The memory that one topic's configs need while the response is built and encoded.
    private static let configsByteCount = 12_288

    private static func entry(
        _ name: String, _ topic: CreatedTopic, _ request: CreateTopicsRequest,
        returnsConfigs: Bool, in context: RequestContext
    ) -> Entry {
        var entry: Entry = .init(
            name: name, topicId: request.validateOnly ? .zero : topic.id, errorMessage: nil,
            numPartitions: topic.partitionCount, replicationFactor: topic.replicationFactor)
        guard context.version >= 5 else { return entry }
        guard returnsConfigs else {
            entry.configs = nil
            entry.topicConfigErrorCode = ErrorCode.policyViolation.rawValue
            return entry
        }
        let settings = TopicSettings.describe(
            nil, overrides: topic.overrides, broker: context.brokerLayers)
        entry.configs = settings.map { resolved in
            Entry.Configs(
                name: resolved.setting.name, value: resolved.value,
                configSource: resolved.source.rawValue, isSensitive: resolved.setting.isSensitive)
        }
        return entry
    }
}

extension CreateTopicsRequest.Topics {
    fileprivate func migrationRefusal(in image: MetadataImage) -> ClusterError? {
        configs.compactMap { image.migrationRefusal(of: $0.name, $0.value) }.first
    }
}

extension NewTopic {
    fileprivate init(_ topic: CreateTopicsRequest.Topics) {
        self.init(
            name: topic.name, partitionCount: topic.numPartitions,
            replicationFactor: topic.replicationFactor,
            assignments: topic.assignments.map { ($0.partitionIndex, $0.brokerIds) },
            configs: topic.configs.map { ($0.name, $0.value) })
    }
}

extension RequestContext {
    /// What is set for this broker, on which the topics' defaults rest.
    var brokerLayers: BrokerLayers {
        image.layers(
            ofBroker: broker.nodeID, given: broker.configuration.layers.given)
    }
}
