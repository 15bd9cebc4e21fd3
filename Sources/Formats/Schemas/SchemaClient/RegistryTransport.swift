package import Encoding

/// The way to a registry: over HTTP, or inside the broker.
package protocol RegistryTransport {
    /// The registry's address in error messages.
    var url: String { get }

    /// Sends a request whose path may have a query, and returns the response body; throws for an error response.
    func exchange(_ method: String, _ path: String, body: JSON?) throws(RegistryError) -> [UInt8]
}

extension RegistryTransport {
    /// Makes a request, and returns what `read` finds in the answer.
    ///
    /// It must do no harm to repeat the request.
    package func ask<Answer>(
        _ method: String, _ path: String, body: JSON? = nil, read: (JSON) -> Answer?
    ) throws(RegistryError) -> Answer {
        let bytes = try exchange(method, path, body: body)
        guard let json = bytes.isEmpty ? .null : JSON(reading: bytes), let answer = read(json)
        else {
            throw .malformed(
                address: url,
                reason: "the answer to \(method) \(path) is not the expected JSON")
        }
        return answer
    }
}
