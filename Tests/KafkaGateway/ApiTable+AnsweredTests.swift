import Foundation
import KafkaGateway
import KafkaMessages
import KafkaProtocol
import ServiceApis
import Testing

/// The table of what is answered, against the schema.
@Suite struct AnsweredApisTests {
    @Test func `the keys ascend, and each API is found by its key`() {
        let keys = ApiTable.withServices.rows.map(\.key)
        #expect(keys == keys.sorted())
        #expect(Set(keys).count == keys.count)
        for key in keys {
            #expect(ApiTable.withServices.row(key)?.key == key)
        }
    }

    @Test func `docs-protocol is what the table says`() throws {
        let page = URL(filePath: "docs/reference/protocol.md")
        let rendered = ApiTable.withServices.documentation
        if ProcessInfo.processInfo.environment["RENDER_DOCS"] == "1" {
            try rendered.write(to: page, atomically: true, encoding: .utf8)
        }
        #expect(try String(contentsOf: page, encoding: .utf8) == rendered, "`make docs` renders it")
    }

    @Test func `what is announced is what the schema advertises`() throws {
        for row in ApiTable.withServices.rows {
            let facts = try #require(ApiFacts.of(key: row.key.rawValue))
            #expect(row.announced == facts.advertised, "\(row.key)")
        }
    }

    @Test func `every version that is announced is answered, but for the dead ones of Produce`() {
        for row in ApiTable.withServices.rows {
            #expect(row.announced.upperBound == row.versions.upperBound, "\(row.key)")
            let lowest: Int16 = row.key == .produce ? 3 : row.announced.lowerBound
            #expect(row.versions.lowerBound == lowest, "\(row.key)")
        }
    }
}
