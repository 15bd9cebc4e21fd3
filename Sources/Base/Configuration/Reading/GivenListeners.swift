extension GivenSettings {
    /// Kafka's default port.
    private static let usualPort: UInt16 = 9092

    /// Derives `listeners` from `advertised.listeners` if only the latter is set, by an environment variable.
    ///
    /// The container images of Apache Kafka and Confluent do the same. With a single listener, port 9092 is opened too:
    /// the advertised port may be a host port that is mapped to the container's 9092.
    mutating func deriveListeners() {
        let key = "listeners"
        guard origins[key]?.isStandard ?? true,
            let origin = origins["advertised.listeners"], origin.isVariable,
            let advertised = ListenerAddress.list(values["advertised.listeners"] ?? "")
        else { return }
        let derived = advertised.map { address in
            ListenerAddress(
                name: address.name, host: "",
                port: address.port == 0 ? Self.usualPort : address.port)
        }
        values[key] = ListenerAddress.text(derived)
        origins[key] = origin
        if derived.count == 1, derived[0].port != Self.usualPort { sparePorts = [Self.usualPort] }
    }

    /// Applies the flags `--host` and `--port`.
    ///
    /// `--host` changes the host of every client listener, and `--port` the port of the first. Plaintext controller
    /// listeners are dropped. With both flags, plaintext client listeners after the first are dropped too. A listener
    /// with TLS or SASL is never dropped, and none changes its protocol. An `--override` of `listeners` takes
    /// precedence.
    package mutating func listen(host: String?, port: UInt16?) {
        let key = "listeners"
        let host = host.map { trimmed($0.filter { $0 != "[" && $0 != "]" }) }
        if case .flag = origins[key] { return }
        guard host != nil || port != nil, let all = ListenerAddress.list(text(key)) else { return }
        let controllers = listItems(text("controller.listener.names")).map { $0.uppercased() }
        let protocols = protocols
        func isProtected(_ listener: ListenerAddress) -> Bool {
            protocols[listener.name] ?? .plaintext != .plaintext
        }
        var listeners = all.filter { !controllers.contains($0.name) }
        if listeners.isEmpty {
            listeners = [
                ListenerAddress(name: "PLAINTEXT", host: "localhost", port: Self.usualPort)
            ]
        }
        if host != nil, port != nil {
            listeners = [listeners[0]] + listeners.dropFirst().filter(isProtected)
        }
        if let host { for index in listeners.indices { listeners[index].host = host } }
        if let port { listeners[0].port = port }
        if port != nil { sparePorts = [] }
        listeners += all.filter { controllers.contains($0.name) && isProtected($0) }
        values[key] = ListenerAddress.text(listeners)
        origins[key] = .flag(host == nil ? "--port" : "--host")
    }

    /// Applies the flag `--http`, which serves all HTTP services on localhost.
    ///
    /// The flag is ignored if `--override` sets the admin listener, because other machines may reach that address.
    package mutating func serveHttp(on port: HttpPort) {
        let listener = "strom.admin.listener"
        let services = "strom.admin.services"
        if case .flag = origins[listener] { return }
        if port == .auto, origins[listener] != nil { return }
        values[listener] = "HTTP://localhost:\(port.number)"
        origins[listener] = .flag("--http")
        if case .flag = origins[services] { return }
        values[services] = "all"
        origins[services] = .flag("--http")
    }

    /// Whether the admin listener is that of the flag `--http`.
    package var hasHttpFlag: Bool {
        guard case .flag("--http") = origins["strom.admin.listener"] else { return false }
        return true
    }

    /// The protocols by the names of listeners; none if the map cannot be read, which is reported later.
    var protocols: [String: SecurityProtocol] {
        (try? ListenerEndpoint.parseProtocols(text("listener.security.protocol.map"))) ?? [:]
    }

    /// The names that the settings give to listeners, of this node or of others.
    var listenerNames: [String] {
        let controllers = listItems(text("controller.listener.names")).map { $0.uppercased() }
        return (ListenerAddress.list(text("listeners")) ?? []).map(\.name) + controllers
            + protocols.keys.sorted() + ["HTTPS"]
    }

    private func text(_ key: String) -> String {
        values[key] ?? BrokerSettings.row(key)?.fallback ?? ""
    }

    /// Whether something says where to listen.
    ///
    /// Otherwise only this machine can connect.
    package var namesListeners: Bool { origins["listeners"] != nil }
}
