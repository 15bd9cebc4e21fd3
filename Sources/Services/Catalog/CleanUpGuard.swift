import Encoding

extension [UInt8] {
    /// Returns this table metadata with `gc.enabled=false`, at which engines refuse to delete the table's files.
    ///
    /// Such procedures make no commit, so a read-only catalog does not stop them. The stored metadata lacks the property
    /// if the table awaits its first commit after the upgrade, is inherited, or belongs to an external catalog.
    func forbiddingCleanUp() -> [UInt8] {
        var scanner = unsafe JSONScanner(span.bytes, maxDepth: JSON.maxDepth)
        guard scanner.peek() == "{", scanner.enter("{") else { return self }
        repeat {
            let name = scanner.name()
            let range = scanner.value()
            guard self[name].elementsEqual("properties".utf8),
                let members = JSON(reading: Array(self[range]))?.members
            else { continue }
            let others: [(String, JSON)] = members.filter { $0.0 != "gc.enabled" }
            var file = self
            file.replaceSubrange(
                range, with: JSON.object(others + [("gc.enabled", "false")]).text.utf8)
            return file
        } while scanner.hasMore(before: "}")
        return self
    }
}
