// swift-tools-version: 6.3
import PackageDescription

/// Optimizes a target in the quick build too, because it handles every byte or request, or tests run it millions of times.
let optimized = SwiftSetting.unsafeFlags(["-O"])

/// Leaves the checks for overlapping accesses out of release builds.
///
/// They took an eighth of a request's instructions. Debug builds keep them, and the tests run them.
let unchecked = SwiftSetting.unsafeFlags(
    ["-enforce-exclusivity=unchecked"], .when(configuration: .release))

/// Optimizes a target with `-Osize`, which compiles faster, because records hardly pass through it.
let small = SwiftSetting.unsafeFlags(["-Osize"], .when(configuration: .release))

/// Does not optimize a target, which then compiles in a quarter of the time, because it only waits for a cluster.
let cold = SwiftSetting.unsafeFlags(["-Onone"], .when(configuration: .release))

// All targets, one on each line. A target imports only those above it, and only those that its row
// names; ArchitectureTests check every file. `Cluster/*` stands for all libraries in that folder.
// swift-format-ignore
let table: [Row] = [
    // C code and system libraries. Those that import CLoader load their library when a setting asks for it.
    .c("CShims", in: "Sources/System/CShims"),
    .c("CRE2", in: "Sources/System/CRE2", linking: "re2"),
    .c("CLoader", in: "Sources/System/CLoader"),
    .c("CHttp", in: "Sources/System/CHttp", imports: "CLoader"),
    .c("COpenSSL", in: "Sources/System/COpenSSL", imports: "CLoader"),
    .c("CCurl", in: "Sources/System/CCurl", imports: "CLoader"),
    .c("CYaml", in: "Sources/System/CYaml", imports: "CLoader"),
    .c("CKerberos", in: "Sources/System/CKerberos", imports: "CLoader"),
    .c("CCodecs", in: "Sources/System/CCodecs"),
    .c("CRocks", in: "Sources/System/CRocks", imports: "CLoader"),
    .c("Console", in: "Sources/Http/Console", without: "console openapi list.inc"),
    .c("CAllocations", in: "Tools/CAllocations"),
    .system("CZlib", apt: "zlib1g-dev"),
    .system("CSnappy", apt: "libsnappy-dev"),
    .system("CLZ4", apt: "liblz4-dev"),
    .system("CZstd", apt: "libzstd-dev"),

    // The layers of the broker, in Sources.
    .library("Encoding", in: "Base/Encoding", [optimized]),
    .library("Bytes", in: "Base/Bytes", [optimized], imports: "CShims Encoding"),
    .library("Syscalls", in: "Base/Syscalls", [optimized], imports: "CShims"),
    .library("Scheduling", in: "Base/Scheduling", imports: "Syscalls"),
    .library("Telemetry", in: "Base/Telemetry", imports: "Syscalls Encoding Logging"),
    .library("UserInput", in: "Base/UserInput", [small], imports: "Encoding Syscalls"),
    .library("Security", in: "Security/Security", [optimized], imports: "Encoding CRE2"),
    .library("Kerberos", in: "Security/Kerberos", [small], imports: "Security CKerberos"),
    .library("Configuration", in: "Base/Configuration", [small], imports: "Encoding Syscalls Security"),
    .library("TLS", in: "Security/TLS", imports: "Encoding Syscalls Configuration Security COpenSSL"),
    .library("HttpClient", in: "Http/HttpClient", [small], imports: "Syscalls TLS COpenSSL CCurl"),
    .library("CloudCredentials", in: "Security/CloudCredentials", [small], imports: "Encoding Syscalls Telemetry Security Configuration COpenSSL HttpClient"),
    .library("OAuth", in: "Security/OAuth", [small], imports: "Syscalls Telemetry Configuration Security TLS HttpClient Encoding Scheduling"),
    .library("SchemaCore", in: "Formats/Schemas/SchemaCore", [unchecked], imports: "Encoding"),
    .library("Avro", in: "Formats/Schemas/Avro", [unchecked], imports: "Encoding SchemaCore"),
    .library("Protobuf", in: "Formats/Schemas/Protobuf", [unchecked, small], imports: "Encoding SchemaCore"),
    .library("JSONSchemas", in: "Formats/Schemas/JSONSchemas", [unchecked, small], imports: "Encoding Security SchemaCore"),
    .library("SchemaFormats", in: "Formats/Schemas/SchemaFormats", [small], imports: "Encoding SchemaCore Avro Protobuf JSONSchemas"),
    .library("SchemaClient", in: "Formats/Schemas/SchemaClient", [small], imports: "Encoding Syscalls Security Configuration HttpClient SchemaCore Protobuf SchemaFormats"),
    .library("SchemaRegistry", in: "Formats/Schemas/SchemaRegistry", [small], imports: "Encoding Syscalls Security Configuration SchemaCore Protobuf SchemaFormats SchemaClient"),
    .library("Raft", in: "Cluster/Raft", [optimized], imports: "Scheduling"),
    .library("KafkaProtocol", in: "Protocol/KafkaProtocol", [optimized], imports: "Encoding Bytes CZlib CCodecs CSnappy CLZ4 CZstd"),
    .library("Parquet", in: "Formats/Lake/Parquet", [unchecked], imports: "Bytes KafkaProtocol CZlib Encoding"),
    .library("Arrow", in: "Formats/Arrow", [unchecked], imports: "Encoding Bytes KafkaProtocol Parquet"),
    .library("Fields", in: "Formats/Fields", [unchecked], imports: "Bytes Encoding SchemaCore Avro Protobuf JSONSchemas SchemaFormats KafkaProtocol Parquet SchemaClient Syscalls"),
    .library("LakeColumns", in: "Formats/Lake/LakeColumns", [unchecked], imports: "Bytes Encoding SchemaCore Avro Protobuf JSONSchemas SchemaFormats KafkaProtocol Parquet Fields"),
    .library("KafkaMessages", in: "Protocol/KafkaMessages", without: "Schema", imports: "Encoding Bytes"),
    .library("ServiceMessages", in: "Protocol/ServiceMessages", imports: "Security KafkaProtocol KafkaMessages"),
    .library("EventLoop", in: "Base/EventLoop", [optimized, unchecked], imports: "Syscalls"),
    .library("ObjectStorage", in: "Stores/ObjectStorage", [small], imports: "Encoding Bytes Syscalls Telemetry Security Configuration COpenSSL HttpClient CloudCredentials Scheduling"),
    .library("Iceberg", in: "Formats/Lake/Iceberg", [unchecked, small], imports: "Encoding Bytes Syscalls Telemetry Configuration SchemaCore Avro KafkaProtocol Parquet ObjectStorage CZlib"),
    .library("LakeFormats", in: "Formats/Lake/LakeFormats", [unchecked, small], imports: "Encoding Bytes Syscalls Telemetry Avro Parquet ObjectStorage Iceberg"),
    .library("LogEngine", in: "LogEngine", [unchecked], imports: "Encoding Bytes Syscalls Scheduling Telemetry Configuration KafkaProtocol"),
    .library("LogTier", in: "LogEngine/LogTier", [unchecked, small], imports: "Encoding Bytes Syscalls Scheduling Configuration KafkaProtocol ObjectStorage LogEngine"),
    .library("SegmentDump", in: "LogEngine/SegmentDump", [unchecked, small], imports: "Encoding Bytes Syscalls KafkaProtocol LogEngine"),
    .library("KeyValueStores", in: "Stores/KeyValueStores", [unchecked], imports: "Bytes Syscalls KafkaProtocol LogEngine CRocks"),
    .library("Spooling", in: "Stores/Spooling", [unchecked], imports: "Bytes Syscalls Security KafkaProtocol LogEngine"),
    .library("KafkaClient", in: "Protocol/KafkaClient", [unchecked, small], imports: "Bytes Syscalls Scheduling Security Kerberos TLS OAuth KafkaProtocol KafkaMessages"),
    .library("ClusterMetadata", in: "Cluster/ClusterMetadata", [unchecked, small], imports: "Encoding Bytes Syscalls Telemetry Security Configuration KafkaProtocol KafkaMessages LogEngine CRE2"),
    .library("Balancing", in: "Services/BalanceService/Balancing", [optimized, unchecked, small], imports: "Configuration ClusterMetadata"),
    .library("ClusterPeers", in: "Cluster/ClusterPeers", [unchecked], imports: "Bytes Syscalls Scheduling Security Kerberos TLS KafkaProtocol KafkaMessages EventLoop"),
    .library("ClusterController", in: "Cluster/ClusterController", [unchecked, small], imports: "Bytes Syscalls Telemetry Security Configuration KafkaProtocol KafkaMessages LogEngine ClusterMetadata"),
    .library("ClusterReplication", in: "Cluster/ClusterReplication", [unchecked], imports: "Bytes Syscalls Scheduling Telemetry Configuration KafkaProtocol KafkaMessages EventLoop LogEngine ClusterMetadata ClusterPeers"),
    .library("ClusterRaft", in: "Cluster/ClusterRaft", [unchecked], imports: "Encoding Bytes Syscalls Scheduling Telemetry Configuration Raft KafkaProtocol KafkaMessages ObjectStorage LogEngine ClusterMetadata ClusterPeers ClusterReplication"),
    .library("ClusterCoordination", in: "Cluster/ClusterCoordination", [unchecked], imports: "Syscalls Scheduling KafkaProtocol LogEngine ClusterMetadata ClusterReplication"),
    .library("ClusterGroups", in: "Cluster/ClusterGroups", [unchecked], imports: "Bytes Syscalls Telemetry Configuration KafkaProtocol KafkaMessages EventLoop LogEngine ClusterMetadata ClusterReplication ClusterCoordination"),
    .library("ClusterTransactions", in: "Cluster/ClusterTransactions", [unchecked], imports: "Bytes Syscalls Scheduling Telemetry Configuration KafkaProtocol KafkaMessages EventLoop LogEngine ClusterMetadata ClusterReplication ClusterCoordination ClusterGroups"),
    .library("ClusterShares", in: "Cluster/ClusterShares", [unchecked], imports: "Bytes Syscalls Telemetry Configuration KafkaProtocol KafkaMessages LogEngine ClusterMetadata ClusterReplication ClusterCoordination"),
    .library("ClusterBroker", in: "Cluster/ClusterBroker", [unchecked, small], imports: "Bytes Encoding Syscalls Scheduling Telemetry Security Configuration Raft KafkaProtocol KafkaMessages EventLoop LogEngine ClusterMetadata ClusterPeers ClusterController ClusterReplication ClusterRaft ClusterCoordination ClusterGroups ClusterTransactions ClusterShares"),
    .library("MergeEngines", in: "Tables/MergeEngines", [unchecked], imports: "Bytes Encoding Configuration Formats/Schemas/* KafkaProtocol Fields"),
    .library("Filtering", in: "Tables/Filtering", [unchecked], imports: "Encoding Bytes Security Fields"),
    .library("RecordText", in: "Tables/RecordText", [unchecked], imports: "Encoding Bytes Syscalls SchemaCore SchemaFormats SchemaClient KafkaProtocol KafkaClient UserInput Filtering Configuration Avro Protobuf Fields KafkaMessages"),
    .library("KeyLookups", in: "Tables/KeyLookups", [unchecked, small], imports: "Encoding Bytes Syscalls Configuration UserInput SchemaCore SchemaFormats SchemaClient KafkaProtocol KafkaMessages ServiceMessages KafkaClient Fields RecordText"),
    .library("KeyedTables", in: "Tables/KeyedTables", [unchecked, small], imports: "Bytes Encoding Syscalls Configuration SchemaCore Avro JSONSchemas SchemaFormats SchemaClient KafkaProtocol KafkaMessages ServiceMessages KafkaClient Fields LakeColumns Spooling RecordText Telemetry ClusterMetadata"),
    .library("RowFiltering", in: "Tables/RowFiltering", [small], imports: "Encoding SchemaCore SchemaFormats SchemaClient Avro Protobuf Parquet Fields LakeColumns Filtering RecordText"),
    .library("RowPages", in: "Tables/RowPages", [unchecked], imports: "Bytes Encoding SchemaFormats KafkaProtocol Parquet Arrow Fields LakeColumns Filtering Avro SchemaCore"),
    .library("TableWriting", in: "Tables/TableWriting", [unchecked, small], imports: "Encoding Bytes Syscalls Configuration Formats/Schemas/* KafkaProtocol KafkaMessages ServiceMessages KafkaClient Fields LakeColumns RecordText KeyLookups KeyedTables Parquet"),
    .library("TableFiles", in: "Tables/TableFiles", [unchecked], imports: "Encoding Syscalls SchemaCore Avro Fields TableWriting Parquet Spooling"),
    .library("TableReading", in: "Tables/TableReading", [small], imports: "Encoding Bytes Syscalls Configuration Formats/Schemas/* KafkaProtocol KafkaMessages ServiceMessages KafkaClient Parquet Arrow Fields LakeColumns Spooling ClusterMetadata Filtering RecordText KeyLookups KeyedTables RowPages TableWriting Security Telemetry"),
    .library("ServiceToolkit", in: "Services/ServiceToolkit", [unchecked, small], imports: "Syscalls Scheduling KafkaProtocol LogEngine ClusterReplication ClusterBroker Security"),
    .library("Diskless", in: "Services/Diskless", [small], imports: "Bytes Syscalls Scheduling Telemetry Configuration KafkaProtocol KafkaMessages ObjectStorage LogEngine LogTier ClusterMetadata ClusterController ClusterReplication ClusterBroker ServiceToolkit"),
    .library("Relaying", in: "Services/Relaying", [small], imports: "Bytes Syscalls Scheduling Telemetry Configuration KafkaMessages ObjectStorage LogEngine LogTier ClusterMetadata ClusterPeers ClusterBroker Diskless"),
    .library("Tiering", in: "Services/Tiering", [small], imports: "Bytes Syscalls Scheduling Telemetry Configuration KafkaProtocol KafkaMessages ObjectStorage LogEngine LogTier ClusterMetadata ClusterController ClusterReplication ClusterRaft ClusterCoordination ClusterGroups ClusterShares ClusterBroker"),
    .library("Mirroring", in: "Services/Mirroring", [small], imports: "Encoding Bytes Syscalls Scheduling Telemetry Security Configuration TLS SchemaFormats KafkaProtocol KafkaMessages LogEngine KafkaClient ClusterMetadata ClusterReplication ClusterBroker ServiceToolkit"),
    .library("BalanceService", in: "Services/BalanceService", [unchecked, small], imports: "Bytes Syscalls Scheduling Telemetry Configuration KafkaProtocol KafkaMessages LogEngine ClusterMetadata Balancing ClusterController ClusterReplication ClusterBroker"),
    .library("OtlpService", in: "Services/OtlpService", [unchecked, small], imports: "Bytes Syscalls Scheduling Telemetry Configuration TLS HttpClient SchemaCore Protobuf KafkaProtocol ClusterBroker ServiceToolkit"),
    .library("Queues", in: "Services/Queues", [unchecked, small], imports: "Encoding Bytes Syscalls Scheduling Telemetry Configuration KafkaProtocol KafkaMessages EventLoop LogEngine ClusterMetadata ClusterPeers ClusterReplication ClusterCoordination ClusterGroups ClusterShares ClusterBroker ServiceToolkit"),
    .library("SchemaService", in: "Services/SchemaService", [small], imports: "Encoding Bytes Syscalls Scheduling Telemetry Security Configuration SchemaCore SchemaFormats SchemaClient SchemaRegistry KafkaProtocol KafkaMessages LogEngine ClusterMetadata ClusterPeers ClusterReplication ClusterGroups ClusterBroker ServiceToolkit MergeEngines Fields Parquet LakeColumns KeyedTables TableWriting"),
    .library("KeyedService", in: "Services/KeyedService", [small], imports: "Bytes Syscalls Scheduling Telemetry Security Configuration SchemaFormats SchemaClient SchemaRegistry KafkaProtocol KafkaClient LogEngine Fields Spooling ClusterMetadata ClusterReplication ClusterBroker SchemaService RecordText KeyedTables ServiceToolkit"),
    .library("LakeService", in: "Services/LakeService", [unchecked, small], imports: "Encoding Bytes Security OAuth HttpClient Syscalls Scheduling Telemetry Configuration SchemaCore SchemaFormats SchemaClient SchemaRegistry KafkaProtocol KafkaMessages ObjectStorage Fields Formats/Lake/* LogEngine KeyValueStores ClusterMetadata ClusterPeers ClusterController ClusterReplication ClusterBroker SchemaService ServiceMessages ServiceToolkit Filtering RecordText RowFiltering Spooling KeyedService UserInput KeyedTables TableWriting"),
    .library("KeyIndex", in: "Services/KeyIndex", [unchecked], imports: "Encoding Bytes Syscalls Scheduling Telemetry Security Configuration Formats/Schemas/* KafkaProtocol KafkaMessages LogEngine KeyValueStores ClusterMetadata ClusterReplication ClusterBroker SchemaService Filtering ServiceMessages ServiceToolkit Fields ClusterPeers ClusterTransactions KeyedService KeyedTables"),
    .library("Deriving", in: "Services/Deriving", [unchecked], imports: "Bytes Encoding Syscalls Scheduling Telemetry Configuration Formats/Schemas/* KafkaProtocol KafkaMessages ServiceMessages MergeEngines LogEngine ClusterMetadata ClusterPeers ClusterController ClusterReplication ClusterBroker ServiceToolkit SchemaService KeyIndex LakeService Spooling"),
    .library("Catalog", in: "Services/Catalog", [small], imports: "Encoding Bytes Syscalls Scheduling Telemetry Security Configuration KafkaProtocol ObjectStorage ClusterMetadata ClusterReplication ClusterBroker LakeService KeyIndex ServiceToolkit"),
    .library("Administration", in: "Operations/Administration", [small], imports: "Encoding Bytes Syscalls Telemetry Security Configuration KafkaProtocol KafkaMessages LogEngine KafkaClient ClusterMetadata Balancing ServiceMessages UserInput SchemaClient"),
    .library("RecordScanning", in: "Operations/RecordScanning", [unchecked, small], imports: "Encoding Bytes Syscalls Security KafkaProtocol KafkaMessages KafkaClient Administration Filtering RecordText ServiceMessages Configuration SchemaCore SchemaFormats SchemaClient Fields ClusterMetadata UserInput"),
    .library("Commands", in: "Operations/Commands", [unchecked, small], imports: "Encoding Bytes Syscalls Telemetry Security Configuration TLS HttpClient CloudCredentials OAuth SchemaCore SchemaFormats SchemaClient KafkaProtocol KafkaMessages ServiceMessages KafkaClient ClusterMetadata ClusterGroups Administration Filtering RecordText KeyLookups KeyedTables TableWriting TableFiles CZlib CYaml Scheduling RecordScanning ArgumentParser LogEngine Spooling Fields UserInput"),
    .library("AdminCommands", in: "Operations/AdminCommands", [cold], imports: "Encoding Bytes Syscalls Telemetry Security Configuration TLS OAuth KafkaProtocol KafkaMessages ServiceMessages LogEngine KafkaClient ClusterMetadata Administration Filtering RecordText KeyLookups KeyedTables RecordScanning Commands ArgumentParser UserInput TableWriting TableFiles SchemaFormats SchemaClient"),
    .library("MirrorCommands", in: "Operations/MirrorCommands", [small], imports: "Encoding Bytes Syscalls Scheduling Telemetry Security Configuration UserInput KafkaProtocol KafkaMessages ServiceMessages KafkaClient ClusterMetadata ClusterController Mirroring Administration RecordText Commands ArgumentParser"),
    .library("Authorization", in: "Security/Authorization", [unchecked], imports: "Syscalls Telemetry Security Configuration ClusterMetadata"),
    .library("KafkaGateway", in: "KafkaGateway", [unchecked], imports: "Encoding Bytes Syscalls Scheduling Telemetry Security Kerberos Configuration OAuth KafkaProtocol KafkaMessages EventLoop LogEngine ObjectStorage LogTier Cluster/* Queues Relaying SchemaService Authorization"),
    .library("GatewayNetwork", in: "KafkaGateway/GatewayNetwork", [unchecked], imports: "Bytes Syscalls Scheduling Telemetry Security Configuration TLS KafkaProtocol EventLoop LogEngine ClusterMetadata ClusterBroker Relaying KafkaGateway"),
    .library("ServiceApis", in: "KafkaGateway/ServiceApis", [unchecked, small], imports: "Bytes Syscalls Security Configuration KafkaProtocol KafkaMessages ServiceMessages LogEngine ClusterMetadata ClusterReplication ClusterTransactions ClusterBroker Mirroring BalanceService OtlpService SchemaService LakeService KeyIndex Deriving KafkaGateway ClusterController"),
    .library("HttpListener", in: "Http/HttpListener", [small], imports: "Encoding Syscalls Scheduling Telemetry Security Configuration KafkaProtocol KafkaMessages EventLoop LogEngine ClusterMetadata ClusterController ClusterReplication ClusterRaft ClusterBroker GatewayNetwork CHttp ServiceToolkit"),
    .library("HttpApi", in: "Http/HttpApi", [unchecked, small], imports: "Encoding Bytes Syscalls Scheduling Telemetry Security Configuration TLS Formats/Schemas/* KafkaProtocol KafkaMessages KafkaClient ClusterMetadata ClusterPeers ClusterBroker SchemaService KeyIndex Administration Tables/* RecordScanning Console ServiceMessages Parquet Arrow Fields LakeColumns LakeService ServiceToolkit Spooling KeyedService UserInput"),
    .library("Server", in: "Server", [small], imports: "Encoding Bytes Syscalls Scheduling Telemetry Security Kerberos Configuration TLS OAuth KafkaProtocol KafkaMessages EventLoop ObjectStorage LogEngine LogTier KeyValueStores KafkaClient ClusterMetadata ClusterPeers ClusterRaft ClusterBroker Services/* Authorization KafkaGateway ServiceApis GatewayNetwork HttpListener HttpApi"),
    .program("strom", in: "Sources/strom", [small, withoutRegex], imports: "Encoding Bytes Syscalls Scheduling Telemetry Security Configuration TLS SchemaClient KafkaProtocol KafkaMessages ServiceMessages ObjectStorage LogEngine/* KafkaClient Cluster/* Diskless Tiering Administration Commands AdminCommands MirrorCommands Server ArgumentParser UserInput", linking: releaseLinking),

    // The simulated disks, networks and worlds. They follow the broker's layers, so that none of those can import them.
    .support("SimulationCore", in: "Simulation/Core"),
    .support("QuorumSimulation", in: "Simulation/Quorum", [optimized], imports: "Raft SimulationCore"),
    .support("StorageSimulation", in: "Simulation/Storage", [optimized], imports: "Syscalls KafkaProtocol ObjectStorage LogEngine KeyValueStores SimulationCore"),
    .support("BrokerSimulation", in: "Simulation/Broker", imports: "Bytes Syscalls Configuration KafkaMessages Parquet ObjectStorage Iceberg LogEngine Cluster/* StorageSimulation"),
    .support("Simulation", in: "Simulation/Worlds", imports: "Encoding Bytes Syscalls Telemetry Security Configuration KafkaProtocol KafkaMessages EventLoop ObjectStorage Formats/Lake/* LogEngine/* Cluster/* Services/* KafkaGateway ServiceApis Server SimulationCore QuorumSimulation StorageSimulation BrokerSimulation ServiceMessages KafkaClient"),

    // Programs for developers.
    .program("MessageCompiler", in: "Tools/MessageCompiler", imports: "Syscalls"),
    .program("SchemaProbe", in: "Tools/SchemaProbe", imports: "Encoding Syscalls Formats/Schemas/*"),
    .program("LakeProbe", in: "Tools/LakeProbe", imports: "Encoding Bytes Syscalls Configuration Formats/* KafkaProtocol ObjectStorage"),
    .program("Microbenchmarks", in: "Tools/Microbenchmarks", imports: "CAllocations Bytes Syscalls Telemetry Security Configuration KafkaProtocol KafkaMessages EventLoop LogEngine/* Cluster/* KafkaGateway GatewayNetwork Encoding Formats/Schemas/* Fields LakeColumns RecordText KeyedTables TableWriting"),
    .program("Simulate", in: "Tools/Simulate", imports: "Syscalls SimulationCore Simulation"),

    // What several test targets share, and import with @testable. These are test targets too, but have no tests.
    .tests("Transcripts", in: "Transcripts"),
    .tests("HttpFixtures", in: "Http/Fixtures", imports: "Syscalls"),
    .tests("LogFixtures", in: "LogEngine/Fixtures", imports: "Bytes Syscalls Configuration KafkaProtocol LogEngine SimulationCore StorageSimulation"),
    .tests("ClusterFixtures", in: "Cluster/Fixtures", imports: "Bytes Syscalls Telemetry Configuration KafkaProtocol KafkaMessages EventLoop LogEngine ClusterMetadata ClusterPeers ClusterController ClusterReplication ClusterCoordination ClusterGroups ClusterTransactions ClusterBroker SimulationCore StorageSimulation BrokerSimulation"),
    .tests("ServiceFixtures", in: "Services/Fixtures", imports: "Bytes Syscalls Telemetry Configuration KafkaProtocol KafkaMessages ServiceMessages LogEngine ClusterMetadata ClusterController ClusterReplication ClusterBroker Tiering SchemaService LakeService StorageSimulation BrokerSimulation ClusterFixtures"),
    .tests("GatewayFixtures", in: "KafkaGateway/Fixtures", imports: "Bytes Syscalls Scheduling Telemetry Security Configuration TLS KafkaProtocol KafkaMessages EventLoop LogEngine ClusterMetadata ClusterPeers ClusterController ClusterReplication ClusterShares ClusterBroker KafkaGateway GatewayNetwork ServiceApis Server SimulationCore StorageSimulation"),

    // The tests, in Tests. They may also import Swift Testing and Foundation.
    .tests("ArchitectureTests", in: "Architecture"),
    .tests("BytesTests", in: "Base/Bytes", imports: "Bytes"),
    .tests("ConfigurationTests", in: "Base/Configuration", imports: "Configuration Security"),
    .tests("EncodingTests", in: "Base/Encoding", imports: "Encoding"),
    .tests("EventLoopTests", in: "Base/EventLoop", imports: "EventLoop Syscalls"),
    .tests("SchedulingTests", in: "Base/Scheduling", imports: "Scheduling Syscalls"),
    .tests("SyscallsTests", in: "Base/Syscalls", imports: "Syscalls"),
    .tests("TelemetryTests", in: "Base/Telemetry", imports: "Telemetry Syscalls Encoding"),
    .tests("UserInputTests", in: "Base/UserInput", imports: "UserInput Syscalls"),
    .tests("ClusterTests", in: "Cluster", imports: "Bytes Syscalls Telemetry Security Configuration KafkaProtocol KafkaMessages EventLoop LogEngine ClusterMetadata ClusterPeers ClusterController ClusterRaft ClusterGroups ClusterShares ClusterBroker SimulationCore StorageSimulation ClusterFixtures"),
    .tests("ClusterBrokerTests", in: "Cluster/ClusterBroker", imports: "Bytes Syscalls Telemetry Configuration KafkaProtocol KafkaMessages EventLoop LogEngine ClusterMetadata ClusterPeers ClusterController ClusterReplication ClusterRaft ClusterCoordination ClusterGroups ClusterTransactions ClusterBroker SimulationCore StorageSimulation BrokerSimulation ClusterFixtures"),
    .tests("ClusterControllerTests", in: "Cluster/ClusterController", imports: "Bytes Syscalls Telemetry Security Configuration KafkaProtocol KafkaMessages LogEngine ClusterMetadata ClusterController ClusterReplication ClusterBroker SimulationCore StorageSimulation ClusterFixtures"),
    .tests("ClusterGroupsTests", in: "Cluster/ClusterGroups", without: "Classic/Transcripts", imports: "Bytes Syscalls Telemetry Configuration KafkaProtocol KafkaMessages EventLoop LogEngine ClusterMetadata ClusterController ClusterReplication ClusterCoordination ClusterGroups ClusterBroker SimulationCore StorageSimulation Transcripts ClusterFixtures"),
    .tests("ClusterRaftTests", in: "Cluster/ClusterRaft", imports: "Bytes Syscalls Telemetry Configuration Raft KafkaProtocol KafkaMessages EventLoop ObjectStorage LogEngine ClusterMetadata ClusterPeers ClusterController ClusterReplication ClusterRaft ClusterBroker StorageSimulation ClusterFixtures"),
    .tests("ClusterReplicationTests", in: "Cluster/ClusterReplication", imports: "Bytes Syscalls Configuration KafkaProtocol KafkaMessages EventLoop LogEngine ClusterMetadata ClusterController ClusterReplication ClusterBroker StorageSimulation ClusterFixtures"),
    .tests("ClusterTransactionsTests", in: "Cluster/ClusterTransactions", without: "Transcripts", imports: "Bytes Syscalls Telemetry Configuration KafkaProtocol EventLoop LogEngine ClusterMetadata ClusterController ClusterReplication ClusterCoordination ClusterTransactions ClusterBroker SimulationCore StorageSimulation Transcripts ClusterFixtures"),
    .tests("RaftTests", in: "Cluster/Raft", without: "Node/Transcripts", imports: "Raft QuorumSimulation Transcripts"),
    .tests("RaftPaperTests", in: "Cluster/Raft/Paper", imports: "Raft QuorumSimulation"),
    .tests("SchemasTests", in: "Formats/Schemas", imports: "Formats/Schemas/* Encoding Configuration Syscalls"),
    .tests("LakeTests", in: "Formats", imports: "Formats/* KafkaProtocol ObjectStorage Configuration Syscalls Bytes Encoding"),
    .tests("HttpApiTests", in: "Http/HttpApi", imports: "HttpApi Administration ClusterBroker SchemaClient KafkaClient KafkaProtocol Security Telemetry Syscalls Encoding UserInput"),
    .tests("HttpClientTests", in: "Http/HttpClient", imports: "HttpClient"),
    .tests("HttpListenerTests", in: "Http/HttpListener", imports: "HttpListener Server GatewayNetwork KafkaGateway Cluster/* LogEngine/* SimulationCore StorageSimulation Configuration KafkaMessages KafkaProtocol EventLoop Scheduling Security Telemetry Syscalls Bytes"),
    .tests("KafkaGatewayTests", in: "KafkaGateway", imports: "Bytes Syscalls Telemetry Security Configuration KafkaProtocol KafkaMessages ServiceMessages LogEngine ClusterMetadata ClusterPeers ClusterController ClusterShares ClusterBroker Relaying Authorization KafkaGateway ServiceApis StorageSimulation GatewayFixtures"),
    .tests("GatewayApisTests", in: "KafkaGateway/Apis", imports: "Encoding Bytes Syscalls Telemetry Security Configuration KafkaProtocol KafkaMessages EventLoop LogEngine ClusterMetadata ClusterPeers ClusterController ClusterReplication ClusterGroups ClusterShares ClusterBroker Authorization KafkaGateway GatewayNetwork ServiceApis GatewayFixtures"),
    .tests("GroupApisTests", in: "KafkaGateway/Apis/Groups", imports: "Bytes Syscalls Configuration KafkaProtocol KafkaMessages ClusterMetadata ClusterGroups ClusterBroker KafkaGateway GatewayFixtures"),
    .tests("RecordApisTests", in: "KafkaGateway/Apis/Records", imports: "Bytes Syscalls Telemetry Configuration KafkaProtocol KafkaMessages LogEngine ClusterMetadata ClusterController ClusterReplication ClusterBroker KafkaGateway StorageSimulation GatewayFixtures"),
    .tests("GatewayNetworkTests", in: "KafkaGateway/GatewayNetwork", imports: "Bytes Syscalls Telemetry Configuration TLS KafkaProtocol KafkaMessages EventLoop KafkaClient KafkaGateway GatewayNetwork ServiceApis StorageSimulation GatewayFixtures"),
    .tests("LogEngineTests", in: "LogEngine", imports: "Bytes Syscalls Telemetry Configuration KafkaProtocol LogEngine SegmentDump SimulationCore StorageSimulation LogFixtures"),
    .tests("CompactionTests", in: "LogEngine/Compaction", imports: "Bytes Syscalls Configuration KafkaProtocol LogEngine SimulationCore StorageSimulation LogFixtures"),
    .tests("PartitionLogTests", in: "LogEngine/PartitionLog", imports: "Bytes Syscalls Telemetry Configuration KafkaProtocol LogEngine SimulationCore StorageSimulation LogFixtures"),
    .tests("LogTierTests", in: "LogEngine/LogTier", imports: "Bytes Syscalls Configuration KafkaProtocol ObjectStorage LogEngine LogTier SimulationCore StorageSimulation LogFixtures"),
    .tests("AdministrationTests", in: "Operations/Administration", imports: "Administration Configuration Security ClusterMetadata LogEngine KafkaClient KafkaMessages KafkaProtocol Syscalls Encoding Bytes UserInput"),
    .tests("CommandsTests", in: "Operations", imports: "Commands AdminCommands RecordText Administration ClusterMetadata LogEngine KafkaClient KafkaMessages KafkaProtocol Configuration Security Syscalls Encoding Bytes RecordScanning UserInput"),
    .tests("MirrorCommandsTests", in: "Operations/MirrorCommands", imports: "MirrorCommands KafkaClient KafkaMessages KafkaProtocol Security Encoding Bytes Syscalls"),
    .tests("KafkaClientTests", in: "Protocol/KafkaClient", imports: "KafkaClient KafkaMessages KafkaProtocol Syscalls Bytes"),
    .tests("KafkaMessagesTests", in: "Protocol/KafkaMessages", without: "Golden", imports: "KafkaMessages Bytes MessageCompiler"),
    .tests("KafkaProtocolTests", in: "Protocol/KafkaProtocol", without: "Fixtures", imports: "KafkaProtocol Bytes"),
    .tests("AuthorizationTests", in: "Security/Authorization", imports: "Authorization Cluster/* Configuration Security Telemetry Syscalls Bytes"),
    .tests("SecurityTests", in: "Security/Security", imports: "Security Encoding"),
    .tests("CloudCredentialsTests", in: "Security/CloudCredentials", imports: "CloudCredentials HttpFixtures HttpClient Configuration Telemetry Syscalls Encoding"),
    .tests("OAuthTests", in: "Security/OAuth", imports: "OAuth TLS Configuration Security Telemetry Syscalls Encoding"),
    .tests("TLSTests", in: "Security/TLS", imports: "TLS Configuration Syscalls"),
    .tests("ServerTests", in: "Server", imports: "Server GatewayNetwork ClusterBroker ClusterMetadata LogEngine/* Configuration Security Telemetry Syscalls Encoding Bytes"),
    .tests("BalanceServiceTests", in: "Services/BalanceService", imports: "BalanceService Balancing Bytes ClusterController ClusterMetadata Configuration KafkaMessages KafkaProtocol LogEngine SimulationCore Syscalls Telemetry"),
    .tests("CatalogTests", in: "Services/Catalog", imports: "Bytes Catalog CloudCredentials ClusterBroker ObjectStorage Syscalls"),
    .tests("DerivingTests", in: "Services/Deriving", imports: "Syscalls Configuration ClusterMetadata ClusterController ClusterBroker Deriving ClusterFixtures Bytes KafkaProtocol KafkaMessages"),
    .tests("DisklessTests", in: "Services/Diskless", imports: "Bytes Telemetry Configuration KafkaProtocol KafkaMessages ObjectStorage LogEngine LogTier ClusterMetadata ClusterController ClusterReplication ClusterBroker Diskless Tiering StorageSimulation BrokerSimulation ClusterFixtures"),
    .tests("KeyedServiceTests", in: "Services/KeyedService", imports: "ClusterBroker ClusterMetadata Configuration KeyedService ClusterFixtures"),
    .tests("KeyIndexTests", in: "Services/KeyIndex", imports: "Bytes Syscalls SchemaFormats KafkaProtocol KafkaMessages ServiceMessages EventLoop LogEngine ClusterMetadata ClusterReplication ClusterBroker KeyIndex StorageSimulation ClusterFixtures"),
    .tests("LakeServiceTests", in: "Services/LakeService", imports: "Bytes Syscalls Telemetry Configuration KafkaProtocol Parquet KafkaMessages ServiceMessages ObjectStorage Iceberg LogEngine Spooling ClusterMetadata ClusterController ClusterReplication ClusterBroker LakeService StorageSimulation BrokerSimulation ClusterFixtures ServiceFixtures"),
    .tests("MirroringTests", in: "Services/Mirroring", imports: "Bytes ClusterBroker ClusterMetadata Configuration KafkaClient KafkaMessages KafkaProtocol Mirroring Security Syscalls Telemetry"),
    .tests("OtlpTests", in: "Services/OtlpService", imports: "OtlpService"),
    .tests("QueuesTests", in: "Services/Queues", imports: "Bytes ClusterMetadata ClusterShares KafkaProtocol LogEngine Queues SimulationCore Syscalls"),
    .tests("RelayingTests", in: "Services/Relaying", imports: "Relaying"),
    .tests("SchemaServiceTests", in: "Services/SchemaService", imports: "Syscalls Telemetry SchemaRegistry ClusterMetadata ClusterBroker SchemaService ClusterFixtures ServiceFixtures"),
    .tests("TieringTests", in: "Services/Tiering", imports: "Bytes Syscalls Telemetry Configuration KafkaProtocol KafkaMessages EventLoop ObjectStorage LogEngine LogTier ClusterMetadata ClusterController ClusterReplication ClusterGroups ClusterBroker Tiering StorageSimulation BrokerSimulation ClusterFixtures"),
    .tests("ServiceToolkitTests", in: "Services/ServiceToolkit", imports: "Syscalls Scheduling KafkaProtocol ClusterReplication ClusterBroker ServiceToolkit StorageSimulation ClusterFixtures ServiceFixtures LogEngine"),
    .tests("BalancingTests", in: "Services/BalanceService/Balancing", imports: "Balancing ClusterMetadata Configuration LogEngine KafkaProtocol"),
    .tests("SimulationTests", in: "Simulation/Tests", imports: "Simulation SimulationCore StorageSimulation QuorumSimulation Raft LogEngine/* Configuration KafkaProtocol Syscalls Bytes"),
    .tests("SpoolingTests", in: "Stores/Spooling", imports: "Spooling StorageSimulation"),
    .tests("KeyValueStoresTests", in: "Stores/KeyValueStores", imports: "KeyValueStores LogEngine Syscalls SimulationCore StorageSimulation"),
    .tests("ObjectStorageTests", in: "Stores/ObjectStorage", imports: "ObjectStorage CloudCredentials HttpFixtures HttpClient Configuration Security Telemetry Syscalls Encoding"),
    .tests("TablesTests", in: "Tables", imports: "Filtering RecordText RowFiltering UserInput KafkaClient KafkaProtocol SchemaFormats Bytes Encoding Configuration SchemaCore Parquet LakeColumns"),
    .tests("TableReadingTests", in: "Tables/TableReading", imports: "Encoding Bytes Syscalls Telemetry Configuration SchemaCore SchemaFormats SchemaClient SchemaRegistry KafkaProtocol KafkaMessages ServiceMessages KafkaClient Parquet Fields LakeColumns Spooling ClusterMetadata KeyedTables TableReading SimulationCore StorageSimulation"),
    .tests("MergeEnginesTests", in: "Tables/MergeEngines", imports: "Bytes Encoding Configuration SchemaCore SchemaFormats SchemaClient SchemaRegistry KafkaProtocol MergeEngines SimulationCore"),
    .tests("TableFilesTests", in: "Tables/TableFiles", imports: "Encoding Syscalls LogEngine Spooling TableWriting TableFiles"),
    .tests("TableWritingTests", in: "Tables/TableWriting", imports: "Encoding SchemaCore JSONSchemas SchemaFormats LakeColumns TableWriting"),
    .tests("RowPagesTests", in: "Tables/RowPages", imports: "RowPages Filtering LakeColumns Fields Arrow Parquet KafkaProtocol SchemaFormats Bytes"),
    .tests("MessageCompilerTests", in: "Tools/MessageCompiler", imports: "MessageCompiler"),
    .tests("stromTests", in: "strom", imports: "strom Commands AdminCommands Administration KafkaClient KafkaMessages KafkaProtocol Security Syscalls Encoding Bytes UserInput"),
]

