import Configuration
import Foundation
import Testing

struct ReferenceTests {
    @Test func `docs-configuration is what the tables say`() throws {
        let page = URL(filePath: "docs/reference/configuration.md")
        if ProcessInfo.processInfo.environment["RENDER_DOCS"] == "1" {
            try Reference.render().write(to: page, atomically: true, encoding: .utf8)
        }
        let text = try String(contentsOf: page, encoding: .utf8)
        #expect(text == Reference.render(), "`make docs` renders it")
    }
}
