// swift-tools-version: 6.2
import PackageDescription

/// A Swift target.
///
/// Lists are separated by spaces, and `Cluster/*` stands for all layers in that folder.
struct Row {
    let name: String
    /// Its folder under `Sources`, if that is not its name.
    let folder: String?
    /// Folders inside it that are not its sources.
    let excluded: [String]
    let options: [SwiftSetting]
    let imports: String

    init(
        _ name: String, in folder: String? = nil, without excluded: String = "",
        _ options: [SwiftSetting] = [], imports: String = ""
    ) {
        (self.name, self.folder, self.options, self.imports) = (name, folder, options, imports)
        self.excluded = excluded.split(separator: " ").map(String.init)
    }
}

/// Optimized in debug builds too: every test run has thousands of seeds and of password hashes.
let optimized = SwiftSetting.unsafeFlags(["-O"])

/// Release builds do not check that accesses to a variable do not overlap.
///
/// Debug builds do, and the tests run them. The checks took an eighth of a request's instructions.
let unchecked = SwiftSetting.unsafeFlags(
    ["-enforce-exclusivity=unchecked"], .when(configuration: .release))

/// Optimized for size: a broker runs little or none of the target's code for a record.
let small = SwiftSetting.unsafeFlags(["-Osize"], .when(configuration: .release))

