extension BrokerConfiguration {
    /// Reads the listeners and what is advertised of them (C-14, C-15).
    mutating func readListeners(_ values: SettingValues, _ errors: inout SettingErrors) {
        errors.note { () throws(SettingError) in try readEndpoints(values) }
        guard hasListeners || errors.all.isEmpty else { return }
        errors.note { () throws(SettingError) in
            interBrokerListenerName = try interBrokerListener(values)
        }
        checkListeners(&errors)
        errors.note { () throws(SettingError) in try checkAdvertised() }
        for listener in listeners + controllerListeners
        where listener.security.requiresAuthentication {
            errors.note { () throws(SettingError) in
                logins[listener.name] = try SaslConfiguration(listener, values)
            }
        }
        if !roles.isController, let name = controllerListenerNames.first,
            let security = protocols[name], security.requiresAuthentication
        {
            errors.note { () throws(SettingError) in
                logins[name] = try SaslConfiguration(ofControllers: name, security, values)
            }
        }
    }

    /// Whether any listener was read.
    var hasListeners: Bool { !listeners.isEmpty || !controllerListeners.isEmpty }

    private mutating func readEndpoints(_ values: SettingValues) throws(SettingError) {
        controllerListenerNames = listItems(values.text("controller.listener.names") ?? "")
            .map { $0.uppercased() }
        protocols = try protocols(values)
        let all = try ListenerEndpoint.parse(
            values.text("listeners") ?? "", key: "listeners", protocols: protocols)
        listeners = all.filter { !controllerListenerNames.contains($0.name) }
        controllerListeners = all.filter { controllerListenerNames.contains($0.name) }
        if let text = values.text("advertised.listeners") {
            let advertised = try ListenerEndpoint.parse(
                text, key: "advertised.listeners", protocols: protocols)
            advertisedListeners = advertised.filter { !controllerListenerNames.contains($0.name) }
            advertisedControllerListeners = advertised.filter {
                controllerListenerNames.contains($0.name)
            }
        }
    }

    /// The listener between brokers: the one with that name, or the first with that protocol.
    private func interBrokerListener(_ values: SettingValues) throws(SettingError) -> String? {
        let key = "inter.broker.listener.name"
        let security = "security.inter.broker.protocol"
        let given = layers.given[security].map(trimmed)
        if let name = values.text(key)?.uppercased() {
            guard let given, given != "PLAINTEXT", let actual = protocols[name]?.rawValue,
                actual != given
            else { return name }
            throw .conflict(
                [security, key],
                "\(security) is \(given), but the listener \(name) of \(key) has \(actual)")
        }
        guard let given else { return nil }
        guard let listener = listeners.first(where: { $0.security.rawValue == given }) else {
            throw .conflict(
                [security, "listeners"],
                "\(security) is \(given), but no listener has this protocol")
        }
        return listener.name
    }

    /// Controllers' listeners are PLAINTEXT where the map was not given (KIP-631).
    private func protocols(
        _ values: SettingValues
    ) throws(SettingError) -> [String: SecurityProtocol] {
        let key = "listener.security.protocol.map"
        var protocols = try ListenerEndpoint.parseProtocols(values.text(key) ?? "")
        guard layers.given[key] == nil else { return protocols }
        for name in controllerListenerNames where protocols[name] == nil {
            protocols[name] = .plaintext
        }
        return protocols
    }

    private func checkListeners(_ errors: inout SettingErrors) {
        errors.note { () throws(SettingError) in try checkListenersOfRoles() }
        errors.note { () throws(SettingError) in try checkInterBrokerListener() }
        // What changes while the broker runs is looked at by the listener, which keeps its certificates otherwise.
        guard layers.broker.isEmpty, layers.cluster.isEmpty else { return }
        for listener in listeners {
            errors.note { () throws(SettingError) in _ = try tls(of: listener) }
            errors.note { () throws(SettingError) in _ = try peerTLS(toListener: listener.name) }
        }
    }

