import Bytes
import Syscalls
import Telemetry
import Testing

@testable import ClusterMetadata
@testable import Mirroring

@Suite struct CopyLagsTests {
    private let key = PartitionKey(topic: Uuid(high: 1, low: 2), partition: 0)

    private func at(_ seconds: Int64) -> Instant {
        Instant(nanoseconds: 0).advanced(byMilliseconds: seconds * 1000)
    }

    @Test func `the lag grows after the last feed, and an alert follows`() {
        var lags = CopyLags()
        lags.update([key: "t"], feeds: [key: .init(completeAt: at(8), offsets: 3)], at: at(10))
        lags.update([key: "t"], feeds: [:], at: at(69))
        #expect(lags.figures(at: at(69)).map(\.values) == [[61, 3]])
        #expect(lags.alerts(at: at(69)).isEmpty)
        #expect(
            lags.alerts(at: at(70)).map(\.problem) == ["topic t is a copy that no mirror feeds"])
        lags.update([:], feeds: [:], at: at(71))
        #expect(lags.alerts(at: at(71)).isEmpty)
    }

    @Test func `a lasting failure is named`() {
        var lags = CopyLags()
        for second: Int64 in [0, 60] {
            lags.update([key: "t"], feeds: [key: .init(failure: "it is gone")], at: at(second))
        }
        #expect(lags.alerts(at: at(60)).map(\.problem) == ["topic t cannot be copied: it is gone"])
    }
}
