import Bytes
import ClusterBroker
import ClusterController
import ClusterMetadata
import Configuration
import EventLoop
import GatewayNetwork
import HttpListener
import KafkaGateway
import LogEngine
import Security
import Server
import SimulationCore
import StorageSimulation
import Syscalls
import Telemetry
import Testing

@Suite(.serialized) struct AdminPagesTests {
    /// A broker on a simulated disk with its loops, and what it tells.
    private final class World {
        let broker: LocalBroker
        let gateway: Gateway
        let table: RouteTable
        let now = Timestamp(rawValue: 1_700_000_000_000)

        init(hasKafkaMetrics: Bool = false, services: [ServiceFactory] = []) throws {
            var configuration = BrokerConfiguration()
            configuration.loops = 2
            configuration.hasKafkaMetrics = hasKafkaMetrics
            let pushing = BrokerLayers(given: ["strom.otlp.endpoint": "http://collector.invalid"])
            configuration.otlp = try BrokerConfiguration(pushing).otlp
            let settings = configuration
            var environment = BrokerEnvironment(
                disk: SimulatedDisk(seed: 1), clusterID: "4L6g3nShT-eMCtK--X86sw",
                directoryID: Uuid(high: 7, low: 7), wasStoppedClean: false, endpoints: [])
            environment.services = Services.all(store: SimulatedStore(seed: 1)) + services
            broker = try LocalBroker.start(
                environment, configuration: settings, random: SeededGenerator(seed: 1), now: now,
                threads: false)
            let broker = broker
            gateway = try Gateway(
                .answered, configuration: settings, memory: broker.memory, isMetered: true,
                listeners: []
            ) { mailbox in
                LoopContext(
                    broker: broker,
                    sessions: FetchSessions(
                        settings, memory: broker.memory, random: SeededGenerator(seed: 2)),
                    quotas: QuotaLedger(settings), levels: Logs().levels, mailbox: mailbox,
                    image: broker.enlist(mailbox))
            }
            let pages = AdminPages(
                broker, gateway, [PosixDisk(root: "/")], version: "1.2.3",
                wallTime: { [now] in now })
            table = RouteTable(pages.routes.filter { $0.method != nil }, .small())
            try gateway.start()
        }

        deinit { stop() }

        func stop() {
            gateway.stop()
            gateway.join()
        }

        func ask(
            _ path: String, _ method: String = "GET", body: String = ""
        ) -> (status: Int, text: String) {
            guard let answer = table.send(method, path, body: [body]).answer() else {
                return (0, "")
            }
            return (answer.status, String(decoding: answer.body, as: UTF8.self))
        }
    }

    /// A service that keeps one note.
    private final class Notes: Service {
        private let note = Lock<[UInt8]>([])
        private let account: ServiceAccount

        init(_ context: ServiceContext) { account = context.memory.openAccount("notes") }

        func routes(of broker: BrokerCore) -> [HttpRoute] {
            [
                HttpRoute("GET", "/note") { [note] _ in HttpAnswer(200, note.withLock { $0 }) },
                HttpRoute("PUT", "/note", maxBodyBytes: 100) { [note, account] request in
                    note.withLock { note in
                        account.enter(request.body.count - note.count)
                        note = request.body
                    }
                    return HttpAnswer(200, "kept by node \(broker.nodeID)")
                },
                HttpRoute("GET", "/readyz") { _ in HttpAnswer(500, "not the broker's") },
            ]
        }
    }

    @Test func `a service has routes behind the broker's, and a memory account`() throws {
        let world = try World(services: [ServiceFactory { Notes($0) }])
        #expect(world.ask("/note", "PUT", body: "hello") == (200, "kept by node 1\n"))
        #expect(world.ask("/note") == (200, "hello"))
        #expect(world.ask("/readyz") == (200, "ok\n"))
        let lines = world.ask("/metrics").text.split(separator: "\n")
        for (account, byteCount) in [("tiering", 0), ("mirror", 0), ("notes", 5)] {
            #expect(lines.contains("strom_memory_bytes{account=\"\(account)\"} \(byteCount)"))
        }
        #expect(try World().ask("/note").status == 404)
    }

