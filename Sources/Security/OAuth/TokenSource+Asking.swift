import Configuration
import Encoding
import Scheduling
import Security
import Syscalls

extension TokenSource {
    /// Gets a new token; the calling thread waits for it.
    func newToken() throws(WebError) -> String {
        switch origin {
        case .unsecured(let claims): return claims.token(now: .now())
        case .file(let path):
            do {
                let text = String(
                    decoding: try InputLimit.credentials.contents(of: path), as: UTF8.self)
                return text.filter { !$0.isWhitespace }
            } catch {
                throw WebError("cannot read \(path): \(error)", isFinal: true)
            }
        case .endpoint(let address, let credentials):
            return try ask(WebClient(address: address, access: access), credentials)
        }
    }

    /// Asks until the provider answers, or ``Configuration/WebAccess/maxRetryMs`` are over.
    private func ask(
        _ client: WebClient, _ credentials: ClientCredentials
    ) throws(WebError) -> String {
        let deadline = Instant.now().advanced(byMilliseconds: access.maxRetryMs)
        var failures = 0
        while true {
            do throws(WebError) {
                let answer = try client.post(
                    credentials.form, authorization: credentials.authorization)
                return try Self.token(in: JSON(reading: answer))
            } catch {
                failures += 1
                let pauseMs = access.backoff.delayMs(afterFailures: failures)
                guard !error.isFinal, Instant.now().advanced(byMilliseconds: pauseMs) < deadline
                else {
                    throw WebError(
                        "\(client.address) gave no token: \(error.reason)", isFinal: true)
                }
                Thread.sleep(milliseconds: Int(pauseMs))
            }
        }
    }

    /// Extracts the token from a provider's response; errors never quote the response.
    static func token(in json: JSON?) throws(WebError) -> String {
        for name in ["access_token", "id_token"] {
            if let token = json?[name]?.string, !token.isEmpty { return token }
        }
        throw WebError("its answer has no access_token", isFinal: true)
    }
}

extension TokenSource.UnsecuredClaims {
    fileprivate func token(now: Timestamp) -> String {
        let seconds = now.rawValue / 1000
        let times: [(String, JSON)] = [
            ("iat", .int(seconds)), ("exp", .int(seconds + lifetimeSeconds)),
        ]
        let others = texts.sorted { $0.key < $1.key }.map { ($0.key, JSON.string($0.value)) }
        return BearerToken.unsecured(.object(times + others))
    }
}

extension TokenSource.ClientCredentials {
    var form: String {
        "grant_type=client_credentials" + (scope.map { "&scope=\($0.formEncoded)" } ?? "")
    }

    var authorization: String {
        let pair = isEscaped ? [id, secret].map { $0.formEncoded } : [id, secret]
        return "Basic " + Base64.text(Array(pair.joined(separator: ":").utf8))
    }
}
