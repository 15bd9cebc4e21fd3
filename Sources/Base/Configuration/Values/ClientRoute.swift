/// What a client asks for in its id, as in `app,diskless_az=eu-west-1a,diskless_lanes=4`.
///
/// A comma, a space or `|` separates the parts. `client.rack` cannot serve, because only Fetch carries it.
/// Frameworks append to the id that they are given, as in `app,diskless_az=eu-west-1a-StreamThread-1`. Such a suffix belongs to the name.
package struct ClientRoute: Sendable, Equatable {
    /// The id without these parts.
    package private(set) var name: String
    package private(set) var zone: String?
    /// Among how many ids the partitions of each leader are spread.
    package private(set) var lanes: Int = 1

    package static let maxLanes: Int = 8
    /// A connection keeps its route, and clients choose their ids.
    private static let maxBytes: Int = 1024

    /// `zones` returns the racks of the brokers, by which a zone is told from a suffix.
    package init(of id: String, zones: () -> [String] = { [] }) {
        name = id.utf8.count <= Self.maxBytes ? id : String(id.unicodeScalars.prefix(Self.maxBytes))
        guard id.utf8.count <= Self.maxBytes, id.utf8.contains(UInt8(ascii: "=")) else { return }
        var kept: [UInt8] = []
        var rest: ArraySlice<UInt8> = Array(id.utf8)[...]
        var separator: UInt8?
        var isFirst: Bool = true
        repeat {
            let part: ArraySlice<UInt8> = rest.prefix { !", |".utf8.contains($0) }
            if let suffix = read(part, zones) {
                kept += suffix.utf8
            } else {
                if let separator, !isFirst { kept.append(separator) }
                kept += part
                isFirst = false
            }
            rest = rest.dropFirst(part.count)
            separator = rest.popFirst()
        } while separator != nil
        guard kept.count < id.utf8.count else { return }
        // In `app, diskless_az=a` two separators stand between the parts.
        while let last = kept.last, ", |".utf8.contains(last) { kept.removeLast() }
        while let first = kept.first, ", |".utf8.contains(first) { kept.removeFirst() }
        name = String(decoding: kept, as: UTF8.self)
    }

    /// Takes a part of the id, and returns what was appended to its value; nil if it says nothing about the route.
    private mutating func read(_ part: ArraySlice<UInt8>, _ zones: () -> [String]) -> Substring? {
        func value(after prefix: String) -> String? {
            guard part.starts(with: prefix.utf8) else { return nil }
            return String(decoding: part.dropFirst(prefix.utf8.count), as: UTF8.self)
        }
        if let text = value(after: "diskless_az=") {
            let known: String =
                zones().filter { (text + "-").hasPrefix($0 + "-") }.max { $0.count < $1.count }
                ?? text
            zone = known.isEmpty ? nil : known
            return text.dropFirst(known.count)
        }
        guard let text = value(after: "diskless_lanes=") else { return nil }
        let number: Substring = text.prefix { $0 != "-" }
        lanes = min(max(Int(number) ?? 1, 1), Self.maxLanes)
        return text.dropFirst(number.count)
    }
}
