import ClusterBroker
import Security
import Testing

@testable import HttpApi

@Suite struct EndpointTableTests {
    private let all = Endpoint.unconnected

    /// Routes a line such as `GET /path a b`, whose further words are the names in the query.
    private func route(_ line: String, isReadOnly: Bool = false) -> String {
        let words = line.split(separator: " ").map(String.init)
        var request = RouteRequest()
        request.method = words[0]
        request.path = words[1]
        request.query = words.dropFirst(2).map { ($0, "") }
        return outcome {
            let (endpoint, parameters) = try EndpointTable(all).endpoint(
                for: request, isReadOnly: isReadOnly)
            return ([endpoint.name] + parameters).joined(separator: " ")
        }
    }

    @Test func `a request gets its endpoint with decoded parameters, or the reason why not`() {
        let unknown = "404 the API has no such path"
        let cases: [(String, String)] = [
            ("GET /api/v1/topics/", "GET /api/v1/topics"),
            ("GET /api/v1/groups/a%2Fb%20c", "GET /api/v1/groups/{group} a/b c"),
            ("GET /api/v1/groups/a%252F", "GET /api/v1/groups/{group} a%2F"),
            ("POST /topics/t", "POST /topics/{topic} t"),
            (
                "POST /v3/clusters/c/topics/t/records",
                "POST /v3/clusters/{cluster}/topics/{topic}/records c t"
            ),
            ("GET /api/v2/topics", unknown),
            // A script whose variable is empty must not reach another resource.
            ("GET /api/v1/groups//reset", unknown),
            ("DELETE /api/v1/topics/t/", unknown),
            ("PUT /api/v1/topics/t", "405 this path takes only GET, DELETE"),
            ("GET /api/v1/topics limit sort", "GET /api/v1/topics"),
            ("GET /api/v1/topics limit limit", "400 the parameter limit is given twice"),
            ("GET /api/v1/topics/t/records fliter", "400 the parameter fliter is not known here"),
        ]
        for (line, expected) in cases { #expect(route(line) == expected, "\(line)") }
    }

    @Test func `no endpoint hides another one`() {
        #expect(Set(all.map(\.name)).count == all.count)
        for endpoint in all { #expect(route(endpoint.name).hasPrefix(endpoint.name)) }
    }

    @Test func `a read-only API refuses everything but GET and the calls that change nothing`() {
        let passing = all.filter { !route($0.name, isReadOnly: true).hasPrefix("403 ") }.map(\.name)
        let harmless = [
            "groups/{group}/reset/preview", "login", "logout", "moves/plan", "topics/{topic}/keys",
            "brokers/{broker}/configs/preview", "topics/{topic}/configs/preview",
            "topics/{topic}/delete-records/preview", "topics/{topic}/redrive/preview",
            "topics/{topic}/lookups", "topics/{topic}/places", "topics/{topic}/barrier",
            "topics/{topic}/rows/preview", "topics/{topic}/file/preview",
            "topics/{topic}/records/search", "topics/{topic}/partitions/{partition}/rows",
            "topics/{topic}/partitions/preview", "acls/delete/preview",
            "topics/{topic}/delete/preview", "groups/{group}/delete-offsets/preview",
            "tables/{table}/delete/preview", "users/{user}/delete/preview",
            "subjects/delete/preview", "transactions/{id}/abort/preview",
            "hanging-transactions/abort/preview",
        ]
        let expected =
            all.filter { $0.method == "GET" }.map(\.name) + harmless.map { "POST /api/v1/\($0)" }
        #expect(passing.sorted() == expected.sorted())
    }

    @Test func `a request that nobody has admitted has no rights`() {
        #expect(!RouteRequest().permissions.allows(.read, onTopic: "t"))
    }
}
