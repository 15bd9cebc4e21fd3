import KafkaMessages
import KafkaProtocol
import Kerberos
import Scheduling
import Security
import Syscalls

extension BrokerConnection {
    /// The login with a token that is valid now, if its mechanism needs one.
    func withToken(_ login: SaslCredentials) throws(ClientError) -> SaslCredentials {
        guard let token = client.token else { return login }
        do throws(TokenError) {
            return SaslCredentials(token: try token(), extensions: login.extensions)
        } catch {
            throw .loginFailed(address: address.description, reason: error.reason)
        }
    }

    /// Logs in; until then a SASL listener answers nothing else.
    func logIn(_ login: SaslCredentials) throws(ClientError) {
        try choose(login.mechanism)
        var client = try begin(login)
        var next: [UInt8]? = client.first
        while let token = next {
            let request: SaslAuthenticateRequest = .init(authBytes: token)
            let answer = try ask(request)
            guard answer.errorCode == 0 else { throw refusal(answer) }
            if 1..<1 << 40 ~= answer.sessionLifetimeMs {
                renewal = Instant.now().advanced(byMilliseconds: answer.sessionLifetimeMs / 5 * 4)
            }
            do throws(ScramClient.ServerProofError) {
                next = try client.answer(answer.authBytes)
            } catch {
                throw .loginFailed(
                    address: address.description,
                    reason: "the broker is not trusted: \(error.reason)")
            }
        }
    }

    /// The error for a refused login.
    ///
    /// Amazon MSK limits the rate of logins, and advises to try again after a second; this waits for it.
    private func refusal(_ answer: SaslAuthenticateResponse) -> ClientError {
        let reason: String = answer.errorMessage ?? "\(ErrorCode(rawValue: answer.errorCode))"
        guard reason.hasSuffix("Too many connects") else {
            return .loginFailed(address: address.description, reason: reason)
        }
        Thread.sleep(milliseconds: 1000)
        return .connectionLost(address: address.description, reason: reason)
    }

    private func begin(_ login: SaslCredentials) throws(ClientError) -> SaslClient {
        guard let kerberos = login.kerberos else {
            return SaslClient(login, random: RandomBytes.bytes(24))
        }
        do throws(KerberosError) {
            return try SaslClient.kerberos(kerberos, at: address.host)
        } catch {
            throw .loginFailed(
                address: address.description,
                reason:
                    "there is no Kerberos ticket for \(kerberos.service)/\(address.host): \(error.reason)"
            )
        }
    }

    /// The error for a client without credentials at a listener that requires them; nil if that is not the case.
    ///
    /// On a new connection such a listener names its mechanisms when the client chooses none.
    func missingLogin() -> ClientError? {
        guard client.login == nil, offers(SaslHandshakeRequest.self) else { return nil }
        let other = try? BrokerConnection(
            to: address, as: client, security: security, timeoutMs: silence.timeoutMs,
            wait: silence.wait)
        guard let answer = try? other?.ask(SaslHandshakeRequest()),
            answer.errorCode == ErrorCode.unsupportedSaslMechanism.rawValue
        else { return nil }
        return .loginRequired(
            address: address.description, mechanisms: answer.mechanisms,
            usesTLS: security.tls != nil)
    }

    private func choose(_ mechanism: SaslMechanism) throws(ClientError) {
        let request: SaslHandshakeRequest = .init(mechanism: mechanism.rawValue)
        let answer = try ask(request)
        switch ErrorCode(rawValue: answer.errorCode) {
        case .none: return
        case .unsupportedSaslMechanism:
            throw .loginFailed(
                address: address.description,
                reason: "the broker does not offer \(mechanism.rawValue), but "
                    + answer.mechanisms.joined(separator: ", "))
        case .illegalSaslState:
            throw .loginFailed(
                address: address.description, reason: "the listener requires no authentication")
        case let code:
            throw .loginFailed(address: address.description, reason: "\(code)")
        }
    }
}
