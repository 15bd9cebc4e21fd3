import Bytes
import ClusterController
package import ClusterMetadata
import Configuration
import Encoding
import KafkaMessages
import KafkaProtocol
import LogEngine
import Syscalls
import Telemetry

/// Keeps a ``TableJob`` that traps from crashing its brokers again and again (decision 44).
///
/// A service does each step of a job inside ``run(_:_:)``, so the handler of a crash knows the job, and notes the trap in a
/// file. The next start reports the note to the controller, and holds the job back until this node's image has the
/// decision. A job is paused while the image and the notes together have two of its traps in a row. Below
/// ``JobTrap/clusterLevel`` the notes stay in the file, so the same rule pauses the job on this node alone.
package final class TableJobs: Sendable {
    /// A line of the file.
    private struct Note {
        let line: String
        let trap: JobTrap
        /// From this offset of the metadata on, the note is not needed: it was counted, or its job was resumed.
        var settledAt: Offset?
    }

    /// The file with the notes, in the data directory that has the metadata log.
    package static let fileName: String = "traps"

    private let disk: any Disk
    private let beforeStep: (@Sendable (TableJob) -> Void)?
    private let notes: Lock<[Note]>
    private let isReporting: Lock<Bool> = Lock(false)

    /// Reads the notes of this version; a file or a line that cannot be read costs at most two more crashes.
    init(_ environment: BrokerEnvironment, node: Int32) {
        disk = environment.disk
        beforeStep = environment.beforeJobStep
        let bytes: [UInt8] = (try? CheckpointFile.read(Self.fileName, on: disk)) ?? []
        notes = Lock(
            String(decoding: bytes, as: UTF8.self).split(separator: "\n").compactMap { line in
                let words: [String] = line.split(separator: " ").map(String.init)
                guard words.count == 5, words[1] == Version.number, let time = Int64(words[0]),
                    let high = UInt64(words[3], radix: 16), let low = UInt64(words[4], radix: 16)
                else { return nil }
                let trap: JobTrap = JobTrap(
                    topicID: Uuid(high: high, low: low), job: words[2], version: words[1],
                    node: node, time: Timestamp(rawValue: time))
                return Note(line: line + "\n", trap: trap)
            })
    }

    // MARK: For services

    /// Does a step of a job on the calling thread; for nil it only calls `step`.
    package func run<Value, Failure: Error>(_ job: TableJob?, _ step: () throws(Failure) -> Value)
        throws(Failure) -> Value
    {
        guard let job else { return try step() }
        return try Crashes.during(
            job: job.kind.rawValue, topic: job.topicName,
            topicID: (job.topicID.high, job.topicID.low)
        ) { () throws(Failure) -> Value in
            beforeStep?(job)
            return try step()
        }
    }

    /// Whether a job may begin; no event tells when it may again, so ask in each round of periodic tasks.
    package func mayRun(_ job: TableJob, in image: MetadataImage) -> Bool {
        let isHeld: Bool = notes.withLock { notes in
            notes.contains { $0.trap.isOf(job) && (image.countsTraps || $0.settledAt != nil) }
        }
        return !isHeld && pause(of: job, in: image) == nil
    }

    /// Returns the error for those who depend on a job; nil unless it is paused.
    package func pause(of job: TableJob, in image: MetadataImage) -> String? {
        guard repeatedTraps(of: job.topicID, in: image).contains(where: { $0.isOf(job) }) else {
            return nil
        }
        return
            "the \(job.kind.rawValue) job of topic \(job.topicName) is paused after two crashes; "
            + "`\(commandLine("topic resume", job.topicName))` resumes it"
    }

    /// Returns the error for the readers of a merged table whose rows may be stale, unless its settings allow that.
    ///
    /// The merging gets its old rows from the index, so it stops with either job.
    package func pauseOfRows(in topic: TopicImage, _ image: MetadataImage) -> String? {
        guard topic.definition.isMerged, !topic.definition.mergeOptions.allowsStaleReads else {
            return nil
        }
        return pause(of: TableJob(.merging, of: topic), in: image)
            ?? pause(of: TableJob(.index, of: topic), in: image)
    }

    /// Resumes the jobs of a topic that this node has paused for itself, and returns their names.
    package func resumeHere(_ topic: String, in image: MetadataImage, validateOnly: Bool)
        -> [String]
    {
        let pausing: [JobTrap] = unsettled.repeated.filter {
            image.nameForJobs(of: $0.topicID) == topic
        }
        if !validateOnly { settle(pausing, at: image.offset) }
        return pausing.jobs
    }

    private var unsettled: [JobTrap] {
        notes.withLock { $0.filter { $0.settledAt == nil }.map(\.trap) }
    }

    private func repeatedTraps(of topic: Uuid, in image: MetadataImage) -> [JobTrap] {
        ((image.jobTraps[topic] ?? []) + unsettled).repeated.filter {
            $0.topicID == topic && $0.version == Version.number
        }
    }

    // MARK: Periodic work

    /// Returns the task that reports the notes, removes the settled ones and states the alerts; it may wait for the disk.
    static func tasks(of broker: BrokerCore) -> [PeriodicTask] {
        [
            PeriodicTask { round in
                // Until the broker serves, the image may lack topics and traps.
                guard broker.isServing else { return }
                broker.jobs.report(on: broker, now: round.wallTime)
                let image: MetadataImage = broker.image
                broker.jobs.removeSettledNotes(in: image)
                broker.alerts.set(
                    broker.jobs.alerts(in: image), of: .pausedJob, log: broker.brokerLog.log)
            }
        ]
    }

    /// The next round repeats a report that has failed.
    private func report(on broker: BrokerCore, now: Timestamp) {
        let traps: [JobTrap] = unsettled
        guard !traps.isEmpty, broker.image.countsTraps,
            !isReporting.withLock({ exchange(&$0, with: true) })
        else { return }
        let request: ControlJobsRequest = ControlJobsRequest(
            traps: traps.map {
                ControlJobsRequest.Traps(
                    topicId: $0.topicID, job: $0.job, version: $0.version, nodeId: $0.node,
                    timeMs: $0.time.rawValue)
            })
        let take: @Sendable (ControlJobsResponse?) -> Void = { [self] response in
            if let response, response.errorCode == 0 {
                settle(traps, at: Offset(rawValue: response.metadataOffset))
            }
            isReporting.withLock { $0 = false }
        }
        guard broker.controller.isActive else { return broker.askController(request, take) }
        take(try? broker.controller.controlJobs(request, now: now))
    }

    private func settle(_ traps: [JobTrap], at offset: Offset) {
        notes.withLock { notes in
            for index in notes.indices where traps.contains(notes[index].trap) {
                notes[index].settledAt = offset
            }
        }
    }

    /// The file changes before a job is let go, so that the note of that job's next trap is not overwritten.
    private func removeSettledNotes(in image: MetadataImage) {
        let all: [Note] = notes.withLock { $0 }
        let kept: [String] = all.filter { note in
            note.settledAt.map { image.offset < $0 } ?? true
                && image.nameForJobs(of: note.trap.topicID) != nil
        }.map(\.line)
        guard kept.count < all.count else { return }
        // A note that stays on a failing disk is reported again after the next start.
        if kept.isEmpty {
            try? disk.remove(Self.fileName)
        } else {
            try? CheckpointFile.replace(Self.fileName, with: Array(kept.joined().utf8), on: disk)
        }
        notes.withLock { $0.removeAll { !kept.contains($0.line) } }
    }

    private func alerts(in image: MetadataImage) -> [NodeAlert] {
        Set(image.jobTraps.keys).union(unsettled.map(\.topicID)).sorted().flatMap { id in
            let traps: [JobTrap] = repeatedTraps(of: id, in: image)
            return traps.jobs.compactMap { job -> NodeAlert? in
                guard let topic = image.nameForJobs(of: id) else { return nil }
                let nodes: String = Set(traps.filter { $0.job == job }.map(\.node)).sorted()
                    .map { "node \($0)" }.joined(separator: " and ")
                return NodeAlert(
                    .pausedJob, subject: "\(job) of \(topic)",
                    problem:
                        "the \(job) job of topic \(topic) has crashed \(nodes) twice in a row, "
                        + "and is paused \(image.countsTraps ? "on all brokers" : "there")",
                    advice: "This is a bug in Strom; please report it with the log of the crash. "
                        + "`\(commandLine("topic resume", topic))` resumes the job, and so does a new version."
                )
            }
        }
    }
}

extension JobTrap {
    fileprivate func isOf(_ other: TableJob) -> Bool {
        topicID == other.topicID && job == other.kind.rawValue
    }
}
