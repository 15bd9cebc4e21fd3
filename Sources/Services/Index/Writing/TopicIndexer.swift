import Bytes
import ClusterBroker
import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaProtocol
import KeyStores
import LogEngine
import Syscalls
import Telemetry

/// Keeps the index of one topic up with this broker's replicas.
final class TopicIndexer {
    let topic: Uuid
    private let name: String
    private let keys: IndexKeys
    private let work: IndexWork
    private(set) var marks: TopicMarks
    private let finder: TermFinder?
    /// The partitions that the broker hosts; they take turns in being the first of a round.
    private var hosted: [Int32] = []
    private var turn: Int = 0
    private var sweep: Sweep = Sweep()
    private var cleanedInTier: [Int32: Offset] = [:]
    private var firstPasses: [Int32: FirstPass] = [:]

    init(_ topic: TopicImage, _ marks: TopicMarks, _ work: IndexWork) {
        (self.topic, name, keys) = (topic.id, topic.name, IndexKeys(topic.id))
        (self.marks, self.work) = (marks, work)
        finder = marks.fields.isEmpty ? nil : TermFinder(marks.fields, of: topic.name)
    }

    /// Takes what a new image says; `setting` has the same fields as before.
    func host(_ partitions: [Int32], setting: String) {
        (hosted, marks.setting) = (partitions, setting)
        for partition in Set(marks.partitions.keys).subtracting(partitions) { abandon(partition) }
    }

    /// Lets compaction go on without the index.
    func end(on broker: BrokerCore) {
        for partition in hosted {
            broker.replica(of: topic, partition)?.holdTombstones(from: nil)
            work.note(nil, of: "\(name)-\(partition)")
        }
    }

    /// Writes a batch of records and one of the sweep; returns whether there is more to do at once.
    func proceed(on broker: BrokerCore, wake: @escaping @Sendable () -> Void) throws(KeyStoreError)
        -> Bool
    {
        let store = try work.store.open()
        var (changes, hasMore) = (IndexChanges(keys, store), false)
        for _ in hosted where changes.wantsMore {
            turn = (turn + 1) % hosted.count
            if follow(hosted[turn], on: broker, into: &changes, wake) { hasMore = true }
        }
        if !changes.wantsMore { hasMore = true }
        try commit(changes)
        changes = IndexChanges(keys, store)
        let known = marks.partitions
        try sweep.proceed(&marks, keys, store, into: &changes, now: broker.clock()) {
            known[$0.partition]?.counts($0) == true && !hasLeftTier($0, on: broker)
        }
        try commit(changes)
        return hasMore || sweep.isUnderWay
    }

    /// The tier does not tell which tombstones it has purged, so their age decides.
    private func hasLeftTier(_ entry: IndexEntry, on broker: BrokerCore) -> Bool {
        guard entry.isTombstone, entry.offset < cleanedInTier[entry.partition] ?? .zero,
            let replica = broker.replica(of: topic, entry.partition)
        else { return false }
        return entry.timestamp < broker.wallTime.rawValue - replica.configuration.deleteRetentionMs
    }

    private func commit(_ changes: IndexChanges) throws(KeyStoreError) {
        if let failure = changes.failure { throw failure }
        guard !changes.batch.shapes.isEmpty || marks != work.store.view.topics[topic] else {
            return
        }
        try work.store.commit(changes.batch, marks, of: topic)
        work.count(.records, changes.recordCount)
    }

    private func abandon(_ partition: Int32) {
        work.store.withdraw(partition, of: topic)
        work.note(nil, of: "\(name)-\(partition)")
        marks.partitions[partition] = nil
        marks.litter += 1
    }

    /// The mark of the partition's run, which is a new one unless the log continues the last.
    private func run(of partition: Int32, in log: StableRecords, of replica: Replica, now: Instant)
        -> PartitionMark
    {
        if var mark = marks.partitions[partition] {
            if mark.isFirstPass {
                mark.isFirstPass =
                    firstPasses[partition]?.lasts(
                        cleanedInTier: log.cleanedInTier,
                        retentionMs: replica.configuration.deleteRetentionMs, now: now) ?? false
            }
            guard !mark.continues(in: log) else { return mark }
            work.log.info(
                "building an index again, because its log has changed",
                ["partition": "\(name)-\(partition)"])
            work.count(.rebuilds, 1)
            abandon(partition)
        }
        firstPasses[partition] = FirstPass(cleanedInTier: log.cleanedInTier, now: now)
        return marks.begin(partition, in: log)
    }

    /// Adds a page of a partition; returns whether another one can follow at once.
    private func follow(
        _ partition: Int32, on broker: BrokerCore, into changes: inout IndexChanges,
        _ wake: @escaping @Sendable () -> Void
    ) -> Bool {
        let anchor = marks.partitions[partition]?.anchor ?? PartitionMark.noAnchor
        guard let replica = broker.replica(of: topic, partition),
            let log = replica.stableRecords(since: anchor), log.hasAnchor != nil
        else { return false }
        var mark = run(of: partition, in: log, of: replica, now: broker.clock())
        let cleaned = cleanedInTier.updateValue(log.cleanedInTier, forKey: partition) ?? .zero
        if log.start != mark.start || log.purge != mark.purge || cleaned != log.cleanedInTier {
            marks.litter += 1
        }
        let before = mark.next
        mark.follow(log)
        defer { marks.partitions[partition] = mark }
        do throws(LogSetback) {
            if mark.next < log.end, try !read(replica, log, &mark, into: &changes) {
                try finder?.askRegistry(for: mark.run, before: log.end, on: broker, wake)
            }
        } catch {
            if case .lasting(let reason) = error {
                work.note(reason, of: "\(name)-\(partition)")
                replica.holdTombstones(from: nil)
                return false
            }
        }
        replica.holdTombstones(from: mark.next)
        if mark.next > before { work.note(nil, of: "\(name)-\(partition)") }
        if mark.next >= max(log.end, log.cleanedInTier) { mark.isFirstPass = false }
        return mark.next > before && mark.next < log.end
    }

    /// Returns false if it has stopped at a record whose schema is not known.
    private func read(
        _ replica: Replica, _ log: StableRecords, _ mark: inout PartitionMark,
        into changes: inout IndexChanges
    ) throws(LogSetback) -> Bool {
        guard work.store.mayGrow else { throw .lasting("the disk of the index is nearly full") }
        let page = try StablePage(
            of: replica, log, at: mark.next, maxBytes: IndexChanges.usualBytes)
        var knowsSchemas = true
        mark.next = try page.read { [mark] record, header, offset in
            guard changes.hasRoom else { return false }
            let terms = finder?.terms(of: record, at: offset, inRun: mark.run)
            knowsSchemas = finder == nil || terms != nil
            if knowsSchemas { changes.add(record, of: header, mark, terms: terms) }
            return knowsSchemas
        }
        return knowsSchemas
    }
}