// The layers, lowest first, one on each line. A layer imports only those before it.
// ArchitectureTests reads this table and holds every file to it.
// swift-format-ignore
let layers = [
    Row("Encoding"),
    Row("Bytes", imports: "CShims Encoding"),
    Row("Text"),
    Row("Syscalls", imports: "CShims"),
    Row("Scheduling", imports: "Syscalls"),
    Row("Telemetry", imports: "Syscalls Encoding Logging"),
    Row("Security", [optimized], imports: "Text Encoding CRE2"),
    Row("Kerberos", [small], imports: "Security CKerberos"),
    Row("Configuration", [small], imports: "Text Security"),
    Row("TLS", imports: "Text Syscalls Configuration Security COpenSSL Encoding"),
    Row("Web", [small], imports: "Syscalls TLS COpenSSL CCurl"),
    Row("OAuth", [small], imports: "Syscalls Telemetry Configuration Security TLS Web Encoding Scheduling"),
    Row("SchemaCore", in: "Schemas/Core", [unchecked], imports: "Encoding"),
    Row("Avro", in: "Schemas/Avro", [unchecked], imports: "Text Encoding SchemaCore"),
    Row("Protobuf", in: "Schemas/Protobuf", [unchecked, small], imports: "Text Encoding SchemaCore"),
    Row("JSONSchemas", in: "Schemas/JSONSchema", [unchecked, small], imports: "Text Encoding Security SchemaCore"),
    Row("SchemaFormats", in: "Schemas/Formats", [small], imports: "Text Encoding SchemaCore Avro Protobuf JSONSchemas"),
    Row("SchemaClient", in: "Schemas/Client", [small], imports: "Text Encoding Syscalls Security Configuration Web SchemaCore Protobuf SchemaFormats"),
    Row("SchemaRegistry", in: "Schemas/Registry", [small], imports: "Text Encoding Security Configuration SchemaCore Protobuf SchemaFormats SchemaClient"),
    Row("Raft", [optimized, small], imports: "Scheduling"),
    Row("KafkaProtocol", imports: "Bytes CShims CZlib CSnappy CLZ4 CZstd"),
    Row("Parquet", in: "Lake/Parquet", [unchecked], imports: "Bytes KafkaProtocol CZlib"),
    Row("LakeColumns", in: "Lake/Columns", [unchecked], imports: "Bytes Encoding SchemaCore Avro Protobuf JSONSchemas SchemaFormats KafkaProtocol Parquet"),
    Row("KafkaMessages", without: "Schema", imports: "Bytes KafkaProtocol"),
    Row("EventLoop", [unchecked], imports: "Bytes Syscalls Telemetry CShims"),
    Row("ObjectStorage", [small], imports: "Text Bytes Syscalls Telemetry Security Configuration COpenSSL Web Encoding Scheduling"),
    Row("Iceberg", in: "Lake/Iceberg", [unchecked, small], imports: "Encoding Bytes Syscalls Telemetry Configuration SchemaCore Avro KafkaProtocol Parquet ObjectStorage CZlib"),
    Row("LakeFormats", in: "Lake/Formats", [unchecked, small], imports: "Encoding Bytes Syscalls Telemetry Avro Parquet ObjectStorage Iceberg"),
    Row("LogEngine", without: "Tier Dump", [unchecked], imports: "Encoding Bytes Syscalls Scheduling Telemetry Configuration KafkaProtocol"),
    Row("LogTier", in: "LogEngine/Tier", [unchecked, small], imports: "Bytes Syscalls Scheduling Configuration KafkaProtocol ObjectStorage LogEngine"),
    Row("SegmentDump", in: "LogEngine/Dump", [unchecked, small], imports: "Encoding Bytes Syscalls KafkaProtocol LogEngine"),
    Row("KeyStores", [unchecked], imports: "LogEngine CRocks"),
    Row("KafkaClient", [small], imports: "Bytes Syscalls Scheduling Security Kerberos TLS KafkaProtocol KafkaMessages"),
    Row("ClusterAlerts", in: "Cluster/Alerts", [unchecked, small], imports: "Syscalls Telemetry"),
    Row("ClusterMetadata", in: "Cluster/Metadata", [unchecked, small], imports: "Encoding Bytes Syscalls Telemetry Security Configuration KafkaProtocol KafkaMessages LogEngine CRE2"),
    Row("Balancing", [optimized, unchecked, small], imports: "Configuration ClusterMetadata"),
    Row("ClusterPeers", in: "Cluster/Peers", [unchecked], imports: "Bytes Syscalls Scheduling Security Kerberos TLS KafkaProtocol KafkaMessages EventLoop"),
    Row("ClusterController", in: "Cluster/Controller", [unchecked, small], imports: "Bytes Syscalls Telemetry Security Configuration KafkaProtocol KafkaMessages LogEngine ClusterMetadata"),
    Row("ClusterReplication", in: "Cluster/Replication", [unchecked], imports: "Bytes Syscalls Scheduling Telemetry Configuration KafkaProtocol KafkaMessages EventLoop LogEngine ClusterAlerts ClusterMetadata ClusterPeers"),
    Row("ClusterRaft", in: "Cluster/Quorum", [unchecked, small], imports: "Encoding Bytes Syscalls Scheduling Telemetry Configuration Raft KafkaProtocol KafkaMessages LogEngine ClusterAlerts ClusterMetadata ClusterPeers ClusterReplication"),
    Row("ClusterCoordination", in: "Cluster/Coordination", [unchecked, small], imports: "Bytes Syscalls Scheduling KafkaProtocol LogEngine ClusterMetadata ClusterReplication"),
    Row("ClusterGroups", in: "Cluster/Groups", [unchecked, small], imports: "Bytes Syscalls Telemetry Configuration KafkaProtocol KafkaMessages EventLoop LogEngine ClusterMetadata ClusterReplication ClusterCoordination"),
    Row("ClusterTransactions", in: "Cluster/Transactions", [unchecked, small], imports: "Bytes Syscalls Scheduling Telemetry Configuration KafkaProtocol KafkaMessages EventLoop LogEngine ClusterMetadata ClusterReplication ClusterCoordination ClusterGroups"),
    Row("ClusterShares", in: "Cluster/Shares", [unchecked, small], imports: "Bytes Syscalls Scheduling Telemetry Configuration KafkaProtocol KafkaMessages EventLoop LogEngine ClusterMetadata ClusterReplication ClusterCoordination ClusterGroups"),
    Row("ClusterBroker", in: "Cluster/Broker", [unchecked, small], imports: "Bytes Text Syscalls Scheduling Telemetry Security Configuration Raft KafkaProtocol KafkaMessages EventLoop LogEngine ClusterAlerts ClusterMetadata ClusterPeers ClusterController ClusterReplication ClusterRaft ClusterCoordination ClusterGroups ClusterTransactions ClusterShares"),
    Row("Tiering", in: "Services/Tiering", [small], imports: "Bytes Syscalls Scheduling Telemetry Configuration KafkaProtocol KafkaMessages ObjectStorage LogEngine LogTier ClusterAlerts ClusterMetadata ClusterController ClusterReplication ClusterRaft ClusterCoordination ClusterGroups ClusterShares ClusterBroker"),
    Row("Mirroring", in: "Services/Mirror", [small], imports: "Encoding Bytes Syscalls Scheduling Telemetry Security Configuration TLS KafkaProtocol KafkaMessages LogEngine KafkaClient ClusterMetadata ClusterReplication ClusterBroker"),
    Row("BalanceService", in: "Services/Balancer", [unchecked, small], imports: "Bytes Syscalls Scheduling Telemetry Configuration KafkaProtocol KafkaMessages LogEngine ClusterMetadata Balancing ClusterController ClusterReplication ClusterBroker"),
    Row("OtlpService", in: "Services/Otlp", [unchecked, small], imports: "Bytes Syscalls Scheduling Telemetry Configuration TLS Web SchemaCore Protobuf KafkaProtocol ClusterBroker"),
    Row("Queues", in: "Services/Queues", [unchecked, small], imports: "Bytes Syscalls Scheduling Telemetry Configuration KafkaProtocol KafkaMessages EventLoop LogEngine ClusterAlerts ClusterMetadata ClusterPeers ClusterReplication ClusterCoordination ClusterGroups ClusterShares ClusterBroker"),
    Row("SchemaService", in: "Services/Registry", [small], imports: "Encoding Bytes Syscalls Scheduling Telemetry Security Configuration SchemaCore SchemaFormats SchemaClient SchemaRegistry KafkaProtocol KafkaMessages LogEngine ClusterAlerts ClusterMetadata ClusterPeers ClusterReplication ClusterGroups ClusterBroker"),
    Row("LakeService", in: "Services/Lake", [unchecked, small], imports: "Encoding Bytes Text Security Web Syscalls Scheduling Telemetry Configuration SchemaCore SchemaFormats SchemaRegistry KafkaProtocol KafkaMessages ObjectStorage Lake/* LogEngine KeyStores ClusterAlerts ClusterMetadata ClusterPeers ClusterController ClusterReplication ClusterBroker SchemaService"),
    Row("Administration", [small], imports: "Encoding Bytes Text Syscalls Telemetry Security Configuration KafkaProtocol KafkaMessages LogEngine KafkaClient ClusterAlerts ClusterMetadata Balancing LakeService"),
    Row("Filtering", in: "Records/Filtering", [unchecked], imports: "Encoding Bytes Security"),
    Row("RecordText", in: "Records/Text", [unchecked, small], imports: "Encoding Bytes Text SchemaCore SchemaFormats SchemaClient KafkaProtocol KafkaClient Administration Filtering"),
    Row("KeyIndex", in: "Services/Index", [unchecked, small], imports: "Bytes Syscalls Scheduling Telemetry Security Configuration Schemas/* KafkaProtocol KafkaMessages LogEngine KeyStores ClusterAlerts ClusterMetadata ClusterReplication ClusterBroker SchemaService Filtering"),
    Row("RecordScanning", in: "Records/Scanning", [unchecked, small], imports: "Encoding Bytes Syscalls KafkaProtocol KafkaMessages KafkaClient Administration RecordText KeyIndex"),
    Row("Catalog", in: "Services/Catalog", [small], imports: "Text Encoding Bytes Syscalls Scheduling Telemetry Security Configuration KafkaProtocol ObjectStorage ClusterMetadata ClusterBroker LakeService"),
    Row("Authorization", [unchecked], imports: "Syscalls Telemetry Security Configuration ClusterMetadata"),
    Row("KafkaGateway", without: "Network", [unchecked], imports: "Encoding Bytes Text Syscalls Scheduling Telemetry Security Kerberos Configuration OAuth KafkaProtocol KafkaMessages EventLoop LogEngine Cluster/* Mirroring BalanceService OtlpService Queues SchemaService LakeService KeyIndex Authorization"),
    Row("GatewayNetwork", in: "KafkaGateway/Network", [unchecked], imports: "Bytes Syscalls Scheduling Telemetry Security Configuration TLS KafkaProtocol EventLoop LogEngine ClusterMetadata ClusterBroker KafkaGateway"),
    Row("Admin", [small], imports: "Text Syscalls Scheduling Telemetry Security Configuration KafkaProtocol KafkaMessages EventLoop LogEngine ClusterMetadata ClusterController ClusterReplication ClusterRaft ClusterBroker GatewayNetwork CHttp"),
    Row("HttpApi", [small], imports: "Encoding Bytes Text Syscalls Scheduling Telemetry Security Configuration TLS Schemas/* KafkaProtocol KafkaMessages LogEngine KafkaClient ClusterAlerts ClusterMetadata ClusterPeers ClusterController ClusterBroker SchemaService LakeService KeyIndex Administration Records/* CAssets"),
    Row("Server", [small], imports: "Encoding Bytes Text Syscalls Scheduling Telemetry Security Kerberos Configuration TLS OAuth KafkaProtocol KafkaMessages EventLoop ObjectStorage LogEngine LogTier KeyStores KafkaClient ClusterAlerts ClusterMetadata ClusterPeers ClusterRaft ClusterBroker Services/* Authorization KafkaGateway GatewayNetwork Admin HttpApi"),
]

