import Syscalls

extension ListenerEndpoint {
    /// Reads a list of `NAME://host:port`, with IPv6 addresses in brackets.
    ///
    /// The list is the value of `key`, which errors name; each name has its protocol in `protocols`.
    static func parse(
        _ text: String, key: String, protocols: [String: SecurityProtocol]
    ) throws(SettingError) -> [ListenerEndpoint] {
        var result: [ListenerEndpoint] = []
        for item in listItems(text) {
            guard let address = ListenerAddress(item) else {
                throw .badValue(
                    key, value: text,
                    allowed: "a list of NAME://host:port with ports from 0 to 65535")
            }
            guard let security = protocols[address.name] else {
                let map = "listener.security.protocol.map"
                throw .conflict(
                    [key, map],
                    "\(map) has no protocol for the listener \(address.name) of \(key)")
            }
            result.append(ListenerEndpoint(address, security))
        }
        try checkDistinct(result, key: key)
        return result
    }

    /// Reads `strom.admin.listener`.
    static func parseAdmin(_ text: String) throws(SettingError) -> [ListenerEndpoint] {
        try listItems(text).map { item throws(SettingError) in
            guard let address = ListenerAddress(item), ["HTTP", "HTTPS"].contains(address.name)
            else {
                throw .badValue(
                    "strom.admin.listener", value: text,
                    allowed: "HTTP://host:port or HTTPS://host:port with a port from 0 to 65535")
            }
            return ListenerEndpoint(address, address.name == "HTTPS" ? .ssl : .plaintext)
        }
    }

    /// Reads `listener.security.protocol.map`.
    static func parseProtocols(
        _ text: String
    ) throws(SettingError) -> [String: SecurityProtocol] {
        var result: [String: SecurityProtocol] = [:]
        for item in listItems(text) {
            let parts = item.split(separator: ":", omittingEmptySubsequences: false)
            guard parts.count == 2, let security = SecurityProtocol(rawValue: trimmed(parts[1]))
            else {
                throw .badValue(
                    "listener.security.protocol.map", value: text,
                    allowed: "a list of NAME:PROTOCOL with the protocols "
                        + SecurityProtocol.allCases.map(\.rawValue).joined(separator: ", "))
            }
            let name = trimmed(parts[0]).uppercased()
            guard result.updateValue(security, forKey: name) ?? security == security else {
                let key = "listener.security.protocol.map"
                throw .conflict([key], "\(key) has two protocols for the listener \(name)")
            }
        }
        return result
    }

    /// Two listeners may share a port only as the IPv4 and the IPv6 half of one.
    private static func checkDistinct(
        _ endpoints: [ListenerEndpoint], key: String
    ) throws(SettingError) {
        guard Set(endpoints.map(\.name)).count == endpoints.count else {
            throw .conflict([key], "\(key) has two listeners with the same name")
        }
        guard key == "listeners" else { return }
        for (index, endpoint) in endpoints.enumerated() where endpoint.port != 0 {
            let onPort = endpoints[..<index].filter { $0.port == endpoint.port }
            guard onPort.allSatisfy({ $0.isIPv6 != endpoint.isIPv6 }) else {
                throw .conflict([key], "\(key) has two listeners on port \(endpoint.port)")
            }
        }
    }

    private var isIPv6: Bool { host.contains(":") }

    /// Whether the host stands for all interfaces.
    ///
    /// No client can connect to it.
    package var isWildcard: Bool { ["", "0.0.0.0", "::", "0:0:0:0:0:0:0:0"].contains(host) }

    /// The host, if it is a name and not an IP address.
    package var hostName: String? { host.isEmpty || IPAddress(host) != nil ? nil : host }

    /// Whether only this machine can connect.
    package var isLoopback: Bool {
        let numbers = host.split(separator: ".", omittingEmptySubsequences: false)
        return host == "localhost" || host == "::1"
            || host.hasPrefix("127.") && numbers.count <= 4
                && numbers.allSatisfy { $0.first?.isNumber == true && UInt8($0) != nil }
    }

    /// Whether it may take unprotected logins.
    ///
    /// Version 0.2 allows them at a name such as `127.0.0.1.example` too, so that only gets a warning.
    package var passesForLoopback: Bool { isLoopback || host.hasPrefix("127.") }

    private init(_ address: ListenerAddress, _ security: SecurityProtocol) {
        self.init(name: address.name, security: security, host: address.host, port: address.port)
    }
}
