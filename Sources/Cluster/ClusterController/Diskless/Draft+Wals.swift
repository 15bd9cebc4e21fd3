import Bytes
import ClusterMetadata
import Configuration
import KafkaMessages

/// The leaders of diskless partitions, and their write-ahead logs.
///
/// A leader acknowledges records without asking any other node. So its epoch may end in only two ways: it resigns and
/// names its objects, or its whole WAL is closed, and the seal names them. Either way the partition gets a span.
extension Draft {
    /// Opens and closes WALs as the brokers come and go, and finds leaders for the partitions that need one.
    ///
    /// The broker `absent` is about to be fenced. With `spreads`, leaders also hand over to brokers that suit better.
    ///
    /// - Returns: whether changes remain for another batch.
    mutating func arrangeDiskless(without absent: Int32? = nil, spreads: Bool = false) -> Bool {
        guard image.usesWals else { return false }
        arrangeWals(without: absent)
        var placement: DisklessPlacement = disklessPlacement
        // Partitions that move together wait for each other's replay.
        var movesLeft: Int = spreads ? 200 : 0
        for topic in image.disklessTopics {
            let candidates: [Int32] = placement.candidates(for: topic)
            // A new leader builds its index anew, which even numbers are not worth.
            let isPinned: Bool = topic.definition.isPinned || topic.definition.index != nil
            for (index, partition) in topic.allPartitions.enumerated() {
                guard let state = partition.diskless, state.lostObject == nil else { continue }
                guard room > 2 else { return true }
                let key = PartitionKey(topic: topic.id, partition: Int32(index))
                let host: Int32 = partition.nextHost
                guard image.wals[state.wal]?.isOpen == true else {
                    endEpoch(of: key)
                    let keepsHost: Bool = placement.canLead(host)
                    lead(
                        key,
                        on: keepsHost
                            ? host : placement.place(in: topic.id, from: host, among: candidates))
                    continue
                }
                // The next leader of a partition with spans would begin their replay again.
                let mayMove: Bool =
                    movesLeft > 0 && state.spans.isEmpty && !(isPinned && candidates.contains(host))
                guard state.successor == nil, mayMove || !placement.canLead(host) else { continue }
                let next: Int32 = placement.place(in: topic.id, from: host, among: candidates) ?? -1
                guard next != host else { continue }
                handOver(key, to: next)
                movesLeft -= 1
            }
        }
        forgetUnusedWals()
        return false
    }

    var disklessPlacement: DisklessPlacement {
        let cordoned: [Int32] = image.brokers.values.filter(\.isCordoned).map(\.id)
        return DisklessPlacement(
            image,
            avoiding: unwritableBrokers.union(image.demotedNodes + cordoned + unreachableBrokers))
    }

    // MARK: WALs

    /// Closes the WALs of processes that are out of the cluster, and opens one for each broker that can write it.
    mutating func arrangeWals(without absent: Int32? = nil) {
        for wal in image.sortedWals {
            let broker: BrokerImage? = wal.broker == absent ? nil : image.brokers[wal.broker]
            if broker?.incarnation != wal.incarnation || broker?.isFenced == true { close(wal.id) }
        }
        for broker in image.liveBrokers
        where broker.isUsable && broker.id != absent && image.openWal(of: broker.id) == nil
            && !failingWriters.contains(broker.incarnation)
        {
            add(WalImage(.random(using: &random), of: broker).record)
        }
    }

    mutating func close(_ id: Uuid) {
        guard var wal = image.wals[id], wal.isOpen else { return }
        wal.isOpen = false
        add(wal.record)
    }

    private mutating func forgetUnusedWals() {
        guard image.wals.values.contains(where: { $0.seal != nil }) else { return }
        let needed: [Uuid: Int64] = image.firstNeededObjects
        for wal in image.sortedWals where needed[wal.id] == nil && room > 1 {
            let record: RemoveWalRecord = .init(walId: wal.id)
            add(.removeWal(record))
        }
    }

    // MARK: Partitions

    /// Ends the epoch of the leader, if there is one.
    ///
    /// `objects` are those that the leader has named in its resignation. Without them its WAL is closed.
    mutating func endEpoch(
        of key: PartitionKey, with objects: Range<Int64>? = nil,
        lostObject: DisklessImage.LostObject? = nil
    ) {
        guard var partition = image.partition(key), let state = partition.diskless,
            let wal = image.wals[state.wal]
        else { return }
        if objects == nil { close(wal.id) }
        let span = WalSpan(
            of: wal.id, epoch: partition.leaderEpoch, first: objects?.lowerBound ?? wal.floor,
            end: objects?.upperBound)
        partition.leader = -1
        partition.diskless = DisklessImage(
            spans: state.spans.filter { image.objects(of: $0)?.isEmpty != true } + [span],
            successor: state.successor, lostObject: lostObject)
        change(key, to: partition)
    }

    /// Gives a partition without a leader to a broker with an open WAL.
    private mutating func lead(_ key: PartitionKey, on broker: Int32?) {
        guard let broker, let wal = image.openWal(of: broker), var partition = image.partition(key)
        else { return }
        partition.replicas = [broker]
        partition.isr = [broker]
        partition.leader = broker
        partition.directories = [image.directoryOfNewReplica(on: broker)]
        partition.diskless = DisklessImage(wal: wal.id, spans: partition.diskless?.spans ?? [])
        change(key, to: partition)
    }

    /// Asks the leader to resign.
    ///
    /// It may do so at any time from now on, so the request is never taken back.
    mutating func handOver(_ key: PartitionKey, to successor: Int32) {
        guard var partition = image.partition(key), let state = partition.diskless else { return }
        partition.diskless = state.handingOver(to: successor)
        change(key, to: partition)
    }

    mutating func change(_ key: PartitionKey, to new: PartitionImage) {
        guard let old = image.partition(key),
            let record = PartitionChangeRecord(
                from: old, to: new, of: key.partition, topic: key.topic)
        else { return }
        add(.partitionChange(record))
    }
}

extension DisklessImage {
    /// The state in which the leader is asked to resign.
    func handingOver(to successor: Int32) -> DisklessImage {
        DisklessImage(wal: wal, spans: spans, successor: successor, lostObject: lostObject)
    }
}
