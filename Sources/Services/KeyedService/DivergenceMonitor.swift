package import Bytes
package import ClusterBroker
package import ClusterMetadata
import Configuration
package import Fields
package import KafkaClient
import KafkaProtocol
import Scheduling
package import Security
package import Syscalls
import Telemetry

/// Detects when a key of a keyed topic is in several partitions or has several encodings.
///
/// The indexer, the lake writer and the readers of rows report the encodings and partitioners of the keys that they read. While
/// these agree, nothing more is done. Otherwise a key audit reads the whole topic, and the controller records its result. The
/// leader of partition 0 then raises the alert, and repeats the audit until the keys are repaired.
///
/// A created table also needs one hash that fits all its keys, because the next write of a misplaced key would double its row.
/// A created or a merged table without a stored form of its keys gets the one that an audit finds.
package final class DivergenceMonitor: Sendable {
    /// Somebody who may read a topic.
    package typealias Reader = (principal: Principal, address: IPAddress)
    /// Creates a client of the broker's cluster; the topic's last reader is passed in case the client needs its permissions.
    package typealias Dial = @Sendable (BrokerCore, Reader?) -> KafkaClient

    private struct State {
        var topics: [Uuid: WatchedTopic] = [:]
        /// The topics that may need an audit or an alert, as long as the image keeps this end.
        var due: Set<Uuid> = []
        var imageEnd: Offset?
        var readers: [Uuid: Reader] = [:]
        var dial: Dial?
        var isStopping: Bool = false
    }

    private let state: Monitor<State> = Monitor(State())
    /// The topics that are to be watched once their image is published.
    private let announced: ImageNotes<Uuid> = ImageNotes()
    private let queue: WorkQueue
    private let workspace: KeyWorkspace
    private let log: Log

    /// A reader waits for an audit only until the audit has run for this long.
    private static let maxWaitMs: Int64 = 2000
    /// Writers sample a topic again after this time, because the samples may be the only keys of it that this broker sees.
    private static let sampleLifeMs: Int64 = 1000

    init(_ context: ServiceContext, _ workspace: KeyWorkspace) {
        queue = WorkQueue(
            name: "strom-census", .background(threads: 2), execution: context.execution)
        log = context.log
        self.workspace = workspace
    }

    /// Sets how audits connect to the cluster; without this call, as in a simulation, no audit runs.
    package func connect(by dial: @escaping Dial) { state.withLock { $0.dial = dial } }

    private func update<Result: Sendable>(_ topic: Uuid, _ change: (inout WatchedTopic) -> Result)
        -> Result
    {
        state.withLock { state in
            state.due.insert(topic)
            return change(&state.topics[topic, default: WatchedTopic()])
        }
    }

    func add(_ topic: Uuid, in image: MetadataImage) { announced.add(topic, in: image) }

    /// Takes the forms of keys that were read.
    package func take(_ notes: KeyStatistics, of topic: Uuid) {
        if !notes.forms.isEmpty { update(topic) { $0.add(notes) } }
    }

    // MARK: For readers and writers

    /// Returns the forms of a topic's keys, and whether a key audit has seen them all.
    ///
    /// It calls `sample` unless that was done just now. With `isNeeded`, a key audit begins if there has been none.
    package func forms(
        of topic: TopicImage, on broker: BrokerCore, for reader: Reader, isNeeded: Bool,
        sample: () throws -> Void
    ) rethrows -> (forms: KeyForms, isComplete: Bool) {
        let now: Instant = .now()
        let known: WatchedTopic = update(topic.id) { known in
            known.follow(partitionCount: topic.partitions.count)
            return known
        }
        if known.forms.isEmpty
            || known.sampledAt.map({ now.milliseconds(since: $0) > Self.sampleLifeMs }) ?? true
        {
            try sample()
            update(topic.id) { $0.sampledAt = now }
        }
        let found: WatchedTopic = settled(topic, on: broker, for: reader) { known, _ in
            isNeeded && known.keyAudit == nil
        }
        return (found.forms, found.keyAudit != nil)
    }

    /// Returns a warning for a reader if the topic's keys have or may have diverged; it may wait two seconds for an audit.
    ///
    /// With `recounts`, keys that have diverged are counted again, since they may have been repaired.
    package func warning(
        of topic: TopicImage, on broker: BrokerCore, for reader: Reader, recounts: Bool
    ) -> String? {
        var recounts: Bool = recounts
        let known: WatchedTopic = settled(topic, on: broker, for: reader) { known, configuration in
            guard known.diverged(configuration).isEmpty else {
                return exchange(&recounts, with: false)
            }
            return known.isInDoubt(configuration)
        }
        let configuration: TopicConfiguration = broker.configuration(of: topic)
        let diverged: DivergedKeys = known.diverged(configuration)
        let command: String = "strom topic repair-keys \(topic.name)"
        guard diverged.isEmpty || !topic.definition.isMerged else {
            return
                "\(diverged.problem(of: topic.name)), which are merged apart. \(topic.adviceOnDivergence)"
        }
        guard diverged.isEmpty else {
            return
                "\(diverged.problem(of: topic.name)), so old rows may show; `\(command)` removes them"
        }
        guard known.isInDoubt(configuration) else { return nil }
        return
            "the keys of topic \(topic.name) are encoded or partitioned in several ways, so a key may have several rows; "
            + "`\(command) --dry-run` counts them"
    }

    /// Runs an audit if `wantsAudit` says so, waits briefly for it, and returns what is then known about the topic.
    private func settled(
        _ topic: TopicImage, on broker: BrokerCore, for reader: Reader,
        wantsAudit: (WatchedTopic, TopicConfiguration) -> Bool
    ) -> WatchedTopic {
        state.withLock { $0.readers[topic.id] = reader }
        var known: WatchedTopic = update(topic.id) { $0 }
        // A key audit that was under way may have missed the reader's keys, so a second one can follow.
        for _ in 0..<2 where wantsAudit(known, broker.configuration(of: topic)) {
            begin(topic, on: broker, forReader: true)
            guard let start = update(topic.id, { $0.runningSince }) else {
                return update(topic.id) { $0 }
            }
            let _: Void? = state.wait(
                milliseconds: max(0, Self.maxWaitMs - Instant.now().milliseconds(since: start))
            ) {
                $0.topics[topic.id]?.runningSince == start ? nil : ()
            }
            known = update(topic.id) { $0 }
        }
        return known
    }

    // MARK: The key audit

    /// Begins each key audit that is due, and states the alerts.
    ///
    /// A topic whose keys are in order is left alone until there is news of its keys, or a new image.
    func proceed(on broker: BrokerCore) {
        var alerts: [NodeAlert] = []
        let image: MetadataImage = broker.image
        for id in announced.keys(in: image) {
            announced.remove(id, in: image)
            update(id) { _ in }
        }
        let (topics, due) = state.withLock { state -> ([Uuid: WatchedTopic], Set<Uuid>) in
            if exchange(&state.imageEnd, with: image.end) != image.end {
                state.due = Set(state.topics.keys)
            }
            return (state.topics, exchange(&state.due, with: []))
        }
        for id in due {
            guard let known = topics[id] else { continue }
            // A reader may have added the topic from a newer image than `image`.
            guard let topic = broker.image.topics[id] else {
                state.withLock { ($0.topics[id], $0.readers[id]) = (nil, nil) }
                continue
            }
            let lacksForm: Bool =
                broker.image.lacksKeyForm(topic) && topic.partition(0)?.leader == broker.nodeID
                && broker.configuration(of: topic).isKeyed
                && known.keyAudit?.forms.isUniform(ignoringPartitions: true) != false
            if lacksForm { begin(topic, on: broker, forReader: false) }
            let mayDiverge: Bool =
                !known.forms.isUniform() || known.keyAudit?.diverged.isEmpty == false
                || !topic.definition.state.divergedKeys.isEmpty
            let needsHash: Bool = mayHaveMisplacedKeys(topic, known, on: broker)
            if mayDiverge, let alert = proceed(topic, known, on: broker) {
                alerts.append(alert)
            } else if needsHash, let alert = checkHash(of: topic, known, on: broker) {
                alerts.append(alert)
            }
            if lacksForm || mayDiverge || needsHash { state.withLock { _ = $0.due.insert(id) } }
        }
        broker.alerts.set(alerts, owner: self, log: log)
    }

    private func proceed(_ topic: TopicImage, _ known: WatchedTopic, on broker: BrokerCore)
        -> NodeAlert?
    {
        let configuration: TopicConfiguration = broker.configuration(of: topic)
        let diverged: DivergedKeys = known.diverged(configuration)
        // This broker raises the alert if it leads partition 0, or if the metadata has no result and only it knows of its audit.
        let isOwn: Bool =
            topic.partition(0)?.leader == broker.nodeID
            || configuration.definition.state.divergedKeys.isEmpty
        guard configuration.isKeyed else {
            if !configuration.definition.state.divergedKeys.isEmpty, isOwn {
                broker.report(.divergedKeys(DivergedKeys()), of: topic.id)
            }
            return nil
        }
        if known.isInDoubt(configuration) || !diverged.isEmpty && isOwn {
            begin(topic, on: broker, forReader: false)
        }
        guard !diverged.isEmpty, isOwn else { return nil }
        return NodeAlert(
            .divergedTable, subject: "keys of \(topic.name)",
            problem: diverged.problem(of: topic.name),
            advice: topic.adviceOnDivergence)
    }

    /// Whether it is a created table whose hash is missing, or may not fit its keys.
    private func mayHaveMisplacedKeys(
        _ topic: TopicImage, _ known: WatchedTopic, on broker: BrokerCore
    ) -> Bool {
        guard topic.definition.isCreatedTable else { return false }
        let declared: KeyPartitioner? = KeyPartitioner(
            rawValue: topic.definition.partitioning.rawValue)
        let mayBeMisplaced: Bool =
            declared.map { !known.forms.fittingPartitioners.contains($0) && !topic.isRescaled }
            ?? (broker.image.lacksHash(topic) && topic.partition(0)?.leader == broker.nodeID)
        return mayBeMisplaced && broker.configuration(of: topic).isKeyed
    }

    /// Gives a created table without a hash the one that fits its keys, and returns an alert if some keys are misplaced.
    private func checkHash(of topic: TopicImage, _ known: WatchedTopic, on broker: BrokerCore)
        -> NodeAlert?
    {
        let declared: KeyPartitioner? = KeyPartitioner(
            rawValue: topic.definition.partitioning.rawValue)
        if declared == nil, known.keyAudit != nil, let hash = known.forms.fittingPartitioners.first
        {
            broker.report(.hash(hash), of: topic.id)
            return nil
        }
        begin(topic, on: broker, forReader: false)
        guard let fitting = known.keyAudit?.forms.fittingPartitioners,
            !fitting.contains(where: { declared ?? $0 == $0 })
        else { return nil }
        let repair: String = "stop them, and run `strom topic repair-keys \(topic.name)`."
        return NodeAlert(
            .divergedTable, subject: "keys of \(topic.name)",
            problem: declared.map {
                "topic \(topic.name) has keys in other partitions than \($0) gives"
            }
                ?? "no hash fits all keys of topic \(topic.name)",
            advice: declared != nil
                ? "Its producers would double these rows, so \(repair)"
                : "Give its producers one partitioner, and name it, as `strom config set --topic=\(topic.name) \(TopicSettings.partitionerName)=murmur2` does. Then \(repair)"
        )
    }

    private func begin(_ topic: TopicImage, on broker: BrokerCore, forReader: Bool) {
        let (dial, reader) = state.withLock { ($0.dial, $0.readers[topic.id]) }
        let job: TableJob = TableJob(.audit, of: topic)
        guard let dial, broker.jobs.mayRun(job, in: broker.image),
            update(topic.id, { $0.begin(forReader: forReader, now: .now()) })
        else { return }
        queue.add { [self] in
            let result: WatchedTopic.AuditResult?
            do {
                let client: KafkaClient = dial(broker, reader)
                client.isAbandoned = { [self] in state.withLock { $0.isStopping } }
                result = try broker.jobs.run(job) {
                    try KeyAuditJob(of: topic, on: broker, workspace).run(
                        by: client, after: update(topic.id) { $0.keyAudit })
                }
            } catch {
                result = nil
                if !broker.isStopping {
                    log.warning(
                        "the keys of a topic cannot be counted",
                        ["topic": topic.name, "reason": "\(error)"])
                }
            }
            if let form = result.flatMap({ StoredKeyForm(audited: $0.forms) }),
                broker.image.topics[topic.id].map(broker.image.lacksKeyForm) == true
            {
                broker.report(.keyForm(form.text), of: topic.id)
            }
            update(topic.id) { $0.end(with: result, now: .now()) }
            state.wakeAll()
        }
    }

    func stop() {
        state.withLock { $0.isStopping = true }
        queue.stop(waitingMs: 250)
    }
}

extension TopicImage {
    /// A repair keeps only the newest row of a key, so it would lose what a merged table has in the others.
    fileprivate var adviceOnDivergence: String {
        guard !definition.isMerged else {
            return
                "Give its producers one serializer, and copy its changes from \(name)\(MergeInput.suffix) into a new merged table, which takes keys in only one encoding."
        }
        return
            "Give its producers one partitioner and one serializer, and name that partitioner in \(TopicSettings.partitionerName). "
            + "Then stop them, and run `strom topic repair-keys \(name)`."
    }
}
