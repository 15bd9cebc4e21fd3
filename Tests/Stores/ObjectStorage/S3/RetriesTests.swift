import Testing

@testable import ObjectStorage

@Suite struct RetriesTests {
    @Test func `pauses grow, respect the server's wish, and end`() {
        var random = SystemRandomNumberGenerator()
        for _ in 0..<200 {
            var attempts = Attempts()
            var pauses: [Int64] = []
            while let pause = attempts.pause(requested: nil, random: &random) {
                pauses.append(pause)
            }
            #expect(pauses.count == 4)
            #expect(zip(pauses, [400, 800, 1600, 3200]).allSatisfy { 0...Int64($1) ~= $0 })
            var asked = Attempts()
            #expect(2000...2400 ~= asked.pause(requested: 2, random: &random) ?? 0)
            #expect(10_000...10_800 ~= asked.pause(requested: .max, random: &random) ?? 0)
        }
    }

    @Test func `a store in trouble is asked hardly more often`() {
        var budget = RetryBudget()
        var spent = 0
        while budget.spend() { spent += 1 }
        #expect(spent == 100)
        for _ in 0..<5 { budget.earn(after: Attempts()) }
        let spends = [budget.spend(), budget.spend()]
        #expect(spends == [true, false])
    }

    @Test func `the budget lasts as long as retries help`() {
        var random = SystemRandomNumberGenerator()
        var budget = RetryBudget()
        var retried = Attempts()
        _ = retried.pause(requested: nil, random: &random)
        var count = 0
        while count < 1000, budget.spend() {
            budget.earn(after: retried)
            count += 1
        }
        #expect(count == 1000)
    }
}
