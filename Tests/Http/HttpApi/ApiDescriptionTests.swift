import Encoding
import Testing

@testable import HttpApi

@Suite struct ApiDescriptionTests {
    @Test func `the description has exactly the endpoints, with the names of their queries`() throws
    {
        let document = try ApiDescription.document(version: "1")
        var described = ["GET /api/v1/openapi.json []"]
        for (path, item) in document["paths"]?.members ?? [] {
            for (method, operation) in item.members ?? [] where method != "parameters" {
                let parameters = [item, operation].flatMap { $0["parameters"]?.items ?? [] }
                let names = parameters.filter { $0["in"] == "query" }.compactMap {
                    $0["name"]?.string
                }
                described.append("\(method.uppercased()) \(path) \(names.sorted())")
            }
        }
        let served = Endpoint.unconnected.map {
            "\($0.name) \($0.query.sorted())"
        }
        #expect(Set(described).symmetricDifference(served).sorted() == [])
    }
}
