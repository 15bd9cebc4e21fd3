import Syscalls

/// The names of a table in order: sorted when somebody asks for the first time, and only then.
///
/// The copies of a table share it until one of them is changed.
final class SortedNames: Sendable {
    private let names = Lock<[String]?>(nil)

    /// The names in ascending order.
    func callAsFunction(of all: some Sequence<String>) -> [String] {
        if let known = names.withLock({ $0 }) { return known }
        let sorted = all.sorted()
        names.withLock { $0 = sorted }
        return sorted
    }

    /// Whether they were asked for.
    var areKnown: Bool { names.withLock { $0 != nil } }
}
