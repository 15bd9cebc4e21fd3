import Bytes
import ClusterBroker
import ClusterController
import ClusterMetadata
import Configuration
import KafkaMessages
import KafkaProtocol
import ServiceMessages
import Syscalls
import Telemetry

/// The controller's part: it keeps the reports of the derived partitions' leaders, and answers ControlTable.
///
/// It keeps nothing that the next controller could not learn from the metadata and from new reports.
final class TableControl: Sendable {
    private let tables: Lock<[Uuid: TableProgress]> = Lock([:])
    /// The topics that are being rescaled in the image with this end.
    private let rescaled: Lock<(imageEnd: Offset, topics: [TopicImage])?> = Lock(nil)
    private let log: Log

    init(_ log: Log) { self.log = log }

    /// Returns the response, and the offset of the metadata that it rests on; nil unless this node is the controller.
    func answer(
        _ request: ControlTableRequest, within allowance: MutationAllowance = .unbounded,
        on broker: BrokerCore
    )
        -> Controller.Decision<Result<ControlTableResponse, ClusterError>>?
    {
        guard broker.controller.isActive else { return nil }
        let now: Instant = broker.clock()
        let wallTime: Timestamp = broker.wallTime
        let others: [Int32] = broker.image.brokers.values.filter {
            !$0.isFenced && $0.id != broker.nodeID
        }.map(\.id)
        // The coordinator of a partition without a leader may be cut off, and go on taking commits.
        let lacksCoordinator: Bool =
            broker.image.topics[TopicName.consumerOffsets]?.partitions.contains { !$0.hasLeader }
            == true
        let known: Int64 =
            lacksCoordinator
            ? -1
            : broker.controller.sessions.withLock { $0.metadataOffset(ofAll: others) }?.rawValue
                ?? .max
        do throws(ClusterError) {
            return try broker.controller.decide(within: allowance, now: wallTime) { draft in
                Result { () throws(ClusterError) in
                    var trial: Draft = draft
                    let response = try decide(request, in: &trial, known: known, now: now, wallTime)
                    if !request.validateOnly { draft = trial }
                    return response
                }
            }
        } catch {
            return error == .notController ? nil : .init(value: .failure(error), offset: .zero)
        }
    }

    /// Ends the phases that have taken too long, for which no report need come, and returns the alerts of switches that are put off.
    func proceed(on broker: BrokerCore) -> [NodeAlert] {
        let image: MetadataImage = broker.image
        let names: Set<String> = broker.controller.isActive ? image.derivedTopics : []
        tables.withLock { tables in
            if tables.count > names.count {
                tables = tables.filter { id, _ in
                    image.topics[id].map { names.contains($0.name) } == true
                }
            }
        }
        return (names.isEmpty ? [] : rescaledTopics(in: image)).compactMap { topic in
            var request: ControlTableRequest = ControlTableRequest(.report, topic: topic.name)
            request.topicId = topic.id
            _ = answer(request, on: broker)
            guard tables.withLock({ $0[topic.id]?.putOff != nil }) else { return nil }
            return NodeAlert(
                .failingRescaling, subject: topic.name,
                problem:
                    "the rescaling of \(topic.name) has put its switch off, and each try holds new transactions back",
                advice: "`strom topic describe \(topic.name)` says what it waits for.")
        }
    }

    private func rescaledTopics(in image: MetadataImage) -> [TopicImage] {
        if let known = rescaled.withLock({ $0 }), known.imageEnd == image.end {
            return known.topics
        }
        let topics: [TopicImage] = image.derivedTopics.compactMap { image.topics[$0] }
            .filter { $0.scaling?.attempt != nil }.sorted { $0.name < $1.name }
        rescaled.withLock { $0 = (image.end, topics) }
        return topics
    }

    private func decide(
        _ request: ControlTableRequest, in draft: inout Draft, known: Int64, now: Instant,
        _ wallTime: Timestamp
    ) throws(ClusterError) -> ControlTableResponse {
        guard let topic = draft.image.topics[request.topic],
            request.topicId.isZero || request.topicId == topic.id
        else { throw .unknownTopic(name: request.topic) }
        // The controller's lock orders all calls.
        var progress: TableProgress =
            tables.withLock { $0.removeValue(forKey: topic.id) } ?? TableProgress()
        defer { tables.withLock { [progress] in $0[topic.id] = progress } }
        let derivation: Derivation? = Derivation(topic.id, in: draft.image)
        switch TableAction(rawValue: request.action) {
        case .describe: break
        case .rescale: try draft.rescale(topic.name, to: request.partitionCount)
        case .cancel:
            guard topic.scaling?.attempt != nil else {
                throw .invalidRequest(
                    "The topic is not being rescaled; it has \(topic.partitions.count) partition(s)."
                )
            }
            draft.cancelRescaling(of: topic)
            progress = TableProgress()
        case .resume, .acknowledge, .skip:
            guard let derivation, derivation.input != nil else {
                throw .invalidRequest("The topic is no merged table, or is still a mirror.")
            }
            if request.action == TableAction.resume.rawValue {
                progress.resume(derivation, in: &draft, now: now, wallTime)
            } else if request.action == TableAction.skip.rawValue {
                try draft.pass(
                    progress.description(of: topic.id, in: draft.image, now: now), of: derivation)
            } else {
                draft.acknowledgeSkips(of: derivation)
            }
        case .report:
            progress.note(request.reports, at: now)
            if let derivation { draft.note(request.skipped, of: derivation) }
            if let derivation,
                let event = progress.proceed(
                    derivation, in: &draft, known: known, now: now, wallTime)
            {
                log.info("\(event)", ["topic": topic.name])
            }
            return ControlTableResponse()
        case nil: throw .invalidRequest("The action is not known.")
        }
        var response: ControlTableResponse = progress.description(
            of: topic.id, in: draft.image, now: now)
        response.skippedCount =
            draft.image.input(of: topic.name)?.definition.mergeInput?.skipped.values.reduce(0) {
                $0 + $1.count
            } ?? 0
        return response
    }
}
