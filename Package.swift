// swift-tools-version: 6.2
import PackageDescription

/// The layers, lowest first: each target and what it may import.
///
/// An arrow only ever points up this list. ArchitectureTests reads it and holds every file to it.
let layers: [(target: String, imports: [String])] = [
    ("Encoding", []),
    ("Bytes", ["CShims", "Encoding"]),
    ("Text", []),
    ("Syscalls", ["CShims"]),
    ("Scheduling", ["Syscalls"]),
    ("Telemetry", ["Syscalls", "Encoding"]),
    ("Security", ["Text", "Encoding", "CRE2"]),
    ("Configuration", ["Text", "Security"]),
    ("TLS", ["Text", "Syscalls", "Configuration", "Security", "COpenSSL", "Encoding"]),
    ("Web", ["Syscalls", "TLS", "COpenSSL", "CCurl"]),
    (
        "OAuth",
        [
            "Syscalls", "Telemetry", "Configuration", "Security", "TLS", "Web", "Encoding",
            "Scheduling",
        ]
    ),
    ("Raft", ["Scheduling"]),
    ("KafkaProtocol", ["Bytes", "CShims", "CZlib", "CSnappy", "CLZ4", "CZstd"]),
    ("KafkaMessages", ["Bytes", "KafkaProtocol"]),
    ("EventLoop", ["Bytes", "Syscalls", "Telemetry", "CShims"]),
    (
        "ObjectStorage",
        [
            "Text", "Bytes", "Syscalls", "Telemetry", "Security", "Configuration", "COpenSSL",
            "Web", "Encoding", "Scheduling",
        ]
    ),
    (
        "LogEngine",
        [
            "Encoding", "Bytes", "Syscalls", "Scheduling", "Telemetry", "Configuration",
            "KafkaProtocol",
        ]
    ),
    (
        "LogTier",
        [
            "Bytes", "Syscalls", "Scheduling", "Configuration", "KafkaProtocol", "ObjectStorage",
            "LogEngine",
        ]
    ),
    ("SegmentDump", ["Encoding", "Bytes", "Syscalls", "KafkaProtocol", "LogEngine"]),
    (
        "KafkaClient",
        ["Bytes", "Syscalls", "Scheduling", "Security", "TLS", "KafkaProtocol", "KafkaMessages"]
    ),
    ("ClusterAlerts", ["Syscalls", "Telemetry"]),
    (
        "ClusterMetadata",
        [
            "Encoding", "Bytes", "Syscalls", "Telemetry", "Security", "Configuration",
            "KafkaProtocol", "KafkaMessages", "LogEngine", "CRE2",
        ]
    ),
    (
        "ClusterPeers",
        ["Bytes", "Syscalls", "Security", "TLS", "KafkaProtocol", "KafkaMessages", "EventLoop"]
    ),
    (
        "ClusterController",
        [
            "Bytes", "Syscalls", "Telemetry", "Security", "Configuration", "KafkaProtocol",
            "KafkaMessages", "LogEngine", "ClusterMetadata",
        ]
    ),
    (
        "ClusterReplication",
        [
            "Bytes", "Syscalls", "Scheduling", "Telemetry", "Configuration", "KafkaProtocol",
            "KafkaMessages", "EventLoop", "LogEngine", "ClusterAlerts", "ClusterMetadata",
            "ClusterPeers",
        ]
    ),
    (
        "ClusterRaft",
        [
            "Encoding", "Bytes", "Syscalls", "Scheduling", "Telemetry", "Configuration", "Raft",
            "KafkaProtocol", "KafkaMessages", "LogEngine", "ClusterAlerts", "ClusterMetadata",
            "ClusterPeers", "ClusterReplication",
        ]
    ),
    (
        "ClusterCoordination",
        [
            "Bytes", "Syscalls", "Scheduling", "KafkaProtocol", "LogEngine", "ClusterMetadata",
            "ClusterReplication",
        ]
    ),
    (
        "ClusterGroups",
        [
            "Bytes", "Syscalls", "Telemetry", "Configuration", "KafkaProtocol", "KafkaMessages",
            "EventLoop", "LogEngine", "ClusterMetadata", "ClusterReplication",
            "ClusterCoordination",
        ]
    ),
    (
        "ClusterTransactions",
        [
            "Bytes", "Syscalls", "Scheduling", "Telemetry", "Configuration", "KafkaProtocol",
            "KafkaMessages", "EventLoop", "LogEngine", "ClusterMetadata", "ClusterReplication",
            "ClusterCoordination", "ClusterGroups",
        ]
    ),
    (
        "ClusterBroker",
        [
            "Bytes", "Syscalls", "Scheduling", "Telemetry", "Security", "Configuration", "Raft",
            "KafkaProtocol", "KafkaMessages", "EventLoop", "LogEngine", "ClusterAlerts",
            "ClusterMetadata", "ClusterPeers", "ClusterController", "ClusterReplication",
            "ClusterRaft", "ClusterCoordination", "ClusterGroups", "ClusterTransactions",
        ]
    ),
    (
        "Tiering",
        [
            "Bytes", "Syscalls", "Scheduling", "Telemetry", "Configuration", "KafkaProtocol",
            "KafkaMessages", "ObjectStorage", "LogEngine", "LogTier", "ClusterAlerts",
            "ClusterMetadata", "ClusterController", "ClusterReplication", "ClusterRaft",
            "ClusterCoordination", "ClusterGroups", "ClusterBroker",
        ]
    ),
    (
        "Mirroring",
        [
            "Bytes", "Syscalls", "Scheduling", "Telemetry", "Security", "Configuration", "TLS",
            "KafkaProtocol", "KafkaMessages", "LogEngine", "KafkaClient", "ClusterMetadata",
            "ClusterReplication", "ClusterBroker",
        ]
    ),
    ("Authorization", ["Syscalls", "Telemetry", "Security", "Configuration", "ClusterMetadata"]),
    (
        "KafkaGateway",
        [
            "Encoding", "Bytes", "Text", "Syscalls", "Scheduling", "Telemetry", "Security",
            "Configuration", "OAuth", "KafkaProtocol", "KafkaMessages", "EventLoop", "LogEngine",
            "ClusterAlerts", "ClusterMetadata", "ClusterPeers", "ClusterController",
            "ClusterReplication", "ClusterRaft", "ClusterCoordination", "ClusterGroups",
            "ClusterTransactions", "ClusterBroker", "Mirroring", "Authorization",
        ]
    ),
    (
        "GatewayNetwork",
        [
            "Bytes", "Syscalls", "Scheduling", "Telemetry", "Security", "Configuration", "TLS",
            "KafkaProtocol", "EventLoop", "LogEngine", "ClusterMetadata", "ClusterBroker",
            "KafkaGateway",
        ]
    ),
    (
        "Admin",
        [
            "Text", "Syscalls", "Telemetry", "Configuration", "KafkaProtocol", "EventLoop",
            "LogEngine", "ClusterMetadata", "ClusterController", "ClusterReplication",
            "ClusterRaft", "ClusterBroker", "GatewayNetwork", "CHttp",
        ]
    ),
    (
        "Server",
        [
            "Bytes", "Text", "Syscalls", "Scheduling", "Telemetry", "Security", "Configuration",
            "TLS", "OAuth", "KafkaProtocol", "KafkaMessages", "EventLoop", "ObjectStorage",
            "LogEngine", "LogTier", "KafkaClient", "ClusterAlerts", "ClusterMetadata",
            "ClusterPeers", "ClusterRaft", "ClusterBroker", "Tiering", "Mirroring", "Authorization",
            "KafkaGateway", "GatewayNetwork", "Admin",
        ]
    ),
]