// Each test target, and what it imports beside Swift Testing and Foundation.
// swift-format-ignore
let testTargets = [
    Row("ArchitectureTests"),
    Row("AdministrationTests", imports: "Administration ClusterMetadata LogEngine KafkaClient KafkaMessages KafkaProtocol Syscalls Text Bytes Encoding"),
    Row("AuthorizationTests", imports: "Authorization Cluster/* Configuration Security Telemetry Syscalls Bytes"),
    Row("BalancingTests", imports: "Balancing ClusterMetadata Configuration LogEngine KafkaProtocol"),
    Row("EncodingTests", imports: "Encoding"),
    Row("SchedulingTests", imports: "Scheduling Syscalls"),
    Row("BytesTests", imports: "Bytes"),
    Row("ConfigurationTests", imports: "Configuration Security"),
    Row("ClusterTests", without: "Groups/Classic/Transcripts Transactions/Transcripts", imports: "Cluster/* LogEngine/* ObjectStorage Raft Simulation Configuration KafkaMessages KafkaProtocol EventLoop Security Syscalls Bytes"),
    Row("ServicesTests", imports: "Services/* Cluster/* LogEngine/* Lake/* Scheduling Telemetry ObjectStorage Simulation Configuration KafkaMessages KafkaProtocol EventLoop Security TLS Syscalls Bytes"),
    Row("KafkaMessagesTests", without: "Golden", imports: "KafkaMessages Bytes MessageCompiler"),
    Row("KafkaProtocolTests", without: "Fixtures", imports: "KafkaProtocol Bytes"),
    Row("MessageCompilerTests", imports: "MessageCompiler"),
    Row("KafkaClientTests", imports: "KafkaClient KafkaMessages KafkaProtocol Syscalls Bytes"),
    Row("RaftTests", without: "Node/Transcripts", imports: "Raft Simulation"),
    Row("RaftPaperTests", imports: "Raft Simulation"),
    Row("RecordsTests", imports: "Records/* Administration KafkaClient KafkaProtocol SchemaFormats Bytes Encoding"),
    Row("SchemasTests", imports: "Schemas/* Encoding"),
    Row("LakeTests", imports: "Lake/* Schemas/* KafkaProtocol ObjectStorage Configuration Syscalls Bytes Encoding"),
    Row("SecurityTests", imports: "Security Encoding"),
    Row("OAuthTests", imports: "OAuth TLS Configuration Security Telemetry Syscalls Encoding"),
    Row("ObjectStorageTests", imports: "ObjectStorage Web Configuration Security Telemetry Syscalls Encoding"),
    Row("WebTests", imports: "Web"),
    Row("TextTests", imports: "Text"),
    Row("SyscallsTests", imports: "Syscalls"),
    Row("TLSTests", imports: "TLS Configuration Syscalls"),
    Row("TelemetryTests", imports: "Telemetry Syscalls Encoding"),
    Row("stromTests", imports: "strom RecordText Administration KafkaClient KafkaMessages KafkaProtocol LogEngine/* Schemas/* Configuration Security TLS Telemetry Server Syscalls Text Bytes Encoding"),
    Row("ServerTests", imports: "Server GatewayNetwork ClusterBroker ClusterMetadata LogEngine/* Configuration Security Telemetry Syscalls Text Bytes"),
    Row("LogEngineTests", imports: "LogEngine/* ObjectStorage Simulation Configuration KafkaProtocol Syscalls Bytes"),
    Row("EventLoopTests", imports: "EventLoop Syscalls"),
    Row("KeyStoresTests", imports: "KeyStores LogEngine Syscalls"),
    Row("KafkaGatewayTests", imports: "Server GatewayNetwork KafkaGateway LakeService Cluster/* LogEngine/* Simulation Configuration EventLoop KafkaClient KafkaMessages KafkaProtocol Scheduling Security TLS Telemetry Syscalls Bytes Encoding"),
    Row("AdminTests", imports: "Admin Server GatewayNetwork KafkaGateway Cluster/* LogEngine/* Simulation Configuration KafkaMessages KafkaProtocol EventLoop Scheduling Security Telemetry Syscalls Bytes"),
    Row("HttpApiTests", imports: "HttpApi KafkaClient Security Telemetry Syscalls Encoding"),
    Row("SortingTests", imports: "Sorting"),
    Row("SimulationTests", imports: "Simulation Raft LogEngine/* Configuration KafkaProtocol Syscalls Bytes"),
]

