import Balancing
import ClusterMetadata
import Configuration
import KafkaMessages
import Syscalls

/// The latest reports of the brokers about their disks and partitions, kept by the active controller.
///
/// The response to a report carries the averages, and the broker sends them back with its next report. So a new
/// controller recovers them, although they are never written to a disk.
struct LoadReports {
    struct Disks {
        let epoch: Int64
        let time: Instant
        let capacity: Int64
        /// Negative if a disk is fuller than the balancer may make it.
        let room: Int64
        /// The topics at the time of the report.
        fileprivate let topics: TopicTable
        /// The sizes of the broker's replicas that were not in sync.
        fileprivate let copied: [PartitionKey: Int64]

        /// Returns the bytes that a broker's replica of a log of this size needs beyond what ``room`` has counted.
        ///
        /// This includes a move that has begun and ended since the report.
        func uncounted(_ key: PartitionKey, size: Int64, on broker: Int32) -> Int64 {
            if let copied = copied[key] { return DiskRoom.rest(of: size, copied: copied) }
            return topics[partition: key]?.isr.contains(broker) == true
                ? 0 : DiskRoom.footprint(of: size)
        }
    }

    private var topicsVersion: Int64 = -1
    private var disks: [Int32: Disks] = [:]
    /// ``Disks/copied`` of the reports whose last piece has not come.
    private var copied: [Int32: [PartitionKey: Int64]] = [:]
    /// The size and load of each partition; the size is -1 until a leader has reported it.
    private(set) var partitions: [PartitionKey: (size: Int64, load: PartitionLoad)] = [:]

    /// About what it takes in memory.
    var byteCount: Int { partitions.capacity * 80 }

    /// Returns the last report of a broker's current incarnation; nil if it is older than three intervals.
    ///
    /// Two more seconds allow for a report that is late.
    func disks(of broker: BrokerImage, _ settings: BalanceConfiguration, at now: Instant) -> Disks?
    {
        guard let last = disks[broker.id], last.epoch == broker.epoch,
            now.milliseconds(since: last.time) <= 3 * settings.intervalMs + 2000
        else { return nil }
        return last
    }

    mutating func note(
        _ report: ReportLoadRequest, in image: MetadataImage, windowMs: Int64, at now: Instant
    ) -> ReportLoadResponse {
        var response = ReportLoadResponse()
        response.loads = report.replicas.map { replica in
            var answer = ReportLoadResponse.Loads()
            let key = PartitionKey(topic: replica.topicId, partition: replica.partition)
            guard let partition = image.topics[partition: key] else { return answer }
            if !partition.isr.contains(report.brokerId), replica.sizeBytes >= 0 {
                copied[report.brokerId, default: [:]][key] = replica.sizeBytes
            }
            var (size, load) = partitions[key] ?? (-1, PartitionLoad())
            if replica.measuredMs > load.measuredMs {
                load = PartitionLoad(
                    traffic: replica.traffic, peakBytes: max(replica.peakBytes, size),
                    measuredMs: replica.measuredMs)
            }
            if partition.leader == report.brokerId, replica.sizeBytes >= 0 {
                load.note(
                    size: replica.sizeBytes, written: replica.writtenBytes, inMs: replica.elapsedMs,
                    windowMs: windowMs)
                size = min(replica.sizeBytes, Int64(load.peakBytes))
            }
            partitions[key] = (size, load)
            answer.traffic = Int64(load.traffic)
            answer.peakBytes = Int64(load.peakBytes)
            answer.measuredMs = load.measuredMs
            return answer
        }
        if report.isLast {
            let copied = copied.removeValue(forKey: report.brokerId) ?? [:]
            disks[report.brokerId] = Disks(
                epoch: report.brokerEpoch, time: now, capacity: report.capacityBytes,
                room: max(report.roomBytes, -1), topics: image.topics, copied: copied)
        }
        return response
    }

    mutating func forgetDeleted(in image: MetadataImage) {
        guard image.topicsVersion != topicsVersion else { return }
        topicsVersion = image.topicsVersion
        for key in partitions.keys.filter({ image.topics[$0.topic] == nil }) {
            partitions[key] = nil
        }
        // Each report keeps an old table of topics alive, so those of fenced brokers are dropped.
        disks = disks.filter { image.brokers[$0.key]?.isFenced == false }
    }
}
