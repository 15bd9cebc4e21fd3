import Bytes
import ClusterBroker
import ClusterController
import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaMessages
import KafkaProtocol
import ServiceToolkit
import Syscalls
import Telemetry

/// Takes a broker's diskless partitions from their replay to their resignation.
///
/// Each round compares the partitions with the image, and reports to the controller what that does not show yet. So a
/// lost request, or a new controller, needs no care of its own.
///
/// It is not Sendable by itself: only the service's serial queue uses it.
final class DisklessLeader: @unchecked Sendable {
    private let context: WalContext
    private let inbox: WalInbox
    private let ends: ConfirmedEnds
    /// The bytes that all replays have asked for and not appended yet.
    private let downloads: Tally = Tally()
    private var writer: WalWriter?
    /// Whether a probe has succeeded since the start, and since the last WAL was closed for its failures.
    private var isStoreKnown: Bool = false
    /// Set while a probe runs.
    private var probe: Outage?
    private var nextProbe: Instant?
    /// The floor that the controller is asked for, and when it is computed again.
    private var floor: (number: Int64, until: Instant)?
    private var lastReport: (summary: [Int], time: Instant)?
    /// Whether a controller may believe that this broker fails.
    private var hasReportedFailure: Bool = false

    /// Set after a round that has found nothing to do: until `end`, only a new image, a write or a fault needs another.
    private var rest: (end: Instant, imageEnd: Offset, confirmedEnd: Int64)?

    /// When caches have broken lately, at most once for each ``retryMs``.
    private var breakdowns: [Instant] = []

    /// The subject of the alerts about the whole broker.
    static let subject: String = "write-ahead log"
    /// The tier has all records after a quarter of this time, unless something holds them back.
    private static let maxRetainedMs: Int64 = 3_600_000
    /// A report is repeated after this time, and a broken cache is given up no more often.
    private static let retryMs: Int64 = 1000

    init(_ context: WalContext, _ inbox: WalInbox, _ ends: ConfirmedEnds) {
        self.context = context
        self.inbox = inbox
        self.ends = ends
    }

    func proceed() {
        context.runner.preconditionOnQueue()
        let broker: BrokerCore = context.runner.broker
        let image: MetadataImage = broker.image
        if let writer { ends.note(writer.confirmedEnd, of: writer.id) }
        ends.review(image, context)
        if let rest, context.runner.now < rest.end, rest.imageEnd == image.end, let writer,
            writer.isIdle, rest.confirmedEnd == writer.confirmedEnd, broker.replicas.faulty.isEmpty
        {
            return
        }
        rest = nil
        // The image may still show this broker's former process, whose WAL this one must not write.
        guard let own = image.brokers[broker.nodeID], own.incarnation == broker.incarnation else {
            return
        }
        let wal: WalImage? = image.openWal(of: own.id).flatMap {
            $0.incarnation == own.incarnation ? $0 : nil
        }
        if writer?.id != wal?.id { replaceWriter(by: wal) }
        let now: Instant = context.runner.now
        if image.hasWalHome, !isStoreKnown || replayFailure != nil && nextProbe ?? now <= now {
            beginProbe(after: Outage(since: now), hasFailed: isStoreKnown)
        }
        follow(image)
        var report: AlterWalRequest = .init(brokerId: own.id, brokerEpoch: own.epoch)
        if let writer, let wal {
            writer.isStoreKnown = isStoreKnown
            writer.proceed()
            writer.rollSegments()
            if isStoreKnown { beginReplays(of: writer, in: image) }
            describe(writer, wal, in: image, to: &report)
        }
        raiseAlerts()
        report.isFailing = failure != nil || hasBadDisk
        guard
            report.summary.contains(where: { $0 > 0 }) || hasReportedFailure
                || wal == nil && own.isUsable
        else {
            lastReport = nil
            return beginRest(in: image, at: now)
        }
        report.walId = wal?.id ?? .zero
        send(report, from: broker)
    }

    private func beginRest(in image: MetadataImage, at now: Instant) {
        guard let writer, writer.isIdle, isStoreKnown, probe == nil, breakdowns.isEmpty,
            writer.partitions.values.allSatisfy(\.isSettled)
        else { return }
        let restMs: Int64 = WalLimits.restMs(ofPartitions: writer.partitions.count)
        rest = (now.advanced(byMilliseconds: restMs), image.end, writer.confirmedEnd)
    }

    // MARK: The store

    /// The wait for the store that has become too long, if there is one.
    private var failure: Outage? {
        if let probe, probe.isRefusal { return probe }
        return [probe, writer?.outage].compactMap(\.self).first(where: isLong)
    }

