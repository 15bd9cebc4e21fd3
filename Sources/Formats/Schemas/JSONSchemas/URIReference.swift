import Encoding

/// The value of an `$id` or a `$ref` (RFC 3986).
///
/// It only names a schema: nothing is ever fetched.
struct URIReference {
    private typealias Bytes = ArraySlice<UInt8>

    /// With its colon.
    private var scheme: Bytes = []
    /// With its two slashes.
    private var authority: Bytes = []
    private var path: Bytes
    /// With its question mark.
    private var query: Bytes
    /// Without its `#`, and with percent signs decoded.
    let fragment: String

    init(_ text: String) {
        var rest = Array(text.utf8)[...]
        func take(before ends: String) -> Bytes {
            let part = rest.prefix { !ends.utf8.contains($0) }
            rest = rest.dropFirst(part.count)
            return part
        }
        if let end = rest.firstIndex(where: { ":/?#".utf8.contains($0) }), rest[end] == 0x3a {
            scheme = rest[...end]
            rest = rest[(end + 1)...]
        }
        if rest.starts(with: "//".utf8) {
            rest = rest.dropFirst(2)
            authority = [0x2f, 0x2f] + take(before: "/?#")
        }
        path = take(before: "?#")
        query = take(before: "#")
        fragment = Self.decoded(rest.dropFirst())
    }

    /// All before the fragment.
    var address: Name {
        Name(String(decoding: [scheme, authority, path, query].joined(), as: UTF8.self))
    }

    /// The reference as seen from a base (section 5.2.2).
    ///
    /// The base may be relative itself.
    func resolved(against base: URIReference) -> URIReference {
        var target = self
        if scheme.isEmpty { target.scheme = base.scheme }
        if scheme.isEmpty, authority.isEmpty {
            target.authority = base.authority
            if path.isEmpty {
                target.path = base.path
                if query.isEmpty { target.query = base.query }
            } else if path.first != 0x2f {
                let root: Bytes = base.authority.isEmpty ? [] : [0x2f]
                let folder = base.path.lastIndex(of: 0x2f).map { base.path[...$0] } ?? root
                target.path = Bytes(Array(folder) + path)
            }
        }
        target.path = Self.withoutDots(target.path)
        return target
    }

    private static func withoutDots(_ path: Bytes) -> Bytes {
        let segments = path.split(separator: 0x2f, omittingEmptySubsequences: false)
        var kept: [Bytes] = []
        for (index, segment) in segments.enumerated() {
            guard segment == [0x2e] || segment == [0x2e, 0x2e] else {
                kept.append(segment)
                continue
            }
            if segment.count == 2, kept != [[]] { _ = kept.popLast() }
            if index == segments.count - 1 { kept.append([]) }
        }
        return Bytes(kept.joined(separator: [0x2f]))
    }

    private static func decoded(_ text: Bytes) -> String {
        String(decoding: text, as: UTF8.self).percentDecoded
    }
}
