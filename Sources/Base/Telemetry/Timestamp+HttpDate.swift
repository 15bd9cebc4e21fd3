package import Syscalls

extension Timestamp {
    private static let httpFormat: String = "%a, %d %b %Y %H:%M:%S GMT"

    /// The date of an HTTP header, such as `Tue, 22 Dec 2026 11:54:38 GMT`.
    package var httpDate: String { formatted(as: Self.httpFormat) }

    /// Reads the date of an HTTP header.
    package init?(httpDate text: String) {
        var rest: Substring = text[...]
        guard let time = Self.take(Self.httpFormat, from: &rest) else { return nil }
        self = time
    }
}
