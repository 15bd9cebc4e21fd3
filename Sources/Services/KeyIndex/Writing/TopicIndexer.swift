import Bytes
import ClusterBroker
import ClusterMetadata
import ClusterReplication
import Configuration
import Fields
import KafkaProtocol
import KeyValueStores
import KeyedService
import KeyedTables
import LogEngine
import SchemaFormats
import ServiceMessages
import ServiceToolkit
import Syscalls
import Telemetry

/// Keeps the index of one topic up with this broker's replicas.
final class TopicIndexer {
    let topic: Uuid
    let job: TableJob
    private let name: String
    private let keys: IndexKeys
    private let context: IndexContext
    private(set) var checkpoint: IndexCheckpoint
    private let schemas: TopicSchemas
    private var finder: TermFinder
    /// The partitions that the broker hosts; they take turns in being the first of a round.
    private(set) var hosted: [Int32] = []
    /// What the last image has said of the topic.
    private var planned: (topic: TopicImage, overrides: [String: String])?
    /// Whether the last step has left nothing to do before a replica, the metadata or the registry changes.
    private(set) var isSettled: Bool = false
    private var turn: Int = 0
    private var sweep: Sweep = Sweep()
    private var sweptSteps: Int = 0
    private var cleanedInTier: [Int32: Offset] = [:]
    private var firstPasses: [Int32: FirstPass] = [:]

    init(_ topic: TopicImage, _ checkpoint: IndexCheckpoint, _ context: IndexContext) {
        self.topic = topic.id
        job = TableJob(.index, of: topic)
        name = topic.name
        keys = IndexKeys(topic.id)
        self.checkpoint = checkpoint
        self.context = context
        schemas = TopicSchemas(of: topic.name, checkpoint)
        finder = TermFinder(checkpoint.fields, schemas)
    }

    /// Whether a change of the registry can concern its records.
    var usesSchemas: Bool { !schemas.used.fingerprints.isEmpty }

    /// Takes the hosted partitions from a new image, and returns whether that has changed the topic.
    func host(_ partitions: [Int32], of topic: TopicImage, _ overrides: [String: String]) -> Bool {
        if let planned, planned == (topic, overrides) { return false }
        planned = (topic, overrides)
        hosted = partitions
        for partition in Set(checkpoint.partitions.keys).subtracting(partitions) {
            abandon(partition)
        }
        return true
    }

    /// Lets compaction go on without the index.
    func end(on broker: BrokerCore) {
        for partition in hosted {
            broker.replica(of: topic, partition)?.hold(.tombstones(from: nil))
            clearAlerts(of: partition)
        }
    }

    private func clearAlerts(of partition: Int32) {
        context.note(nil, of: "\(name)-\(partition)")
        context.note(nil, of: "older records of \(name)-\(partition)")
    }

    /// Writes a batch of new records, one of reindexing and one of the sweep; returns whether there is more to do at once.
    ///
    /// The batch of a backlog grows until `isHurried` says that lookups could suffer.
    func proceed(
        isAwaited: Bool, isHurried: () -> Bool, on broker: BrokerCore,
        wake: @escaping @Sendable () -> Void
    ) throws(KeyValueStoreError) -> Bool {
        let store = try context.store.open()
        isSettled = true
        followRegistry(on: broker, wake)
        defer { schemas.endStep() }
        var changes = IndexChanges(keys, store)
        var hasMore: Bool
        // Fields and old rows keep what a batch has written in memory, and `follow` expects the links of earlier pages in the store.
        let mayGrow: Bool = checkpoint.fields.isEmpty && !checkpoint.keepsChanges
        repeat {
            hasMore = false
            for _ in hosted where changes.wantsMore {
                turn = (turn + 1) % hosted.count
                if follow(hosted[turn], on: broker, into: &changes, wake) { hasMore = true }
            }
            if !changes.wantsMore { hasMore = true }
        } while hasMore && mayGrow && !isHurried()
            && changes.grow(upTo: context.store.maxBatchBytes)
        for partition in hosted where isAwaited || checkpoint.partitions[partition]?.early != nil {
            if readAhead(in: partition, on: broker, wake) { hasMore = true }
        }
        try commit(changes)
        changes = IndexChanges(keys, store)
        for partition in hosted where reindex(partition, on: broker, into: &changes, wake) {
            hasMore = true
            break
        }
        try commit(changes)
        changes = IndexChanges(keys, store)
        let known = checkpoint.partitions
        let scaling: TopicScaling? = finishedScaling(on: broker)
        try sweep.proceed(&checkpoint, keys, store, into: &changes, now: broker.clock()) {
            entry, key in
            known[entry.partition]?.counts(entry) == true && !hasLeftTier(entry, on: broker)
                && (key.count > WantedKey.maxWholeBytes
                    || scaling?.keyFilter(of: entry.partition)?.has(Array(key)) != false)
        }
        try commit(changes)
        isSettled =
            isSettled && !hasMore && !sweep.isUnderWay
            && checkpoint.garbageGeneration == checkpoint.sweptGeneration
            && schemas.isSettled(on: broker)
        return hasMore || sweep.isUnderWay
    }

