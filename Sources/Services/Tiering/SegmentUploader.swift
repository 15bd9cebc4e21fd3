import ClusterBroker
import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaProtocol
import LogEngine
import LogTier
import ObjectStorage
import Syscalls
import Telemetry

/// Copies closed segments to the object store, and leaves out of the manifest what has expired there.
///
/// A leader runs a ``TierRound`` and then asks the controller to take the new pointer. Every replica confirms that the
/// store has a segment before retention deletes its own copy.
final class SegmentUploader: Sendable {
    private let store: any ObjectStore
    private let jobs: TierJobs
    private let log: Log
    private let requests: PointerRequests
    /// The partitions with a pointer that the controller has not taken yet, or took just now.
    private let pending = Lock<[ObjectIdentifier: TieredPartition]>([:])
    private let pendingGate: MetadataGate = MetadataGate()

    /// So many manifests are looked up before the first upload of a partition.
    private static let samples = 16

    init(_ store: any ObjectStore, _ jobs: TierJobs, _ log: Log) {
        self.store = store
        self.jobs = jobs
        self.log = log
        requests = PointerRequests(log)
    }

    /// Makes the next step of a partition due before the interval of uploads has passed.
    func addPending(_ partition: TieredPartition) {
        pending.withLock { $0[ObjectIdentifier(partition.replica)] = partition }
    }

    /// Does the next step of each pending partition.
    func proceedWithPending(on broker: BrokerCore, _ times: SchedulerRound) {
        let due = pending.withLock { Array($0.values) }
        guard !due.isEmpty, let times = pendingGate.pass(times, on: broker) else { return }
        for partition in due.sorted(by: { $0.replica.partition < $1.replica.partition }) {
            if !partition.awaitsPointer {
                pending.withLock { $0[ObjectIdentifier(partition.replica)] = nil }
            }
            proceed(with: partition, on: broker, times)
        }
    }

    /// Does the next step of a partition, if one is due.
    func proceed(with partition: TieredPartition, on broker: BrokerCore, _ times: SchedulerRound) {
        switch partition.takeStep(at: times.now, trustedTime: times.trustedTime) {
        case nil: return
        case .ask(let proposal): ask(for: proposal, of: partition, on: broker, now: times.wallTime)
        case .confirm(let tiered, let pointer, let start):
            jobs.runUpload { [weak broker, self] in
                do throws(ObjectStoreError) {
                    try partition.confirm(
                        pointer, from: start, in: tiered, at: times.now, backoff: jobs.backoff)
                } catch {
                    guard let broker, !broker.isStopping else { return }
                    log.warning(
                        "cannot read the manifest of a partition, or check its segments; they stay on the disk",
                        ["partition": "\(partition.replica.partition)", "reason": error.reason])
                }
            }
        case .round(let round, let epoch):
            let image = broker.image
            let expirationMs = broker.settings.configuration(in: image).transactions
                .producerExpirationMs
            jobs.runUpload { [weak broker, self] in
                let result = Result { () throws(TierFailure) in
                    if round.isFirst { try checkIsStore(of: image) }
                    return try round.run(
                        now: times.trustedTime,
                        producerExpirationMs: expirationMs, throttle: jobs.throttleUpload)
                }
                guard let broker else { return }
                end(result, of: partition, in: epoch, on: broker, now: times.wallTime)
            }
        }
    }

    private func end(
        _ result: Result<TierPointer?, TierFailure>, of partition: TieredPartition,
        in epoch: LeaderEpoch, on broker: BrokerCore, now: Timestamp
    ) {
        if case .failure(let failure) = result, !broker.isStopping,
            partition.replica.status.isOnline
        {
            log.warning(
                "cannot copy segments to the object store; trying again later",
                ["partition": "\(partition.replica.partition)", "reason": failure.reason])
        }
        let proposal = partition.end(result, in: epoch, at: broker.clock(), backoff: jobs.backoff)
        if let proposal { ask(for: proposal, of: partition, on: broker, now: now) }
    }

    /// Asks the controller to take a pointer.
    ///
    /// The next images tell whether it did.
    private func ask(
        for proposal: TierCopying.Proposal, of partition: TieredPartition, on broker: BrokerCore,
        now: Timestamp
    ) {
        addPending(partition)
        requests.send(proposal, of: partition.replica, from: broker, now: now)
    }

    /// Refuses a store that lacks what the cluster has put there, such as a file system that is not mounted.
    ///
    /// A partition with a pointer notices that by its own objects.
    private func checkIsStore(of image: MetadataImage) throws(TierFailure) {
        let known = image.someTieredPartitions(atMost: Self.samples)
        for (folder, pointer) in known {
            do throws(ObjectStoreError) {
                _ = try TierObjects(in: folder, of: store).manifest(pointer)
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

extension MetadataImage {
    /// At most so many of the partitions that the object store has, and four of a topic.
    fileprivate func someTieredPartitions(atMost count: Int) -> [(TierFolder, TierPointer)] {
        guard let name = tierName else { return [] }
        var found: [(TierFolder, TierPointer)] = []
        for topic in topics.all where found.count < count {
            let limit = min(found.count + 4, count)
            for (number, partition) in topic.allPartitions.enumerated() where found.count < limit {
                guard let pointer = partition.tier else { continue }
                let index = PartitionIndex(rawValue: Int32(number))
                found.append(
                    (TierFolder(cluster: name, topicID: topic.id, partition: index), pointer))
            }
        }
        return found
    }
}
