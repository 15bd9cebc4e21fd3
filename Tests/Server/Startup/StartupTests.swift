import Configuration
import Encoding
import Syscalls
import Testing

@testable import Server

struct StartupTests {
    @Test func `a port and a host are the listener, and the directory is log-dirs`() throws {
        var sources = SettingSources()
        sources.port = 0
        sources.host = "::1"
        sources.flags = [.init("--data-dir", "log.dirs", "/d")]
        sources.environment = ["KAFKA_LOG_DIRS": "/e"]
        let startup = try Startup(sources)
        #expect(startup.configuration.listeners.map(\.host) == ["::1"])
        #expect(startup.configuration.listeners.map(\.port) == [0])
        #expect(startup.configuration.dataDirectories == ["/d"])
    }

    @Test(
        arguments: [
            (nil, 9093, "", 9093), ("::1", nil, "::1", 7), ("h", 1, "h", 1),
        ] as [(String?, UInt16?, String, UInt16)])
    func `a port alone leaves the host as it was, and a host the port`(
        host: String?, port: UInt16?, expectedHost: String, expectedPort: UInt16
    ) throws {
        var sources = SettingSources()
        sources.host = host
        sources.port = port
        sources.environment = ["KAFKA_LISTENERS": "PLAINTEXT://:7"]
        let startup = try Startup(sources)
        #expect(startup.configuration.listeners.map(\.host) == [expectedHost])
        #expect(startup.configuration.listeners.map(\.port) == [expectedPort])
    }

    @Test func `a bad value is reported with its place, key, value and what is allowed`() throws {
        let failure = #expect(throws: Failure.self) {
            try Startup(SettingSources(environment: ["KAFKA_NUM_PARTITIONS": "0"]))
        }
        #expect(
            failure?.sentence
                == "KAFKA_NUM_PARTITIONS: Invalid value 0 for configuration num.partitions: "
                + "it must be an integer of at least 1")
    }

    @Test func `quotes in an env file are pointed out`() throws {
        let failure = #expect(throws: Failure.self) {
            try Startup(SettingSources(environment: ["KAFKA_NUM_PARTITIONS": "\"3\""]))
        }
        #expect(failure?.advice?.hasPrefix("Remove the quotes") == true)
    }

    @Test func `a file that does not exist is reported`() {
        var sources = SettingSources()
        sources.configFile = "/no/such/file"
        #expect(throws: Failure.self) { try Startup(sources) }
    }

    @Test func `a file in UTF-16 is read, and one without listeners is pointed out`() throws {
        let path = "/tmp/strom-startup-\(RandomBytes.integer())"
        defer { try? FileSystem.remove(path) }
        let text = "\u{FEFF}node.id=3\r\nstrom.log.level=error\r\n"
        try FileSystem.replace(
            path, with: text.utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] })
        var sources = SettingSources()
        sources.configFile = path
        let startup = try Startup(sources)
        #expect(startup.configuration.nodeID == 3)
        #expect(startup.warnings.map { $0.contains("only this machine") } == [true])
        #expect(try Startup.logLevel(sources) == "error")
        sources.host = "::"
        #expect(try Startup(sources).warnings.isEmpty)
    }

    @Test func `settings without effect are reported`() throws {
        var sources = SettingSources()
        sources.flags = [.init("--override", "zookeeper.connect", "zk:2181")]
        sources.environment = ["KAFKA_NONSENSE": "1"]
        #expect(try Startup(sources).warnings.count == 2)
    }

    @Test(arguments: [("message.max.bytes", "200000000"), ("socket.request.max.bytes", "1000000")])
    func `records that fit into no request are pointed out`(key: String, value: String) throws {
        var sources = SettingSources()
        sources.flags = [.init("--override", key, value)]
        let warnings = try Startup(sources).warnings
        #expect(warnings.map { $0.contains("are disconnected") } == [true])
    }

    @Test func `a published port is open in the container too`() throws {
        let startup = try Startup(
            SettingSources(environment: ["STROM_PUBLISHED_PORT": "19092"]))
        #expect(startup.publishedPort == 19092)
        #expect(startup.sparePorts == [19092])
    }
}
