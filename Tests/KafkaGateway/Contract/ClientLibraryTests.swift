import Syscalls
import Testing

@testable import KafkaGateway

@Suite struct ClientLibraryTests {
    private func connect(_ software: String, _ version: String) -> ConnectionInfo {
        let address = SocketAddress(ip: .loopback4, port: 9092)
        let client = ConnectionInfo(
            listener: "PLAINTEXT", localAddress: address, peerAddress: address)
        client.clientSoftwareName = software
        client.clientSoftwareVersion = version
        return client
    }

    @Test(arguments: [
        ("librdkafka", "2.10.0", true), ("librdkafka", "2.8.0", false),
        ("confluent-kafka-go", "v2.11.1", true),
        ("confluent-kafka-python", "2.16.1-rdkafka-2.16.1", true),
        ("node-rdkafka", "3.1.0-librdkafka-2.5.0", false),
        ("karafka", "v2.5.1-rdkafka-ruby-v0.22.2-librdkafka-v2.11.1", true),
        ("karafka", "v2.14.0-rdkafka-ruby-v0.18.0-librdkafka-v2.5.3", false),
        ("ClickHouse", "v25.8.2.29-lts", false),
    ])
    func `librdkafka is recognized under other names, and only its own version counts`(
        software: String, version: String, isRecent: Bool
    ) {
        let client = connect(software, version)
        #expect(client.isFromLibrdkafka)
        #expect(client.hasLibraryVersion(atLeast: [2, 10]) == isRecent)
    }

    @Test func `another client has no library`() {
        #expect(connect("sarama", "1.60.0").library == nil)
    }
}
