import ClusterBroker
import Foundation
import HttpListener
import Server
import Telemetry
import Testing

struct MetricsTests {
    @Test func `docs-metrics is what the table says`() throws {
        let page = URL(filePath: "docs/reference/metrics.md")
        if ProcessInfo.processInfo.environment["RENDER_DOCS"] == "1" {
            try Metrics.documentation(with: .ofServices).write(
                to: page, atomically: true, encoding: .utf8)
        }
        let text = try String(contentsOf: page, encoding: .utf8)
        #expect(text == Metrics.documentation(with: .ofServices), "`make docs` renders it")
    }

    @Test func `every metric has a name of its own, and counters say so`() {
        let all = Metrics.all(with: .ofServices)
        #expect(Set(all.map(\.name)).count == all.count)
        for metric in all {
            #expect((metric.kind == .counter) == metric.name.hasSuffix("_total"))
        }
    }
}

extension [Metric] {
    /// The rows of all services.
    static var ofServices: [Metric] { Services.all(store: nil).flatMap(\.metrics) }
}