/// The targets that are not in `Sources/NAME`.
let folders = [
    "LogTier": "LogEngine/Tier",
    "SegmentDump": "LogEngine/Dump",
    "ClusterAlerts": "Cluster/Alerts",
    "ClusterMetadata": "Cluster/Metadata",
    "ClusterPeers": "Cluster/Peers",
    "ClusterController": "Cluster/Controller",
    "ClusterReplication": "Cluster/Replication",
    "ClusterRaft": "Cluster/Quorum",
    "ClusterCoordination": "Cluster/Coordination",
    "ClusterGroups": "Cluster/Groups",
    "ClusterTransactions": "Cluster/Transactions",
    "ClusterBroker": "Cluster/Broker",
    "Tiering": "Services/Tiering",
    "Mirroring": "Services/Mirror",
    "GatewayNetwork": "KafkaGateway/Network",
]

/// The targets in a folder of `Sources`.
func targets(in folder: String) -> [String] {
    layers.map(\.target).filter { (folders[$0] ?? $0).split(separator: "/")[0] == folder }
}

let (logEngine, cluster) = (targets(in: "LogEngine"), targets(in: "Cluster"))
let services = targets(in: "Services")

/// What lies outside the package, and the one layer that may import it.
let outside: [String: [Target.Dependency]] = [
    "Telemetry": [.product(name: "Logging", package: "swift-log")]
]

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

