import Administration
import Commands
internal import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol

/// Asks a cluster and each of its nodes for the files of a bundle; whatever fails is noted as missing.
struct BundleCollector {
    /// A node to ask; a cluster that cannot describe itself may tell only the id or only the address.
    private struct Target {
        var id: Int32?
        var address: BootstrapAddress?
        var isAtControllerListener: Bool = false

        var name: String { id.map { "node \($0)" } ?? "the node at \(address?.description ?? "")" }
    }

    private let client: KafkaClient
    /// Has the login and the certificates for the controllers' listener.
    private let controllers: KafkaClient
    private var contents: BundleContents = BundleContents()
    private var clusterID: String?
    /// Whether a leader has named the voters; otherwise the nodes' settings have to.
    private var knowsVoters: Bool = false
    /// The nodes to visit; the list grows as nodes name others.
    private var targets: [Target] = []

    init(client: KafkaClient, controllers: KafkaClient) {
        self.client = client
        self.controllers = controllers
    }

    /// Collects from the cluster and from each node once; `first` is the address of a node that answers.
    mutating func collect(_ inspector: ClusterInspector, startingAt first: BootstrapAddress)
        -> BundleContents
    {
        do {
            add(try inspector.overview())
        } catch {
            let reason: String = (error as? ClientError)?.message ?? "\(error)"
            contents.lack("the status, the topics, and perhaps some nodes", because: reason)
            targets = [Target(address: first)]
        }
        var asked: Set<Int> = []
        while let next = targets.indices.first(where: {
            !asked.contains($0) && targets[$0].address != nil
        }) {
            asked.insert(next)
            visit(targetAt: next)
        }
        for target in targets where target.address == nil {
            contents.lack(target.name, because: "no other node tells its address")
        }
        return contents
    }

    // MARK: The cluster

    private mutating func add(_ overview: ClusterOverview) {
        clusterID = overview.id
        knowsVoters = overview.leader != nil
        targets = overview.nodes.map {
            Target(id: $0.id, address: $0.address, isAtControllerListener: !$0.isBroker)
        }
        let problems = overview.problems()
        let suggestions = overview.suggestions()
        contents.add(
            "status.txt",
            lines: ClusterStatus.lines(of: overview, problems + suggestions, showsVersions: true))
        let status: JSON = overview.json(
            problems: problems.map(\.json), suggestions: suggestions.map(\.json))
        contents.add("status.json", lines: [status.text])
        do throws(ClientError) {
            let features: [JSON] = try client.features().map(\.json)
            contents.add("features.json", lines: [JSON.array(features).text])
            try addTopics()
        } catch {
            contents.lack("the topics", because: error.message)
        }
    }

    private mutating func addTopics() throws(ClientError) {
        let topics: [MetadataResponse.Topics] = try client.metadata(of: nil).topics
        let names: [String] = topics.compactMap(\.name)
        let settings: [String: [SettingReport]] = try client.configs(nil, ofTopics: names)
        var lines: [String] = []
        for topic in topics.sorted(by: { $0.name ?? "" < $1.name ?? "" }) {
            let name: String = topic.name ?? ""
            let own: [SettingReport] = settings[name, default: []].filter {
                $0.isOfTopic
            }
            lines.append(([name] + own.map(Redaction.line(of:))).joined(separator: " "))
            lines += topic.partitions.map {
                "  \($0.partitionIndex) leader=\($0.leaderId) epoch=\($0.leaderEpoch) "
                    + "replicas=\($0.replicaNodes) inSync=\($0.isrNodes)"
            }
        }
        contents.add("topics.txt", lines: lines)
        guard settings.count < names.count else { return }
        contents.lack(
            "the settings of \(Count.of(names.count - settings.count, "topic"))",
            because: "the broker refuses them; the user needs DESCRIBE_CONFIGS on the topics")
    }

    // MARK: The nodes

