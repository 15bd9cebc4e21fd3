import ClusterBroker

/// A method and a path of the API, and the function that answers them.
///
/// The function runs on a worker thread, so it may block.
struct Endpoint: Sendable {
    /// The thread pool of an endpoint; the pools are separate so that long calls do not delay short ones.
    enum WorkerPool: Int, CaseIterable {
        case calls, scans, writes, lookups, rows
    }

    let method: String
    /// The segments of the path; a segment in braces is a parameter.
    let segments: [String]
    /// The names that the query may have.
    let query: [String]
    let pool: WorkerPool
    /// Whether `strom.api.read.only` refuses it.
    let changes: Bool
    /// Whether it is tried on the listener's thread first; see ``ApiCall/beginWaiting()``.
    let isQuick: Bool
    let run: @Sendable (ApiCall) throws -> HttpAnswer

    /// Creates an endpoint whose `path` is relative to `/api/v1`, or absolute if `root` is true.
    @inline(never) init(
        _ method: String, _ path: String, query: [String] = [], pool: WorkerPool = .calls,
        changes: Bool? = nil, root: Bool = false, isQuick: Bool = false,
        run: @escaping @Sendable (ApiCall) throws -> HttpAnswer
    ) {
        self.method = method
        segments = (root ? [] : ["api", "v1"]) + path.split(separator: "/").map(String.init)
        self.query = query
        self.pool = pool
        self.isQuick = isQuick
        self.changes = changes ?? (method != "GET")
        self.run = run
    }

    var name: String { "\(method) /\(segments.joined(separator: "/"))" }

    /// Returns the values of the path's parameters, or nil if `asked` is another path.
    func parameters(in asked: [String]) -> [String]? {
        guard asked.count == segments.count,
            zip(segments, asked).allSatisfy({ $0.hasPrefix("{") || $0 == $1 })
        else { return nil }
        return zip(segments, asked).filter { $0.0.hasPrefix("{") }.map(\.1)
    }

    /// The topic that the path names.
    func topic(among parameters: [String]) -> String? {
        zip(segments.filter { $0.hasPrefix("{") }, parameters).first { $0.0 == "{topic}" }?.1
    }

    /// Refuses a name that is unknown or repeated: a misspelled filter must not select everything.
    func check(_ given: [(name: String, value: String)]) throws(ApiError) {
        var seen: Set<String> = []
        for (name, _) in given where !name.isEmpty {
            guard query.contains(name) else {
                throw ApiError(
                    400, "the parameter \(name.prefix(100)) is not known here",
                    advice: query.isEmpty ? nil : "These are: \(query.joined(separator: ", ")).")
            }
            guard seen.insert(name).inserted else {
                throw ApiError(400, "the parameter \(name) is given twice")
            }
        }
    }
}