/// `TEST_TARGETS="BytesTests TLSTests"` leaves the other test targets out, for the sanitizers' builds.
let chosenTests = Context.environment["TEST_TARGETS"]?.split(separator: " ").map { name in
    guard let row = testTargets.first(where: { $0.name == name }) else {
        fatalError("TEST_TARGETS names \(name), which is no test target")
    }
    return row
}

func dependencies(_ names: String) -> [Target.Dependency] {
    names.split(whereSeparator: \.isWhitespace).flatMap { name -> [Target.Dependency] in
        switch name {
        case "Logging": [.product(name: "Logging", package: "swift-log")]
        case "ArgumentParser": [.product(name: "ArgumentParser", package: "swift-argument-parser")]
        case _ where name.hasSuffix("/*"):
            layers.filter { "\($0.folder ?? $0.name)/".hasPrefix(name.dropLast()) }
                .map { .target(name: $0.name) }
        default: [.target(name: String(name))]
        }
    }
}

let strict: [SwiftSetting] = [
    .swiftLanguageMode(.v6),
    .strictMemorySafety(),
    .treatAllWarnings(as: .error),
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("InternalImportsByDefault"),
    .enableUpcomingFeature("MemberImportVisibility"),
    .enableUpcomingFeature("NonisolatedNonsendingByDefault"),
    .enableExperimentalFeature("Lifetimes"),
    // All of the package ends in one program: what nobody calls may be left out of it.
    .unsafeFlags(
        ["-Xfrontend", "-internalize-at-link", "-Xfrontend", "-function-sections"],
        .when(configuration: .release)),
]

