/// What one request may ask for, and how long it may take.
package struct RequestConfiguration: Sendable, Equatable {
    package var maxBytes: Int
    /// `message.max.bytes`, which topics may override.
    package var maxMessageBytes: Int
    package var timeoutMs: Int64
    package var fetchMaxBytes: Int
    package var maxFetchSessions: Int
    /// Partitions in one reply to DescribeTopicPartitions.
    package var maxPartitions: Int
    /// How long a Fetch and a ListOffsets wait for the object store.
    package var tierFetchMs: Int64
    package var tierListOffsetsMs: Int64
    /// Whether clients are led away from a silent broker.
    package var nudgesClients: Bool

    init(_ values: SettingValues) {
        maxBytes = values.number("socket.request.max.bytes")
        maxMessageBytes = values.number("message.max.bytes")
        timeoutMs = values.number("request.timeout.ms")
        fetchMaxBytes = values.number("fetch.max.bytes")
        maxFetchSessions = values.number("max.incremental.fetch.session.cache.slots")
        maxPartitions = values.number("max.request.partition.size.limit")
        tierFetchMs = values.number("remote.fetch.max.wait.ms")
        tierListOffsetsMs = values.number("remote.list.offsets.request.timeout.ms")
        nudgesClients = values.text("strom.client.nudge") != "off"
    }
}
