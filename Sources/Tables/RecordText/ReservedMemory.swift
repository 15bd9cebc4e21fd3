/// The memory reserved for a reader's buffers.
///
/// It keeps the peak size of each buffer, and reserves more only when a buffer grows beyond its peak.
package final class ReservedMemory {
    /// What the memory is for.
    package enum Use: Int, CaseIterable {
        case fetched, expanded, key, value, headers, record, page
    }

    private var marks: [Int] = Use.allCases.map { _ in 0 }
    private let hold: (Int) throws -> Void

    /// Creates an empty reservation.
    ///
    /// `hold` reserves additional bytes, and throws if they are not available. A negative count releases bytes.
    package init(hold: @escaping (Int) throws -> Void) { self.hold = hold }

    /// Gives back the memory of the buffers that end with a page.
    package func endPage() {
        for use in [Use.fetched, .expanded, .page] {
            try? hold(-marks[use.rawValue])
            marks[use.rawValue] = 0
        }
    }

    /// Reserves memory before a buffer grows to this size, with 16 KiB to spare so that reservations stay rare.
    package func need(_ byteCount: Int, for use: Use) throws {
        guard byteCount > marks[use.rawValue] else { return }
        let more = byteCount - marks[use.rawValue] + 16384
        try hold(more)
        marks[use.rawValue] += more
    }
}