    /// The wait of a replay that has become too long; one bad object fails on every broker, so only a probe can put the blame on this one.
    private var replayFailure: Outage? {
        writer?.partitions.values.compactMap(\.outage).first(where: isLong)
    }

    private func isLong(_ outage: Outage) -> Bool {
        context.runner.now.milliseconds(since: outage.since) >= context.limits.outageMs
    }

    /// Whether new caches keep breaking, so that other brokers should lead until a minute has passed.
    private var hasBadDisk: Bool { breakdowns.count >= 3 }

    /// Ends the writer for good; after a failure of the store, the next one uploads nothing before a probe succeeds.
    private func replaceWriter(by wal: WalImage?) {
        if let failure {
            isStoreKnown = false
            beginProbe(after: failure, hasFailed: true)
        }
        writer?.close()
        writer = wal.map { WalWriter($0.id, context, inbox) }
        floor = nil
    }

    /// A path that has failed may still carry small requests, so its probe is as large as the work.
    private func beginProbe(after outage: Outage, hasFailed: Bool) {
        guard probe == nil else { return }
        probe = outage
        let byteCount: Int =
            hasFailed
            ? context.runner.broker.configuration.diskless.maxBufferBytes
            : context.limits.probeBytes
        context.runner.startHere { [self] in
            for failures in 1... {
                guard case .failure(let error) = try await context.probe(byteCount: byteCount)
                else { break }
                probe?.note(error)
                try await context.backOff(afterFailures: failures)
            }
            probe = nil
            nextProbe = context.runner.next(context.limits.outageMs).upperBound
            isStoreKnown = true
            proceed()
        }
    }

    private func raiseAlerts() {
        let now: Instant = context.runner.now
        let replaying: [LedPartition] = writer?.partitions.values.filter(\.awaitsReplay) ?? []
        context.metrics.replaying.set(replaying.count)
        let slow: [String] = replaying.filter {
            now.milliseconds(since: $0.began) >= WalSealer.maxQuietMs
        }.map { "\($0.replica.partition)" }
        context.alerts.set(
            .offlineLogs, subject: "replays",
            problem: Self.names(slow).map { "the write-ahead log of \($0) is being replayed" },
            advice: "Clients wait until the new leader has read it from the object store.",
            stopsWrites: true)
        context.alerts.set(
            .offlineLogs, subject: Self.subject,
            problem: hasBadDisk ? "the caches of diskless partitions keep failing" : nil,
            advice:
                "Other brokers take over if they can. Check the free space of log.dirs, and this node's log.",
            stopsWrites: true)
        let stopped: [String] = (writer?.partitions.values.map(\.self) ?? []).filter {
            now.milliseconds(since: $0.fullSince ?? now) >= WalSealer.maxQuietMs
        }.map { "\($0.replica.partition)" }
        context.alerts.set(
            .fullCache, subject: "transactions",
            problem: Self.names(stopped).map {
                "an open transaction keeps too many records of \($0) in the cache, so producers wait"
            },
            advice:
                "End the transaction, which `strom txn list` shows, or give the broker a larger disk.",
            stopsWrites: true)
        let retaining: [String] = (writer?.partitions.values.map(\.self) ?? []).filter {
            now.milliseconds(since: $0.runs.first?.began ?? now) >= Self.maxRetainedMs
                && $0.hasOpenTransaction
        }.map { "\($0.replica.partition)" }
        context.alerts.set(
            .retainedWal, subject: "transactions",
            problem: Self.names(retaining).map {
                "an open transaction in \($0) keeps the write-ahead log in the object store, with the deleted records of all topics"
            },
            advice:
                "End the transaction, which `strom txn list` shows. Until then the store grows by all that this broker writes."
        )
        context.report(
            failure ?? replayFailure, as: Self.subject,
            "diskless topics cannot use the object store")
    }

    /// Names the first partition and counts the others; nil for none.
    private static func names(_ all: [String]) -> String? {
        all.min().map { all.count > 1 ? "\($0) and \(all.count - 1) more" : $0 }
    }

    // MARK: Partitions

