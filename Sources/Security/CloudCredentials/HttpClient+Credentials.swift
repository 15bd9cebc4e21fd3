import Configuration
import Encoding
package import HttpClient
import Syscalls

extension HttpClient {
    /// Sends a request, and tells by the error whether a failure may pass.
    package func exchange(_ request: HttpRequest) throws(CloudError) -> HttpReply {
        do throws(HttpFailure) {
            return try perform(request)
        } catch {
            guard case .unreachable = error else { throw .refused(error.reason) }
            throw .unavailable(error.reason)
        }
    }

    /// Returns the body of the answer of a service that hands out credentials.
    ///
    /// `service` names it in errors, because the path of its URL may be a secret.
    func requestCredentials(
        _ request: HttpRequest, at service: String
    ) throws(CloudError) -> [UInt8] {
        let reply: HttpReply
        do throws(CloudError) {
            reply = try exchange(request)
        } catch .unavailable(let problem) {
            throw .unavailable("\(service) gives no credentials: \(problem)")
        }
        guard reply.status != 200 || reply.body.isEmpty else { return reply.body }
        let json = JSON(reading: Array(reply.errorBody.utf8))
        let reasons = [
            json?["error_description"], json?["error"]?["message"], json?["error"],
            json?["message"],
        ]
        let reason = reasons.lazy.compactMap { $0?.string }.first.map { ": \($0.prefix(300))" }
        let problem = "\(service) gives no credentials: it answers \(reply.status)\(reason ?? "")"
        throw 300..<500 ~= reply.status && reply.status != 408 && reply.status != 429
            ? .refused(problem) : .unavailable(problem)
    }
}

extension HttpRequest {
    /// A POST of a form.
    package init(url: String, form: [(name: String, value: String)]) {
        self.init(
            method: "POST", url: url,
            headers: [(name: "content-type", value: "application/x-www-form-urlencoded")],
            body: Array(form.encoded.utf8))
    }
}

/// Reads a file with a token, without the blanks around it.
///
/// Its owner replaces it from time to time, so it is read for each use.
func token(inFile path: String) throws(CloudError) -> String {
    do {
        return trimmed(
            String(decoding: try InputLimit.credentials.contents(of: path), as: UTF8.self))
    } catch {
        throw .refused("the token in \(path) cannot be read: \(error)")
    }
}
