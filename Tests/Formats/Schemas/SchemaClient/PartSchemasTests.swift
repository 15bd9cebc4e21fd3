import Configuration
import Encoding
import SchemaClient
import SchemaFormats
import SchemaRegistry
import Syscalls
import Testing

struct PartSchemasTests {
    /// A registry that counts its requests, with the ids 1 and 2 under `t-key`, 3 under `t-R` and 4 under `R`.
    private final class Server: RegistryTransport {
        let url = "test"
        var topic = RegistryTopic()
        var requests = 0

        init() {
            for (subject, type) in [
                ("t-key", "int"), ("t-key", "long"), ("t-R", "string"), ("R", "bytes"),
            ] {
                add(type, to: subject)
            }
            topic.expect([("DELETE /subjects/t-key/versions/1", "", "1")])
        }

        func add(_ type: String, to subject: String) {
            topic.expect([("POST /subjects/\(subject)/versions", RegistryTopic.schema(type), "id")])
        }

        func exchange(_ method: String, _ path: String, body: JSON?) throws(RegistryError)
            -> [UInt8]
        {
            requests += 1
            let answer = topic.decide("\(method) \(path.percentDecoded)").answer
            guard answer.status != 200 else { return answer.body }
            throw RegistryError(
                status: answer.status, body: String(decoding: answer.body, as: UTF8.self), from: url
            )
        }
    }

    @Test(arguments: zip([1, 2, 3], [[1, 2], [2], [2]] as [[Int32]]))
    func `only a deleted version before the first one is of an earlier table`(
        first: Int, ids: [Int32]
    ) throws {
        let registry = Server().topic.registry
        let schemas = PartSchemas(
            .key, of: "t", .topicName, RecordSchemas(SchemaCache()) { $0(registry) }.catalog)
        schemas.firstVersion = first
        #expect(try schemas.versions().map(\.registered.id) == ids)
        #expect(try schemas.lineage(of: .id(2)).count == 2)
    }

    @Test(
        arguments: zip(
            SchemaValidation.Strategy.allCases, [[1, 2], [1, 2, 4], [1, 2, 3]] as [[Int32]]))
    func `a topic has the same schemas over REST and in the broker`(
        strategy: SchemaValidation.Strategy, owned: [Int32]
    ) throws {
        let server = Server()
        let own = RecordSchemas(SchemaCache()) { [registry = server.topic.registry] in $0(registry)
        }
        for catalog in [SchemaCatalog(RegistryClient(server)), own.catalog] {
            let schemas = PartSchemas(.key, of: "t", strategy, catalog)
            #expect(try (1...5).filter { try schemas.owns(.id($0)) } == owned)
            #expect(try schemas.lineage(of: .id(2)).map(\.registered.id) == [1, 2])
        }
    }

    @Test func `unknown ids cost few requests, and a new schema is found after the next fetch`()
        throws
    {
        let server = Server()
        let schemas = PartSchemas(.key, of: "t", .topicName, SchemaCatalog(RegistryClient(server)))
        let known = (Int32(1)...2000).reversed().filter { (try? schemas.schema(.id($0))) != nil }
        #expect(known == [4, 3, 2, 1])
        #expect(server.requests < 50)
        server.add("double", to: "t-key")
        server.add("boolean", to: "other")
        schemas.expire()
        #expect(try schemas.owns(.id(5)))
        #expect(try schemas.schema(.id(6)).registered.subject == "other")
    }

    @Test func `the shared cache gives nobody a schema without the right to read it`() throws {
        let server = Server()
        let byteCount = Lock(0)
        let cache = SchemaCache { change in byteCount.withLock { $0 += change } }
        _ = try SchemaCatalog(RegistryClient(server), cache: cache).schema(.id(4), near: "t-key")
        #expect(byteCount.withLock { $0 } > 0)
        server.topic.permissions = { $0.topic == "t" }
        #expect(throws: RegistryError.self) {
            try SchemaCatalog(RegistryClient(server), cache: cache).schema(.id(4), near: "t-key")
        }
    }
}
