import TableWriting

/// What the dates of a column have in common.
struct DateGuess {
    /// The orders of day and month with which all its values are dates.
    private(set) var orders: [FileOptions.DateOrder] = FileOptions.DateOrder.allCases
    private(set) var hasDots: Bool = false
    /// Whether a date such as 03/04/2026 needs an order.
    private(set) var needsOrder: Bool = false
    private var times: (hasTime: Bool, hasZone: Bool, hasNanoseconds: Bool) = (false, false, false)

    /// Takes a text, and returns whether it is a date; `given` is the order that the user has named.
    mutating func add(_ text: RawSpan, _ given: FileOptions.DateOrder?) -> Bool {
        var date: DateText?
        var misfit: FileOptions.DateOrder?
        for order in orders {
            guard order == given ?? order, let own = DateText(text, order: order) else {
                misfit = order
                continue
            }
            date = own
            guard own.layout != .evident else { break }
        }
        guard let date else { return false }
        if date.layout != .evident, let misfit { orders.removeAll { $0 == misfit } }
        hasDots = hasDots || date.layout == .dotted
        needsOrder = needsOrder || date.layout == .ordered
        times = (
            times.hasTime || date.hasTime, times.hasZone || date.hasZone,
            times.hasNanoseconds || date.hasNanoseconds
        )
        return true
    }

    /// Returns the order that the dates of a file prove, such as 14/03/2026; nil if none does, or if they disagree.
    static func order(of guesses: [DateGuess]) -> FileOptions.DateOrder? {
        let proven: Set<FileOptions.DateOrder> = Set(
            guesses.filter { $0.orders.count == 1 && ($0.needsOrder || $0.orders == [.mdy]) }
                .flatMap(\.orders))
        // Dots prove nothing about slashes, but their day comes first if it can.
        let needsDayFirst: Bool = guesses.contains { $0.hasDots && $0.orders.contains(.dmy) }
        return proven == [.dmy] || proven == [.mdy] && !needsDayFirst ? proven.first : nil
    }

    /// Returns the type of a new column; `options` have the order of the file.
    func kind(_ options: FileOptions) -> DeclaredColumn.Kind {
        guard orders.contains(options.dates ?? .dmy), options.dates != nil || !needsOrder else {
            return .string
        }
        guard times.hasTime else { return .date }
        guard !options.storesJSON else {
            return times.hasNanoseconds || !times.hasZone ? .string : .timestamptz
        }
        return times.hasNanoseconds
            ? times.hasZone ? .timestampNanos : .localNanos
            : times.hasZone ? .timestamptz : .timestamp
    }
}