/// The names of the folders `LogEngine`, `Cluster` and `Services` stand for all targets in them.
func dependencies(_ names: [String]) -> [Target.Dependency] {
    let groups = ["LogEngine": logEngine, "Cluster": cluster, "Services": services]
    return names.flatMap { groups[$0] ?? [$0] }.map { .target(name: $0) }
}

/// Targets whose release builds do not check that accesses to a variable do not overlap.
///
/// Debug builds do, and the tests run them. The checks took an eighth of a request's instructions.
let uncheckedTargets =
    ["Authorization", "EventLoop", "KafkaGateway", "GatewayNetwork"] + logEngine + cluster
let unchecked = SwiftSetting.unsafeFlags(
    ["-enforce-exclusivity=unchecked"], .when(configuration: .release))

/// Folders of a target that are not its sources.
let excluded = [
    "KafkaMessages": ["Schema"], "KafkaGateway": ["Network"], "LogEngine": ["Tier", "Dump"],
]

/// Targets that are optimized for size, like the commands: a broker runs little or none of their code for a request.
let smallTargets =
    [
        "SegmentDump", "ClusterController", "ClusterRaft", "ClusterBroker", "Web", "OAuth",
        "KafkaClient", "Admin", "Server",
    ] + services
let small = SwiftSetting.unsafeFlags(["-Osize"], .when(configuration: .release))

let libraries = layers.map { layer in
    Target.target(
        name: layer.target,
        dependencies: layer.imports.map { .target(name: $0) } + (outside[layer.target] ?? []),
        path: folders[layer.target].map { "Sources/\($0)" },
        exclude: excluded[layer.target] ?? [],
        // Optimized in debug builds too: thousands of Raft's seeds are part of every test run, and passwords
        // are hashed thousands of times.
        swiftSettings: strict + [withoutRegex]
            + (["Raft", "Security"].contains(layer.target) ? [.unsafeFlags(["-O"])] : [])
            + (uncheckedTargets.contains(layer.target) ? [unchecked] : [])
            + (smallTargets.contains(layer.target) ? [small] : []))
}

let systemLibraries: [Target] = [
    .systemLibrary(name: "CZlib", providers: [.apt(["zlib1g-dev"])]),
    .systemLibrary(name: "CSnappy", providers: [.apt(["libsnappy-dev"])]),
    .systemLibrary(name: "CLZ4", providers: [.apt(["liblz4-dev"])]),
    .systemLibrary(name: "CZstd", providers: [.apt(["libzstd-dev"])]),
]

/// RE2 is C++: a shim of ours gives it a C face.
let regularExpressions = Target.target(name: "CRE2", linkerSettings: [.linkedLibrary("re2")])