    @Test func `the page has every metric of the table, in its order`() throws {
        let world = try World()
        let topic = NewTopic(name: "orders", partitionCount: 2)
        _ = try world.broker.controller.createTopics([topic], now: world.now)
        while world.broker.syncs.runRound() {}
        let (status, text) = world.ask("/metrics")
        #expect(status == 200)
        let lines = text.split(separator: "\n")
        let types = lines.filter { $0.hasPrefix("# TYPE ") }
        #expect(
            types == Metrics.all(with: .ofServices).map { "# TYPE \($0.name) \($0.kind.rawValue)" })
        #expect(
            lines.contains(
                "strom_info{version=\"1.2.3\",node=\"1\",cluster=\"4L6g3nShT-eMCtK--X86sw\"} 1"))
        #expect(lines.contains("strom_log_end_offset{topic=\"orders\",partition=\"1\"} 0"))
        #expect(lines.contains("strom_topics 1"))
        #expect(lines.contains("strom_replicas 2"))
    }

    @Test func `Kafka's names are there if they are asked for`() throws {
        let world = try World(hasKafkaMetrics: true)
        let topic = NewTopic(name: "orders", partitionCount: 2)
        _ = try world.broker.controller.createTopics([topic], now: world.now)
        while world.broker.syncs.runRound() {}
        let lines = world.ask("/metrics").text.split(separator: "\n")
        let types = lines.filter { $0.hasPrefix("# TYPE kafka_") }
        #expect(types.count == KafkaMetrics.all.count)
        let samples = [
            #"kafka_server_brokertopicmetrics_messagesin_total{topic="orders"} 0"#,
            "kafka_server_replicamanager_leadercount 2",
            "kafka_controller_kafkacontroller_activecontrollercount 1",
            "kafka_controller_kafkacontroller_globalpartitioncount 2",
            #"kafka_log_log_logendoffset{topic="orders",partition="1"} 0"#,
        ]
        for sample in samples { #expect(lines.contains(sample[...]), "\(sample)") }
    }

    @Test func `an account is told with what bounds it`() throws {
        let world = try World()
        let lines = world.ask("/metrics").text.split(separator: "\n")
        let memory = world.gateway.memory
        #expect(lines.contains("strom_memory_ceiling_bytes \(memory.ceiling)"))
        let bounded = lines.filter { $0.hasPrefix("strom_memory_state_ceiling_bytes{") }
        #expect(
            bounded
                == [("groups", 4), ("transactions", 4), ("metadata", 2), ("shares", 4)].map {
                    "strom_memory_state_ceiling_bytes{account=\"\($0)\"} \(memory.stateCeiling / $1)"
                })
    }

    @Test func `a broker whose loops do not answer is not well`() throws {
        let world = try World()
        #expect(world.ask("/healthz").status == 200)
        #expect(world.ask("/readyz").status == 200)
        world.stop()
        #expect(world.ask("/healthz").status == 503)
        #expect(world.ask("/metrics").status == 503)
    }

    @Test func `a broker is ready while clients can use it`() throws {
        let world = try World()
        #expect(world.ask("/readyz") == (200, "ok\n"))
        #expect(world.ask("/insyncz") == (200, "ok\n"))
        #expect(world.ask("/caughtupz") == (200, "ok\n"))
        _ = Leaving(world.broker.core)
        #expect(world.ask("/readyz").status == 503)
        #expect(world.ask("/insyncz").status == 503)
        #expect(world.ask("/caughtupz").status == 503)
        #expect(world.ask("/healthz").status == 200)
    }

    @Test func `a broker alone leads its quorum and lacks nothing`() throws {
        let lines = try World().ask("/metrics").text.split(separator: "\n")
        for sample in [
            "strom_quorum_leader 1", "strom_quorum_elections_total 1", "strom_quorum_voters 1",
            "strom_quorum_lag_records 0", "strom_brokers_fenced 0",
        ] {
            #expect(lines.contains { $0 == sample }, "\(sample)")
        }
    }

    @Test func `nothing else is told, and nothing is changed`() throws {
        let world = try World()
        let paths = "/metrics, /healthz, /readyz, /insyncz or /caughtupz"
        #expect(world.ask("/") == (404, "not found; try \(paths)\n"))
        for path in ["/metrics", "/"] {
            #expect(world.ask(path, "POST") == (405, "only GET and HEAD are supported\n"))
        }
        #expect(world.ask("/healthz", "HEAD").status == 200)
    }
}
