/// The rules for keys, which are the same in all stores.
package enum ObjectKey {
    /// The most bytes of a key.
    ///
    /// S3 allows 1,024 with the prefix of the store.
    package static let maxBytes = 800

    /// Whether a store accepts the key.
    ///
    /// A key has names with slashes between them, without control characters. No name begins with a dot, except
    /// with Hudi's `.hoodie`, so no key leaves the folder of a ``FolderStore``.
    package static func isValid(_ key: String) -> Bool {
        key.utf8.count <= maxBytes
            && key.utf8.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false)
                .allSatisfy { name in
                    1...255 ~= name.count
                        && (name.first != UInt8(ascii: ".") || name.starts(with: ".hoodie".utf8))
                        && name.allSatisfy { $0 >= 0x20 && $0 != 0x7F }
                }
    }

    /// Throws unless the store accepts the key.
    static func check(_ key: String) throws(ObjectStoreError) {
        guard isValid(key) else { throw .refused("the key \(key) is not valid") }
    }
}

extension ObjectKey {
    /// Writes a number that is not negative with 20 digits, so that a list has the keys in the order of their numbers.
    package static func digits(_ number: Int64) -> String {
        let digits: String = String(number)
        return String(repeating: "0", count: 20 - digits.utf8.count) + digits
    }
}