    private func checkInterBrokerListener() throws(SettingError) {
        let key = "listeners"
        if roles.isBroker, let name = interBrokerListenerName,
            !listeners.contains(where: { $0.name == name })
        {
            let setting = "inter.broker.listener.name"
            throw .conflict([setting, key], "\(setting) is \(name), which is not in \(key)")
        }
    }

    private func checkAdvertised() throws(SettingError) {
        let key = "advertised.listeners"
        for endpoint in advertisedListeners ?? [] {
            guard listeners.contains(where: { $0.name == endpoint.name }) else {
                throw .conflict(
                    [key, "listeners"], "\(key) has \(endpoint.name), which is not in listeners")
            }
            guard endpoint.host.isEmpty || !endpoint.isWildcard else {
                throw .conflict(
                    [key],
                    "\(key) has the host \(endpoint.host) for \(endpoint.name), and clients cannot "
                        + "connect to it. Set the name or address of this machine that clients use")
            }
        }
    }

    /// The rules about more than one setting (Kafka's `KafkaConfig.validateValues`).
    func checkTogether(_ values: SettingValues, _ errors: inout SettingErrors) {
        errors.note { () throws(SettingError) in try checkVotersOfRoles() }
        errors.note { () throws(SettingError) in try checkNodeID(values) }
        errors.note { () throws(SettingError) in try checkProtocols(values) }
        var orders: [(least: String, most: String)] = [
            ("group.min.session.timeout.ms", "group.max.session.timeout.ms"),
            ("replica.fetch.wait.max.ms", "replica.lag.time.max.ms"),
        ]
        let queued = "queued.max.request.bytes"
        if values.number(queued) > Int64(0) { orders.append(("socket.request.max.bytes", queued)) }
        for (least, most) in orders {
            errors.note { () throws(SettingError) in try values.checkOrder(least, most) }
        }
        errors.note { () throws(SettingError) in try checkPeers() }
        errors.note { () throws(SettingError) in try checkDirectories() }
    }

    private func checkNodeID(_ values: SettingValues) throws(SettingError) {
        let older: Int32? = values.given("broker.id")
        if let older, older >= 0, older != nodeID {
            throw .conflict(
                ["broker.id", "node.id"],
                "broker.id (\(older)) and node.id (\(nodeID)) must be the same")
        }
        guard nodeID >= 0 else {
            throw .badValue("node.id", value: "\(nodeID)", allowed: "an integer of at least 0")
        }
    }

    private func checkProtocols(_ values: SettingValues) throws(SettingError) {
        let key = "group.coordinator.rebalance.protocols"
        guard listItems(values.text(key) ?? "").contains("classic") else {
            throw .conflict([key], "\(key) must contain classic")
        }
    }

    /// Brokers must be able to log in to each other.
    private func checkPeers() throws(SettingError) {
        if quorum.hasOthers(than: nodeID), let missingLogin { throw missingLogin }
    }

    /// Quotes in an env file for containers are part of the value.
    private func checkDirectories() throws(SettingError) {
        for directory in dataDirectories where directory.hasPrefix("\"") || directory.hasPrefix("'")
        {
            throw .badValue(
                layers.given["log.dirs"] == nil ? "log.dir" : "log.dirs", value: directory,
                allowed: "a path without quotes")
        }
    }

    /// Names the cluster's id in errors.
    static let clusterIDName = "cluster.id"

    /// Refuses an id that `meta.properties` cannot hold in one line.
    static func checkClusterID(_ id: String) throws(SettingError) {
        let isPlain = id.unicodeScalars.allSatisfy { scalar in
            scalar.properties.generalCategory != .control && !Character(scalar).isNewline
        }
        guard isPlain, 1...255 ~= id.utf8.count else {
            throw .badValue(
                clusterIDName, value: id,
                allowed: "1 to 255 bytes of text without control characters")
        }
    }
}

extension SettingValues {
    /// Checks that one number is not greater than another.
    fileprivate func checkOrder(_ least: String, _ most: String) throws(SettingError) {
        let low: Int64 = number(least)
        let high: Int64 = number(most)
        guard low <= high else {
            throw .conflict(
                [least, most], "\(least) (\(low)) must not be greater than \(most) (\(high))")
        }
    }
}
