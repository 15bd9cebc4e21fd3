package import Security

/// The parsed, immutable value of a broker's settings, grouped by the part that uses them.
///
/// The row of each setting in ``BrokerSettings`` says what it means and has its default. A change
/// while the broker runs makes a new value from ``layers`` with the change in it.
package struct BrokerConfiguration: Sendable, Equatable {
    /// What the value was made from; DescribeConfigs and the topics' defaults look here.
    package var layers: BrokerLayers
    /// The cluster that the data directory must belong to; nil where any will do.
    package var clusterID: String?

    package var nodeID: Int32
    package var roles: ProcessRoles
    package var rack: String?
    /// `log.dirs`, else `log.dir`.
    package var dataDirectories: [String]
    /// Threads that serve clients; 0 for one for each core.
    package var loops: Int

    /// Where to listen; the first is the one that peers use unless told otherwise.
    package var listeners: [ListenerEndpoint] = []
    /// The addresses that clients get; if nil, they get those of ``listeners``.
    package var advertisedListeners: [ListenerEndpoint]?
    package var interBrokerListenerName: String?
    package var controllerListenerNames: [String] = []
    /// By the listener's name (`listener.security.protocol.map`).
    package var protocols: [String: SecurityProtocol] = [:]
    /// Where nodes of the quorum connect to.
    package var controllerListeners: [ListenerEndpoint] = []
    /// The part of `advertised.listeners` for ``controllerListeners``.
    package var advertisedControllerListeners: [ListenerEndpoint] = []
    /// How clients log in, by the names of the listeners that require it.
    package var logins: [String: SaslConfiguration] = [:]
    /// The users that a new cluster has from the beginning (`strom.add.scram`).
    package var firstUsers: [ScramUser] = []
    /// Where metrics, health and services are served over HTTP.
    @Indirect package var admin = AdminConfiguration()
    /// Whether metrics are also published under Kafka's names.
    package var hasKafkaMetrics = false
    /// Where metrics are pushed; nil for nowhere.
    package var otlp: OtlpConfiguration?
    /// The largest push of a client's metrics.
    package var telemetryMaxBytes: Int

    /// Who may do everything; nil where there is no authorizer, and everybody may.
    @Indirect package var authorization: AuthorizationConfiguration?
    package var connections: ConnectionConfiguration
    package var requests: RequestConfiguration
    package var memory: MemoryConfiguration
    package var quotas: QuotaConfiguration
    package var topics: TopicCreationConfiguration
    package var logs: LogConfiguration
    package var metadataLog: MetadataLogConfiguration
    package var quorum: QuorumConfiguration
    package var membership: MembershipConfiguration
    package var replication: ReplicationConfiguration
    package var offsets: OffsetsConfiguration
    package var groups: GroupsConfiguration
    package var transactions: TransactionConfiguration
    package var shares: ShareConfiguration
    package var tokens: TokenConfiguration
    package var diskless: DisklessConfiguration
    /// Where old segments go; nil without tiered storage.
    @Indirect package var tier: TierConfiguration?
    @Indirect package var lake = LakeConfiguration()

    /// The data directory with the metadata log; it need not be one of ``dataDirectories``.
    package var metadataDirectory: String {
        metadataLog.directory.flatMap { $0.isEmpty ? nil : $0 } ?? dataDirectories.first ?? ""
    }

    /// The listener by which brokers reach each other.
    package var brokerListenerName: String {
        interBrokerListenerName ?? listeners.first?.name ?? "PLAINTEXT"
    }

    /// The listener by which the nodes of the quorum reach each other.
    package var quorumListenerName: String { controllerListenerNames.first ?? brokerListenerName }

    /// The defaults of a properties file that says nothing, without its listeners.
    package init() {
        self.init(unchecked: BrokerLayers())
    }

    /// Reads only the settings whose parsing cannot fail, which excludes the listeners.
    init(unchecked layers: BrokerLayers) {
        let values = SettingValues(layers)
        self.layers = layers
        nodeID = values.given("node.id") ?? values.given("broker.id") ?? 1
        roles = ProcessRoles(listItems(values.text("process.roles") ?? ""))
        rack = values.text("broker.rack")
        dataDirectories = listItems(values.text("log.dirs") ?? values.text("log.dir") ?? "")
        loops = values.number("strom.loops")
        telemetryMaxBytes = values.number("telemetry.max.bytes")
        connections = ConnectionConfiguration(values)
        requests = RequestConfiguration(values)
        memory = MemoryConfiguration(values)
        quotas = QuotaConfiguration(values)
        topics = TopicCreationConfiguration(values)
        logs = LogConfiguration(values)
        metadataLog = MetadataLogConfiguration(values)
        quorum = QuorumConfiguration(values)
        membership = MembershipConfiguration(values)
        replication = ReplicationConfiguration(values)
        offsets = OffsetsConfiguration(values)
        groups = GroupsConfiguration(values)
        transactions = TransactionConfiguration(values)
        shares = ShareConfiguration(values)
        tokens = TokenConfiguration(values)
        diskless = DisklessConfiguration(values)
    }
}
