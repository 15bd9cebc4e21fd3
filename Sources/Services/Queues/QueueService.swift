package import ClusterBroker
package import ClusterGroups
package import ClusterMetadata
package import ClusterReplication
package import ClusterShares
package import Configuration
import KafkaProtocol
import LogEngine
package import Syscalls
package import Telemetry

/// What all share partitions of a broker use.
struct QueueContext: Sendable {
    let clock: @Sendable () -> Instant
    let memory: MemoryLedger
    let log: Log
    let deadLetters: DeadLetterWriter
    let meter: QueueMeter = QueueMeter()
}

/// Delivers the records of the partitions that this broker leads to share groups (KIP-932).
package final class QueueService: Service {
    package let sessions: ShareSessions
    private let partitions = Lock<[SharePartitionKey: SharePartition]>([:])
    private let context: QueueContext
    private let search: DeadLetterSearch = DeadLetterSearch()
    private let nodeID: Int32

    /// A share partition is forgotten when nobody has used it for so long.
    private static let idleMs: Int64 = 60_000

    package static var factory: ServiceFactory {
        ServiceFactory(metrics: QueueMeter.metrics) {
            $0.configuration.roles.isBroker ? QueueService($0) : nil
        }
    }

    private init(_ context: ServiceContext) {
        nodeID = context.configuration.nodeID
        sessions = ShareSessions(
            limit: context.configuration.shares.maxShareSessions, context.memory)
        self.context = QueueContext(
            clock: context.clock, memory: context.memory, log: context.log,
            deadLetters: DeadLetterWriter(context.execution))
    }

    deinit { context.deadLetters.cancelTasks() }

    // MARK: Share partitions

    /// The share partition, if a consumer has fetched from it in the present leader epoch.
    package func partition(_ key: SharePartitionKey, _ rules: DeliveryRules, now: Instant)
        -> SharePartition?
    {
        guard let known = partitions.withLock({ $0[key] }) else { return nil }
        guard !known.use(rules, now: now) else { return known }
        remove(known, now: now)
        return nil
    }

    /// The share partition of a replica that leads; a new one loads its state at the first call of `proceed`.
    package func open(
        _ key: SharePartitionKey, of replica: Replica, _ rules: DeliveryRules,
        on broker: LocalBroker, now: Instant
    ) throws(ShareFailure) -> SharePartition {
        if let known = partition(key, rules, now: now), known.replica === replica { return known }
        guard
            context.memory.mayKeep(
                SharePartition.byteCount(of: key), in: .shares, isNew: false)
        else { throw .noMemory }
        // The new partition notes the log's end, which is too low during a replay.
        guard !replica.awaitsReplay else { throw ShareFailure(.notLeaderOrFollower) }
        let new = SharePartition(
            key, of: replica, rules, on: broker, context)
        guard replica.obstacle(inEpoch: new.leaderEpoch) == nil else {
            throw ShareFailure(.notLeaderOrFollower)
        }
        return partitions.withLock { partitions in
            if let other = partitions[key], other.replica === replica { return other }
            partitions[key] = new
            return new
        }
    }

    private func remove(_ partition: SharePartition, now: Instant) {
        partition.close(now: now)
        partitions.withLock { if $0[partition.key] === partition { $0[partition.key] = nil } }
    }

    // MARK: Sessions

    /// Ends a consumer's session, and releases its records.
    package func endSession(
        of consumer: ShareConsumerID, on connection: ObjectIdentifier? = nil, now: Instant
    ) {
        guard let session = sessions.remove(consumer, on: connection) else { return }
        for partition in openPartitions(of: consumer, session) {
            partition.withLock { $0.state.inFlight?.release(allOf: session.owner, now: now) }
            partition.proceed(now: now)
        }
    }

    /// Ends the sessions that a connection has begun.
    package func endSessions(on connection: ObjectIdentifier, now: Instant) {
        for consumer in sessions.using(connection).keys {
            endSession(of: consumer, on: connection, now: now)
        }
    }

    /// Extends the locks of the consumers that use a connection, because the broker will not read it for so long.
    package func extendLocks(on connection: ObjectIdentifier, byMilliseconds milliseconds: Int64) {
        for (consumer, session) in sessions.using(connection) {
            for partition in openPartitions(of: consumer, session) {
                partition.withLock {
                    $0.state.inFlight?.extendLocks(of: session.owner, byMilliseconds: milliseconds)
                }
            }
        }
    }

    private func openPartitions(of consumer: ShareConsumerID, _ session: ShareSession)
        -> [SharePartition]
    {
        session.targets.compactMap { target in
            partitions.withLock { $0[SharePartitionKey(consumer, target)] }
        }
    }

    // MARK: Service

    package func tasks(of broker: BrokerCore) -> [PeriodicTask] {
        [
            PeriodicTask { [self] _ in maintain(on: broker, now: broker.clock()) },
            PeriodicTask(everyMs: 500) { [self] _ in search.proceed { [self] in load($0, on: $1) }
            },
        ]
    }

    package func attach(to broker: LocalBroker) { search.attach(to: broker) }

    package func follow(
        _ replica: Replica, _ partition: PartitionImage, _ configuration: TopicConfiguration,
        in image: MetadataImage
    ) {
        guard partition.leader == nodeID, image.topics[TopicName.shareGroupState] != nil,
            !TopicName.isInternal(replica.partition.topic)
        else { return }
        search.add(
            PartitionKey(topic: replica.topicID, partition: replica.partition.partition.rawValue),
            in: image)
        guard !image.usesOwnRecords,
            partition.leaderRecoveryState == PartitionImage.isRecovering
        else { return }
        // A leader of Apache Kafka stores no epochs with a group's state, so the two logs cannot be compared.
        context.log.warning(
            "after this unclean election, share groups can miss the records at reused offsets; reset them",
            ["partition": "\(replica.partition)"])
    }

    /// Loads a share partition without a consumer, and returns false if its leader is not ready.
    private func load(_ key: SharePartitionKey, on broker: LocalBroker) -> Bool {
        let now: Instant = context.clock()
        let settings = ShareGroupSettings(
            of: key.groupID, in: broker.image, broker.configuration)
        guard broker.image.closure(ofGroupsIn: key.topicID) == nil,
            let replica = broker.core.replica(of: key.topicID, key.partition),
            let partition = try? open(
                key, of: replica, DeliveryRules(settings), on: broker, now: now)
        else { return false }
        partition.proceed(now: now)
        return true
    }

    /// Ends locks, repeats calls, has dead letters written, and forgets what is not needed.
    private func maintain(on broker: BrokerCore, now: Instant) {
        var alerts = QueueAlerts()
        for partition in partitions.withLock({ Array($0.values) }) {
            let (isOver, isIdle, hasLetters) = partition.withLock { shared in
                alerts.note(shared.state, of: partition.key.groupID, now: now)
                let isUnused =
                    shared.state.isIdle && now.milliseconds(since: shared.lastUse) > Self.idleMs
                return (
                    isUnused || shared.state.failure != nil,
                    shared.state.isIdle && shared.state.callFailure == nil,
                    shared.state.wantsDeadLetters(now: now)
                )
            }
            if isOver || partition.replica.obstacle(inEpoch: partition.leaderEpoch) != nil {
                remove(partition, now: now)
            } else if !isIdle {
                partition.proceed(now: now)
                if hasLetters { context.deadLetters.add(partition, on: broker) }
            }
        }
        broker.alerts.set(Array(alerts.byGroup.values), of: .failingQueue, log: context.log)
    }

    package func writeMetrics(of broker: BrokerCore, to page: inout MetricsPage) {
        context.meter.write(
            sessions: sessions.count, partitions: partitions.withLock { $0.count }, to: &page)
    }

    package func stop() {
        context.deadLetters.stop()
        for partition in partitions.withLock({ Array($0.values) }) {
            remove(partition, now: context.clock())
        }
    }
}

extension SharePartitionKey {
    package init(_ consumer: ShareConsumerID, _ target: ShareTarget) {
        self.init(groupID: consumer.groupID, topicID: target.topicID, partition: target.partition)
    }
}

extension DeliveryRules {
    package init(_ settings: ShareGroupSettings) {
        self.init(
            lockMs: settings.recordLockDurationMs, deliveryLimit: settings.deliveryCountLimit,
            maxLocks: Int64(settings.partitionMaxRecordLocks),
            backoffMs: min(settings.retryBackoffMs, Int64(Int32.max)),
            maxBackoffMs: min(settings.retryBackoffMaxMs, Int64(Int32.max)),
            hasDeadLetters: settings.deadLetterTopic != nil,
            readsCommitted: settings.readsCommitted, beginsAtEnd: settings.offsetReset == .latest,
            allowsRenewal: settings.allowsRenewal)
    }
}
