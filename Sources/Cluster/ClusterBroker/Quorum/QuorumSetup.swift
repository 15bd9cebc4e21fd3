import Bytes
import ClusterController
import ClusterMetadata
import ClusterPeers
import ClusterRaft
import Configuration
import KafkaProtocol
import Raft
import Scheduling
import Telemetry

extension ClusterMember {
    convenience init(
        _ environment: BrokerEnvironment, _ configuration: BrokerConfiguration, _ incarnation: Uuid,
        _ brokerLog: BrokerLog
    ) {
        let identity = QuorumIdentity(
            clusterID: environment.clusterID, node: NodeID(rawValue: configuration.nodeID),
            listener: configuration.quorumListenerName)
        self.init(
            Registration(
                id: configuration.nodeID, incarnation: incarnation,
                endpoints: environment.nodeEndpoints, rack: configuration.rack,
                directories: environment.registeredDirectories,
                relayPorts: configuration.diskless.relayPorts,
                settings: RegisteredSettings(of: configuration)),
            directoryEpochs: DirectoryEpochs(environment.partitionDirectories),
            controller: configuration.roles.isController
                ? ControllerImage(
                    id: configuration.nodeID, incarnation: incarnation,
                    endpoints: environment.quorumEndpoints,
                    features: SupportedFeature.announced(isMigrating: false)) : nil,
            identity: identity,
            heartbeatMs: configuration.quorum.heartbeatIntervalMs,
            sessionMs: configuration.membership.sessionTimeoutMs,
            silenceMs: configuration.membership.silenceTimeoutMs, clock: environment.clock,
            brokerLog: brokerLog, network: environment.network,
            locator: { environment.locator(configuration, identity, over: $0) })
    }
}

extension BrokerEnvironment {
    /// What the metadata quorum needs to know.
    func quorum(
        _ configuration: BrokerConfiguration, _ member: ClusterMember, _ admission: Admission,
        threads: Bool
    ) -> RaftQuorum.Dependencies {
        let servers = configuration.bootstrapAddresses
        let timeoutMs = configuration.quorum.requestTimeoutMs
        return RaftQuorum.Dependencies(
            clusterID: clusterID, local: voter(configuration),
            membership: membership(configuration), settings: RaftSettings(configuration),
            isNew: isNew, formsQuorum: formsQuorum && configuration.roles.isController,
            clock: clock,
            transport: PeerTransport(
                peers: member.peers, identity: member.identity, locator: member.locator,
                bootstrapServers: servers, timeoutMs: timeoutMs, sender: { admission.sender },
                answered: { [clock, silence = member.silence] end, request, error in
                    admission.refusals.noteAnswer(of: end, to: request, error)
                    if case .node(let id) = end, case .fetch = request, error == .none {
                        silence.note(answerOf: id, at: clock())
                    }
                }),
            admission: admission,
            wake: { deadline in member.wakeQuorum(at: deadline) },
            execution: Execution(threads: threads, scheduler: later))
    }

    fileprivate func locator(
        _ configuration: BrokerConfiguration, _ identity: QuorumIdentity,
        over peers: any PeerNetwork
    ) -> NodeLocator {
        let endpoints = configuration.roles.isController ? voter(configuration).endpoints : []
        let own = identity.onListener(endpoints).first
        // Without the file there are only fewer addresses to ask.
        let known = (try? ClusterNodes.load(from: disk).addresses) ?? []
        return NodeLocator(
            peers: peers, identity: identity,
            own: own.map { PeerAddress(host: $0.host, port: $0.port) },
            servers: configuration.bootstrapAddresses
                + known.map { PeerAddress(host: $0.host, port: $0.port) },
            timeoutMs: configuration.quorum.requestTimeoutMs, clock: clock, log: log)
    }

    func key(_ configuration: BrokerConfiguration) -> ReplicaKey {
        ReplicaKey(configuration.nodeID, directory: directoryID)
    }

    /// This node as the others should know it: at the address that the settings give the voters.
    private func voter(_ configuration: BrokerConfiguration) -> Voter {
        let key = key(configuration)
        if let address = configuration.quorum.voters[configuration.nodeID] {
            return configuration.voter(key, at: address)
        }
        return Voter(
            key: key,
            endpoints: quorumEndpoints.map {
                VoterEndpoint(listener: $0.name, host: $0.host, port: $0.port)
            },
            versions: 0...1)
    }

    /// Where the nodes of the quorum reach this one.
    fileprivate var quorumEndpoints: [Endpoint] {
        controllerEndpoints.isEmpty ? nodeEndpoints : controllerEndpoints
    }

    /// The voters as long as the log names none: those of the settings, or this node alone.
    private func membership(_ configuration: BrokerConfiguration) -> Membership {
        let given = configuration.quorum
        guard given.voters.isEmpty else {
            let voters = given.voters.map { id, address in
                configuration.voter(
                    ReplicaKey(id: NodeID(rawValue: id), directory: nil), at: address)
            }
            return Membership(version: 0, voters: VoterSet(voters))
        }
        guard given.bootstrapServers.isEmpty, configuration.roles.isController else { return .none }
        return Membership(version: 0, voters: VoterSet([voter(configuration)]))
    }
}

extension BrokerConfiguration {
    /// `controller.quorum.bootstrap.servers`, with the addresses of `--join`.
    var bootstrapAddresses: [PeerAddress] {
        quorum.bootstrapServers.map { PeerAddress(host: $0.host, port: $0.port) }
    }

    fileprivate func voter(
        _ key: ReplicaKey, at address: QuorumConfiguration.Address
    ) -> Voter {
        let endpoint = VoterEndpoint(
            listener: quorumListenerName, host: address.host, port: address.port)
        return Voter(key: key, endpoints: [endpoint], versions: 0...1)
    }
}

extension RaftSettings {
    fileprivate init(_ configuration: BrokerConfiguration) {
        self.init()
        let settings = configuration.quorum
        electionTimeoutMs = settings.electionTimeoutMs
        electionBackoffMaxMs = settings.electionBackoffMaxMs
        fetchTimeoutMs = settings.fetchTimeoutMs
        requestTimeoutMs = settings.requestTimeoutMs
        // A request can fail before it is sent. Without a wait, the next one would follow within the same call.
        retryBackoffMs = max(settings.retryBackoffMs, 1)
        autoJoin = settings.autoJoin && configuration.roles.isController
        bootstrapServers = settings.bootstrapServers.count
    }
}
