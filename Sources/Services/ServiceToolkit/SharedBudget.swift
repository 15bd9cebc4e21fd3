/// Counts what each user holds of something scarce, such as slots or bytes, so that no user can take all of it.
///
/// A user may hold a fixed share of what the other users have left. One who is alone gets most of the budget, and whoever
/// comes next still finds a part of it. Its owner keeps it behind a lock.
package struct SharedBudget: Sendable {
    /// What all users together may hold; lowering it takes nothing back.
    package var limit: Int
    /// What all users together hold.
    package private(set) var total: Int = 0
    private let share: Double
    private var amounts: [String: Int] = [:]

    /// Creates a budget in which a user gets `share` of what the others have left, rounded up.
    package init(limit: Int, share: Double = 0.75) {
        self.limit = limit
        self.share = share
    }

    /// What a user holds.
    package func amount(of user: String) -> Int { amounts[user] ?? 0 }

    /// Adds to what a user holds, or returns false if that would exceed the user's share.
    package mutating func take(_ more: Int = 1, for user: String) -> Bool {
        let own: Int = amount(of: user)
        let left: Int = limit - (total - own)
        guard own + more <= left - Int(Double(left) * (1 - share)) else { return false }
        amounts[user] = own + more
        total += more
        return true
    }

    /// Returns to the budget what a user has taken.
    package mutating func giveBack(_ less: Int = 1, of user: String) {
        let rest: Int = amount(of: user) - less
        amounts[user] = rest == 0 ? nil : rest
        total -= less
    }
}