/// Warnings fail a build only with `WARNINGS=error`, as in CI, because another compiler or C library may have new ones.
var warnings: WarningLevel { Context.environment["WARNINGS"] == "error" ? .error : .warning }

/// The compiler's settings for every Swift target.
var strict: [SwiftSetting] {
    [
        .swiftLanguageMode(.v6),
        .strictMemorySafety(),
        .treatAllWarnings(as: warnings),
        .enableUpcomingFeature("ExistentialAny"),
        .enableUpcomingFeature("InternalImportsByDefault"),
        .enableUpcomingFeature("MemberImportVisibility"),
        .enableUpcomingFeature("NonisolatedNonsendingByDefault"),
        .enableExperimentalFeature("Lifetimes"),
        // Compiling a target as a whole takes much less CPU time than compiling batches of its files. With
        // -num-threads the compiler still writes one object for each file, as SwiftPM expects.
        .unsafeFlags(
            ["-whole-module-optimization", "-num-threads", "2", "-disable-batch-mode"],
            .when(configuration: .debug)),
    ]
}

/// Keeps Regex out of the broker, which would start slower with it (decision 21).
var withoutRegex: SwiftSetting {
    .unsafeFlags(["-Xfrontend", "-disable-implicit-string-processing-module-import"])
}

/// How the release build of `strom` is linked.
///
/// Decision 21 has the measurements behind each option.
var releaseLinking: [LinkerSetting] {
    let root = Context.packageDirectory
    let options = [
        // scripts/static-libraries has put the C and C++ libraries here, so that a broker needs only libc.
        "-L", "\(root)/.build/static-libraries", "-use-ld=lld", "-Xlinker", "--no-export-dynamic",
        // Swift's Glibc module refers to hypotf, which would need glibc 2.35. No code of ours calls it.
        "-Xlinker", "--wrap=hypotf", "-Xlinker", "--defsym=__wrap_hypotf=0",
        // The functions that every broker runs lie side by side, so that a start has fewer page faults.
        "-Xlinker", "--symbol-ordering-file=\(root)/scripts/function-order.txt",
        "-Xlinker", "--no-warn-symbol-ordering",
        // After its start, a broker releases the pages of its constants.
        "-Xlinker", "--defsym=strom_constants_start=ADDR(.rodata)",
        "-Xlinker", "--defsym=strom_constants_end=ADDR(.rodata)+SIZEOF(.rodata)",
    ]
    return [.unsafeFlags(options, .when(configuration: .release))]
}

