extension BrokerSettings {
    /// Where the broker listens, and how much it takes.
    static let sockets: [Setting] = [
        Setting(
            "listeners", .list, "PLAINTEXT://localhost:9092", in: .nonEmptyList,
            "Addresses to listen on, as a list of NAME://host:port. An empty host means all interfaces."
        ),
        Setting(
            "advertised.listeners", .list, nil, in: .nonEmptyList,
            "Addresses that clients use to connect, as a list of NAME://host:port. Without a host here, clients get the host of the listener. If that stands for all interfaces, they get the IP address of their first connection, or in a cluster that of the machine."
        ),
        Setting(
            "listener.security.protocol.map", .string,
            "PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL",
            "Security protocol of each listener, as a list of NAME:PROTOCOL."),
        Setting(
            // Kafka's default is 102400. The kernel's auto-tuned buffer takes a third less CPU.
            "socket.send.buffer.bytes", .int, "-1", in: .either(-1, or: 1...(.max)),
            "Size in bytes of the send buffer of connections (SO_SNDBUF). -1 means the system's default."
        ),
        Setting(
            "socket.receive.buffer.bytes", .int, "-1", in: .either(-1, or: 1...(.max)),
            "Size in bytes of the receive buffer of connections (SO_RCVBUF). -1 means the system's default."
        ),
        Setting(
            "socket.request.max.bytes", .int, "104857600", in: .atLeast(1),
            "Maximum size in bytes of a request. strom.memory.bytes can set a lower limit. The broker closes the connection after a larger request."
        ),
        Setting(
            "socket.listen.backlog.size", .int, "50", in: .atLeast(1),
            "Maximum number of connections that wait to be accepted. The kernel's net.core.somaxconn can set a lower limit."
        ),
        Setting(
            "max.connections.per.ip", .int, "2147483647", in: .atLeast(0), update: .clusterWide,
            "Maximum number of connections from one IP address."),
        Setting(
            "max.connections.per.ip.overrides", .string, "", in: .hostCounts, update: .clusterWide,
            "Maximum number of connections from single IP addresses or hosts, as a list of address:count."
        ),
        Setting(
            "max.connections", .int, "2147483647", in: .atLeast(0), update: .clusterWide,
            "Maximum number of connections to the broker."),
        Setting(
            "max.connection.creation.rate", .int, "2147483647", in: .atLeast(0),
            update: .clusterWide, "Maximum number of new connections per second."),
        Setting(
            "connections.max.idle.ms", .long, "600000",
            "Time in milliseconds after which the broker closes an idle connection. A value below 1 turns this off."
        ),
        Setting(
            "connection.failed.authentication.delay.ms", .int, "100", in: .atLeast(0),
            "Time in milliseconds before the broker answers a failed authentication and closes the connection."
        ),
        Setting(
            "queued.max.requests", .int, "500", in: .atLeast(1),
            "No effect. queued.max.request.bytes limits the requests in progress."),
        Setting(
            "queued.max.request.bytes", .long, "-1",
            "Maximum size in bytes of all requests in progress. Above it the broker stops reading from sockets. -1 means half of strom.memory.bytes, which is also the upper limit."
        ),
        Setting(
            "num.network.threads", .int, "3", in: .atLeast(1), update: .clusterWide,
            "No effect. strom.loops sets the number of threads that serve clients."),
    ]
}
