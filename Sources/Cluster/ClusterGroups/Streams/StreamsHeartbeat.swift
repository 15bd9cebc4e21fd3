package import Configuration
package import KafkaMessages

/// A StreamsGroupHeartbeat that has passed its `check`, with what the broker knows of it.
package struct StreamsHeartbeat: Sendable {
    let request: StreamsGroupHeartbeatRequest
    let clientID: String
    let clientHost: String
    /// Those of the group.
    let settings: StreamsConfiguration
    /// The tasks that the member runs; nil if it does not say.
    ///
    /// Only Kafka assigns warm-up tasks. They count as standbys, so the member is told to give them up.
    let owned: StreamsTasks?

    package init(
        _ request: StreamsGroupHeartbeatRequest, clientID: String, clientHost: String,
        settings: StreamsConfiguration
    ) {
        self.request = request
        self.settings = settings
        self.clientID = clientID
        self.clientHost = clientHost
        owned = request.activeTasks.map {
            StreamsTasks(
                active: $0, standby: (request.standbyTasks ?? []) + (request.warmupTasks ?? []))
        }
    }

    /// What follows from a heartbeat.
    package struct Answer: Sendable {
        package var response: StreamsGroupHeartbeatResponse = .init()
        /// The internal topics that the broker is to create for the member.
        package var missingTopics: [StreamsTopicInfo] = []

        /// Adds to the status of the missing topics why they are not created.
        package mutating func explainMissingTopics(_ sentence: String) {
            let code = StreamsStatus.Code.missingInternalTopics
            response.status = response.status?.map {
                $0.statusCode == code.rawValue
                    ? StreamsStatus(code, "\($0.statusDetail); \(sentence)") : $0
            }
        }
    }
}

/// What a member is told beside its tasks.
typealias StreamsStatus = StreamsGroupHeartbeatResponse.Status

extension StreamsStatus {
    enum Code: Int8 {
        case staleTopology, missingSourceTopics, incorrectlyPartitionedTopics
        case missingInternalTopics, shutdownApplication, assignmentDelayed, missingClientTags
    }

    init(_ code: Code, _ detail: String) {
        self.init()
        statusCode = code.rawValue
        statusDetail = detail
    }
}
