import ClusterBroker
import ClusterMetadata
import Configuration
import KafkaClient
import KeyedTables
import RecordText
import SchemaClient
import SchemaFormats
import SchemaRegistry
import SchemaService
import Syscalls
import Telemetry

/// A key audit that a broker runs, on a thread that may block.
struct KeyAuditJob {
    private let topic: TopicImage
    private let broker: BrokerCore
    private let workspace: KeyWorkspace

    /// How long the job waits for its result to appear in the metadata; if it does not, the next audit reports it again.
    private static let reportWaitMs: Int = 1000

    init(of topic: TopicImage, on broker: BrokerCore, _ workspace: KeyWorkspace) {
        self.topic = topic
        self.broker = broker
        self.workspace = workspace
    }

    /// Counts the keys, and has the controller record the result; if the topic has not changed, the `last` result is reused.
    func run(by client: KafkaClient, after last: WatchedTopic.AuditResult?) throws
        -> WatchedTopic.AuditResult
    {
        let configuration: TopicConfiguration = broker.configuration(of: topic)
        let leaders: TopicLeaders = try TopicLeaders(of: topic.name, by: client)
        guard leaders.id == topic.id else { throw ClientError.noSuchTopic(topic.name) }
        var heldBytes: Int = 0
        defer { workspace.account.enter(-heldBytes) }
        let memory: ReservedMemory = ReservedMemory { [workspace] more in
            heldBytes += more
            workspace.account.enter(more)
        }
        let schemas: KeySchemas = KeySchemas {
            PartSchemas(
                .key, of: topic.name, configuration.validation.keyStrategy, try registry().catalog)
        }
        let keyAudit: KeyAudit = try KeyAudit(
            of: leaders, configuration, schemas,
            maxBytes: workspace.comparisonBytes, memory,
            newSpool: { [workspace] in workspace.newSpool(for: "census") })
        // A table can lose a replaced row while the log stays as it is.
        if let last, last.ranges == keyAudit.ranges, last.diverged.isEmpty || !keyAudit.readsTable,
            last.partitioning == configuration.definition.partitioning
        {
            report(last.diverged)
            return last
        }
        try keyAudit.run()
        report(keyAudit.diverged)
        return WatchedTopic.AuditResult(
            ranges: keyAudit.ranges, forms: keyAudit.forms, diverged: keyAudit.diverged,
            partitioning: configuration.definition.partitioning, isSmall: keyAudit.isSmall)
    }

    private func registry() throws -> RecordSchemas {
        let answer: Result<RecordSchemas, RegistryResponse>? =
            broker.service(RegistryService.self)?.awaitAnswer(
                to: { $0.schemas(on: broker, $1) }, unless: { broker.isStopping })
        guard case .success(let schemas)? = answer else {
            throw Failure("the schema registry is not available")
        }
        return schemas
    }

    private func report(_ keys: DivergedKeys) {
        var isRecorded: Bool {
            broker.configuration(of: topic).definition.state.divergedKeys == keys
        }
        guard broker.image.usesOwnRecords, !isRecorded else { return }
        broker.report(.divergedKeys(keys), of: topic.id)
        for _ in 0..<Self.reportWaitMs / 5 where !isRecorded && !broker.isStopping {
            Thread.sleep(milliseconds: 5)
        }
    }
}