/// Keeps Regex out of the program; the target Text has what we need of its module.
let withoutRegex = SwiftSetting.unsafeFlags(
    ["-Xfrontend", "-disable-implicit-string-processing-module-import"])

/// Gives every file the `sorted(by:)` of the target Sorting, which makes the program smaller.
let withSorting = SwiftSetting.unsafeFlags([
    "-Xfrontend", "-import-module", "-Xfrontend", "Sorting",
])
let sorting = Target.target(name: "Sorting", swiftSettings: strict + [withoutRegex, optimized])

let libraries = layers.map { row in
    Target.target(
        name: row.name, dependencies: dependencies("Sorting \(row.imports)"),
        path: row.folder.map { "Sources/\($0)" }, exclude: row.excluded,
        swiftSettings: strict + [withoutRegex, withSorting] + row.options)
}

let tests = (chosenTests ?? testTargets).map { row in
    Target.testTarget(
        name: row.name, dependencies: dependencies(row.imports), exclude: row.excluded,
        swiftSettings: strict + row.options)
}

let cLibraries: [Target] = [
    .target(name: "CShims"),
    // RE2 is C++: a shim of ours gives it a C face.
    .target(name: "CRE2", linkerSettings: [.linkedLibrary("re2")]),
    // libmicrohttpd, OpenSSL, libcurl, GSSAPI and RocksDB are loaded when a setting asks for them: nothing is linked.
    .target(name: "CHttp"),
    .target(name: "COpenSSL"),
    .target(name: "CCurl"),
    .target(name: "CKerberos"),
    .target(name: "CRocks"),
    .target(name: "CAssets", exclude: ["console", "openapi", "list.inc"]),
    // Counts what the microbenchmarks allocate: a program that links it has another malloc.
    .target(name: "CAllocations"),
    .systemLibrary(name: "CZlib", providers: [.apt(["zlib1g-dev"])]),
    .systemLibrary(name: "CSnappy", providers: [.apt(["libsnappy-dev"])]),
    .systemLibrary(name: "CLZ4", providers: [.apt(["liblz4-dev"])]),
    .systemLibrary(name: "CZstd", providers: [.apt(["libzstd-dev"])]),
]