    /// Returns the topic's rescalings once the index has all their moved keys, and has those swept.
    private func finishedScaling(on broker: BrokerCore) -> TopicScaling? {
        guard let scaling = broker.image.topics[topic]?.scaling, let step = scaling.steps.last,
            checkpoint.partitions.values.allSatisfy({
                $0.next.rawValue >= step.ends.dropFirst(Int($0.partition)).first ?? 0
            })
        else { return nil }
        if exchange(&sweptSteps, with: scaling.steps.count) != scaling.steps.count {
            checkpoint.garbageGeneration += 1
        }
        return scaling
    }

    /// Begins reindexing if the registry gives indexed records another meaning.
    private func followRegistry(on broker: BrokerCore, _ wake: @escaping @Sendable () -> Void) {
        let replica = hosted.lazy.compactMap { broker.replica(of: self.topic, $0) }.first
        let changed = schemas.beginStep(replica?.configuration.validation, on: broker, wake)
        guard !changed.isEmpty else { return }
        context.log.info("reviewing an index, because its schemas have changed", ["topic": name])
        context.count(.rebuilds, 1)
        finder = TermFinder(checkpoint.fields, schemas)
        checkpoint.beginReindexing(ofKeys: changed.contains(.key))
    }

    /// Whether the tier may have purged a tombstone; it keeps no record of that, so the tombstone's age decides.
    private func hasLeftTier(_ entry: IndexEntry, on broker: BrokerCore) -> Bool {
        guard entry.isTombstone, entry.offset < cleanedInTier[entry.partition] ?? .zero,
            let replica = broker.replica(of: topic, entry.partition)
        else { return false }
        return broker.wallTime.milliseconds(since: Timestamp(rawValue: entry.timestamp))
            > replica.configuration.deleteRetentionMs
    }

    private func commit(_ changes: IndexChanges) throws(KeyValueStoreError) {
        if let failure = changes.failure { throw failure }
        checkpoint.schemas = schemas.used
        if context.store.view.needPostings.contains(topic) {
            checkpoint.identityPostings.areRequired = true
        }
        if checkpoint.identityPostings.beginRestoring() {
            context.log.info(
                "reviewing an index, because its keys have several encodings", ["topic": name])
            checkpoint.beginReindexing(ofKeys: true)
        }
        guard !changes.batch.shapes.isEmpty || checkpoint != context.store.view.topics[topic] else {
            return
        }
        // The holds of the next step depend on what the store has.
        isSettled = false
        try context.store.commit(changes.batch, checkpoint, of: topic)
        context.count(.records, changes.recordCount)
    }

    private func abandon(_ partition: Int32) {
        context.store.withdraw(partition, of: topic)
        clearAlerts(of: partition)
        checkpoint.partitions[partition] = nil
        checkpoint.garbageGeneration += 1
    }

    /// The checkpoint of the partition's run, which is a new one unless the log continues the last.
    private func run(of partition: Int32, in log: StableRecords, of replica: Replica, now: Instant)
        -> PartitionCheckpoint
    {
        if var mark = checkpoint.partitions[partition] {
            if mark.isFirstPass {
                mark.isFirstPass =
                    firstPasses[partition]?.lasts(
                        cleanedInTier: log.cleanedInTier,
                        retentionMs: replica.configuration.deleteRetentionMs, now: now) ?? false
            }
            guard !mark.continues(in: log) else { return mark }
            context.log.info(
                "building an index again, because its log has changed",
                ["partition": "\(name)-\(partition)"])
            context.count(.rebuilds, 1)
            abandon(partition)
        }
        firstPasses[partition] = FirstPass(cleanedInTier: log.cleanedInTier, now: now)
        return checkpoint.begin(partition, in: log)
    }

