import Bytes
import ClusterController
import ClusterMetadata
import Configuration
import KafkaMessages
import KafkaProtocol
import Syscalls

/// What the controller knows of a topic's derived partitions, and what follows from it.
///
/// A rescaling goes from phase to phase only when all children have reported on the present one, in the present leader
/// epochs. It switches when every parent is closed and settled, and each of its children has committed all that it has. So
/// no acknowledged record is missing in a child (RS1).
///
/// New transactions wait only for a short time, so that one which is stuck does not stop all others. But a writer such as
/// Flink's begins a transaction before it ends the last one, so one is always open. That shows after a switch was put off:
/// the transactions in its way end, and others are open by then. The next try then holds new ones back for longer.
struct TableProgress: Sendable {
    typealias Report = ControlTableRequest.Reports

    private var reports: [Int32: (report: Report, time: Instant)] = [:]
    /// Since when this controller has seen the present phase.
    private var phase: (round: Int64, since: Instant)?
    /// When the switch was last put off, and how often it has been.
    private(set) var putOff: (time: Instant, count: Int)?
    /// The stable end of each child's parent that had an open transaction then.
    private var blockedEnds: [Int32: Int64] = [:]
    /// How long the present try waits for transactions, and how long the last one after an overlap did.
    private var drainingMs: (present: Int64, longest: Int64) = (minDrainingMs, minDrainingMs)

    /// An older report is of a leader that is cut off, or of a problem that has ended.
    private static let maxAgeMs: Int64 = 2000
    /// A child has nearly caught up if it lacks fewer offsets.
    private static let maxLag: Int64 = 50_000
    /// How long new transactions wait for the open ones, and how long the parents stay closed.
    private static let minDrainingMs: Int64 = 10_000
    private static let maxDrainingMs: Int64 = 900_000
    private static let maxClosedMs: Int64 = 3000
    /// The pause after a switch that was put off, and the least one while a transaction is open.
    private static let pauseMs: (quiet: Int64, open: Int64) = (3000, 40_000)

    mutating func note(_ new: [Report], at now: Instant) {
        for report in new { reports[report.index] = (report, now) }
    }

    /// Nil unless the partition's present leader has lately reported on its source's present leader.
    private func report(of partition: Derivation.Partition, now: Instant) -> Report? {
        guard let (report, time) = reports[partition.index],
            now.milliseconds(since: time) < Self.maxAgeMs,
            report.leaderEpoch == partition.own.leaderEpoch.rawValue,
            report.sourceEpoch == partition.source.leaderEpoch.rawValue
        else { return nil }
        return report
    }

