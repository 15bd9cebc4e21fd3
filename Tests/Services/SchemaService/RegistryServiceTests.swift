import ClusterBroker
import ClusterMetadata
import SchemaRegistry
import SchemaService
import Syscalls
import Testing

@testable import ClusterFixtures
@testable import ServiceFixtures

@Suite struct RegistryServiceTests {
    @Test func `a read creates no topic, and the first change does`() throws {
        let broker = try LakeBroker()
        #expect(broker.askRegistry([.subjects]) == ["[]"])
        #expect(broker.world.broker.image.topics["_schemas"] == nil)
        #expect(broker.askRegistry([.register("a")]).map(Self.id) == ["1"])
        #expect(broker.world.broker.image.topics["_schemas"] != nil)
        #expect(broker.askRegistry([.subjects]) == [#"["a"]"#])
    }

    @Test func `changes that wait together get different ids`() throws {
        let broker = try LakeBroker()
        let bodies = broker.askRegistry(["a", "b", "c"].map(RegistryRequest.register))
        #expect(bodies.map(Self.id).sorted() == ["1", "2", "3"])
    }

    @Test func `an acknowledged id is not given again after a crash`() throws {
        let broker = try LakeBroker()
        #expect(broker.askRegistry([.register("a")]).map(Self.id) == ["1"])
        try broker.crash()
        #expect(broker.askRegistry([.register("a")]).map(Self.id) == ["1"])
        #expect(broker.askRegistry([.register("b")]).map(Self.id) != ["1"])
        #expect(broker.askRegistry([.subjects]) == [#"["a","b"]"#])
    }

    @Test func `a look-up does not wait for a list that was asked for before it`() throws {
        let broker = try LakeBroker()
        _ = broker.askRegistry([.register("a")])
        let versions = RegistryRequest(method: "GET", segments: ["subjects", "a", "versions"])
        #expect(broker.askRegistry([.subjects, versions]) == ["[1]", #"["a"]"#])
    }

    private static func id(in body: String) -> String {
        String(body.split(separator: #""id":"#).last?.prefix { $0.isNumber } ?? "")
    }
}

extension RegistryRequest {
    fileprivate static var subjects: Self {
        RegistryRequest(method: "GET", segments: ["subjects"], query: [], body: [])
    }

    /// Registers a schema that only this subject has.
    fileprivate static func register(_ subject: String) -> Self {
        let schema = #"{\"type\":\"fixed\",\"name\":\"\#(subject)\",\"size\":1}"#
        return RegistryRequest(
            method: "POST", segments: ["subjects", subject, "versions"], query: [],
            body: Array(#"{"schema":"\#(schema)"}"#.utf8))
    }
}

extension LakeBroker {
    /// Sends all requests at once, and returns the bodies of the responses in the order of their arrival.
    fileprivate func askRegistry(_ requests: [RegistryRequest]) -> [String] {
        let bodies = Lock<[String]>([])
        for request in requests {
            world.broker.service(RegistryService.self)?.answer(request, .all, on: world.broker.core)
            { response in
                bodies.withLock { $0.append(String(decoding: response.body, as: UTF8.self)) }
            }
        }
        pass()
        return bodies.withLock { $0 }
    }
}
