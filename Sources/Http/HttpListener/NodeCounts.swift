import ClusterBroker
import KafkaMessages
import Syscalls
import Telemetry

/// A node's counters at one moment; the difference of two gives a sample of its history.
struct NodeCounts {
    let time: Instant
    var requests: Int = 0
    var fetchedBytes: Int = 0
    var logBytes: Int64 = 0
    /// The appends of each replica, kept apart so that deleting a replica does not lower the rates.
    var appended: [ObjectIdentifier: (records: Int64, bytes: Int64)] = [:]
    /// How long all Produce requests took on their loop, and how long some then waited for disks and replicas.
    var served: Histogram = Histogram()
    var waited: Histogram = Histogram()

    init(at time: Instant) { self.time = time }

    func sample(since before: NodeCounts) -> NodeHistory.Sample {
        let seconds = Double(max(time.milliseconds(since: before.time), 1)) / 1000
        var sample = NodeHistory.Sample()
        sample.requests = Double(requests - before.requests) / seconds
        sample.bytesOut = Double(fetchedBytes - before.fetchedBytes) / seconds
        sample.logBytes = logBytes
        for (replica, now) in appended {
            let old = before.appended[replica] ?? (0, 0)
            sample.recordsIn += Double(max(now.records - old.records, 0)) / seconds
            sample.bytesIn += Double(max(now.bytes - old.bytes, 0)) / seconds
        }
        sample.produceMedianMicros = latencyMicros(0.5, since: before)
        sample.produceTailMicros = latencyMicros(0.99, since: before)
        return sample
    }

    /// Estimates a quantile of the Produce latency as the upper bound of its bucket; returns -1 without requests.
    ///
    /// A request that has waited counts with its wait, and any other with its time on the loop.
    private func latencyMicros(_ share: Double, since before: NodeCounts) -> Int64 {
        let all = served.count - before.served.count
        let slow = waited.count - before.waited.count
        guard all > 0 || slow > 0 else { return -1 }
        let quick = all > slow ? Double(all - slow) / Double(all) : 0
        let steps = [served, before.served, waited, before.waited].map(\.cumulative)
        let found = steps[0].indices.first { step in
            let counts = steps.map { $0.isEmpty ? 0 : Double($0[step].count) }
            return quick * (counts[0] - counts[1]) + counts[2] - counts[3] >= share
                * Double(max(all, slow))
        }
        return (found.map { steps[0][$0] } ?? steps[0].last).map { Int64($0.bound * 1e6) } ?? -1
    }
}
