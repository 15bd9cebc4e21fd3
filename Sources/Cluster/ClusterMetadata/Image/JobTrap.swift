package import Bytes
package import KafkaMessages
package import Syscalls

/// A crash of a broker in a job of a table (decision 44).
package struct JobTrap: Sendable, Equatable {
    package let topicID: Uuid
    /// The name of the job; a later version may have jobs that this one does not know.
    package let job: String
    /// The version of the program that has crashed; the trap counts only for nodes that run it.
    package let version: String
    package let node: Int32
    /// The wall clock of that node, which also tells its traps apart.
    package let time: Timestamp

    /// The level of `strom.cluster.version` from which the metadata has traps.
    package static let clusterLevel: Int16 = 6
    /// A job that has run for longer is in no crash loop; an hour is far more than a restart and its back-off take.
    private static let maxGapMs: Int64 = 3_600_000

    package init(topicID: Uuid, job: String, version: String, node: Int32, time: Timestamp) {
        self.topicID = topicID
        self.job = job
        self.version = version
        self.node = node
        self.time = time
    }

    /// Whether both are traps of the same job of the same topic, in the same version.
    package func isOfSameJob(as other: JobTrap) -> Bool {
        topicID == other.topicID && job == other.job && version == other.version
    }

    /// Whether the job has trapped twice in a row with these two, in either order.
    package func isRepeated(by other: JobTrap) -> Bool {
        self != other && isOfSameJob(as: other)
            && max(time, other.time).milliseconds(since: min(time, other.time)) <= Self.maxGapMs
    }
}

extension [JobTrap] {
    /// The traps that pause their jobs.
    package var repeated: [JobTrap] { filter { contains(where: $0.isRepeated) } }

    /// The names of the jobs, in order and each once.
    package var jobs: [String] { Set(map(\.job)).sorted() }

    init(_ record: JobTrapsRecord) {
        self = record.traps.map {
            JobTrap(
                topicID: record.topicId, job: $0.job, version: $0.version, node: $0.nodeId,
                time: Timestamp(rawValue: $0.timeMs))
        }
    }
}

extension JobTrapsRecord {
    /// Creates the record that replaces all traps of a topic; without traps it removes them.
    package init(_ traps: [JobTrap], of topic: Uuid) {
        self.init(
            topicId: topic,
            traps: traps.map {
                Traps(job: $0.job, version: $0.version, nodeId: $0.node, timeMs: $0.time.rawValue)
            })
    }
}

extension MetadataImage {
    /// Whether the controller counts traps, so that a job is paused on all brokers.
    package var countsTraps: Bool { clusterVersion >= JobTrap.clusterLevel }

    /// Returns the name of a topic that can have jobs; a deleted one has them as long as its lake table exists.
    package func nameForJobs(of id: Uuid) -> String? {
        topics[id]?.name ?? lakeTables.all.first { $0.topicID == id }.map { topic(of: $0).name }
    }
}