    /// Adds a page of a partition; returns whether another one can follow at once.
    private func follow(
        _ partition: Int32, on broker: BrokerCore, into changes: inout IndexChanges,
        _ wake: @escaping @Sendable () -> Void
    ) -> Bool {
        let anchor = checkpoint.partitions[partition]?.anchor ?? PartitionCheckpoint.noAnchor
        var isComplete: Bool = false
        defer { if !isComplete { isSettled = false } }
        guard let replica = broker.replica(of: topic, partition) else { return false }
        replica.watch(tell: context.agenda.listener)
        guard let log = replica.stableRecords(since: anchor), log.hasAnchor != nil else {
            return false
        }
        var mark = run(of: partition, in: log, of: replica, now: broker.clock())
        let cleaned = cleanedInTier.updateValue(log.cleanedInTier, forKey: partition) ?? .zero
        if log.start != mark.start || log.purge != mark.purge || cleaned != log.cleanedInTier {
            checkpoint.garbageGeneration += 1
        }
        let before = mark.next
        mark.follow(log)
        var firstChange: Offset = max(
            mark.firstChange, log.cleanedInTier, replica.cleanedTo ?? .zero)
        defer {
            if checkpoint.keepsChanges, firstChange > mark.firstChange {
                mark.firstChange = firstChange
                checkpoint.garbageGeneration += 1
            }
            checkpoint.partitions[partition] = mark
        }
        let history: ChangeLog? =
            checkpoint.keepsChanges ? ChangeLog(keys, partition: partition, run: mark.run) : nil
        do throws(ReadError) {
            if mark.next < log.end {
                let hasFields = !checkpoint.fields.isEmpty
                let page = try page(of: replica, log, at: mark.next)
                if history != nil, page.lacksRecords {
                    firstChange = max(
                        firstChange, replica.compactedEndOfSources(now: broker.wallTime))
                }
                let isMerged: Bool = replica.configuration.definition.isMerged
                var notes: KeyStatistics? =
                    replica.configuration.isCompacted
                    ? broker.image.topics[topic]?.newNotes(partition) : nil
                defer {
                    if let notes { broker.service(KeyedTopics.self)?.watch.take(notes, of: topic) }
                }
                mark.next = try read(
                    page, log, from: mark.next, in: mark, on: broker, wake
                ) {
                    [mark, finder] record, header, terms in
                    guard changes.hasRoom else { return false }
                    changes.add(
                        record, of: header, mark, terms: terms, hasFields: hasFields,
                        isMerged: isMerged,
                        history: history, looseIdentity: finder.looseIdentity)
                    if let key = record.key {
                        notes?.add(
                            key, finder.form,
                            at: header.baseOffset.advanced(by: record.offsetDelta).rawValue)
                    }
                    return true
                }
            }
        } catch {
            if !error.isRetriable {
                context.note(error.cause, of: "\(name)-\(partition)")
                replica.hold(.tombstones(from: nil))
                return false
            }
        }
        var held: Offset = mark.next
        if let history {
            // A hold stops compaction in the tier, so there it could never wait for a higher first change.
            let limit: Offset =
                replica.configuration.remoteStorageEnable ? log.end : mark.firstChange
            // The store lacks the needed tombstones of this batch.
            held = changes.firstNeededTombstone(of: history, for: limit) ?? max(before, mark.start)
        }
        if replica.configuration.remoteStorageEnable {
            let key: PartitionKey = PartitionKey(topic: topic, partition: partition)
            if mark.next < log.end, replica.configuration.isCompacted {
                context.followerHolds.renew(key, from: mark.next, on: broker)
            }
            if let wanted = context.followerHolds.first(of: key, now: broker.clock()) {
                held = min(held, wanted)
                // That hold ends by its time.
                isSettled = false
            }
        }
        replica.hold(.tombstones(from: held))
        if mark.next > before { context.note(nil, of: "\(name)-\(partition)") }
        if mark.next >= max(log.end, log.cleanedInTier) { mark.isFirstPass = false }
        isComplete =
            mark.next >= log.end && !mark.isFirstPass && mark.toReindex.isEmpty && mark.early == nil
        return mark.next > before && mark.next < log.end
    }

    /// Adds a page of a leader's ``EarlyEntries``; returns whether another one can follow at once.
    private func readAhead(
        in partition: Int32, on broker: BrokerCore, _ wake: @escaping @Sendable () -> Void
    ) -> Bool {
        guard let mark = checkpoint.partitions[partition],
            let replica = broker.replica(of: topic, partition),
            let log = replica.stableRecords(since: mark.anchor), log.isLeading,
            mark.continues(in: log), mark.next < log.written.end, log.end < log.written.end
        else {
            checkpoint.partitions[partition]?.early = nil
            return false
        }
        guard mark.next >= log.end else { return false }
        // The entries count only while the log has the anchor, so that must lie behind their records.
        checkpoint.partitions[partition]?.anchor = log.anchor
        var early: EarlyEntries = mark.early ?? EarlyEntries(from: mark.next)
        early.follow(log.written, storedEnd: mark.next, keys)
        checkpoint.partitions[partition]?.early = early
        let start: Offset = early.next
        guard start < log.written.end,
            checkpoint.partitions.values.reduce(0, { $0 + ($1.early?.byteCount ?? 0) })
                < EarlyEntries.maxBytes
        else { return false }
        var slot: [UInt8] = []
        // A record that cannot be read is reported when the store comes to it.
        guard let page = try? page(of: replica, log, at: start),
            let next = try? read(
                page, log, from: start, in: mark, on: broker, wake,
                { record, header, terms in
                    guard let key = record.key else { return true }
                    IndexEntry.write(record, of: header, mark, terms: terms, to: &slot)
                    for entry in IndexEntry.all(in: slot) {
                        early.add(entry, of: WantedKey.shortened(key.array), keys)
                    }
                    return true
                })
        else { return false }
        early.advance(to: next)
        checkpoint.partitions[partition]?.early = early
        return start < next && next < log.written.end
    }

