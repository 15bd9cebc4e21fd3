import SchemaCore
import SchemaFormats
import Testing

@testable import SchemaClient

struct ReferenceResolverTests {
    /// The names of the sources of the subject `a`, where `needs` tells to which subjects each one refers.
    private func sources(_ needs: @escaping (String) -> [String]) throws -> [String] {
        func references(of subject: String) -> [SchemaReference] {
            needs(subject).map { SchemaReference(name: $0, subject: $0, version: 1) }
        }
        var resolver = ReferenceResolver { subject, _ in
            RegisteredSchema(.avro, text: subject, references: references(of: subject))
        }
        return try resolver.sources(for: references(of: "a"), of: "a").map(\.text)
    }

    private static let graphs: [([String: [String]], [String])] = [
        (["a": ["b", "c"], "b": ["c", "d"], "c": ["d"]], ["d", "c", "b"]),
        (["a": ["b"], "b": ["c"], "c": ["b"]], ["c", "b"]),
        (["a": [":.x:b"], ":.x:b": ["c", ":.y:d"]], [":.x:c", ":.y:d", ":.x:b"]),
    ]

    @Test(arguments: graphs)
    func `each source comes once, behind those that it needs`(
        needs: [String: [String]], expected: [String]
    ) throws {
        #expect(try sources { needs[$0] ?? [] } == expected)
    }

    @Test func `a chain of references has a limit`() throws {
        func chain(_ length: Int) throws -> [String] {
            try sources { subject in
                let number = Int(subject) ?? 0
                return number < length ? ["\(number + 1)"] : []
            }
        }
        #expect(try chain(SchemaLimits.references).count == SchemaLimits.references)
        #expect(throws: RegistryError.self) { try chain(SchemaLimits.references + 1) }
    }
}
