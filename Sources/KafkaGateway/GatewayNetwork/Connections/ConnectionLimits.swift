package import Configuration
package import Syscalls

/// How many connections there may be, and what they may take.
package struct ConnectionLimits: Sendable {
    /// `max.connections`, or what memory and descriptors allow where that is less.
    package var connections: Int
    /// How many of them the process's descriptors allow.
    private let descriptors: Int
    /// `max.connections.per.ip`.
    package var perAddress: Int
    /// `max.connections.per.ip.overrides`, of addresses.
    package var perAddressOverrides: [IPAddress: Int] = [:]
    /// The overrides of hosts with a name, whose addresses ``ConnectionLedger`` looks up.
    package var perNameOverrides: [String: Int] = [:]
    /// `max.connection.creation.rate`, per second.
    package var creationRate: Int
    /// The listener between brokers, if clients have another one.
    ///
    /// As in Kafka, `max.connections` does not apply to it.
    package var peerListener: String?
    /// `connections.max.idle.ms`; less than 1 is for ever.
    package var idleMs: Int64
    /// `socket.request.max.bytes`.
    package var maxRequestBytes: Int
    /// `sasl.server.max.receive.size`, of a client that has not logged in.
    package var maxLoginBytes: Int

    /// The estimated memory of one connection, including the kernel's share.
    private static let memoryPerConnection = 16 << 10
    /// The memory of a connection with TLS: OpenSSL has a session, and a record in each direction if the client stalls.
    private static let memoryPerSecureConnection = 64 << 10
    /// The descriptors reserved for logs and peers; at most a quarter of the process's limit is reserved.
    private static let otherDescriptors = 1024

    /// What an operator must raise to allow more ``connections``.
    var nameOfLimit: String {
        connections == descriptors ? "the limit of open files (ulimit -n)" : "max.connections"
    }

    /// The limits that settings, memory and descriptors leave.
    package init(_ configuration: BrokerConfiguration, openFiles: Int, memory: Int) {
        descriptors = openFiles - min(Self.otherDescriptors, openFiles / 4)
        let usesTLS = configuration.listeners.contains { $0.security.usesTLS }
        let each = usesTLS ? Self.memoryPerSecureConnection : Self.memoryPerConnection
        connections = min(configuration.connections.maxCount, descriptors, memory / 4 / each)
        perAddress = configuration.connections.maxCountPerIP
        for (host, limit) in configuration.connections.maxCountPerIPOverrides {
            if let address = IPAddress(host) {
                perAddressOverrides[address] = limit
            } else {
                perNameOverrides[host] = limit
            }
        }
        creationRate = configuration.connections.maxCreationRate
        if configuration.listeners.count > 1 {
            peerListener = configuration.interBrokerListenerName ?? configuration.listeners[0].name
        }
        idleMs = configuration.connections.maxIdleMs
        maxRequestBytes = configuration.requests.maxBytes
        maxLoginBytes = configuration.connections.maxLoginBytes
    }
}