/// A row of the table, whose lists are separated by spaces.
@MainActor struct Row {
    let target: Target
    var imports = ""

    static func c(
        _ name: String, in path: String, without excluded: String = "", imports: String = "",
        linking library: String? = nil
    ) -> Row {
        let linking = library.map { [LinkerSetting.linkedLibrary($0)] }
        return Row(
            target: .target(
                name: name, path: path, exclude: excluded.words,
                cSettings: [.treatAllWarnings(as: warnings)],
                cxxSettings: [.treatAllWarnings(as: warnings)], linkerSettings: linking),
            imports: imports)
    }

    static func system(_ name: String, apt package: String) -> Row {
        Row(
            target: .systemLibrary(
                name: name, path: "Sources/System/\(name)", providers: [.apt([package])]))
    }

    static func library(
        _ name: String, in folder: String, without excluded: String = "",
        _ options: [SwiftSetting] = [], imports: String = ""
    ) -> Row {
        Row(
            target: .target(
                name: name, path: "Sources/\(folder)", exclude: excluded.words,
                swiftSettings: strict + [withoutRegex] + options),
            imports: imports)
    }

    static func support(
        _ name: String, in folder: String, _ options: [SwiftSetting] = [], imports: String = ""
    ) -> Row {
        Row(
            target: .target(name: name, path: "Tests/\(folder)", swiftSettings: strict + options),
            imports: imports)
    }

