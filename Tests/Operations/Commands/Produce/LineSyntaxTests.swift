import Administration
import Testing
import UserInput

@testable import Commands

struct LineSyntaxTests {
    private func parts(_ line: String, _ syntax: LineSyntax) throws -> [String?] {
        let bytes = Array(line.utf8)
        let parts = try syntax.parts(of: unsafe bytes.span.bytes)
        return [parts.key, parts.value].map { range in
            range.map { String(decoding: bytes[$0], as: UTF8.self) }
        }
            + parts.headers.map {
                "\($0.name)=\($0.value.map { String(decoding: $0, as: UTF8.self) } ?? "null")"
            }
    }

    /// What `strom produce` makes of these options.
    private func syntax(_ options: String...) throws -> LineSyntax {
        try #require(try Root.parsed(["produce", "t"] + options) as? Produce).syntax()
    }

    @Test func `a line without a separator has no key`() throws {
        #expect(try parts("k:v", syntax()) == [nil, "k:v"])
        let colon = try syntax("-K", ":")
        #expect(try parts("k:v:w", colon) == ["k", "v:w"])
        #expect(try parts("v", colon) == [nil, "v"])
        #expect(try parts(":v", colon) == ["", "v"])
        #expect(try parts("k\tv", syntax("-K", "\\t")) == ["k", "v"])
        #expect(try parts("k--v", syntax("--key-separator=--")) == ["k", "v"])
    }

    @Test func `null can be written`() throws {
        #expect(try parts("k:", syntax("-K", ":", "--empty-is-null")) == ["k", nil])
        #expect(try parts("k:", syntax("-K", ":")) == ["k", ""])
        let marked = try syntax("--property", "parse.key=true", "--property", "null.marker=NULL")
        #expect(try parts("NULL\tNULL", marked) == [nil, nil])
    }

    @Test func `the properties of Kafka's console producer are understood`() throws {
        let all = try syntax(
            "--property", "key.separator=:", "--property", "parse.key=true", "--reader-property",
            "parse.headers=true")
        #expect(try parts("a:b,c:d\tk:v", all) == ["k", "v", "a=b", "c=d"])
        #expect(throws: InputError.self) { try parts("k:v", all) }
        #expect(throws: InputError.self) { try parts("a:b\tv", all) }
        #expect(throws: (any Error).self) { try syntax("--property", "parse.nothing=true") }
    }
}