    /// Renews the terms of a page of older records; returns whether it has made progress.
    private func reindex(
        _ partition: Int32, on broker: BrokerCore, into changes: inout IndexChanges,
        _ wake: @escaping @Sendable () -> Void
    ) -> Bool {
        guard let mark = checkpoint.partitions[partition], !mark.toReindex.isEmpty,
            let replica = broker.replica(of: topic, partition),
            let log = replica.stableRecords(since: mark.anchor), mark.continues(in: log)
        else { return false }
        let (start, end) = (mark.toReindex.lowerBound, mark.toReindex.upperBound)
        let readsAll: Bool = !checkpoint.fields.isEmpty || checkpoint.keepsChanges
        var lacksKey = false
        do throws(ReadError) {
            let page = try page(of: replica, log, at: start)
            let next = try read(page, log, from: start, in: mark, on: broker, wake) {
                record, header, terms in
                guard changes.hasRoom, header.baseOffset.advanced(by: record.offsetDelta) < end
                else { return false }
                guard readsAll || terms.count > 0 || record.hasLongKey else { return true }
                let isKnown = changes.revise(record, of: header, mark, terms: terms)
                if !isKnown, record.hasLongKey { lacksKey = true }
                return true
            }
            checkpoint.partitions[partition]?.toReindex = min(next, end)..<end
            // Only a new run can add keys, because reindexing may miss a tombstone that is purged meanwhile.
            // Links follow the identities, so they need a new run too.
            if lacksKey || checkpoint.keepsChanges && changes.hasNewIdentities {
                abandon(partition)
            }
            if next > start { context.note(nil, of: "older records of \(name)-\(partition)") }
            return next > start
        } catch {
            if !error.isRetriable {
                context.note(error.cause, of: "older records of \(name)-\(partition)")
            }
            return false
        }
    }

    private func page(of replica: Replica, _ log: StableRecords, at start: Offset) throws(ReadError)
        -> StablePage
    {
        guard context.store.mayGrow else {
            throw .permanent("the disk of the index is nearly full")
        }
        return try StablePage(of: replica, log, at: start, maxBytes: IndexChanges.usualBytes)
    }

    /// Passes the records of a page with their terms to `take`, and returns where to go on.
    ///
    /// It stops at a record that `take` refuses, or for whose schema it must ask the registry.
    private func read(
        _ page: StablePage, _ log: StableRecords, from start: Offset, in mark: PartitionCheckpoint,
        on broker: BrokerCore, _ wake: @escaping @Sendable () -> Void,
        _ take: (borrowing Record, RecordBatchHeader, TermList) -> Bool
    ) throws(ReadError) -> Offset {
        var lacksSchema = false
        let image: TopicImage? = broker.image.topics[topic]
        let partitionCount: Int = image?.partitions.count ?? 0
        let next = try page.read { record, header, offset in
            schemas.position = (mark.run, offset)
            lacksSchema = (try? finder.findTerms(of: record)) == nil
            guard !lacksSchema else { return false }
            if let key = record.key {
                // A hidden child says nothing about the hash.
                let shown: Int32? = mark.partition < partitionCount ? mark.partition : nil
                checkpoint.note(key, finder.encoding, in: shown, of: partitionCount)
                // A record needs the postings to find the row that it replaces.
                if !checkpoint.keepsChanges {
                    finder.omitPosting(of: key, &checkpoint.identityPostings)
                }
            }
            checkpoint.note(finder.gaps)
            return take(record, header, finder.terms)
        }
        guard lacksSchema else { return next }
        schemas.ask(for: [mark.run: log.written.end], on: broker, wake)
        if next == start, let problem = schemas.problem {
            throw .permanent("the schema registry is not available: \(problem)")
        }
        return next
    }
}
