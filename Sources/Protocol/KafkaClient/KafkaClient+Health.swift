package import KafkaMessages

extension KafkaClient {
    /// A connection of its own to a node; nil if the node does not answer in time.
    package func probe(_ address: BootstrapAddress, withinMs limitMs: Int32 = 2000) -> NodeProbe? {
        try? reach(address, withinMs: limitMs)
    }

    /// Opens a separate connection to a node, and throws if the node does not respond in time.
    package func reach(_ address: BootstrapAddress, withinMs limitMs: Int32) throws(ClientError)
        -> NodeProbe
    {
        NodeProbe(connection: try connect(to: address, timeoutMs: min(timeoutMs, limitMs)))
    }

    /// A connection to each broker that answers within five seconds, in the order of their ids; there is at least one.
    package func answeringBrokers() throws(ClientError) -> [(id: Int32, probe: NodeProbe)] {
        var found: [(id: Int32, probe: NodeProbe)] = []
        var failure: ClientError = .notReachable(
            address: "the cluster", reason: "it names no broker")
        for broker in try metadata(of: []).brokers.sorted(by: { $0.nodeId < $1.nodeId }) {
            let address = BootstrapAddress(host: broker.host, port: UInt16(clamping: broker.port))
            do throws(ClientError) {
                found.append((broker.nodeId, try reach(address, withinMs: 5000)))
            } catch {
                whileWaiting("broker \(broker.nodeId) is left out: \(error.message)")
                failure = error
            }
        }
        guard !found.isEmpty else { throw failure }
        return found
    }

    /// Whether anything accepts a connection at an address within half a second.
    package static func isListening(at address: BootstrapAddress) -> Bool {
        do {
            _ = try BrokerConnection.connect(to: address, IdleTimeout(timeoutMs: 500) { nil })
        } catch { return false }
        return true
    }

    /// The alerts of the nodes at the addresses that this client was given.
    package func alertsOfBootstrapNodes() -> [DescribeNodeResponse] {
        bootstrap.compactMap { probe($0)?.alerts() }
    }

    /// `min.insync.replicas` of topics, and whether the topic itself sets it.
    ///
    /// Topics whose settings this client may not read are left out.
    package func minInSyncReplicas(
        of topics: [String]
    ) throws(ClientError) -> [String: (count: Int, isOfTopic: Bool)] {
        var found: [String: (count: Int, isOfTopic: Bool)] = [:]
        for (topic, configs) in try configs(["min.insync.replicas"], ofTopics: topics) {
            guard let config = configs.first, let count = Int(config.value ?? "") else { continue }
            // 1 is DYNAMIC_TOPIC_CONFIG. A value that the topic implies has a synonym of another name.
            found[topic] = (
                count,
                config.configSource == 1 || config.synonyms.contains { $0.name != config.name }
            )
        }
        return found
    }
}
