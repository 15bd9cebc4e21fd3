import ObjectStorage

/// Compares the locations of files and folders, which writers spell in different ways.
///
/// Escapes are not decoded: Iceberg's writers take a path literally, so `a%20b` is the name of its folder. A manifest
/// must keep a file's spelling, because delete files refer to it by its text.
package enum Location {
    private static let aliases: [String: String] = ["s3a": "s3", "s3n": "s3", "gcs": "gs"]

    /// The path of a location in a folder, without a slash at either end; nil if it lies elsewhere.
    package static func path(of location: String, in folder: String) -> String? {
        path(of: parts(of: location), in: parts(of: folder))
    }

    fileprivate static func path(of whole: [String], in start: [String]) -> String? {
        guard whole.starts(with: start) else { return nil }
        let path: String = whole.dropFirst(start.count).joined(separator: "/")
        return ObjectKey.isValid(path) ? path : nil
    }

    /// Whether it is a whole location, and not a name in a table's folder.
    static func isAbsolute(_ text: String) -> Bool {
        text.utf8.first == UInt8(ascii: "/") || text.utf8.contains(UInt8(ascii: ":"))
    }

    /// The scheme, the bucket if there is one, and the names.
    fileprivate static func parts(of location: String) -> [String] {
        var parts: [String] = location.utf8.split(
            separator: UInt8(ascii: "/"), omittingEmptySubsequences: false
        )
        .map { String(decoding: $0, as: UTF8.self) }
        let scheme: String = parts.removeFirst().dropLast().lowercased()
        if scheme == "file", parts.starts(with: ["", "localhost"]) { parts.removeFirst(2) }
        if scheme.isEmpty || scheme == "file" {
            return ["file"] + parts.filter { !$0.isEmpty && $0 != "." }
        }
        // In a bucket, two slashes in a row make another key.
        while parts.last == "" { parts.removeLast() }
        return [aliases[scheme] ?? scheme] + parts.dropFirst()
    }
}

extension TableFolder {
    /// The key of an object with this name or location; nil if it lies outside the store.
    ///
    /// Another writer may put its objects anywhere in the store, or give the table another location.
    package func key(of object: String, in table: TableMetadata) -> String? {
        let name: String = Location.isAbsolute(object) ? table.name(at: object) : object
        guard Location.isAbsolute(name) else { return prefix + name }
        let depth: Int = prefix.utf8.count { $0 == UInt8(ascii: "/") }
        let root: [String] = Location.parts(of: table.location).dropLast(depth)
        return Location.path(of: Location.parts(of: object), in: root)
    }
}
