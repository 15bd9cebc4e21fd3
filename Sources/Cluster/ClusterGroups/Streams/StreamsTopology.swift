package import KafkaMessages
import KafkaProtocol
import Telemetry

/// What a Kafka Streams application reads and writes, as its first member said it.
final class StreamsTopology: Sendable {
    let epoch: Int32
    /// In the order of the request.
    let subtopologies: [StreamsSubtopology]
    /// The index of each subtopology by its id.
    let places: [String: Int]
    /// The index of the subtopology that reads a topic.
    let readers: [String: Int]
    /// The inputs and the changelogs.
    let requiredTopics: Set<String>
    /// The estimated size of the topology and its ``TopologyPlan`` in memory, in bytes.
    let byteCount: Int

    init(epoch: Int32, _ subtopologies: [StreamsSubtopology]) {
        var places: [String: Int] = [:]
        var readers: [String: Int] = [:]
        var required: Set<String> = []
        var byteCount = 0
        for (index, part) in subtopologies.enumerated() {
            places[part.subtopologyId] = index
            for name in part.inputs { readers[name] = index }
            required.formUnion(part.inputs + part.stateChangelogTopics.map(\.name))
            byteCount += 384 + part.subtopologyId.keptByteCount + 128 * part.entryCount
            for name in part.topicNames { byteCount += 128 + name.keptByteCount }
            for topic in part.internalTopics { byteCount += topic.topicConfigs.byteCount }
        }
        self.epoch = epoch
        self.subtopologies = subtopologies
        self.byteCount = byteCount
        self.places = places
        self.readers = readers
        requiredTopics = required
    }

    /// Whether a member's topology is this one; the order of the subtopologies does not count.
    func matches(_ other: StreamsGroupHeartbeatRequest.Topology) -> Bool {
        epoch == other.epoch && subtopologies.count == other.subtopologies.count
            && other.subtopologies.allSatisfy { part in
                places[part.subtopologyId].map { subtopologies[$0] } == part
            }
    }
}

/// Bounds on a topology, which keep the time and the memory of a heartbeat small.
///
/// Kafka has none.
enum TopologyLimit {
    static let subtopologies: Int = 4096
    /// Bytes of a subtopology's id.
    static let idLength: Int = 255
    /// Mentions of topics, and copartition groups.
    static let entries: Int = 32_768
    static let tasks: Int = 65_536
    /// The tasks of each subtopology times its inputs.
    static let inputPartitions: Int = 262_144
}

extension StreamsSubtopology {
    /// The topics that its tasks read.
    var inputs: [String] { sourceTopics + repartitionSourceTopics.map(\.name) }

    /// The topics that the broker creates.
    var internalTopics: [StreamsTopicInfo] { repartitionSourceTopics + stateChangelogTopics }

    /// All topics that it names.
    package var topicNames: [String] {
        sourceTopics + repartitionSinkTopics + internalTopics.map(\.name)
    }

    /// What counts towards ``TopologyLimit/entries``.
    var entryCount: Int {
        copartitionGroups.reduce(topicNames.count) {
            $0 + 1 + $1.sourceTopics.count + $1.sourceTopicRegex.count
                + $1.repartitionSourceTopics.count
        }
    }
}

extension [StreamsKeyValue] {
    /// About what the pairs take where they are kept.
    var byteCount: Int { reduce(0) { $0 + 32 + $1.key.keptByteCount + $1.value.keptByteCount } }
}

extension GroupError {
    static func invalidTopology(_ sentence: String) -> GroupError {
        .explained(.streamsInvalidTopology, sentence)
    }
}