/// libmicrohttpd is loaded when it is asked for: nothing is linked.
let http = Target.target(name: "CHttp")

/// OpenSSL is loaded when TLS is asked for: nothing is linked.
let tls = Target.target(name: "COpenSSL")

/// libcurl is loaded when an object store or an identity provider is asked for: nothing is linked.
let web = Target.target(name: "CCurl")

/// Counts what the microbenchmarks allocate: a program that links it has another malloc.
let allocations = Target.target(name: "CAllocations")

/// What is linked in the place of FoundationEssentials: `make release` names it, after having
/// compiled it (scripts/FoundationEssentials.swift says what it is for).
let standIn = Context.environment["STAND_IN"].map { path in
    LinkerSetting.unsafeFlags(
        ["\(Context.packageDirectory)/\(path)"], .when(configuration: .release))
}

let programs: [Target] = [
    .executableTarget(
        name: "strom",
        dependencies: dependencies([
            "Admin", "GatewayNetwork", "KafkaGateway", "Services", "Cluster", "LogEngine",
            "ObjectStorage",
            "KafkaClient",
            "KafkaMessages", "KafkaProtocol", "EventLoop", "TLS", "OAuth", "Configuration",
            "Security", "Telemetry", "Server", "Syscalls", "Text", "Bytes", "Encoding",
        ])
            + [.product(name: "ArgumentParser", package: "swift-argument-parser")],
        swiftSettings: strict + [small, withoutRegex],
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
                ],
                .when(configuration: .release)),
            // The functions that every broker runs lie side by side: scripts/order-functions says why.
            .unsafeFlags(
                [
                    "-Xlinker", "--no-warn-symbol-ordering", "-Xlinker",
                    "--symbol-ordering-file=\(Context.packageDirectory)/scripts/function-order.txt",
                ],
                .when(configuration: .release)),
        ] + (standIn.map { [$0] } ?? [])),
    .executableTarget(
        name: "MessageCompiler", dependencies: dependencies(["Syscalls"]), swiftSettings: strict),
    .executableTarget(
        name: "Microbenchmarks",
        dependencies: dependencies([
            "GatewayNetwork", "KafkaGateway", "Cluster", "LogEngine", "KafkaMessages",
            "KafkaProtocol", "EventLoop",
            "Configuration", "Security", "Telemetry", "Syscalls", "Bytes", "CAllocations",
        ]),
        swiftSettings: strict),
]

/// The library of simulated worlds stands under Tests, so that production code cannot import it.
let simulation: [Target] = [
    .target(
        name: "Simulation",
        dependencies: dependencies([
            "Server", "KafkaGateway", "Services", "Cluster", "LogEngine", "ObjectStorage", "Raft",
            "Configuration",
            "KafkaMessages", "KafkaProtocol", "EventLoop", "Telemetry", "Syscalls", "Bytes",
        ]),
        path: "Tests/Simulation",
        // Optimized in debug builds too: hundreds of seeds are part of every test run.
        swiftSettings: strict + [.unsafeFlags(["-O"])])
]

