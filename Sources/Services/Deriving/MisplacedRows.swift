package import ClusterBroker
import ClusterMetadata
package import ClusterReplication
import Configuration
import KafkaMessages
package import KafkaProtocol
import LakeService
import LogEngine
import Scheduling
import ServiceMessages
import ServiceToolkit
import Syscalls
import Telemetry

/// Finds the rows that are in another partition than the topic's hash names, when a tombstone arrives for one.
///
/// Such rows are older than the topic's partitioner, so they only become fewer. A leader reads its partition once, and
/// remembers their keys; usually there are none. Only committed records tell whether a tombstone that was let in has
/// deleted its row, so a second one for the same key makes the search go on first.
package final class MisplacedRows: MisplacedRowFinder {
    private struct Search {
        let epoch: LeaderEpoch
        let keyFilter: PartitionKeyFilter
        /// Where the log ended when the search was new; no record from there on is a misplaced row.
        let horizon: Offset
        var keys: MisplacedKeys
        /// The keys whose tombstones were let in since the search last ran.
        var admitted: Set<Int> = []
        var next: Offset = .zero
        /// The offset up to which it must read before it answers.
        var goal: Offset
        var isRunning: Bool = false
        var usedAt: Instant

        var byteCount: Int { 16 * (admitted.count + (keys.hashes?.count ?? 0)) }
    }

    /// The misplaced keys of some records, and the offset after those.
    private typealias Page = (keys: [(hash: Int, isTombstone: Bool)], next: Offset)

    private let searches: Lock<[PartitionKey: Search]> = Lock([:])
    private let countedBytes: Lock<Int> = Lock(0)
    private let queue: WorkQueue
    private let context: ServiceContext
    private let account: ServiceAccount

    /// A search that no tombstone has needed for this time is forgotten.
    private static let keptMs: Int64 = 600_000
    private static let pageBytes: Int = 1 << 20

    /// The service of every broker.
    package static let factory: ServiceFactory = ServiceFactory { context in
        context.configuration.roles.isBroker ? MisplacedRows(context) : nil
    }

    private init(_ context: ServiceContext) {
        self.context = context
        queue = WorkQueue(
            name: "strom-misplaced", .background(threads: 1), execution: context.execution)
        account = context.memory.openAccount("misplaced_rows")
    }

    package func tasks(of broker: BrokerCore) -> [PeriodicTask] {
        [PeriodicTask(everyMs: 1000) { [self] round in tidy(now: round.now) }]
    }

    package func stop() { queue.stop() }

    package func haveRows(
        _ keys: [Int], in replica: Replica, _ keyFilter: PartitionKeyFilter, on broker: BrokerCore
    ) -> [Bool]? {
        let status: Replica.Status = replica.status
        let now: Instant = context.clock()
        let (found, begins): ([Bool]?, Bool) = searches.withLock { searches in
            var search: Search =
                searches.removeValue(forKey: replica.key).flatMap {
                    $0.epoch == status.leaderEpoch && $0.keyFilter == keyFilter ? $0 : nil
                }
                ?? Search(
                    epoch: status.leaderEpoch, keyFilter: keyFilter, horizon: status.endOffset,
                    keys: MisplacedKeys(
                        maxCount: MisplacedKeys.usualCount / keyFilter.partitionCount),
                    goal: status.lastStableOffset, usedAt: now)
            defer { searches[replica.key] = search }
            search.usedAt = now
            // A transaction that was open at first may have committed misplaced rows.
            if !search.isRunning,
                search.next < search.horizon || keys.contains(where: search.admitted.contains)
            {
                search.goal = status.lastStableOffset
                if search.next < search.goal { search.admitted = [] }
            }
            guard search.next >= search.goal else {
                return (nil, !exchange(&search.isRunning, with: true))
            }
            guard let hashes = search.keys.hashes else { return (keys.map { _ in true }, false) }
            if keys.allSatisfy(hashes.contains) { search.admitted.formUnion(keys) }
            return (keys.map(hashes.contains), false)
        }
        if begins { proceed(in: replica, status.leaderEpoch, keyFilter, on: broker) }
        return found
    }

    /// Reads one page after the other, until the search has reached its goal, has failed, or was replaced.
    private func proceed(
        in replica: Replica, _ epoch: LeaderEpoch, _ keyFilter: PartitionKeyFilter,
        on broker: BrokerCore
    ) {
        let take: @Sendable (Offset, Result<Page, ReadError>) -> Void = { [self] start, result in
            if case .failure(let error) = result, !error.isRetriable {
                context.log.warning(
                    "tombstones outside the partitions of their keys must wait",
                    ["partition": "\(replica.partition)", "reason": error.cause])
            }
            let page: Page? = try? result.get()
            let goesOn: Bool = searches.withLock { searches in
                guard
                    searches[replica.key].map({
                        $0.epoch == epoch && $0.keyFilter == keyFilter && $0.next == start
                    }) == true,
                    var search = searches.removeValue(forKey: replica.key)
                else { return false }
                for key in page?.keys ?? [] {
                    search.keys.note(key.hash, isTombstone: key.isTombstone)
                }
                search.next = page?.next ?? start
                search.isRunning = page != nil && search.next < search.goal
                searches[replica.key] = search
                return search.isRunning
            }
            guard goesOn else { return }
            guard page?.next == start else {
                return proceed(in: replica, epoch, keyFilter, on: broker)
            }
            // The batches are being loaded from the tier.
            broker.later(withinMs: 20) { [self] in
                proceed(in: replica, epoch, keyFilter, on: broker)
            }
        }
        queue.add { [self] in
            guard
                let (next, goal) = searches.withLock({ $0[replica.key].map { ($0.next, $0.goal) } })
            else { return }
            let image: MetadataImage = broker.image
            guard let job = image.topics[replica.topicID].map({ TableJob(.audit, of: $0) }),
                broker.jobs.mayRun(job, in: image)
            else { return take(next, .failure(.transient("the audit job may not run"))) }
            let start: Offset = replica.status.startOffset
            guard next >= start else {
                return Self.readLake(next..<start, of: replica, keyFilter, on: broker) {
                    take(next, $0)
                }
            }
            broker.jobs.run(job) {
                take(
                    next,
                    Result { () throws(ReadError) in
                        try Self.readLog(next..<goal, of: replica, epoch, keyFilter)
                    })
            }
        }
    }

    private static func readLog(
        _ range: Range<Offset>, of replica: Replica, _ epoch: LeaderEpoch,
        _ keyFilter: PartitionKeyFilter
    ) throws(ReadError) -> Page {
        let page: CommittedPage = try CommittedPage(
            replica.readCommitted(at: range.lowerBound, in: epoch, maxBytes: pageBytes))
        var found: Page = ([], range.upperBound)
        guard !page.isAtEnd else { return found }
        found.next = try page.forEachRecord(from: range.lowerBound) { record, _, _ in
            if let key = record.key, !keyFilter.has(key) {
                found.keys.append((key.array.hashValue, record.value == nil))
            }
            return true
        }.next
        return found
    }

    /// Below the start of the log, only an upsert table has rows.
    private static func readLake(
        _ range: Range<Offset>, of replica: Replica, _ keyFilter: PartitionKeyFilter,
        on broker: BrokerCore,
        _ done: @escaping @Sendable (Result<Page, ReadError>) -> Void
    ) {
        guard replica.configuration.definition.lake != nil,
            let lake = broker.service(LakeService.self)
        else {
            return done(.success(([], range.upperBound)))
        }
        let asked: AskLakeRequest.Partitions = .init(
            index: replica.key.partition, nextOffset: range.lowerBound.rawValue,
            endOffset: range.upperBound.rawValue)
        var request: AskLakeRequest = AskLakeRequest(
            .retiredKeys, table: replica.partition.topic, timeoutMs: 30_000)
        request.partitions = [asked]
        lake.answer(request, on: broker) { response in
            guard response.errorCode == 0, let next = response.partitions.first?.nextOffset else {
                return done(
                    .failure(
                        .permanent("its lake table cannot be read: \(response.errorMessage ?? "")"))
                )
            }
            let keys: [[UInt8]] = response.retiredKeys.compactMap(\.key).filter {
                !keyFilter.has($0)
            }
            done(.success((keys.map { ($0.hashValue, false) }, Offset(rawValue: next))))
        }
    }

    /// Forgets old searches, and counts the memory of the others.
    private func tidy(now: Instant) {
        let byteCount: Int = searches.withLock { searches in
            searches = searches.filter { now.milliseconds(since: $0.value.usedAt) < Self.keptMs }
            return searches.values.reduce(0) { $0 + $1.byteCount }
        }
        account.enter(byteCount - countedBytes.withLock { exchange(&$0, with: byteCount) })
    }
}

extension Replica {
    fileprivate var key: PartitionKey {
        PartitionKey(topic: topicID, partition: partition.partition.rawValue)
    }
}