    /// Takes up the new replicas, and lets go of those whose epoch has ended.
    private func follow(_ image: MetadataImage) {
        let arrivals: [WalInbox.Arrival] = inbox.takeArrivals(upTo: image.offset)
        let now: Instant = context.runner.now
        breakdowns.removeAll { now.milliseconds(since: $0) >= 6 * context.limits.outageMs }
        guard let writer else { return }
        for (replica, state, _) in arrivals where state.diskless?.wal == writer.id {
            let partition = LedPartition(replica, state, at: now)
            writer.partitions.updateValue(partition, forKey: partition.key)?.resign(confirmedEnd: 0)
            writer.enqueue(partition)
        }
        // The tier takes a partition with about three requests, and each successor reads each object with one.
        lazy var maxObjects: Int64 = min(
            context.limits.maxHandoverObjects,
            8 + 2 * Int64(writer.partitions.values.count { $0.openRun != nil }))
        for (key, partition) in writer.partitions {
            guard let state = image.topics[key.topic]?.anyPartition(key.partition),
                state.leaderEpoch == partition.epoch
            else {
                writer.partitions.removeValue(forKey: key)?.resign(confirmedEnd: 0)
                continue
            }
            partition.follow(state.tier)
            if case .resigned = partition.stage { continue }
            let isBroken: Bool =
                partition.replica.hasBrokenCache
                && now.milliseconds(since: partition.began) >= Self.retryMs
            if isBroken, breakdowns.allSatisfy({ now.milliseconds(since: $0) >= Self.retryMs }) {
                breakdowns.append(now)
            }
            if isBroken || partition.lostObject != nil
                || state.diskless?.successor != nil
                    && partition.prepareHandover(leaving: maxObjects, at: now)
                    && partition.replica.drain()
            {
                partition.resign(confirmedEnd: writer.confirmedEnd)
            }
        }
    }

    /// Starts one replay for all partitions whose next spans lie in the same WAL.
    private func beginReplays(of writer: WalWriter, in image: MetadataImage) {
        var groups: [Uuid: [WalReplay.Member]] = [:]
        for partition in writer.partitions.values
        where partition.stage == .waiting && partition.replica.status.isOnline {
            partition.spans.removeAll { image.objects(of: $0)?.isEmpty == true }
            let span: WalSpan? = partition.spans.first
            // A span without a seal must wait, because its former leader may still confirm objects.
            guard let objects = span.map(image.objects(of:)) ?? 0..<0 else { continue }
            partition.stage = .replaying
            groups[span?.wal ?? .zero, default: []].append(WalReplay.Member(partition, objects))
        }
        for (wal, members) in groups {
            context.runner.start { [self] in
                try await WalReplay(of: wal, members, context, downloads).run()
                proceed()
            }
        }
    }

    // MARK: The controller

    /// Adds what the image lacks to the report.
    private func describe(
        _ writer: WalWriter, _ wal: WalImage, in image: MetadataImage,
        to report: inout AlterWalRequest
    ) {
        report.isFenced = writer.isClosed
        guard !writer.isClosed else { return }
        let now: Instant = context.runner.now
        if floor?.until ?? now <= now {
            floor = (writer.floor, now.advanced(byMilliseconds: context.limits.floorIntervalMs))
        }
        if let floor, floor.number > wal.floor { report.floor = floor.number }
        for (key, partition) in writer.partitions {
            if case .resigned(let objects) = partition.stage {
                report.resignations.append(.init(of: partition, naming: objects))
            } else if partition.stage == .leading, let replayed = partition.replayed,
                let state = image.topics[key.topic]?.anyPartition(key.partition),
                state.diskless?.spans.isEmpty == false, replayed.isCovered(by: state.tier)
            {
                // The replayed records are not in this WAL, so their spans must stay until the tier has them (ZD2).
                report.releases.append(.init(of: partition))
            }
        }
    }

    private func send(_ report: AlterWalRequest, from broker: BrokerCore) {
        let now: Instant = context.runner.now
        if let lastReport, lastReport.summary == report.summary,
            now.milliseconds(since: lastReport.time) < Self.retryMs
        {
            return
        }
        lastReport = (report.summary, now)
        hasReportedFailure = report.isFailing
        if broker.controller.isActive {
            try? broker.controller.alterWal(report, now: broker.wallTime)
        } else {
            broker.askController(report) { _ in }
        }
    }
}

extension AlterWalRequest {
    /// Numbers that are zero if there is nothing to report, and that change with most news.
    fileprivate var summary: [Int] {
        [isFailing ? 1 : 0, isFenced ? 1 : 0, Int(floor), releases.count, resignations.count]
    }
}

extension AlterWalRequest.Releases {
    fileprivate init(of led: LedPartition) {
        self.init()
        topicId = led.key.topic
        partition = led.key.partition
        leaderEpoch = led.epoch.rawValue
    }
}

extension AlterWalRequest.Resignations {
    fileprivate init(of led: LedPartition, naming objects: Range<Int64>) {
        self.init()
        topicId = led.key.topic
        partition = led.key.partition
        leaderEpoch = led.epoch.rawValue
        firstObject = objects.lowerBound
        endObject = objects.upperBound
        lostEpoch = (led.lostObject?.epoch ?? .none).rawValue
        lostObject = led.lostObject?.number ?? 0
    }
}
