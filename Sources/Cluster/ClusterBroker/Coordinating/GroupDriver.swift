package import ClusterGroups
package import ClusterMetadata
import Configuration
import Scheduling
package import Syscalls

/// Passes time, changes of topics and changes of settings to the group coordinator.
package final class GroupDriver: Sendable {
    private let core: BrokerCore

    init(_ core: BrokerCore) {
        self.core = core
    }

    /// What groups know of the topics of an image.
    package func topicDirectory(of image: MetadataImage) -> TopicDirectory {
        let matches = core.groups.matches
        let queue: WorkQueue = core.patternQueue
        return TopicDirectory(
            version: image.topicsVersion,
            topic: { name in image.topics[name].map { ($0.id, Int32($0.partitions.count)) } },
            name: { id in image.topics[id]?.name },
            matching: { regex throws(SearchInProgress) in
                try matches.topics(matching: regex, in: image) { queue.add($0) }
            })
    }

    /// What holds for a consumer group: the broker's settings, and its own where it has any.
    package func consumerGroupSettings(
        of groupID: String, in image: MetadataImage
    ) -> ConsumerGroup.Settings {
        var settings = core.groups.settings.consumer
        let own = image.overrides(ofGroup: groupID, within: core.configuration)
        if let session = own["consumer.session.timeout.ms"].flatMap({ Int64($0) }) {
            settings.sessionTimeoutMs = session
        }
        if let interval = own["consumer.heartbeat.interval.ms"].flatMap({ Int32($0) }) {
            settings.heartbeatIntervalMs = interval
        }
        return settings
    }

    var tasks: [PeriodicTask] {
        [
            PeriodicTask(loading: core.groups, core.brokerLog),
            PeriodicTask { [self] round in
                // After a process pause, heartbeats that are unread or held may keep sessions alive.
                guard !round.hasPaused,
                    !core.doubt.hasHeldRequests(at: round.now) || core.image.brokers.count < 2
                else { return }
                tickGroups(now: round.now, wallTime: round.wallTime)
            },
            PeriodicTask(everyMs: core.configuration.offsets.retentionCheckIntervalMs) {
                [self] round in
                guard round.trustsStamps else { return }
                for partition in core.groups.all {
                    partition.expireOffsets(now: round.trustedTime)
                }
            },
        ]
    }

    /// Ends the sessions whose time has just run out, which the periodic task does some milliseconds later.
    ///
    /// What is long overdue is left to that task, which knows whether the process has paused.
    package func endDueSessions(in partition: OffsetsPartition, now: Instant, wallTime: Timestamp) {
        guard partition.nextDeadline > now.advanced(byMilliseconds: -200) else { return }
        partition.tick(topics: topicDirectory(of: core.image), now: now, wallTime: wallTime)
    }

    /// Processes the expired timeouts of all groups.
    private func tickGroups(now: Instant, wallTime: Timestamp) {
        let image: MetadataImage = core.image
        let directory = topicDirectory(of: image)
        for partition in core.groups.all(in: image) {
            partition.tick(topics: directory, now: now, wallTime: wallTime)
        }
    }
}
