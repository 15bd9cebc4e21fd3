/// A request of the REST API.
package struct RegistryRequest: Sendable {
    /// The first segments of the API's paths; `/` belongs to it too.
    package static let roots = [
        "subjects", "schemas", "compatibility", "config", "mode", "contexts", "associations", "v1",
    ]

    package let method: String
    /// The parts of the path, each decoded after the split.
    package let segments: [String]
    package let query: [(name: String, value: String)]
    package let body: [UInt8]

    package init(
        method: String, segments: [String], query: [(name: String, value: String)] = [],
        body: [UInt8] = []
    ) {
        self.method = method
        self.segments = segments
        self.query = query
        self.body = body
    }

    /// Whether only the leader of `_schemas` may answer it, with ``Registry/decide(_:allowing:)``.
    package var mayChange: Bool { method != "GET" }

    /// The rights that it needs, as far as the path tells; the registry asks for further ones itself.
    package var rights: [RegistryRight] { [] }
}
