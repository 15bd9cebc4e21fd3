import ServiceToolkit
import Testing

@Suite struct SharedBudgetTests {
    private func fill(_ budget: inout SharedBudget, for user: String) -> Int {
        while budget.take(for: user) {}
        return budget.amount(of: user)
    }

    @Test func `each user gets a share of what the others have left`() {
        var budget = SharedBudget(limit: 64)
        let amounts = ["ann", "bob", "eve", "joe", "kim"].map { fill(&budget, for: $0) }
        #expect(amounts == [48, 12, 3, 1, 0])
        budget.giveBack(48, of: "ann")
        #expect(fill(&budget, for: "kim") == 36)
    }

    @Test func `a refused amount is not counted, and a lower limit takes nothing back`() {
        var budget = SharedBudget(limit: 100)
        let answers = [76, 75].map { budget.take($0, for: "ann") }
        #expect(answers == [false, true])
        budget.limit = 10
        #expect(fill(&budget, for: "bob") == 0)
        #expect(budget.total == 75)
    }
}
