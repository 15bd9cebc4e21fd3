import Syscalls

/// Tells on standard error how far a load has come: in place on a terminal, and otherwise in a line every ten seconds.
struct LoadProgress {
    private let isTerminal: Bool = StandardStream.error.isTerminal
    private var last: Instant = .now()
    private var hasLine: Bool = false

    mutating func show(_ text: @autoclosure () -> String) {
        guard Instant.now().milliseconds(since: last) >= (isTerminal ? 200 : 10_000) else { return }
        last = .now()
        hasLine = isTerminal
        try? StandardStream.error.write(isTerminal ? "\r\u{1b}[K\(text())" : "strom: \(text())\n")
    }

    /// Removes the line from a terminal.
    mutating func clear() {
        if exchange(&hasLine, with: false) { try? StandardStream.error.write("\r\u{1b}[K") }
    }
}
