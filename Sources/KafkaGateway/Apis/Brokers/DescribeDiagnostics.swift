import ClusterBroker
package import KafkaMessages
package import KafkaProtocol
import Telemetry

/// DescribeDiagnostics (key 10064, Strom's own): the last log lines and the metrics of the node that is asked.
package enum DescribeDiagnostics: Api {
    package static let key: ApiKey = .describeDiagnostics
    package static let versions: ClosedRange<Int16> = 0...0

    /// Metrics may wait for a disk that hangs; the log is then sent without them.
    private static let maxWaitMs: Int64 = 5000
    private static let maxMetricsBytes: Int = 16 << 20
    private static let uncountedNote: String =
        "# This node counts no requests, because it has neither an admin listener nor a collector.\n"

    package static func begin(
        _ request: DescribeDiagnosticsRequest, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        let diagnostics = context.loop.diagnostics
        let header = context.replyHeader
        let note: String = context.broker.configuration.countsRequests ? "" : uncountedNote
        // The page is in memory up to four times until it is sent.
        let limit: Int = min(maxMetricsBytes, context.maxParts(each: 4))
        return AwaitedAnswer<Diagnostics.Metrics>.outcome(in: context, within: maxWaitMs) {
            answer in
            diagnostics.readMetrics(upTo: limit) { answer.give($0) }
        } reply: { metrics in
            var response: DescribeDiagnosticsResponse = .init(
                log: diagnostics.lines.bytes,
                metricsProblem: metrics?.problem ?? "the node did not read them in time")
            if let bytes = metrics?.bytes, !bytes.isEmpty {
                response.metrics = Array(note.utf8) + bytes
            }
            return header.reply(response)
        }
    }
}
