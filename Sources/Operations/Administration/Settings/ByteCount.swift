package import UserInput

/// Numbers of bytes as people read them.
package enum ByteCount {
    private static let units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"]

    /// Reads a number with a unit, such as `50MB` or `1 GiB`; nil for anything else.
    ///
    /// `KB` is 1000 bytes and `KiB` is 1024. The B can be left out.
    package static func read(_ text: String) -> Int64? {
        let digits = text.prefix { "0"..."9" ~= $0 || $0 == "." }
        let unit = text.dropFirst(digits.count).drop { $0 == " " }.lowercased()
        guard let number = Double(digits) else { return nil }
        guard let prefix = unit.first, prefix != "b" else {
            return unit.isEmpty || unit == "b" ? Int64(exactly: number.rounded()) : nil
        }
        guard let power = ["k", "m", "g", "t", "p"].firstIndex(of: String(prefix)) else {
            return nil
        }
        let rest = unit.dropFirst()
        guard ["", "b", "i", "ib"].contains(rest) else { return nil }
        let step = rest.first == "i" ? 1024.0 : 1000
        return Int64(exactly: (0...power).reduce(number) { product, _ in product * step }.rounded())
    }

    /// Reads the value of an option for bytes a second.
    package static func rate(_ text: String) throws(InputError) -> Int {
        guard let rate = read(text), rate > 0 else {
            throw InputError("write a size such as 500KB, 50MB or 1GiB")
        }
        return Int(rate)
    }

    /// Such as `512 B` or `1.4 GiB`.
    package static func text(_ count: Int64) -> String {
        // Apache Kafka reports `Int64.max` for a very large file system.
        var tenths = Int128(count) * 10
        var unit = 0
        while tenths >= 10240, unit < units.count - 1 {
            tenths = (tenths + 512) / 1024
            unit += 1
        }
        let fraction = unit == 0 || tenths % 10 == 0 ? "" : ".\(tenths % 10)"
        return "\(tenths / 10)\(fraction) \(units[unit])"
    }
}