    static func program(
        _ name: String, in path: String, _ options: [SwiftSetting] = [], imports: String,
        linking: [LinkerSetting]? = nil
    ) -> Row {
        Row(
            target: .executableTarget(
                name: name, path: path, swiftSettings: strict + options, linkerSettings: linking),
            imports: imports)
    }

    static func tests(
        _ name: String, in folder: String, without excluded: String = "", imports: String = ""
    ) -> Row {
        Row(
            target: .testTarget(
                name: name, path: "Tests/\(folder)", exclude: excluded.words,
                // A separate job for the module would expand the macros of all tests a second time.
                swiftSettings: strict + [.unsafeFlags(["-no-emit-module-separately-wmo"])]),
            imports: imports)
    }

    var folder: String { "\(target.path ?? "")/" }
}

extension String {
    var words: [String] { split(separator: " ").map(String.init) }
}

for row in table {
    row.target.dependencies = row.imports.words.flatMap { name -> [Target.Dependency] in
        switch name {
        case "Logging": [.product(name: name, package: "swift-log")]
        case "ArgumentParser": [.product(name: name, package: "swift-argument-parser")]
        case _ where name.hasSuffix("/*"):
            table.filter { $0.folder.hasPrefix("Sources/\(name.dropLast())") }
                .map { .target(name: $0.target.name) }
        default: [.target(name: name)]
        }
    }
    // A target whose folder lies in that of another is no part of it.
    for inner in table where inner.folder != row.folder && inner.folder.hasPrefix(row.folder) {
        row.target.exclude.append(String(inner.folder.dropFirst(row.folder.count)))
    }
}

/// `TEST_TARGETS="BytesTests TLSTests"` leaves out all test targets but these and their fixtures.
var chosenTests: [String]? = Context.environment["TEST_TARGETS"]?.words
for name in chosenTests ?? [] where !table.contains(where: { $0.target.name == name }) {
    fatalError("TEST_TARGETS names \(name), which is no target")
}
for row in table.reversed()
where row.target.isTest && chosenTests?.contains(row.target.name) == true {
    chosenTests? += row.imports.words
}

let package = Package(
    name: "strom",
    products: [.executable(name: "strom", targets: ["strom"])],
    dependencies: [
        .package(url: "https://github.com/apple/swift-argument-parser", exact: "1.8.2"),
        .package(url: "https://github.com/apple/swift-log", exact: "1.16.2"),
    ],
    targets: table.map(\.target).filter { !$0.isTest || chosenTests?.contains($0.name) ?? true }
)