/// What is linked in the place of Swift's own libraries: `make release` names the folder, after
/// scripts/static-libraries has filled it.
let standIns = Context.environment["STAND_INS"].map { folder in
    LinkerSetting.unsafeFlags(
        ["FoundationEssentials", "Concurrency", "Swift"].map {
            "\(Context.packageDirectory)/\(folder)/\($0).o"
        }, .when(configuration: .release))
}

let programs: [Target] = [
    .executableTarget(
        name: "strom",
        dependencies: dependencies(
            """
            Admin GatewayNetwork KafkaGateway Services/* Cluster/* LogEngine/* Schemas/* ObjectStorage
            KafkaClient KafkaMessages KafkaProtocol EventLoop TLS Web OAuth Configuration Security
            Telemetry Server Scheduling Syscalls Text Bytes Encoding Administration Records/* ArgumentParser
            """),
        swiftSettings: strict + [small, withoutRegex, withSorting],
        linkerSettings: [
            // The C and C++ libraries are linked statically where scripts/static-libraries has put
            // them: there is less to load (docs/manual/performance.md), and a broker needs nothing but libc.
            .unsafeFlags(
                ["-L", "\(Context.packageDirectory)/.build/static-libraries"],
                .when(configuration: .release)),
            // Packed relocations make the binary 1.4 MB smaller, and an idle broker with it; gold,
            // the toolchain's default, has none. -O2 lets strings share their ends.
            .unsafeFlags(
                [
                    "-use-ld=lld", "-Xlinker", "--no-export-dynamic", "-Xlinker", "--icf=all",
                    "-Xlinker", "-z", "-Xlinker", "pack-relative-relocs", "-Xlinker", "-O2",
                    "-Xlinker", "--script=\(Context.packageDirectory)/scripts/unused-sections.ld",
                ],
                .when(configuration: .release)),
            // The standard library would bring the names of all Unicode characters, 550 KB. ArchitectureTests
            // check that no code asks for one.
            .unsafeFlags(
                [
                    "-Xlinker", "--wrap=_swift_stdlib_getScalarName", "-Xlinker",
                    "--defsym=__wrap__swift_stdlib_getScalarName=0",
                ],
                .when(configuration: .release)),
            // The functions that every broker runs lie side by side: scripts/order-functions says why.
            .unsafeFlags(
                [
                    "-Xlinker", "--no-warn-symbol-ordering", "-Xlinker",
                    "--symbol-ordering-file=\(Context.packageDirectory)/scripts/function-order.txt",
                ],
                .when(configuration: .release)),
        ] + (standIns.map { [$0] } ?? [])),
    .executableTarget(
        name: "MessageCompiler", dependencies: dependencies("Syscalls"), swiftSettings: strict),
    .executableTarget(
        name: "SchemaProbe", dependencies: dependencies("Schemas/* Syscalls Encoding"),
        path: "Tests/SchemaProbe", swiftSettings: strict),
    .executableTarget(
        name: "LakeProbe",
        dependencies: dependencies(
            "Lake/* Schemas/* KafkaProtocol ObjectStorage Configuration Syscalls Bytes Encoding"),
        path: "Tests/LakeProbe", swiftSettings: strict),
    .executableTarget(
        name: "Microbenchmarks",
        dependencies: dependencies(
            """
            GatewayNetwork KafkaGateway Cluster/* LogEngine/* KafkaMessages KafkaProtocol
            EventLoop Configuration Security Telemetry Syscalls Bytes CAllocations
            """),
        swiftSettings: strict),
]

/// The library of simulated worlds stands under Tests, so that production code cannot import it.
///
/// Only the seeds of SimulationTests are worth the time that it takes to optimize it.
let simulation = Target.target(
    name: "Simulation",
    dependencies: dependencies(
        """
        Server KafkaGateway Services/* Cluster/* LogEngine/* Lake/* ObjectStorage Raft Configuration
        KafkaMessages KafkaProtocol EventLoop Telemetry Syscalls Encoding Text Bytes KeyStores
        """),
    path: "Tests/Simulation",
    swiftSettings: strict + (tests.contains { $0.name == "SimulationTests" } ? [optimized] : []))

let package = Package(
    name: "strom",
    products: [.executable(name: "strom", targets: ["strom"])],
    dependencies: [
        .package(url: "https://github.com/apple/swift-argument-parser", exact: "1.8.2"),
        .package(url: "https://github.com/apple/swift-log", exact: "1.16.2"),
    ],
    targets: cLibraries + libraries + programs + [sorting, simulation] + tests
)
