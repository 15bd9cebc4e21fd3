import Configuration
import SchemaClient
import SchemaFormats
import SchemaRegistry
import Testing

struct RegistryAnswersTests {
    private var topic = RegistryTopic()
    private let answers = RegistryAnswers(at: 0)

    /// The subject `t-value` has the ids 1 and 2, and `other` has 3.
    init() {
        change("POST /subjects/t-value/versions", "int")
        change("POST /subjects/t-value/versions", "long")
        change("POST /subjects/other/versions", "string")
    }

    private mutating func change(_ request: String, _ type: String = "") {
        topic.expect([(request, type.isEmpty ? "" : RegistryTopic.schema(type), "")])
    }

    private var registry: RecordSchemas {
        RecordSchemas(SchemaCache()) { [registry = topic.registry] in $0(registry) }
    }

    private var schemas: PartSchemas {
        PartSchemas(.value, of: "t", .topicName, registry.noting(in: answers).catalog)
    }

    private var hold: Bool { answers.hold(at: topic.records.count, in: registry) }

    @Test(arguments: [
        ("POST /subjects/new/versions", "long", true),
        ("POST /subjects/other/versions", "bytes", true),
        ("DELETE /subjects/other", "", true),
        ("POST /subjects/t-value/versions", "double", false),
        ("POST /subjects/:.far:t-value/versions", "int", false),
        ("DELETE /subjects/t-value/versions/1", "", false),
        ("DELETE /subjects/t-value", "", false),
    ])
    mutating func `only a change of its own subject outdates a topic's versions`(
        request: String, type: String, stays: Bool
    ) throws {
        #expect(try schemas.lineage(of: .id(2)).count == 2)
        #expect(hold)
        change(request, type)
        #expect(!answers.areChecked(at: topic.records.count))
        #expect(hold == stays)
    }

    @Test mutating func `a schema that was missing outdates the answers when it comes`() {
        #expect(throws: RegistryError.self) { try schemas.schema(.id(5)) }
        change("POST /subjects/fourth/versions", "float")
        #expect(hold)
        change("POST /subjects/fifth/versions", "boolean")
        #expect(!hold)
    }

    @Test mutating func `a record of a foreign schema makes that subject count`() throws {
        #expect(try schemas.lineage(of: .id(3)).count == 1)
        change("POST /subjects/other/versions", "bytes")
        #expect(!hold)
    }

    @Test mutating func `a change that was seen counts even if it is undone`() throws {
        #expect(try schemas.latest().registered.id == 2)
        change("POST /subjects/t-value/versions", "double")
        #expect(try schemas.latest().registered.id == 4)
        change("DELETE /subjects/t-value/versions/3")
        #expect(!hold)
    }

    @Test func `a registry that could not answer outdates the answers`() {
        let absent = RecordSchemas(SchemaCache()) { _ in }.noting(in: answers)
        #expect(throws: RegistryError.self) { try absent.history(of: "t-value") }
        #expect(!answers.areChecked(at: 0))
    }

    @Test mutating func `after too many questions any change counts`() {
        let noting = registry.noting(in: answers)
        for id in Int32(100)..<10_000 { _ = try? noting.schema(.id(id), near: nil) }
        #expect(answers.byteCount < 2 << 20)
        change("DELETE /subjects/other")
        #expect(!hold)
    }
}
