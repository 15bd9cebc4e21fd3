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

    private func update(
        _ lags: inout CopyLags, _ stored: StoredEntries, feed: CopyLags.Feed?, second: Int64
    ) -> (seconds: [Substring], problems: [String]) {
        let copy = CopyLags.Copy(
            name: "t", led: [key], entry: stored.checkpoints.topic("t", StoredEntries.copy))
        lags.update(
            [copy], stored.checkpoints, feeds: feed.map { [key: $0] } ?? [:], at: at(second))
        let time = Timestamp(rawValue: second * 1000)
        var page = MetricsPage()
        lags.write(to: &page, at: time)
        let lines = String(decoding: page.bytes, as: UTF8.self).split(separator: "\n")
        return (
            lines.filter { $0.hasPrefix("strom_mirror_lag_seconds") }
                .compactMap { $0.split(separator: " ").last },
            lags.alerts(at: at(second), time).map(\.problem)
        )
    }

    @Test(arguments: [
        (nil, "is a copy that no mirror feeds"), (CopyLags.Feed(), "lags behind its original"),
        (CopyLags.Feed(failure: "no way"), "cannot be copied: no way"),
    ])
    func `a new leader knows the age of the checkpoint, and names the cause`(
        feed: CopyLags.Feed?, problem: String
    ) {
        var stored = StoredEntries()
        stored.store(StoredEntries.findings("r", ["t": .waiting]), at: 8)
        var lags = CopyLags()
        #expect(update(&lags, stored, feed: feed, second: 67) == (["59"], []))
        #expect(
            update(&lags, stored, feed: feed, second: 68)
                == (["60"], ["topic t \(problem); its checkpoint is 1970-01-01T00:00:08.000Z"]))
    }

    @Test func `a first copy has no finite lag, and an alert only if nothing feeds it`() {
        var lags = CopyLags()
        for second: Int64 in [0, 100] {
            #expect(update(&lags, StoredEntries(), feed: .init(), second: second) == (["+Inf"], []))
        }
        #expect(
            update(&lags, StoredEntries(), feed: nil, second: 160).problems
                == ["topic t is a copy that no mirror feeds; it has no checkpoint"])
    }

    @Test func `a copy whose original is gone has no lag`() {
        var stored = StoredEntries()
        stored.store(StoredEntries.findings("r", ["t": .gone]))
        var lags = CopyLags()
        #expect(
            update(&lags, stored, feed: nil, second: 600)
                == ([], ["t is gone, so a failover leaves its copy closed"]))
    }
}
