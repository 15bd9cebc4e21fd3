import Configuration
import Security

/// How clients of the services log in at one address of the admin listener: as they do at Kafka's listeners.
struct AuthenticationRules: Sendable {
    /// The login of one of Kafka's listeners; it needs a certificate, a password or token, or both.
    struct Method: Sendable {
        let listener: String
        let needsCertificate: Bool
        /// The listener's SASL settings; nil if the client certificate alone identifies the client.
        let sasl: SaslConfiguration?
    }

    /// Whether any of Kafka's listeners requires authentication.
    private(set) var isRequired = false
    /// The logins that the address can take.
    private(set) var methods: [Method] = []
    /// A sentence for each listener whose login cannot be used at this address, with the remedy.
    private(set) var obstacles: [String] = []

    /// Derives the rules; `hasCertificates` says whether the address can request client certificates.
    init(_ configuration: BrokerConfiguration, at address: ListenerEndpoint, hasCertificates: Bool)
    {
        let takesPasswords = configuration.admin.takesPasswords(at: address)
        for listener in configuration.listeners + configuration.controllerListeners {
            let name = listener.name
            let security = listener.security
            let settings = configuration.settings(ofListener: name)
            let demand =
                security.usesTLS
                ? TLSConfiguration(demandsOf: settings, security).clientAuthentication : .none
            let isStrict = security.requiresAuthentication || demand == .required
            isRequired = isRequired || isStrict
            let needsCertificate = demand == .required || !security.requiresAuthentication
            guard isStrict || demand == .requested && hasCertificates else { continue }
            if needsCertificate, !hasCertificates {
                let remedy =
                    address.security.usesTLS
                    ? "a restart of this node" : "HTTPS in strom.admin.listener"
                obstacles.append("the certificates of the listener \(name) need \(remedy)")
            } else if !security.requiresAuthentication {
                methods.append(Method(listener: name, needsCertificate: true, sasl: nil))
            } else if configuration.logins[name]?.mechanisms == [.gssapi] {
                obstacles.append(
                    "HTTP takes no Kerberos tickets, so the listener \(name) needs a second mechanism"
                )
            } else if !takesPasswords {
                obstacles.append(
                    "the passwords and tokens of the listener \(name) need HTTPS or a loopback address in "
                        + "strom.admin.listener, or strom.sasl.plain.without.tls=true")
            } else if var sasl = configuration.logins[name] {
                // Anybody can forge an unsigned token, and this address may be more exposed than the Kafka listener.
                if sasl.bearer != nil, sasl.bearer?.keys == nil, !address.passesForLoopback {
                    obstacles.append(
                        "the unsigned tokens of the listener \(name) need a loopback address in "
                            + "strom.admin.listener")
                    sasl.mechanisms.removeAll { $0 == .oauthBearer }
                }
                guard !sasl.mechanisms.isEmpty else { continue }
                methods.append(
                    Method(listener: name, needsCertificate: needsCertificate, sasl: sasl))
            }
        }
    }

    /// Whether nobody can use the services, because a login is required and this address supports no method.
    var isShut: Bool { isRequired && methods.isEmpty }

    /// Sentences about the logins that the address cannot accept, or about services that are open to all.
    func warnings(_ settings: AdminConfiguration, at address: ListenerEndpoint) -> [String] {
        let services: String = "the services of strom.admin.services"
        let guarded: [String] =
            (settings.hasServices ? [services] : [])
            + (settings.metricsFollowClients && isRequired ? ["the metrics"] : [])
        guard !guarded.isEmpty else { return [] }
        let who: String = isShut ? "nobody can use" : "some clients cannot log in to"
        let found: [String] = obstacles.map {
            "\(who) \(guarded.joined(separator: " or ")) at this address: \($0)"
        }
        guard !isRequired, !address.isLoopback else { return found }
        return found + [
            "everybody who can connect can use \(services), because no listener for Kafka's clients "
                + "requires authentication"
        ]
    }
}
