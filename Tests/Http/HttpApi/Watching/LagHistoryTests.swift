import Testing

@testable import HttpApi

struct LagHistoryTests {
    private func history(of lags: [Int64]) -> LagHistory {
        var history = LagHistory()
        for (step, lag) in lags.enumerated() {
            history.add([("g", lag, ["t"])], isComplete: true, atMs: Int64(step) * 30_000)
        }
        return history
    }

    @Test(arguments: [
        ([5], false), ([0, 1, 1], false), ([9, 9, 9, 9], false), ([0, 80, 10, 90], false),
        ([10, 50, 60, 55], true), ([10, 50, 90, 0], false),
    ])
    func `a group falls behind only if its commits no longer take the lag back`(
        lags: [Int64], isFallingBehind: Bool
    ) {
        #expect(history(of: lags).groups["g"]?.isFallingBehind == isFallingBehind)
    }

    @Test func `it keeps one hour`() {
        let samples = history(of: Array(0..<200)).groups["g"]?.samples
        #expect(samples?.map(\.unread) == Array(80..<200))
    }

    @Test func `it keeps the groups with the largest lags`() {
        var history = LagHistory()
        history.add((0...500).map { (n: Int64) in ("g\(n)", n, []) }, isComplete: true, atMs: 0)
        #expect(history.groups.count == LagHistory.maxGroups)
        #expect(history.groups["g0"] == nil)
    }

    @Test func `a group is forgotten when it is deleted, and not when its coordinator is down`() {
        var history = history(of: [1])
        history.add([], isComplete: false, atMs: 1)
        #expect(history.groups.count == 1)
        history.add([], isComplete: true, atMs: 2)
        #expect(history.groups.isEmpty)
    }
}
