import SchemaCore

/// Counts work that a small text could make very large.
struct StepBudget {
    private var left: Int = SchemaLimits.steps

    /// Takes steps, and says whether there were as many.
    mutating func spend(_ steps: Int) -> Bool {
        left -= steps
        return left >= 0
    }

    /// The same for the work of reading a text.
    mutating func spend(on text: String) -> Bool { spend(1 + text.utf8.count / 16) }
}