    /// Takes the next step of a rescaling if it is due, and says what has happened.
    ///
    /// All brokers have the metadata up to the offset `known`. Each must know of a rescaling before its switch, or it could take
    /// a group's commit, or serve a parent as a follower, as if there were none. `known` is -1 while a broker may have lost its
    /// controller, and takes commits without asking whether there was a switch.
    mutating func proceed(
        _ derivation: Derivation, in draft: inout Draft, known: Int64 = .max, now: Instant,
        _ wallTime: Timestamp
    ) -> String? {
        guard let attempt = derivation.attempt else { return nil }
        let topic: TopicImage = derivation.topic
        let all: [Report?] = derivation.partitions.map { report(of: $0, now: now) }
        // The commands that empty a broker do not see the children.
        let isStranded: Bool = derivation.partitions.flatMap(\.own.replicas).contains {
            draft.image.brokers[$0] == nil || draft.image.mode(of: $0) == .leaving
        }
        // After a loss, the tier waits until a lake table has seen it, and none reads a hidden child.
        let hasLoss: Bool =
            topic.lossCount != attempt.lossCount
            || derivation.partitions.contains { $0.own.lossCount > 0 }
        if isStranded || hasLoss || all.contains(where: { $0?.isStopped == true }) {
            var trial: Draft = draft
            trial.cancelRescaling(of: topic)
            // While brokers are missing, the children stay as they are, and nothing switches.
            guard (try? trial.rescale(topic.name, to: attempt.children.upperBound)) != nil else {
                if attempt.phase != .copying { draft.begin(.copying, of: topic) }
                return nil
            }
            if !attempt.hidesMovedKeys { trial.keepMovedKeys(of: topic.name) }
            draft = trial
            self = TableProgress()
            return
                "a rescaling begins again, because a broker leaves or its copies may differ from their parents"
        }
        let since: Instant = phase.flatMap { $0.round == attempt.round ? $0.since : nil } ?? now
        phase = (attempt.round, since)
        let current: [Report] = all.compactMap { $0?.round == attempt.round ? $0 : nil }
        let isClose: Bool =
            current.count == all.count
            && current.allSatisfy { $0.isReady && $0.sourceEnd - $0.committedEnd < Self.maxLag }
        switch attempt.phase {
        case .copying:
            let overlaps: Bool =
                !blockedEnds.isEmpty && !current.allSatisfy(\.isQuiet)
                && current.allSatisfy { $0.sourceEnd > blockedEnds[$0.index] ?? -1 }
            // The pauses differ, so that they do not keep step with a job's checkpoints.
            let pauseMs: Int64 =
                Int64(putOff?.count ?? 0) % 20 * 1000
                + (overlaps || current.allSatisfy(\.isQuiet)
                    ? Self.pauseMs.quiet : Self.pauseMs.open)
            guard isClose, known >= attempt.round,
                putOff.map({ now.milliseconds(since: $0.time) >= pauseMs }) ?? true
            else { break }
            if overlaps { drainingMs.longest = min(4 * drainingMs.longest, Self.maxDrainingMs) }
            drainingMs.present = overlaps ? drainingMs.longest : Self.minDrainingMs
            draft.begin(.draining, of: topic)
        case .draining where known >= 0 && isClose && current.allSatisfy(\.isQuiet):
            draft.begin(.closed, of: topic)
        case .closed
        where known >= 0 && isClose
            && current.allSatisfy({ $0.isSettled && $0.committedEnd >= $0.sourceEnd }):
            var ends: [Int64] = Array(repeating: .max, count: Int(attempt.children.lowerBound))
            // Only markers can follow in a settled parent, so the lowest end that was seen is behind all its records.
            for report in current {
                let parent: Int = Int(report.index) % ends.count
                ends[parent] = min(ends[parent], report.sourceEnd)
            }
            draft.switchPartitions(of: topic, at: ends, now: wallTime)
            self = TableProgress()
            return "a rescaling has switched to its new partitions"
        case .draining, .closed:
            let limitMs: Int64 = attempt.phase == .closed ? Self.maxClosedMs : drainingMs.present
            guard now.milliseconds(since: since) >= limitMs else { return nil }
            putOff = (now, (putOff?.count ?? 0) + 1)
            blockedEnds = [:]
            for report in current where !report.isQuiet {
                blockedEnds[report.index] = report.sourceEnd
            }
            draft.begin(.copying, of: topic)
            return
                "the switch of a rescaling is put off, because a transaction is open or a partition is behind"
        }
        return nil
    }

    /// Resumes each stopped partition of a merged table whose end is final.
    mutating func resume(
        _ derivation: Derivation, in draft: inout Draft, now: Instant, _ wallTime: Timestamp
    ) {
        for partition in derivation.partitions where draft.room > 0 {
            guard let report = report(of: partition, now: now), report.isStopped, report.isSettled
            else { continue }
            reports[partition.index] = nil
            let resumption: MergeInput.Resumption = MergeInput.Resumption(
                lossCount: partition.source.lossCount,
                offset: max(report.committedEnd, report.sourceEnd))
            draft.set(.resumption(resumption, partition: partition.index), of: derivation.source)
            // The lost changes may have renewed rows, and may be sent again.
            if derivation.topic.definition.expiresRows {
                draft.set(.expiryStart(milliseconds: wallTime.rawValue), of: derivation.topic)
            }
        }
    }

    /// Lists all children of a rescaling, or the partitions of a merged table that do not advance.
    func description(of id: Uuid, in image: MetadataImage, now: Instant) -> ControlTableResponse {
        var response: ControlTableResponse = .init(
            partitionCount: Int32(image.topics[id]?.partitions.count ?? 0),
            isRescaled: image.topics[id]?.isRescaled ?? false)
        guard let derivation = Derivation(id, in: image) else { return response }
        response.targetCount = derivation.attempt?.children.upperBound ?? 0
        response.phase = derivation.attempt?.phase.rawValue ?? ""
        response.isPutOff = putOff != nil
        response.partitions = derivation.partitions.compactMap { partition in
            let known: Report? = report(of: partition, now: now)
            let entry: ControlTableResponse.Partitions = .init(
                index: partition.index, committedEnd: known?.committedEnd ?? -1,
                sourceEnd: known?.sourceEnd ?? -1, isQuiet: known?.isQuiet ?? true,
                isStopped: known?.isStopped ?? derivation.hasLoss(partition),
                problem: known?.problem)
            return derivation.attempt != nil || entry.isStopped || known != nil ? entry : nil
        }
        return response
    }
}
