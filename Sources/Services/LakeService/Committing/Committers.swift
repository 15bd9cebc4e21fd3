import Bytes
import ClusterBroker
import ClusterMetadata
import Configuration
import KafkaProtocol
import Syscalls

/// A topic whose table this broker commits, as an image shows it.
struct LedTable: Sendable {
    let topic: TopicImage
    var settings: LakeTableConfiguration
    /// The topic's settings as they are stored; none if it is gone.
    let overrides: [String: String]
    /// The leader epoch of partition 0; `none` for a resting table.
    let epoch: LeaderEpoch
    /// The table; nil before the first commit.
    let table: LakeTable?
    /// The shape that the table has, or will get with its first commit.
    let shape: TableShape

    /// - Throws: if there is no table to commit, or another broker commits it.
    init(_ topicID: Uuid, on broker: BrokerCore, isResting: Bool = false) throws(LakeError) {
        let image = broker.image
        table = image.lakeTables[topic: topicID]
        overrides = image.topics[topicID].map { image.overrides(of: .topic($0.name)) } ?? [:]
        if isResting, let table, image.isResting(table), image.committer(of: table) == broker.nodeID
        {
            topic = image.topic(of: table)
            shape = table.pointer.shape
            settings = .resting(shape.isUpsert && !topic.partitions.isEmpty ? overrides : nil)
            epoch = .none
            return
        }
        guard !isResting, let topic = image.topics[topicID],
            let settings = topic.definition.lake,
            let first = topic.partition(0), first.leader == broker.nodeID
        else { throw .transient("broker \(broker.nodeID) does not commit the table") }
        self.topic = topic
        self.settings = settings
        epoch = first.leaderEpoch
        let isCompacted = broker.configuration(of: topic).isCompacted
        shape =
            table?.pointer.shape
            ?? (image.hasUpserts ? settings.shape(isCompacted: isCompacted) : .append)
    }

    /// Returns the terms by which new files are divided.
    func partitioning(in image: MetadataImage) -> [PartitionTerm] {
        guard shape.isUpsert else { return settings.partitioning }
        // The leaders of an earlier version would write one file for all values.
        return image.clusterVersion >= 5 ? settings.upsertPartitioning : []
    }

    /// Throws if an upsert table conflicts with its formats.
    ///
    /// The controller cannot always check this, because its settings may differ from this broker's.
    func checkShape() throws(LakeError) {
        guard shape.isUpsert else { return }
        if let format = settings.appendingFormats.first {
            throw .permanent("Strom cannot delete rows in \(format); remove it from strom.lake")
        }
    }
}

/// The committers of a broker: one for each topic with `strom.lake` whose partition 0 it leads.
final class Committers: Sendable {
    private struct Entry {
        /// The end of the image that has caused this entry; `broker.image` may be older for a moment.
        var since: Offset
        /// Nil once the topic has lost its setting.
        var intervalMs: Int64?
        var committer: Committer?
    }

    private let entries = Lock<[Uuid: Entry]>([:])
    private let noteCount: Lock<Int> = Lock(0)
    /// What the last pass has seen, and until when no committer has work unless that changes.
    private let lastPass: Lock<(imageEnd: Offset, changeCount: Int, restEnd: Instant)?> = Lock(nil)
    private let resting = DetachedTables()
    let counts = Lock(LakeCounts())

    var isEmpty: Bool { entries.withLock { $0.isEmpty } }

    /// Notes the settings of a topic whose partition 0 this broker leads; any thread may call it.
    func note(_ settings: LakeTableConfiguration?, of topic: Uuid, in image: MetadataImage) {
        defer { noteCount.withLock { $0 += 1 } }
        entries.withLock {
            guard settings != nil || $0[topic] != nil else { return }
            $0[topic] = Entry(
                since: image.end, intervalMs: settings?.commitIntervalMs,
                committer: $0[topic]?.committer)
        }
    }

    /// The committer of a topic; nil if that is another broker's.
    func committer(of topic: TopicImage, in lake: Lake) -> Committer? {
        entries.withLock { entries in
            guard let entry = entries[topic.id] else { return nil }
            let committer = entry.committer ?? Committer(of: topic, in: lake, counts)
            entries[topic.id]?.committer = committer
            return committer
        }
    }

    /// The committer of a table that this broker commits, whether it rests or not.
    func committer(of table: LakeTable, in lake: Lake) -> Committer? {
        let image = lake.broker.image
        return image.isResting(table)
            ? resting.committer(of: table, in: lake, counts)
            : committer(of: image.topic(of: table), in: lake)
    }

    /// Lets each committer begin what is due, and retires those whose topics are no longer this broker's.
    func proceed(in lake: Lake) {
        let image = lake.broker.image
        for (name, closing) in image.closings.sorted(by: <) {
            guard let topic = image.topics[name] else { continue }
            committer(of: topic, in: lake)?.finish(topic, for: closing)
        }
        resting.proceed(in: lake, counts)
        let now: Instant = lake.now
        let changeCount: Int = noteCount.withLock { $0 } + lake.begunSyncs.withLock { $0 }
        let last = lastPass.withLock { $0 }
        let isNew: Bool = last?.imageEnd != image.end
        if let last, !isNew, last.changeCount == changeCount, now < last.restEnd { return }
        var restEnd: Instant = .distantFuture
        let due: [Uuid: Entry] = entries.withLock { $0 }.filter { _, entry in
            let end: Instant = entry.committer?.endOfWait(forMs: entry.intervalMs ?? 0) ?? now
            restEnd = min(restEnd, end)
            return isNew || end <= now
        }
        lastPass.withLock { [restEnd] in $0 = (image.end, changeCount, restEnd) }
        for (id, entry) in due.sorted(by: { $0.key < $1.key }) where entry.since <= image.end {
            if let topic = image.topics[id], topic.partition(0)?.leader == lake.broker.nodeID,
                let interval = entry.intervalMs
            {
                committer(of: topic, in: lake)?.proceed(everyMs: interval)
            } else {
                let retired = entries.withLock {
                    $0[id]?.since == entry.since ? $0.removeValue(forKey: id) : nil
                }
                retired?.committer?.retire()
            }
        }
    }

    /// How many of the tables fail.
    var failingCount: Int {
        entries.withLock { $0.values.compactMap(\.committer) }.count { $0.lastFault != nil }
    }
}
