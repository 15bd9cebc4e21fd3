import ClusterBroker
import Encoding

/// Finds the endpoint that answers a request.
struct EndpointTable: Sendable {
    /// The endpoints, by the number of segments in their paths.
    private let endpoints: [Int: [Endpoint]]

    init(_ endpoints: [Endpoint]) {
        self.endpoints = Dictionary(grouping: endpoints) { $0.segments.count }
    }

    /// Returns the endpoint of a request, and the decoded parameters in its path.
    ///
    /// - Throws: 404 for an unknown path, 405 for another method, 403 for a change if the API `isReadOnly`, and 400
    ///   for an unknown or repeated name in the query.
    func endpoint(for request: RouteRequest, isReadOnly: Bool) throws(ApiError) -> (
        Endpoint, [String]
    ) {
        // An empty name must not shift the others: `/groups//offsets` is not the group `offsets`.
        var asked = Array(request.path.utf8).split(
            separator: UInt8(ascii: "/"), omittingEmptySubsequences: false
        )
        .drop(while: \.isEmpty).map { bytes in
            let text = String(decoding: bytes, as: UTF8.self)
            return bytes.contains(UInt8(ascii: "%")) ? text.percentDecoded : text
        }
        if asked.last == "", request.method != "DELETE" { asked.removeLast() }
        let candidates = asked.contains("") ? [] : endpoints[asked.count] ?? []
        let ofPath = candidates.filter { $0.parameters(in: asked) != nil }
        guard !ofPath.isEmpty else {
            throw ApiError(
                404, "the API has no such path", advice: "GET /api/v1/openapi.json lists all.")
        }
        guard let endpoint = ofPath.first(where: { $0.method == request.method }) else {
            let methods = ofPath.map(\.method).joined(separator: ", ")
            var error = ApiError(405, "this path takes only \(methods)")
            error.headers = [("Allow", methods)]
            throw error
        }
        guard !endpoint.changes || !isReadOnly else {
            throw ApiError(
                403, "the API of this broker changes nothing (strom.api.read.only)",
                advice: "Use the command line, or a client of Kafka.")
        }
        try endpoint.check(request.query)
        return (endpoint, endpoint.parameters(in: asked) ?? [])
    }
}
