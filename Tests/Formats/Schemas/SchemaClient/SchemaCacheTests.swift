import SchemaClient
import SchemaFormats
import SchemaRegistry
import Syscalls
import Testing

struct SchemaCacheTests {
    private final class Product: Sendable {}

    private func compile(_ name: String, in cache: SchemaCache) throws -> CompiledSchema {
        let text = #"{"type":"record","name":"\#(name)","fields":[]}"#
        return try RecordSchemas(cache) { _ in }.catalog.compile(
            RegisteredSchema(.avro, text: text, references: []), named: name)
    }

    @Test func `a schema beyond the limit is shared and counted for as long as it is held`() throws
    {
        let total = Lock(0)
        let cache = SchemaCache(maxBytes: 1) { change in total.withLock { $0 += change } }
        var held = [try compile("A", in: cache)]
        let once = total.withLock { $0 }
        #expect(once > 0)
        held.append(try compile("A", in: cache))
        #expect(total.withLock { $0 } == once)
        held.append(try compile("B", in: cache))
        #expect(total.withLock { $0 } == 2 * once)
        held.removeAll()
        #expect(total.withLock { $0 } == 0)
    }

    @Test func `schemas that nobody holds stay within the limit, with what was made from them`()
        throws
    {
        let total = Lock(0)
        let cache = SchemaCache(maxBytes: 50_000) { change in total.withLock { $0 += change } }
        for number in 0..<200 {
            _ = cache.value(of: [try compile("A\(number)", in: cache)]) { Product() }
        }
        #expect(20_000...50_000 ~= total.withLock { $0 })
    }

    @Test func `only the same versions in the same order share a value`() throws {
        let cache = SchemaCache()
        func product(of names: [String]) throws -> Product {
            cache.value(of: try names.map { try compile($0, in: cache) }) { Product() }.value
        }
        let first = try product(of: ["A", "B"])
        #expect(try product(of: ["A", "B"]) === first)
        #expect(try product(of: ["B", "A"]) !== first)
        #expect(try product(of: ["A"]) !== first)
    }
}