/// Each test target, and what it may import beside Swift Testing and Foundation.
let testTargets: [(target: String, imports: [String], exclude: [String])] = [
    ("ArchitectureTests", [], []),
    (
        "AuthorizationTests",
        [
            "Authorization", "Cluster", "Configuration", "Security", "Telemetry", "Syscalls",
            "Bytes",
        ], []
    ),
    ("EncodingTests", ["Encoding"], []),
    ("SchedulingTests", ["Scheduling", "Syscalls"], []),
    ("BytesTests", ["Bytes"], []),
    ("ConfigurationTests", ["Configuration", "Security"], []),
    (
        "ClusterTests",
        [
            "Cluster", "LogEngine", "ObjectStorage", "Raft", "Simulation", "Configuration",
            "KafkaMessages", "KafkaProtocol", "EventLoop", "Security", "Syscalls", "Bytes",
        ], ["Groups/Classic/Transcripts", "Transactions/Transcripts"]
    ),
    (
        "ServicesTests",
        [
            "Services", "Cluster", "LogEngine", "ObjectStorage", "Simulation", "Configuration",
            "KafkaMessages", "KafkaProtocol", "EventLoop", "Security", "TLS", "Syscalls", "Bytes",
        ], []
    ),
    ("KafkaMessagesTests", ["KafkaMessages", "Bytes", "MessageCompiler"], ["Golden"]),
    ("KafkaProtocolTests", ["KafkaProtocol", "Bytes"], ["Fixtures"]),
    ("MessageCompilerTests", ["MessageCompiler"], []),
    (
        "KafkaClientTests",
        ["KafkaClient", "KafkaMessages", "KafkaProtocol", "Syscalls", "Bytes"], []
    ),
    ("RaftTests", ["Raft", "Simulation"], ["Node/Transcripts"]),
    ("RaftPaperTests", ["Raft", "Simulation"], []),
    ("SecurityTests", ["Security", "Encoding"], []),
    (
        "OAuthTests",
        ["OAuth", "TLS", "Configuration", "Security", "Telemetry", "Syscalls", "Encoding"], []
    ),
    (
        "ObjectStorageTests",
        ["ObjectStorage", "Web", "Configuration", "Security", "Telemetry", "Syscalls", "Encoding"],
        []
    ),
    ("WebTests", ["Web"], []),
    ("TextTests", ["Text"], []),
    ("SyscallsTests", ["Syscalls"], []),
    ("TLSTests", ["TLS", "Configuration", "Syscalls"], []),
    ("TelemetryTests", ["Telemetry", "Syscalls", "Encoding"], []),
    (
        "stromTests",
        [
            "strom", "KafkaClient", "KafkaMessages", "KafkaProtocol", "LogEngine", "Configuration",
            "Security", "TLS", "Telemetry", "Server", "Syscalls", "Bytes", "Encoding",
        ], []
    ),
    (
        "ServerTests", ["Server", "LogEngine", "Configuration", "Telemetry", "Syscalls", "Bytes"],
        []
    ),
    (
        "LogEngineTests",
        [
            "LogEngine", "ObjectStorage", "Simulation", "Configuration", "KafkaProtocol",
            "Syscalls",
            "Bytes",
        ], []
    ),
    ("EventLoopTests", ["EventLoop", "Syscalls"], []),
    (
        "KafkaGatewayTests",
        [
            "Server", "GatewayNetwork", "KafkaGateway", "Cluster", "LogEngine", "Simulation",
            "Configuration",
            "EventLoop",
            "KafkaClient", "KafkaMessages", "KafkaProtocol", "Scheduling", "Security", "TLS",
            "Telemetry",
            "Syscalls", "Bytes", "Encoding",
        ], []
    ),
    (
        "AdminTests",
        [
            "Admin", "Server", "GatewayNetwork", "KafkaGateway", "Cluster", "LogEngine",
            "Simulation",
            "Configuration",
            "KafkaMessages", "KafkaProtocol", "EventLoop", "Telemetry", "Syscalls", "Bytes",
        ], []
    ),
    (
        "SimulationTests",
        ["Simulation", "Raft", "LogEngine", "Configuration", "KafkaProtocol", "Syscalls", "Bytes"],
        []
    ),
]

let tests = testTargets.map { test in
    Target.testTarget(
        name: test.target, dependencies: dependencies(test.imports),
        exclude: test.exclude, swiftSettings: strict)
}

let package = Package(
    name: "strom",
    products: [.executable(name: "strom", targets: ["strom"])],
    dependencies: [
        .package(url: "https://github.com/apple/swift-argument-parser", exact: "1.8.2"),
        .package(url: "https://github.com/apple/swift-log", exact: "1.16.2"),
    ],
    targets: [.target(name: "CShims"), regularExpressions, http, tls, web, allocations]
        + systemLibraries
        + libraries + programs
        + simulation + tests
)