    private mutating func visit(targetAt index: Int) {
        let target: Target = targets[index]
        guard let address = target.address else { return }
        let asker: KafkaClient = target.isAtControllerListener ? controllers : client
        let node: NodeProbe
        let diagnostics: DescribeDiagnosticsResponse?
        do throws(ClientError) {
            node = try asker.reach(address, withinMs: .max)
            // Only the first request shows that a listener requires authentication.
            diagnostics = try node.diagnostics()
        } catch {
            let hint: String =
                target.isAtControllerListener
                ? "; if its listener needs other credentials, use --controller-config" : ""
            return contents.lack(target.name, because: error.message + hint)
        }
        let cluster = node.cluster()
        let alerts = node.alerts()
        let listed: Int32? = cluster?.brokers.first { $0.address == address }?.brokerId
        guard let id = alerts?.nodeId ?? target.id ?? listed else {
            if let cluster { return addTargets(from: cluster) }
            return contents.lack(target.name, because: "it does not tell its id")
        }
        clusterID = clusterID ?? cluster?.clusterId
        guard id == (target.id ?? id), (cluster?.clusterId ?? clusterID) == clusterID else {
            return contents.lack(target.name, because: "another node answers at \(address)")
        }
        targets[index].id = id
        if let cluster { addTargets(from: cluster) }
        guard contents.nodes[id] == nil else { return }
        let version: String? = alerts.flatMap { $0.version.isEmpty ? nil : $0.version }
        contents.nodes[id] = "\(address), version \(version ?? node.impliedVersion ?? "unknown")"
        addSettings(of: node, id: id)
        addDiagnostics(diagnostics, id: id)
    }

    private mutating func addSettings(of node: NodeProbe, id: Int32) {
        let answer: DescribeConfigsResponse.Results? = node.settings(as: id)
        guard let result = answer, result.errorCode == 0 else {
            let reason: String? = answer.map { Self.reason(for: $0.errorCode) }
            return contents.lack("the settings of node \(id)", because: reason ?? "no answer")
        }
        var lines: [String] = []
        // What somebody has set comes before the defaults.
        for source in ["broker", "all brokers", "file", "default"] {
            let found: [String] = result.configs.filter { $0.sourceName == source }
                .map(Redaction.line(of:)).sorted()
            if !found.isEmpty { lines += ["# source: \(source)"] + found + [""] }
        }
        contents.add("node-\(id)/settings.txt", lines: lines)
        if !knowsVoters { addTargets(from: result.configs) }
    }

    private mutating func addDiagnostics(_ response: DescribeDiagnosticsResponse?, id: Int32) {
        let both: String = "the log and the metrics of node \(id)"
        guard let answer = response else {
            return contents.lack(both, because: "it runs Kafka")
        }
        guard answer.errorCode == 0 else {
            return contents.lack(both, because: Self.reason(for: answer.errorCode))
        }
        contents.add("node-\(id)/log.txt", answer.log)
        if !answer.metrics.isEmpty { contents.add("node-\(id)/metrics.txt", answer.metrics) }
        if !answer.metricsProblem.isEmpty {
            contents.lack("metrics of node \(id)", because: answer.metricsProblem)
        }
    }

    private static func reason(for errorCode: Int16) -> String {
        let code = ErrorCode(rawValue: errorCode)
        return code == .clusterAuthorizationFailed
            ? "the user needs DESCRIBE_CONFIGS on the cluster" : code.description
    }

    // MARK: Finding more nodes

    /// Adds the nodes of a response: all brokers, or from a controller all controllers, also those without a vote.
    private mutating func addTargets(from cluster: DescribeClusterResponse) {
        for node in cluster.brokers {
            add(
                Target(
                    id: node.brokerId, address: node.address,
                    isAtControllerListener: cluster.endpointType == 2))
        }
    }

    private mutating func addTargets(from settings: [SettingReport]) {
        let keys: [String] = ["controller.quorum.voters", "controller.quorum.bootstrap.servers"]
        for setting in settings where keys.contains(setting.name) {
            for entry in (setting.value ?? "").split(whereSeparator: { $0 == "," || $0 == " " }) {
                let parts: [String] = entry.split(whereSeparator: { $0 == "@" }).map { String($0) }
                guard let address = parts.last.flatMap({ BootstrapAddress($0) }) else { continue }
                add(
                    Target(
                        id: parts.count > 1 ? Int32(parts[0]) : nil, address: address,
                        isAtControllerListener: true))
            }
        }
    }

    private mutating func add(_ target: Target) {
        if let id = target.id, let known = targets.firstIndex(where: { $0.id == id }) {
            if targets[known].address == nil { targets[known] = target }
        } else if !targets.contains(where: { $0.address == target.address }) {
            targets.append(target)
        }
    }
}
