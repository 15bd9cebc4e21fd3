import Configuration
import Security
import Syscalls

extension ClientProperties {
    /// Where the client gets its tokens for OAUTHBEARER, in the properties of Kafka or librdkafka.
    func tokenSource(_ entry: JaasEntry?) throws(Failure) -> TokenSource {
        var options = entry?.options ?? [:]
        for (property, option) in Self.options {
            if let value = self[property] { options[option] = value }
        }
        options.merge(unsecuredOptions) { $1 }
        var source: TokenSource?
        do throws(SettingError) {
            source = try TokenSource(
                MechanismSettings(properties: { self[$0] }), options: options)
        } catch {
            throw Failure(error.message)
        }
        guard var source else {
            throw Failure(
                "the properties have no source of tokens for OAUTHBEARER",
                advice: "Set sasl.oauthbearer.token.endpoint.url to the address of the identity "
                    + "provider, or to file:///path of a token.")
        }
        for pair in listItems(self["sasl.oauthbearer.extensions"] ?? "") where !pair.isEmpty {
            let parts = pair.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            source.extensions[String(parts[0])] = parts.count > 1 ? String(parts[1]) : ""
        }
        for (name, value) in source.extensions where !BearerMessage.isExtension(name, value) {
            throw Failure("the extension \(name)=\(value) of OAUTHBEARER is not valid")
        }
        return source
    }

    /// The properties of librdkafka, and the options of Kafka's login module that mean the same.
    private static let options = [
        "sasl.oauthbearer.client.id": "clientId", "sasl.oauthbearer.client.secret": "clientSecret",
        "https.ca.location": "ssl.truststore.location",
        "https.ca.pem": "ssl.truststore.certificates",
    ]

    /// The claims in `sasl.oauthbearer.config`, such as `principal=alice`, as options of Kafka's login module.
    private var unsecuredOptions: [String: String] {
        guard self["enable.sasl.oauthbearer.unsecure.jwt"]?.lowercased() == "true" else {
            return [:]
        }
        var pairs: [String: String] = [:]
        for pair in (self["sasl.oauthbearer.config"] ?? "").split(separator: " ") {
            let parts = pair.split(separator: "=", maxSplits: 1).map(String.init)
            if parts.count == 2 { pairs[parts[0]] = parts[1] }
        }
        var options: [String: String] = [:]
        for (name, value) in pairs {
            switch name {
            case "principal":
                options["unsecuredLoginStringClaim_\(pairs["principalClaimName"] ?? "sub")"] = value
            case "scope":
                options["unsecuredLoginStringClaim_\(pairs["scopeClaimName"] ?? "scope")"] = value
            case "lifeSeconds": options["unsecuredLoginLifetimeSeconds"] = value
            case _ where name.hasPrefix("extension_"):
                options["unsecuredLoginExtension_\(name.dropFirst("extension_".count))"] = value
            default: continue
            }
        }
        return options
    }
}
