import Bytes
import ClusterMetadata
import KafkaMessages
import Syscalls

/// Counts what the clients of one loop do while a ``ClientSurvey`` lasts.
///
/// Nothing is counted between surveys. A sample has a sum for each connection and one for each partition, but none for
/// their pairs, whose number has no useful bound. The clients of a partition come from a survey of that partition alone.
final class TrafficSample {
    /// Requests, and the bytes of record batches.
    struct Traffic {
        var requests: Int64 = 0
        var bytesIn: Int64 = 0
        var bytesOut: Int64 = 0
        var recordsIn: Int64 = 0

        var hasRecords: Bool { bytesIn > 0 || bytesOut > 0 }

        mutating func add(_ other: Traffic) {
            requests += other.requests
            bytesIn += other.bytesIn
            bytesOut += other.bytesOut
            recordsIn += other.recordsIn
        }
    }

    private struct Place: Hashable {
        let topic: Uuid
        let partition: Int32
    }

    let survey: ClientSurvey
    private var open: [ObjectIdentifier: Traffic] = [:]
    /// The connections that have ended, summed by client, so that one which connects for each record shows as a whole.
    private var closed: [[String]: (client: ClientSurvey.Connection, traffic: Traffic)] = [:]
    private var partitions: [Place: (topic: String, traffic: Traffic)] = [:]

    /// Each sample costs a request some time, and a connection some memory.
    static let maxAtOnce: Int = 8
    /// Further clients whose connections end are summed in one entry without names.
    static let maxClosed: Int = 1000

    init(for survey: ClientSurvey) {
        self.survey = survey
    }

    func countRequest(of client: ConnectionInfo) {
        open[ObjectIdentifier(client), default: Traffic()].requests += 1
    }

    func count(
        _ traffic: Traffic, of client: ConnectionInfo, in topic: TopicImage, _ partition: Int32
    ) {
        guard survey.request.topic ?? topic.name == topic.name,
            survey.request.partition < 0 || survey.request.partition == partition
        else { return }
        open[ObjectIdentifier(client), default: Traffic()].add(traffic)
        partitions[Place(topic: topic.id, partition: partition), default: (topic.name, Traffic())]
            .traffic.add(traffic)
    }

    func noteEnd(of connection: ConnectionInfo, now: Instant) {
        guard let traffic = open.removeValue(forKey: ObjectIdentifier(connection)),
            isWanted(connection, traffic, now: now)
        else { return }
        var client: ClientSurvey.Connection = connection.facts.describe(connection, now: now)
        var key: [String] = [
            client.user, client.clientId, client.host, client.software, client.softwareVersion,
            client.unsupported,
        ]
        if closed[key] == nil, closed.count >= Self.maxClosed {
            client = ClientSurvey.Connection()
            key = []
        }
        var sum: Traffic = traffic
        client.closedCount = 1
        if let earlier = closed[key] {
            sum.add(earlier.traffic)
            client.closedCount += earlier.client.closedCount
            client.port = 0
            client.throttledMs += earlier.client.throttledMs
            client.isThrottled = client.isThrottled || earlier.client.isThrottled
            client.produceVersion = max(client.produceVersion, earlier.client.produceVersion)
            client.fetchVersion = max(client.fetchVersion, earlier.client.fetchVersion)
        }
        closed[key] = (client, sum)
    }

    /// What was counted, with the connections that are open now.
    func result(for connections: some Sequence<ConnectionInfo>, now: Instant)
        -> DescribeClientsResponse
    {
        var response: DescribeClientsResponse = DescribeClientsResponse()
        func add(_ client: ClientSurvey.Connection, _ traffic: Traffic) {
            var told: ClientSurvey.Connection = client
            told.requests = traffic.requests
            told.bytesIn = traffic.bytesIn
            told.bytesOut = traffic.bytesOut
            told.recordsIn = traffic.recordsIn
            response.connections.append(told)
        }
        for connection in connections.lazy.map({ $0.relayed?.info ?? $0 }) {
            let traffic: Traffic = open[ObjectIdentifier(connection)] ?? Traffic()
            guard isWanted(connection, traffic, now: now) else { continue }
            add(connection.facts.describe(connection, now: now), traffic)
        }
        for (client, traffic) in closed.values { add(client, traffic) }
        response.partitions = partitions.map { place, sum in
            var told: ClientSurvey.Partition = ClientSurvey.Partition()
            told.topic = sum.topic
            told.partition = place.partition
            told.bytesIn = sum.traffic.bytesIn
            told.bytesOut = sum.traffic.bytesOut
            told.recordsIn = sum.traffic.recordsIn
            return told
        }
        return response
    }

    /// Whether the survey asks for a connection; other nodes are clients only while they write or read as such.
    private func isWanted(_ connection: ConnectionInfo, _ traffic: Traffic, now: Instant) -> Bool {
        guard !connection.facts.isPassedOn else { return false }
        if let group = survey.request.group {
            return connection.facts.group == ClientFacts.cut(group)
                || connection.facts.isThrottled(at: now)
        }
        return traffic.hasRecords || survey.request.topic == nil && !connection.isFromPeer
    }
}
