import ClusterAlerts
import ClusterController
import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaMessages
import KafkaProtocol
import LogEngine
import LogTier
import ObjectStorage
import Syscalls
import Telemetry

/// Copies of closed segments go to the object store, and what has expired there is left out.
extension LocalBroker {
    static func tierTasks(_ configuration: BrokerConfiguration) -> [PeriodicTask] {
        [
            PeriodicTask(everyMs: TieringConfiguration(configuration.layers).intervalMs) {
                broker, round in
                guard let tier = broker.reconciler.tier else { return }
                tier.configure(
                    TieringConfiguration(
                        broker.image.layers(
                            ofBroker: broker.nodeID, given: configuration.layers.given)))
                for replica in broker.replicas.inUse {
                    broker.proceed(with: replica, in: tier, round)
                }
                broker.compactInTier(tier, now: round.trustedTime)
            },
            tierSweepTask, HistoryCheck.task, CatalogWriter.task(configuration),
            PeriodicTask { broker, round in
                guard let tier = broker.reconciler.tier else { return }
                tier.tidyCache(at: round.now)
                tier.reviewLostObjects(against: broker.image, at: round.now)
                let pending = tier.pending.withLock { Array($0.values) }
                for replica in pending.sorted(by: { $0.partition < $1.partition }) {
                    if !replica.awaitsTierPointer {
                        tier.pending.withLock { $0[ObjectIdentifier(replica)] = nil }
                    }
                    broker.proceed(with: replica, in: tier, round)
                }
            },
        ]
    }

    /// Does the next step of a partition, if one is due.
    private func proceed(with replica: Replica, in tier: BrokerTier, _ times: SchedulerRound) {
        let step = replica.takeTierStep(at: times.now, trustedTime: times.trustedTime)
        switch step {
        case nil: return
        case .ask(let proposal): ask(for: proposal, of: replica, in: tier, now: times.wallTime)
        case .confirm(let log, let pointer, let start):
            tier.run { [weak self] in
                do throws(ObjectStoreError) {
                    try replica.confirm(
                        pointer, from: start, in: log, at: times.now, restMs: tier.restMs(after:))
                } catch {
                    guard let self, !isStopping else { return }
                    brokerLog.log.warning(
                        "cannot read the manifest of a partition, or check its segments; they stay on the disk",
                        ["partition": "\(replica.partition)", "reason": error.reason])
                }
            }
        case .round(let round, let epoch):
            let image = image
            let expirationMs = configuration(in: image).transactions.producerExpirationMs
            tier.run { [weak self] in
                let result = Result { () throws(TierFailure) in
                    if round.isFirst { try tier.checkIsStore(of: image) }
                    return try round.run(
                        now: times.trustedTime, inPages: image.tierVersion >= 2,
                        producerExpirationMs: expirationMs
                    ) { tier.pace($0) }
                }
                self?.end(result, of: replica, in: epoch, tier, now: times.wallTime)
            }
        }
    }

    private func end(
        _ result: Result<TierPointer?, TierFailure>, of replica: Replica,
        in epoch: LeaderEpoch, _ tier: BrokerTier, now: Timestamp
    ) {
        if case .failure(let failure) = result, !isStopping {
            brokerLog.log.warning(
                "cannot copy segments to the object store; trying again later",
                ["partition": "\(replica.partition)", "reason": failure.reason])
        }
        let proposal = replica.end(
            result, in: epoch, at: clock(), restMs: tier.restMs(after:))
        if let proposal { ask(for: proposal, of: replica, in: tier, now: now) }
    }

    /// Asks the controller to take a pointer.
    ///
    /// The next images tell whether it did.
    private func ask(
        for proposal: TierCopying.Proposal, of replica: Replica, in tier: BrokerTier,
        now: Timestamp
    ) {
        tier.pending.withLock { $0[ObjectIdentifier(replica)] = replica }
        let request = AlterPartitionRequest(proposal, of: replica, by: nodeID, epoch: epoch)
        let take = { @Sendable [brokerLog] (response: AlterPartitionResponse?) in
            let code = response?.topics.first?.partitions.first?.errorCode ?? 0
            guard ErrorCode(rawValue: code) == .unsupportedVersion else { return }
            brokerLog.log.warning(
                "cannot copy segments to the object store before all nodes of the cluster support it",
                ["partition": "\(replica.partition)"])
        }
        guard controller.isActive else {
            return member.ask(request, of: quorum) { take(try? $0.get()) }
        }
        take(try? controller.alterPartitions(request, now: now).value)
    }
}

extension BrokerTier {
    /// So many manifests are looked up.
    private static let samples = 16

    /// Refuses a store that lacks what the cluster has put there, such as a file system that is not mounted.
    ///
    /// A partition with a pointer notices that by its own objects.
    fileprivate func checkIsStore(of image: MetadataImage) throws(TierFailure) {
        let known = image.someTieredPartitions(atMost: Self.samples)
        for (folder, pointer) in known {
            do throws(ObjectStoreError) {
                _ = try TierObjects(in: folder, of: tier.store).manifest(pointer)
                return
            } catch {
                guard error.isLoss else { throw .store(error) }
            }
        }
        guard !known.isEmpty else { return }
        throw .store(
            .refused("the store lacks the manifests of other partitions; check strom.tier"))
    }
}

extension AlterPartitionRequest {
    fileprivate init(
        _ proposal: TierCopying.Proposal, of replica: Replica, by broker: Int32, epoch: Int64
    ) {
        self.init()
        brokerId = broker
        brokerEpoch = epoch
        var partition = Topics.Partitions()
        partition.partitionIndex = replica.partition.partition.rawValue
        partition.leaderEpoch = proposal.leaderEpoch.rawValue
        partition.partitionEpoch = replica.partitionEpoch
        partition.tierPointer = proposal.pointer?.bytes ?? []
        var topic = Topics()
        topic.topicId = replica.topicID
        topic.partitions = [partition]
        topics = [topic]
    }
}
