import Balancing
import ClusterMetadata
import Configuration
import KafkaMessages
import Syscalls

/// What the brokers have told the controller of their disks and partitions.
///
/// The answer to a report has the averages, and the next report brings them back. So they outlive a controller without
/// being written anywhere.
struct LoadReports {
    struct Disks {
        let epoch: Int64
        let time: Instant
        let capacity: Int64
        /// Negative if a disk is fuller than the balancer may make it.
        let room: Int64
    }

    private var topicsVersion: Int64 = -1
    private var disks: [Int32: Disks] = [:]
    /// The size is -1 until a leader has told it.
    private(set) var partitions: [PartitionKey: (size: Int64, load: PartitionLoad)] = [:]

    /// About what it takes in memory.
    var byteCount: Int { partitions.capacity * 80 }

    /// The last report of a broker's present incarnation; nil if it has missed several.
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
        if report.isLast {
            disks[report.brokerId] = Disks(
                epoch: report.brokerEpoch, time: now, capacity: report.capacityBytes,
                room: max(report.roomBytes, -1))
        }
        var response = ReportLoadResponse()
        response.loads = report.replicas.map { replica in
            var answer = ReportLoadResponse.Loads()
            let key = PartitionKey(topic: replica.topicId, partition: replica.partition)
            guard let partition = image.topics[partition: key] else { return answer }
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
            (answer.traffic, answer.peakBytes) = (Int64(load.traffic), Int64(load.peakBytes))
            answer.measuredMs = load.measuredMs
            return answer
        }
        return response
    }

    mutating func forgetDeleted(in image: MetadataImage) {
        guard image.topicsVersion != topicsVersion else { return }
        topicsVersion = image.topicsVersion
        for key in partitions.keys.filter({ image.topics[$0.topic] == nil }) {
            partitions[key] = nil
        }
    }
}
