import Commands
import Configuration
import KafkaClient
import KafkaMessages
import Security
import Syscalls

/// The checks of `strom doctor`, which follow the steps of a client's connection.
///
/// It resolves the name, connects, completes the TLS handshake, logs in, and tries the advertised addresses. It stops
/// at the first step that fails, because each needs those before it.
struct ConnectionDiagnosis {
    let security: ClientSecurity
    let identity: ClientIdentity
    let timeoutMs: Int32
    private(set) var findings: [Finding] = []
    /// Prints what a slow check waits for, because the findings appear only at the end.
    private let wait = Wait(limitMs: nil) { Notice.print($0) }

    /// A certificate that expires sooner is worth a warning.
    private static let warningDays: Int64 = 14

    /// Examines a broker, and the addresses that it tells its clients.
    mutating func examine(_ address: BootstrapAddress) {
        guard resolve(address), reach(address), secure(address),
            let connection = talk(to: address),
            let brokers = advertised(by: connection, at: address)
        else { return }
        for broker in brokers where broker != address {
            if resolve(broker, asAdvertised: true), reach(broker, asAdvertised: true) {
                _ = secure(broker)
            }
        }
    }

    private mutating func note(
        _ verdict: Finding.Verdict, _ check: String, _ sentence: String, _ advice: String? = nil
    ) {
        findings.append(Finding(verdict: verdict, check: check, sentence: sentence, advice: advice))
    }

    private static let advertisedAdvice =
        "The broker tells clients this address. Set advertised.listeners to one that they can use."
    private static let relayAdvice: String =
        " If it is a port of strom.relay.ports, let clients reach that range."

    private mutating func resolve(_ address: BootstrapAddress, asAdvertised: Bool = false) -> Bool {
        do throws(ResolutionFailure) {
            let found = try SocketAddress.resolve(address.host, port: address.port)
            note(
                .fine, "name",
                "\(address.host) is \(found.map(\.ip.description).joined(separator: ", "))")
            return true
        } catch {
            note(
                .failed, "name", "\(address.host) is unknown: \(error.reason)",
                asAdvertised
                    ? Self.advertisedAdvice : "Check the spelling, /etc/hosts and the name server.")
            return false
        }
    }

    private mutating func reach(_ address: BootstrapAddress, asAdvertised: Bool = false) -> Bool {
        var reasons: [String] = []
        for candidate in (try? SocketAddress.resolve(address.host, port: address.port)) ?? [] {
            do throws(Errno) {
                _ = try Socket.connected(to: candidate, timeoutMs: timeoutMs)
                note(.fine, "port", "\(candidate) accepts connections")
                return true
            } catch {
                reasons.append("\(candidate): \(error)")
            }
        }
        note(
            .failed, "port", reasons.joined(separator: "; "),
            asAdvertised
                ? Self.advertisedAdvice
                    + (ClientRoute(of: identity.id).zone == nil ? "" : Self.relayAdvice)
                : "Check that the broker runs, its listeners, and the firewall between here and there."
        )
        return false
    }

    /// Completes a TLS handshake, and looks at the certificate.
    private mutating func secure(_ address: BootstrapAddress) -> Bool {
        guard security.tls != nil else { return true }
        do throws(ClientError) {
            let certificate = try BrokerConnection.certificate(
                of: address, security: security, timeoutMs: timeoutMs, wait: wait)
            let days = (certificate.expiry - Timestamp.now().rawValue / 1000) / 86_400
            note(
                days < Self.warningDays ? .doubtful : .fine, "TLS",
                "\(certificate.version); the certificate is for "
                    + "\(certificate.hosts.joined(separator: ", ")) and expires in \(days) days")
            return true
        } catch {
            let failure = Failure(error)
            note(.failed, "TLS", failure.sentence, failure.advice)
            return false
        }
    }

    private mutating func talk(to address: BootstrapAddress) -> BrokerConnection? {
        do throws(ClientError) {
            let connection = try BrokerConnection(
                to: address, as: identity, security: security, timeoutMs: timeoutMs,
                wait: { [wait] in wait })
            note(
                .fine, "protocol",
                "the broker answers \(connection.offered.count) kinds of requests")
            if connection.offers(ControlFaultsRequest.self) {
                note(.doubtful, "mode", "the broker runs with --testing, and is not for production")
            }
            if let login = identity.login {
                note(.fine, "login", "the broker accepts it by \(login.mechanism.rawValue)")
            }
            return connection
        } catch {
            let failure = Failure(error)
            if case .loginFailed = error {
                note(.failed, "login", failure.sentence, failure.advice)
                return nil
            }
            note(
                .failed, "protocol", failure.sentence,
                security.tls == nil
                    ? "If the listener uses TLS, --command-config FILE needs security.protocol=SSL."
                    : failure.advice)
            return nil
        }
    }

    private mutating func advertised(by connection: BrokerConnection, at address: BootstrapAddress)
        -> [BootstrapAddress]?
    {
        do throws(ClientError) {
            guard !connection.isControllerListener else {
                _ = try connection.ask(DescribeClusterRequest())
                note(
                    .failed, "addresses", "\(address) is a listener for controllers",
                    "Clients need a broker. --bootstrap-controller takes this address.")
                return nil
            }
            let request: MetadataRequest = .init(topics: [])
            let brokers = try connection.ask(request).brokers.map {
                BootstrapAddress(host: $0.host, port: UInt16(clamping: $0.port))
            }
            note(
                .fine, "addresses",
                "clients are sent to \(brokers.map(\.description).joined(separator: ", "))")
            return brokers
        } catch {
            let check = if case .loginRequired = error { "login" } else { "addresses" }
            note(.failed, check, error.message, Failure(error).advice)
            return nil
        }
    }
}
