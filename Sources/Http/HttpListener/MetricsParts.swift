import ClusterBroker
import Syscalls
import Telemetry

/// Makes the metrics page part by part, so that a large one is never in memory whole.
final class MetricsParts: Sendable {
    typealias Part = @Sendable (inout MetricsPage) -> Void

    private let parts: Lock<ArraySlice<Part>>

    /// A piece ends with the part that has brought it to this size.
    private static let pieceBytes = 1 << 20

    init(_ parts: [Part]) { self.parts = Lock(parts[...]) }

    /// The page: whole if it is small, and streamed otherwise.
    func answer() -> HttpAnswer {
        let first = nextPiece() ?? []
        let rest: HttpAnswer.Pieces = { [self] in nextPiece() }
        return HttpAnswer(
            200, type: "text/plain; version=0.0.4; charset=utf-8", first,
            rest: parts.withLock { $0.isEmpty } ? nil : rest)
    }

    /// Returns the next piece of the page, which holds only complete metrics; nil after the last piece.
    func nextPiece() -> [UInt8]? {
        var page = MetricsPage()
        while page.bytes.count < Self.pieceBytes, let part = parts.withLock({ $0.popFirst() }) {
            part(&page)
        }
        return page.bytes.isEmpty ? nil : page.bytes
    }
}
